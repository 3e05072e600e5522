//! The commands that messages suggest. A suggestion quotes its arguments, and becomes text only
//! together with the connection flags that the user gave. Without those, a pasted command would act
//! on the current context.

use std::cell::RefCell;
use std::fmt::Display;

use crate::ensemble::ambient;
use crate::ensemble::shell::quote;

/// Builds a [`Suggestion`] like `format!`, and quotes each argument for the shell. A placeholder
/// such as `{name}`, which would not be quoted, does not compile.
macro_rules! command {
    ($template:literal $(, $argument:expr)* $(,)?) => {
        $crate::ensemble::suggestion::Suggestion::quoted(format!(
            concat!($template)
            $(, $crate::ensemble::shell::quote(&format!("{}", $argument)))*
        ))
    };
}
pub(crate) use command;

/// A command line that does not yet say which cluster it is for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[must_use]
pub(crate) struct Suggestion {
    purpose: Option<String>,
    line: String,
}

/// A flag of kubectl without its dashes, and its value if it takes one.
pub(crate) type Flag = (&'static str, Option<String>);

/// The connection flags that the user gave, without the namespace and without credentials.
#[derive(Default)]
pub(crate) struct ConnectionFlags {
    pub(crate) cluster: Vec<Flag>,
    pub(crate) user: Vec<Flag>,
}

thread_local! {
    static CONNECTION: RefCell<ConnectionFlags> = RefCell::default();
}

impl ConnectionFlags {
    /// Gives these flags to the commands that `work` suggests.
    pub(crate) fn apply_to<F: Future>(self, work: F) -> impl Future<Output = F::Output> {
        ambient::scoped(|it| CONNECTION.with(|now| now.swap(it)), self, work)
    }

    /// Like `apply_to`, for a function.
    pub(crate) fn during<T>(self, work: impl FnOnce() -> T) -> T {
        ambient::during(|it| CONNECTION.with(|now| now.swap(it)), self, work)
    }

    fn all() -> Vec<Flag> {
        CONNECTION.with_borrow(|given| [&given.cluster[..], &given.user].concat())
    }
}

/// Returns the command that scales an ensemble to this size.
pub(crate) fn scale_command(
    name: impl Display,
    voters: impl Display,
    observers: usize,
) -> Suggestion {
    command!("kubectl zk scale {} --replicas {}", name, voters)
        .flag("--observers", (0 < observers).then_some(observers))
}

impl Suggestion {
    /// Returns a subcommand of `znode`, which may have several words, such as `acl get`.
    pub(crate) fn znode(subcommand: &str) -> Self {
        let (first, second) = subcommand.split_once(' ').unwrap_or((subcommand, ""));
        command!("kubectl zk znode {}", first).args(second.split_whitespace())
    }

    /// Takes a line whose arguments are quoted already.
    pub(crate) fn quoted(line: String) -> Self {
        Self {
            purpose: None,
            line,
        }
    }

    /// Sets the text that precedes the command and its colon, such as "to see why".
    pub(crate) fn purpose(mut self, text: impl Into<String>) -> Self {
        self.purpose = Some(text.into());
        self
    }

    pub(crate) fn args(mut self, arguments: impl IntoIterator<Item = impl Display>) -> Self {
        for argument in arguments {
            self.line.extend([" ", &quote(&argument.to_string())]);
        }
        self
    }

    pub(crate) fn arg_if(self, condition: bool, argument: &str) -> Self {
        self.args(condition.then_some(argument))
    }

    /// Appends the flag once for each value.
    pub(crate) fn flag(self, flag: &str, values: impl IntoIterator<Item = impl Display>) -> Self {
        let append = |command: Self, value| command.args([flag]).args([value]);
        values.into_iter().fold(self, append)
    }

    /// Renders a command of kubectl, the plugin or Flux.
    pub(crate) fn in_namespace(&self, namespace: &str) -> String {
        self.clone().args(["-n", namespace]).in_cluster()
    }

    /// Renders a command that takes no namespace.
    pub(crate) fn in_cluster(&self) -> String {
        self.render(ConnectionFlags::all())
    }

    /// Renders a command that the user lacks the rights to run.
    pub(crate) fn as_administrator(&self) -> String {
        self.render(CONNECTION.with_borrow(|given| given.cluster.clone()))
    }

    /// Renders a command that reads the kubeconfig, in which the chosen context may be missing.
    pub(crate) fn in_kubeconfig(&self) -> String {
        let mut flags = ConnectionFlags::all();
        flags.retain(|(name, _)| *name == "kubeconfig");
        self.render(flags)
    }

    /// Renders a command that reaches no cluster, or that is kept as text.
    pub(crate) fn unscoped(&self) -> String {
        self.render(Vec::new())
    }

    /// Renders a command of Helm. A flag without an equivalent keeps its name, so that Helm rejects
    /// the command instead of running it on another cluster.
    pub(crate) fn for_helm(self, namespace: &str) -> String {
        let mut flags = ConnectionFlags::all();
        for (name, _) in &mut flags {
            *name = match *name {
                "context" => "kube-context",
                "server" => "kube-apiserver",
                "certificate-authority" => "kube-ca-file",
                "tls-server-name" => "kube-tls-server-name",
                "insecure-skip-tls-verify" => "kube-insecure-skip-tls-verify",
                "token" => "kube-token",
                "as" => "kube-as-user",
                "as-group" => "kube-as-group",
                other => other,
            };
        }
        self.args(["-n", namespace]).render(flags)
    }

    fn render(&self, flags: Vec<Flag>) -> String {
        let append =
            |command: Self, (name, value): Flag| command.args([format!("--{name}")]).args(value);
        let Self { purpose, line } = flags.into_iter().fold(self.clone(), append);
        match purpose {
            Some(purpose) => format!("{purpose}: {line}"),
            None => line,
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;
    use futures::future::lazy;

    use super::*;

    #[test]
    fn helm_has_its_own_names_and_the_flags_end_with_the_work() {
        let given = ConnectionFlags {
            cluster: vec![("context", Some("a b".into()))],
            user: vec![("as", Some("jane".into()))],
        };
        let status = || command!("helm status zk").for_helm("demo");
        assert_eq!(
            given.apply_to(lazy(|_| status())).now_or_never().unwrap(),
            "helm status zk -n demo --kube-context 'a b' --kube-as-user jane"
        );
        assert_eq!(status(), "helm status zk -n demo");
    }

    #[test]
    fn every_argument_is_quoted() {
        let list = command!("kubectl zk znode ls zk {}", "/$(a)").flag("--login", ["a;b"]);
        assert_eq!(
            list.purpose("to see it").in_namespace("demo"),
            "to see it: kubectl zk znode ls zk '/$(a)' --login 'a;b' -n demo"
        );
    }
}
