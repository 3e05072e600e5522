//! The resolved connection settings.

use std::time::Duration;

use http::Uri;
use kube::config::AuthInfo;
use kube::config::Cluster;

/// Everything needed to connect to the API server.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The context name, or empty if none was used.
    pub context: String,
    /// The namespace to work in.
    pub namespace: String,
    /// The name of the kubeconfig cluster, or empty.
    pub cluster_name: String,
    /// The name of the kubeconfig user, or empty.
    pub user_name: String,
    /// The API server's URL.
    pub server: Uri,
    /// The kubeconfig cluster entry, with flags applied.
    pub cluster: Cluster,
    /// The credentials. A credential plugin has not been run yet.
    pub user: AuthInfo,
    /// The proxy to use, if any.
    pub proxy: Option<Uri>,
    /// `--request-timeout`.
    pub request_timeout: Option<Duration>,
}
