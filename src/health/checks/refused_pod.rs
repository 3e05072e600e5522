//! The rule `refused-pod`, for a server's next pod, which `restart` tries before it stops the
//! present one.
//!
//! The result is unknown if a webhook or an admission policy rejects the dry run, because it may
//! accept the same pod from the StatefulSet controller.

use crate::ensemble::Observed;
use crate::ensemble::observed::helper_trials::PodTrial;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;

pub(super) const REFUSED_POD: Rule = Rule {
    id: "refused-pod",
    severity: Severity::Warning,
    fine: "Kubernetes accepts the servers' next pods",
    sees: &[],
    check: refused_pod,
};

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| trial(seen).is_some(),
    unknown_reason: |_, seen| match trial(seen)? {
        PodTrial::Unknown(why) => Some(why.clone()),
        _ => None,
    },
};

fn trial(seen: &Observed) -> Option<&PodTrial> {
    seen.inspection.next_pod_trial.as_ref()
}

fn refused_pod(seen: &Observed) -> Vec<Case> {
    let Some(PodTrial::Rejected(why)) = trial(seen) else {
        return Vec::new();
    };
    let hints = command!("kubectl zk restart {} --dry-run=server", seen.name);
    let what = format!("a server that stops would stay down: {why}");
    vec![Case::new(what).with_fix(hints)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn only_a_rejection_is_a_finding() {
        let lines = |trial: fn(String) -> PodTrial| {
            let mut seen = fixture::ensemble(3, 3);
            seen.inspection.next_pod_trial = Some(trial("why".to_owned()));
            finding_lines(&REFUSED_POD, &seen).concat()
        };
        let expected = "refused-pod: a server that stops would stay down: why";
        assert!(lines(PodTrial::Rejected).starts_with(expected));
        assert_eq!(lines(PodTrial::Unknown), "");
    }
}
