//! Planners that change the member list.

pub(crate) mod addresses;
pub(crate) mod reconfig;
pub(crate) mod scale;
pub(crate) mod unfinished;
