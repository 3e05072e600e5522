//! Planners for creating an ensemble.

pub mod begin;
pub mod founding;
pub mod room;
