//! Collects whom the ACLs of a tree admit, and where.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::collections::HashMap;

use crate::ensemble::znode_path::is_below;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::user_acls::admitted_user;
use crate::zookeeper::user_acls::revoked_user;

/// The number of subtrees that are recorded for one name.
pub(crate) const MAX_SUBTREES: usize = 5;

#[derive(Default)]
pub(crate) struct AclUsage {
    pub(crate) by_name: BTreeMap<String, NameUsage>,
    /// The names whose deletion left an entry.
    pub(crate) revoked: BTreeSet<String>,
    lists: HashMap<i64, Vec<Acl>>,
}

#[derive(Default)]
pub(crate) struct NameUsage {
    /// For each id, an entry and the first znode that has it.
    pub(crate) entries: BTreeMap<String, (Acl, String)>,
    /// The first topmost znodes that admit the name by password.
    pub(crate) subtrees: Vec<String>,
}

impl AclUsage {
    /// Adds a record of a snapshot. Ephemeral znodes do not count.
    pub(crate) fn add(&mut self, part: &Part) {
        match part {
            Part::Acl(id, acl) => drop(self.lists.insert(*id, acl.clone())),
            Part::Node(node) if node.stat.session().is_none() => {
                if let Some(acl) = self.lists.remove(&node.acl) {
                    self.add_znode(node.name(), &acl);
                    self.lists.insert(node.acl, acl);
                }
            }
            _ => {}
        }
    }

    /// Adds a znode after its parent.
    pub(crate) fn add_znode(&mut self, path: &str, acl: &[Acl]) {
        for entry in acl {
            self.revoked.extend(revoked_user(entry).map(str::to_owned));
            let Some(name) = admitted_user(entry) else {
                continue;
            };
            let NameUsage { entries, subtrees } = self.by_name.entry(name.to_owned()).or_default();
            if !entries.contains_key(&entry.id) {
                entries.insert(entry.id.clone(), (entry.clone(), path.to_owned()));
            }
            if entry.scheme == "digest"
                && path != "/"
                && subtrees.len() < MAX_SUBTREES
                && !subtrees.iter().any(|it| is_below(path, it))
            {
                subtrees.push(path.to_owned());
            }
        }
    }

    /// Returns the name, an entry and the first znode of each id.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (&str, &Acl, &str)> {
        self.by_name.iter().flat_map(|(name, usage)| {
            let entries = usage.entries.values();
            entries.map(move |(entry, path)| (name.as_str(), entry, path.as_str()))
        })
    }
}
