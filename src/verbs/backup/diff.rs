//! `backup diff`: lists the znodes that differ between two backups, or between a backup and a
//! running ensemble. `archive::tree_diff` compares the trees.

use std::time::Duration;

use jiff::Timestamp;

use crate::archive::capture::BackupCapture;
use crate::archive::input_source::BackupSource;
use crate::archive::tree_diff::TreeDiff;
use crate::backup::cluster::known_users::known_users;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::READ_QUORUM_CERTIFICATE;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::required;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Ui;
use crate::verbs::backup::args::SourceArgs;

/// The permissions for comparing a backup with an ensemble.
pub(crate) const SUBCOMMAND: VerbSpec = VerbSpec::subcommand(
    "backup.diff",
    &[
        required("pods", "list", "the servers"),
        required(PORT_FORWARD, "get", WHY_PROBE),
        required(PORT_FORWARD, "create", WHY_PROBE),
        DISCOVER_UNMANAGED,
        READ_QUORUM_CERTIFICATE,
    ],
);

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
    let after = BackupSource::from_file(name.as_str(), now.snapshot);
    compare(
        context.ui,
        &before,
        &after,
        &substitutes(context, name).await,
    )
}

/// Returns the digest ids of the SASL passwords that a restore generated, as far as they can be
/// read. They are no difference in an ACL that still has the lost password.
async fn substitutes(context: &Context<'_>, name: &EnsembleName) -> Vec<String> {
    let seen = observe_pods(context.cluster, name).await.ok().flatten();
    let mut pods = seen
        .iter()
        .flat_map(|it| it.members.values())
        .flat_map(|it| &it.pod);
    if !pods.any(|it| it.security.has_sasl) {
        return Vec::new();
    }
    known_users(context.cluster, name)
        .await
        .unwrap_or_default()
        .substitutes
}

/// Prints a line for each znode that was added or removed, or whose data or ACL changed. Like
/// `kubectl diff`, exits with a failure if there is a difference.
pub(super) fn diff(ui: &Ui, before: &BackupSource, after: &BackupSource) -> Result<Exit, Error> {
    compare(ui, before, after, &[])
}

fn compare(
    ui: &Ui,
    before: &BackupSource,
    after: &BackupSource,
    substitutes: &[String],
) -> Result<Exit, Error> {
    let (diff, summaries) = TreeDiff::new(ui, before, after, substitutes)?;
    for summary in summaries.iter().rev() {
        summary.warn(ui);
    }
    diff.print(ui)?;
    if diff.is_empty() {
        Ok(Exit::Success)
    } else {
        Ok(Exit::Failure)
    }
}
