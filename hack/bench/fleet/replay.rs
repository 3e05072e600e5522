//! Records and replays API server responses, one file per request.

use std::fs;
use std::hash::DefaultHasher;
use std::hash::Hash as _;
use std::hash::Hasher as _;
use std::path::Path;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use http::Request;
use http::Response;
use kube::Client;
use kube::client::Body;
use kubectl_zk::testing::Cluster;
use kubectl_zk::testing::Connected;
use kubectl_zk::testing::Dial;
use kubectl_zk::testing::Sender;
use kubectl_zk::testing::Warnings;
use tower::BoxError;

use crate::fake::ensemble::FakeServers;

/// A client that forwards requests and saves the responses in a directory.
pub(crate) fn recorder(api: Client, answers: PathBuf) -> Client {
    let service = tower::service_fn(move |request: Request<Body>| {
        let (api, file) = (api.clone(), file(&answers, &request));
        async move {
            let (head, body) = api.send(request).await?.into_parts();
            let bytes = body.collect_bytes().await?;
            fs::write(file, &bytes)?;
            Ok::<_, BoxError>(Response::from_parts(head, Body::from(bytes)))
        }
    });
    Client::new(service, "default")
}

/// A client that replays saved responses, through the real client's middleware.
pub(crate) fn player(answers: PathBuf) -> Client {
    let service = tower::service_fn(move |request: Request<Body>| {
        let read = fs::read(file(&answers, &request));
        async move { Ok::<_, BoxError>(Response::new(Body::from(read?))) }
    });
    let sender = Sender {
        transport: Client::new(service, "default"),
        server: "api:6443".into(),
        deadline: Some(Duration::from_secs(30)),
        warnings: Warnings::default(),
        login: None,
    };
    let service = tower::service_fn(move |request| sender.clone().send(request));
    Client::new(service, "default")
}

/// The cluster behind a client, with these servers.
pub(crate) fn cluster(client: Client, servers: FakeServers) -> Cluster {
    let connected = Connected {
        client,
        namespace: "default".to_owned(),
        context: "bench".to_owned(),
        server: "https://api:6443".to_owned(),
        warnings: Warnings::default(),
    };
    let dialer = move |_: &str| -> Arc<dyn Dial> { Arc::new(servers.clone()) };
    Cluster::with_dialer(connected, Arc::new(dialer))
}

fn file(answers: &Path, request: &Request<Body>) -> PathBuf {
    let mut hasher = DefaultHasher::new();
    request.uri().to_string().hash(&mut hasher);
    answers.join(format!("{:016x}", hasher.finish()))
}
