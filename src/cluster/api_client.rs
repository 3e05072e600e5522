//! Connects to the API server as kubectl does: flags, kubeconfig, credentials and proxies.
//! `client` builds the client, `config_precedence` resolves settings, and `request_retry` sends.

pub(crate) mod client;
pub(crate) mod config_precedence;
pub(crate) mod env;
pub(crate) mod exec_plugin;
pub(crate) mod flags;
pub(crate) mod go_yaml;
pub(crate) mod in_cluster;
pub(crate) mod kubeconfig;
pub(crate) mod kubeconfig_validation;
pub(crate) mod local_config_files;
pub(crate) mod no_proxy;
pub(crate) mod overrides;
pub(crate) mod plugin_policy;
mod program_search;
pub(crate) mod proxy;
pub(crate) mod request_retry;
pub(crate) mod settings;
mod spare_connections;
pub(crate) mod token_refresh;
pub(crate) mod warnings;
pub(crate) mod x509_v1_client_tls;
