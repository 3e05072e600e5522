//! Observes the tools that control the source of an adoption, and the policies of its clients.

use k8s_openapi::api::core::v1::Namespace;
use k8s_openapi::api::core::v1::Pod;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::DynamicObject;

use crate::adopt::manifest::helm_release;
use crate::adopt::observation::local_effects;
use crate::adopt::observation::remote_policies_for_only;
use crate::adopt::plan::advice::preconditions::Controllers;
use crate::adopt::plan::advice::preconditions::PolicyEffects;
use crate::adopt::plan::advice::surroundings::FluxObject;
use crate::adopt::plan::advice::surroundings::GitOps;
use crate::adopt::plan::advice::surroundings::Release;
use crate::adopt::plan::advice::surroundings::Surroundings;
use crate::adopt::plan::namespace_objects::NamespaceObjects;
use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::adoption;
use crate::cluster::observe::adoption::helm_revisions;
use crate::cluster::observe::adoption::source_owner;
use crate::cluster::observe::adoption::source_workload;
use crate::cluster::observe::lists::Scope;
use crate::cluster::observe::preflight::network_policies;
use crate::cluster::observe::preflight::network_policies::other_policy_apis;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::object_fields::label;
use crate::manifest::credential_secrets;
use crate::manifest::pod::ensemble_pod_labels;

pub(crate) async fn surroundings(
    cluster: &Cluster,
    source: &Source,
) -> Result<Surroundings, Fault> {
    let mut workloads = Vec::new();
    for workload in source.workloads() {
        workloads.extend(source_workload(cluster, workload).await?);
    }
    // The preflight reports an owner that cannot be read.
    let owner = match &source.owner {
        Some(owner) => source_owner(cluster, owner).await.unwrap_or_default(),
        None => None,
    };
    Ok(Surroundings {
        namespace: cluster.namespace.clone(),
        source: source.clone(),
        workloads,
        owner_metadata: serde_json::json!(owner.map(|it| it.metadata)),
        release: match &source.helm_release {
            Some(name) => newest_revision(cluster, name).await?,
            None => None,
        },
        objects: namespace_objects(cluster, cluster.list_all().await?).await?,
    })
}

/// Lists the objects other than the pods, which a caller may need earlier.
pub(crate) async fn namespace_objects(
    cluster: &Cluster,
    pods: Vec<Pod>,
) -> Result<NamespaceObjects, Fault> {
    Ok(NamespaceObjects {
        pods,
        services: cluster.list_all().await?,
        claims: cluster.list_all().await?,
        policies: cluster.list_all().await?,
        budgets: cluster.list_all().await?,
    })
}

async fn newest_revision(cluster: &Cluster, name: &str) -> Result<Option<Release>, Fault> {
    let revisions = helm_revisions(cluster, name).await?;
    let newest = revisions
        .iter()
        .max_by_key(|it| label(&it.metadata, "version").and_then(|it| it.parse::<u64>().ok()));
    Ok(newest.and_then(|secret| {
        let release = helm_release::decode(credential_secrets::bytes(secret, "release"))?;
        let hooks = release["hooks"].as_array().into_iter().flatten();
        let mut events = hooks.filter_map(|it| it["events"].as_array()).flatten();
        Some(Release {
            status: label(&secret.metadata, "status")
                .unwrap_or_default()
                .to_owned(),
            has_delete_hooks: events.any(|it| it == "pre-delete" || it == "post-delete"),
            objects: helm_release::objects(&release),
        })
    }))
}

pub(crate) async fn source_controllers(
    cluster: &Cluster,
    around: &Surroundings,
) -> Result<Controllers, Fault> {
    Ok(Controllers {
        owner_exists: match &around.source.owner {
            Some(owner) => adoption::owner_exists(cluster, owner).await?,
            None => false,
        },
        is_suspended: match around.gitops() {
            Some(GitOps::Flux(object)) => is_suspended(cluster, &object).await,
            _ => None,
        },
    })
}

/// A missing object proves nothing, because Flux may run in another cluster.
pub(crate) async fn is_suspended(cluster: &Cluster, object: &FluxObject) -> Option<bool> {
    let group = kube::discovery::group(&cluster.client, object.group)
        .await
        .ok()?;
    let (resource, _) = group.recommended_kind(object.kind)?;
    let api: Api<DynamicObject> =
        Api::namespaced_with(cluster.client.clone(), &object.namespace, &resource);
    Some(api.get(&object.name).await.ok()?.data["spec"]["suspend"] == true)
}

/// Evaluates the policies of every namespace that may be read. `old` has an old pod's labels.
pub(crate) async fn policy_effects(
    cluster: &Cluster,
    around: &Surroundings,
    ensemble: &Ensemble,
    old: &Labels,
) -> PolicyEffects {
    let mut effects = local_effects(around, ensemble, old);
    let api: Api<Namespace> = Api::all(cluster.client.clone());
    match (
        network_policies::policies(cluster, &Scope::default()).await,
        api.get(&cluster.namespace).await,
    ) {
        (Some(mut all), Ok(namespace)) => {
            all.retain(|it| it.metadata.namespace.as_ref() != Some(&cluster.namespace));
            let new = ensemble_pod_labels(ensemble);
            effects.only_to_old_pods.extend(remote_policies_for_only(
                &all,
                namespace.labels(),
                old,
                &new,
            ));
        }
        _ => effects.unexamined.push(
            "the NetworkPolicies of other namespaces (that takes the cluster-wide rights list \
             networkpolicies and get namespaces)"
                .to_owned(),
        ),
    }
    let apis = other_policy_apis(cluster).await;
    effects
        .unexamined
        .extend(apis.iter().map(|it| format!("the policies of {it}")));
    effects
}
