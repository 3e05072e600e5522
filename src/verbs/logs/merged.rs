//! Merges several log streams by time, buffering one line of each.

use std::future::poll_fn;
use std::task::Context;
use std::task::Poll;
use std::time::Duration;

use futures::Stream;
use futures::StreamExt as _;
use tokio::time::timeout;

use crate::verbs::logs::line::Line;

pub(super) struct Merged<S> {
    logs: Vec<One<S>>,
    /// How long to wait for a stream's next line while others have one. `None` waits indefinitely.
    patience: Option<Duration>,
}

struct One<S> {
    lines: S,
    next: Option<Line>,
    state: State,
}

/// Whether the merge must wait for a stream.
#[derive(PartialEq)]
enum State {
    /// The stream may yield a line older than the buffered ones.
    Speaks,
    /// The stream timed out, and the merge continues without it.
    Quiet,
    Ended,
}

impl<S: Stream<Item = Line> + Unpin> Merged<S> {
    pub(super) fn new(logs: impl Iterator<Item = S>, patience: Option<Duration>) -> Self {
        let log = |lines| One {
            lines,
            next: None,
            state: State::Speaks,
        };
        Self {
            logs: logs.map(log).collect(),
            patience,
        }
    }

    /// Returns the oldest line, or `None` when all streams have ended.
    pub(super) async fn next(&mut self) -> Option<Line> {
        self.look().await;
        let there = self.logs.iter_mut().filter(|log| log.next.is_some());
        there
            .min_by_key(|log| log.next.as_ref().map(|line| line.begun))?
            .next
            .take()
    }

    /// Waits until every active stream has buffered a line or timed out.
    async fn look(&mut self) {
        let patience = self.patience.unwrap_or(Duration::MAX);
        while timeout(patience, poll_fn(|told| self.poll(told)))
            .await
            .is_err()
        {
            let silent = |log: &One<S>| log.next.is_none() && log.state == State::Speaks;
            self.logs
                .iter_mut()
                .filter(|it| silent(it))
                .for_each(|log| log.state = State::Quiet);
        }
    }

    fn poll(&mut self, told: &mut Context<'_>) -> Poll<()> {
        let logs = self.logs.iter_mut();
        logs.for_each(|log| log.poll(told));
        let is_open = |log: &One<S>| log.next.is_none() && log.state == State::Speaks;
        let has_line = self.logs.iter().any(|log| log.next.is_some());
        let is_over = self.logs.iter().all(|log| log.state == State::Ended);
        if !self.logs.iter().any(is_open) && (has_line || is_over) {
            Poll::Ready(())
        } else {
            Poll::Pending
        }
    }
}

impl<S: Stream<Item = Line> + Unpin> One<S> {
    fn poll(&mut self, told: &mut Context<'_>) {
        if self.next.is_some() || self.state == State::Ended {
            return;
        }
        match self.lines.poll_next_unpin(told) {
            Poll::Ready(Some(line)) => (self.next, self.state) = (Some(line), State::Speaks),
            Poll::Ready(None) => self.state = State::Ended,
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
                begun: time,
                level: None,
                text: at.to_string(),
            }
        };
        stream::iter(times.to_vec()).then(line)
    }

    /// Returns the lines' timestamps in output order, and the arrival time of the last line.
    async fn merged(logs: Vec<(&str, &[u64], u64)>, patience: Option<u64>) -> (Vec<u64>, u128) {
        let began = Instant::now();
        let logs = logs
            .into_iter()
            .map(|(server, times, late)| log(server, times, late).boxed());
        let mut merged = Merged::new(logs, patience.map(Duration::from_millis));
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
    async fn those_that_write_go_on_without_one_that_is_quiet() {
        let busy: Vec<u64> = (1..1000).collect();
        let logs = vec![("1", &busy[..], 0), ("2", &[500, 100_000], 0)];
        let (times, took) = merged(logs, Some(200)).await;
        assert_eq!((times.len(), took), (1001, 100_000));
        assert!(times.is_sorted(), "{times:?}");
    }
}
