//! Reads server logs and extracts recent warnings and errors.
//! It has the limits and timeouts of a read, and the list of startup warnings that are ignored.

mod level;

use std::time::Duration;

use futures::future::join_all;
use tokio::time::timeout;

use crate::cluster::Fault;
use crate::cluster::observe::failure_causes::last_warning;
use crate::cluster::observe::logs;
use crate::cluster::observe::logs::Container;
use crate::cluster::observe::logs::LogOptions;
use crate::cluster::observe::logs::Tail;
use crate::cluster::observe::logs::open_log;
use crate::engine::Context;
pub(crate) use crate::engine::server_log::level::Level;
use crate::ensemble::Observed;
use crate::ensemble::json_log;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::trouble::exception;
use crate::health::checks::servers::SERVER_DOWN;
use crate::health::finding::Finding;
use crate::view::log_json_and_excerpts::RecentWarnings;

/// Warnings that ZooKeeper and its AdminServer's Jetty log at every start.
const STARTUP_WARNINGS: [&str; 3] = [
    "maxCnxns is not configured",
    "contextPath",
    "has uncovered http methods",
];

/// The number of lines searched for recent warnings and errors.
const TAIL_LINES: i64 = 100;

/// The age in seconds after which a running server's warning is considered outdated.
const RECENT_SECONDS: i64 = 120;

/// The byte limit of a read. The kubelet counts from the first requested line, so exceeding the
/// limit drops the newest lines.
const MAX_BYTES: i64 = 256 << 10;

/// Limits on the number of servers whose logs are read, and on the messages shown for each.
const MAX_SERVERS: usize = 3;
const MAX_MESSAGES: usize = 3;

/// The timeout for reading warnings. It is short because the rest of the output is ready.
const TAIL_TIMEOUT: Duration = Duration::from_secs(1);

/// The timeout for reading a whole log. The kubelet keeps 10 MiB by default.
const FULL_LOG_TIMEOUT: Duration = Duration::from_secs(10);

/// Selects the tail of a log.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TailOptions {
    /// The maximum number of lines.
    pub(crate) lines: i64,
    /// The maximum age in seconds.
    pub(crate) since: Option<i64>,
    /// Whether to read the previous container's log.
    pub(crate) previous: bool,
}

/// Returns the last lines of a server's log, or `None` if it is empty or no longer exists.
pub(crate) async fn read_tail(
    context: &Context<'_>,
    pod: &Pod,
    end: TailOptions,
) -> Result<Option<String>, Fault> {
    let tail = Tail {
        lines: end.lines,
        bytes: MAX_BYTES,
        since: end.since,
        previous: end.previous,
    };
    let text = logs::log(context.cluster, container(pod), tail).await?;
    // The kubelet sends this text with status 200 if the container no longer exists.
    let gone = text.starts_with("unable to retrieve container logs");
    Ok(Some(text.trim_end().to_owned()).filter(|text| !gone && !text.is_empty()))
}

/// Folds `after` over every line of a server's log. Returns `None` unless the log was read to its
/// end.
pub(crate) async fn fold_log<T>(
    context: &Context<'_>,
    pod: &Pod,
    after: impl Fn(Option<T>, &str) -> Option<T>,
) -> Option<T> {
    let read = async {
        let log = open_log(context.cluster, container(pod), LogOptions::default());
        let (mut log, mut last) = (log.await.ok()?, None);
        while let Some((_, line)) = log.next().await.ok()? {
            last = after(last, &json_log::as_text(line));
        }
        last
    };
    timeout(FULL_LOG_TIMEOUT, read).await.ok()?
}

fn container(pod: &Pod) -> Container<'_> {
    Container {
        pod: &pod.name,
        name: &pod.container,
    }
}

/// Returns recent log warnings and the last pod warning event for a few of the servers that are
/// down. Skips hung servers, which log nothing about the hang.
pub(crate) async fn down_server_warnings(
    context: &Context<'_>,
    seen: &Observed,
    findings: &[Finding],
) -> RecentWarnings {
    let down = findings.iter().filter(|it| it.id == SERVER_DOWN.id);
    let members = down.flat_map(|it| &it.servers);
    let members = members.filter_map(|id| seen.members.get(id));
    let speaking = members.filter(|member| !member.probe.is_inconclusive());
    let pods = speaking.filter_map(|member| Some((member.id, member.pod.as_ref()?)));

    let mut pods: Vec<_> = pods.collect();
    pods.sort_by_key(|(_, pod)| !pod.running && pod.last_end.is_none());
    let words = pods
        .into_iter()
        .take(MAX_SERVERS)
        .map(|(id, pod)| async move {
            let (words, event) = futures::join!(
                timeout(TAIL_TIMEOUT, container_warnings(context, pod, seen.now)),
                timeout(TAIL_TIMEOUT, last_warning(context.cluster, pod))
            );
            let mut words = match words {
                Ok(Ok(words)) => words,
                Ok(Err(Fault::Forbidden(denied))) => {
                    vec![format!("no log; this right is missing: {}", denied.right)]
                }
                _ => Vec::new(),
            };
            words.extend(event.ok().flatten());
            (id, words)
        });
    RecentWarnings(join_all(words).await.into_iter().collect())
}

/// Returns the container's recent warnings. If it has just restarted and has none, returns those of
/// the previous container.
async fn container_warnings(
    context: &Context<'_>,
    pod: &Pod,
    now: i64,
) -> Result<Vec<String>, Fault> {
    if !pod.running && pod.last_end.is_none() {
        return Ok(Vec::new());
    }
    let end = TailOptions {
        lines: TAIL_LINES,
        since: pod.running.then_some(RECENT_SECONDS),
        previous: false,
    };
    let last = last_warnings(&read_tail(context, pod, end).await?.unwrap_or_default());
    let is_new = pod
        .running_since
        .is_some_and(|since| now < since + RECENT_SECONDS);
    if !last.is_empty() || !pod.running || !is_new || pod.last_end.is_none() {
        return Ok(last);
    }
    let end = TailOptions {
        since: None,
        previous: true,
        ..end
    };
    let before = read_tail(context, pod, end).await?;
    Ok(last_warnings(&before.unwrap_or_default()))
}

/// Returns the last distinct warnings and errors, such as `ERROR Exiting JVM with code 1`. An
/// exception on the following line is appended.
fn last_warnings(log: &str) -> Vec<String> {
    let mut last: Vec<String> = Vec::new();
    let lines: Vec<&str> = log.lines().collect();
    let warnings = lines.iter().enumerate().rev().filter_map(|(at, line)| {
        let message = parse_warning(line)?;
        Some(
            match lines
                .get(at + 1)
                .and_then(|it| exception::from_log_line(it))
            {
                Some(thrown) => format!("{message}: {thrown}"),
                None => message,
            },
        )
    });
    for warning in warnings {
        if !last.contains(&warning) {
            last.push(warning);
        }
        if last.len() == MAX_MESSAGES {
            break;
        }
    }
    last.reverse();
    last
}

/// Extracts the level and message of a warning or error, dropping the time, thread and class.
fn parse_warning(line: &str) -> Option<String> {
    let level = Level::of(line).filter(|level| *level <= Level::Warn)?;
    let rest = line
        .split_once(level.as_str())
        .map_or(line, |(_, rest)| rest);
    let message = rest.split_once("] - ").map_or(rest, |(_, message)| message);
    let field = json_log::message(line);
    let message = field.as_deref().unwrap_or(message);
    let is_usual = STARTUP_WARNINGS.iter().any(|it| message.contains(it));
    (!is_usual).then(|| format!("{} {}", level.as_str(), message.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_heap_is_an_error_and_a_start_is_no_warning() {
        let heap = Level::of("# java.lang.OutOfMemoryError: Java heap space");
        assert_eq!(heap, Some(Level::Error));
        assert_eq!(
            parse_warning("12:00 - WARN  [main] - Empty contextPath"),
            None
        );
    }

    #[test]
    fn the_last_warnings_each_once() {
        let log = "\
            2026-12-18 21:13:04,123 [myid:1] - WARN  [main:o.a.Z@1] - too old\n\
            2026-12-18 21:13:04,123 [myid:1] - WARN  [Worker-[myid=1]-2:o.a.Q@401] - Cannot open channel to 2\n\
            java.net.ConnectException: Connection refused\n\
            2026-12-18 21:13:05,123 [myid:1] - INFO  [main:o.a.Z@1] - ERROR\n\
            2026-12-18 21:13:06,123 [myid:1] - WARN  [Worker-[myid=1]-2:o.a.Q@401] - Cannot open channel to 2\n\
            [2026-12-18 21:13:07,123] ERROR Cannot read x (org.apache.Zk)\n\
            2026-12-18 21:13:08,123 [myid:1] - ERROR [main:o.a.Z@1] - Exiting JVM with code 1\n";
        assert_eq!(
            last_warnings(log),
            [
                "WARN Cannot open channel to 2",
                "ERROR Cannot read x (org.apache.Zk)",
                "ERROR Exiting JVM with code 1"
            ]
        );
        assert!(last_warnings("unable to say anything").is_empty());
    }

    #[test]
    fn a_warning_is_quoted_with_its_exception() {
        let log = "12:00 - WARN  [main] - Exception when following the leader\njava.io.IOException: Unreasonable length = 7\n\tat a.B.c(B.java:1)";
        let quoted = "WARN Exception when following the leader: java.io.IOException: Unreasonable length = 7";
        assert_eq!(last_warnings(log), [quoted]);
    }
}
