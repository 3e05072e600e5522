//! The resolved connection settings.

use std::time::Duration;

use http::Uri;
use kube::config::AuthInfo;
use kube::config::Cluster;

/// Everything needed to connect to the API server.
#[derive(Clone, Debug)]
pub(crate) struct Settings {
    /// The context name, or empty if none was used.
    pub(crate) context: String,
    /// The namespace to work in.
    pub(crate) namespace: String,
    /// The name of the kubeconfig cluster, or empty.
    pub(crate) cluster_name: String,
    /// The name of the kubeconfig user, or empty.
    pub(crate) user_name: String,
    /// The API server's URL.
    pub(crate) server: Uri,
    /// The kubeconfig cluster entry, with flags applied.
    pub(crate) cluster: Cluster,
    /// The credentials. A credential plugin has not been run yet.
    pub(crate) user: AuthInfo,
    /// The proxy to use, if any.
    pub(crate) proxy: Option<Uri>,
    /// `--request-timeout`.
    pub(crate) request_timeout: Option<Duration>,
}
