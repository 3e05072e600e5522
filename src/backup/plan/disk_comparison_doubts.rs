//! Decides whether `repair --quorum` can trust its comparison of the surviving disks.

use crate::ensemble::ServerId;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Logs {
    Complete,
    /// Consistent with a crash or with no writes yet, but also with deleted logs.
    Plausible,
    Damaged,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct DiskState {
    pub(crate) id: ServerId,
    pub(crate) epoch: u32,
    pub(crate) zxid: i64,
    pub(crate) logs: Logs,
}

/// Returns a server whose logs make it uncertain that `newest` has the newest data.
pub(crate) fn in_doubt(newest: &DiskState, all: &[DiskState]) -> Option<ServerId> {
    let damaged = all
        .iter()
        .find(|it| it.logs == Logs::Damaged && newest.epoch <= it.epoch);
    // `newest` would win by epoch, although another disk has transactions that it may have lost.
    let is_behind = newest.logs == Logs::Plausible && all.iter().any(|it| newest.zxid < it.zxid);
    damaged.or(is_behind.then_some(newest)).map(|it| it.id)
}
