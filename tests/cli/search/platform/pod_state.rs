//! The states of a pod, with the status and the log that Kubernetes shows for each.

use jiff::SignedDuration;
use jiff::Timestamp;
use serde_json::Value;
use serde_json::json;

use crate::fake::controllers::PodOutcome;
use crate::fake::controllers::status;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PodState {
    Unschedulable(String),
    /// Its container waits, with this reason and message.
    Waiting(&'static str, &'static str),
    Running {
        is_ready: bool,
    },
    /// Its server runs, and logs this after every election.
    CannotJoin(&'static str),
    /// Its container keeps exiting with this code and message.
    Crashing(i32, String),
    /// Its container runs, but its server responds to nobody.
    Hung,
    /// Its node is not ready.
    Unreachable,
    /// It is the helper pod, whose script decides its status.
    Helper,
}

pub(crate) fn minutes_ago(minutes: i64) -> Value {
    format!(
        "{:.0}",
        Timestamp::now() - SignedDuration::from_mins(minutes)
    )
    .into()
}

/// Backdates a pod's status beyond every grace period.
pub(crate) fn age(pod: &mut Value) {
    for (path, minutes) in [
        ("/status/containerStatuses/0/state/running/startedAt", 60),
        ("/status/conditions/0/lastTransitionTime", 30),
        ("/metadata/deletionTimestamp", 20),
    ] {
        if let Some(time) = pod.pointer_mut(path) {
            *time = minutes_ago(minutes);
        }
    }
}

impl PodState {
    pub(crate) fn has_process(&self) -> bool {
        matches!(self, Self::Running { .. } | Self::CannotJoin(_))
    }

    pub(crate) fn log(&self) -> String {
        match self {
            Self::CannotJoin(text) => text.repeat(3),
            Self::Crashing(_, text) if text.ends_with("read-only?") => {
                format!("/zk/start: line 448: /data/lock: Read-only file system\n{text}")
            }
            Self::Crashing(_, text) => text.clone(),
            _ => String::new(),
        }
    }

    pub(crate) fn write(&self, pod: &mut Value) {
        let (name, now) = (pod["spec"]["containers"][0]["name"].clone(), minutes_ago(0));
        let is_ready = *self == Self::Running { is_ready: true };
        let ready = if is_ready { "True" } else { "False" };
        let conditions = json!([{"type": "Ready", "status": ready, "lastTransitionTime": now}]);
        let has_started = self.has_process() || *self == Self::Hung;
        let started = |state: Value, last: Value, restarts: u8| {
            json!({"phase": "Running", "conditions": conditions, "containerStatuses": [{
                "name": name, "image": "", "imageID": "", "ready": is_ready, "state": state,
                "started": has_started, "restartCount": restarts, "lastState": last,
            }]})
        };
        pod["status"] = match self {
            Self::Unschedulable(why) => {
                let mut status = status(&name, &PodOutcome::Unschedulable(""));
                status["conditions"][0]["message"] = why.as_str().into();
                status
            }
            Self::Waiting(reason, message) => status(&name, &PodOutcome::Waits(reason, message)),
            Self::Running { .. } | Self::CannotJoin(_) | Self::Hung => {
                started(json!({"running": {"startedAt": now}}), json!({}), 0)
            }
            Self::Crashing(code, message) => {
                let why = "back-off 5m0s restarting failed container";
                let waiting = json!({"reason": "CrashLoopBackOff", "message": why});
                let end = json!({
                    "exitCode": code, "reason": "Error", "message": message,
                    "startedAt": now, "finishedAt": now,
                });
                started(json!({"waiting": waiting}), json!({"terminated": end}), 6)
            }
            // Only the control plane still writes to the pod.
            Self::Unreachable => {
                pod["status"]["conditions"] = conditions;
                return;
            }
            Self::Helper => Value::Null,
        };
    }
}
