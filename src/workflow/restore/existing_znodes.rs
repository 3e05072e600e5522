//! Determines which of the znodes to be restored already exist. Lists children instead of querying
//! each znode, because round trips dominate over a port-forward.

use std::collections::HashMap;
use std::collections::HashSet;

use crate::cluster::server::access::ServerSession;
use crate::ui::Progress;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::ZnodeState;
use crate::zookeeper::snapshot::subtree_requests::children;

pub(super) struct ZnodeScanner<'a, 'b> {
    pub(super) session: &'a mut ServerSession,
    pub(super) progress: Progress<'b>,
    /// Whether to compare the data as well.
    pub(super) with_data: bool,
    /// The first ephemeral znode that would be overwritten.
    pub(super) ephemeral: Option<String>,
}

impl ZnodeScanner<'_, '_> {
    /// Returns the current state of each znode. Parents must precede their children in `wanted`.
    pub(super) async fn scan(
        &mut self,
        wanted: &[DesiredZnode],
    ) -> Result<Vec<ZnodeState>, SessionError> {
        self.session.sync("/").await?;
        let mut lists: HashMap<&str, HashSet<String>> = HashMap::new();
        let mut missing = HashSet::new();
        let mut all = Vec::new();
        for node in wanted {
            let (above, name) = node.path.rsplit_once('/').unwrap_or_default();
            let list = lists.get(above);
            let is_missing = list.is_some_and(|names| !names.contains(name));
            let existing = if is_missing || missing.contains(above) {
                ZnodeState::Missing
            } else {
                self.znode_state(node, list.is_none(), &mut lists).await?
            };
            if existing == ZnodeState::Missing {
                missing.insert(node.path.as_str());
            }
            all.push(existing);
            let state = || format!("{} of {} znodes", all.len(), wanted.len());
            self.progress.count("looked at", state);
        }
        Ok(all)
    }

    /// Reads one znode's state. Its child list is needed for its descendants and for its sequence
    /// counter.
    async fn znode_state<'n>(
        &mut self,
        node: &'n DesiredZnode,
        is_first: bool,
        lists: &mut HashMap<&'n str, HashSet<String>>,
    ) -> Result<ZnodeState, SessionError> {
        let mut had = 0;
        if is_first || 0 < node.children {
            let path = if node.path.is_empty() {
                "/"
            } else {
                &node.path
            };
            match self.session.get_children2(path).await {
                Ok((names, stat)) => {
                    lists.insert(&node.path, names.into_iter().collect());
                    had = children(&stat);
                }
                Err(SessionError::Server(Code::NoNode)) => return Ok(ZnodeState::Missing),
                Err(error) => return Err(error),
            }
        }
        if !self.with_data || node.is_ancestor {
            return Ok(ZnodeState::Exists(had));
        }
        let (data, stat) = self.session.get_data_or_null(&node.path).await?;
        if data == node.data {
            Ok(ZnodeState::Exists(had))
        } else {
            if stat.ephemeral_owner != 0 {
                self.ephemeral.get_or_insert_with(|| node.path.clone());
            }
            Ok(ZnodeState::Differs(had, stat.version))
        }
    }
}
