//! Connects to the API server as kubectl does: flags, kubeconfig, credentials and proxies.

pub mod client;
pub mod config_precedence;
pub mod env;
pub mod exec_plugin;
pub mod flags;
pub(crate) mod go_yaml;
pub(crate) mod in_cluster;
pub mod kubeconfig;
pub(crate) mod kubeconfig_validation;
pub(crate) mod local_config_files;
pub(crate) mod no_proxy;
pub(crate) mod overrides;
pub(crate) mod plugin_policy;
mod program_search;
pub mod proxy;
pub mod request_retry;
pub mod settings;
mod spare_connections;
pub mod token_refresh;
pub mod warnings;
pub(crate) mod x509_v1_client_tls;
