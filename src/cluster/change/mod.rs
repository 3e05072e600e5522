//! Creates, updates and deletes an ensemble's objects.

pub(crate) mod addresses;
pub(crate) mod admission;
pub mod announce;
pub(crate) mod applied;
pub mod apply;
pub mod compare;
pub mod disks;
pub mod intent;
pub mod making;
pub mod objects;
pub(crate) mod pods;
pub mod reconfigure;
pub mod remove;
pub mod restore;
pub mod retry;
pub(crate) mod schedule;
pub mod servers;
pub(crate) mod take_back;
mod unapplied;
