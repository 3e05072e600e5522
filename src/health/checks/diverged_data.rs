//! The rule `diverged-data`, for servers that have different trees after the same transaction.
//!
//! For a list of ensembles or a third-party one, only `-o wide` and `check` compare digests.

use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::data_comparison::Comparison;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| 1 < seen.members.len(),
    unknown_reason,
};

pub(crate) const DIVERGED_DATA: Rule = Rule {
    id: "diverged-data",
    severity: Severity::Critical,
    fine: "no znode count or digest keeps differing from the leader's",
    sees: &[Source::Answers],
    check: diverged,
};

fn diverged(seen: &Observed) -> Vec<Case> {
    let evidence = |id: &ServerId| Some((*id, comparison(seen, *id).evidence()?));
    let differing: Vec<_> = seen.members.keys().filter_map(evidence).collect();
    let (Some((leader, _)), Some((first, evidence))) = (seen.leader(), differing.first()) else {
        return Vec::new();
    };
    let ids = differing.iter().map(|(id, _)| *id);
    let what = format!(
        "clients read other data from {} than from leader {}, and either may be wrong: server {first} {evidence}",
        servers(ids.clone()),
        leader.id
    );
    let repair = command!("kubectl zk repair {} --data", seen.name);
    let fix = seen.is_managed().then_some(repair);
    vec![Case::new(what).about(ids).with_fix(fix)]
}

fn unknown_reason(_: &Rule, seen: &Observed) -> Option<String> {
    let learners = seen.serving().filter(|(_, it)| it.mode != Mode::Leader);
    let unknown: Vec<ServerId> = learners
        .map(|(member, _)| member.id)
        .filter(|id| comparison(seen, *id) == Comparison::Unknown)
        .collect();
    (!unknown.is_empty()).then(|| {
        let unknown = servers(unknown.into_iter());
        format!("{unknown} could not be compared with a leader")
    })
}

/// Returns how a server's tree compares with the leader's.
pub(crate) fn comparison(seen: &Observed, id: ServerId) -> Comparison {
    let known = seen.inspection.data.get(&id);
    known.copied().unwrap_or(Comparison::Unknown)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::data_comparison::Evidence;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn neither_side_is_blamed_and_no_comparison_is_assumed() {
        let mut seen = fixture::ensemble(3, 3);
        assert!(finding_lines(&DIVERGED_DATA, &seen).is_empty());
        let differs = Comparison::Differs(Evidence::Digests);
        seen.inspection.data = Fact::Known([(ServerId::any(2), differs)].into());
        assert_eq!(
            finding_lines(&DIVERGED_DATA, &seen),
            [
                "diverged-data: clients read other data from server 2 than from leader 1, and either may be wrong: server 2 has another digest than the leader after each transaction [kubectl zk repair zk --data -n default]"
            ]
        );
        let unknown = unknown_reason(&DIVERGED_DATA, &seen).unwrap();
        assert_eq!(unknown, "server 3 could not be compared with a leader");
    }
}
