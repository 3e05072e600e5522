//! Services, and whom they lead to. Must not know what is to be done about one that leads elsewhere.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;

/// The ports of a line of the member list: followers connect to the leader, and servers elect one.
pub const PORTS: [i32; 2] = [2888, 3888];

/// A Service, and whom it leads to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Route {
    /// The servers whose pods it selects.
    pub servers: BTreeSet<ServerId>,
    /// Its selector, as kubectl writes it: `name=zookeeper-pod,server=1`.
    pub selector: String,
    /// Its ports, as numbers, that lead to the container's port of the same number, or of the convention's name for it.
    pub ports: BTreeSet<i32>,
    /// Whether it leads to ready pods only: a server is ready only once the others have found it.
    pub needs_ready: bool,
    /// When it was made, in seconds since 1970.
    pub created: Option<i64>,
}

/// For how many seconds DNS may deny a Service that was made again.
const DENIED: i64 = 60;

impl Observed {
    /// The leader's Service, if it was made again, and a server that started at this time may have missed it: the start script
    /// looks addresses up once.
    pub(crate) fn missed_service(&self, started: i64) -> Option<String> {
        let (Fact::Known(routes), (leader, _)) = (&self.routes, self.leader()?) else {
            return None;
        };
        let name = self.name.peer_service(leader.id);
        let created = routes.get(&name)?.created?;
        (leader.pod.as_ref()?.created? < created && started < created + DENIED).then_some(name)
    }

    /// The voters with a pod to which their own Services, by which the others find them, do not lead. None where Services
    /// cannot be seen.
    pub(crate) fn misled(&self) -> BTreeSet<ServerId> {
        let (Fact::Known(routes), Some(list)) = (&self.routes, self.committed()) else {
            return BTreeSet::new();
        };
        let stands = |member: &Member| member.pod.as_ref().is_some_and(|pod| !pod.deleting);
        let leads = |id: ServerId| {
            let route = routes.get(&self.name.peer_service(id));
            route.is_some_and(|it| it.servers.contains(&id) && it.has_ports() && !it.needs_ready)
        };
        let voters = list.voters().map(|(id, _)| id);
        let standing = voters.filter(|id| self.members.get(id).is_some_and(stands));
        standing.filter(|id| !leads(*id)).collect()
    }
}

impl Route {
    /// Whether it has the ports by which the other servers connect.
    pub(crate) fn has_ports(&self) -> bool {
        PORTS.iter().all(|port| self.ports.contains(port))
    }
}
