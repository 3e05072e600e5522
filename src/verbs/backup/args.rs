//! The command line of `backup`. Must not know what is done with it.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use crate::ensemble::EnsembleName;
use crate::flags::parse;
use crate::flags::parse::duration;
use crate::verbs::backup::inspect::Offline;
use crate::verbs::backup::prune::Keep;

/// Copy all data of an ensemble into one file
///
/// The copy is exact: the data as it was after one transaction, with every write that was acknowledged before the command began. The
/// leader sends it as to a new observer, while clients go on writing; nothing is written to the servers' disks. The file has the
/// ensemble's settings too, but not the superuser's password.
#[derive(Args, Debug)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct BackupArgs {
    /// What needs no cluster.
    #[command(subcommand)]
    pub(crate) offline: Option<Offline>,
    /// The ensemble
    #[arg(value_parser = parse::any_ensemble, required = true)]
    pub name: Option<EnsembleName>,
    /// The file, a gzipped tar archive, or a folder for it; NAME-backup-TIME.tgz if not given, - for standard output
    #[arg(short = 'o', long, value_name = "FILE", value_hint = clap::ValueHint::FilePath)]
    pub(super) file: Option<PathBuf>,
    /// Take what a server has on its disk, not what the leader sends: its folder version-2, or a gzipped tar archive of it, - for
    /// standard input
    #[arg(long, value_name = "FILE", value_hint = clap::ValueHint::AnyPath)]
    pub(super) from: Option<PathBuf>,
    #[command(flatten)]
    pub(super) keep: Keep,
    /// How long the leader may take to send the data; until then, it keeps what clients write in its memory
    #[arg(long, default_value = "10m", value_name = "DURATION", value_parser = duration)]
    pub(super) timeout: Duration,
}

impl BackupArgs {
    /// That of `backup NAME -o FOLDER`.
    pub(crate) fn of(name: &EnsembleName, folder: PathBuf, timeout: Duration) -> Self {
        Self {
            offline: None,
            name: Some(name.clone()),
            file: Some(folder),
            from: None,
            keep: Keep::default(),
            timeout,
        }
    }
}
