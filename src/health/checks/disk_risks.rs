//! Rules for disks that serve well now, but whose place or origin can cost acknowledged writes.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::suggestion::command;
use crate::health::failure_domains::Domain;
use crate::health::failure_domains::has_majority_without;
use crate::health::finding::Severity;
use crate::health::finding::in_namespace;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::health::spreading;

pub(super) const DISKS_ON_ONE_NODE: Rule = Rule {
    id: "disks-on-one-node",
    severity: Severity::Warning,
    fine: "no majority of the disks is bound to one node although there are others",
    sees: &[Source::Disks],
    check: disks_on_one_node,
};

pub(super) const NODE_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| crowds(seen).next().is_some(),
    unknown_reason: |_, seen| match &seen.room {
        Some(room) => room.as_ref().err().cloned(),
        None => {
            Some("the nodes are compared only for a healthy ensemble of three or more".to_owned())
        }
    },
};

/// Returns the nodes that run several servers, without which the others are no majority.
fn crowds(seen: &Observed) -> impl Iterator<Item = (&str, Vec<ServerId>)> {
    let nodes = Domain::Node.servers(seen).into_iter();
    nodes.filter(|(_, ids)| 1 < ids.len() && !has_majority_without(seen, ids))
}

fn disks_on_one_node(seen: &Observed) -> Vec<Case> {
    let case = |(node, crowd): (&str, Vec<ServerId>)| {
        let room = seen.room.as_ref()?.as_ref().ok()?;
        let others = room
            .iter()
            .filter(|(name, it)| *name != node && it.is_compared)
            .collect::<Vec<_>>();
        let mut bound = crowd.clone();
        bound.retain(|id| {
            !others.is_empty()
                && others
                    .iter()
                    .all(|(_, it)| it.unreachable_disks.contains(id))
        });
        let what = format!(
            "the disks of {} are bound to node {node}: its loss would end the quorum, and could lose acknowledged writes",
            servers(bound.iter().copied())
        );
        let case = spreading::with_advice(Case::new(what).about(crowd), Domain::Node, seen);
        (!has_majority_without(seen, &bound)).then_some(case)
    };
    crowds(seen).filter_map(case).collect()
}

pub(super) const RESTORED_DISK: Rule = Rule {
    id: "restored-disk",
    severity: Severity::Warning,
    fine: "no server's claim was filled from a volume snapshot",
    sees: &[Source::Disks, Source::Intent],
    check: restored_disk,
};

fn restored_disk(seen: &Observed) -> Vec<Case> {
    let case = |member: &Member| {
        let (id, source) = (member.id, member.claim.as_ref()?.source.as_ref()?);
        let what = format!(
            "the claim of server {id} was filled from {source}: the server votes without the writes \
             that it acknowledged after that copy, so it can make an election lose them"
        );
        let replace = command!("kubectl zk replace {} --id {}", seen.name, id);
        let case = Case::new(what).about([id]);
        // Without a majority of others, there is neither a newer copy nor a way to replace this one.
        Some(if has_majority_without(seen, &[id]) {
            case.with_fix(in_namespace(seen, &replace))
        } else {
            case.with_severity(Severity::Info)
        })
    };
    seen.members.values().filter_map(case).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::room::NodeRoom;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_majority_counts_only_if_its_disks_cannot_move() {
        let mut seen = fixture::ensemble(3, 3);
        for member in seen.members.values_mut() {
            member.pod.as_mut().unwrap().node = Some("n1".to_owned());
        }
        for (bound, pods, is_reported) in
            [(&[1, 2][..], 1, true), (&[1], 1, false), (&[1, 2], 0, true)]
        {
            let unreachable_disks = bound.iter().copied().map(ServerId::any).collect();
            let other = NodeRoom {
                pods,
                is_compared: true,
                unreachable_disks,
                ..NodeRoom::default()
            };
            seen.room = Some(Ok([("n2".to_owned(), other)].into()));
            let said = finding_lines(&DISKS_ON_ONE_NODE, &seen).concat();
            assert_eq!(
                said.starts_with("disks-on-one-node: the disks of servers 1 and 2"),
                is_reported,
                "{said}"
            );
        }
    }

    #[test]
    fn a_restored_claim_of_a_single_server_has_no_cure() {
        let mut seen = fixture::ensemble(1, 1);
        let source = Some("VolumeSnapshot a".to_owned());
        seen.members.values_mut().for_each(|it| {
            it.claim = Some(Claim {
                source: source.clone(),
                ..Claim::default()
            });
        });
        let said = finding_lines(&RESTORED_DISK, &seen).concat();
        assert!(
            said.starts_with("restored-disk: ") && said.ends_with("[-]"),
            "{said}"
        );
    }
}
