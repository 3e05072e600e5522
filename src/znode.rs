//! The subcommands of `znode`, which read and change the tree of a running ensemble.

pub(crate) mod flags;
pub(crate) mod view;
pub(crate) mod workflow;
pub(crate) mod zookeeper;
