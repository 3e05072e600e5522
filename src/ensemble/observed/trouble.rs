//! Diagnoses from the observed state why a server is not serving, and whether the cause is
//! transient.
//! It handles missing pods and bad disks, and holds the grace period of a new pod. Its children
//! diagnose `pod`, `pending`, `image_pull`, `admission`, `election` and `unresponsive`.

pub(crate) mod admission;
mod election;
pub(crate) mod error_cause_extraction;
pub(crate) mod error_patterns;
pub(crate) mod exception;
mod image_pull;
pub(crate) mod obstacle;
mod pending;
mod pod;
pub(crate) mod root_cause;
mod unresponsive;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::large_records::make_readable;
use crate::ensemble::observed::ContainerExit;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::live_objects::reset_ordinals_command;
use crate::ensemble::observed::trouble::error_cause_extraction::DataLoadError;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::text;

/// Seconds for which a pod may normally lack a node or a container. The scheduler also reports
/// "unschedulable" briefly while it waits for a volume or for another pod to terminate.
const GRACE_PERIOD_SECS: i64 = 12;

/// The reason why a server is not serving.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Trouble {
    /// One sentence without its full stop.
    pub(crate) what: String,
    /// A clause that follows `what` in a report, and has another command than `fix`.
    pub(crate) advice: Option<Text>,
    /// Whether the problem will persist without intervention.
    pub(crate) lasting: bool,
    /// A command that investigates or fixes the problem.
    pub(crate) fix: Option<Text>,
}

impl Trouble {
    fn transient(what: String) -> Self {
        Self::new(what, false, Text::default())
    }

    fn lasting(what: String, fix: impl Into<Text>) -> Self {
        Self::new(what, true, fix)
    }

    fn new(what: String, lasting: bool, fix: impl Into<Text>) -> Self {
        Self {
            what,
            advice: None,
            lasting,
            fix: fix.into().non_empty(),
        }
    }

    fn with_advice(self, advice: impl Into<Text>) -> Self {
        Self {
            advice: advice.into().non_empty(),
            ..self
        }
    }

    /// Returns the reason with its advice.
    pub(crate) fn description(&self) -> Text {
        match &self.advice {
            Some(advice) => text!("{}; {}", self.what, advice),
            None => Text::from(&self.what),
        }
    }
}

impl Member {
    /// Diagnoses this member of `seen`. Returns `None` if it is serving or is expected to serve
    /// shortly.
    pub(crate) fn trouble(&self, seen: &Observed) -> Option<Trouble> {
        if self.answer().is_some() {
            return None;
        }
        let Some(pod) = &self.pod else {
            return Some(self.diagnose_missing_pod(seen));
        };
        pod.diagnose_missing_references()
            .or_else(|| self.diagnose_disk(pod, seen))
            .or_else(|| self.diagnose_load_error(pod, seen))
            .or_else(|| Some(self.allow_for_stale_scheduler(pod, pod.trouble(seen)?)))
            .or_else(|| pod.diagnose_unusable_store(seen))
            .or_else(|| self.diagnose_join_failure(pod, seen))
            .or_else(|| match (&self.probe, self.probe.failure_reason()) {
                (_, Some(why)) if pod.has_started() => {
                    Some(self.diagnose_unresponsive(pod, seen, why))
                }
                (Probe::NotServing, _) => Some(self.diagnose_election(pod, seen)),
                _ => None,
            })
    }

    /// Whether the server is down for a fault of its disk that no setting can have caused.
    pub(crate) fn has_bad_disk(&self, seen: &Observed) -> bool {
        let pod = self
            .pod
            .as_ref()
            .filter(|it| !it.is_running_stably(seen.now));
        let update = seen.intent_before_update().zip(seen.ensemble());
        let is_bad = |end: &ContainerExit| match end.load_error() {
            Some(DataLoadError::Damaged(_)) => true,
            // A lower `jute.maxbuffer` has the same effect.
            Some(DataLoadError::NoValidSnapshot(_)) => update.is_none_or(|(old, new)| {
                old.jvm_flags == new.jvm_flags && old.pod_template == new.pod_template
            }),
            // A pod template can make the disk unwritable, through its user or its mounts.
            _ => {
                end.blames_disk()
                    && update.is_none_or(|(old, new)| old.pod_template == new.pod_template)
            }
        };
        self.answer().is_none()
            && (self.claim.as_ref().is_some_and(|it| it.phase == "Lost")
                || pod.and_then(|it| it.last_end.as_ref()).is_some_and(is_bad))
    }

    fn diagnose_missing_labels(&self, workload: &Workload, seen: &Observed) -> Trouble {
        let pod = format!("{}-0", workload.name);
        Trouble::lasting(
            format!("its pod {pod} has lost its labels: no Service leads to it"),
            seen.label_pods_command(&[self.id], &seen.lost_pod_labels(self)),
        )
    }

    fn diagnose_missing_pod(&self, seen: &Observed) -> Trouble {
        let spec = seen.objects.sets.get(&self.id);
        match &self.workload {
            Some(workload) if spec.is_some_and(|it| it.first_ordinal != 0) => Trouble::lasting(
                format!(
                    "StatefulSet {} does not create its pod, because spec.ordinals.start is not 0",
                    workload.name
                ),
                reset_ordinals_command(&workload.name),
            ),
            Some(workload) if workload.unlabelled => self.diagnose_missing_labels(workload, seen),
            Some(workload) if workload.replicas == 0 => Trouble::lasting(
                format!("StatefulSet {} was scaled to 0", workload.name),
                command!("kubectl scale statefulset {} --replicas 1", workload.name),
            ),
            Some(workload) => match &workload.failed_create {
                Some(why) => workload.diagnose_failed_create(why, seen),
                None => Trouble::transient("its pod does not exist yet".to_owned()),
            },
            None if seen.lacks_pod(self.id) => {
                Trouble::transient("its pod does not exist".to_owned())
            }
            None => self.diagnose_missing_workload(),
        }
    }

    fn diagnose_missing_workload(&self) -> Trouble {
        match &self.peer_service {
            Some(service) if !service.selector.is_empty() => Trouble::new(
                format!("Service {} selects no pod", service.name),
                false,
                command!("kubectl get pods -l {}", service.query()),
            ),
            Some(_) => Trouble::transient("it has no pod".to_owned()),
            None => Trouble::transient("it has neither a StatefulSet nor a pod".to_owned()),
        }
    }

    /// Diagnoses data that the server failed to load. The fix discards the disk only if the data is
    /// damaged, in which case the other servers have a full copy, and never if the cause may be
    /// harmless.
    fn diagnose_load_error(&self, pod: &Pod, seen: &Observed) -> Option<Trouble> {
        let end = pod
            .last_end
            .as_ref()
            .filter(|_| !pod.is_running_stably(seen.now))?;
        let (what, fix) = match end.load_error()? {
            DataLoadError::TooLong { length, said } => {
                let what = "its data is larger than jute.maxbuffer allows, and not damaged";
                (
                    format!("{what}: {said}"),
                    seen.raise_max_buffer_command(length),
                )
            }
            DataLoadError::NoValidSnapshot(said) => {
                let why = "see its log: if it says Unreasonable length, jute.maxbuffer is too small; otherwise they are damaged";
                (
                    format!("{said}; {why}"),
                    Some(pod.crash_logs_command().into()),
                )
            }
            DataLoadError::Unwritable => {
                let what = "it cannot write to its disk: mend the owner and the permissions of /data/version-2, or the volume";
                (what.to_owned(), Some(pod.crash_logs_command().into()))
            }
            DataLoadError::Damaged(said) => {
                return Some(self.diagnose_lost_data(
                    pod,
                    seen,
                    format!("its data is damaged: {said}"),
                ));
            }
        };
        Some(Trouble::new(what, true, fix))
    }

    /// Makes a missing-claim error transient if the claim exists. A scheduler that lost its
    /// connection to the API server may have a stale cache.
    fn allow_for_stale_scheduler(&self, pod: &Pod, trouble: Trouble) -> Trouble {
        let why = pod.unschedulable.as_deref().unwrap_or_default();
        let is_there = self.claim.as_ref().is_some_and(|claim| {
            let says =
                |what| why.contains(&format!("persistentvolumeclaim \"{}\" {what}", claim.name));
            says("not found") || says("is being deleted") && !claim.deleting
        });
        Trouble {
            lasting: trouble.lasting && !is_there,
            ..trouble
        }
    }

    /// Returns the `replace` command if the ensemble is managed and the other servers can resync an
    /// empty disk.
    fn replace_command(&self, seen: &Observed) -> Option<Text> {
        let (id, workload) = (self.id, self.workload.as_ref()?);
        let name = workload.name.strip_suffix(&format!("-server-{id}"))?;
        let replace = command!("kubectl zk replace {} --id {}", name, id);
        seen.can_resync(id).then_some(replace.into())
    }

    /// Diagnoses a server whose data is unusable. If the others cannot resync an empty disk, every
    /// recovery may lose writes, so `plan::incident` must weigh them. A single server has no peers
    /// to wait for, and its disk is newer than any backup.
    fn diagnose_lost_data(&self, pod: &Pod, seen: &Observed, what: String) -> Trouble {
        if !seen.is_managed() || seen.can_resync(self.id) {
            return Trouble::new(what, true, self.replace_command(seen));
        }
        let is_lost = self.claim.as_ref().is_some_and(|it| !it.lasts());
        if seen.members.len() == 1 && !is_lost {
            return Trouble::lasting(what, command!("kubectl zk repair {} --quorum", seen.name));
        }
        let what =
            format!("{what}; no majority of other servers runs that could fill an empty disk");
        Trouble::lasting(what, pod.crash_logs_command())
    }

    fn diagnose_disk(&self, pod: &Pod, seen: &Observed) -> Option<Trouble> {
        let claim = self.claim.as_ref()?;
        if claim.phase == "Lost" {
            let what = format!("its disk {} has lost its volume", claim.name);
            return Some(self.diagnose_lost_data(pod, seen, what));
        }
        self.diagnose_unbound_claim(pod, seen)
    }
}

impl Observed {
    /// The `update` that starts the servers again, if every one of them exits at a record that is too long.
    pub(crate) fn max_buffer_fix(&self) -> Option<Text> {
        let length = |member: &Member| {
            let pod = member
                .pod
                .as_ref()
                .filter(|it| !it.is_running_stably(self.now))?;
            match pod.last_end.as_ref()?.load_error()? {
                DataLoadError::TooLong { length, .. } => Some(length),
                _ => None,
            }
        };
        let lengths: Option<Vec<u32>> = self.members.values().map(length).collect();
        self.raise_max_buffer_command(lengths?.into_iter().max()?)
    }

    /// Returns the command that lets the servers of a managed ensemble read a record of `length`
    /// bytes.
    fn raise_max_buffer_command(&self, length: u32) -> Option<Text> {
        Some(self.cure(&make_readable(self.ensemble()?, length)))
    }
}

#[cfg(test)]
mod tests;
