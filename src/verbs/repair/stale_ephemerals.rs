//! Finds and lists, for `repair --data`, the stale ephemeral znodes that a server has kept after
//! their session ended.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::collections::HashSet;

use crate::archive::tree_diff::Tree;
use crate::ensemble::ServerId;
use crate::error::Error;
use crate::ui::Ui;
use crate::ui::terminal::escape;
use crate::zookeeper::snapshot::tree_records::Part;

/// The stale ephemeral znodes in the saved trees of an ensemble.
#[derive(Default)]
pub(super) struct StaleEphemerals {
    /// The transaction of the leader's tree, and the sessions that were open then.
    leader: Option<(i64, HashSet<i64>)>,
    /// The path and the owner of each znode.
    by_server: BTreeMap<ServerId, BTreeSet<(String, i64)>>,
}

impl StaleEphemerals {
    /// Adds a saved tree. The leader's must be the first, because the leader ends sessions.
    pub(super) fn add(&mut self, id: ServerId, (source, dataset): Tree<'_>) -> Result<(), Error> {
        let (mut sessions, mut ephemerals) = (HashSet::new(), Vec::new());
        let summary = dataset.scan(|part| match part {
            Part::Session(session, _) => drop(sessions.insert(session)),
            Part::Node(it) => {
                ephemerals.extend(
                    it.stat
                        .session()
                        .map(|owner| (it.stat.czxid, it.path, owner)),
                );
            }
            Part::Acl(..) | Part::End => {}
        });
        let summary = summary.map_err(|why| source.unreadable(why))?;
        let (zxid, open) = &*self.leader.get_or_insert((summary.zxid, sessions));
        ephemerals.retain(|(created, _, owner)| created <= zxid && !open.contains(owner));
        let stale = ephemerals.into_iter().map(|(_, path, owner)| (path, owner));
        self.by_server.insert(id, stale.collect());
        Ok(())
    }

    pub(super) fn differ(&self, one: ServerId, other: ServerId) -> bool {
        self.by_server.get(&one) != self.by_server.get(&other)
    }

    /// Whether a tree lacks this znode. One that all have, such as a TTL znode of ZooKeeper 3.5.3, is
    /// no difference.
    fn is_difference(&self, znode: &(String, i64)) -> bool {
        self.by_server
            .values()
            .any(|znodes| !znodes.contains(znode))
    }

    /// Returns the servers that have any.
    pub(super) fn servers(&self) -> Vec<ServerId> {
        let affected = self
            .by_server
            .iter()
            .filter(|(_, znodes)| znodes.iter().any(|it| self.is_difference(it)));
        affected.map(|(id, _)| *id).collect()
    }

    pub(super) fn print(&self, ui: &Ui) -> Result<(), Error> {
        for (id, znodes) in &self.by_server {
            for (path, owner) in znodes.iter().filter(|it| self.is_difference(it)) {
                let path = escape::name(path);
                ui.data(&format!(
                    "server {id} still has the ephemeral znode {path} of session {owner:#x}, \
                     which has ended\n"
                ))?;
            }
        }
        Ok(())
    }
}
