//! `backup diff`: lists the znodes that differ between two backups. Stores two hashes per znode,
//! regardless of its size.

use std::collections::BTreeMap;
use std::collections::HashMap;
use std::hash::DefaultHasher;
use std::hash::Hash;
use std::hash::Hasher as _;
use std::time::Duration;

use jiff::Timestamp;

use crate::backup::capture::BackupCapture;
use crate::backup::input_source::BackupSource;
use crate::backup::reader::Dataset;
use crate::backup::reader::Summary;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::required;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Ui;
use crate::ui::terminal::escape;
use crate::verbs::backup::args::SourceArgs;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::tree_records::Part;

/// The permissions for comparing a backup with an ensemble.
pub(crate) const SUBCOMMAND: VerbSpec = VerbSpec::subcommand(
    "backup.diff",
    &[
        required("pods", "list", "the servers"),
        required(PORT_FORWARD, "get", WHY_PROBE),
        required(PORT_FORWARD, "create", WHY_PROBE),
        DISCOVER_UNMANAGED,
    ],
);

/// The member list, which is ignored because a restored ensemble has its own.
const CONFIG_ZNODE: &str = "/zookeeper/config";

/// Like [`diff`], but compares with a fresh capture of the ensemble.
pub(super) async fn with_ensemble(
    context: &Context<'_>,
    before: &SourceArgs,
    name: &EnsembleName,

    timeout: Duration,
) -> Result<Exit, Error> {
    let before = before.open(context.ui).await?;
    // A missing or wrong key is reported before the leader sends its data.
    if !before.is_folder() {
        before.content().map_err(|why| before.unreadable(why))?;
    }
    let capture = BackupCapture {
        context,
        name,
        needs: SUBCOMMAND.needs,
        with_settings: false,
        folder: &std::env::temp_dir(),
        now: Timestamp::now(),
    };
    let now = capture.copy_leader(timeout).await?;
    if !now.manifest.is_good() {
        context.ui.warning(
            "the copy of the ensemble is not exact: some differences may be false, or missing",
        );
    }
    diff(
        context.ui,
        &before,
        &BackupSource::from_file(name.as_str(), now.snapshot),
    )
}

/// Prints a line for each znode that was added or removed, or whose data or ACL changed. Like
/// `kubectl diff`, exits with a failure if there is a difference.
pub(super) fn diff(ui: &Ui, before: &BackupSource, after: &BackupSource) -> Result<Exit, Error> {
    let old = Dataset::open(ui, before).map_err(|why| before.unreadable(why))?;
    let new = Dataset::open(ui, after).map_err(|why| after.unreadable(why))?;
    let mut now = HashMap::new();
    hash_znodes(after, &new, |path, has| {
        now.insert(hash_of(&path), has);
    })?
    .warn(ui);
    let mut differs = BTreeMap::new();
    hash_znodes(before, &old, |path, had| {
        match now.remove(&hash_of(&path)) {
            Some(has) if has == had => {}
            Some(_) => drop(differs.insert(path, '~')),
            None => drop(differs.insert(path, '-')),
        }
    })?
    .warn(ui);
    if !now.is_empty() {
        hash_znodes(after, &new, |path, _| {
            if now.contains_key(&hash_of(&path)) {
                differs.insert(path, '+');
            }
        })?;
    }
    for (path, sign) in &differs {
        let path = if path.is_empty() { "/" } else { path };
        ui.data(&format!("{sign} {}\n", escape::name(path)))?;
    }
    if differs.is_empty() {
        Ok(Exit::Success)
    } else {
        Ok(Exit::Failure)
    }
}

/// Calls `node` with each znode's path and a hash of its data and ACL. Skips ephemeral znodes and
/// the member list.
fn hash_znodes(
    source: &BackupSource,
    dataset: &Dataset<'_>,
    mut node: impl FnMut(String, u64),
) -> Result<Summary, Error> {
    let mut lists = HashMap::from([(-1, vec![Acl::world(Acl::ALL)])]);
    let summary = dataset.scan(|part| match part {
        Part::Acl(number, list) => drop(lists.insert(number, list)),
        Part::Node(it) if it.stat.session().is_none() && it.path != CONFIG_ZNODE => {
            let has = hash_of(&(it.data, lists.get(&it.acl)));
            node(it.path, has);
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
