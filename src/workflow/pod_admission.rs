//! Tries a server's next pod against admission before its present pod is stopped. A StatefulSet is
//! accepted even if its pods never will be.

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodTemplateSpec;

use crate::cluster::Fault;
use crate::cluster::fault::admission;
use crate::cluster::fault::admission::FAILED_QUOTA;
use crate::engine::Context;
use crate::engine::rolling_flags::RollingFlags;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::settings::servers::MEMORY;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::predicted_pod_and_claim;
use crate::observation::object_facts;
use crate::plan::quota_room::Limit;
use crate::plan::quota_room::Usage;
use crate::plan::quota_room::limits;
use crate::plan::quota_room::parse_rejection;
use crate::plan::quota_room::pod_usage;
use crate::plan::step::Step;

/// The pod templates that a change gives to the servers.
pub(crate) type Templates = BTreeMap<ServerId, Box<PodTemplateSpec>>;

/// Whether to warn if the check is skipped for lack of a right. Only the Role of `update` has them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MissingRights {
    Named,
    Expected,
}

/// A change that may recreate pods.
pub(crate) struct PodChange<'a> {
    pub(crate) seen: &'a Observed,
    pub(crate) steps: &'a [Step],
    pub(crate) desired: &'a Ensemble,
    pub(crate) templates: &'a Templates,
    /// Whether the change may be the way out of a failure, so that an objection is only a warning.
    pub(crate) is_corrective: bool,
    /// Whether the command may have changed something already.
    pub(crate) follows_changes: bool,
    pub(crate) missing_rights: MissingRights,
}

/// A reason why the new pods would not run, and what to do about it.
struct Objection {
    why: String,
    hint: String,
}

/// Like `check`, for steps that keep the pod templates. Their client dry run only reads.
pub(crate) async fn check_unchanged(
    context: &Context<'_>,
    seen: &Observed,
    steps: &[Step],
    how: &RollingFlags,
) -> Result<(), Error> {
    let Some(desired) = seen.ensemble().filter(|_| !how.is_client_dry_run()) else {
        return Ok(());
    };
    let change = PodChange {
        seen,
        steps,
        desired,
        templates: &Templates::new(),
        is_corrective: false,
        follows_changes: false,
        missing_rights: if how.is_dry_run() {
            MissingRights::Named
        } else {
            MissingRights::Expected
        },
    };
    check(context, &change).await
}

/// Refuses to stop a serving server whose next pod would be rejected or run out of memory.
pub(crate) async fn check(context: &Context<'_>, change: &PodChange<'_>) -> Result<(), Error> {
    let unknown = "whether Kubernetes would accept the servers' pods is unknown";
    match Box::pin(find_objection(context, change)).await {
        Ok(None) => {}
        Ok(Some(Objection { why, .. })) if change.is_corrective => context.ui.warning(&why),
        Ok(Some(Objection { why, hint })) => {
            let text = if change.follows_changes {
                format!("the servers cannot be restarted, because {why}")
            } else {
                format!("nothing was changed, because {why}")
            };
            return Err(Error::new(Kind::Refused, text).hint(hint));
        }
        Err(Fault::Forbidden(denied)) if denied.right.is_named() => {
            if change.missing_rights == MissingRights::Named {
                let right = &denied.right;
                context
                    .ui
                    .warning(&format!("{unknown}; this right is missing: {right}"));
            }
        }
        Err(fault) => context.ui.warning(&format!("{unknown}: {fault}")),
    }
    Ok(())
}

/// The servers' pods differ only in their ids, so one dry run stands for all.
async fn find_objection(
    context: &Context<'_>,
    change: &PodChange<'_>,
) -> Result<Option<Objection>, Fault> {
    let (cluster, seen) = (context.cluster, change.seen);
    let servers = recreated_servers(change.steps);
    let Some(&id) = servers.iter().find(|id| seen.response_of(**id).is_some()) else {
        return Ok(None);
    };
    let sets: Vec<StatefulSet> = cluster.list_of_ensemble(&seen.name).await?;
    let set = sets
        .iter()
        .find(|it| it.metadata.name == Some(seen.name.stateful_set(id)));
    let template = change.templates.get(&id).map(Box::as_ref);
    let (Some(present), Some(next)) = (trial_pod(set, None), trial_pod(set, template)) else {
        return Ok(None);
    };
    let fault = match cluster.as_admitted(&next).await {
        Ok(admitted) => {
            return match check_heap(change, id, &admitted) {
                None if template.is_some() => {
                    check_quotas(context, change, pod_usage(&admitted), &[]).await
                }
                objection => Ok(objection),
            };
        }
        Err(fault) => fault,
    };
    let message = fault.to_string();
    if let Some((requested, limits)) = parse_rejection(&message) {
        let mut usage = pod_usage(&next);
        usage.extend(requested);
        return check_quotas(context, change, usage, &limits).await;
    }
    // A webhook, policy or proxy may object to the user, and accept the same pod from the controller.
    let is_rejected = fault.is_rejection()
        && (admission::is_built_in(&message)
            || next != present && passes_policies(context, &present).await);
    if !is_rejected {
        return Err(fault);
    }
    let reason = admission::reason(&message);
    Ok(Some(Objection {
        why: format!("Kubernetes would reject the new pod of server {id}: {reason}"),
        hint: if reason.contains(" per Container") || reason.contains(" per Pod") {
            context.in_namespace(&command!("kubectl describe limitranges"))
        } else {
            "fix the cause and run the same command again, or update the ensemble to settings \
             that are allowed"
                .to_owned()
        },
    }))
}

/// Returns whether the pod is admitted or fails only on a quota, which is checked last.
pub(super) async fn passes_policies(context: &Context<'_>, pod: &Pod) -> bool {
    let fault = context.cluster.as_admitted(pod).await.err();
    fault.is_none_or(|it| it.is_quota_exceeded() || it.to_string().contains(FAILED_QUOTA))
}

/// Returns the servers in the order in which they first get a new pod.
fn recreated_servers(steps: &[Step]) -> Vec<ServerId> {
    let mut servers = Vec::new();
    for step in steps {
        if let Step::Restart { server, .. } | Step::Empty { server, .. } = step
            && !servers.contains(server)
        {
            servers.push(*server);
        }
    }
    servers
}

/// Builds the StatefulSet's pod with the next ordinal, whose name is free.
pub(super) fn trial_pod(
    set: Option<&StatefulSet>,
    template: Option<&PodTemplateSpec>,
) -> Option<Pod> {
    let mut set = set?.clone();
    if let Some(template) = template {
        set.spec.as_mut()?.template = template.clone();
    }
    let mut pod = predicted_pod_and_claim::pod(&set)?;
    pod.metadata.name = set.metadata.name.map(|it| it + "-1");
    Some(pod)
}

/// Objects if the heap would exceed the admitted memory limit by more than it does now.
fn check_heap(change: &PodChange<'_>, id: ServerId, admitted: &Pod) -> Option<Objection> {
    let PodChange { seen, desired, .. } = change;
    let limit = object_facts::pod(admitted)
        .memory_limit
        .filter(|it| *it < desired.memory)?;
    let heap = desired.effective_heap_mebibytes();
    let heap_now = seen.ensemble()?.effective_heap_mebibytes();
    let limit_now = seen.members.get(&id)?.pod.as_ref()?.memory_limit.as_ref();
    let excess_now = limit_now.map_or(0, |it| heap_now - it.mebibytes()).max(0);
    (excess_now < heap - limit.mebibytes()).then(|| Objection {
        why: format!(
            "admission lowers the memory limit of the new pods to {limit}, below their heap of \
             {heap}Mi"
        ),
        hint: format!(
            "have the webhook or policy that sets the limit changed, or update the ensemble with \
             {}",
            MEMORY.set(&limit)
        ),
    })
}

/// `exceeded` are the limits that have no room for an additional pod with this `usage`.
async fn check_quotas(
    context: &Context<'_>,
    change: &PodChange<'_>,
    usage: Usage,
    exceeded: &[Limit],
) -> Result<Option<Objection>, Fault> {
    let name = &change.seen.name;
    let pods: Vec<Pod> = context.cluster.list_of_ensemble(name).await?;
    let of = |id| {
        let pod = pods
            .iter()
            .find(|it| it.metadata.name == Some(name.pod(id)));
        pod.map(pod_usage).unwrap_or_default()
    };
    let old: Vec<Usage> = recreated_servers(change.steps)
        .into_iter()
        .map(of)
        .collect();
    let object = |limit: &Limit| {
        Some(Objection {
            why: format!(
                "the new pods would not fit: {}",
                limit.shortfall(&old, &usage)?
            ),
            hint: context.in_namespace(&command!("kubectl describe resourcequota {}", limit.quota)),
        })
    };
    let grows = |old: &Usage| usage.iter().any(|(key, it)| old.get(key) < Some(it));
    match exceeded.iter().find_map(object) {
        None if old.iter().any(grows) => Ok(limits(context.cluster.list_all().await?)
            .iter()
            .find_map(object)),
        objection => Ok(objection),
    }
}
