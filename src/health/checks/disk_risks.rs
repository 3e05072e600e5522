//! Rules for disks that serve well now, but whose place or origin can cost acknowledged writes.
//! They report `disks-on-one-node` and `restored-disk`.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::suggestion::command;
use crate::health::failure_domains::crowded_nodes;
use crate::health::failure_domains::has_majority_without;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const DISKS_ON_ONE_NODE: Rule = Rule {
    id: "disks-on-one-node",
    severity: Severity::Warning,
    fine: "no majority of the disks is bound to one node although there are others",
    sees: &[Source::Disks],
    check: disks_on_one_node,
};

pub(super) const NODE_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| !crowded_nodes(seen).is_empty(),
    unknown_reason: |_, seen| match &seen.inspection.bound_disks {
        Some(bound) => bound.as_ref().err().cloned(),
        None => Some(
            "the nodes are compared only for a managed ensemble in the current namespace"
                .to_owned(),
        ),
    },
};

/// Does not ask whether other workloads leave room on the other nodes.
fn disks_on_one_node(seen: &Observed) -> Vec<Case> {
    let case = |(node, crowd): (&str, Vec<ServerId>)| {
        let mut bound = seen.inspection.bound_disks.clone()?.ok()?;
        bound.retain(|id| crowd.contains(id));
        let what = format!(
            "the disks of {} are bound to node {node}: its loss would end the quorum, and could lose acknowledged writes",
            servers(bound.iter().copied())
        );
        (!has_majority_without(seen, &bound)).then(|| Case::new(what).about(crowd))
    };
    crowded_nodes(seen).into_iter().filter_map(case).collect()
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
            case.with_fix(replace)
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
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_majority_counts_only_if_its_disks_cannot_move() {
        let mut seen = fixture::ensemble(3, 3);
        for member in seen.members.values_mut() {
            member.pod.as_mut().unwrap().node = Some("n1".to_owned());
        }
        for (bound, is_reported) in [(&[1, 2][..], true), (&[1], false), (&[], false)] {
            seen.inspection.bound_disks =
                Some(Ok(bound.iter().copied().map(ServerId::any).collect()));
            let said = finding_lines(&DISKS_ON_ONE_NODE, &seen).concat();
            assert_eq!(said.is_empty(), !is_reported, "{said}");
            assert_eq!(
                said.starts_with("disks-on-one-node: the disks of servers 1 and 2"),
                is_reported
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
