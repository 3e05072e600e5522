//! Finds the znodes that differ between two backups. Stores two hashes per znode, regardless of its
//! size.

use std::collections::BTreeMap;
use std::collections::HashMap;
use std::collections::HashSet;
use std::hash::DefaultHasher;
use std::hash::Hash;
use std::hash::Hasher as _;
use std::iter::successors;

use crate::backup::input_source::BackupSource;
use crate::backup::reader::Dataset;
use crate::backup::reader::Summary;
use crate::error::Error;
use crate::ui::Ui;
use crate::ui::terminal::escape;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::acl_repair::without_added;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StatPersisted;
use crate::zookeeper::snapshot::znode::parent;

/// The member list, which is ignored because a restored ensemble has its own.
const CONFIG_ZNODE: &str = "/zookeeper/config";

/// The znodes that were added (`+`) or removed (`-`), or whose data or ACL changed (`~`).
pub(crate) struct TreeDiff(BTreeMap<String, char>);

impl TreeDiff {
    /// Also returns the summaries of `before` and `after`.
    pub(crate) fn new(
        ui: &Ui,
        before: &BackupSource,
        after: &BackupSource,
    ) -> Result<(Self, [Summary; 2]), Error> {
        Self::ignoring(ui, before, after, &[])
    }

    /// Like `new`, but ignores these digest ids where a restore has added them.
    pub(crate) fn ignoring(
        ui: &Ui,
        before: &BackupSource,
        after: &BackupSource,
        substitutes: &[String],
    ) -> Result<(Self, [Summary; 2]), Error> {
        let old = Dataset::open(ui, before).map_err(|why| before.unreadable(why))?;
        let new = Dataset::open(ui, after).map_err(|why| after.unreadable(why))?;
        let mut now = HashMap::new();
        let of_after = hash_znodes(after, &new, substitutes, |path, _, has| {
            now.insert(hash_of(&path), has);
        })?;
        let mut differs = BTreeMap::new();
        let of_before = hash_znodes(before, &old, substitutes, |path, _, had| {
            match now.remove(&hash_of(&path)) {
                Some(has) if has == had => {}
                Some(_) => drop(differs.insert(path, '~')),
                None => drop(differs.insert(path, '-')),
            }
        })?;
        if !now.is_empty() {
            hash_znodes(after, &new, substitutes, |path, _, _| {
                if now.contains_key(&hash_of(&path)) {
                    differs.insert(path, '+');
                }
            })?;
        }
        Ok((Self(differs), [of_before, of_after]))
    }

    /// Compares two files from the same ensemble, and omits what the transactions between them can
    /// explain. An ACL has no zxid, so its change is always listed.
    pub(crate) fn without_later_writes(
        ui: &Ui,
        before: &BackupSource,
        after: &BackupSource,
    ) -> Result<Self, Error> {
        let (Self(mut differs), [Summary { zxid, .. }, _]) = Self::new(ui, before, after)?;
        let new = Dataset::open(ui, after).map_err(|why| after.unreadable(why))?;
        let mut changed_parents = HashSet::new();
        hash_znodes(after, &new, &[], |path, stat, _| {
            let written = match differs.get(&path) {
                Some('+') => stat.czxid,
                _ => stat.mzxid,
            };
            // Each server updates the usage of quotas by itself, without a zxid.
            if zxid < written
                || path.starts_with("/zookeeper/quota/") && path.ends_with("/zookeeper_stats")
            {
                differs.remove(&path);
            }
            if zxid < stat.pzxid {
                changed_parents.insert(path);
            }
        })?;
        let was_deleted = |path: &str| {
            let mut upwards = successors(Some(path), |it| parent(it));
            let remaining = upwards.find(|it| differs.get(*it) != Some(&'-'));
            remaining.is_some_and(|it| it != path && changed_parents.contains(it))
        };
        let unexplained = differs.iter().filter(|(path, _)| !was_deleted(path));
        Ok(Self(
            unexplained
                .map(|(path, sign)| (path.clone(), *sign))
                .collect(),
        ))
    }

    /// Whether a listed znode differs although its metadata shows no write between the two files.
    /// The files' own zxids cannot tell, because each copy opens a session.
    pub(crate) fn proves_divergence(
        &self,
        ui: &Ui,
        before: &BackupSource,
        after: &BackupSource,
    ) -> Result<bool, Error> {
        if !self.0.values().any(|it| *it == '~') {
            return Ok(false);
        }
        let (mut versions, mut common) = (HashMap::<String, Vec<(i64, i32)>>::new(), i64::MAX);
        for source in [before, after] {
            let dataset = Dataset::open(ui, source).map_err(|why| source.unreadable(why))?;
            let summary = hash_znodes(source, &dataset, &[], |path, stat, _| {
                if self.0.get(&path) == Some(&'~') {
                    versions
                        .entry(path)
                        .or_default()
                        .push((stat.mzxid, stat.aversion));
                }
            })?;
            common = common.min(summary.zxid);
        }
        Ok(versions.values().any(|it| match it[..] {
            [(old, old_acl), (new, new_acl)] => old.max(new) <= common && old_acl == new_acl,
            _ => false,
        }))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Prints one line for each znode.
    pub(crate) fn print(&self, ui: &Ui) -> Result<(), Error> {
        for (path, sign) in &self.0 {
            let path = if path.is_empty() { "/" } else { path };
            ui.data(&format!("{sign} {}\n", escape::name(path)))?;
        }
        Ok(())
    }
}

/// Calls `node` with each znode's path, its metadata and a hash of its data and ACL. Skips ephemeral znodes and
/// the member list.
fn hash_znodes(
    source: &BackupSource,
    dataset: &Dataset<'_>,
    substitutes: &[String],
    mut node: impl FnMut(String, &StatPersisted, u64),
) -> Result<Summary, Error> {
    let mut lists = HashMap::from([(-1, vec![Acl::world(Acl::ALL)])]);
    let summary = dataset.scan(|part| match part {
        Part::Acl(number, list) => drop(lists.insert(number, without_added(list, substitutes))),
        Part::Node(it) if it.stat.session().is_none() && it.path != CONFIG_ZNODE => {
            let has = hash_of(&(it.data, lists.get(&it.acl)));
            node(it.path, &it.stat, has);
        }
        _ => {}
    });
    summary.map_err(|why| source.unreadable(why))
}

fn hash_of(it: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    it.hash(&mut hasher);
    hasher.finish()
}
