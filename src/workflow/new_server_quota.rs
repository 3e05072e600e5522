//! Checks that the namespace's ResourceQuotas have room for the servers that a verb adds.

use k8s_openapi::api::apps::v1::StatefulSet;

use crate::engine::Context;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::predicted_pod_and_claim;
use crate::plan::quota_room;
use crate::plan::quota_room::Usage;

/// Counts a pod for each StatefulSet of `pods`, and a claim for each of `disks`. It refuses only what
/// is certain to fail, so it ignores quotas with scopes and what admission adds to a pod.
pub(crate) async fn check(
    context: &Context<'_>,
    pods: &[StatefulSet],
    disks: &[StatefulSet],
) -> Result<(), Error> {
    let limits = match context.cluster.list_all().await {
        Ok(quotas) => quota_room::limits(quotas),
        Err(fault) => {
            let why = if fault.is_forbidden() {
                "they could not be read (list resourcequotas)".to_owned()
            } else {
                fault.to_string()
            };
            context
                .ui
                .warning(&format!("the check of the quotas is skipped: {why}"));
            Vec::new()
        }
    };
    if limits.is_empty() {
        return Ok(());
    }
    let classes = context.cluster.storage_classes().await.unwrap_or_default();
    let mut defaults = classes
        .into_iter()
        .filter_map(|(name, is_default)| is_default.then_some(name));
    let default_class = defaults.next().filter(|_| defaults.next().is_none());
    let claim_usage = |set: &StatefulSet| {
        let mut claim = predicted_pod_and_claim::disk(set)?;
        let class = &mut claim.spec.as_mut()?.storage_class_name;
        *class = class.take().or(default_class.clone());
        Some(quota_room::claim_usage(&claim))
    };
    let pods = pods.iter().filter_map(predicted_pod_and_claim::pod);
    let kinds: [Vec<Usage>; 2] = [
        pods.map(|pod| quota_room::pod_usage(&pod)).collect(),
        disks.iter().filter_map(claim_usage).collect(),
    ];
    match kinds
        .iter()
        .find_map(|new| quota_room::shortfall_of_new(&limits, new))
    {
        Some(why) => Err(
            Error::new(Kind::Refused, format!("the new servers do not fit: {why}"))
                .hint(context.in_namespace(&command!("kubectl describe resourcequota"))),
        ),
        None => Ok(()),
    }
}
