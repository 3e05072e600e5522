//! Floor 1, pure: what to do next, decided from the observed state. Does nothing itself, reads no clock, never waits.
//!
//! `step` defines what can be done, waited for and refused; `create`, `members`, `rolling` and `seed` decide; `turn` is the table of
//! which changes may run together; `simulate` is a simulated ensemble that does what it is told, for `--dry-run`.

pub mod create;
pub mod disks;
pub(crate) mod fit;
pub(crate) mod look;
pub mod members;
pub mod refusal;
pub mod rolling;
pub mod run;
pub mod seed;
pub mod simulate;
pub mod step;
pub(crate) mod survivor;
pub mod turn;
