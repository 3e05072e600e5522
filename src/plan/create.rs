//! Planners for creating an ensemble.

pub mod await_quorum;
pub(crate) mod cpu_request;
pub mod scheduling;
pub mod start_resume_or_refuse;

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::await_quorum as founding;
#[doc(hidden)]
pub use self::scheduling as room;
#[doc(hidden)]
pub use self::start_resume_or_refuse as begin;
