//! Diagnoses image pull failures from a container's state. Their messages are in `error_patterns`.

use crate::ensemble::Observed;
use crate::ensemble::observed::FailingContainer;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::observed::trouble::error_cause_extraction;
use crate::ensemble::observed::trouble::error_patterns;
use crate::ensemble::settings::servers::IMAGE;

/// The reasons for which a container waits while the kubelet retries a pull.
const PULL_RETRY_REASONS: [&str; 3] = ["ErrImagePull", "ImagePullBackOff", "RegistryUnavailable"];

impl Pod {
    /// Whether the kubelet failed to pull the image of the server or of an init container, and will retry.
    pub(crate) fn fails_to_pull(&self) -> bool {
        let reason = self.waiting.as_ref().map(|(reason, _)| reason.as_str());
        let init = self.other.as_ref().filter(|it| it.holds_up);
        reason.is_some_and(|it| PULL_RETRY_REASONS.contains(&it))
            || init.is_some_and(FailingContainer::fails_to_pull)
    }

    /// A failed pull is final if the registry refused it or cannot be found. Throttling, timeouts and unknown errors are not.
    pub(crate) fn diagnose_image_pull(&self, seen: &Observed) -> Option<Trouble> {
        let (reason, message) = self.waiting.as_ref()?;
        let why = self.pull_error(if message.is_empty() { reason } else { message });
        let lasting = match reason.as_str() {
            "InvalidImageName" | "ErrImageNeverPull" => true,
            "ImageInspectError" => self.is_overdue(seen.now) && !error_patterns::is_transient(why),
            reason if PULL_RETRY_REASONS.contains(&reason) => {
                self.is_permanent_pull_error(why, seen.now)
            }
            _ => return None,
        };
        let what = format!(
            "image {} cannot be pulled: {}",
            self.image,
            error_cause_extraction::image_pull_cause(why)
        );
        if error_patterns::is_short_name(why) {
            return Some(self.diagnose_short_name(&what, seen));
        }
        let fix = Some(self.describe_command());
        Some(Trouble::new(what, lasting, fix))
    }

    /// Whether retrying cannot resolve the pull error in `message`.
    pub(super) fn is_permanent_pull_error(&self, message: &str, now: i64) -> bool {
        let why = self.pull_error(message);
        error_patterns::is_refused_pull(why)
            || error_patterns::is_short_name(why)
            || error_patterns::is_registry_unreachable(why) && self.is_overdue(now)
    }

    /// Whether the pull has failed, and not merely because the registry is busy or slow.
    pub(crate) fn has_hard_pull_error(&self) -> bool {
        self.waiting.as_ref().is_some_and(|(_, message)| {
            let why = self.pull_error(message);
            let may_pass =
                error_patterns::is_transient(why) || error_patterns::is_bare_back_off(why);
            self.fails_to_pull() && (why.contains("dial tcp") || !may_pass)
        })
    }

    /// The error in a container's status, or the one in the pod's event if the status only reports a back-off.
    fn pull_error<'a>(&'a self, message: &'a str) -> &'a str {
        let event = self.event.as_deref();
        event
            .filter(|_| error_patterns::is_bare_back_off(message))
            .unwrap_or(message)
    }

    /// CRI-O does not assume Docker Hub for a name without a registry.
    fn diagnose_short_name(&self, what: &str, seen: &Observed) -> Trouble {
        let library = if self.image.contains('/') {
            ""
        } else {
            "library/"
        };
        let full = format!("docker.io/{library}{}", self.image);
        let fix = match seen.ensemble() {
            Some(_) => seen.cure(&IMAGE.set(&full)),
            None => self.describe_command().into(),
        };
        let what =
            format!("{what}; the container runtime needs a name with a registry, such as {full}");
        Trouble::lasting(what, fix)
    }
}

impl FailingContainer {
    /// Whether the kubelet failed to pull this container's image and will retry. The reason is read
    /// from `what`.
    pub(super) fn fails_to_pull(&self) -> bool {
        let reason = self.what.split(": ").nth(1);
        reason.is_some_and(|it| PULL_RETRY_REASONS.contains(&it))
    }
}
