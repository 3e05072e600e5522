//! Groups the servers that fail together, by node or zone, and finds the groups whose loss would
//! end the quorum. Adds those groups to the summary line of `status`.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::observed::Fact;
use crate::health::verdict::DIVERGING;
use crate::health::verdict::Summary;

/// A kind of failure domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Domain {
    Node,
    Zone,
}

impl Domain {
    /// Returns the servers of each known node or zone.
    pub(crate) fn servers(self, seen: &Observed) -> BTreeMap<&str, Vec<ServerId>> {
        match (self, &seen.inspection.zones) {
            (Self::Node, _) => grouped(
                seen.members
                    .values()
                    .filter_map(|it| Some((it.id, it.node()?))),
            ),
            (Self::Zone, Fact::Known(zones)) => {
                grouped(zones.iter().map(|(id, it)| (*id, it.as_str())))
            }
            (Self::Zone, Fact::Unknown) => BTreeMap::new(),
        }
    }
}

/// Returns the summary's line. If that promises to survive a failure, it also names the nodes, or
/// else the zones, without which the voters in sync are no quorum.
pub(crate) fn summary_line(summary: &Summary, seen: &Observed) -> String {
    if let Some(stale) = seen.stale_side() {
        return summary.line().replace(DIVERGING, &stale.describe());
    }
    let exception = |domain: Domain, noun: &str| {
        let mut needed = domain.servers(seen);
        needed.retain(|_, ids| !is_quorum(seen, &without(&seen.voters_in_sync(), ids)));
        let names: Vec<&str> = needed.into_keys().collect();
        (!names.is_empty()).then(|| format!(", but not the loss of {noun} {}", names.join(" or ")))
    };
    let exception = exception(Domain::Node, "node").or_else(|| exception(Domain::Zone, "zone"));
    summary.line()
        + &exception
            .filter(|_| Some(0) < summary.survives)
            .unwrap_or_default()
}

/// Returns whether the voters other than `ids` form a majority.
pub(crate) fn has_majority_without(seen: &Observed, ids: &[ServerId]) -> bool {
    is_quorum(seen, &without(&voters(seen), ids))
}

/// Returns the nodes whose loss would end a quorum that survives the loss of any one server.
pub(crate) fn crowded_nodes(seen: &Observed) -> BTreeMap<&str, Vec<ServerId>> {
    let mut nodes = Domain::Node.servers(seen);
    nodes.retain(|_, ids| {
        !has_majority_without(seen, ids) && ids.iter().all(|id| has_majority_without(seen, &[*id]))
    });
    nodes
}

fn grouped<'a>(
    places: impl Iterator<Item = (ServerId, &'a str)>,
) -> BTreeMap<&'a str, Vec<ServerId>> {
    let mut groups = BTreeMap::<&str, Vec<ServerId>>::new();
    for (id, place) in places {
        groups.entry(place).or_default().push(id);
    }
    groups
}

/// Without a member list, every server is taken for a voter.
fn voters(seen: &Observed) -> BTreeSet<ServerId> {
    match seen.committed() {
        Some(list) => list.voters().map(|(id, _)| id).collect(),
        None => seen.members.keys().copied().collect(),
    }
}

fn is_quorum(seen: &Observed, left: &BTreeSet<ServerId>) -> bool {
    match seen
        .committed()
        .filter(|list| !list.votes.is_simple_majority())
    {
        Some(list) => list.votes.survive(left).is_some(),
        None => quorum(voters(seen).len()) <= left.len(),
    }
}

fn without(all: &BTreeSet<ServerId>, ids: &[ServerId]) -> BTreeSet<ServerId> {
    all - &ids.iter().copied().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::Mode;
    use crate::ensemble::membership::Role;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::fixture;
    use crate::health::assess;
    use crate::health::verdict::Verdict;

    /// Runs a server on each of these nodes. A node's name starts with its zone.
    fn placed(nodes: &str) -> Observed {
        let size = u8::try_from(nodes.split(' ').count()).unwrap();
        let (mut seen, mut zones) = (fixture::ensemble(size, size), BTreeMap::new());
        for (member, node) in seen.members.values_mut().zip(nodes.split(' ')) {
            member.pod.as_mut().unwrap().node = Some(node.to_owned());
            zones.insert(member.id, node[..1].to_owned());
        }
        (seen.sealed, seen.inspection.zones) = (Fact::Known(true), Fact::Known(zones));
        seen
    }

    fn survives(seen: &Observed) -> String {
        let line = summary_line(&assess(seen).summary, seen);
        line.split_once("survives ").unwrap().1.to_owned()
    }

    #[test]
    fn the_summary_names_what_the_quorum_needs() {
        for (servers, expected) in [
            ("a1", "no further failure"),
            ("a1 b1 c1", "1 more failure"),
            ("a1 a1 c1", "1 more failure, but not the loss of node a1"),
            ("a1 a1 a1", "1 more failure, but not the loss of node a1"),
            ("a1 a2 a3", "1 more failure, but not the loss of zone a"),
            ("a1 a1 b1 b1 c1", "2 more failures"),
            (
                "a1 a1 a2 b1 c1",
                "2 more failures, but not the loss of zone a",
            ),
        ] {
            let mut seen = placed(servers);
            assert_eq!(survives(&seen), expected);
            assert_eq!(assess(&seen).summary.verdict, Verdict::Healthy);
            fixture::make_unmanaged(&mut seen);
            assert_eq!(survives(&seen), expected);
        }
        let mut seen = placed("a1 a1 b1 b1 c1");
        seen.members.values_mut().last().unwrap().probe = Probe::Refused;
        assert_eq!(
            survives(&seen),
            "1 more failure, but not the loss of node a1 or b1"
        );
    }

    #[test]
    fn only_a_node_that_costs_more_than_one_failure_is_crowded() {
        for (nodes, expected) in [
            ("a1", ""),
            ("a1 a1", ""),
            ("a1 b1 c1", ""),
            ("a1 b1 b1", "b1"),
            ("a1 a1 b1 b1 c1", ""),
        ] {
            let crowded: String = crowded_nodes(&placed(nodes)).into_keys().collect();
            assert_eq!(crowded, expected, "{nodes}");
        }
    }

    #[test]
    fn an_observer_costs_no_quorum() {
        let mut seen = placed("a1 b1 c1 c1");
        for member in seen.members.values_mut() {
            let list = fixture::response_mut(member).config.as_mut().unwrap();
            list.servers.values_mut().last().unwrap().role = Role::Observer;
        }
        fixture::response_mut(seen.members.values_mut().last().unwrap()).mode = Mode::Observer;
        let ensemble = fixture::intent_mut(&mut seen);
        *ensemble = ensemble.scaled(3.try_into().unwrap(), 1);
        assert_eq!(survives(&seen), "1 more failure");
        assert!(crowded_nodes(&seen).is_empty());
    }
}
