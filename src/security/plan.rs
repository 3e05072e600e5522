//! The planners of this feature.

pub(crate) mod user;
