//! Pure planners that decide the next step from the observed state. They perform no I/O, read no
//! clock and never wait.
//!
//! `step` defines the steps and waits. `create`, `members`, `rolling` and `restore` are the
//! planners. `conflict` resolves concurrent changes, and `simulate` provides the simulated ensemble
//! for `--dry-run`.

pub(crate) mod adopt;
pub(crate) mod apply;
pub(crate) mod assumed_objects;
pub(crate) mod certificates;
pub(crate) mod client_impact;
pub mod conflict;
pub mod create;
pub mod durable_majority_checks;
pub(crate) mod guard;
pub(crate) mod incident;
pub mod members;
pub(crate) mod observation_queries;
pub(crate) mod quota_room;
pub mod refusal;
pub mod restore;
pub mod rolling;
pub mod run_state;
pub mod simulate;
pub mod step;
pub(crate) mod tls_migration;
pub(crate) mod user;

#[cfg(test)]
mod tests;
