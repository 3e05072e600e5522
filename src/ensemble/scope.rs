//! The flags with which a suggested command reaches the cluster that the user chose, as that user.
//! Without them, a pasted command would act on the current context.
//!
//! Suggestions arise in every layer, also in conversions between released types that cannot gain a
//! field. So the flags are not passed down: `ConnectionFlags::apply_to` fixes them for a whole verb.

use std::cell::RefCell;
use std::future::poll_fn;

use crate::ensemble::shell::quote;

thread_local! {
    /// The flags of the verb that is being polled.
    static CURRENT: RefCell<ConnectionFlags> = RefCell::default();
}

/// A flag of kubectl without its dashes, and its value if it takes one.
pub(crate) type Flag = (&'static str, Option<String>);

/// The connection flags that the user gave, without the namespace and without credentials.
#[derive(Default)]
pub(crate) struct ConnectionFlags {
    pub(crate) cluster: Vec<Flag>,
    pub(crate) user: Vec<Flag>,
}

impl ConnectionFlags {
    /// Gives these flags to the commands that `work` suggests. Concurrent work keeps its own.
    pub(crate) fn apply_to<F: Future>(self, work: F) -> impl Future<Output = F::Output> {
        let (flags, mut work) = (RefCell::new(self), Box::pin(work));
        poll_fn(move |task| {
            CURRENT.with(|current| current.swap(&flags));
            let poll = work.as_mut().poll(task);
            CURRENT.with(|current| current.swap(&flags));
            poll
        })
    }
}

/// Returns `-n` and the connection flags, for a command of kubectl, the plugin or Flux.
pub(crate) fn flags(namespace: &str) -> String {
    in_cluster(&format!("-n {namespace}"))
}

/// Appends the connection flags to a command that takes no namespace.
pub(crate) fn in_cluster(command: &str) -> String {
    CURRENT.with_borrow(|given| append(command, given.cluster.iter().chain(&given.user).cloned()))
}

/// Like `in_cluster`, for a command that the user lacks the rights to run.
pub(crate) fn as_administrator(command: &str) -> String {
    CURRENT.with_borrow(|given| append(command, given.cluster.iter().cloned()))
}

/// Appends `-n` and the connection flags to a command of Helm. A flag without an equivalent keeps
/// its name, so that Helm rejects the command instead of running it on another cluster.
pub(crate) fn for_helm(command: &str, namespace: &str) -> String {
    let rename = |(name, value): &Flag| {
        let name = match *name {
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
        (name, value.clone())
    };
    let command = format!("{command} -n {namespace}");
    CURRENT.with_borrow(|given| {
        append(
            &command,
            given.cluster.iter().chain(&given.user).map(rename),
        )
    })
}

fn append(command: &str, flags: impl Iterator<Item = Flag>) -> String {
    flags.fold(command.to_owned(), |line, (name, value)| match value {
        Some(value) => format!("{line} --{name} {}", quote(&value)),
        None => format!("{line} --{name}"),
    })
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
        let command = given.apply_to(lazy(|_| for_helm("helm status zk", "demo")));
        assert_eq!(
            command.now_or_never().unwrap(),
            "helm status zk -n demo --kube-context 'a b' --kube-as-user jane"
        );
        assert_eq!(flags("demo"), "-n demo");
    }
}
