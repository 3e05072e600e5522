//! The requests that only `apply` makes.

pub(crate) mod applied_record;
pub(crate) mod prune_protection;
