//! Groups the procedures that schedule backups (`schedule`) and restore them (`restore`).

pub(crate) mod restore;
pub(crate) mod schedule;
