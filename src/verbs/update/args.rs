//! The flags and the help text of `update`. The flags of the settings come from `flags::update`.

use clap::Args;

use crate::engine::rolling_flags::RollingFlags;
use crate::ensemble::EnsembleName;
use crate::flags::disks::DiskFlags;
use crate::flags::update::Unset;
use crate::flags::update::UpdateFlags;
use crate::flags::value_parsers;

/// Update an ensemble: image, memory, settings and other flags of `create`; affected servers are
/// restarted one at a time
///
/// Omitted settings keep their values. Servers are restarted only if the change requires it. Stops
/// at the first server that does not recover, while the others keep serving; --undo rolls back. If
/// interrupted, run the same command again to continue, or run it with only the name. With only the
/// name, it also gives an ensemble of an earlier release the protections of a new one. That takes
/// three rolling restarts, and --timeout applies to each.
#[derive(Args, Debug)]
#[command(about = "Update an ensemble", long_about)]
pub(crate) struct UpdateArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(crate) name: EnsembleName,
    #[command(flatten)]
    pub(crate) change: UpdateFlags,
    #[command(flatten)]
    pub(crate) disks: DiskFlags,
    /// Reset a flag to its default (can be repeated)
    #[arg(long, value_enum, value_name = "FLAG")]
    pub(crate) unset: Vec<Unset>,
    /// Roll back to the settings before the last update; the size is unchanged
    #[arg(long)]
    pub(crate) undo: bool,
    /// Take ownership of fields that other field managers own
    #[arg(long)]
    pub(crate) force_conflicts: bool,
    /// Continue even if connected clients are cut off, or the data is too large or cannot be examined,
    /// and do not try a new image first
    #[arg(long)]
    pub(crate) force: bool,
    #[command(flatten)]
    pub(crate) how: RollingFlags,
}
