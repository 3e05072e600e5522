//! Probes one server for its state with the four-letter words `srvr`, `conf`, `mntr` and `dirs`.
//! Failures are returned as values, within the timeout.

mod config_znode;
mod lost_stream_detection;
mod responses;

use std::time::Duration;

use futures::future::OptionFuture;
use tokio::time::Instant;
use tokio::time::timeout_at;

use crate::cluster::Unreachable;
use crate::cluster::server::access::Access;
use crate::cluster::server::client_limit_diagnosis::check_connection_limit;
use crate::cluster::server::probe::config_znode::Config;
use crate::cluster::server::probe::responses::from_mntr;
use crate::cluster::server::probe::responses::from_srvr;
use crate::cluster::server::probe_options::Depth;
use crate::cluster::server::stream::Stream;
use crate::ensemble::Mode;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::ProbeResponse;
use crate::zookeeper::admin::command;
use crate::zookeeper::four_letter::conf::Conf;
use crate::zookeeper::four_letter::mntr;
use crate::zookeeper::four_letter::mntr::Mntr;
use crate::zookeeper::four_letter::query::QueryError;
use crate::zookeeper::four_letter::query::begin_query;
use crate::zookeeper::four_letter::query::finish_query;
use crate::zookeeper::four_letter::query::query_until;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::short_responses::Dirs;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

/// Probes a server within its timeout. If multiplexing is disabled meanwhile, an unreachable server
/// is retried with a fresh timeout; that happens at most once in a run.
pub(crate) async fn probe_at(access: Access<'_>, depth: Depth) -> Probe {
    let mut is_multiplexed = access.is_multiplexed();
    loop {
        let probe = probe_once(access, depth).await;
        let was_multiplexed = std::mem::replace(&mut is_multiplexed, access.is_multiplexed());
        if was_multiplexed == is_multiplexed || !matches!(probe, Probe::Unreachable(_)) {
            return probe;
        }
    }
}

async fn probe_once(access: Access<'_>, depth: Depth) -> Probe {
    let deadline = access.deadline();
    match tokio::time::timeout(deadline, query_server(access, depth)).await {
        Ok(Ok(answer)) => Probe::Answered(Box::new(answer)),
        Ok(Err(probe)) => probe,
        Err(_) => timed_out(deadline),
    }
}

async fn query_server(access: Access<'_>, depth: Depth) -> Result<ProbeResponse, Probe> {
    let asker = Prober(access);
    // Details that come too late are left out, so that a serving server does not count as unreachable.
    let cutoff = Instant::now() + access.deadline() * 9 / 10;
    let InitialResponses {
        srvr,
        conf,
        spare,
        admin,
    } = asker.initial_queries(depth).await?;
    let numbers = match (depth, srvr.mode) {
        (Depth::Whole, _) => Some(mntr::has_check_metrics as StopCondition),
        (Depth::Full, _) => Some(mntr::has_status_metrics as StopCondition),
        (_, Some(Mode::Leader)) => Some(mntr::has_basic_metrics as StopCondition),
        _ => None,
    };
    // The leader's metrics say which servers are in sync, so they are not a detail.
    let metrics_cutoff = (srvr.mode != Some(Mode::Leader)).then_some(cutoff);
    let words = async {
        match (depth, srvr.mode, &conf) {
            (Depth::Sparing, Some(Mode::Leader), Err(QueryError::NotWhitelisted)) => {
                (Config::default(), asker.monitor(spare, numbers).await)
            }
            _ => {
                asker
                    .config_and_metrics(conf, spare, numbers, metrics_cutoff)
                    .await
            }
        }
    };
    let dirs = admin.map(|it| timeout_at(cutoff, command(it, "dirs", asker.stream_timeout())));
    let ((config, (ours, monitor)), dirs) = futures::join!(words, OptionFuture::from(dirs));
    let disk = match dirs {
        Some(Ok(Ok(response))) => responses::from_dirs(&responses::from_admin(&response)),
        Some(Ok(Err(_))) => timeout_at(cutoff, asker.disk_without_admin_server())
            .await
            .unwrap_or(None),
        _ => None,
    };
    let monitor = monitor.map(|monitor| Monitor {
        disk,
        most_connections: config.most_connections,
        ..monitor
    });
    let answer = from_srvr(&srvr, ours)?;
    Ok(ProbeResponse {
        needs_sasl: config.needs_sasl,
        id: config.id.filter(|_| answer.mode != Mode::Standalone),
        config: config.list,
        monitor,
        ..answer
    })
}

/// Sends the queries of one probe.
struct Prober<'a>(Access<'a>);

/// Decides whether enough of the `mntr` response has arrived to stop reading.
type StopCondition = fn(&[u8]) -> bool;

/// The results of the first queries, and the unused streams. One upgrade carries all queries to a
/// server.
struct InitialResponses {
    srvr: Srvr,
    conf: Result<Vec<u8>, QueryError>,
    /// An unused stream, whose query depends on whether the server leads. `None` if `srvr` needed
    /// it.
    spare: Option<Box<dyn Stream>>,
    /// The AdminServer stream, for full probes. A fourth client connection would be too many.
    admin: Option<Box<dyn Stream>>,
}

impl Prober<'_> {
    /// Sends `conf`, then `srvr` once the server has closed the first connection: `srvr` counts
    /// connections, and we must know how many are ours. A port-forward does not report that one of
    /// several streams was closed without a response, so that wait is limited to part of the
    /// timeout.
    async fn initial_queries(&self, depth: Depth) -> Result<InitialResponses, Probe> {
        let is_multiplexed = self.0.is_multiplexed();
        let (streams, admin) = self
            .streams(depth)
            .await
            .map_err(|why| self.unreachable(why))?;
        let [srvr, mut conf, spare] = streams;
        let begun = begin_query(&mut conf, Word::Conf, self.stream_timeout()).await;
        let timeout = match begun {
            Err(QueryError::TimedOut) => Duration::ZERO,
            _ => self.stream_timeout(),
        };
        let timeout = is_multiplexed.then_some(timeout);
        let (srvr, spare) = self.srvr(srvr, spare, timeout).await?;
        let conf = match begun {
            Ok(begun) => finish_query(&mut conf, Word::Conf, begun).ok_or(QueryError::TimedOut),
            Err(silence) => Err(silence),
        };
        Ok(InitialResponses {
            srvr,
            conf,
            spare,
            admin,
        })
    }

    /// Reads the member list and the metrics. If the list needs a session, the session gets the
    /// spare stream: opening it is a write, and so the slowest step.
    async fn config_and_metrics(
        &self,
        conf: Result<Vec<u8>, QueryError>,
        mut spare: Option<Box<dyn Stream>>,
        numbers: Option<StopCondition>,
        cutoff: Option<Instant>,
    ) -> (Config, (u64, Option<Monitor>)) {
        if let Some(spare) = spare.take_if(|_| conf == Err(QueryError::NotWhitelisted)) {
            let listed = Box::pin(config_znode::read_on_spare(
                self.0,
                spare,
                self.stream_timeout(),
            ));
            let (config, (_, monitor)) =
                futures::join!(listed, self.monitor_until(None, numbers, cutoff));
            return (config, (2, monitor));
        }
        // Run sequentially: unanswered queries are retried, and our address may have only one
        // connection left.
        (
            self.config(conf).await,
            self.monitor_until(spare, numbers, cutoff).await,
        )
    }

    async fn monitor_until(
        &self,
        spare: Option<Box<dyn Stream>>,
        numbers: Option<StopCondition>,
        cutoff: Option<Instant>,
    ) -> (u64, Option<Monitor>) {
        let monitor = self.monitor(spare, numbers);
        match cutoff {
            Some(cutoff) => timeout_at(cutoff, monitor).await.unwrap_or((2, None)),
            None => monitor.await,
        }
    }

    async fn streams(&self, depth: Depth) -> Result<Streams, Unreachable> {
        if depth < Depth::Full {
            return Ok((self.0.clients().await?, None));
        }
        let [srvr, conf, spare, admin] = self.0.clients_and_admin().await?;
        Ok(([srvr, conf, spare], Some(admin)))
    }

    /// The timeout for one of several streams.
    fn stream_timeout(&self) -> Duration {
        self.0.deadline() / 3
    }

    /// Sends `srvr`. If the server closes without responding, retries on the spare stream and then
    /// on a dedicated one, since our address may be near its connection limit. Also tries a
    /// dedicated stream after `timeout` without a response.
    async fn srvr(
        &self,
        stream: Box<dyn Stream>,
        spare: Box<dyn Stream>,
        timeout: Option<Duration>,
    ) -> Result<(Srvr, Option<Box<dyn Stream>>), Probe> {
        let deadline = self.0.deadline();
        let (answer, spare) =
            match Box::pin(lost_stream_detection::srvr(&self.0, stream, timeout)).await {
                (Err(closed), _) if is_closed(&closed) => (
                    Box::pin(lost_stream_detection::srvr(&self.0, spare, timeout))
                        .await
                        .0,
                    None,
                ),
                (answer, is_shared) => (answer, is_shared.then_some(spare)),
            };
        let answer = match answer {
            Err(closed) if is_closed(&closed) => {
                let alone = query_word(self.dial().await?, Word::Srvr, deadline).await;
                lost_stream_detection::detect_lost_stream(&self.0, &closed, &alone);
                alone
            }
            answer => answer,
        };
        match answer {
            Ok(answer) => Ok((Srvr::parse(&String::from_utf8_lossy(&answer)), spare)),
            Err(QueryError::NotServing) => {
                self.monitor(spare, None).await;
                Err(Probe::NotServing)
            }
            Err(silence) => Err(self.diagnose_failure(silence).await),
        }
    }

    /// A server that closes without responding may have reached its connection limit.
    async fn diagnose_failure(&self, silence: QueryError) -> Probe {
        match (is_closed(&silence), self.silence(silence)) {
            (true, Probe::Unreachable(what)) => match check_connection_limit(&self.0).await {
                Some(why) => Probe::UsedUp(format!("{what}: {why}")),
                None => Probe::Unreachable(what),
            },
            (_, probe) => probe,
        }
    }

    async fn dial(&self) -> Result<Box<dyn Stream>, Probe> {
        self.0.client().await.map_err(|why| self.unreachable(why))
    }

    fn unreachable(&self, why: Unreachable) -> Probe {
        match why {
            Unreachable::Forbidden(denied) => Probe::Forbidden(denied.right),
            Unreachable::Refused => Probe::Refused,
            Unreachable::TimedOut => timed_out(self.0.deadline()),
            other => Probe::Unreachable(other.to_string()),
        }
    }

    fn silence(&self, silence: QueryError) -> Probe {
        match silence {
            QueryError::NotServing => Probe::NotServing,
            QueryError::TimedOut => timed_out(self.0.deadline()),
            // The detail is dropped, because it only describes containerd's internals.
            QueryError::Refused(_) => Probe::Refused,
            other => Probe::Unreachable(other.to_string()),
        }
    }

    /// Reads the member list and server id from `conf`, retrying on a dedicated stream if there was
    /// no response. If `conf` is not whitelisted, reads them through an ordinary client session.
    async fn config(&self, conf: Result<Vec<u8>, QueryError>) -> Config {
        let conf = match (conf, self.0.deadline()) {
            (Err(why), deadline) if why != QueryError::NotWhitelisted => match self.dial().await {
                Ok(stream) => {
                    let alone = query_word(stream, Word::Conf, deadline).await;
                    lost_stream_detection::detect_lost_stream(&self.0, &why, &alone);
                    alone
                }
                Err(_) => Err(why),
            },
            (conf, _) => conf,
        };
        match conf {
            Ok(bytes) => {
                let conf = Conf::parse(&String::from_utf8_lossy(&bytes));
                Config {
                    list: conf.members().cloned(),
                    id: conf.server_id(),
                    needs_sasl: false,
                    most_connections: conf
                        .settings
                        .get("maxClientCnxns")
                        .and_then(|it| it.parse().ok()),
                }
            }
            Err(QueryError::NotWhitelisted) => config_znode::read_on_new_stream(self.0)
                .await
                .unwrap_or_default(),
            Err(_) => Config::default(),
        }
    }

    /// Returns how many of the connections counted by `srvr` were ours, and the `mntr` metrics if
    /// requested. Otherwise sends `ruok` on the spare stream, because a server logs a warning for
    /// each connection that closes unused.
    async fn monitor(
        &self,
        spare: Option<Box<dyn Stream>>,
        numbers: Option<StopCondition>,
    ) -> (u64, Option<Monitor>) {
        let (word, enough) = match numbers {
            Some(enough) => (Word::Mntr, enough),
            None => (Word::Ruok, (|_| false) as StopCondition),
        };
        let said = match spare {
            Some(spare) => query_until(spare, word, self.stream_timeout(), enough).await,
            None => Err(QueryError::Empty),
        };
        // Over a port-forward, a stream that the server rejected may simply hang.
        let untaken = |silence: &QueryError| is_closed(silence) || *silence == QueryError::TimedOut;
        let ours = 1 + u64::from(!said.as_ref().is_err_and(untaken));
        let said = match said {
            Err(silence) if untaken(&silence) && numbers.is_some() => {
                let alone = self
                    .query_dedicated(word, enough)
                    .await
                    .ok_or(QueryError::Empty);
                lost_stream_detection::detect_lost_stream(&self.0, &silence, &alone);
                alone.ok()
            }
            said => said.ok(),
        };
        let numbers = numbers.and(said);
        let read = |said: Vec<u8>| from_mntr(&Mntr::parse(&String::from_utf8_lossy(&said)));
        (ours, numbers.map(read))
    }

    async fn query_dedicated(&self, word: Word, enough: StopCondition) -> Option<Vec<u8>> {
        let stream = self.dial().await.ok()?;
        query_until(stream, word, self.0.deadline(), enough)
            .await
            .ok()
    }

    /// Returns the size of the snapshots and transaction logs, from the word `dirs`.
    async fn disk_without_admin_server(&self) -> Option<u64> {
        let said = self.query_dedicated(Word::Dirs, |_| false);
        let said = tokio::time::timeout(self.stream_timeout(), said)
            .await
            .ok()??;
        responses::from_dirs(&Dirs::parse(&String::from_utf8_lossy(&said)))
    }
}

type Streams = ([Box<dyn Stream>; 3], Option<Box<dyn Stream>>);

/// The server closed the connection.
fn is_closed(silence: &QueryError) -> bool {
    matches!(silence, QueryError::Empty | QueryError::Broken(_))
}

/// Single steps and the whole probe have the same timeout, so either expiry is reported the same
/// way.
fn timed_out(deadline: Duration) -> Probe {
    Probe::Unreachable(format!("no answer within {deadline:?}"))
}

#[cfg(test)]
mod tests;
