//! A right that a Role can give: which verbs on which resource. Knows RBAC's words; not who lacks it, nor where.

use std::collections::BTreeMap;
use std::fmt;

/// A right that was missing, as far as it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Right {
    /// A rule of a Role.
    Rule {
        /// Such as `get`; over WebSocket more than one.
        verbs: Vec<String>,
        /// With its subresource: `pods`, `pods/exec`.
        resource: String,
        /// Such as `apps`; empty for the core group.
        group: String,
    },
    /// The API server refused, and not for want of a rule (a quota, a pod security level): its words.
    Unnamed(String),
}

impl Right {
    /// By the resource as kubectl names it with its group: `pods`, `pods/portforward`, `statefulsets.apps`.
    pub fn new(verb: &str, resource: &str) -> Self {
        let (name, subresource) = parts(resource);
        let (name, group) = name.split_once('.').unwrap_or((name, ""));
        Self::in_group(verb, &format!("{name}{subresource}"), group)
    }

    /// By the resource as RBAC names it, beside its group. Over WebSocket, servers before 1.35 ask for `get`, later ones for
    /// `create` too.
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

    /// Whether it is this one: `right.is("list", "statefulsets.apps")`.
    pub fn is(&self, verb: &str, resource: &str) -> bool {
        *self == Self::new(verb, resource)
    }

    /// Whether it is one on this resource, as kubectl names it: `statefulsets.apps`.
    pub(crate) fn is_on(&self, wanted: &str) -> bool {
        match self {
            Self::Rule {
                resource, group, ..
            } => with_group(resource, group) == wanted,
            Self::Unnamed(_) => false,
        }
    }

    /// Whether a Role can give it.
    pub fn is_named(&self) -> bool {
        matches!(self, Self::Rule { .. })
    }

    /// As a part of a sentence: `the verbs get, create on pods/exec`.
    pub(crate) fn in_words(&self) -> String {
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

impl fmt::Display for Right {
    /// In few words: `list pods`, `get and create pods/portforward`.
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

/// Each once, sorted as they read.
pub(crate) fn each_once(rights: impl IntoIterator<Item = Right>) -> Vec<Right> {
    let texts = rights.into_iter().map(|right| (right.to_string(), right));
    texts.collect::<BTreeMap<_, _>>().into_values().collect()
}

/// `list configmaps, list services`
pub fn listed(rights: &[Right]) -> String {
    let texts: Vec<String> = rights.iter().map(Right::to_string).collect();
    texts.join(", ")
}

/// The resource as `kubectl create role --resource` wants it: `statefulsets.apps/scale`.
fn with_group(resource: &str, group: &str) -> String {
    let (name, subresource) = parts(resource);
    match group {
        "" => resource.to_owned(),
        group => format!("{name}.{group}{subresource}"),
    }
}

/// `pods` and `/exec`; the latter empty where there is none.
fn parts(resource: &str) -> (&str, &str) {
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
            assert_eq!(Right::new(verb, resource).to_string(), text);
        }
        let words = "exceeded quota: q";
        assert_eq!(Right::Unnamed(words.to_owned()).to_string(), words);
    }

    #[test]
    fn a_right_is_known_by_what_it_is() {
        let scale = Right::in_group("patch", "statefulsets/scale", "apps");
        assert!(scale.is("patch", "statefulsets.apps/scale"));
        assert!(!scale.is("get", "statefulsets.apps/scale"));
        assert!(scale.is_on("statefulsets.apps/scale") && !scale.is_on("statefulsets.apps"));
        assert!(!scale.is("patch", "statefulsets/scale"));
        assert!(Right::new("create", "pods/portforward").is("get", "pods/portforward"));
        let words = Right::Unnamed("list events".to_owned());
        assert!(!words.is("list", "events") && !words.is_named());
    }

    #[test]
    fn rights_are_told_once_and_in_order() {
        let rights = ["services", "pods/portforward", "configmaps", "services"];
        let rights = each_once(rights.map(|resource| Right::new("list", resource)));
        let expected = "get and create pods/portforward, list configmaps, list services";
        assert_eq!(listed(&rights), expected);
    }
}
