//! Pure planners that decide the next step from the observed state. They perform no I/O, read no
//! clock and never wait.
//! \n`step` defines the steps and waits. `create`, `members`, `rolling` and `restore` are the
//! planners. `conflict` resolves concurrent changes, and `simulate` provides the simulated ensemble
//! for `--dry-run`.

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
