//! Command-line flags and value parsers that several verbs share.

pub(crate) mod backup;
pub(crate) mod config_file;
pub(crate) mod cron;
pub mod dry_run;
pub mod ensemble;
pub mod fail_on;
pub(crate) mod file;
pub(crate) mod merge;
pub mod parse;
mod pod_template;
pub(crate) mod preflight;
pub(crate) mod quantity;
pub(crate) mod selector;
pub(crate) mod unset;
pub(crate) mod update;

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::dry_run as common;
