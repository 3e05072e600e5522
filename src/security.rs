//! Manages users, client certificates and the superuser's password, for the verbs `user` and `tls`.
//! `plan` decides the steps, `workflow` performs them, and `view` has the output.
//!
//! The core's `workflow::credentials` keeps the servers' own certificates and Secrets valid.

pub(crate) mod plan;
pub(crate) mod view;
pub(crate) mod workflow;

pub(crate) use crate::security::plan::user::SaslState;
pub(crate) use crate::security::plan::user::UserState;
pub(crate) use crate::security::plan::user::predict;
pub(crate) use crate::security::workflow::client_files::ClientFiles;
pub(crate) use crate::security::workflow::client_files::existing_secret;
pub(crate) use crate::security::workflow::client_files::renewed_trust;
pub(crate) use crate::security::workflow::client_files::require_authority;
pub(crate) use crate::security::workflow::client_files::write_secret;
pub(crate) use crate::security::workflow::user::account::UserChange;
pub(crate) use crate::security::workflow::user::account::require_username;
pub(crate) use crate::security::workflow::user::connected::sasl_clients;
pub(crate) use crate::security::workflow::user::preflight::require_no_lockout;
pub(crate) use crate::security::workflow::user::run_declared;
