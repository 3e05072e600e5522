//! Command-line flags and value parsers that several verbs share.

pub(crate) mod apply_to_intent;
pub(crate) mod backup;
pub(crate) mod config_file;
pub(crate) mod create;
pub(crate) mod disks;
pub(crate) mod dry_run;
pub(crate) mod external_service;
pub(crate) mod fail_on;
pub(crate) mod file_argument;
pub(crate) mod pod_template;
pub(crate) mod preflight;
pub(crate) mod security;
pub(crate) mod selector;
pub(crate) mod update;
pub(crate) mod value_parsers;
