//! Decides which namespace and connection flags a suggested command gets, including Helm's names
//! for them, and records how messages name a setting: as a flag, a file's field or a chart value.

/// The form in which the running verb received its settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Notation {
    #[default]
    Flags,
    File,
    Chart,
}

/// A flag of kubectl without its dashes, and its value if it takes one.
pub(crate) type Flag = (&'static str, Option<String>);

/// The connection flags that the user gave, without the namespace and without credentials.
#[derive(Clone, Debug, Default)]
pub(crate) struct ConnectionFlags {
    pub(crate) cluster: Vec<Flag>,
    pub(crate) user: Vec<Flag>,
}

/// How to print suggested commands, settings and consents.
#[derive(Clone, Debug, Default)]
pub(crate) struct Wording {
    pub(crate) namespace: Option<String>,
    /// Without these flags, a pasted command would act on the current context.
    pub(crate) connection: ConnectionFlags,
    pub(crate) notation: Notation,
    /// The words that take the place of `--force`, if it must be limited to certain changes.
    pub(crate) limited_force: Option<String>,
}

/// What a suggested command acts on, which determines the flags that it gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    Namespace,
    Cluster,
    Administrator,
    Kubeconfig,
    Helm,
}

impl Wording {
    #[must_use]
    pub(crate) fn in_namespace(&self, namespace: &str) -> Self {
        Self {
            namespace: Some(namespace.to_owned()),
            ..self.clone()
        }
    }

    /// Returns the unquoted arguments that complete a suggested command.
    pub(super) fn arguments(&self, scope: Scope) -> Vec<String> {
        let ConnectionFlags { cluster, user } = &self.connection;
        let mut arguments = match (scope, &self.namespace) {
            (Scope::Namespace, Some(namespace)) => vec!["-n".to_owned(), namespace.clone()],
            _ => Vec::new(),
        };
        let user = user.iter().filter(|_| scope != Scope::Administrator);
        for (name, value) in cluster.iter().chain(user) {
            let name = match scope {
                Scope::Kubeconfig if *name != "kubeconfig" => continue,
                Scope::Helm => helm_flag(name),
                _ => name,
            };
            arguments.push(format!("--{name}"));
            arguments.extend(value.clone());
        }
        arguments
    }
}

/// A flag without an equivalent keeps its name, so that Helm rejects the command instead of running
/// it on another cluster.
fn helm_flag(name: &str) -> &str {
    match name {
        "context" => "kube-context",
        "server" => "kube-apiserver",
        "certificate-authority" => "kube-ca-file",
        "tls-server-name" => "kube-tls-server-name",
        "insecure-skip-tls-verify" => "kube-insecure-skip-tls-verify",
        "token" => "kube-token",
        "as" => "kube-as-user",
        "as-group" => "kube-as-group",
        other => other,
    }
}
