//! The baseline that `make bench` compares `status` with: the minimum cost of finding the leader.
//! That is TLS, one pod list, and `srvr` to each server over a port-forward.
//!
//! With the arguments `NAMESPACE SELECTOR` it prints each server's mode. With the leader's pod as a
//! third argument, it sends every request that `status` needs instead. It shares only kube with the
//! plugin.

#![expect(
    clippy::unwrap_used,
    clippy::print_stdout,
    reason = "a benchmark prints its result and panics on errors"
)]

mod status_requests;

use futures::future::join_all;
use hyper_util::client::legacy::Client as Pool;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use k8s_openapi::api::core::v1::Pod;
use kube::Api;
use kube::Client;
use kube::Config;
use kube::ResourceExt as _;
use kube::api::ListParams;
use kube::client::ConfigExt as _;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tower::BoxError;
use tower::ServiceBuilder;

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let client = client().await;
    let pods: Api<Pod> = Api::namespaced(client.clone(), &args[0]);
    let names = names(&pods, &args[1]);
    if let Some(leader) = args.get(2) {
        let servers =
            async { status_requests::servers(&client, &args[0], &names.await, leader).await };
        futures::join!(servers, status_requests::objects(&client, &args[0]));
        return;
    }
    let modes = join_all(names.await.into_iter().map(|pod| mode(&pods, pod))).await;
    assert!(!modes.is_empty(), "no pods");
    println!("{}", modes.join("\n"));
}

async fn names(pods: &Api<Pod>, selector: &str) -> Vec<String> {
    let found = pods.list(&ListParams::default().labels(selector)).await;
    found.unwrap().iter().map(Pod::name_any).collect()
}

/// A client with the kubeconfig's certificate and `TCP_NODELAY`, which kube's own client does not
/// set.
async fn client() -> Client {
    rustls::crypto::ring::default_provider()
        .install_default()
        .unwrap();
    let config = Config::infer().await.unwrap();
    let mut http = HttpConnector::new();
    http.enforce_http(false);
    http.set_nodelay(true);
    let https = config.rustls_https_connector_with_connector(http).unwrap();
    let service = ServiceBuilder::new()
        .layer(config.base_uri_layer())
        .map_err(BoxError::from)
        .service(Pool::builder(TokioExecutor::new()).build(https));
    Client::new(service, config.default_namespace)
}

/// Returns the `Mode:` line of the `srvr` response from this pod.
async fn mode(pods: &Api<Pod>, pod: String) -> String {
    let mut forward = pods.portforward(&pod, &[2181]).await.unwrap();
    let mut stream = forward.take_stream(2181).unwrap();
    stream.write_all(b"srvr").await.unwrap();
    let mut response = Vec::new();
    loop {
        let text = String::from_utf8_lossy(&response);
        // EOF arrives late over a port-forward, so stop at the response's last line.
        if text.contains("Node count: ") && text.ends_with('\n') {
            let line = text.lines().find(|line| line.starts_with("Mode: "));
            return format!("{pod} {}", line.unwrap());
        }
        assert_ne!(
            stream.read_buf(&mut response).await.unwrap(),
            0,
            "closed too early"
        );
    }
}
