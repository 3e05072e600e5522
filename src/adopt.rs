//! Adoption: `adopt` migrates an ensemble that another tool created to managed servers.
//!
//! `plan` decides each step, `manifest` builds its objects, and `workflow` performs it. The stored record
//! is the core's `ensemble::adoption`.

pub(crate) mod cluster;
pub(crate) mod manifest;
pub(crate) mod observation;
pub(crate) mod plan;
pub(crate) mod workflow;
