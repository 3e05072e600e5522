//! Tries a server's next pod against admission and the checks of `next_pods`, before its present
//! pod is stopped. A StatefulSet is accepted even if its pods never will be.
//! It also objects to a heap beyond the memory limit, and to a ResourceQuota without room.

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodTemplateSpec;

use crate::cluster::Fault;
use crate::cluster::change::admission_dry_run::Admission;
use crate::cluster::change::admission_dry_run::admission_by_controller;
use crate::cluster::change::admission_dry_run::passes_policies;
use crate::cluster::fault::admission::Rejection;
use crate::engine::Context;
use crate::engine::pod_references::skipped;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::helper_trials::PodTrial;
use crate::ensemble::settings::servers::MEMORY;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::manifest::predicted_pod_and_claim;
use crate::observation::object_facts;
use crate::plan::guard::restarts;
use crate::plan::quota_room::Limit;
use crate::plan::quota_room::Usage;
use crate::plan::quota_room::limits;
use crate::plan::quota_room::parse_rejection;
use crate::plan::quota_room::pod_usage;
use crate::plan::scheduling::demands_no_more;
use crate::plan::step::Step;
use crate::text::Text;
use crate::text::text;
use crate::ui::PromptError;
use crate::workflow::admission::next_pods;
use crate::workflow::admission::next_pods::NextPod;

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
    /// Whether the change may be the way out of a failure, so that a rejection is only a warning.
    pub(crate) is_corrective: bool,
    /// Whether the command may have changed something already.
    pub(crate) follows_changes: bool,
    pub(crate) missing_rights: MissingRights,
    /// Whether a doubt is put to a user at a terminal.
    pub(crate) may_ask: bool,
}

/// A reason why the new pods would not run, and what to do about it.
struct Objection {
    why: String,
    hint: Text,
}

/// Like `check`, for steps that keep the pod templates. Their client dry run skips admission.
pub(crate) async fn check_unchanged(
    context: &Context<'_>,
    seen: &Observed,
    steps: &[Step],
    foreseen: &[Step],
    dry_run: DryRun,
) -> Result<(), Error> {
    let Some(desired) = seen.ensemble() else {
        return Ok(());
    };
    let change = PodChange {
        seen,
        steps: if dry_run == DryRun::Client {
            &[]
        } else {
            steps
        },
        desired,
        templates: &Templates::new(),
        is_corrective: false,
        follows_changes: false,
        may_ask: dry_run == DryRun::None,
        missing_rights: if dry_run == DryRun::Server {
            MissingRights::Named
        } else {
            MissingRights::Expected
        },
    };
    check(context, &change, foreseen).await
}

/// Makes the checks of a restart for a report. Returns `None` if no server would be stopped. The
/// objects that a pod names have a finding of their own.
pub(crate) async fn try_restart(context: &Context<'_>, seen: &Observed) -> Option<PodTrial> {
    let change = PodChange {
        seen,
        steps: &restarts(seen.members.keys()),
        desired: seen
            .ensemble()
            .filter(|_| seen.serving().next().is_some())?,
        templates: &Templates::new(),
        is_corrective: false,
        follows_changes: false,
        missing_rights: MissingRights::Named,
        may_ask: false,
    };
    let objection = async {
        let pods = predict(context, &change, change.steps).await?;
        match next_pods::require_all_consistent(context, seen, change.desired, &pods).await {
            Ok(()) => Ok(find_objection(context, &change, &pods)
                .await?
                .map(|it| it.why)),
            Err(refusal) => Ok::<_, Fault>(Some(context.ui.word(&refusal))),
        }
    };
    Some(match Box::pin(objection).await {
        Ok(why) => why.map_or(PodTrial::Admitted, PodTrial::Rejected),
        Err(fault) => unknown(&fault),
    })
}

pub(super) fn unknown(fault: &Fault) -> PodTrial {
    PodTrial::Unknown(match fault {
        Fault::Forbidden(denied) if denied.right.is_named() => {
            format!("no pod could be tried ({})", denied.right)
        }
        other if other.is_rejection() => other.reason(),
        other => other.to_string(),
    })
}

/// Refuses to stop a serving server for a pod that is known not to start. `foreseen` also has the
/// steps that a plan omits if it ends at a wait.
pub(crate) async fn check(
    context: &Context<'_>,
    change: &PodChange<'_>,
    foreseen: &[Step],
) -> Result<(), Error> {
    let pods = match Box::pin(predict(context, change, foreseen)).await {
        Ok(pods) if pods.is_empty() => return Ok(()),
        Ok(pods) => pods,
        Err(fault) => {
            context
                .ui
                .warning(&skipped("the servers' new pods", &fault));
            return Ok(());
        }
    };
    let warnings = Box::pin(next_pods::require_startable(
        context,
        change.seen,
        change.desired,
        &pods,
    ))
    .await?;
    require_admitted(context, change, &pods).await?;
    // Doubts are raised once, before the command's first change.
    if change.follows_changes {
        return Ok(());
    }
    for warning in warnings {
        context.ui.warning(&warning);
    }
    Box::pin(check_nodes(context, change, &pods)).await
}

/// Returns the next pod of each serving server that the steps stop.
async fn predict(
    context: &Context<'_>,
    change: &PodChange<'_>,
    steps: &[Step],
) -> Result<Vec<NextPod>, Fault> {
    let (seen, mut servers) = (change.seen, recreated_servers(steps));
    servers.retain(|id| seen.response_of(*id).is_some());
    if servers.is_empty() {
        return Ok(Vec::new());
    }
    let sets: Vec<StatefulSet> = context.cluster.list_of_ensemble(&seen.name).await?;
    let next = |id| {
        let set = sets
            .iter()
            .find(|it| it.metadata.name == Some(seen.name.stateful_set(id)));
        let empties = |it: &Step| matches!(it, Step::Empty { server, .. } if *server == id);
        Some(NextPod {
            id,
            pod: trial_pod(set, change.templates.get(&id).map(Box::as_ref))?,
            unchanged: trial_pod(set, None)?,
            keeps_disk: !steps.iter().any(empties),
        })
    };
    Ok(servers.into_iter().filter_map(next).collect())
}

/// A pod that fits no node is only a doubt if an autoscaler may add one.
async fn check_nodes(
    context: &Context<'_>,
    change: &PodChange<'_>,
    pods: &[NextPod],
) -> Result<(), Error> {
    let ui = context.ui;
    match next_pods::find_unschedulable(context, change.seen, change.desired, pods).await {
        Ok(Some(why)) => {
            if !change.is_corrective {
                Box::pin(next_pods::require_suitable_node(context, change.seen, pods)).await?;
            }
            ui.warning(&why);
            if change.may_ask
                && matches!(
                    ui.confirm("Stop that server regardless?"),
                    Ok(false) | Err(PromptError::Read(_))
                )
            {
                return Err(Error::declined("changed"));
            }
        }
        // No Role can grant the right, so it is named only if the change raises the question.
        Err(fault)
            if !pods
                .iter()
                .all(|it| demands_no_more(&it.pod, &it.unchanged)) =>
        {
            ui.warning(&skipped("whether the new pods fit a node", &fault));
        }
        Ok(None) | Err(_) => {}
    }
    Ok(())
}

/// Refuses pods that would be rejected or run out of memory.
async fn require_admitted(
    context: &Context<'_>,
    change: &PodChange<'_>,
    pods: &[NextPod],
) -> Result<(), Error> {
    let unknown = "whether Kubernetes would accept the servers' pods is unknown";
    match Box::pin(find_objection(context, change, pods)).await {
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
    pods: &[NextPod],
) -> Result<Option<Objection>, Fault> {
    let servers = recreated_servers(change.steps);
    let Some(first) = servers
        .iter()
        .find_map(|id| pods.iter().find(|it| it.id == *id))
    else {
        return Ok(None);
    };
    let (id, present, next) = (first.id, &first.unchanged, &first.pod);
    let fault = match admission_by_controller(context.cluster, next, present).await {
        Admission::Admitted(admitted) => {
            return match check_heap(change, id, &admitted) {
                None if change.templates.contains_key(&id) => {
                    check_quotas(context, change, pod_usage(&admitted), &[]).await
                }
                objection => Ok(objection),
            };
        }
        Admission::NoRoom(fault) => match fault.server_message().and_then(parse_rejection) {
            Some((requested, limits)) => {
                let mut usage = pod_usage(next);
                usage.extend(requested);
                return check_quotas(context, change, usage, &limits).await;
            }
            // A webhook keeps this quota, and does not say what a stopped pod would free.
            None if next != present && passes_policies(context.cluster, present).await => fault,
            None => return Err(fault),
        },
        Admission::NameTaken(fault) | Admission::Unknown(fault) => return Err(fault),
        Admission::Rejected(fault) => fault,
    };
    let reason = fault.reason();
    Ok(Some(Objection {
        why: format!("Kubernetes would reject the new pod of server {id}: {reason}"),
        hint: if fault.rejection() == Some(Rejection::LimitRange) {
            command!("kubectl describe limitranges").into()
        } else {
            "fix the cause and run the same command again, or update the ensemble to settings \
             that are allowed"
                .into()
        },
    }))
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
pub(crate) fn trial_pod(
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
        hint: text!(
            "have the webhook or policy that sets the limit changed, or update the \
             ensemble with {}",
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
            hint: command!("kubectl describe resourcequota {}", limit.quota).into(),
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
