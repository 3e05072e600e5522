//! Brings an ensemble to the state that its file declares.

pub(crate) mod certificates;
pub(crate) mod desired;
pub(crate) mod monitoring;
pub(crate) mod schedule;
pub(crate) mod users;
