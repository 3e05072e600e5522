//! Checks that the namespace's ResourceQuotas have room for the servers that a verb adds.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Pod;

use crate::cluster::Fault;
use crate::cluster::change::admission_dry_run;
use crate::cluster::observe::cluster_inventory::storage_classes;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::predicted_pod_and_claim;
use crate::observation::object_facts::qualified_name;
use crate::observation::object_facts::server_id;
use crate::plan::quota_room;
use crate::plan::quota_room::Usage;
use crate::plan::quota_room::one_of;
use crate::text::text;

/// Counts the objects that these servers of `ensemble` still lack. It refuses only what is certain to fail.
pub(crate) async fn check(
    context: &Context<'_>,
    ensemble: &Ensemble,
    servers: &BTreeSet<ServerId>,
) -> Result<(), Error> {
    let limits = match context.cluster.list_all().await {
        Ok(quotas) => quota_room::limits(quotas),
        Err(fault) => {
            let why = reason(&fault, "they could not be read (list resourcequotas)");
            context
                .ui
                .warning(&format!("the check of the quotas is skipped: {why}"));
            Vec::new()
        }
    };
    if limits.is_empty() {
        return Ok(());
    }
    let (mut new, pods) = Box::pin(missing_objects(context, ensemble, servers)).await?;
    let mut rejection = None;
    if let Some(pod) = pods.first() {
        let usage;
        (usage, rejection) = Box::pin(admitted_usage(context, pod)).await;
        new.extend(vec![usage; pods.len()]);
    }
    let Some(why) = quota_room::shortfall_of_new(&limits, &new).or(rejection) else {
        return Ok(());
    };
    let describe = command!("kubectl describe resourcequota");
    Err(
        Error::new(Kind::Refused, format!("the new servers do not fit: {why}")).hint(text!(
            "have the quota changed or make room in it, and try again: {}",
            describe
        )),
    )
}

/// Returns the usage of the objects other than pods, and the pods.
async fn missing_objects(
    context: &Context<'_>,
    ensemble: &Ensemble,
    servers: &BTreeSet<ServerId>,
) -> Result<(Vec<Usage>, Vec<Pod>), Fault> {
    let cluster = context.cluster;
    let found = preflight(cluster, &ensemble.name, &|_| ensemble.clone()).await?;
    let classes = storage_classes(cluster).await.unwrap_or_default();
    let mut defaults = classes
        .into_iter()
        .filter_map(|(name, is_default)| is_default.then_some(name));
    let default_class = defaults.next().filter(|_| defaults.next().is_none());
    let is_missing = |name: String| !found.versions.contains_key(&name);
    let is_wanted = |metadata| server_id(metadata).is_none_or(|id| servers.contains(&id));
    let (mut new, mut pods) = (Vec::new(), Vec::new());
    new.extend(is_missing(qualified_name(&found.objects.config)).then(|| one_of("configmaps")));
    for service in &found.objects.services {
        if is_wanted(&service.metadata) && is_missing(qualified_name(service)) {
            new.extend(["services", "endpointslices.discovery.k8s.io"].map(one_of));
        }
    }
    for set in &found.objects.stateful_sets {
        if !(is_wanted(&set.metadata) && is_missing(qualified_name(set))) {
            continue;
        }
        new.extend(["statefulsets.apps", "controllerrevisions.apps"].map(one_of));
        pods.extend(predicted_pod_and_claim::pod(set));
        if let Some(mut claim) = predicted_pod_and_claim::disk(set)
            && is_missing(qualified_name(&claim))
        {
            let class = &mut claim.spec.get_or_insert_default().storage_class_name;
            *class = class.take().or(default_class.clone());
            new.push(quota_room::claim_usage(&claim));
        }
    }
    Ok((new, pods))
}

/// Returns a pod's usage with the sidecars and defaults that admission adds, and a quota's rejection of it.
async fn admitted_usage(context: &Context<'_>, pod: &Pod) -> (Usage, Option<String>) {
    let fault = match admission_dry_run::admission(context.cluster, pod)
        .await
        .into_result()
    {
        Ok(mut admitted) => {
            // Its class is final, even in a cluster that assigns no priorities.
            let spec = admitted.spec.get_or_insert_default();
            spec.priority.get_or_insert(0);
            return (quota_room::pod_usage(&admitted), None);
        }
        Err(fault) => fault,
    };
    let why = reason(&fault, "no pod could be tried (create pods)");
    let start = why.find("exceeded quota: ").or(why.find("failed quota: "));
    if start.is_none() {
        let text = format!("the check of the quotas omits what admission adds to a pod: {why}");
        context.ui.warning(&text);
    }
    (
        quota_room::pod_usage(pod),
        start.map(|it| why[it..].to_owned()),
    )
}

fn reason(fault: &Fault, if_forbidden: &str) -> String {
    match fault {
        Fault::Forbidden(denied) if denied.right.is_named() => if_forbidden.to_owned(),
        _ => fault.to_string(),
    }
}
