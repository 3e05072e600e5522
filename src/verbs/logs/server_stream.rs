//! Streams one server's log for `logs`. With `--follow`, it continues across container restarts and
//! new pods. It has the idle timeout and the backoff before a log is reopened.

use std::cell::RefCell;
use std::time::Duration;

use futures::Stream;
use futures::stream::unfold;
use k8s_openapi::jiff::Timestamp;
use tokio::time::Instant;
use tokio::time::sleep;
use tokio::time::timeout;

use crate::cluster::Fault;
use crate::cluster::observe::logs::Container;
use crate::cluster::observe::logs::Log;
use crate::cluster::observe::logs::LogOptions;
use crate::cluster::observe::logs::Since;
use crate::cluster::observe::logs::open_log;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::engine::server_log::Level;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;

/// The initial and the maximum delay before reopening a log.
const REOPEN_BACKOFF: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(10)];

/// How long a log may be silent before the read fails. With `--follow`, the pod is looked up again
/// instead, because a lost node does not close the stream.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

pub(super) struct ServerLog<'a> {
    context: &'a Context<'a>,
    name: EnsembleName,
    id: ServerId,
    /// The pod to read from, if it is currently known.
    pod: Option<Pod>,
    /// The UID of the pod that the timestamps below refer to.
    uid: String,
    options: LogOptions,
    log: Option<Log>,
    /// When this pod's log was first opened.
    since: Option<Instant>,
    /// The timestamp of the last line.
    last: Option<Timestamp>,
    /// The level and start time of the current message.
    message: Option<(Level, Timestamp)>,
    /// Lines up to this timestamp were read before the log was reopened, and are skipped.
    read: Option<Timestamp>,
    pause: Duration,
}

impl<'a> ServerLog<'a> {
    pub(super) fn new(
        context: &'a Context<'a>,
        seen: &Observed,
        id: ServerId,
        wanted: LogOptions,
    ) -> Self {
        let pod = pod_of(seen, id);
        Self {
            context,
            name: seen.name.clone(),
            id,
            uid: pod.as_ref().map_or_else(String::new, |pod| pod.uid.clone()),
            pod,
            options: wanted,
            log: None,
            since: None,
            last: None,
            message: None,
            read: None,
            pause: REOPEN_BACKOFF[0],
        }
    }

    /// With `--follow`, tries to open the log up front, so that the existing lines of several logs
    /// are merged in order.
    pub(super) async fn open_eagerly(mut self) -> Self {
        if self.options.follow && self.pod.is_some() {
            self.log = self.try_open().await.ok();
        }
        self
    }

    /// Returns the stream of lines. A read failure is added to `faults`. With `--follow`, it is
    /// also printed immediately, because the other logs continue.
    pub(super) fn lines(
        self,
        faults: &'a RefCell<Vec<(ServerId, Fault)>>,
    ) -> impl Stream<Item = Line> + 'a {
        unfold(self, move |mut source| async move {
            let fault = match source.next().await {
                Ok(line) => return Some((line?, source)),
                Err(fault) => fault,
            };
            if source.options.follow {
                let text = format!("the log of server {} ends here: {fault}", source.id);
                source.context.ui.warning(&text);
            }
            faults.borrow_mut().push((source.id, fault));
            None
        })
    }

    async fn next(&mut self) -> Result<Option<Line>, Fault> {
        loop {
            let Some(log) = &mut self.log else {
                self.open().await?;
                continue;
            };
            let said = timeout(IDLE_TIMEOUT, log.next()).await;
            match said {
                Ok(Ok(Some((time, text)))) => {
                    if self.read.is_none_or(|read| read < time) {
                        return Ok(Some(self.line(time, text)));
                    }
                }
                Ok(end) if !self.options.follow => return end.map(|_| None),
                Err(_) if !self.options.follow => return Err(self.idle_fault()),
                Ok(_) => self.wait().await?,
                Err(_) => self.refresh_pod().await?,
            }
        }
    }

    fn line(&mut self, time: Timestamp, text: String) -> Line {
        (self.last, self.pause) = (Some(time), REOPEN_BACKOFF[0]);
        let message = Level::of(&text).map(|level| (level, time));
        self.message = message.or(self.message);
        Line {
            server: self.id,
            time,
            message_start: self.message.map_or(time, |(_, begun)| begun),
            level: self.message.map(|(level, _)| level),
            text,
        }
    }

    /// With `--follow`, waits for a container that has not started yet.
    async fn open(&mut self) -> Result<(), Fault> {
        if self.pod.is_none() {
            return self.wait().await;
        }
        match self.try_open().await {
            Err(fault) if !self.options.follow || is_final(&fault) => return Err(fault),
            Err(_) => self.wait().await?,
            Ok(log) => self.log = Some(log),
        }
        Ok(())
    }

    async fn try_open(&mut self) -> Result<Log, Fault> {
        let pod = self.pod.clone().unwrap_or_default();
        let container = Container {
            pod: &pod.name,
            name: &pod.container,
        };
        let log = open_log(self.context.cluster, container, self.options).await?;
        self.since.get_or_insert_with(Instant::now);
        Ok(log)
    }

    async fn wait(&mut self) -> Result<(), Fault> {
        sleep(self.pause).await;
        self.pause = REOPEN_BACKOFF[1].min(self.pause * 2);
        self.refresh_pod().await
    }

    /// Looks up the pod before the log is reopened. Reading resumes after the last line in the same
    /// pod, or starts at the beginning in a new one.
    async fn refresh_pod(&mut self) -> Result<(), Fault> {
        (self.log, self.message) = (None, None);
        let seen = match observe_pods(self.context.cluster, &self.name).await {
            Err(fault) if fault.is_transient() => None,
            seen => seen?,
        };
        self.pod = seen.and_then(|seen| pod_of(&seen, self.id));
        let Some(pod) = self.pod.as_ref().filter(|pod| pod.uid != self.uid) else {
            self.resume();
            return Ok(());
        };
        self.uid.clone_from(&pod.uid);
        (self.last, self.since, self.read) = (None, None, None);
        (self.options.tail, self.options.since) = (None, None);
        Ok(())
    }

    /// Resumes after the last line, or from the first open if there was no line. A log that was
    /// never opened keeps its original options.
    fn resume(&mut self) {
        if let Some(since) = self.since {
            let unread = Since::Ago(since.elapsed());
            self.options.tail = None;
            self.options.since = Some(self.last.map_or(unread, Since::Time));
        }
        self.read = self.last;
    }

    fn idle_fault(&self) -> Fault {
        Fault::Deadline {
            what: format!("the log of server {}", self.id),
            after: IDLE_TIMEOUT,
        }
    }
}

/// Returns true if retrying cannot help.
fn is_final(fault: &Fault) -> bool {
    fault.is_forbidden() || matches!(fault, Fault::Unauthorized)
}

fn pod_of(seen: &Observed, id: ServerId) -> Option<Pod> {
    seen.members.get(&id)?.pod.clone()
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Line {
    pub(super) server: ServerId,
    /// The timestamp, from the node's clock.
    pub(super) time: Timestamp,
    /// The timestamp of the message's first line. Sorting by it keeps multi-line messages together.
    pub(super) message_start: Timestamp,
    /// The level of the enclosing message, if known.
    pub(super) level: Option<Level>,
    pub(super) text: String,
}
