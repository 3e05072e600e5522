//! Groups probed third-party pods into ensembles.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::cluster::observe::assemble::join_one;
use crate::cluster::observe::lists::Lists;
use crate::cluster::observe::others::kept::Sets;
use crate::cluster::observe::others::lists::count;
use crate::cluster::observe::others::lists::is_same;
use crate::cluster::observe::others::lists::level;
use crate::cluster::observe::others::maker::how;
use crate::cluster::observe::others::maker::maker;
use crate::cluster::observe::others::pods::Asked;
use crate::cluster::observe::others::pods::Pods;
use crate::cluster::observe::others::pods::may_be_in;
use crate::cluster::observe::others::pods::pod_of;
use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Maker;
use crate::ensemble::observed::Probe;

/// Servers that belong together.
#[derive(Clone, Debug)]
pub(super) struct Group {
    namespace: String,
    maker: Maker,
    created: Option<i64>,
    pods: Vec<Pods>,
}

impl Group {
    /// Groups pods by name prefix.
    pub(super) fn all(asked: Vec<Asked>, sets: &Sets) -> Vec<Self> {
        let mut groups = BTreeMap::<(String, String), BTreeMap<usize, Asked>>::new();
        let standalone = asked.iter().filter(|it| is_standalone(it));
        let standalone: BTreeSet<(String, String)> = standalone.filter_map(owner).collect();
        // An unresponsive replica is assumed to be standalone if another one of its Deployment is.
        let is_replica = |it: &Asked| {
            let is_alike = || owner(it).is_some_and(|key| standalone.contains(&key));
            replica_of(it).is_some() && (is_standalone(it) || it.answer().is_none() && is_alike())
        };
        let (mut replicas, rest): (Vec<_>, Vec<_>) = asked.into_iter().partition(is_replica);
        for asked in rest {
            let about = &asked.pod.about;
            let (name, number) = numbered(&about.name);
            let key = (about.namespace.clone(), name.to_owned());
            groups.entry(key).or_default().insert(number, asked);
        }
        replicas.sort_by(|a, b| a.pod.about.name.cmp(&b.pod.about.name));
        for asked in replicas {
            let name = replica_of(&asked).unwrap_or_default().to_owned();
            let group = groups
                .entry((asked.pod.about.namespace.clone(), name))
                .or_default();
            group.insert(group.keys().last().map_or(0, |last| last + 1), asked);
        }
        // Include StatefulSets whose pods could not be created.
        for (key, _) in sets.iter().filter(|(_, set)| set.fact.is_named) {
            groups.entry(key.clone()).or_default();
        }
        let group = |(key, servers)| Self::of(key, servers, sets);
        groups.into_iter().map(group).collect()
    }

    fn of(key: (String, String), servers: BTreeMap<usize, Asked>, sets: &Sets) -> Self {
        let set = sets.get(&key);
        let first = servers.values().next().map(|asked| &asked.pod);
        let mut labels = set.map(|set| set.fact.labels.clone()).unwrap_or_default();
        labels.extend(first.map(|pod| pod.fact.labels.clone()).unwrap_or_default());
        let owner = match set {
            Some(set) => set.fact.owner.as_deref(),
            None => first
                .and_then(|pod| pod.fact.facts.owner.as_deref())
                .filter(|it| !it.starts_with("deployment/") && !it.starts_with("statefulset/")),
        };
        let made = servers.values().filter_map(|it| it.pod.about.created);
        let first = set.map_or(0, |set| set.fact.first);
        let replicas = set.map_or(0, |set| set.fact.replicas);
        let (namespace, name) = key;
        Self {
            maker: Maker {
                name: maker(&labels, owner),
                how: how(&labels, owner),
                ..Maker::default()
            },
            created: set.and_then(|set| set.about.created).or(made.min()),
            namespace: namespace.clone(),
            pods: vec![Pods {
                namespace,
                name,
                wanted: first..first + replicas,
                rolls: set.is_some_and(|set| set.fact.rolls),
                servers,
            }],
        }
    }

    fn asked(&self) -> impl Iterator<Item = &Asked> {
        self.pods.iter().flat_map(|pods| pods.servers.values())
    }

    /// Whether a member list of this group names a pod of `other`, or both groups have the same
    /// list.
    fn names(&self, other: &Self) -> bool {
        let lists = self.asked().filter_map(Asked::list);
        let lines = lists.flat_map(|list| list.servers.values());
        let mut hosts = lines
            .filter(|it| may_be_in(it, &self.namespace))
            .map(pod_of);
        let is_it = |host: &str, it: &Pods| numbered(host).0 == it.name || host == it.name;
        let is_there = |host: &str| other.pods.iter().any(|it| is_it(host, it));
        self.namespace == other.namespace && (hosts.any(is_there) || self.shares_list(other))
    }

    /// Needed because a member list may name IPs or Services instead of pods.
    fn shares_list(&self, other: &Self) -> bool {
        let [ours, theirs] = [self, other].map(|it| it.asked().find_map(Asked::list));
        ours.zip(theirs)
            .is_some_and(|(ours, theirs)| is_same(ours, theirs))
    }

    /// Whether both groups are one ensemble. Groups that share a server id are separate, whatever
    /// their member lists name.
    fn belongs_to(&self, other: &Self) -> bool {
        if !self.names(other) && !other.names(self) {
            return false;
        }
        let lists = self.asked().chain(other.asked()).filter_map(Asked::list);
        let lists: Vec<Membership> = lists.cloned().collect();
        let ids = |group: &Self| -> BTreeSet<ServerId> {
            let ids = group.pods.iter().map(|pods| pods.ids(&lists));
            ids.flat_map(BTreeMap::into_values).collect()
        };
        ids(self).is_disjoint(&ids(other))
    }

    fn take(&mut self, other: Self) {
        self.pods.extend(other.pods);
        self.created = self.created.min(other.created);
    }
}

/// Returns a pod's Deployment, if another pod already represents that Deployment. No member list
/// connects standalone replicas, but their clients treat them as one ensemble.
fn replica_of(asked: &Asked) -> Option<&str> {
    let owner = asked.pod.fact.facts.owner.as_ref()?;
    let is_further = asked.pod.about.name == asked.pod.fact.facts.name;
    owner.strip_prefix("deployment/").filter(|_| is_further)
}

/// The namespace and the owner of a pod.
fn owner(asked: &Asked) -> Option<(String, String)> {
    let owner = asked.pod.fact.facts.owner.clone()?;
    Some((asked.pod.about.namespace.clone(), owner))
}

fn is_standalone(asked: &Asked) -> bool {
    asked.answer().is_some_and(|it| it.mode == Mode::Standalone)
}

/// Merges the groups into ensembles, and drops those that are not ZooKeeper.
pub(super) fn ensembles(groups: Vec<Group>) -> Vec<Observed> {
    let is_zookeeper = |group: &Group| {
        let is_to_be = group.pods.iter().any(|pods| !pods.wanted.is_empty());
        let mut asked = group.asked().peekable();
        asked.peek().is_none() && is_to_be || asked.any(Asked::is_zookeeper)
    };
    let whole = joined(groups).into_iter().filter(is_zookeeper);
    whole.map(observed).collect()
}

/// Merges groups transitively: two may be connected only through a third.
fn joined(mut groups: Vec<Group>) -> Vec<Group> {
    let mut at = 0;
    while let Some(group) = groups.get(at) {
        let mut others = groups[at + 1..].iter();
        match others.position(|other| group.belongs_to(other)) {
            Some(next) => {
                let other = groups.remove(at + 1 + next);
                groups[at].take(other);
            }
            None => at += 1,
        }
    }
    groups
}

/// Splits a pod name into prefix and ordinal: `zk-2` gives `zk` and 2. A number above 255, the
/// highest server id, is part of the name.
pub(super) fn numbered(pod: &str) -> (&str, usize) {
    let parts = pod.rsplit_once('-');
    let numbered = parts.and_then(|(name, number)| Some((name, number.parse::<u8>().ok()?)));
    numbered.map_or((pod, 0), |(name, number)| (name, number.into()))
}

fn observed(group: Group) -> Observed {
    let name = group.pods.first().map_or("", |pods| pods.name.as_str());
    let (listed, probes) = (Lists::default(), BTreeMap::new());
    let name = EnsembleName::of_another(name);
    let mut seen = join_one(&listed, &group.namespace, name, &probes);
    seen.created = group.created;
    let lists = group.asked().filter_map(Asked::list).cloned();
    let lists: Vec<Membership> = lists.collect();
    let mut maker = group.maker;
    for mut pods in group.pods {
        let ids = pods.ids(&lists);
        pods.describe(&ids, &lists, &mut maker);
        for (number, id) in ids {
            match pods.servers.remove(&number) {
                Some(asked) => add(&mut seen, id, asked),
                None => drop(maker.without_pods.insert(id)),
            }
        }
    }
    let listed = lists.iter().flat_map(|list| list.servers.keys());
    for id in listed.chain(&maker.without_pods) {
        seen.members.entry(*id).or_insert_with(|| Member::new(*id));
    }
    seen.maker = Some(maker);
    if lists.is_empty() {
        count(&mut seen);
    } else {
        level(&mut seen);
    }
    seen
}

fn add(seen: &mut Observed, id: ServerId, Asked { pod, probe }: Asked) {
    if let Probe::Forbidden(right) = &probe
        && !seen.missing_rights.contains(right)
    {
        seen.missing_rights.push(right.clone());
    }
    let member = seen.members.entry(id);
    member.or_insert(Member {
        pod: Some(pod.fact.facts),
        probe,
        ..Member::new(id)
    });
}

#[cfg(test)]
mod tests;
