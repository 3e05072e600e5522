//! Derives the state of the restore helper pod from its status.

use k8s_openapi::api::core::v1::ContainerState;
use k8s_openapi::api::core::v1::Pod;

use crate::manifest::restore_pods_and_claims::CONTAINER;

/// The state of the helper pod that fills a disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum HelperPodState {
    /// The pod is pending for this reason.
    Waits(String),
    /// The pod is running.
    Runs,
    /// The disk is filled.
    Done,
    /// The pod failed with this message.
    Failed(String),
}

/// Uses the state of the helper container, because an injected sidecar may keep running.
pub(crate) fn state_of(pod: &Pod) -> HelperPodState {
    let status = pod.status.clone().unwrap_or_default();
    let is_failed = status.phase.as_deref() == Some("Failed");
    for init in status.init_container_statuses.iter().flatten() {
        let (name, state) = (&init.name, init.state.clone().unwrap_or_default());
        // A sidecar is stopped after the helper container, whose own result then counts.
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
            let code = end.exit_code;
            return HelperPodState::Failed(format!(
                "init container {name} exited with code {code}"
            ));
        }
        if let Some(why) = state
            .waiting
            .and_then(|it| it.message)
            .filter(|_| !is_failed && !has_run())
        {
            return HelperPodState::Waits(format!("init container {name}: {why}"));
        }
    }
    let mut containers = status.container_statuses.iter().flatten();
    let own = containers.find(|it| it.name == CONTAINER);
    let state = own.and_then(|it| it.state.clone());
    let unscheduled = || {
        let mut conditions = status.conditions.iter().flatten();
        conditions.find_map(|it| it.message.clone())
    };
    match state.unwrap_or_default() {
        ContainerState {
            terminated: Some(end),
            ..
        } if end.exit_code == 0 => HelperPodState::Done,
        ContainerState {
            terminated: Some(end),
            ..
        } => {
            let reason = end.message.or(end.reason);
            HelperPodState::Failed(reason.unwrap_or_else(|| format!("exit code {}", end.exit_code)))
        }
        ContainerState {
            running: Some(_), ..
        } => HelperPodState::Runs,
        _ if is_failed => {
            HelperPodState::Failed(status.message.or(status.reason).unwrap_or_default())
        }
        ContainerState { waiting, .. } => {
            let waits = waiting.and_then(|it| it.message.or(it.reason));
            HelperPodState::Waits(
                waits
                    .or_else(unscheduled)
                    .unwrap_or_else(|| "starting".to_owned()),
            )
        }
    }
}
