//! Brings an ensemble to the state that its file declares.
//! `survey` compares the two, `preflight` refuses or asks, `rounds` runs the workflows, and
//! `outcome` checks and records the result.

pub(crate) mod certificates;
pub(crate) mod desired;
mod earlier_backups;
mod hold;
pub(crate) mod lookup;
pub(crate) mod monitoring;
pub(crate) mod options;
pub(crate) mod outcome;
pub(crate) mod permissions;
mod preflight;
mod repairs;
mod revert;
pub(crate) mod rounds;
pub(crate) mod schedule;
mod scripts;
mod shared_paths;
pub(crate) mod survey;
pub(crate) mod targets;
mod unused_claims;
pub(crate) mod users;
