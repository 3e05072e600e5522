//! Diagnoses a temporary helper pod from its status: whether it is unschedulable, cannot pull its
//! image, cannot start, was evicted or has ended. It lists the start errors and kill exit codes.

use k8s_openapi::api::core::v1::Pod;

use crate::ensemble::Observed;
use crate::ensemble::observed;
use crate::ensemble::observed::ContainerExit;
use crate::ensemble::observed::trouble::error_patterns::is_transient;
use crate::observation::object_facts::last_termination;

/// The exit codes after SIGKILL and SIGTERM, as in an eviction.
const KILLED: [i32; 2] = [137, 143];

/// The reasons for which a container waits although its image is there.
const START_ERRORS: [&str; 4] = [
    "CrashLoopBackOff",
    "CreateContainerConfigError",
    "CreateContainerError",
    "RunContainerError",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// The scheduler has not decided yet.
    Unassigned,
    Unschedulable,
    Waits,
    /// The pull has failed, and not merely because the registry is busy or slow.
    PullFails,
    /// No retry will pull the image.
    CannotPull,
    /// The image is there, and the kubelet tries again to create the container.
    RetriesStart,
    /// The image is there, but the container cannot be created or run.
    CannotStart,
    Runs,
    Done,
    Failed,
    /// The pod has ended for a reason that says nothing about its container, such as an eviction.
    Stopped,
    Gone,
}

impl Stage {
    /// Whether the container may yet start without anyone's help.
    pub(crate) fn is_starting(self) -> bool {
        matches!(self, Self::Unassigned | Self::Waits | Self::RetriesStart)
    }
}

/// A stage, with its reason or with the container's termination message.
pub(crate) type PodState = (Stage, String);

/// Uses the state of one container, because an injected sidecar may keep running.
pub(crate) fn state_of(
    pod: &Pod,
    container: &str,
    facts: &observed::Pod,
    seen: &Observed,
) -> PodState {
    let status = pod.status.clone().unwrap_or_default();
    let is_failed = status.phase.as_deref() == Some("Failed");
    let mut containers = status.container_statuses.iter().flatten();
    let own = containers.find(|it| it.name == container);
    let state = own.and_then(|it| it.state.clone()).unwrap_or_default();
    let waiting = state.waiting.unwrap_or_default();
    let has_image = START_ERRORS.contains(&waiting.reason.as_deref().unwrap_or_default());
    let pull = facts
        .diagnose_image_pull(seen)
        .filter(|it| it.lasting || facts.has_hard_pull_error());
    for init in status.init_container_statuses.iter().flatten() {
        let (name, state) = (&init.name, init.state.clone().unwrap_or_default());
        // A sidecar is stopped after the working container, whose own result then counts.
        let has_run = || {
            status
                .container_statuses
                .iter()
                .flatten()
                .any(|it| it.container_id.is_some())
        };
        if let Some(end) = state
            .terminated
            .filter(|it| is_failed && it.exit_code != 0 && !has_run())
        {
            let why = format!("init container {name} exited with code {}", end.exit_code);
            return (Stage::Stopped, why);
        }
        if let Some(why) = state
            .waiting
            .and_then(|it| it.message)
            .filter(|_| !is_failed && !has_run() && !has_image && pull.is_none())
        {
            return (Stage::Waits, format!("init container {name}: {why}"));
        }
    }
    if let Some(end) = state.terminated.and(own).and_then(last_termination) {
        return ended(end);
    } else if state.running.is_some() {
        return (Stage::Runs, "its pod is still running".to_owned());
    } else if is_failed {
        let why = status.message.or(status.reason);
        return (Stage::Stopped, why.unwrap_or_default());
    }
    let mut conditions = status.conditions.iter().flatten();
    let why = (waiting.message.or(waiting.reason))
        .or_else(|| conditions.find_map(|it| it.message.clone()))
        .unwrap_or_else(|| "starting".to_owned());
    match pull {
        Some(pull) if pull.lasting => (Stage::CannotPull, pull.what),
        Some(pull) => (Stage::PullFails, pull.what),
        _ if has_image && is_transient(&why) => (Stage::RetriesStart, why),
        _ if has_image => (Stage::CannotStart, why),
        _ if facts.unschedulable.is_some() => (Stage::Unschedulable, why),
        _ if facts.node.is_none() && own.is_none() => (Stage::Unassigned, why),
        _ => (Stage::Waits, why),
    }
}

fn ended(end: ContainerExit) -> PodState {
    let was_killed =
        KILLED.contains(&end.code) || end.is_out_of_memory() || end.message.contains("OOM-killed");
    let stage = match end.code {
        0 => return (Stage::Done, end.message),
        _ if was_killed || is_transient(&end.message) => Stage::Stopped,
        _ => Stage::Failed,
    };
    if end.message.is_empty() || end.is_out_of_memory() {
        (stage, end.why().to_owned())
    } else {
        (stage, end.message)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::Value;
    use serde_json::json;

    use super::*;
    use crate::observation::object_facts;

    fn stage(status: &Value) -> Stage {
        let spec =
            json!({"containers": [{"name": "work", "image": "localhost/zk"}, {"name": "proxy"}]});
        let pod: Pod = serde_json::from_value(json!({"spec": spec, "status": status})).unwrap();
        let seen = Observed::new("zk".parse().unwrap(), "default".to_owned(), 0);
        state_of(&pod, "work", &object_facts::pod(&pod), &seen).0
    }

    #[test]
    fn the_stage_is_that_of_the_container_beside_a_sidecar() {
        let waits = |reason, message| json!({"waiting": {"reason": reason, "message": message}});
        let ended = |code| json!({"terminated": {"exitCode": code}});
        for (state, expected) in [
            (waits("ContainerCreating", ""), Stage::Waits),
            (waits("ErrImagePull", "429 Too Many Requests"), Stage::Waits),
            (
                waits("ErrImagePull", "no space left on device"),
                Stage::PullFails,
            ),
            (waits("ErrImagePull", "it is not found"), Stage::CannotPull),
            (
                waits("CreateContainerError", "context deadline exceeded"),
                Stage::RetriesStart,
            ),
            (
                waits("CreateContainerError", "no such file"),
                Stage::CannotStart,
            ),
            (
                waits("CrashLoopBackOff", "back-off 10s"),
                Stage::CannotStart,
            ),
            (json!({"running": {}}), Stage::Runs),
            (ended(0), Stage::Done),
            (ended(1), Stage::Failed),
            (ended(137), Stage::Stopped),
        ] {
            let all = json!([{"name": "proxy", "state": {"running": {}}}, {"name": "work", "state": state}]);
            assert_eq!(
                stage(&json!({"containerStatuses": all})),
                expected,
                "{state}"
            );
        }
    }

    #[test]
    fn a_failing_sidecar_does_not_hide_an_error_of_the_container() {
        let waits = |name, reason, message| json!([{"name": name, "state": {"waiting": {"reason": reason, "message": message}}}]);
        for (reason, message, expected) in [
            ("ErrImagePull", "it is not found", Stage::CannotPull),
            ("ErrImagePull", "no space left on device", Stage::PullFails),
            ("CreateContainerError", "no such file", Stage::CannotStart),
            ("PodInitializing", "", Stage::Waits),
        ] {
            let status = json!({
                "initContainerStatuses": waits("mesh", "CrashLoopBackOff", "back-off 10s"),
                "containerStatuses": waits("work", reason, message),
            });
            assert_eq!(stage(&status), expected, "{message}");
        }
    }

    #[test]
    fn a_pod_may_get_no_node_or_be_rejected_by_it() {
        assert_eq!(stage(&json!({"phase": "Pending"})), Stage::Unassigned);
        let condition = json!({"type": "PodScheduled", "status": "False", "message": "no room"});
        assert_eq!(
            stage(&json!({"conditions": [condition]})),
            Stage::Unschedulable
        );
        assert_eq!(
            stage(&json!({"phase": "Failed", "reason": "OutOfcpu"})),
            Stage::Stopped
        );
    }
}
