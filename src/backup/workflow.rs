//! The procedures that schedule backups and restore them.

pub(crate) mod restore;
pub(crate) mod schedule;
