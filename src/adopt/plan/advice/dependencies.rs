//! Compares what the new ensemble and the other pods depend on with what goes away with the source.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use k8s_openapi::api::networking::v1::NetworkPolicy;
use serde_json::Value;
use serde_json::json;

use crate::adopt::plan::advice::surroundings::ObjectName;
use crate::adopt::plan::advice::surroundings::Surroundings;
use crate::adopt::plan::advice::surroundings::pod_labels;
use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::selectors::isolated_directions;
use crate::ensemble::selectors::selects;
use crate::ensemble::selectors::service_selects;

/// Objects, each with one of its users, such as `pod kafka-0`.
pub(super) type Dependencies = BTreeMap<ObjectName, String>;

/// Returns what is still in use. `server` is the StatefulSet of a new server.
pub(super) fn dependencies(
    around: &Surroundings,
    ensemble: &Ensemble,
    server: &Value,
) -> Dependencies {
    let (leaving, lasting) = around.split_policies(&ensemble.name);
    let mut all = Dependencies::new();
    // A pod needs a policy only in a direction in which it stays isolated without it.
    let mut add = |user: String, spec: &Value, labels: &Labels, isolated: &[&str]| {
        let needed = leaving.iter().filter(|it| {
            let directions = isolated_directions(std::slice::from_ref(it), labels);
            directions.iter().any(|it| isolated.contains(it))
        });
        for object in references(spec).into_iter().chain(needed.map(policy_name)) {
            all.entry(object).or_insert_with(|| user.clone());
        }
    };
    let labels = pod_labels(server);
    let mut isolated = isolated_directions(&lasting, &labels);
    if ensemble.network_policy {
        isolated.retain(|it| *it != "Ingress");
        let relies_on_others = ensemble.network_policy_mode == Some(PolicyMode::Isolated)
            && ensemble.allow_from.is_empty();
        isolated.extend(relies_on_others.then_some("Ingress"));
    }
    add(
        format!("ensemble {}", ensemble.name),
        &server["spec"],
        &labels,
        &isolated,
    );
    for pod in around.other_pods(&ensemble.name) {
        let labels = pod.metadata.labels.clone().unwrap_or_default();
        let user = format!("pod {}", pod.metadata.name.as_deref().unwrap_or_default());
        add(
            user,
            &json!(pod.spec),
            &labels,
            &isolated_directions(&lasting, &labels),
        );
    }
    all
}

/// Returns the dependencies that removing ZooKeeper from its tool would delete. Without a stored
/// manifest, whatever the old workloads use may be the tool's.
pub(super) fn endangered(
    around: &Surroundings,
    ensemble: &Ensemble,
    used: &Dependencies,
) -> Dependencies {
    let removed = around.removed_by_helm().unwrap_or_else(|| {
        let (policies, _) = around.split_policies(&ensemble.name);
        old_references(around)
            .into_iter()
            .filter(|it| !it.kind.ends_with("Class") || around.is_named_after(&it.name))
            .chain(policies.iter().map(policy_name))
            .collect()
    });
    let mut endangered = used.clone();
    endangered.retain(|it, _| removed.contains(it));
    endangered
}

/// Returns the source's objects that nothing uses, and that no tool will delete.
pub(super) fn leftovers(
    around: &Surroundings,
    ensemble: &Ensemble,
    used: &Dependencies,
) -> Vec<ObjectName> {
    let claims = around
        .objects
        .claims
        .iter()
        .filter_map(|it| it.metadata.name.as_ref());
    let claims = claims
        .filter(|it| around.source.claims.contains(*it))
        .map(|it| ObjectName::new("pvc", it));
    let mut all: Vec<ObjectName> = around
        .workloads
        .iter()
        .map(ObjectName::of)
        .chain(claims)
        .collect();
    let old = around.old_labels();
    let has_chart = around.helm_release().is_some()
        || ["helm.sh/chart", "chart"]
            .iter()
            .any(|it| old.contains_key(*it));
    if around.source.owner.is_some() || !has_chart {
        all.extend(accessories(around, ensemble));
    }
    all.retain(|it| !used.contains_key(it));
    all
}

/// Returns the ConfigMaps, budgets and Services that have the source's name and serve only its pods.
fn accessories(around: &Surroundings, ensemble: &Ensemble) -> Vec<ObjectName> {
    let (old, others) = (around.old_labels(), around.other_pods(&ensemble.name));
    let is_exclusive = |selects: &dyn Fn(&Labels) -> bool| {
        selects(&old)
            && !others
                .iter()
                .filter_map(|it| it.metadata.labels.as_ref())
                .any(selects)
    };
    let budgets = around.objects.budgets.iter().filter_map(|it| {
        let (name, selector) = (
            it.metadata.name.as_ref()?,
            it.spec.as_ref()?.selector.as_ref()?,
        );
        is_exclusive(&|pod| selects(Some(selector), pod)).then(|| ObjectName::new("pdb", name))
    });
    let services = around
        .objects
        .services
        .iter()
        .filter(|it| !around.inherits(it))
        .filter_map(|it| {
            let (name, selector) = (
                it.metadata.name.as_ref()?,
                it.spec.as_ref()?.selector.as_ref()?,
            );
            is_exclusive(&|pod| service_selects(selector, pod))
                .then(|| ObjectName::new("Service", name))
        });
    let maps = old_references(around)
        .into_iter()
        .filter(|it| it.kind == "ConfigMap");
    maps.chain(budgets)
        .chain(services)
        .filter(|it| around.is_named_after(&it.name))
        .collect()
}

fn policy_name(policy: &NetworkPolicy) -> ObjectName {
    ObjectName::new(
        "NetworkPolicy",
        policy.metadata.name.as_deref().unwrap_or_default(),
    )
}

fn old_references(around: &Surroundings) -> BTreeSet<ObjectName> {
    around
        .workloads
        .iter()
        .flat_map(|it| references(&it["spec"]))
        .collect()
}

/// Returns the objects that the spec of a pod or a workload names.
fn references(spec: &Value) -> Vec<ObjectName> {
    let mut found = Vec::new();
    for (key, value) in spec.as_object().into_iter().flatten() {
        let kind = match key.as_str() {
            "secret" | "secretName" | "secretRef" | "secretKeyRef" | "imagePullSecrets" => {
                Some("Secret")
            }
            "configMap" | "configMapRef" | "configMapKeyRef" => Some("ConfigMap"),
            "serviceAccountName" if value != "default" => Some("ServiceAccount"),
            "priorityClassName" => Some("PriorityClass"),
            "storageClassName" => Some("StorageClass"),
            "claimName" => Some("pvc"),
            _ => None,
        };
        for item in value
            .as_array()
            .map_or(std::slice::from_ref(value), Vec::as_slice)
        {
            let name = item.as_str().or(item["name"].as_str());
            found.extend(
                kind.zip(name)
                    .map(|(kind, name)| ObjectName::new(kind, name)),
            );
            found.extend(references(item));
        }
    }
    found
}
