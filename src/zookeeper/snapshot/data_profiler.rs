//! Measures a tree's [`DataProfile`], znode by znode. It holds the estimates of the heap and the
//! snapshot size that a znode takes, and the list of built-in ACL schemes.

use std::collections::BTreeSet;
use std::collections::HashMap;

use crate::ensemble::data_profile::Application;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::data_profile::RestrictedZnodes;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::forecast::TreeSize;
use crate::ensemble::formatting::abridged;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// The ACL schemes that every server has (`ProviderRegistry`).
const BUILT_IN: [&str; 3] = ["world", "digest", "ip"];

/// The heap of a znode apart from its path and data: its `DataNode`, its stat, two strings, and an entry in two hash tables.
const HEAP_PER_ZNODE: u64 = 260;

/// A region of the G1 collector in heaps of up to 2 GiB.
const REGION: u64 = 1 << 20;

/// The bytes of a znode in a snapshot apart from its path and data.
const SNAPSHOT_PER_ZNODE: u64 = 76;

const MAX_APPLICATIONS: usize = 20;

#[derive(Default)]
pub(crate) struct Profiler {
    profile: DataProfile,
    /// For each ACL without a built-in writer: the writers' schemes, and one of the writers.
    restricted: HashMap<i64, (BTreeSet<String>, String)>,
    /// The parent of the last znode named `initialize` or `members`. A Patroni cluster has both.
    patroni_candidate: Option<String>,
}

impl Profiler {
    pub(crate) fn add(&mut self, part: &Part) {
        match part {
            Part::Acl(id, acl) => self.add_acl(*id, acl),
            Part::Node(node) if node.stat.session().is_none() => self.add_znode(node),
            _ => {}
        }
    }

    pub(crate) fn finish(self) -> DataProfile {
        let znodes = self.profile.znodes;
        let bytes = self.profile.snapshot_bytes - znodes * SNAPSHOT_PER_ZNODE;
        DataProfile {
            snapshot_time: Forecast::new(TreeSize { znodes, bytes }, &[]).snapshot,
            ..self.profile
        }
    }

    fn add_acl(&mut self, id: i64, acl: &[Acl]) {
        let writers: Vec<&Acl> = acl.iter().filter(|it| it.perms & !Acl::READ != 0).collect();
        if let Some(first) = writers.first()
            && !writers
                .iter()
                .any(|it| BUILT_IN.contains(&it.scheme.as_str()))
        {
            let schemes = writers.iter().map(|it| it.scheme.clone()).collect();
            // The id of a custom scheme may be a credential.
            let name = if ["sasl", "x509"].contains(&first.scheme.as_str()) {
                &first.id
            } else {
                "…"
            };
            self.restricted
                .insert(id, (schemes, abridged(&format!("{}:{name}", first.scheme))));
        }
    }

    fn add_znode(&mut self, node: &StoredZnode) {
        let profile = &mut self.profile;
        let (parent, name) = node.path.rsplit_once('/').unwrap_or_default();
        let data = node.size();
        let path = node.path.len() as u64;
        profile.znodes += 1;
        profile.ttl_znodes += u64::from(node.stat.has_ttl());
        profile.snapshot_bytes += SNAPSHOT_PER_ZNODE + path + data;
        profile.heap_bytes += HEAP_PER_ZNODE + path + name.len() as u64 + data;
        if REGION / 2 <= data {
            profile.heap_waste += REGION - data % REGION;
        }
        if profile.largest_znode.0 < data.max(path) {
            profile.largest_znode = (data.max(path), abridged(node.name()));
        }
        if let Some((schemes, identity)) = self.restricted.get(&node.acl) {
            let first = || RestrictedZnodes {
                znodes: 0,
                path: abridged(node.name()),
                identity: identity.clone(),
            };
            profile
                .restricted
                .entry(schemes.clone())
                .or_insert_with(first)
                .znodes += 1;
        }
        if profile.applications.len() < MAX_APPLICATIONS {
            self.recognise(parent, name);
        }
    }

    fn recognise(&mut self, parent: &str, name: &str) {
        let shown = |path: &str| abridged(if path.is_empty() { "/" } else { path });
        let application = match name {
            "controller_epoch" => Some(Application::Kafka(shown(parent))),
            "ids" | "topics" => parent
                .strip_suffix("/brokers")
                .map(shown)
                .map(Application::Kafka),
            "initialize" | "members" => {
                let previous = self.patroni_candidate.replace(parent.to_owned());
                previous
                    .filter(|it| it == parent)
                    .map(|it| Application::Patroni(shown(&it)))
            }
            _ => None,
        };
        let known = &mut self.profile.applications;
        known.extend(application.filter(|it| !known.contains(it)));
    }
}
