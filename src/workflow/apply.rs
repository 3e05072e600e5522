//! Brings an ensemble to the state that its file declares.

pub(crate) mod certificates;
pub(crate) mod desired;
pub(crate) mod monitoring;
pub(crate) mod options;
pub(crate) mod permissions;
mod preflight;
pub(crate) mod rounds;
pub(crate) mod schedule;
mod scripts;
pub(crate) mod survey;
pub(crate) mod targets;
pub(crate) mod users;
