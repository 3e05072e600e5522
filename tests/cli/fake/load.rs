//! A fake server under a steady load: its counters grow with the test's clock.

use serde_json::Map;
use serde_json::Value;
use serde_json::json;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;
use tokio::time::Instant;

use crate::fake::server::Server;
use crate::fake::server_responses;

/// A client's connection: its socket, its session and its requests per second.
pub(crate) type Connection = (&'static str, i64, u64);

#[derive(Clone, Debug)]
pub(crate) struct Load {
    pub(crate) since: Instant,
    /// Scales the requests, the latency and the reads.
    pub(crate) factor: u64,
    /// Whether the metrics have the names of the Prometheus provider.
    pub(crate) has_prometheus: bool,
    /// The prefix of the metrics that are reset after the first sample. All are reset if it is empty.
    pub(crate) reset: Option<&'static str>,
    pub(crate) connections: &'static [Connection],
    /// The reported total. Each session has three watches and one ephemeral znode.
    pub(crate) watch_count: u64,
    /// The top-level znode that is read and written. `/app` is only read.
    pub(crate) znode: &'static str,
}

impl Load {
    /// Answers one four-letter word, or all requests on a connection to the AdminServer.
    pub(crate) async fn serve(&self, stream: &mut DuplexStream, heard: impl Fn(&str) -> Server) {
        let mut buffer = [0; 512];
        while let Ok(length @ 1..) = stream.read(&mut buffer).await {
            let request = String::from_utf8_lossy(&buffer[..length]);
            let response = match request.strip_prefix("GET /commands/") {
                Some(rest) => {
                    let command = rest.split(' ').next().unwrap();
                    let body = self.command(&heard(command), command).to_string();
                    format!(
                        "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}",
                        body.len()
                    )
                }
                None => self.word(&heard(&request), &request),
            };
            if stream.write_all(response.as_bytes()).await.is_err()
                || !request.contains("keep-alive")
            {
                return;
            }
        }
    }

    /// All counters start at a million, so that only their differences give the rates.
    fn counter(&self, name: &str, rate: u64) -> u64 {
        let seconds = self.since.elapsed().as_secs();
        let is_reset = 0 < seconds && self.reset.is_some_and(|it| name.starts_with(it));
        rate * seconds + if is_reset { 0 } else { 1_000_000 }
    }

    fn metrics(&self, server: &Server) -> Map<String, Value> {
        let named = |prometheus: String, default: String| {
            if self.has_prometheus {
                prometheus
            } else {
                default
            }
        };
        let mut rates = vec![
            ("uptime".to_owned(), 1000),
            ("packets_received".to_owned(), 50 * self.factor),
        ];
        for (name, count, sum) in [
            ("readlatency", 30, 30 * self.factor),
            ("updatelatency", 10, 70 * self.factor),
            ("fsynctime", 10, 15),
        ] {
            rates.push((named(format!("{name}_count"), format!("cnt_{name}")), count));
            rates.push((named(format!("{name}_sum"), format!("sum_{name}")), sum));
        }
        for (znode, way, rate) in [
            ("app", "read", 20 * self.factor),
            (self.znode, "read", 10 * self.factor),
            (self.znode, "write", 500),
        ] {
            rates.push((
                named(
                    format!("{way}_per_namespace_sum{{key=\"{znode}\"}}"),
                    format!("sum_{znode}_{way}_per_namespace"),
                ),
                rate,
            ));
        }
        let mut all = json!({
            "server_state": if server.leads { "leader" } else { "follower" },
            "outstanding_requests": server.writes.outstanding(),
            "num_alive_connections": self.connections.len() + usize::from(!server.admin),
            "watch_count": self.watch_count,
            "ephemerals_count": self.connections.len(),
        });
        for (name, rate) in rates {
            all[&name] = self.counter(&name, rate).into();
        }
        if self.has_prometheus {
            all[r#"jvm_memory_bytes_used{area="heap"}"#] = json!(64 << 20);
            all[r#"jvm_memory_bytes_max{area="heap"}"#] = json!(256 << 20);
        }
        all.as_object().unwrap().clone()
    }

    fn command(&self, server: &Server, command: &str) -> Value {
        let paths = |paths: &[&str]| -> Value {
            self.connections
                .iter()
                .map(|(_, session, _)| (session.to_string(), paths))
                .collect()
        };
        match command {
            "monitor" => self.metrics(server).into(),
            "server_stats" => {
                let zxid = u64::from_str_radix(&server.zxid[2..], 16).unwrap();
                json!({"server_stats": {"last_processed_zxid": zxid}})
            }
            "environment" => {
                json!({"os.memory.free": "36MB", "os.memory.total": "100MB", "os.memory.max": "256MB"})
            }
            "connections" => {
                let entry = |(socket, session, rate): &Connection| {
                    json!({"remote_socket_address": socket, "session_id": session,
                    "packets_received": self.counter("recved", *rate)})
                };
                let all: Vec<Value> = self.connections.iter().map(entry).collect();
                json!({"connections": all[..1], "secure_connections": all[1..]})
            }
            "watches" => json!({"session_id_to_watched_paths": paths(&["/a", "/b", "/c"])}),
            "dump" => json!({"session_id_to_ephemeral_paths": paths(&["/lock"])}),
            _ => json!({"error": "Unknown command"}),
        }
    }

    fn word(&self, server: &Server, word: &str) -> String {
        let recorded = String::from_utf8(server_responses::answer(server, word)).unwrap();
        if server.unlisted.contains(&word) {
            return recorded;
        }
        let metrics = self.metrics(server);
        let connection = |(socket, session, rate): &Connection| {
            let session = if word == "cons" {
                format!(",sid={session:#x}")
            } else {
                String::new()
            };
            format!(
                " /{socket}[1](queued=0,recved={},sent=0{session})",
                self.counter("recved", *rate)
            )
        };
        let replace = |line: &str| match line.trim() {
            it if it.starts_with("Received:") => {
                format!("Received: {}", metrics["packets_received"])
            }
            it if it.starts_with("Connections:") => {
                format!("Connections: {}", metrics["num_alive_connections"])
            }
            it if it.contains("recved=3") => self
                .connections
                .iter()
                .map(connection)
                .collect::<Vec<_>>()
                .join("\n"),
            _ => line.to_owned(),
        };
        let lines: Vec<String> = match word {
            "mntr" => metrics
                .iter()
                .map(|(key, value)| format!("zk_{key}\t{}", value.to_string().trim_matches('"')))
                .collect(),
            _ => recorded.lines().map(replace).collect(),
        };
        lines.join("\n") + "\n"
    }
}
