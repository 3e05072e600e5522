//! Tests the adoption planner against a model of the old and the new servers.

mod driver;
mod exhaustive;
mod invariants;
mod model;
mod rules;
mod scenario;
mod steps;
