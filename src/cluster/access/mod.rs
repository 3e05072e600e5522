//! Connects to the API server as kubectl does: flags, kubeconfig, credentials and proxies.

pub mod client;
pub(crate) mod config_file;
pub mod env;
pub mod exec_plugin;
pub mod flags;
pub(crate) mod go_yaml;
pub(crate) mod in_cluster;
pub mod kubeconfig;
pub(crate) mod no_proxy;
pub(crate) mod overrides;
pub(crate) mod plugin_policy;
pub mod proxy;
pub mod resolve;
pub mod sender;
pub mod settings;
pub(crate) mod tls;
pub mod token_refresh;
pub(crate) mod validate;
pub mod warnings;

// Former public names, kept for compatibility.
#[doc(hidden)]
pub use self::sender as send;
#[doc(hidden)]
pub use self::token_refresh as token;
