//! Planners for creating an ensemble.

pub mod await_quorum;
pub mod preconditions;
pub mod scheduling;

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::await_quorum as founding;
#[doc(hidden)]
pub use self::preconditions as begin;
#[doc(hidden)]
pub use self::scheduling as room;
