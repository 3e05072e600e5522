//! Takes backups during chaos rounds, and restores the last one to a second ensemble.

use std::collections::BTreeSet;
use std::path::PathBuf;

use tempfile::TempDir;

use crate::backup::acknowledged;
use crate::backup::assert_exact;
use crate::backup::assert_restores;
use crate::backup::has_no_torn_multi;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Written;
use crate::harness::random::Rng;

/// A backup taken under write load.
pub(crate) struct Backup {
    folder: TempDir,
    /// The znodes that were acknowledged before it began.
    before: BTreeSet<String>,
    /// The path of the writer that sends multis.
    multis: String,
}

/// Takes a backup after a random delay. It must be exact, or fail and leave no file. The first
/// writer sends multis.
pub(crate) fn take_at_random_time(
    zk: &Ensemble<'_>,
    written: &[Written],
    mut rng: Rng,
) -> Option<Backup> {
    rng.sleep_between(0, 12);
    let backup = Backup {
        folder: tempfile::tempdir().unwrap(),
        before: written.iter().flat_map(acknowledged).collect(),
        multis: written[0].path.clone(),
    };
    let to = format!("--file={}", backup.file().display());
    let ended = zk.namespace.zk(&["backup", zk.name, &to, "--timeout=1m"]);
    if ended.code == Some(0) {
        backup.is_whole();
        return Some(backup);
    }
    println!("chaos: no backup: {}", ended.error());
    assert!(matches!(ended.code, Some(1 | 124)), "{ended:?}");
    assert_eq!(
        backup.folder.path().read_dir().unwrap().count(),
        0,
        "{ended:?}"
    );
    None
}

impl Backup {
    fn file(&self) -> PathBuf {
        self.folder.path().join("zk.tgz")
    }

    /// Verifies the backup, and returns its number of multis.
    #[track_caller]
    fn is_whole(&self) -> i32 {
        has_no_torn_multi(&assert_exact(&self.file(), &self.before), &self.multis)
    }

    /// Restores the backup to a second ensemble, and applies the same checks to that.
    #[track_caller]
    pub(crate) fn is_restored(&self, zk: &Ensemble<'_>) {
        assert_restores(
            zk.namespace,
            &self.file(),
            &["--replicas=3", "--observers=0"],
        );
        let to = format!("--file={}", self.file().display());
        zk.namespace.zk(&["backup", "copy", &to]).ok();
        let (multis, nodes) = (self.is_whole(), self.before.len());
        println!(
            "chaos: the last backup was restored: of its round, {multis} multis, 0 torn; {nodes} nodes acknowledged, 0 missing"
        );
    }
}
