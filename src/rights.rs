//! Builds the RBAC Roles and bindings that grant the permissions which the verbs declare. The
//! output of `rbac` is generated from those declarations, and the CLI tests check each verb against
//! them. It has the Role's default name, and the `resourceNames` for one ensemble.

pub(crate) mod groups;
pub(crate) mod requirement;
pub(crate) mod verb_spec;

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use k8s_openapi::api::rbac::v1::ClusterRole;
use k8s_openapi::api::rbac::v1::ClusterRoleBinding;
use k8s_openapi::api::rbac::v1::PolicyRule;
use k8s_openapi::api::rbac::v1::Role;
use k8s_openapi::api::rbac::v1::RoleBinding;
use k8s_openapi::api::rbac::v1::RoleRef;
use k8s_openapi::api::rbac::v1::Subject;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use ring::digest::SHA256;
use ring::digest::digest;

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::roles::MAX_OBSERVERS;
use crate::ensemble::intent::roles::roles;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::rights::requirement::READ_QUORUM_CERTIFICATE;
use crate::rights::verb_spec::VerbSpec;

/// RBAC's API group.
const GROUP: &str = "rbac.authorization.k8s.io";

/// The order of RBAC verbs within a rule: reads, then writes.
const ORDER: [&str; 5] = ["get", "list", "create", "patch", "delete"];

/// The subject of a grant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Holder {
    /// A user name, from a certificate or token.
    User(String),
    /// A group of users.
    Group(String),
    /// A service account.
    ServiceAccount {
        /// The account's namespace.
        namespace: String,
        /// The account's name.
        name: String,
    },
}

/// The permissions to grant, with their scope and subject.
#[derive(Clone, Debug)]
pub(crate) struct Grant {
    /// The plugin verbs to allow.
    pub(crate) verbs: Vec<&'static VerbSpec>,
    /// Whether `verbs` includes every verb that needs a permission.
    pub(crate) all: bool,
    /// The namespace, or `None` for all namespaces.
    pub(crate) namespace: Option<String>,
    /// The subject, or `None` for a Role without a binding.
    pub(crate) holder: Option<Holder>,
    /// The ensemble to which rules are restricted where RBAC allows it, or `None` for all
    /// ensembles.
    pub(crate) ensemble: Option<EnsembleName>,
    /// The Role's name. If `None`, [`Grant::role_name`] derives one.
    pub(crate) name: Option<String>,
}

/// The objects of a grant.
#[derive(Clone, Debug)]
pub(crate) enum RbacObjects {
    /// In one namespace.
    Here(Role, Option<RoleBinding>),
    /// In all namespaces.
    Everywhere(ClusterRole, Option<ClusterRoleBinding>),
}

impl fmt::Display for Holder {
    /// `user:jane`, `serviceaccount:build:ci`
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::User(name) => write!(f, "user:{name}"),
            Self::Group(name) => write!(f, "group:{name}"),
            Self::ServiceAccount { namespace, name } => {
                write!(f, "serviceaccount:{namespace}:{name}")
            }
        }
    }
}

impl Grant {
    /// Builds the Role and, if there is a subject, its binding.
    pub(crate) fn rbac_objects(&self) -> RbacObjects {
        let rules = Some(rules(&self.verbs, self.ensemble.as_ref()));
        let name = self.role_name();
        let holder = self.holder.as_ref();
        match &self.namespace {
            Some(namespace) => RbacObjects::Here(
                Role {
                    metadata: metadata(name.clone(), Some(namespace)),
                    rules,
                },
                holder.map(|holder| RoleBinding {
                    metadata: metadata(binding_name(&name, holder), Some(namespace)),
                    role_ref: role_ref("Role", &name),
                    subjects: Some(vec![subject(holder)]),
                }),
            ),
            None => RbacObjects::Everywhere(
                ClusterRole {
                    metadata: metadata(name.clone(), None),
                    rules,
                    aggregation_rule: None,
                },
                holder.map(|holder| ClusterRoleBinding {
                    metadata: metadata(binding_name(&name, holder), None),
                    role_ref: role_ref("ClusterRole", &name),
                    subjects: Some(vec![subject(holder)]),
                }),
            ),
        }
    }

    /// Returns the Role's name. The default includes the verbs and the ensemble, as in
    /// `kubectl-zk-exec` or `kubectl-zk-exec:zk`, so that different grants never overwrite each
    /// other. For all verbs it is `kubectl-zk`.
    pub(crate) fn role_name(&self) -> String {
        let words = || {
            let verbs = self.verbs.iter().map(|verb| verb.name);
            let words: Vec<&str> = verbs.take_while(|_| !self.all).collect();
            let words = [&["kubectl-zk"], words.as_slice()].concat().join("-");
            match &self.ensemble {
                Some(ensemble) => format!("{words}:{ensemble}"),
                None => words,
            }
        };
        self.name.clone().unwrap_or_else(words)
    }
}

/// Returns the combined rules of `verbs` in a fixed order. Resources in one API group that need the
/// same permissions share a rule. With `ensemble`, rules are restricted to its servers, disks and
/// Secrets where possible.
pub(crate) fn rules(verbs: &[&VerbSpec], ensemble: Option<&EnsembleName>) -> Vec<PolicyRule> {
    let mut needed: BTreeMap<(&str, &str), BTreeSet<usize>> = BTreeMap::new();
    for need in verbs.iter().flat_map(|verb| verb.needs) {
        let rights = needed.entry(need.group_and_resource()).or_default();
        rights.extend(ORDER.iter().position(|right| *right == need.right));
    }
    let manages_certificates = verbs.iter().any(|verb| verb.name.starts_with("tls"));
    let only_copies_data = verbs
        .iter()
        .flat_map(|verb| verb.needs)
        .all(|it| it.resource != "secrets" || *it == READ_QUORUM_CERTIFICATE);
    let mut rules: Vec<PolicyRule> = Vec::new();
    for ((group, resource), rights) in needed {
        let mut names = ensemble.and_then(|it| match resource {
            "secrets" if only_copies_data => Some(vec![TrustDomain::Quorum.server_secret(it)]),
            _ => resource_names(it, resource),
        });
        if let Some((names, ensemble)) = names
            .as_mut()
            .zip(ensemble)
            .filter(|_| resource == "secrets" && manages_certificates)
        {
            names.extend(
                TrustDomain::secrets(&[TrustDomain::Client], ensemble)
                    .chain([ensemble.user_secret(PLUGIN_USER)]),
            );
        }
        let is_limited =
            |&&n: &&usize| names.is_some() && supports_resource_names(ORDER[n], resource);
        let (limited, free): (Vec<usize>, Vec<usize>) = rights.iter().partition(is_limited);
        for (rights, names) in [(free, None), (limited, names.clone())] {
            if !rights.is_empty() {
                let rights = rights.iter().map(|&n| ORDER[n].to_owned()).collect();
                add_rule(&mut rules, (group, resource), rights, names);
            }
        }
    }
    rules
}

/// Adds the resource to an otherwise identical rule, or appends a new rule.
fn add_rule(
    rules: &mut Vec<PolicyRule>,
    (group, resource): (&str, &str),
    rights: Vec<String>,
    names: Option<Vec<String>>,
) {
    let groups = Some(vec![group.to_owned()]);
    let same = |rule: &PolicyRule| {
        rule.api_groups == groups && rule.verbs == rights && rule.resource_names == names
    };
    let resource = resource.to_owned();
    match rules.iter_mut().find(|it| same(it)) {
        Some(rule) => rule.resources.get_or_insert_default().push(resource),
        None => rules.push(PolicyRule {
            api_groups: groups,
            resources: Some(vec![resource]),
            resource_names: names,
            verbs: rights,
            ..PolicyRule::default()
        }),
    }
}

/// Returns the first resource name for this permission in a Role restricted to `ensemble`, or
/// `None` if the permission cannot be restricted.
pub(crate) fn first_resource_name(
    ensemble: &EnsembleName,
    right: &str,
    (_, resource): (&str, &str),
) -> Option<String> {
    let names =
        resource_names(ensemble, resource).filter(|_| supports_resource_names(right, resource));
    names?.into_iter().next()
}

/// Whether `resourceNames` can restrict the request. RBAC does not read the name from the body of a
/// new object.
fn supports_resource_names(right: &str, resource: &str) -> bool {
    right != "list" && (right != "create" || resource.contains('/'))
}

/// Returns the object names that an ensemble of any size can have, for the resources that are
/// restricted by name.
fn resource_names(ensemble: &EnsembleName, resource: &str) -> Option<Vec<String>> {
    let of_servers = |name: fn(&EnsembleName, ServerId) -> String| {
        let ids = roles(Size::MOST, MAX_OBSERVERS).into_keys();
        ids.map(|id| name(ensemble, id)).collect()
    };
    match resource {
        "pods" | "pods/eviction" | "pods/exec" | "pods/log" | "pods/portforward" => {
            let mut pods: Vec<String> = of_servers(EnsembleName::pod);
            pods.push(ensemble.restore_pod());
            Some(pods)
        }
        "persistentvolumeclaims" => Some(of_servers(EnsembleName::claim)),
        "statefulsets" => Some(of_servers(EnsembleName::stateful_set)),
        "secrets" => {
            let quorum = TrustDomain::secrets(&[TrustDomain::Quorum], ensemble);
            Some([ensemble.identity()].into_iter().chain(quorum).collect())
        }
        _ => None,
    }
}

/// Returns the named verbs that need permissions, without duplicates and in the order of `all`.
/// Empty `names` selects every verb but `adopt`, whose wider permissions must be asked for.
///
/// # Errors
/// Returns the first unknown name.
pub(crate) fn verbs<'a>(
    names: &'a [String],
    all: &[&'static VerbSpec],
) -> Result<Vec<&'static VerbSpec>, &'a str> {
    let known = |name: &str| all.iter().any(|verb| verb.name == name);
    if let Some(unknown) = names.iter().find(|name| !known(name)) {
        return Err(unknown);
    }
    let wanted = |verb: &VerbSpec| {
        names.is_empty() && !verb.is_subcommand() && !verb.is_granted_only_by_name()
            || names.iter().any(|name| name == verb.name)
    };
    let needing = all.iter().copied().filter(|verb| !verb.needs.is_empty());
    Ok(needing.filter(|it| wanted(it)).collect())
}

/// Returns a name that is unique to the subject, so that a grant to one subject never revokes
/// another's. The name must be a valid path segment.
pub(crate) fn binding_name(role: &str, holder: &Holder) -> String {
    let plain = format!("{role}:{holder}");
    let safe = plain.replace(['/', '%'], "-");
    if safe == plain {
        return plain;
    }
    let digest = digest(&SHA256, plain.as_bytes());
    let start = digest.as_ref()[..8]
        .iter()
        .fold(0_u64, |all, byte| all << 8 | u64::from(*byte));
    format!("{safe}-{start:x}")
}

fn metadata(name: String, namespace: Option<&String>) -> ObjectMeta {
    ObjectMeta {
        name: Some(name),
        namespace: namespace.cloned(),
        ..ObjectMeta::default()
    }
}

fn role_ref(kind: &str, name: &str) -> RoleRef {
    RoleRef {
        api_group: GROUP.to_owned(),
        kind: kind.to_owned(),
        name: name.to_owned(),
    }
}

fn subject(holder: &Holder) -> Subject {
    let group = Some(GROUP.to_owned());
    let (kind, name, api_group, namespace) = match holder {
        Holder::User(name) => ("User", name, group, None),
        Holder::Group(name) => ("Group", name, group, None),
        Holder::ServiceAccount { namespace, name } => {
            ("ServiceAccount", name, None, Some(namespace.clone()))
        }
    };
    Subject {
        api_group,
        kind: kind.to_owned(),
        name: name.clone(),
        namespace,
    }
}

#[cfg(test)]
mod tests;
