//! The procedures that read and change the znodes of a running ensemble. `client` holds their session.

pub(crate) mod acl_set;
pub(crate) mod audit;
pub(crate) mod client;
pub(crate) mod copy;
mod dry_run;
pub(crate) mod edit;
mod errors;
pub(crate) mod find;
pub(crate) mod guards;
pub(crate) mod inheritance;
pub(crate) mod local_files;
pub(crate) mod login;
pub(crate) mod owners;
pub(crate) mod quotas;
pub(crate) mod remove;
mod sequence_counters;
pub(crate) mod server_choice;
mod snapshot_scan;
mod stale_hashes;
pub(crate) mod subtree_reader;
pub(crate) mod usage;
pub(crate) mod watch;
pub(crate) mod write;
