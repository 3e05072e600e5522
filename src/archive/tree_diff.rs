//! Finds the znodes that differ in two backups, for `backup diff` and `repair`, and prints them
//! with marks for added, removed and changed. Stores two hashes per znode, regardless of its size.

use std::collections::BTreeMap;
use std::collections::HashMap;
use std::collections::HashSet;
use std::hash::DefaultHasher;
use std::hash::Hash;
use std::hash::Hasher as _;
use std::iter::successors;

use crate::archive::input_source::BackupSource;
use crate::archive::reader::Dataset;
use crate::archive::reader::Summary;
use crate::error::Error;
use crate::ui::Ui;
use crate::ui::terminal::escape;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::acl_repair::without_added;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StatPersisted;
use crate::zookeeper::snapshot::znode::parent;
use crate::zookeeper::system_acl;

/// The member list, which is ignored because a restored ensemble has its own.
const CONFIG_ZNODE: &str = "/zookeeper/config";

/// The znodes that were added (`+`) or removed (`-`), or whose data or ACL changed (`~`).
pub(crate) struct TreeDiff(BTreeMap<String, char>);

/// An opened tree, and the source that its errors name.
pub(crate) type Tree<'a> = (&'a BackupSource, &'a Dataset<'a>);

impl TreeDiff {
    /// Ignores the digest ids in `substitutes` where a restore has added them. Also returns the
    /// summaries of `before` and `after`.
    pub(crate) fn new(
        ui: &Ui,
        before: &BackupSource,
        after: &BackupSource,
        substitutes: &[String],
    ) -> Result<(Self, [Summary; 2]), Error> {
        let old = Dataset::open(ui, before).map_err(|why| before.unreadable(why))?;
        let new = Dataset::open(ui, after).map_err(|why| after.unreadable(why))?;
        Self::compare((before, &old), (after, &new), substitutes, |_, _, _, _| {
            false
        })
    }

    /// Calls `is_ignored` for each znode of `after`, with the zxid of `before` and whether the znode
    /// is new. Reads each tree once, and `before` again if znodes were removed.
    fn compare(
        before: Tree<'_>,
        after: Tree<'_>,
        substitutes: &[String],
        mut is_ignored: impl FnMut(i64, &str, &StatPersisted, bool) -> bool,
    ) -> Result<(Self, [Summary; 2]), Error> {
        let mut earlier = HashMap::new();
        let of_before = hash_znodes(before, substitutes, |path, _, had| {
            earlier.insert(hash_of(&path), had);
        })?;
        let mut differs = BTreeMap::new();
        let of_after = hash_znodes(after, substitutes, |path, stat, has| {
            let had = earlier.remove(&hash_of(&path));
            if !is_ignored(of_before.zxid, &path, stat, had.is_none()) && had != Some(has) {
                differs.insert(path, had.map_or('+', |_| '~'));
            }
        })?;
        if !earlier.is_empty() {
            hash_znodes(before, substitutes, |path, _, _| {
                if earlier.contains_key(&hash_of(&path)) {
                    differs.insert(path, '-');
                }
            })?;
        }
        Ok((Self(differs), [of_before, of_after]))
    }

    /// Compares two trees of the same ensemble, and omits what the transactions between them can
    /// explain. An ACL has no zxid, so its change is always listed.
    pub(crate) fn without_later_writes(before: Tree<'_>, after: Tree<'_>) -> Result<Self, Error> {
        let mut changed_parents = HashSet::new();
        let (Self(differs), _) = Self::compare(before, after, &[], |zxid, path, stat, is_new| {
            if zxid < stat.pzxid {
                changed_parents.insert(path.to_owned());
            }
            let written = if is_new { stat.czxid } else { stat.mzxid };
            // Each server updates the usage of quotas by itself, without a zxid.
            zxid < written
                || path.starts_with("/zookeeper/quota/") && path.ends_with("/zookeeper_stats")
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
        before: Tree<'_>,
        after: Tree<'_>,
    ) -> Result<bool, Error> {
        if !self.0.values().any(|it| *it == '~') {
            return Ok(false);
        }
        let (mut versions, mut common) = (HashMap::<String, Vec<(i64, i32)>>::new(), i64::MAX);
        for tree in [before, after] {
            let summary = hash_znodes(tree, &[], |path, stat, _| {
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
    (source, dataset): Tree<'_>,
    substitutes: &[String],
    mut node: impl FnMut(String, &StatPersisted, u64),
) -> Result<Summary, Error> {
    let mut lists = HashMap::from([(-1, vec![Acl::world(Acl::ALL)])]);
    let summary = dataset.scan(|part| match part {
        Part::Acl(number, list) => drop(lists.insert(number, without_added(list, substitutes))),
        Part::Node(it) if it.stat.session().is_none() && it.path != CONFIG_ZNODE => {
            // A restore closes these ACLs, which is no difference.
            let acl = lists.get(&it.acl);
            let closed = acl.and_then(|acl| system_acl::replacement(&it.path, acl));
            let has = hash_of(&(it.data, closed.as_ref().or(acl)));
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
