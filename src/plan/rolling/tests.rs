//! The model, driver and invariants shared by the restart, update and replace tests, and the fault
//! tests for all three.

pub(crate) mod cases;
pub(crate) mod change;
pub(crate) mod deed;
pub(crate) mod evidence;
pub(crate) mod order;
pub(crate) mod plan;
pub(crate) mod server;
pub(crate) mod sight;
pub(crate) mod witness;
pub(crate) mod world;

mod ephemeral;
mod faults;
mod foretold;
mod interrupted;
pub(crate) mod rules;
mod sampled;
mod settled;
mod trouble;
