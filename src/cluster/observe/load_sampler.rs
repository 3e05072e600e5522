//! Samples a server's counters, mainly for `top`, with at most one connection for each refresh, and
//! never resets them. Holds the interval at which watches and ephemeral znodes are counted.
//!
//! The AdminServer answers any number of commands on one connection, which stays open. Without an
//! AdminServer, a server gets one four-letter word, which takes a connection, and shows less.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::Value;
use tokio::time::Instant;

use crate::cluster::Unreachable;
use crate::cluster::fault::forbidden::Denied;
use crate::cluster::observe::connected_clients::ip_address;
use crate::cluster::observe::connected_clients::session_id;
use crate::cluster::server::access::Access;
use crate::cluster::server::admin_report::CONNECTIONS;
use crate::cluster::server::admin_report::EPHEMERALS;
use crate::cluster::server::admin_report::MAX_LISTED_PATHS;
use crate::cluster::server::admin_report::WATCHES;
use crate::cluster::server::stream::Stream;
use crate::ensemble::Zxid;
use crate::ensemble::load_sample::Breakdown;
use crate::ensemble::load_sample::ConnectionLoad;
use crate::ensemble::load_sample::HEAP_MAX;
use crate::ensemble::load_sample::HEAP_USED;
use crate::ensemble::load_sample::LoadSample;
use crate::zookeeper::admin;
use crate::zookeeper::admin::AdminError;
use crate::zookeeper::four_letter::cons;
use crate::zookeeper::four_letter::line_parser;
use crate::zookeeper::four_letter::mntr::Mntr;
use crate::zookeeper::four_letter::query::QueryError;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

/// Jetty closes a connection that is idle for 30 seconds.
const MAX_IDLE: Duration = Duration::from_secs(20);

/// The time for which the counts of watches and ephemeral znodes are reused. A server copies them under a lock.
const LISTING_INTERVAL: Duration = Duration::from_secs(10);
const FAILED_LISTING_INTERVAL: Duration = Duration::from_secs(300);

type CountsBySession = Option<BTreeMap<u64, u64>>;

pub(crate) struct LoadSampler {
    began: Instant,
    /// `None` until the server has answered.
    has_admin_server: Option<bool>,
    /// The open connection, and the time of its last use.
    connection: Option<(Box<dyn Stream>, Instant)>,
    refused_words: BTreeSet<Word>,
    /// The watches and the ephemeral znodes, and the time until which they are reused.
    listings: Option<([CountsBySession; 2], Instant)>,
}

impl LoadSampler {
    pub(crate) fn new() -> Self {
        Self {
            began: Instant::now(),
            has_admin_server: None,
            connection: None,
            refused_words: BTreeSet::new(),
            listings: None,
        }
    }

    /// The outer error is a missing permission, and the inner one says why the server gave no sample.
    pub(crate) async fn sample(
        &mut self,
        server: &Access<'_>,
        by: Breakdown,
    ) -> Result<Result<LoadSample, String>, Box<Denied>> {
        match self.try_sample(server, by).await {
            Err(SampleError::Unreachable(Unreachable::Forbidden(denied))) => Err(Box::new(denied)),
            result => Ok(result.map_err(|why| why.to_string())),
        }
    }

    async fn try_sample(
        &mut self,
        server: &Access<'_>,
        by: Breakdown,
    ) -> Result<LoadSample, SampleError> {
        if self.has_admin_server != Some(false) {
            match self.ask_admin_server(server, by).await {
                Ok(sample) => {
                    self.has_admin_server = Some(true);
                    return Ok(sample);
                }
                Err(why)
                    if self.has_admin_server.is_some()
                        || matches!(why, SampleError::Unreachable(Unreachable::Forbidden(_))) =>
                {
                    return Err(why);
                }
                Err(why @ SampleError::Admin(AdminError::NotServing)) => return Err(why),
                Err(_) => {}
            }
        }
        self.send_word(server, by)
            .await
            .inspect(|_| self.has_admin_server = Some(false))
    }

    async fn ask_admin_server(
        &mut self,
        server: &Access<'_>,
        by: Breakdown,
    ) -> Result<LoadSample, SampleError> {
        let mut stream = match self.connection.take() {
            Some((stream, used)) if used.elapsed() < MAX_IDLE => stream,
            _ => server.admin().await?,
        };
        let mut command = async |name: &'static str| {
            admin::command_keep_alive(&mut stream, name, server.deadline())
                .await
                .map_err(|why| match why {
                    AdminError::Broken(error) => SampleError::Unreachable(error.into()),
                    // Without a quorum, some commands fail with an exception.
                    AdminError::Status {
                        status: 500 | 503, ..
                    } => AdminError::NotServing.into(),
                    why => why.into(),
                })
        };
        let mut sample = LoadSample::default();
        // This comes first, so that all servers' zxids are from nearly the same moment.
        if by == Breakdown::Server {
            sample.zxid = command("server_stats").await?["server_stats"]["last_processed_zxid"]
                .as_u64()
                .map(Zxid);
        }
        let monitor = command("monitor").await?;
        sample.time = self.began.elapsed();
        sample.mode = Some(
            monitor["server_state"]
                .as_str()
                .and_then(|it| it.parse().ok())
                .ok_or(AdminError::NotServing)?,
        );
        sample.metrics = monitor
            .as_object()
            .into_iter()
            .flatten()
            .filter_map(|(key, value)| Some((key.clone(), value.as_f64()?)))
            .collect();
        if by == Breakdown::Server && sample.metric(HEAP_MAX).is_none() {
            sample
                .metrics
                .extend(heap(&command("environment").await?).into_iter().flatten());
        }
        if by == Breakdown::Client {
            let report = command("connections").await?;
            sample.time = self.began.elapsed();
            sample.connections = CONNECTIONS
                .iter()
                .filter_map(|key| report[key].as_array())
                .flatten()
                .filter_map(connection_from_json)
                .collect();
        }
        self.connection = Some((stream, Instant::now()));
        if by == Breakdown::Client {
            [sample.watches, sample.ephemerals] = self.listings(&sample, server.deadline()).await;
        }
        Ok(sample)
    }

    /// Returns the counts of watches and of ephemeral znodes. A server without clients is not asked.
    async fn listings(&mut self, sample: &LoadSample, deadline: Duration) -> [CountsBySession; 2] {
        let mut all: [CountsBySession; 2] = [None, None];
        match &self.listings {
            Some((counts, expiry)) if Instant::now() < *expiry => return counts.clone(),
            _ if sample.connections.is_empty() => return all,
            _ => {}
        }
        for (counts, ([name, field], total)) in all
            .iter_mut()
            .zip([(WATCHES, "watch_count"), (EPHEMERALS, "ephemerals_count")])
        {
            if sample.count(total) == Some(0) {
                *counts = Some(BTreeMap::new());
            } else if let Some(..MAX_LISTED_PATHS) = sample.count(total)
                && let Some((mut stream, _)) = self.connection.take()
                && let Ok(report) = admin::command_keep_alive(&mut stream, name, deadline).await
            {
                *counts = counts_by_session(&report[field]);
                self.connection = Some((stream, Instant::now()));
            }
        }
        let lifetime = if self.connection.is_some() {
            LISTING_INTERVAL
        } else {
            FAILED_LISTING_INTERVAL
        };
        self.listings = Some((all.clone(), Instant::now() + lifetime));
        all
    }

    /// Sends the most informative word that the server allows.
    async fn send_word(
        &mut self,
        server: &Access<'_>,
        by: Breakdown,
    ) -> Result<LoadSample, SampleError> {
        let words: &[Word] = match by {
            Breakdown::Server => &[Word::Mntr, Word::Srvr],
            Breakdown::Client => &[Word::Cons, Word::Stat],
            Breakdown::Path => &[Word::Mntr],
        };
        for &word in words {
            if self.refused_words.contains(&word) {
                continue;
            }
            let stream = server.client().await?;
            // The end of a response can arrive a second late, so the time is that of the request.
            let time = self.began.elapsed();
            match query_word(stream, word, server.deadline()).await {
                Err(QueryError::NotWhitelisted) => drop(self.refused_words.insert(word)),
                response => {
                    return Ok(LoadSample {
                        time,
                        ..parse_response(word, &String::from_utf8_lossy(&response?))
                    });
                }
            }
        }
        Err(SampleError::NotAllowed(words[0]))
    }
}

#[derive(Debug, thiserror::Error)]
enum SampleError {
    #[error(transparent)]
    Unreachable(#[from] Unreachable),
    #[error(transparent)]
    Admin(#[from] AdminError),
    #[error(transparent)]
    Word(#[from] QueryError),
    #[error("its AdminServer does not respond, and {0} is not in its 4lw.commands.whitelist")]
    NotAllowed(Word),
}

/// Reads the heap from the `environment` command, for the default metrics provider, which lacks it.
fn heap(environment: &Value) -> Option<[(String, f64); 2]> {
    let bytes = |key: &str| {
        Some(
            environment[key]
                .as_str()?
                .strip_suffix("MB")?
                .parse::<f64>()
                .ok()?
                * f64::from(1 << 20),
        )
    };
    Some([
        (
            HEAP_USED.to_owned(),
            bytes("os.memory.total")? - bytes("os.memory.free")?,
        ),
        (HEAP_MAX.to_owned(), bytes("os.memory.max")?),
    ])
}

fn connection_from_json(entry: &Value) -> Option<(String, ConnectionLoad)> {
    let socket = entry["remote_socket_address"].as_str()?;
    let session = entry["session_id"]
        .as_i64()
        .filter(|it| *it != 0)?
        .cast_unsigned();
    Some((
        socket.to_owned(),
        ConnectionLoad {
            address: ip_address(socket)?,
            session: Some(session),
            received: entry["packets_received"].as_f64()?,
        },
    ))
}

fn counts_by_session(paths: &Value) -> CountsBySession {
    paths
        .as_object()?
        .iter()
        .map(|(session, paths)| {
            Some((
                session.parse::<i64>().ok()?.cast_unsigned(),
                paths.as_array()?.len() as u64,
            ))
        })
        .collect()
}

fn parse_response(word: Word, text: &str) -> LoadSample {
    let mut sample = LoadSample::default();
    match word {
        Word::Mntr => {
            let mntr = Mntr::parse(text);
            sample.mode = mntr.server_state();
            sample.metrics = mntr
                .values()
                .iter()
                .filter_map(|(key, value)| {
                    Some((
                        key.strip_prefix("zk_")?.to_owned(),
                        value.parse().ok().filter(|it: &f64| it.is_finite())?,
                    ))
                })
                .collect();
        }
        Word::Srvr => {
            let srvr = Srvr::parse(text);
            (sample.mode, sample.zxid) = (srvr.mode, srvr.zxid);
            let lines = [
                ("packets_received", "Received:"),
                ("outstanding_requests", "Outstanding:"),
                ("num_alive_connections", "Connections:"),
            ];
            sample.metrics = lines
                .iter()
                .filter_map(|(key, label)| {
                    Some(((*key).to_owned(), line_parser::number(text, label)?))
                })
                .collect();
        }
        _ => {
            sample.connections = cons::connections(text)
                .into_iter()
                .filter_map(|it| {
                    let load = ConnectionLoad {
                        address: ip_address(&it.client)?,
                        session: it.session().and_then(session_id),
                        received: it.fields.get("recved")?.parse().ok()?,
                    };
                    // `stat` has no session ids, but the connection of a four-letter word has only one request.
                    (load.session.is_some() || 1.0 < load.received).then_some((it.client, load))
                })
                .collect();
        }
    }
    // The word's own connection is counted too.
    if let Some(connections) = sample.metrics.get_mut("num_alive_connections") {
        *connections -= 1.0;
    }
    sample
}
