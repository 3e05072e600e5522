//! Quorums with groups and weights (`QuorumHierarchical`). Without groups, each voter has one vote
//! and a majority decides.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fmt;

use crate::ensemble::ServerId;

/// The groups and weights of a hierarchical quorum. Empty for a simple majority quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Votes {
    /// `group.1=1:2:3`
    groups: BTreeMap<u64, BTreeSet<ServerId>>,
    /// `weight.1=10`. The default weight is 1.
    weights: BTreeMap<ServerId, u64>,
}

impl Votes {
    /// Adds a `group.NUMBER=VALUE` or `weight.NUMBER=VALUE` line. Returns `None` if it is
    /// malformed.
    pub(crate) fn parse_line(&mut self, kind: &str, number: &str, value: &str) -> Option<()> {
        if kind == "group" {
            let ids: Result<_, _> = value.split(':').map(|id| id.trim().parse()).collect();
            self.groups.insert(number.parse().ok()?, ids.ok()?);
        } else {
            let weight = value.parse().ok()?;
            self.weights.insert(number.parse().ok()?, weight);
        }
        Some(())
    }

    /// Whether each voter has one vote.
    pub(crate) fn is_simple_majority(&self) -> bool {
        self.groups.is_empty()
    }

    /// Returns how many of `servers` may fail in the worst case without loss of quorum, or `None`
    /// if they are not a quorum. A quorum needs more than half of the weight in more than half of
    /// the groups. Groups of weight zero do not count.
    pub(crate) fn survive(&self, servers: &BTreeSet<ServerId>) -> Option<usize> {
        let weight = |id: &ServerId| self.weights.get(id).copied().unwrap_or(1);
        let total = |group: &BTreeSet<ServerId>| group.iter().map(weight).sum::<u64>();
        let groups = self.groups.values().filter(|group| 0 < total(group));
        // The failures that cost the group its majority, heaviest server first.
        let needed = |group: &BTreeSet<ServerId>| {
            let mut weights: Vec<u64> = group.intersection(servers).map(weight).collect();
            weights.sort_unstable();
            let mut left: u64 = weights.iter().sum();
            let mut failures = 0;
            while total(group) / 2 < left {
                left -= weights.pop()?;
                failures += 1;
            }
            Some(failures).filter(|failures| 0 < *failures)
        };
        let half = groups.clone().count() / 2;
        let mut agreeing: Vec<usize> = groups.filter_map(needed).collect();
        agreeing.sort_unstable();
        let spare = agreeing
            .len()
            .checked_sub(half)
            .filter(|spare| 0 < *spare)?;
        Some(agreeing[..spare].iter().sum::<usize>() - 1)
    }
}

/// Uses ZooKeeper's own format.
impl fmt::Display for Votes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, group) in &self.groups {
            let ids: Vec<String> = group.iter().map(ToString::to_string).collect();
            writeln!(f, "group.{number}={}", ids.join(":"))?;
        }
        for (id, weight) in &self.weights {
            writeln!(f, "weight.{id}={weight}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn survive(lines: &[&str], servers: &[u8]) -> Option<usize> {
        let mut votes = Votes::default();
        for line in lines {
            let (key, value) = line.split_once('=').unwrap();
            let (kind, number) = key.split_once('.').unwrap();
            votes.parse_line(kind, number, value).unwrap();
        }
        votes.survive(&servers.iter().map(|id| ServerId::any(*id)).collect())
    }

    /// As in Altinity's manifests: server 1 is a quorum by itself, and there is none without it.
    #[test]
    fn one_server_has_more_votes_than_the_others_together() {
        let lines = ["group.1=1:2:3", "weight.1=10", "weight.2=1", "weight.3=1"];
        assert_eq!(survive(&lines, &[1, 2, 3]), Some(0));
        assert_eq!(survive(&lines, &[1]), Some(0));
        assert_eq!(survive(&lines, &[2, 3]), None);
    }

    /// Three groups of three tolerate the loss of one whole group and one server in each of the
    /// others.
    #[test]
    fn most_groups_decide() {
        let lines = ["group.1=1:2:3", "group.2=4:5:6", "group.3=7:8:9"];
        assert_eq!(survive(&lines, &[1, 2, 3, 4, 5, 6, 7, 8, 9]), Some(3));
        assert_eq!(survive(&lines, &[1, 2, 4, 5]), Some(0));
        assert_eq!(survive(&lines, &[1, 2, 4, 7, 8, 9]), Some(0));
        assert_eq!(survive(&lines, &[1, 2, 4, 7]), None);
        assert_eq!(survive(&lines, &[]), None);
    }

    #[test]
    fn a_group_without_weight_does_not_count() {
        let lines = ["group.1=1:2:3", "group.2=4", "weight.4=0"];
        assert_eq!(survive(&lines, &[1, 2, 3]), Some(1));
    }

    #[test]
    fn malformed_lines_are_rejected() {
        for (kind, number, value) in [
            ("group", "1", "a:b"),
            ("group", "x", "1"),
            ("weight", "1", "-1"),
        ] {
            assert_eq!(Votes::default().parse_line(kind, number, value), None);
        }
    }
}
