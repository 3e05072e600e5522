//! Diagnoses image pull failures.

use crate::ensemble::Observed;
use crate::ensemble::observed::Other;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::observed::trouble::said;
use crate::ensemble::observed::trouble::transient;
use crate::ensemble::shell;

/// The reasons for which a container waits while the kubelet retries a pull.
const RETRIED: [&str; 3] = ["ErrImagePull", "ImagePullBackOff", "RegistryUnavailable"];

impl Pod {
    /// Whether the kubelet failed to pull the image of the server or of an init container, and will retry.
    pub(crate) fn fails_to_pull(&self) -> bool {
        let reason = self.waiting.as_ref().map(|(reason, _)| reason.as_str());
        let init = self.other.as_ref().filter(|it| it.holds_up);
        reason.is_some_and(|it| RETRIED.contains(&it)) || init.is_some_and(Other::fails_to_pull)
    }

    /// A failed pull is final if the registry refused it or cannot be found. Throttling, timeouts and unknown errors are not.
    pub(super) fn image_trouble(&self, seen: &Observed) -> Option<Trouble> {
        let (reason, message) = self.waiting.as_ref()?;
        let why = self.pull_error(if message.is_empty() { reason } else { message });
        let lasting = match reason.as_str() {
            "InvalidImageName" | "ErrImageNeverPull" => true,
            "ImageInspectError" => self.is_late(seen.now) && !transient::is_transient(why),
            reason if RETRIED.contains(&reason) => self.is_final_pull(why, seen.now),
            _ => return None,
        };
        let what = format!(
            "image {} cannot be pulled: {}",
            self.image,
            said::of_pull(why)
        );
        if transient::is_short_name(why) {
            return Some(self.short_name(&what, seen));
        }
        let fix = Some(self.describe());
        Some(Trouble { what, lasting, fix })
    }

    /// Whether retrying cannot resolve the pull error in `message`.
    pub(super) fn is_final_pull(&self, message: &str, now: i64) -> bool {
        let why = self.pull_error(message);
        transient::is_refused_pull(why)
            || transient::is_short_name(why)
            || transient::is_without_registry(why) && self.is_late(now)
    }

    /// The error in a container's status, or the one in the pod's event if the status only reports a back-off.
    fn pull_error<'a>(&'a self, message: &'a str) -> &'a str {
        let event = self.event.as_deref();
        event
            .filter(|_| transient::is_bare_back_off(message))
            .unwrap_or(message)
    }

    /// CRI-O does not assume Docker Hub for a name without a registry.
    fn short_name(&self, what: &str, seen: &Observed) -> Trouble {
        let library = if self.image.contains('/') {
            ""
        } else {
            "library/"
        };
        let full = shell::word(&format!("docker.io/{library}{}", self.image));
        let fix = match seen.ensemble() {
            Some(_) => format!("kubectl zk update {} --image {full}", seen.name),
            None => self.describe(),
        };
        let what =
            format!("{what}; the container runtime needs a name with a registry, such as {full}");
        Trouble::lasting(what, fix)
    }
}

impl Other {
    /// Whether the kubelet failed to pull this container's image and will retry.
    pub(super) fn fails_to_pull(&self) -> bool {
        let reason = self.what.split(": ").nth(1);
        reason.is_some_and(|it| RETRIED.contains(&it))
    }
}
