//! The model, driver and invariants shared by the restart, update and replace tests, and the fault
//! tests for all three.

pub(crate) mod driver;
pub(crate) mod initial_states;
pub(crate) mod invariants;
pub(crate) mod model;
pub(crate) mod model_observation;
pub(crate) mod model_server;
pub(crate) mod quorum_queries;
pub(crate) mod request;
pub(crate) mod step_effects;
pub(crate) mod update_invariants;

mod completion;
mod dry_run;
mod ephemeral;
mod faults;
mod interrupted;
mod randomized;
pub(crate) mod rules;
mod startup_failures;
