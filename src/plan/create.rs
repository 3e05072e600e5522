//! Planners for creating an ensemble.

pub(crate) mod await_quorum;
pub(crate) mod cpu_request;
pub(crate) mod start_resume_or_refuse;
