//! A model of disks and servers: replication, voting and leader election. It follows the rules of
//! ZooKeeper and the start script, and must stay independent of the planners.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::fake::ensemble::Behaviour;
use crate::fake::server::Server;
use crate::search::data::origin;
use crate::search::member_list::FIRST;
use crate::search::member_list::MemberList;
use crate::search::old_servers::with_pod_names;

/// The number of pod lists for which a server must have run before it participates.
const LOOKS: usize = 2;

/// No majority of the new voters is in sync with the leader.
const NO_QUORUM: i32 = -13;

/// The leader does not have `reconfigEnabled=true`.
const RECONFIG_DISABLED: i32 = -123;

/// The content of a claim.
#[derive(Clone, Debug, Default)]
pub(crate) struct Disk {
    /// The claim is terminating, and is deleted with its pod.
    pub(crate) going: bool,
    pub(crate) volume: Option<String>,
    /// The last write on it.
    pub(crate) last: u64,
    /// Whether nothing was ever written to it.
    pub(crate) empty: bool,
    /// The newest member list that was active on it.
    pub(crate) list: Option<MemberList>,
    /// The ensemble that it belongs to.
    pub(crate) owner: Option<String>,
    /// The swap that its data descends from, or 0. Servers do not know this: they go by `owner`.
    pub(crate) generation: u32,
    /// Data that waits beside the server's data for a swap: its UUID, and its last write.
    pub(crate) seed: Option<(String, u64)>,
}

/// A server in a pod.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Process {
    pub(crate) id: u8,
    pub(crate) pod: String,
    pub(crate) claim: String,
    /// It belongs to the source of an adoption.
    pub(crate) is_old: bool,
    /// It runs without `reconfigEnabled=true`.
    pub(crate) is_static: bool,
    /// Its `zoo.cfg` has the client port, so its line needs no client address.
    pub(crate) has_static_port: bool,
    /// The member list that it bootstraps with.
    pub(crate) founds: Option<MemberList>,
    /// It has read its disk, which requires the identity Secret.
    pub(crate) began: bool,
    /// It exited because its disk belongs to another ensemble.
    pub(crate) refused: bool,
    pub(crate) looks: usize,
    pub(crate) synced: bool,
}

/// All disks and servers, by the uids of claims and pods.
#[derive(Clone, Default)]
pub(crate) struct EnsembleModel {
    pub(crate) claims: BTreeMap<String, Disk>,
    /// The content of deleted claims, by the names of their volumes.
    pub(crate) released: BTreeMap<String, Disk>,
    pub(crate) servers: BTreeMap<String, Process>,
    /// The pods in the phase `Running` in which no server runs.
    pub(crate) down: BTreeSet<String>,
    leader: Option<String>,
    /// The list that was committed last.
    pub(crate) list: MemberList,
    /// The last write acknowledged to a client.
    pub(crate) acknowledged: u64,
    /// How often the data on a disk was swapped.
    pub(crate) swaps: u32,
    /// The newest generation that has had a leader.
    pub(crate) generation: u32,
    /// The UUIDs that have had a leader.
    owners: BTreeSet<String>,
    /// The generation and the origin of all data that has been served.
    pub(crate) served: BTreeSet<(u32, u64)>,
    /// Invariant violations.
    pub(crate) violations: BTreeSet<String>,
}

impl EnsembleModel {
    /// Advances time by one pod list request.
    pub(crate) fn tick(&mut self) {
        for server in self.servers.values_mut().filter(|server| server.began) {
            server.looks += 1;
        }
        self.settle();
    }

    pub(crate) fn has_leader(&self) -> bool {
        self.leader.is_some()
    }

    /// A client writes, if it can.
    pub(crate) fn write(&mut self) {
        if self.leader.is_none() {
            return;
        }
        self.acknowledged += 1;
        self.served
            .insert((self.generation, origin(self.acknowledged)));
        for server in self.servers.values().filter(|server| server.synced) {
            if let Some(disk) = self.claims.get_mut(&server.claim) {
                disk.last = self.acknowledged;
            }
        }
    }

    /// Elects a leader and syncs the followers, where possible.
    pub(crate) fn settle(&mut self) {
        let serves = |id: u8| self.running(|it| it.synced && it.id == id);
        let leads = |uid: &String| self.servers.get(uid).is_some_and(|it| it.synced);
        let holds = self.leader.as_ref().is_some_and(leads) && self.list.has_majority(serves);
        if !holds {
            self.leader = None;
            self.servers.values_mut().for_each(|it| it.synced = false);
            self.elect();
        }
        self.sync();
    }

    fn running(&self, is_so: impl Fn(&Process) -> bool) -> bool {
        self.servers.values().any(is_so)
    }

    /// Returns a server's last write and member list, if it may vote.
    fn vote(&self, server: &Process) -> Option<(u64, MemberList)> {
        let disk = self.claims.get(&server.claim)?;
        let list = match &disk.list {
            Some(list) => list,
            None => server.founds.as_ref()?,
        };
        let ready = server.began && !server.refused && LOOKS <= server.looks;
        (ready && list.votes(server.id)).then(|| (disk.last, list.clone()))
    }

    fn elect(&mut self) {
        let votes = self.servers.iter().filter_map(|(uid, server)| {
            let (newest, list) = self.vote(server)?;
            Some(((newest, list.version, server.id), uid.clone(), list))
        });
        let mut votes: Vec<_> = votes.collect();
        votes.sort_by_key(|(rank, _, _)| std::cmp::Reverse(*rank));
        let votes_too = |id: u8| votes.iter().any(|((_, _, other), _, _)| *other == id);
        let elected = votes
            .iter()
            .find(|(_, _, list)| list.has_majority(votes_too));
        if let Some(((newest, _, id), uid, list)) = elected.cloned() {
            self.leads(id, newest, &uid, list);
        }
    }

    /// Checks the data of a new leader against all earlier leaders. Only a backup may take acknowledged writes away.
    fn check_generation(&mut self, id: u8, uid: &str) {
        let disk = &self.claims[&self.servers[uid].claim];
        let has_new_uuid = self.owners.insert(disk.owner.clone().unwrap_or_default());
        if disk.generation < self.generation {
            self.violations.insert(format!(
                "second ensemble: server {id} leads with data that was replaced"
            ));
        } else if self.generation < disk.generation {
            self.generation = disk.generation;
            if !has_new_uuid {
                self.violations.insert(
                    "second ensemble: the new data has an old UUID, so servers accept old disks"
                        .to_owned(),
                );
            }
            let is_backup = 0 < disk.last && disk.last == origin(disk.last);
            if is_backup {
                self.acknowledged = disk.last;
            }
        }
    }

    fn leads(&mut self, id: u8, newest: u64, uid: &str, mut list: MemberList) {
        self.check_generation(id, uid);
        if newest < self.acknowledged || origin(newest) != origin(self.acknowledged) {
            let told = self.acknowledged;
            self.violations.insert(format!(
                "lost: server {id} leads with the writes up to {newest}: those up to {told} were acknowledged"
            ));
        }
        if list.version == 0 && !self.servers[uid].is_static {
            list.version = FIRST;
        }
        if list.version < self.list.version {
            self.violations.insert(format!(
                "lost: server {id} leads by list {:x}, and {:x} was committed",
                list.version, self.list.version
            ));
        }
        self.list = list;
        self.leader = Some(uid.to_owned());
        if let Some(server) = self.servers.get_mut(uid) {
            server.synced = true;
        }
    }

    /// Syncs the running servers from the leader.
    fn sync(&mut self) {
        let leader = self.leader.as_ref().and_then(|uid| self.servers.get(uid));
        let Some(from) = leader.and_then(|leader| self.claims.get(&leader.claim)) else {
            return;
        };
        let (last, generation) = (from.last, from.generation);
        let ready = |it: &Process| it.began && !it.refused && LOOKS <= it.looks;
        for server in self.servers.values_mut().filter(|it| ready(it)) {
            let Some(disk) = self.claims.get_mut(&server.claim) else {
                continue;
            };
            if !disk.empty && disk.generation != generation {
                let id = server.id;
                self.violations.insert(format!(
                    "second ensemble: server {id} runs with other data than the leader"
                ));
            }
            let line = self.list.lines.get(&server.id);
            if !server.has_static_port && line.is_some_and(|it| !it.has_client_address) {
                self.violations
                    .insert(format!("server {} has no client port", server.id));
            }
            server.synced = true;
            (disk.last, disk.empty, disk.generation) = (last, false, generation);
            disk.list = Some(self.list.clone());
        }
    }

    /// The server in a pod, by the pod's name.
    pub(crate) fn process(&self, pod: &str) -> Option<&Process> {
        self.servers.values().find(|server| server.pod == pod)
    }

    /// The member list that a server reports. The two sides of an adoption have their own names for static members.
    pub(crate) fn list_of(&self, server: &Process) -> String {
        if server.is_old && server.is_static {
            with_pod_names(self.list.clone()).text()
        } else {
            self.list.text()
        }
    }

    /// How the server in a pod would answer.
    pub(crate) fn server(&self, pod: &str) -> Option<Server> {
        let (uid, server) = self.servers.iter().find(|(_, it)| it.pod == pod)?;
        let voters = self.list.voters();
        let synced = |id: &u8| self.running(|it| it.synced && it.id == *id);
        let others = self.servers.values().filter(|it| it.synced);
        let outside = others.filter(|it| !self.list.lines.contains_key(&it.id));
        Some(Server {
            behaviour: if server.synced {
                Behaviour::Serves
            } else {
                Behaviour::Electing(9)
            },
            late: voters.iter().filter(|id| !synced(id)).count(),
            lines: Some(self.list_of(server)),
            observes: self.list.lines.get(&server.id).is_some_and(|it| !it.votes),
            outside: outside.count(),
            ..Server::new(
                self.leader.as_ref() == Some(uid),
                u8::try_from(voters.len()).unwrap(),
            )
        })
    }

    /// Applies a reconfiguration. Returns the new list or the error code, or `None` if the server
    /// is not serving.
    pub(crate) fn reconfigure(&mut self, pod: &str, change: &str) -> Option<Result<String, i32>> {
        self.process(pod).filter(|server| server.synced)?;
        if self.servers[self.leader.as_ref()?].is_static {
            return Some(Err(RECONFIG_DISABLED));
        }
        let list = match self.list.changed(change) {
            Ok(list) => list,
            Err(error) => return Some(Err(error)),
        };
        let synced = |id: u8| self.running(|it| it.synced && it.id == id);
        if !list.has_majority(synced) {
            return Some(Err(NO_QUORUM));
        }
        self.list = list;
        let leads = |uid: &String| self.list.votes(self.servers[uid].id);
        if !self.leader.as_ref().is_some_and(leads) {
            let mut voters = self.servers.iter();
            let next = voters.find(|(_, it)| it.synced && self.list.votes(it.id));
            self.leader = next.map(|(uid, _)| uid.clone());
        }
        self.sync();
        Some(Ok(self.list.text()))
    }

    /// A fingerprint of the state that probes can see.
    pub(crate) fn shape(&self) -> String {
        let servers = self.servers.iter();
        let seen: Vec<String> = servers
            .map(|(uid, it)| format!("{uid} {} {}", it.pod, it.synced))
            .collect();
        format!("{seen:?} {:?} {}", self.leader, self.list.text())
    }
}
