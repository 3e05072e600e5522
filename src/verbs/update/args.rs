//! The flags of `update`.

use clap::Args;

use crate::engine::rolling_restart::RollingFlags;
use crate::ensemble::EnsembleName;
use crate::flags::ensemble::Unset;
use crate::flags::ensemble::UpdateFlags;
use crate::flags::parse;

/// Change an ensemble: image, memory, settings and other flags of `create`; servers that need it are restarted one at a time
///
/// Settings that are not given are kept. Changes that need no restart cause none. Stops at the first server that does not come
/// back, while the others keep serving; --undo goes back. If interrupted, run the same command again to continue, or run it with
/// only the name.
#[derive(Args, Debug)]
pub struct UpdateArgs {
    /// The ensemble
    #[arg(value_parser = parse::ensemble)]
    pub name: EnsembleName,
    #[command(flatten)]
    pub(crate) change: UpdateFlags,
    /// Reset a flag to its default (can be repeated)
    #[arg(long, value_enum, value_name = "FLAG")]
    pub(crate) unset: Vec<Unset>,
    /// Go back to the settings before the last update; the size stays as it is
    #[arg(long)]
    pub(crate) undo: bool,
    /// Take over fields of objects that other managers own
    #[arg(long)]
    pub(crate) force_conflicts: bool,
    #[command(flatten)]
    pub(crate) how: RollingFlags,
}
