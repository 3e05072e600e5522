//! Tests the preflight's decisions, and the planner against a model of the old and the new servers.

mod driver;
mod exhaustive;
mod invariants;
pub(crate) mod layout;
mod model;
mod obstacles;
mod rules;
mod scenario;
mod source_defaults;
mod source_logins;
mod source_record;
mod steps;
