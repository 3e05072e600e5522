//! Parses a Forbidden response (apiserver's `forbiddenMessage`) to find the missing RBAC
//! permission, and words the hints that name the right and the command that grants it.

use std::fmt;

use crate::ensemble::Permission;
use crate::ensemble::Quantity;
use crate::ensemble::suggestion::command;
use crate::text::Text;

/// A 403 response and the request details parsed from its message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Denied {
    /// The server's message.
    pub(crate) message: String,
    /// The missing permission. Unnamed if admission control, such as a quota or pod security,
    /// rejected the request.
    pub(crate) right: Permission,
    /// The user, such as `system:serviceaccount:NAMESPACE:NAME`, if the message names one.
    pub(crate) user: Option<String>,
    /// The namespace of the request, or `None` at cluster scope.
    pub(crate) namespace: Option<String>,
}

impl Denied {
    /// Reads `pods "a" is forbidden: User "u" cannot get resource "pods" in API group "" in the namespace "n"`.
    pub fn parse(message: &str) -> Self {
        parse_authorizer_message(message).unwrap_or_else(|| Self {
            message: message.to_owned(),
            right: Permission::Unnamed(message.to_owned()),
            user: None,
            namespace: None,
        })
    }

    /// Infers the missing permission of a WebSocket upgrade. Since 1.35 the API server also
    /// requires `create`, and without it responds only `pods "p" is forbidden: ` (seen with 1.36).
    #[must_use]
    pub(crate) fn of_upgrade(self, resource: &str, namespace: &str) -> Self {
        if !self.message.trim_end().ends_with(" is forbidden:") {
            return self;
        }
        Self {
            right: Permission::new("create", resource),
            user: None,
            namespace: Some(namespace.to_owned()),
            ..self
        }
    }

    /// Returns hints that name the missing permission. [`Denied::role`] shows how to grant it.
    pub fn hints(&self) -> Vec<Text> {
        match self.right.is_named() {
            true if self.is_anonymous() => {
                vec![
                    "the server does not know you: the kubeconfig context has no credentials"
                        .into(),
                ]
            }
            true => vec![self.permission_hint().into()],
            false => self.terminating_hint().into_iter().collect(),
        }
    }

    /// Returns the command with which an administrator grants all permissions of a verb, or `None`
    /// if no permission is missing or the user is anonymous.
    pub fn role(&self, verb: &str) -> Option<Text> {
        let user = self.user.as_deref().unwrap_or("NAME");
        let holder = match user.strip_prefix("system:serviceaccount:") {
            Some(account) => ["serviceaccount", account],
            None => ["user", user],
        };
        let print = command!("kubectl zk rbac")
            .args(verb.split(' '))
            .args(["--for"])
            .args(holder)
            .flag("-n", &self.namespace)
            .arg_if(self.namespace.is_none(), "-A");
        let pipe = [print, command!("kubectl apply -f -")].map(|it| it.as_administrator());
        let command = Text::join(pipe, " | ");
        (self.right.is_named() && !self.is_anonymous()).then_some(command)
    }

    /// Describes the missing permission.
    fn permission_hint(&self) -> String {
        let place = match &self.namespace {
            Some(namespace) => format!("in the namespace {namespace}"),
            None => "in all namespaces (a ClusterRole)".to_owned(),
        };
        format!("this needs {} {place}", self.right.describe())
    }

    fn is_anonymous(&self) -> bool {
        self.user.as_deref() == Some("system:anonymous")
    }

    /// Returns a hint if the namespace is terminating, which prevents creating objects (apiserver's
    /// `NamespaceLifecycle`).
    pub(super) fn terminating_hint(&self) -> Option<Text> {
        let (_, said) = self.message.split_once("new content in namespace ")?;
        let (namespace, _) = said.split_once(" because it is being terminated")?;
        Some(
            command!("kubectl wait --for=delete namespace/{}", namespace)
                .purpose("wait until it is gone")
                .in_cluster(),
        )
    }
}

impl fmt::Display for Denied {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

/// Parses the authorizer's message. Returns `None` for any other message.
fn parse_authorizer_message(message: &str) -> Option<Denied> {
    let (_, said) = message.split_once("is forbidden: User ")?;
    let (user, said) = quoted(said)?;
    let (verb, said) = said.strip_prefix(" cannot ")?.split_once(" resource ")?;
    let (resource, said) = quoted(said)?;
    let (group, said) = quoted(said.strip_prefix(" in API group ")?)?;
    let namespace = said.strip_prefix(" in the namespace ").and_then(quoted);
    Some(Denied {
        message: message.to_owned(),
        right: Permission::in_group(verb, resource, group),
        user: Some(user.to_owned()),
        namespace: namespace.map(|(namespace, _)| namespace.to_owned()),
    })
}

fn quoted(message: &str) -> Option<(&str, &str)> {
    message.strip_prefix('"')?.split_once('"')
}

/// Compares the lists in `exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=2`.
pub(super) fn usage_exceeds_limit(message: &str) -> bool {
    let lists = message
        .split_once(", used: ")
        .and_then(|(_, rest)| rest.split_once(", limited: "));
    // A `Quantity` is positive, so zero is `None`, which sorts first.
    let amount = |entry: &str| entry.split_once('=')?.1.parse::<Quantity>().ok();
    lists.is_some_and(|(used, limits)| {
        used.split(',')
            .zip(limits.split(','))
            .any(|(used, limit)| amount(limit) < amount(used))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(message: &str, expected: &[&str]) {
        let denied = Denied::parse(message);
        assert_eq!(denied.to_string(), message);
        let role = denied.role("exec");
        let said: Vec<Text> = denied.hints().into_iter().chain(role).collect();
        assert_eq!(said, expected, "{message}");
    }

    #[test]
    fn the_missing_rule_is_given() {
        check(
            r#"pods is forbidden: User "system:serviceaccount:a:b" cannot list resource "pods" in API group "" in the namespace "a""#,
            &[
                "this needs the verb list on pods in the namespace a",
                "kubectl zk rbac exec --for serviceaccount a:b -n a | kubectl apply -f -",
            ],
        );
        check(
            r#"statefulsets.apps "zk" is forbidden: User "jane" cannot patch resource "statefulsets/scale" in API group "apps" in the namespace "n": RBAC: role.rbac.authorization.k8s.io "x" not found"#,
            &[
                "this needs the verb patch on statefulsets.apps/scale in the namespace n",
                "kubectl zk rbac exec --for user jane -n n | kubectl apply -f -",
            ],
        );
        check(
            r#"pods is forbidden: User "jane's $HOME" cannot list resource "pods" in API group "" at the cluster scope"#,
            &[
                "this needs the verb list on pods in all namespaces (a ClusterRole)",
                r"kubectl zk rbac exec --for user 'jane'\''s $HOME' -A | kubectl apply -f -",
            ],
        );
    }

    #[test]
    fn a_websocket_needs_two_verbs() {
        for (resource, verb) in [("pods/portforward", "create"), ("pods/exec", "get")] {
            let message = format!(
                r#"pods "p" is forbidden: User "u" cannot {verb} resource "{resource}" in API group "" in the namespace "n""#
            );
            let hints = Denied::parse(&message).hints();
            let expected =
                format!("this needs the verbs get, create on {resource} in the namespace n");
            assert_eq!(hints, [expected.as_str()]);
        }
    }

    #[test]
    fn the_missing_permission_is_inferred_from_the_request() {
        let message = "pods \"p\" is forbidden: ";
        let denied = Denied::parse(message).of_upgrade("pods/portforward", "n");
        assert_eq!(denied.right.to_string(), "get and create pods/portforward");
        let role = denied.role("exec").unwrap();
        let command = "kubectl zk rbac exec --for user NAME -n n | kubectl apply -f -";
        assert_eq!(role, command);
        let quota = Denied::parse("pods \"p\" is forbidden: exceeded quota: q");
        assert_eq!(quota.clone().of_upgrade("pods/exec", "n"), quota);
    }

    #[test]
    fn no_role_is_suggested_for_the_anonymous_user() {
        check(
            r#"pods is forbidden: User "system:anonymous" cannot list resource "pods" in API group "" in the namespace "n""#,
            &["the server does not know you: the kubeconfig context has no credentials"],
        );
    }

    #[test]
    fn admission_is_no_missing_right() {
        check(
            r#"pods "p" is forbidden: exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3"#,
            &[],
        );
        check(
            r#"pods "p" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot != true"#,
            &[],
        );
        check("", &[]);
        check(
            r#"configmaps "zk" is forbidden: unable to create new content in namespace n because it is being terminated"#,
            &["wait until it is gone: kubectl wait --for=delete namespace/n"],
        );
    }

    #[test]
    fn a_full_quota_differs_from_a_lowered_one() {
        for (used, limited, is_over) in [
            ("pods=3", "pods=3", false),
            ("pods=1", "pods=0", true),
            ("memory=3Gi,pods=3", "memory=3100Mi,pods=3", false),
            ("cpu=1,memory=3Gi", "cpu=1,memory=2500Mi", true),
        ] {
            let message =
                format!("exceeded quota: q, requested: pods=1, used: {used}, limited: {limited}");
            assert_eq!(usage_exceeds_limit(&message), is_over, "{message}");
        }
    }
}
