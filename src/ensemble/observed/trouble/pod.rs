//! Diagnoses from a pod's Kubernetes status why it is not running. It decides after how many
//! crashes the failure is permanent, and holds the time limit for loading the data.

use crate::ensemble::Observed;
use crate::ensemble::observed::FailingContainer;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::trouble::GRACE_PERIOD_SECS;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::observed::trouble::error_cause_extraction;
use crate::ensemble::observed::trouble::error_patterns;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::shell::quote;
use crate::text::text;

/// The start script's exit code for permanent errors (`EX_CONFIG` in sysexits.h).
pub(super) const EX_CONFIG: i32 = 78;

/// Seconds for which a kubelet that lost the API server may be unaware of a new Service. It retries
/// after up to 30 s plus as much jitter (client-go, `Reflector`), and each container start repeats
/// the lookup.
const SERVICE_PROPAGATION_SECS: i64 = 120;

/// Seconds within which a server that cannot read its data exits. Its port is briefly open until
/// then.
const CRASH_WINDOW_SECS: i64 = 30;

/// Seconds for which a server may load its data before it is considered hung.
const MAX_LOAD_SECS: i64 = 300;

impl Pod {
    /// Returns the pod's age in seconds.
    pub(super) fn age(&self, now: i64) -> i64 {
        self.created.map_or(0, |created| now - created)
    }

    /// Whether the pod is old enough that it should have started.
    pub(crate) fn is_overdue(&self, now: i64) -> bool {
        GRACE_PERIOD_SECS < self.age(now)
    }

    /// Whether the pod is in a terminal phase, because it was evicted or has completed.
    pub(crate) fn is_terminated(&self) -> bool {
        ["Succeeded", "Failed"].contains(&self.phase.as_str())
    }

    /// Whether the server is ready or has passed its startup probe, so that a missing response is
    /// significant.
    pub(crate) fn has_started(&self) -> bool {
        self.ready || self.was_started
    }

    /// Whether the container has been running for longer than it would in a crash loop.
    pub(crate) fn is_running_stably(&self, now: i64) -> bool {
        let since = self.running_since.unwrap_or_default();
        self.running && self.has_started() && CRASH_WINDOW_SECS < now - since
    }

    pub(super) fn trouble(&self, seen: &Observed) -> Option<Trouble> {
        let now = seen.now;
        self.diagnose_finalizers(now)
            .or_else(|| self.diagnose_scheduling(now))
            .or_else(|| self.diagnose_image_pull(seen))
            .or_else(|| self.diagnose_crash(now))
            .or_else(|| self.diagnose_container_creation(now))
    }

    /// Builds a transient diagnosis that points at the node if that is not ready, and otherwise at
    /// the pod.
    pub(super) fn transient_trouble(&self, what: String) -> Trouble {
        let (what, fix) = match (&self.node, &self.node_trouble) {
            (Some(node), Some(why)) => (
                format!("{what}; node {node} is not ready: {why}"),
                command!("kubectl describe node {}", node),
            ),
            _ => (what, self.describe_command()),
        };
        Trouble::new(what, false, fix)
    }

    /// Whether the running container has ever been ready, and so has loaded its data.
    pub(crate) fn was_ready(&self) -> bool {
        let times = self.running_since.zip(self.unready_since);
        self.ready || times.is_some_and(|(started, unready)| started < unready)
    }

    /// Whether the server may still be loading its data, during which it accepts connections but
    /// does not respond.
    pub(crate) fn may_be_loading(&self, now: i64) -> bool {
        let limit = MAX_LOAD_SECS + i64::from(self.allowance().start);
        !self.was_ready() && self.running_since.is_some_and(|since| now < since + limit)
    }

    /// Returns the command for investigating a failing sidecar or init container.
    pub(crate) fn inspect_container_command(&self, other: &FailingContainer) -> Suggestion {
        if other.has_ended {
            command!("kubectl logs {} -c {}", self.name, other.name)
        } else {
            self.describe_command()
        }
    }

    pub(super) fn describe_command(&self) -> Suggestion {
        command!("kubectl describe pod {}", self.name)
    }

    /// Diagnoses a terminated pod that a finalizer holds. No replacement with the same name can be
    /// created.
    fn diagnose_finalizers(&self, now: i64) -> Option<Trouble> {
        let held = self.deleting && !self.running && self.last_end.is_some();
        let finalizers = self.finalizers.join(" and ");
        if !held || finalizers.is_empty() {
            return None;
        }
        let lasting = self.due.is_some_and(|due| due + GRACE_PERIOD_SECS < now);
        let what = format!("its pod has ended, and the finalizer {finalizers} holds it");
        if !lasting {
            return Some(Trouble::new(what, false, self.describe_command()));
        }
        Some(Trouble::lasting(
            format!("{what}: if what set that does not run any more, take it off"),
            command!(
                "kubectl patch pod {} --type merge -p {}",
                self.name,
                r#"{"metadata":{"finalizers":null}}"#
            ),
        ))
    }

    /// Diagnoses a terminated container. A refusal by the start script is permanent at once, unless
    /// the kubelet may not know all Services yet. Other crashes are permanent from the second one.
    /// A refusal is still reported after a restart, until the server is up.
    fn diagnose_crash(&self, now: i64) -> Option<Trouble> {
        let end = self.last_end.as_ref()?;
        if self.running && (end.code != EX_CONFIG || self.has_started()) {
            return None;
        }
        let why = end.why();
        let in_vain = match end.code {
            EX_CONFIG if error_cause_extraction::is_service_address_missing(&end.message) => {
                SERVICE_PROPAGATION_SECS < self.age(now)
            }
            EX_CONFIG => true,
            _ => 1 <= self.restarts,
        };
        let what = match end.code {
            EX_CONFIG => format!("it refuses to start: {why}"),
            code => format!("it exited with code {code}: {why}"),
        };
        Some(Trouble::new(
            what,
            !self.running && in_vain,
            self.crash_logs_command(),
        ))
    }

    /// Returns the command that prints the log of the terminated container.
    pub(crate) fn crash_logs_command(&self) -> Suggestion {
        self.logs_command().arg_if(self.running, "--previous")
    }

    /// Returns the command that prints the server's log.
    pub(super) fn logs_command(&self) -> Suggestion {
        self.container_command("logs")
    }

    /// Returns the command that kills the server container, which then restarts in the same pod
    /// with the same settings and data.
    pub(crate) fn kill_container_command(&self) -> Text {
        text!(
            "{} -- bash -c {}",
            self.container_command("exec"),
            quote("kill 1")
        )
    }

    /// kubectl defaults to the first container.
    fn container_command(&self, verb: &str) -> Suggestion {
        command!("kubectl {} {}", verb, self.name)
            .flag("-c", self.after_others.then_some(&self.container))
    }

    /// Diagnoses a container that cannot be created, for example because a Secret is missing, or
    /// that the node has not created yet.
    fn diagnose_container_creation(&self, now: i64) -> Option<Trouble> {
        let patient = !self.is_overdue(now);
        let none = (String::new(), String::new());
        let (reason, message) = self.waiting.as_ref().unwrap_or(&none);
        if ["ContainerCreating", "PodInitializing", ""].contains(&reason.as_str()) {
            if let Some(other) = self
                .other
                .as_ref()
                .filter(|it| it.holds_up && !self.running)
            {
                let is_final = if other.fails_to_pull() {
                    self.is_permanent_pull_error(&other.what, now)
                } else {
                    !error_patterns::is_transient(&other.what)
                };
                return Some(Trouble::new(
                    format!("its container waits for another: {}", other.what),
                    !patient && is_final,
                    self.inspect_container_command(other),
                ));
            }
            let late = !patient && self.is_container_pending();
            let place = self.node.as_ref().filter(|_| late)?;
            let what = format!("node {place} has not created its container yet");
            return Some(self.transient_trouble(match &self.event {
                Some(event) => format!("{what}: {event}"),
                None => what,
            }));
        }
        // `create` recreates the identity from the disks' annotations.
        let fix = match error_cause_extraction::ensemble_missing_identity(message) {
            Some(ensemble) => command!("kubectl zk create {}", ensemble),
            None => self.describe_command(),
        };
        Some(Trouble::new(
            format!("its container cannot be created: {reason}: {message}"),
            !patient && !error_patterns::is_transient(message),
            fix,
        ))
    }

    /// Whether the kubelet last reported the identity Secret as missing.
    pub(crate) fn lacks_identity(&self) -> bool {
        let waiting = self.waiting.as_ref();
        waiting.is_some_and(|(_, message)| {
            error_cause_extraction::ensemble_missing_identity(message).is_some()
        })
    }

    /// Whether another container has exited or lacks its image, unlike one that is only starting.
    pub(crate) fn has_failed_sidecar(&self) -> bool {
        self.other
            .as_ref()
            .is_some_and(|it| it.has_ended || it.fails_to_pull())
    }

    pub(crate) fn never_ran(&self) -> bool {
        !self.running && self.last_end.is_none()
    }

    /// Whether the pod is scheduled but its container has never run.
    pub(crate) fn is_container_pending(&self) -> bool {
        self.node.is_some() && self.never_ran()
    }
}
