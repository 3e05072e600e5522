//! News of an ensemble's pods: that something may have changed, never what. Must not know who waits for it, nor why.

use std::time::Duration;

use futures::Stream;
use futures::StreamExt as _;
use futures::future::ready;
use futures::stream;
use futures::stream::BoxStream;
use k8s_openapi::api::core::v1::Pod;
use kube::Api;
use kube::api::WatchEvent;
use kube::api::WatchParams;

use crate::cluster::Cluster;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;

/// How long after its end a watch is opened again: the API server ends each within five minutes.
const AGAIN: Duration = Duration::from_secs(1);

/// From what the API server has in memory: a change may come twice, none is missed.
const FROM_MEMORY: &str = "0";

impl Cluster {
    /// Tells when a pod of the ensemble was made, changed or deleted. Ends where that may not be watched, or the API server
    /// does not answer: no other right is needed to work without.
    pub(crate) fn news(&self, name: &EnsembleName) -> BoxStream<'static, ()> {
        let (key, pod, instance) = (labels::NAME, labels::POD, labels::INSTANCE);
        let params = WatchParams::default().labels(&format!("{key}={pod},{instance}={name}"));
        let pods: Api<Pod> = self.api();
        let open = move |again: Option<Duration>| watched(pods.clone(), params.clone(), again);
        stream::unfold(None, open).flatten().boxed()
    }
}

async fn watched(
    pods: Api<Pod>,
    params: WatchParams,
    again: Option<Duration>,
) -> Option<(impl Stream<Item = ()>, Option<Duration>)> {
    if let Some(again) = again {
        tokio::time::sleep(again).await;
    }
    let events = pods.watch_metadata(&params, FROM_MEMORY).await.ok()?;
    let lives =
        |event: &kube::Result<_>| ready(!matches!(event, Err(_) | Ok(WatchEvent::Error(_))));
    let news = |event| match event {
        Ok(WatchEvent::Bookmark(_)) => ready(None),
        _ => ready(Some(())),
    };
    Some((events.take_while(lives).filter_map(news), Some(AGAIN)))
}
