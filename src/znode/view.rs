//! The output of the subcommands of `znode`.

pub(crate) mod acls;
pub(crate) mod detail;
pub(crate) mod event;
pub(crate) mod history;
pub(crate) mod list;
pub(crate) mod owner;
pub(crate) mod quotas;
pub(crate) mod usage;
