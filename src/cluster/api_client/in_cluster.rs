//! client-go's in-cluster configuration: the API server address and credentials from the files and
//! variables that the kubelet gives a pod.

use kube::config::AuthInfo;
use kube::config::Cluster;

use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::flags::Connection;
use crate::cluster::api_client::kubeconfig::Chosen;

/// Host and port of the API server, if this process runs in a pod with a service account.
fn server(env: &Env) -> Option<(&str, &str)> {
    let host = env.any(&["KUBERNETES_SERVICE_HOST"])?;
    let port = env.any(&["KUBERNETES_SERVICE_PORT"])?;
    let token = env.service_account.join("token").exists();
    token.then_some((host, port))
}

/// Returns the pod's namespace, if this process runs in a pod.
pub(crate) fn namespace(env: &Env) -> Option<String> {
    server(env)?;
    let read = || std::fs::read_to_string(env.service_account.join("namespace")).ok();
    let namespace = env.any(&["POD_NAMESPACE"]).map(str::to_owned).or_else(read);
    let namespace = namespace.map(|text| text.trim().to_owned());
    namespace.filter(|text| !text.is_empty())
}

/// Returns the in-cluster configuration, unless a flag names a server, context or cluster.
pub(crate) fn service_account_context(connection: &Connection, env: &Env) -> Option<Chosen> {
    let (host, port) = server(env)?;
    let named =
        connection.server.is_some() || connection.context.is_some() || connection.cluster.is_some();
    if named {
        return None;
    }
    let file = |name: &str| env.service_account.join(name);
    let host = if host.contains(':') {
        format!("[{host}]")
    } else {
        host.to_owned()
    };
    let path = |name: &str| Some(file(name).display().to_string());
    let cluster = Cluster {
        server: Some(format!("https://{host}:{port}")),
        certificate_authority: path("ca.crt"),
        ..Cluster::default()
    };
    let user = AuthInfo {
        token_file: path("token").filter(|_| connection.token.is_none()),
        ..AuthInfo::default()
    };
    Some(Chosen {
        cluster,
        user,
        ..Chosen::default()
    })
}
