//! Connects to the API server as kubectl does: flags, kubeconfig, credentials and proxies.

pub mod client;
pub mod env;
pub mod exec_plugin;
pub(crate) mod file_reader;
pub mod flags;
pub(crate) mod go_yaml;
pub(crate) mod in_cluster;
pub mod kubeconfig;
pub(crate) mod kubeconfig_validation;
pub(crate) mod no_proxy;
pub(crate) mod overrides;
pub(crate) mod plugin_policy;
pub mod proxy;
pub mod request_retry;
pub mod resolve;
pub mod settings;
pub mod token_refresh;
pub mod warnings;
pub(crate) mod x509_v1_client_tls;

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::request_retry as send;
#[doc(hidden)]
pub use self::token_refresh as token;
