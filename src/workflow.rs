//! The procedures that several verbs share. A verb parses its flags and prints the result, and a
//! workflow runs the checks and the planners.

pub(crate) mod admission;
pub(crate) mod backup_schedule;
pub(crate) mod batched_writes;
pub(crate) mod change;
pub(crate) mod create;
pub(crate) mod credentials;
pub(crate) mod existing_znodes;
pub(crate) mod guard;
pub(crate) mod permissions;
pub(crate) mod reused_directory;
pub(crate) mod saved_tree;
pub(crate) mod scale;
pub(crate) mod temporary_pod;
pub(crate) mod update;
pub(crate) mod write_limits;
