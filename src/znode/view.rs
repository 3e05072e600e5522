//! The output of the subcommands of `znode`, in one child for each kind of result.
//! `list` has `ls`, `tree` and `find`, `detail` has `get` and `stat`, and `event` has `watch`.

pub(crate) mod acls;
pub(crate) mod detail;
pub(crate) mod event;
pub(crate) mod history;
pub(crate) mod list;
pub(crate) mod owner;
pub(crate) mod quotas;
pub(crate) mod usage;
