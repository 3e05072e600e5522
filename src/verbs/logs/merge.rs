//! Merges the servers' streams by time for `logs`, buffering one line of each.

use std::future::poll_fn;
use std::task::Context;
use std::task::Poll;
use std::time::Duration;

use futures::Stream;
use futures::StreamExt as _;
use tokio::time::timeout;

use crate::verbs::logs::server_stream::Line;

pub(super) struct LogMerger<S> {
    logs: Vec<BufferedStream<S>>,
    /// How long to wait for a stream's next line while others have one. `None` waits indefinitely.
    max_wait: Option<Duration>,
}

struct BufferedStream<S> {
    lines: S,
    next: Option<Line>,
    state: StreamState,
}

/// Whether the merge must wait for a stream.
#[derive(PartialEq)]
enum StreamState {
    /// The stream may yield a line older than the buffered ones.
    Active,
    /// The stream timed out, and the merge continues without it.
    Quiet,
    Ended,
}

impl<S: Stream<Item = Line> + Unpin> LogMerger<S> {
    pub(super) fn new(logs: impl Iterator<Item = S>, timeout: Option<Duration>) -> Self {
        let log = |lines| BufferedStream {
            lines,
            next: None,
            state: StreamState::Active,
        };
        Self {
            logs: logs.map(log).collect(),
            max_wait: timeout,
        }
    }

    /// Returns the oldest line, or `None` when all streams have ended.
    pub(super) async fn next(&mut self) -> Option<Line> {
        self.fill_buffers().await;
        let existing = self.logs.iter_mut().filter(|log| log.next.is_some());
        existing
            .min_by_key(|log| log.next.as_ref().map(|line| line.message_start))?
            .next
            .take()
    }

    /// Waits until every active stream has buffered a line or timed out.
    async fn fill_buffers(&mut self) {
        let patience = self.max_wait.unwrap_or(Duration::MAX);
        while timeout(patience, poll_fn(|told| self.poll(told)))
            .await
            .is_err()
        {
            let silent =
                |log: &BufferedStream<S>| log.next.is_none() && log.state == StreamState::Active;
            self.logs
                .iter_mut()
                .filter(|it| silent(it))
                .for_each(|log| log.state = StreamState::Quiet);
        }
    }

    fn poll(&mut self, told: &mut Context<'_>) -> Poll<()> {
        let logs = self.logs.iter_mut();
        logs.for_each(|log| log.poll(told));
        let is_open =
            |log: &BufferedStream<S>| log.next.is_none() && log.state == StreamState::Active;
        let has_line = self.logs.iter().any(|log| log.next.is_some());
        let is_over = self.logs.iter().all(|log| log.state == StreamState::Ended);
        if !self.logs.iter().any(is_open) && (has_line || is_over) {
            Poll::Ready(())
        } else {
            Poll::Pending
        }
    }
}

impl<S: Stream<Item = Line> + Unpin> BufferedStream<S> {
    fn poll(&mut self, told: &mut Context<'_>) {
        if self.next.is_some() || self.state == StreamState::Ended {
            return;
        }
        match self.lines.poll_next_unpin(told) {
            Poll::Ready(Some(line)) => (self.next, self.state) = (Some(line), StreamState::Active),
            Poll::Ready(None) => self.state = StreamState::Ended,
            Poll::Pending => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use futures::stream;
    use k8s_openapi::jiff::Timestamp;
    use tokio::time::Instant;
    use tokio::time::sleep_until;

    /// Simulates a server that logs at `times`, with each line delayed by `late`, all in
    /// milliseconds.
    fn log(server: &str, times: &[u64], late: u64) -> impl Stream<Item = Line> + use<> {
        let (began, server) = (Instant::now(), server.parse().unwrap());
        let line = move |at: u64| async move {
            sleep_until(began + Duration::from_millis(at + late)).await;
            let time = Timestamp::from_millisecond(i64::try_from(at).unwrap()).unwrap();
            Line {
                server,
                time,
                message_start: time,
                level: None,
                text: at.to_string(),
            }
        };
        stream::iter(times.to_vec()).then(line)
    }

    /// Returns the lines' timestamps in output order, and the arrival time of the last line.
    async fn merged(logs: Vec<(&str, &[u64], u64)>, timeout: Option<u64>) -> (Vec<u64>, u128) {
        let began = Instant::now();
        let logs = logs
            .into_iter()
            .map(|(server, times, late)| log(server, times, late).boxed());
        let mut merged = LogMerger::new(logs, timeout.map(Duration::from_millis));
        let mut times = Vec::new();
        while let Some(line) = merged.next().await {
            times.push(line.text.parse().unwrap());
        }
        (times, began.elapsed().as_millis())
    }

    #[tokio::test(start_paused = true)]
    async fn in_the_order_of_time_however_late_one_comes() {
        let logs = vec![
            ("1", &[1, 4, 5][..], 0),
            ("2", &[2, 3, 6], 9000),
            ("3", &[], 0),
        ];
        assert_eq!(merged(logs, None).await.0, [1, 2, 3, 4, 5, 6]);
    }

    /// The merge waits once for a quiet stream, and again only after that stream yields a line.
    #[tokio::test(start_paused = true)]
    async fn an_idle_log_does_not_delay_the_others() {
        let busy: Vec<u64> = (1..1000).collect();
        let logs = vec![("1", &busy[..], 0), ("2", &[500, 100_000], 0)];
        let (times, took) = merged(logs, Some(200)).await;
        assert_eq!((times.len(), took), (1001, 100_000));
        assert!(times.is_sorted(), "{times:?}");
    }
}
