//! Planners for `create`. `start_resume_or_refuse` decides how it begins, `await_quorum` when the
//! bootstrap is done, and `cpu_request` how much CPU a server requests by default.

pub(crate) mod await_quorum;
pub(crate) mod cpu_request;
pub(crate) mod start_resume_or_refuse;
