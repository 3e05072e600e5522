//! Planners for creating an ensemble.

pub mod await_quorum;
pub(crate) mod cpu_request;
pub mod scheduling;
pub mod start_resume_or_refuse;
