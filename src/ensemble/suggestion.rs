//! The commands that messages suggest. A suggestion quotes its arguments, and gets the namespace and
//! the user's connection flags when it is printed.

use std::fmt::Display;

use crate::text::Text;
use crate::text::ToText;
use crate::text::shell::quote;
use crate::text::wording::Scope;

/// Builds a [`Suggestion`] like `format!`, and quotes each argument for the shell. A placeholder
/// such as `{name}`, which would not be quoted, does not compile.
macro_rules! command {
    ($template:literal $(, $argument:expr)* $(,)?) => {
        $crate::ensemble::suggestion::Suggestion::quoted(format!(
            concat!($template)
            $(, $crate::text::shell::quote(&format!("{}", $argument)))*
        ))
    };
}
pub(crate) use command;

/// A command line. Unless another scope is chosen, it acts on the ensemble's namespace.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[must_use]
pub(crate) struct Suggestion {
    purpose: Option<Text>,
    line: String,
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
    pub(crate) fn purpose(mut self, text: impl Into<Text>) -> Self {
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

    /// Scopes a command to another namespace than the ensemble's.
    pub(crate) fn in_namespace(self, namespace: &str) -> Text {
        self.args(["-n", namespace]).in_cluster()
    }

    /// Scopes a command that takes no namespace.
    pub(crate) fn in_cluster(&self) -> Text {
        self.scoped(Scope::Cluster)
    }

    /// Scopes a command that the user lacks the rights to run.
    pub(crate) fn as_administrator(&self) -> Text {
        self.scoped(Scope::Administrator)
    }

    /// Scopes a command that reads the kubeconfig, in which the chosen context may be missing.
    pub(crate) fn in_kubeconfig(&self) -> Text {
        self.scoped(Scope::Kubeconfig)
    }

    pub(crate) fn for_helm(self, namespace: &str) -> Text {
        self.args(["-n", namespace]).scoped(Scope::Helm)
    }

    /// Returns the bare line, without a purpose, a namespace or connection flags.
    pub(crate) fn line(&self) -> String {
        self.line.clone()
    }

    fn scoped(&self, scope: Scope) -> Text {
        let command = Text::command(&self.line, scope);
        Text::join(self.purpose.clone().into_iter().chain([command]), ": ")
    }
}

impl ToText for Suggestion {
    fn to_text(&self) -> Text {
        self.scoped(Scope::Namespace)
    }
}

impl From<Suggestion> for Text {
    fn from(command: Suggestion) -> Self {
        command.to_text()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::wording::ConnectionFlags;
    use crate::text::wording::Wording;

    #[test]
    fn each_scope_gets_its_own_flags() {
        let wording = Wording {
            namespace: Some("demo".into()),
            connection: ConnectionFlags {
                cluster: vec![
                    ("kubeconfig", Some("k".into())),
                    ("context", Some("a b".into())),
                ],
                user: vec![("as", Some("jane".into()))],
            },
            ..Wording::default()
        };
        let run = || command!("run");
        for (text, flags) in [
            (
                run().into(),
                "-n demo --kubeconfig k --context 'a b' --as jane",
            ),
            (
                run().in_namespace("x"),
                "-n x --kubeconfig k --context 'a b' --as jane",
            ),
            (
                run().in_cluster(),
                "--kubeconfig k --context 'a b' --as jane",
            ),
            (run().as_administrator(), "--kubeconfig k --context 'a b'"),
            (run().in_kubeconfig(), "--kubeconfig k"),
            (
                run().for_helm("x"),
                "-n x --kubeconfig k --kube-context 'a b' --kube-as-user jane",
            ),
        ] {
            assert_eq!(text.render(&wording), format!("run {flags}"));
        }
    }

    #[test]
    fn every_argument_is_quoted() {
        let list = command!("kubectl zk znode ls zk {}", "/$(a)").flag("--login", ["a;b"]);
        assert_eq!(
            list.purpose("to see it").to_text().shown(),
            "to see it: kubectl zk znode ls zk '/$(a)' --login 'a;b' -n default"
        );
    }
}
