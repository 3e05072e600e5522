//! The observed Services, and the servers to which they route.
//! It also holds the time for which DNS may still deny that a recreated Service exists.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;
use crate::ensemble::security::QUORUM_PORTS;

/// The peer and election ports.
pub(crate) const PORTS: [i32; 2] = QUORUM_PORTS;

/// A Service and its backends.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Route {
    /// The servers whose pods the Service selects.
    pub(crate) servers: BTreeSet<ServerId>,
    /// The selector in kubectl syntax: `name=zookeeper-pod,server=1`.
    pub(crate) selector: String,
    /// The ports that target the same container port, by number or by its conventional name.
    pub(crate) ports: BTreeSet<i32>,
    /// Whether the Service routes only to ready pods. A server becomes ready only after its peers
    /// have reached it.
    pub(crate) needs_ready: bool,
    /// The creation time, in Unix seconds.
    pub(crate) created: Option<i64>,
}

/// Seconds for which DNS may still report a recreated Service as nonexistent.
const NEGATIVE_DNS_TTL_SECS: i64 = 60;

impl Observed {
    /// Returns the leader's peer Service if it was recreated and a server that started at `started`
    /// may have missed the new address. The start script resolves addresses only once.
    pub(crate) fn recreated_leader_service(&self, started: i64) -> Option<String> {
        let (Fact::Known(routes), (leader, _)) = (&self.routes, self.leader()?) else {
            return None;
        };
        let name = self.name.peer_service(leader.id);
        let created = routes.get(&name)?.created?;
        (leader.pod.as_ref()?.created? < created && started < created + NEGATIVE_DNS_TTL_SECS)
            .then_some(name)
    }

    /// Returns the voters that have a pod to which their peer Service does not route correctly.
    /// Empty if the Services are unknown.
    pub(crate) fn misrouted_voters(&self) -> BTreeSet<ServerId> {
        let (Fact::Known(routes), Some(list)) = (&self.routes, self.committed()) else {
            return BTreeSet::new();
        };
        let stands = |member: &Member| member.pod.as_ref().is_some_and(|pod| !pod.deleting);
        let leads = |id: ServerId| {
            let route = routes.get(&self.name.peer_service(id));
            route.is_some_and(|it| {
                it.servers.contains(&id) && it.has_quorum_ports() && !it.needs_ready
            })
        };
        let voters = list.voters().map(|(id, _)| id);
        let standing = voters.filter(|id| self.members.get(id).is_some_and(stands));
        standing.filter(|id| !leads(*id)).collect()
    }
}

impl Route {
    /// Whether the Service exposes the peer and election ports.
    pub(crate) fn has_quorum_ports(&self) -> bool {
        PORTS.iter().all(|port| self.ports.contains(port))
    }
}
