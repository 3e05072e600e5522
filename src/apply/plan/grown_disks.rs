//! Decides whether disks that have grown stay, although the file asks for smaller ones.

use crate::ensemble::Ensemble;
use crate::ensemble::declaration::AppliedRecord;

/// How a run treats a file with smaller disks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Shrinking {
    /// The decision of the last run stands.
    #[default]
    AsRecorded,
    /// The disks stay if the file returns to a size that they had.
    UnlessReturning,
    Allowed,
}

/// Returns the size of the disks as the history stores it.
pub(crate) fn size_of(ensemble: &Ensemble) -> Option<u64> {
    ensemble.disk_size()?.mebibytes().try_into().ok()
}

/// `file` is the hash of the file that declares `desired`.
pub(crate) fn stay(
    current: &Ensemble,
    desired: &Ensemble,
    (record, file): (&AppliedRecord, &str),
    shrinking: Shrinking,
) -> bool {
    let Some((present, asked)) = size_of(current).zip(size_of(desired)) else {
        return false;
    };
    if present <= asked || current.named_storage_class() != desired.named_storage_class() {
        return false;
    }
    let is_same_file = record.file == file;
    let returns =
        record.history.disk_sizes.contains(&asked) || is_same_file && record.pending.is_none();
    match shrinking {
        Shrinking::AsRecorded => is_same_file && record.history.kept_disk_size == Some(present),
        Shrinking::UnlessReturning => returns,
        // A move needs three voters, and must not delay the revert of a failed file.
        Shrinking::Allowed => {
            returns
                && (current.replicas.max(desired.replicas).get() < 3
                    || record.pending.is_some() && !is_same_file)
        }
    }
}
