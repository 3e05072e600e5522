//! Proves that the servers can get their new disks, before any gives up its old one.
//! For `--replace-disks`, it creates a trial claim and a pod that writes to it.

use std::cell::RefCell;
use std::time::Duration;

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Pod;

use crate::cluster::Fault;
use crate::cluster::change::admission_dry_run;
use crate::cluster::change::admission_dry_run::Admission;
use crate::cluster::change::disk_move::class_of;
use crate::cluster::change::disk_move::storage_differences;
use crate::cluster::change::trials::Provisioning;
use crate::cluster::change::trials::bindable_volumes;
use crate::cluster::change::trials::class_provisioning;
use crate::cluster::change::trials::is_trial_gone;
use crate::cluster::change::trials::is_trial_provisioned;
use crate::engine::Context;
use crate::engine::last_transient_fault::LastTransientFault;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::trials;
use crate::observation::temporary_pod::Stage;
use crate::plan::quota_room::Usage;
use crate::plan::quota_room::claim_usage;
use crate::plan::quota_room::limits;
use crate::poll;
use crate::text::text;
use crate::ui::Progress;
use crate::workflow::temporary_pod::TemporaryPod;

/// A claim like the new ones, and a pod that writes to it.
pub(super) struct Trial {
    claim: PersistentVolumeClaim,
    pod: Pod,
    /// Whether only the trial can show that the class has a provisioner.
    is_class_unknown: bool,
}

/// Makes the checks that create nothing. `old` has the usage of each claim to replace. Returns no
/// trial for manually created volumes, because it would use one up.
pub(super) async fn prepare(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    old: &[Usage],
) -> Result<Option<Trial>, Error> {
    let (cluster, name) = (context.cluster, &desired.name);
    // The image that the servers run is known to work.
    let current = seen
        .ensemble()
        .filter(|_| !seen.updating)
        .unwrap_or(desired);
    let runner = Ensemble {
        image: current.image.clone(),
        image_pull_secrets: current.image_pull_secrets.clone(),
        ..desired.clone()
    };
    let (Some(claim), Some(pod), Some(size)) = (
        trials::claim(desired),
        trials::pod(&runner),
        desired.disk_size(),
    ) else {
        return Ok(None);
    };
    let admitted = match admission_dry_run::admission(cluster, &claim).await {
        Admission::NameTaken(_) => claim.clone(),
        admission => *admission
            .into_result()
            .map_err(|fault| rejection(name, fault))?,
    };
    if let Some(it) = storage_differences(&admitted, &desired.storage).first() {
        let why = format!("admission sets {} of a new claim to {}", it.field, it.have);
        return Err(refusal(name, &why).hint("ask for that value, or have the policy changed"));
    }
    let limits = if_permitted(
        context,
        "the quotas have room for all new disks",
        cluster.list_all().await.map(limits),
    )?;
    let usage = claim_usage(&admitted);
    if let Some(why) = limits
        .iter()
        .flatten()
        .find_map(|it| it.shortfall(old, &usage))
    {
        return Err(refusal(name, &why).hint(command!("kubectl describe resourcequota")));
    }
    let class = class_of(&admitted).unwrap_or_default();
    let provisioning = class_provisioning(cluster, class).await;
    let provisioning = if_permitted(context, "the StorageClass has a provisioner", provisioning)?;
    let is_class_unknown = provisioning.is_none();
    if has_manual_volumes(context, name, provisioning, (class, size), old.len()).await? {
        return Ok(None);
    }
    // A LimitRange may demand more than the small pod has.
    let small = trials::shrunk(pod.clone());
    let pod = if admission_dry_run::admit(cluster, Some(small.clone()))
        .await
        .is_ok()
    {
        small
    } else {
        let admitted = admission_dry_run::admit(cluster, Some(pod.clone())).await;
        admitted.map_err(|fault| rejection(name, fault))?;
        pod
    };
    Ok(Some(Trial {
        claim,
        pod,
        is_class_unknown,
    }))
}

/// Returns whether the class is known to have no provisioner. Fails unless it then has enough volumes.
async fn has_manual_volumes(
    context: &Context<'_>,
    name: &EnsembleName,
    provisioning: Option<Provisioning>,
    (class, size): (&str, &Quantity),
    needed: usize,
) -> Result<bool, Error> {
    let lack = match provisioning {
        None | Some(Provisioning::Dynamic) => return Ok(false),
        Some(Provisioning::Manual) => "has no provisioner",
        Some(Provisioning::NoClass) => "does not exist",
    };
    let volumes = bindable_volumes(context.cluster, class, size).await;
    let volumes = match if_permitted(context, "enough volumes are available", volumes)? {
        Some(free) if needed <= free => return Ok(true),
        Some(free) => format!(", and {free} of {needed} volumes of {size} are available"),
        None => String::new(),
    };
    let why = format!("StorageClass {class:?} {lack}{volumes}");
    Err(refusal(name, &why)
        .hint(command!("kubectl get storageclass,persistentvolume").in_cluster()))
}

impl Trial {
    /// Runs the trial and removes it, whatever its result.
    pub(super) async fn run(
        &self,
        context: &Context<'_>,
        lease: &ChangeLease<'_>,
        desired: &Ensemble,
        timeout: Duration,
    ) -> Result<(), Error> {
        let (cluster, name) = (context.cluster, &desired.name);
        context.ui.status(&format!(
            "try a new disk with the temporary claim and pod {}",
            name.disk_trial()
        ));
        let pod = TemporaryPod::new(context, name);
        let tried = async {
            pod.start_with_claim(desired, &self.pod, &self.claim)
                .await?;
            lease
                .hold_during(wait_for_write(context, name, &pod, timeout))
                .await?;
            if self.is_class_unknown && !is_trial_provisioned(cluster, name).await? {
                let why =
                    "the trial took an existing volume, so there may not be one for each server";
                return Err(refusal(name, why).hint(
                    "to have the volumes counted, run the same command with the right to list \
                     storageclasses and persistentvolumes",
                ));
            }
            pod.remove().await
        };
        pod.remove_after(Box::pin(tried)).await?;
        // The first new disk may need its share of a quota.
        poll::until(timeout, || poll_removal(context, name)).await
    }
}

async fn wait_for_write(
    context: &Context<'_>,
    name: &EnsembleName,
    pod: &TemporaryPod<'_>,
    timeout: Duration,
) -> Result<(), Error> {
    let last = RefCell::new("its pod has not finished".to_owned());
    let progress = RefCell::new(Progress::transient(context.ui));
    let written = pod.wait(timeout, async |(stage, why)| match stage {
        Stage::Done => Ok(Some(())),
        Stage::Failed | Stage::Stopped | Stage::Gone => {
            let why = format!("the trial of a new disk failed: {}", why.trim());
            Err(refusal(name, &why).hint(command!("kubectl get storageclass").in_cluster()))
        }
        _ => {
            if stage != Stage::Runs {
                progress.borrow_mut().wait(Vec::new(), &why);
            }
            last.replace(why);
            Ok(None)
        }
    });
    written.await.map_err(|error: Error| match error.kind {
        Kind::Deadline => {
            let message = text!(
                "no disk was replaced, because the trial of a new one did not finish in time: {}",
                last.borrow()
            );
            let events = command!(
                "kubectl get events --field-selector involvedObject.name={}",
                name.disk_trial()
            );
            Error { message, ..error }.hint(events)
        }
        Kind::Interrupted | Kind::Terminated => error.hint(format!("nothing is lost: {RUN_AGAIN}")),
        _ => error,
    })
}

/// One round of the wait for a deleted trial to disappear.
pub(super) async fn poll_removal(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Option<()>, Error> {
    let is_gone = is_trial_gone(context.cluster, name).await;
    LastTransientFault::default().record(is_gone.map(|it| it.then_some(())))
}

pub(super) fn refusal(name: &EnsembleName, why: &str) -> Error {
    Error::new(
        Kind::Refused,
        format!("cannot move ensemble {name} to new disks: {why}"),
    )
}

fn rejection(name: &EnsembleName, fault: Fault) -> Error {
    if !fault.is_quota_exceeded() {
        return fault.into();
    }
    let why = format!("the trial of a new disk needs room for one more claim and pod: {fault}");
    refusal(name, &why).hint(command!("kubectl describe resourcequota"))
}

/// Turns a missing right into a warning. `question` completes "whether QUESTION is unknown".
fn if_permitted<T>(
    context: &Context<'_>,
    question: &str,
    answer: Result<T, Fault>,
) -> Result<Option<T>, Fault> {
    match answer {
        Err(Fault::Forbidden(denied)) => {
            let right = &denied.right;
            context.ui.warning(&format!(
                "whether {question} is unknown; this right is missing: {right}"
            ));
            Ok(None)
        }
        answer => answer.map(Some),
    }
}
