//! Watches an ensemble's pods. Signals that something may have changed, without details.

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

/// The delay before reopening a watch. The API server ends each within five minutes.
const REOPEN_DELAY: Duration = Duration::from_secs(1);

/// The resource version that starts a watch from the API server's cache. A change may be repeated,
/// but none is missed.
const FROM_CACHE: &str = "0";

/// Yields whenever a pod of the ensemble is created, modified or deleted. Ends if the watch is
/// forbidden or cannot be opened, so the watch permission is optional.
pub(crate) fn watch_pods(cluster: &Cluster, name: &EnsembleName) -> BoxStream<'static, ()> {
    let (key, pod, instance) = (labels::NAME, labels::POD, labels::INSTANCE);
    let params = WatchParams::default().labels(&format!("{key}={pod},{instance}={name}"));
    watch_continuously(cluster.api(), params)
}

/// Reopens the watch whenever it ends.
fn watch_continuously(pods: Api<Pod>, params: WatchParams) -> BoxStream<'static, ()> {
    let open = move |again: Option<Duration>| open_watch(pods.clone(), params.clone(), again);
    stream::unfold(None, open).flatten().boxed()
}

async fn open_watch(
    pods: Api<Pod>,
    params: WatchParams,
    again: Option<Duration>,
) -> Option<(impl Stream<Item = ()>, Option<Duration>)> {
    if let Some(again) = again {
        tokio::time::sleep(again).await;
    }
    let events = pods.watch_metadata(&params, FROM_CACHE).await.ok()?;
    let lives =
        |event: &kube::Result<_>| ready(!matches!(event, Err(_) | Ok(WatchEvent::Error(_))));
    let notifications = |event| match event {
        Ok(WatchEvent::Bookmark(_)) => ready(None),
        _ => ready(Some(())),
    };
    Some((
        events.take_while(lives).filter_map(notifications),
        Some(REOPEN_DELAY),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    use std::convert::Infallible;

    use kube::client::Body;
    use serde_json::Value;
    use serde_json::json;
    use tokio::time::Instant;

    fn event(kind: &str) -> Value {
        let metadata = json!({"resourceVersion": "7", "annotations": {}});
        json!({"type": kind, "object": {"apiVersion": "v1", "kind": "Pod", "metadata": metadata}})
    }

    fn failure(code: u16) -> Value {
        json!({"kind": "Status", "status": "Failure", "message": "", "reason": "", "code": code})
    }

    /// Returns the second at which each notification arrives, given the responses to successive
    /// watch requests.
    async fn seconds(answers: Vec<(u16, Vec<Value>)>) -> Vec<u64> {
        let mut answers = answers.into_iter();
        let server = tower::service_fn(move |_: http::Request<Body>| {
            let (code, lines) = answers.next().expect("it is not asked again");
            let lines: Vec<String> = lines.iter().map(|it| it.to_string() + "\n").collect();
            let body = Body::from(lines.concat().into_bytes());
            let answer = http::Response::builder().status(code).body(body);
            ready(Ok::<_, Infallible>(answer.unwrap()))
        });
        let pods = Api::default_namespaced(kube::Client::new(server, "default"));
        let (notifications, began) = (
            watch_continuously(pods, WatchParams::default()),
            Instant::now(),
        );
        let notifications = notifications.map(|()| began.elapsed().as_secs());
        notifications.collect().await
    }

    #[tokio::test(start_paused = true)]
    async fn a_watch_that_ends_or_is_too_old_is_opened_again_and_one_that_is_forbidden_is_not() {
        let gone = json!({"type": "ERROR", "object": failure(410)});
        let answers = vec![
            (200, vec![event("ADDED"), event("BOOKMARK")]),
            (200, vec![event("MODIFIED"), gone, event("MODIFIED")]),
            (200, vec![event("DELETED")]),
            (403, vec![failure(403)]),
        ];
        assert_eq!(seconds(answers).await, [0, 1, 2]);
    }
}
