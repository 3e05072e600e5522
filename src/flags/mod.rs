//! Command-line flags and value parsers that several verbs share.

pub(crate) mod backup;
pub(crate) mod changeable;
pub mod common;
pub(crate) mod config_file;
pub(crate) mod cron;
pub mod ensemble;
pub mod fail_on;
pub(crate) mod file;
pub(crate) mod merge;
pub mod parse;
pub(crate) mod planned;
mod pod_template;
pub(crate) mod quantity;
pub(crate) mod selector;
pub(crate) mod unset;
