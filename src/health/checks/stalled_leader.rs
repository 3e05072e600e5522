//! The rule `leader-stalled`, for a leader that is serving but commits no writes.
//!
//! One malformed write can stall a leader. The probe opens a session, which the leader must commit,
//! so it finds nothing with `localSessionsEnabled`.

use crate::ensemble::Observed;
use crate::ensemble::observed::Pod;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(crate) const LEADER_STALLED: Rule = Rule {
    id: "leader-stalled",
    severity: Severity::Critical,
    fine: "no write was seen stuck at the leader",
    sees: &[Source::Answers],
    check: stalled,
};

fn stalled(seen: &Observed) -> Vec<Case> {
    let Some((leader, _)) = seen.leader().filter(|_| seen.inspection.stalled.is(&true)) else {
        return Vec::new();
    };
    let what = format!(
        "server {} leads, but has committed no write for seconds while requests wait: clients cannot write or connect",
        leader.id
    );
    // Restart only the container: `restart` refuses while a voter is out of sync, and a new pod may
    // get a different template or an empty disk.
    let pod = leader.pod.as_ref().filter(|_| seen.is_managed());
    let fix = pod.map(Pod::kill_container_command);
    vec![Case::new(what).about([leader.id]).with_fix(fix)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::ServerId;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::servers::SERVER_DOWN;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn the_leader_is_to_be_restarted_and_no_other() {
        let mut seen = fixture::ensemble(3, 3);
        assert!(finding_lines(&LEADER_STALLED, &seen).is_empty());
        seen.members.get_mut(&ServerId::any(3)).unwrap().probe = Probe::NotServing;
        seen.inspection.stalled = Fact::Known(true);
        let [found] = finding_lines(&LEADER_STALLED, &seen).try_into().unwrap();
        assert!(found.starts_with("leader-stalled: server 1 leads, but"));
        assert!(found.ends_with("[kubectl exec zk-server-1-0 -n default -- bash -c 'kill 1']"));
        let [down] = finding_lines(&SERVER_DOWN, &seen).try_into().unwrap();
        assert!(down.ends_with("[-]"), "{down}");
        let leader = seen.members.get_mut(&ServerId::any(1)).unwrap();
        let pod = leader.pod.as_mut().unwrap();
        (pod.after_others, pod.container) = (true, "server".to_owned());
        let [found] = finding_lines(&LEADER_STALLED, &seen).try_into().unwrap();
        assert!(found.contains("zk-server-1-0 -c server -n"), "{found}");
    }
}
