//! Planners that change the member list.

pub mod addresses;
pub(crate) mod reconfig;
pub mod scale;
pub(crate) mod unfinished;
