//! Ensemble files: `apply`, `diff` and `export`.
//!
//! `flags` reads a file, `plan` orders the creation, scale and update that it needs, and `workflow` runs
//! them. What an unattended update waits for is in the core's `plan::unattended`.

pub(crate) mod cluster;
pub(crate) mod flags;
pub(crate) mod observation;
pub(crate) mod plan;
pub(crate) mod view;
pub(crate) mod workflow;
