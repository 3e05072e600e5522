//! An RBAC permission: verbs on a resource.

use std::collections::BTreeMap;
use std::fmt;

/// A permission that a request lacked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Permission {
    /// A rule of a Role.
    Rule {
        /// The RBAC verbs, such as `get`. WebSocket requests need more than one.
        verbs: Vec<String>,
        /// The resource with its subresource: `pods`, `pods/exec`.
        resource: String,
        /// The API group, such as `apps`. Empty for the core group.
        group: String,
    },
    /// The API server's message for a denial that is not due to RBAC, such as a quota or a pod
    /// security level.
    Unnamed(String),
}

impl Permission {
    /// Creates a permission for a resource in kubectl syntax: `pods`, `pods/portforward`,
    /// `statefulsets.apps`.
    pub(crate) fn new(verb: &str, resource: &str) -> Self {
        let (name, subresource) = split_subresource(resource);
        let (name, group) = name.split_once('.').unwrap_or((name, ""));
        Self::in_group(verb, &format!("{name}{subresource}"), group)
    }

    /// Creates a permission from an RBAC resource and its API group. For WebSocket requests, API
    /// servers before 1.35 require `get`, and later ones also `create`.
    pub(crate) fn in_group(verb: &str, resource: &str, group: &str) -> Self {
        let verbs = match resource {
            "pods/exec" | "pods/portforward" | "pods/attach" => vec!["get", "create"],
            _ => vec![verb],
        };
        Self::Rule {
            verbs: verbs.into_iter().map(str::to_owned).collect(),
            resource: resource.to_owned(),
            group: group.to_owned(),
        }
    }

    /// Whether this is the given permission: `permission.is("list", "statefulsets.apps")`.
    pub(crate) fn is(&self, verb: &str, resource: &str) -> bool {
        *self == Self::new(verb, resource)
    }

    /// Whether the permission applies to a resource, given in kubectl syntax: `statefulsets.apps`.
    pub(crate) fn applies_to(&self, wanted: &str) -> bool {
        match self {
            Self::Rule {
                resource, group, ..
            } => with_group(resource, group) == wanted,
            Self::Unnamed(_) => false,
        }
    }

    /// Whether a Role can grant the permission.
    pub(crate) fn is_named(&self) -> bool {
        matches!(self, Self::Rule { .. })
    }

    /// Formats the permission for use in a sentence: `the verbs get, create on pods/exec`.
    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Rule {
                verbs,
                resource,
                group,
            } => {
                let plural = if verbs.len() == 1 { "" } else { "s" };
                let (verbs, resource) = (verbs.join(", "), with_group(resource, group));
                format!("the verb{plural} {verbs} on {resource}")
            }
            Self::Unnamed(words) => words.clone(),
        }
    }
}

impl fmt::Display for Permission {
    /// The short form: `list pods`, `get and create pods/portforward`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rule {
                verbs,
                resource,
                group,
            } => write!(f, "{} {}", verbs.join(" and "), with_group(resource, group)),
            Self::Unnamed(words) => f.write_str(words),
        }
    }
}

/// Sorts permissions by their text and removes duplicates.
pub(crate) fn sorted_unique(rights: impl IntoIterator<Item = Permission>) -> Vec<Permission> {
    let texts = rights.into_iter().map(|right| (right.to_string(), right));
    texts.collect::<BTreeMap<_, _>>().into_values().collect()
}

/// Joins permissions with commas: `list configmaps, list services`.
pub(crate) fn listed(rights: &[Permission]) -> String {
    let texts: Vec<String> = rights.iter().map(Permission::to_string).collect();
    texts.join(", ")
}

/// Formats a resource for `kubectl create role --resource`: `statefulsets.apps/scale`.
fn with_group(resource: &str, group: &str) -> String {
    let (name, subresource) = split_subresource(resource);
    match group {
        "" => resource.to_owned(),
        group => format!("{name}.{group}{subresource}"),
    }
}

/// Splits `pods/exec` into `pods` and `/exec`. The second part is empty without a subresource.
fn split_subresource(resource: &str) -> (&str, &str) {
    resource.split_at(resource.find('/').unwrap_or(resource.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_right_reads_as_kubectl_names_it() {
        for (verb, resource, text) in [
            ("list", "configmaps", "list configmaps"),
            ("list", "statefulsets.apps", "list statefulsets.apps"),
            ("patch", "sets.apps/scale", "patch sets.apps/scale"),
            ("get", "policies.net.k8s.io", "get policies.net.k8s.io"),
            ("get", "pods/log", "get pods/log"),
            ("get", "pods/exec", "get and create pods/exec"),
        ] {
            assert_eq!(Permission::new(verb, resource).to_string(), text);
        }
        let words = "exceeded quota: q";
        assert_eq!(Permission::Unnamed(words.to_owned()).to_string(), words);
    }

    #[test]
    fn a_right_is_known_by_what_it_is() {
        let scale = Permission::in_group("patch", "statefulsets/scale", "apps");
        assert!(scale.is("patch", "statefulsets.apps/scale"));
        assert!(!scale.is("get", "statefulsets.apps/scale"));
        assert!(
            scale.applies_to("statefulsets.apps/scale") && !scale.applies_to("statefulsets.apps")
        );
        assert!(!scale.is("patch", "statefulsets/scale"));
        assert!(Permission::new("create", "pods/portforward").is("get", "pods/portforward"));
        let words = Permission::Unnamed("list events".to_owned());
        assert!(!words.is("list", "events") && !words.is_named());
    }

    #[test]
    fn permissions_are_sorted_and_deduplicated() {
        let rights = ["services", "pods/portforward", "configmaps", "services"];
        let rights = sorted_unique(rights.map(|resource| Permission::new("list", resource)));
        let expected = "get and create pods/portforward, list configmaps, list services";
        assert_eq!(listed(&rights), expected);
    }
}
