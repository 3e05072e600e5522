//! Planners for creating an ensemble.

pub mod bootstrap;
pub mod preconditions;
pub mod scheduling;

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::bootstrap as founding;
#[doc(hidden)]
pub use self::preconditions as begin;
#[doc(hidden)]
pub use self::scheduling as room;
