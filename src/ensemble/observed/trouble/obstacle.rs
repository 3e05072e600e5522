//! Says why Kubernetes does not admit, schedule, provision or start a server's pod: which part of
//! the pod or claim it objects to, and what an administrator could change. It has the phrases of
//! the scheduler, quotas and policies that name each part.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::trouble::error_cause_extraction;
use crate::ensemble::observed::trouble::error_patterns;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::settings::definition::PodPart;

/// The scheduler's filters, last first. The nodes that a later one rejects came closest to fitting.
const SCHEDULER: [(&str, Option<PodPart>); 14] = [
    ("anti-affinity", Some(PodPart::AntiAffinity)),
    ("topology spread", Some(PodPart::TopologySpread)),
    ("enough free storage", Some(PodPart::ClaimSize)),
    ("available persistent volumes", Some(PodPart::ClaimClass)),
    ("max volume count", None),
    ("insufficient memory", Some(PodPart::Memory)),
    ("insufficient cpu", Some(PodPart::CpuRequest)),
    ("insufficient ", None),
    ("too many pods", None),
    ("free ports", None),
    ("node affinity/selector", Some(PodPart::NodeSelector)),
    ("untolerated taint", Some(PodPart::Tolerations)),
    ("were unschedulable", None),
    ("no nodes available", None),
];

/// A policy has its own words, so the most specific phrases come first.
const POD_ADMISSION: [(&str, PodPart); 17] = [
    ("priorityclass", PodPart::PriorityClass),
    ("service account", PodPart::ServiceAccount),
    ("serviceaccount", PodPart::ServiceAccount),
    ("podsecurity", PodPart::Additions),
    ("runtimeclass", PodPart::Additions),
    ("ephemeral-storage", PodPart::Additions),
    ("limits.cpu", PodPart::CpuLimit),
    ("cpu limit", PodPart::CpuLimit),
    ("maximum cpu", PodPart::CpuLimit),
    ("cpu max limit", PodPart::CpuLimit),
    ("memory", PodPart::Memory),
    ("cpu", PodPart::CpuRequest),
    ("node label selector", PodPart::NodeSelector),
    ("label", PodPart::Labels),
    ("annotation", PodPart::Annotations),
    ("image", PodPart::Image),
    ("registr", PodPart::Image),
];

const CLAIM_ADMISSION: [(&str, PodPart); 2] = [
    ("storageclass", PodPart::ClaimClass),
    ("storage", PodPart::ClaimSize),
];

const PULL: [(&str, PodPart); 4] = [
    ("errimageneverpull", PodPart::PullPolicy),
    ("unauthorized", PodPart::PullSecrets),
    ("authentication required", PodPart::PullSecrets),
    ("no basic auth", PodPart::PullSecrets),
];

/// What keeps a pod from running, although nothing is broken.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Obstacle {
    /// `None` if no setting has a say, as with a quota on the number of pods.
    pub(crate) part: Option<PodPart>,
    /// Completes "ask the cluster's administrator to".
    pub(crate) request: String,
    /// Whether the cluster is short of something, perhaps only for a while, so that the servers would
    /// have to do with less.
    pub(crate) is_shortage: bool,
    /// A value for that part which the message shows to be allowed.
    pub(crate) allowed: Option<String>,
}

impl Obstacle {
    fn new(part: impl Into<Option<PodPart>>, request: impl Into<String>) -> Self {
        Self {
            part: part.into(),
            request: request.into(),
            is_shortage: false,
            allowed: None,
        }
    }

    fn shortage(self) -> Self {
        Self {
            is_shortage: true,
            ..self
        }
    }

    /// `node` is the only one that can mount the server's disk.
    pub(crate) fn of_nodes(part: Option<PodPart>, node: Option<&str>) -> Self {
        let nodes = node.map_or_else(|| "a node".to_owned(), |it| format!("node {it}"));
        match (part, node) {
            (Some(PodPart::NodeSelector | PodPart::TopologySpread), _) => Self::new(
                part,
                format!("give {nodes} the labels that the pod asks for"),
            ),
            (Some(PodPart::Tolerations), _) => {
                Self::new(part, format!("remove the taint of {nodes}"))
            }
            (_, Some(_)) => Self::new(part, format!("make room on {nodes}")).shortage(),
            (_, None) => Self::new(part, "add a node, or make room on one").shortage(),
        }
    }

    pub(crate) fn of_missing_class(class: Option<&str>) -> Self {
        let request = match class {
            Some(class) => format!("create StorageClass {class}, or a volume of that class"),
            None => "make a StorageClass the default".to_owned(),
        };
        Self::new(PodPart::ClaimClass, request)
    }

    fn of_rejection(event: &str) -> Self {
        let message = error_cause_extraction::pod_creation_cause(event);
        if error_patterns::is_transient(message) {
            return Self::new(None, "find out why the API server cannot admit the pod");
        }
        // The names of objects and policies come first, and can contain any word.
        let starts = [
            "forbidden: ",
            "denied request: ",
            "the request: ",
            "requested: ",
        ];
        let why = starts.iter().fold(message, |rest, start| {
            rest.split_once(start).map_or(rest, |(_, why)| why)
        });
        let (_, required) = why.split_once("must specify ").unzip();
        let is_claim = event.contains("failed to create PVC");
        let phrases: &[_] = if is_claim {
            &CLAIM_ADMISSION
        } else {
            &POD_ADMISSION
        };
        // Of the bounds of a LimitRange, only the first is considered.
        let (subject, bound) = why.split_once(" usage per ").unzip();
        let is_of_sidecar = required.is_some_and(|it| !it.contains("zookeeper-server-"));
        let part = named_part(phrases, required.or(subject).unwrap_or(why)).map(|it| {
            if is_of_sidecar {
                PodPart::Additions
            } else {
                it
            }
        });
        if let Some(quota) = error_cause_extraction::quota_name(message) {
            if required.is_none() {
                return Self::new(part, format!("raise ResourceQuota {quota}")).shortage();
            }
            return Self {
                allowed: (part == Some(PodPart::CpuRequest)).then(|| "100m".to_owned()),
                ..Self::new(
                    part,
                    format!("admit the pod, by changing ResourceQuota {quota}"),
                )
            };
        }
        if error_cause_extraction::is_limit_range_violation(message) {
            let bound = bound.and_then(|rest| {
                let bound = rest.split_once(" is ")?.1.split([',', ' ']).next()?;
                Some(bound.trim_end_matches('.').to_owned())
            });
            return Self {
                allowed: bound,
                is_shortage: subject.is_some_and(|it| {
                    it.ends_with("maximum memory") || it.ends_with("maximum storage")
                }),
                ..Self::new(
                    part,
                    "admit the pod, by changing the namespace's LimitRange",
                )
            };
        }
        let is_missing = why.ends_with("not found") || why.ends_with("was found");
        Self {
            allowed: (is_missing && part == Some(PodPart::ServiceAccount))
                .then(|| "default".into()),
            ..Self::new(
                part,
                if is_missing {
                    "create the missing object"
                } else {
                    "admit the pod, by changing the rule that rejects it"
                },
            )
        }
    }

    fn of_start(pod: &Pod, seen: &Observed) -> Option<Self> {
        if let Some(reference) = pod.missing.first() {
            return Some(Self::new(PodPart::Additions, format!("create {reference}")));
        }
        if let Some(trouble) = pod.diagnose_image_pull(seen) {
            let (reason, _) = pod.waiting.as_ref()?;
            let why = trouble.what.replace(&pod.image, "");
            let part = named_part(&PULL, &format!("{reason} {why}")).unwrap_or(PodPart::Image);
            let request = format!("make image {} available to the nodes", pod.image);
            return Some(Self {
                is_shortage: !trouble.lasting,
                ..Self::new(part, request)
            });
        }
        let other = pod.other.as_ref().filter(|it| it.holds_up);
        let (reason, _) = pod.waiting.as_ref()?;
        let own = reason
            .starts_with("CreateContainer")
            .then_some(&pod.container);
        let request = format!(
            "provide what container {} needs",
            other.map(|it| &it.name).or(own)?
        );
        let is_own = seen.ensemble()?.pod_template.is_some();
        Some(Self::new(is_own.then_some(PodPart::Additions), request))
    }
}

impl Member {
    /// Returns `None` while the pod may still start by itself, and if its node or disk is at fault.
    pub(crate) fn obstacle(&self, seen: &Observed) -> Option<Obstacle> {
        let cause = self.root_cause(seen);
        // A webhook that is down for a moment looks like one that is gone.
        let is_refused = self.pod.is_none() && seen.may_be_bootstrapped();
        if !self.is_stuck(seen) && !is_refused {
            return None;
        }
        let Some(pod) = &self.pod else {
            let workload = self.workload.as_ref()?;
            let why = workload.failed_create.as_deref()?;
            let is_rejected = 0 < workload.replicas && !workload.unlabelled;
            return (is_rejected && !why.contains("is being deleted"))
                .then(|| Obstacle::of_rejection(why));
        };
        match cause {
            Some(RootCause::NoRoom(node)) => {
                let message = self.scheduler_message(seen)?;
                Some(match named_part(&SCHEDULER, message) {
                    Some(part) => Obstacle::of_nodes(part, node.as_deref()),
                    // A scheduling gate, for example, would hold the pod back on any node and any disk.
                    None => Obstacle::new(
                        None,
                        format!("remove what keeps pod {} from a node ({message})", pod.name),
                    ),
                })
            }
            Some(_) => None,
            None if self.waits_for_volume(pod) => {
                let claim = self.claim.as_ref()?;
                let why = claim.reason.as_deref().unwrap_or_default();
                Some(if error_patterns::is_storage_class_missing(why) {
                    Obstacle::of_missing_class(why.split('"').nth(1))
                } else {
                    let request = format!("provide a volume for claim {}", claim.name);
                    Obstacle::new(PodPart::ClaimClass, request).shortage()
                })
            }
            None => Obstacle::of_start(pod, seen),
        }
    }
}

fn named_part<T: Copy>(phrases: &[(&str, T)], message: &str) -> Option<T> {
    let message = message.to_lowercase();
    let found = phrases.iter().find(|(phrase, _)| message.contains(phrase));
    found.map(|(_, part)| *part)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rejection_names_its_part_whatever_its_objects_are_called() {
        for (why, part, allowed) in [
            (
                "exceeded quota: cpu, requested: pods=1, used: pods=3, limited: pods=3",
                None,
                None,
            ),
            (
                "exceeded quota: q, requested: limits.memory=1Gi, used: limits.memory=2Gi",
                Some(PodPart::Memory),
                None,
            ),
            (
                "failed quota: memory: must specify requests.cpu for: zookeeper-server-1",
                Some(PodPart::CpuRequest),
                Some("100m"),
            ),
            (
                "failed quota: q: must specify limits.cpu for: sidecar",
                Some(PodPart::Additions),
                None,
            ),
            (
                "[minimum cpu usage per Container is 500m, but request is 250m, maximum memory \
                 usage per Container is 768Mi, but limit is 1Gi]",
                Some(PodPart::CpuRequest),
                Some("500m"),
            ),
            (
                "maximum cpu usage per Container is 2.  No limit is specified",
                Some(PodPart::CpuLimit),
                Some("2"),
            ),
        ] {
            let event = format!("create Pod p failed error: pods \"image\" is forbidden: {why}");
            let found = Obstacle::of_rejection(&event);
            assert_eq!(
                (found.part, found.allowed.as_deref()),
                (part, allowed),
                "{why}"
            );
        }
    }

    #[test]
    fn a_tainted_control_plane_does_not_hide_why_the_other_nodes_refuse() {
        let part = |why: &str| {
            let message =
                format!("0/4 nodes are available: 1 node(s) had untolerated taint(s), 3 {why}");
            named_part(&SCHEDULER, &message).flatten()
        };
        assert_eq!(part("Too many pods"), None);
        assert_eq!(part("Insufficient cpu"), Some(PodPart::CpuRequest));
    }
}
