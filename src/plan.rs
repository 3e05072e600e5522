//! Pure planners that decide the next step from the observed state. They perform no I/O, read no
//! clock and never wait.
//!
//! `step` defines the steps and waits. `create`, `members`, `rolling` and `restore` are the
//! planners. `conflict` resolves concurrent changes, and `simulate` provides the simulated ensemble
//! for `--dry-run`.

pub(crate) mod adopt_step;
pub(crate) mod assumed_objects;
pub(crate) mod certificates;
pub(crate) mod client_impact;
pub(crate) mod conflict;
pub(crate) mod create;
pub(crate) mod durable_majority_checks;
mod failed_update;
pub(crate) mod guard;
pub(crate) mod incident;
pub(crate) mod members;
pub(crate) mod observation_queries;
pub(crate) mod quota_room;
pub(crate) mod refusal;
pub(crate) mod restore;
pub(crate) mod rolling;
pub(crate) mod run_state;
pub(crate) mod scheduling;
pub(crate) mod simulate;
pub(crate) mod step;
pub(crate) mod tls_migration;
pub(crate) mod unattended;

#[cfg(test)]
mod tests;
