//! Reads container logs, as a tail or as a stream of lines, and searches a server's log within a
//! timeout.

use std::mem::take;
use std::pin::Pin;
use std::time::Duration;

use futures::AsyncBufRead;
use futures::AsyncBufReadExt as _;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::jiff::Timestamp;
use kube::Api;
use kube::api::LogParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::fault::connection::describe_disconnect;
use crate::ensemble::json_log;
use crate::ensemble::observed;
use crate::ensemble::observed::trouble::exception::without_password;

/// The time allowed for searching one server's log.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(30);

/// A container of a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Container<'a> {
    /// The pod's name.
    pub(crate) pod: &'a str,
    /// The container's name.
    pub(crate) name: &'a str,
}

/// Limits on how much of a log is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Tail {
    /// The maximum number of lines, counted from the end.
    pub(crate) lines: i64,
    /// The maximum number of bytes of those lines.
    pub(crate) bytes: i64,
    /// The maximum age in seconds, if any.
    pub(crate) since: Option<i64>,
    /// Whether to read the previous container instance.
    pub(crate) previous: bool,
}

/// Options for streaming a log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct LogOptions {
    /// Whether to keep streaming new lines.
    pub(crate) follow: bool,
    /// Whether to read the previous container instance.
    pub(crate) previous: bool,
    /// The maximum number of existing lines, counted from the end.
    pub(crate) tail: Option<i64>,
    pub(crate) since: Option<Since>,
}

/// The start of a log stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Since {
    /// This long ago, by the node's clock.
    Ago(Duration),
    /// This time, truncated to seconds, by the node's clock.
    Time(Timestamp),
}

/// A log that is read line by line.
pub(crate) struct Log {
    text: Pin<Box<dyn AsyncBufRead + Send>>,
    /// The part of the next line received so far.
    part: Vec<u8>,
}

/// Returns the last lines of a container's log. Fails if `previous` is set and there is no previous
/// instance.
pub(crate) async fn tail(
    pods: &Api<Pod>,
    container: Container<'_>,
    tail: Tail,
) -> Result<String, Fault> {
    let params = LogParams {
        container: Some(container.name.to_owned()),
        tail_lines: Some(tail.lines),
        limit_bytes: Some(tail.bytes),
        since_seconds: tail.since,
        previous: tail.previous,
        ..LogParams::default()
    };
    Ok(without_password(pods.logs(container.pod, &params).await?))
}

/// Calls [`tail`] in the current namespace.
pub(crate) async fn log(
    cluster: &Cluster,
    container: Container<'_>,
    wanted: Tail,
) -> Result<String, Fault> {
    tail(&cluster.api(), container, wanted).await
}

/// Returns what `extract` finds in the lines of a server's log, if all can be read in time.
pub(crate) async fn search_log<T>(
    cluster: &Cluster,
    pod: &observed::Pod,
    since: Option<Since>,
    mut extract: impl FnMut(Timestamp, &str) -> Option<T>,
) -> Option<Vec<T>> {
    let read = async {
        let container = Container {
            pod: &pod.name,
            name: &pod.container,
        };
        let options = LogOptions {
            since,
            ..LogOptions::default()
        };
        let mut log = open_log(cluster, container, options).await.ok()?;
        let mut found: Vec<T> = Vec::new();
        while let Some((time, line)) = log.next().await.ok()? {
            let text = json_log::as_text(line);
            found.extend(text.lines().filter_map(|line| extract(time, line)));
        }
        Some(found)
    };
    tokio::time::timeout(SEARCH_TIMEOUT, read).await.ok()?
}

/// Returns the time of the first line of a server's log. The kubelet serves only the newest file
/// of a rotated log, which proves nothing about earlier times.
pub(crate) async fn log_beginning(cluster: &Cluster, pod: &observed::Pod) -> Option<Timestamp> {
    let params = LogParams {
        container: Some(pod.container.clone()),
        limit_bytes: Some(100),
        timestamps: true,
        ..LogParams::default()
    };
    let pods: Api<Pod> = cluster.api();
    let text = tokio::time::timeout(SEARCH_TIMEOUT, pods.logs(&pod.name, &params))
        .await
        .ok()?
        .ok()?;
    let first = text.lines().find_map(parse_line).map(|(time, _)| time);
    first.or(Timestamp::from_second(cluster.api_time()).ok())
}

/// Opens a log stream. Fails if the container has not run yet, or the requested previous
/// instance does not exist.
pub(crate) async fn open_log(
    cluster: &Cluster,
    container: Container<'_>,
    wanted: LogOptions,
) -> Result<Log, Fault> {
    let (ago, time) = match wanted.since {
        Some(Since::Ago(ago)) => (Some(ago), None),
        Some(Since::Time(time)) => (None, Some(time)),
        None => (None, None),
    };
    let params = LogParams {
        container: Some(container.name.to_owned()),
        follow: wanted.follow,
        previous: wanted.previous,
        tail_lines: wanted.tail,
        since_seconds: ago.map(seconds),
        // Truncate first, because kube rounds to whole seconds and might round up.
        since_time: time.and_then(|time| Timestamp::from_second(time.as_second()).ok()),
        timestamps: true,
        ..LogParams::default()
    };
    let pods: Api<Pod> = cluster.api();
    let text = pods.log_stream(container.pod, &params).await?;
    Ok(Log {
        text: Box::pin(text),
        part: Vec::new(),
    })
}

impl Log {
    /// Returns the next line with its timestamp, or `None` at the end of the log. Cancel safe.
    ///
    /// # Errors
    /// The connection broke.
    pub(crate) async fn next(&mut self) -> Result<Option<(Timestamp, String)>, Fault> {
        loop {
            let read = self.text.read_until(b'\n', &mut self.part).await;
            read.map_err(|error| Fault::Unconnected(describe_disconnect(&error)))?;
            let line = take(&mut self.part);
            if line.is_empty() {
                return Ok(None);
            }
            if let Some(line) = parse_line(&String::from_utf8_lossy(&line)) {
                return Ok(Some(line));
            }
        }
    }
}

/// Rounds up to whole seconds, at least one.
fn seconds(time: Duration) -> i64 {
    let seconds = time.as_millis().div_ceil(1000).max(1);
    i64::try_from(seconds).unwrap_or(i64::MAX)
}

/// Parses the kubelet's `2026-12-18T21:13:04.1Z text` format. The kubelet's own messages have no
/// timestamp and are dropped.
fn parse_line(line: &str) -> Option<(Timestamp, String)> {
    let (time, text) = line.trim_end_matches(['\n', '\r']).split_once(' ')?;
    Some((time.parse().ok()?, text.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    use kube::client::Body;

    #[tokio::test]
    async fn only_the_end_is_asked_for() {
        let service = tower::service_fn(|request: http::Request<Body>| async move {
            let asked = request.uri().to_string();
            Ok::<_, tower::BoxError>(http::Response::new(Body::from(asked.into_bytes())))
        });
        let pods: Api<Pod> = Api::namespaced(kube::Client::new(service, "default"), "n");
        let container = Container {
            pod: "zk-0",
            name: "zookeeper",
        };
        let end = Tail {
            lines: 20,
            bytes: 4096,
            since: Some(60),
            previous: true,
        };
        let asked = tail(&pods, container, end).await.unwrap();
        assert!(
            asked.starts_with("/api/v1/namespaces/n/pods/zk-0/log?"),
            "{asked}"
        );
        for wanted in [
            "container=zookeeper",
            "tailLines=20",
            "limitBytes=4096",
            "sinceSeconds=60",
            "previous=true",
        ] {
            assert!(asked.contains(wanted), "{wanted} is missing in {asked}");
        }
    }

    #[tokio::test]
    async fn line_by_line() {
        let text = b"2026-12-18T21:13:04.1Z one\r\n2026-12-18T22:13:04.05+01:00 \tat \xff\n\
            failed to watch\n2026-12-18T21:13:05Z ";
        let mut log = Log {
            text: Box::pin(&text[..]),
            part: Vec::new(),
        };
        let mut lines = Vec::new();
        while let Some((time, line)) = log.next().await.unwrap() {
            lines.push((time.to_string(), line));
        }
        let line = |time: &str, line: &str| (time.to_owned(), line.to_owned());
        assert_eq!(
            lines,
            [
                line("2026-12-18T21:13:04.1Z", "one"),
                line("2026-12-18T21:13:04.05Z", "\tat \u{fffd}"),
                line("2026-12-18T21:13:05Z", ""),
            ]
        );
    }
}
