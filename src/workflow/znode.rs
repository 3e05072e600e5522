//! The procedures that read and change the znodes of a running ensemble. `client` holds their session.

pub(crate) mod client;
pub(crate) mod errors;
pub(crate) mod guards;
pub(crate) mod local_files;
mod login;
pub(crate) mod owners;
pub(crate) mod sequence_counters;
pub(crate) mod server_choice;
pub(crate) mod snapshot_scan;
pub(crate) mod stale_hashes;
pub(crate) mod subtree_reader;
