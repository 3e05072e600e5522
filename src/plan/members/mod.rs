//! Planners that change the member list.

pub mod addresses;
pub(crate) mod change;
pub mod scale;
