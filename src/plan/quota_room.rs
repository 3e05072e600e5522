//! Decides whether ResourceQuotas have room for several objects. A dry run cannot tell, because
//! it counts one new object, and also the one that it would replace (Kubernetes: "Resource Quotas").

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::ResourceQuota;
use k8s_openapi::api::core::v1::ScopedResourceSelectorRequirement as Scope;

use crate::ensemble::Quantity;

/// What an object counts against a quota, in thousandths, by the quota's names for the resources.
/// A key `scope:NAME=VALUE` says which scopes select the object.
pub(crate) type Usage = BTreeMap<String, i128>;

/// The limit of one quota on one resource.
#[derive(Debug)]
pub(crate) struct Limit {
    pub(crate) quota: String,
    resource: String,
    used: String,
    hard: String,
    /// The limit covers the objects that all of these select.
    scopes: Vec<Scope>,
}

pub(crate) fn limits(quotas: Vec<ResourceQuota>) -> Vec<Limit> {
    let mut limits = Vec::new();
    for quota in quotas {
        let name = quota.metadata.name.unwrap_or_default();
        let spec = quota.spec.unwrap_or_default();
        let selector = spec.scope_selector.and_then(|it| it.match_expressions);
        let mut scopes = selector.unwrap_or_default();
        scopes.extend(spec.scopes.into_iter().flatten().map(|scope_name| Scope {
            scope_name,
            operator: "Exists".to_owned(),
            values: None,
        }));
        let status = quota.status.unwrap_or_default();
        let mut used = status.used.unwrap_or_default();
        limits.extend(
            status
                .hard
                .into_iter()
                .flatten()
                .filter_map(|(resource, hard)| {
                    Some(Limit {
                        quota: name.clone(),
                        used: used.remove(&resource)?.0,
                        hard: hard.0,
                        scopes: scopes.clone(),
                        resource,
                    })
                }),
        );
    }
    limits
}

/// Explains why a limit would reject one of these additional objects. Those of one kind are alike.
pub(crate) fn shortfall_of_new(limits: &[Limit], new: &[Usage]) -> Option<String> {
    limits.iter().find_map(|limit| {
        let covered: Vec<&Usage> = new.iter().filter(|it| 0 < limit.charge(it)).collect();
        limit.shortfall(&vec![Usage::new(); covered.len()], covered.first()?)
    })
}

impl Limit {
    /// Returns how much of the limit an object takes. One that may be outside its scopes takes nothing.
    fn charge(&self, usage: &Usage) -> i128 {
        let selects = |scope: &Scope| {
            let prefix = format!("scope:{}=", scope.scope_name);
            let Some(value) = usage.keys().find_map(|it| it.strip_prefix(&prefix)) else {
                return false;
            };
            let is_listed = scope.values.iter().flatten().any(|it| it == value);
            match scope.operator.as_str() {
                "Exists" => !value.is_empty(),
                "DoesNotExist" => value.is_empty(),
                "In" => is_listed,
                "NotIn" => !is_listed,
                _ => false,
            }
        };
        match usage.get(&self.resource) {
            Some(amount) if self.scopes.iter().all(selects) => *amount,
            _ => 0,
        }
    }

    /// Explains why the limit would reject one of the objects with the usage `new`, each of which is
    /// created after the next of `old` is gone.
    pub(crate) fn shortfall(&self, old: &[Usage], new: &Usage) -> Option<String> {
        let Self {
            quota,
            resource,
            used,
            hard,
            ..
        } = self;
        let each = Some(self.charge(new)).filter(|it| 0 < *it)?;
        let mut free = millis(hard)? - millis(used)?;
        let fitting = old.iter().position(|it| {
            free += self.charge(it) - each;
            free < 0
        })?;
        Some(format!(
            "ResourceQuota {quota} has room for {fitting} of {}: {resource} is limited to {hard}, and {used} is used",
            old.len()
        ))
    }
}

/// Reads the rejected object's usage and the limits that it exceeds from
/// `exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3`.
pub(crate) fn parse_rejection(message: &str) -> Option<(Usage, Vec<Limit>)> {
    let (_, rest) = message.split_once("exceeded quota: ")?;
    let (quota, rest) = rest.split_once(", requested: ")?;
    let (requested, rest) = rest.split_once(", used: ")?;
    let (used, hard) = rest.split_once(", limited: ")?;
    let [requested, used, hard] =
        [requested, used, hard].map(|list| list.split(',').filter_map(|it| it.split_once('=')));
    let usage = requested.filter_map(|(key, amount)| Some((key.to_owned(), millis(amount)?)));
    let limits = used.zip(hard).map(|((resource, used), (_, hard))| Limit {
        quota: quota.to_owned(),
        resource: resource.to_owned(),
        used: used.to_owned(),
        hard: hard.to_owned(),
        scopes: Vec::new(),
    });
    Some((usage.collect(), limits.collect()))
}

pub(crate) fn pod_usage(pod: &Pod) -> Usage {
    spec_usage(&pod.spec.clone().unwrap_or_default())
}

/// A pod counts with its containers and sidecars, or with its largest init container if that is more.
/// Its overhead comes on top. The scheduler adds up the containers' requests in the same way.
pub(crate) fn spec_usage(spec: &PodSpec) -> Usage {
    let (mut usage, mut of_init) = (one_of("pods"), Vec::new());
    for container in spec.init_containers.iter().flatten() {
        let mut sum = usage.clone();
        add_container(&mut sum, container);
        if container.restart_policy.as_deref() == Some("Always") {
            usage = sum;
        } else {
            of_init.extend(sum);
        }
    }
    for container in &spec.containers {
        add_container(&mut usage, container);
    }
    for (key, amount) in of_init {
        let most = usage.entry(key).or_default();
        *most = amount.max(*most);
    }
    for (resource, amount) in spec.overhead.iter().flatten() {
        add(
            &mut usage,
            &["", "requests.", "limits."],
            resource,
            &amount.0,
        );
    }
    add_scopes(&mut usage, spec);
    usage
}

fn add_scopes(usage: &mut Usage, spec: &PodSpec) {
    let has_resources = ["cpu", "memory", "limits.cpu", "limits.memory"]
        .iter()
        .any(|it| Some(&0) < usage.get(*it));
    let affinity = serde_json::json!(spec.affinity).to_string();
    let crosses_namespaces = [r#""namespaces":[""#, r#""namespaceSelector":{"#]
        .iter()
        .any(|it| affinity.contains(it));
    for (scope, selects) in [
        ("Terminating", spec.active_deadline_seconds.is_some()),
        ("NotTerminating", spec.active_deadline_seconds.is_none()),
        ("BestEffort", !has_resources),
        ("NotBestEffort", has_resources),
        ("CrossNamespacePodAffinity", crosses_namespaces),
    ] {
        usage.extend(selects.then(|| (format!("scope:{scope}=true"), 0)));
    }
    // Until admission has set its priority, a pod without a class may still get the default one.
    let class = spec
        .priority_class_name
        .as_deref()
        .or(spec.priority.map(|_| ""));
    usage.extend(class.map(|it| (format!("scope:PriorityClass={it}"), 0)));
}

pub(crate) fn claim_usage(claim: &PersistentVolumeClaim) -> Usage {
    let mut usage = one_of("persistentvolumeclaims");
    let spec = claim.spec.clone().unwrap_or_default();
    for (resource, amount) in spec
        .resources
        .and_then(|it| it.requests)
        .unwrap_or_default()
    {
        add(&mut usage, &["requests."], &resource, &amount.0);
    }
    if let Some(class) = spec.storage_class_name {
        for (key, amount) in usage.clone() {
            usage.insert(format!("{class}.storageclass.storage.k8s.io/{key}"), amount);
        }
    }
    let attributes = spec.volume_attributes_class_name.unwrap_or_default();
    usage.insert(format!("scope:VolumeAttributesClass={attributes}"), 0);
    usage
}

/// Returns the usage of an object that only counts as one of its kind.
pub(crate) fn one_of(resource: &str) -> Usage {
    [resource.to_owned(), format!("count/{resource}")]
        .map(|key| (key, 1_000))
        .into()
}

fn add_container(usage: &mut Usage, container: &Container) {
    let resources = container.resources.clone().unwrap_or_default();
    for (resource, amount) in resources.requests.iter().flatten() {
        add(usage, &["", "requests."], resource, &amount.0);
    }
    for (resource, amount) in resources.limits.iter().flatten() {
        add(usage, &["limits."], resource, &amount.0);
    }
}

fn add(usage: &mut Usage, prefixes: &[&str], resource: &str, amount: &str) {
    for prefix in prefixes {
        *usage.entry(format!("{prefix}{resource}")).or_default() += millis(amount).unwrap_or(0);
    }
}

pub(crate) fn millis(amount: &str) -> Option<i128> {
    match amount {
        "0" => Some(0),
        text => Some(text.parse::<Quantity>().ok()?.millis()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn sidecars_add_up_and_init_containers_do_not() {
        for (init, expected) in [("1", 6_000), ("8", 10_000)] {
            let cpu = |amount| json!({"requests": {"cpu": amount}});
            let pod = json!({"spec": {
                "initContainers": [
                    {"name": "sidecar", "restartPolicy": "Always", "resources": cpu("2")},
                    {"name": "init", "resources": cpu(init)},
                ],
                "containers": [{"name": "server", "resources": cpu("4")}],
            }});
            let usage = pod_usage(&serde_json::from_value(pod).unwrap());
            assert_eq!([usage["cpu"], usage["requests.cpu"]], [expected; 2]);
        }
    }
}
