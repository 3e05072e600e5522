//! Finds the commands that spread servers over nodes and zones.
//!
//! No verb chooses a node, so this predicts the scheduler's choice from the anti-affinity. A move
//! counts only if every node that the scheduler may prefer is better than the current one.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::intent::placement::Placement;
use crate::ensemble::observed::room::Room;
use crate::ensemble::observed::room::ZONE;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::pods::ANTI_AFFINITY;
use crate::ensemble::settings::pods::TOPOLOGY_KEYS;
use crate::ensemble::suggestion::command;
use crate::health::failure_domains::Domain;
use crate::health::failure_domains::grouped;
use crate::health::failure_domains::has_majority_without;
use crate::health::failure_domains::voters;
use crate::health::finding::in_namespace;
use crate::health::rule::Case;

/// The fields of `--pod-template` whose effect on the scheduler is not predicted.
const UNPREDICTED_FIELDS: [&str; 6] = [
    "/spec/affinity/nodeAffinity/preferredDuringSchedulingIgnoredDuringExecution",
    "/spec/affinity/podAffinity",
    "/spec/affinity/podAntiAffinity",
    "/spec/runtimeClassName",
    "/spec/schedulerName",
    "/spec/topologySpreadConstraints",
];

/// Adds the command that spreads the servers of a case, if the cluster has room for that.
pub(super) fn with_advice(mut case: Case, domain: Domain, seen: &Observed) -> Case {
    match seen.room.as_ref() {
        Some(Err(why)) => {
            case.what = format!(
                "{}; whether they can be spread is unknown: {why}",
                case.what
            );
        }
        Some(Ok(room)) => {
            let plan =
                first_plan(seen, room).filter(|it| it.domain == domain && it.crowd == case.servers);
            if let Some(plan) = plan {
                if !plan.replaced.is_empty() {
                    case.what += "; a disk cannot move with its server, so `replace` deletes it and copies the data from the others";
                }
                case.fix = Some(plan.command());
            }
        }
        None => {}
    }
    case
}

/// Whether `restart`, `replace` and `update` would keep the quorum and do nothing but move servers.
pub(crate) fn can_move_servers(seen: &Observed) -> bool {
    let is_steady = |it: &Member| {
        !it.has_outdated_pod()
            && it.pod.as_ref().is_some_and(|pod| !pod.deleting)
            && it.claim.as_ref().is_none_or(|it| it.marked && it.lasts())
    };
    let is_changing = seen.updating || seen.change.is_some() || seen.is_scaling();
    seen.ensemble().is_some_and(is_predictable)
        && !is_changing
        && seen.foreign.is_empty()
        && seen.missing_rights.iter().all(|it| it.is("list", "events"))
        && seen
            .leader()
            .is_some_and(|(_, it)| Some(2) <= it.voting_followers())
        && seen.unconverged_members().is_empty()
        && seen.members.values().all(is_steady)
}

/// A spread constraint also counts the zones that have no room, so a moved server may stay Pending.
fn is_predictable(ensemble: &Ensemble) -> bool {
    let template = serde_json::to_value(&ensemble.pod_template).unwrap_or_default();
    ensemble.placement.topology_spread.is_none()
        && UNPREDICTED_FIELDS
            .iter()
            .all(|it| template.pointer(it).is_none())
}

/// Plans for the most urgent group that can be spread. Only one gets a command, because the
/// commands of two could count on the same room or delete the same disk.
fn first_plan<'a>(seen: &'a Observed, room: &'a Room) -> Option<Plan<'a>> {
    let ensemble = seen.ensemble().filter(|_| can_move_servers(seen))?;
    let urgency = [
        (Domain::Node, true),
        (Domain::Zone, true),
        (Domain::Node, false),
    ];
    urgency.into_iter().find_map(|(domain, ends_quorum)| {
        let mut crowds = domain.servers(seen);
        crowds.retain(|_, it| 1 < it.len() && has_majority_without(seen, it) != ends_quorum);
        crowds.into_values().find_map(|crowd| {
            let start = Plan {
                seen,
                room,
                domain,
                crowd,
                ends_quorum,
                placement: ensemble.placement.clone(),
                flags: SettingChange::default(),
                nodes: seen
                    .members
                    .values()
                    .filter_map(|it| Some((it.id, it.node()?)))
                    .collect(),
                restarted: Vec::new(),
                replaced: Vec::new(),
            };
            start.cheapest()
        })
    })
}

/// Some moves, and the state that they lead to.
#[derive(Clone)]
struct Plan<'a> {
    seen: &'a Observed,
    room: &'a Room,
    domain: Domain,
    /// The servers that share a domain.
    crowd: Vec<ServerId>,
    /// Whether their loss ends the quorum.
    ends_quorum: bool,
    placement: Placement,
    /// The flags of `update` that set this placement.
    flags: SettingChange,
    nodes: BTreeMap<ServerId, &'a str>,
    restarted: Vec<ServerId>,
    replaced: Vec<ServerId>,
}

impl<'a> Plan<'a> {
    /// A disk is deleted only to protect the quorum, and only if restarts do not suffice.
    fn cheapest(self) -> Option<Self> {
        let starts = [self.clone(), self.clone().with_anti_affinity()];
        let complete = |may_replace| {
            starts
                .iter()
                .find_map(|it| it.completed_for_any_tie(may_replace))
        };
        complete(false).or_else(|| complete(self.ends_quorum))
    }

    fn with_anti_affinity(mut self) -> Self {
        let Placement {
            anti_affinity,
            topology_keys: keys,
            ..
        } = &mut self.placement;
        if *anti_affinity == AntiAffinity::None {
            *anti_affinity = AntiAffinity::Preferred;
            self.flags = ANTI_AFFINITY.set("preferred");
        }
        let mut missing = Placement::default().topology_keys;
        missing.retain(|it| !keys.contains(it));
        if !missing.is_empty() {
            keys.extend(missing);
            self.flags = self.flags.and(TOPOLOGY_KEYS.set_list(keys));
        }
        self
    }

    /// The scheduler breaks ties at random, so the same command must work whichever zone wins them.
    fn completed_for_any_tie(&self, may_replace: bool) -> Option<Self> {
        let zones: BTreeSet<_> = self.room.keys().map(|it| self.label(it, ZONE)).collect();
        let mut plans = zones.into_iter().map(|it| self.completed(may_replace, it));
        let first = plans.next()??;
        plans
            .all(|it| it.is_some_and(|it| it.command() == first.command()))
            .then_some(first)
    }

    /// Moves servers until none can improve its place, or until deleting another disk is needless.
    fn completed(&self, may_replace: bool, winning_zone: Option<&str>) -> Option<Self> {
        let leader = self.seen.leader().map(|(it, _)| it.id);
        let voters = voters(self.seen);
        let mut order = self.crowd.clone();
        order.retain(|it| !self.ends_quorum || voters.contains(it));
        order.sort_by_key(|it| (Some(*it) == leader, voters.contains(it)));
        let mut plan = self.clone();
        for id in &order {
            if let Some(node) = plan.destination(*id, false, winning_zone) {
                plan.nodes.insert(*id, node);
                plan.restarted.push(*id);
            }
        }
        order.retain(|it| may_replace && !plan.restarted.contains(it));
        for id in order {
            if let Some(node) = plan
                .destination(id, true, winning_zone)
                .filter(|_| !plan.survives(self.domain))
            {
                plan.nodes.insert(id, node);
                plan.replaced.push(id);
            }
        }
        let is_safe = |it| plan.survives(it) || it != self.domain && !self.survives(it);
        (plan.nodes != self.nodes && is_safe(Domain::Node) && is_safe(Domain::Zone)).then_some(plan)
    }

    /// Predicts the node of a server's next pod, if it will have fewer neighbours there.
    fn destination(
        &self,
        id: ServerId,
        has_new_disk: bool,
        winning_zone: Option<&str>,
    ) -> Option<&'a str> {
        let current = *self.nodes.get(&id)?;
        let vacant = self.room.iter().filter(|(name, node)| {
            let arrived = |ids: &[ServerId]| {
                ids.iter()
                    .filter(|it| self.nodes.get(it) == Some(&name.as_str()))
                    .count()
            };
            let has_disk = if has_new_disk {
                arrived(&self.replaced) < node.new_disks
            } else {
                !node.unreachable_disks.contains(&id)
            };
            has_disk && arrived(&self.restarted) + arrived(&self.replaced) < node.pods
        });
        let mut nodes: Vec<&str> = vacant
            .map(|(name, _)| name.as_str())
            .chain([current])
            .collect();
        nodes.retain(|it| self.is_allowed(id, it));
        let lowest = nodes.iter().map(|it| self.penalty(id, it)).min()?;
        nodes.retain(|it| self.penalty(id, it) == lowest);
        nodes.sort_by_key(|it| self.label(it, ZONE) != winning_zone);
        let neighbours = |node| {
            self.others(id)
                .filter(|it| self.place(self.domain, it) == self.place(self.domain, node))
                .count()
        };
        let is_better = |node| {
            self.place(self.domain, node).is_some() && neighbours(node) < neighbours(current)
        };
        nodes
            .first()
            .copied()
            .filter(|_| nodes.iter().copied().all(is_better))
    }

    /// Whether required anti-affinity allows a server on a node.
    fn is_allowed(&self, id: ServerId, node: &str) -> bool {
        let key = self.placement.topology_keys.first();
        key.filter(|_| self.placement.anti_affinity == AntiAffinity::Required)
            .is_none_or(|key| self.sharing(id, node, key).unwrap_or(0) == 0)
    }

    /// The first topology key has twice the weight of the others (`manifest::scheduling`).
    fn penalty(&self, id: ServerId, node: &str) -> usize {
        if self.placement.anti_affinity == AntiAffinity::None {
            return 0;
        }
        let keys = &self.placement.topology_keys;
        keys.iter()
            .chain(keys.first())
            .filter_map(|key| self.sharing(id, node, key))
            .sum()
    }

    /// Counts the other servers whose nodes have this node's value of a label.
    fn sharing(&self, id: ServerId, node: &str, key: &str) -> Option<usize> {
        let value = self.label(node, key)?;
        Some(
            self.others(id)
                .filter(|it| self.label(it, key) == Some(value))
                .count(),
        )
    }

    fn others(&self, id: ServerId) -> impl Iterator<Item = &'a str> {
        self.nodes
            .iter()
            .filter(move |(it, _)| **it != id)
            .map(|(_, node)| *node)
    }

    fn label(&self, node: &str, key: &str) -> Option<&'a str> {
        self.room.get(node)?.labels.get(key).map(String::as_str)
    }

    fn place(&self, domain: Domain, node: &'a str) -> Option<&'a str> {
        match domain {
            Domain::Node => Some(node),
            Domain::Zone => self.label(node, ZONE),
        }
    }

    fn survives(&self, domain: Domain) -> bool {
        let places = self
            .nodes
            .iter()
            .filter_map(|(id, node)| Some((*id, self.place(domain, node)?)));
        grouped(places)
            .values()
            .all(|it| has_majority_without(self.seen, it))
    }

    /// An update restarts every server, so it takes the place of `restart`.
    fn command(&self) -> String {
        let (seen, name) = (self.seen, &self.seen.name);
        let first = if self.flags.is_empty() {
            let restart = command!("kubectl zk restart {}", name).flag("--id", &self.restarted);
            (!self.restarted.is_empty()).then_some(restart)
        } else {
            Some(seen.cure(&self.flags))
        };
        let replace = |id: &ServerId| command!("kubectl zk replace {} --id {}", name, id);
        let steps = first.into_iter().chain(self.replaced.iter().map(replace));
        steps
            .map(|it| in_namespace(seen, &it))
            .collect::<Vec<_>>()
            .join(" && ")
    }
}

#[cfg(test)]
mod tests;
