//! Determines which of the znodes to be restored or copied already exist.

use std::collections::HashMap;
use std::collections::HashSet;

use crate::cluster::server::access::ServerSession;
use crate::engine::client_session::announce_huge_list;
use crate::ensemble::znode_path::ZnodePath;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::ZnodeState;
use crate::zookeeper::snapshot::subtree_requests::children;
use crate::zookeeper::snapshot::znode::parent;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Selection;
use crate::zookeeper::walk::Walk;
use crate::zookeeper::walk::WalkedZnode;
use crate::zookeeper::znode_data::ZnodeData;

pub(crate) struct ExistingZnodes {
    /// The state of each desired znode, in their order.
    pub(crate) states: Vec<ZnodeState>,
    /// The first ephemeral znode that would be overwritten.
    pub(crate) ephemeral: Option<ZnodePath>,
    /// The first znode that may not be read. The states are then incomplete.
    pub(crate) refused: Option<ZnodePath>,
}

/// Limits a walk to the desired znodes. For most, it suffices that their parent lists them.
struct Desired<'a> {
    ui: &'a Ui,
    by_path: HashMap<&'a str, (usize, &'a DesiredZnode)>,
    parents: HashSet<&'a str>,
    with_acl: bool,
}

impl Selection for Desired<'_> {
    fn inspects(&self, znode: &WalkedZnode) -> bool {
        let path = znode.path.prefix();
        self.by_path.get(path).is_some_and(|(_, it)| {
            znode.depth == 0 || 0 < it.children || !it.is_ancestor || self.parents.contains(path)
        })
    }

    fn reads(&self, znode: &WalkedZnode, stat: &Stat) -> Reads {
        let path = znode.path.prefix();
        if self.parents.contains(path) {
            announce_huge_list(self.ui, &znode.path, stat);
        }
        let is_compared = self
            .by_path
            .get(path)
            .is_some_and(|(_, it)| !it.is_ancestor);
        Reads {
            children: self.parents.contains(path),
            data: is_compared,
            acl: is_compared && self.with_acl,
        }
    }
}

/// Receives each existing znode with its ACL, and the index of the desired one.
pub(crate) type Inspector<'a> = &'a mut dyn FnMut(usize, &WalkedZnode);

/// With an inspector, a znode that may not be read ends the scan only if its children are needed.
pub(crate) async fn scan(
    ui: &Ui,
    session: &mut ServerSession,
    wanted: &[DesiredZnode],
    mut inspect: Option<Inspector<'_>>,
) -> Result<ExistingZnodes, SessionError> {
    session.sync("/").await?;
    let desired = Desired {
        ui,
        by_path: wanted
            .iter()
            .enumerate()
            .map(|it| (it.1.path.as_str(), it))
            .collect(),
        parents: wanted.iter().filter_map(|it| parent(&it.path)).collect(),
        with_acl: inspect.is_some(),
    };
    let roots = wanted
        .iter()
        .filter(|it| parent(&it.path).is_none_or(|it| !desired.by_path.contains_key(it)));
    let mut walk = Walk::new(roots.map(|it| ZnodePath::from_server(&it.path)), &desired);
    let mut existing = ExistingZnodes {
        states: vec![ZnodeState::Missing; wanted.len()],
        ephemeral: None,
        refused: None,
    };
    let (mut progress, mut found) = (Progress::new(ui), 0_usize);
    while let Some(znode) = walk.next(session).await? {
        let Some(&(index, goal)) = desired.by_path.get(znode.path.prefix()) else {
            continue;
        };
        if let Some(inspect) = &mut inspect {
            inspect(index, &znode);
        }
        if znode.is_refused && (inspect.is_none() || desired.parents.contains(&*goal.path)) {
            existing.refused = Some(znode.path);
            break;
        }
        let stat = znode.stat.unwrap_or_default();
        existing.states[index] =
            if !goal.is_ancestor && znode.data.map(ZnodeData::Memory) != goal.data {
                if stat.session().is_some() {
                    existing.ephemeral.get_or_insert(znode.path);
                }
                ZnodeState::Differs(children(&stat), stat.version)
            } else {
                ZnodeState::Exists(children(&stat))
            };
        found += 1;
        progress.count("looked at", || {
            format!("{found} of {} znodes", wanted.len())
        });
    }
    Ok(existing)
}
