//! The reasons why a server rejects a client, and the log line or counter that shows each. They come
//! from ZooKeeper's connection factories, `ZooKeeperServer`, `AuthenticationHelper` and `RequestThrottler`.
//! It holds how much of a log is read, and the thresholds from which rejections are persistent.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::ensemble::ServerId;
use crate::ensemble::log_lines::Level;
use crate::ensemble::log_lines::LogLine;
use crate::ensemble::log_lines::SERVER;
use crate::ensemble::log_lines::line;

/// The part of each log that is read, in seconds.
pub(crate) const WINDOW: u64 = 900;

/// The number of clients that are named for one reason.
pub(crate) const NAMED_CLIENTS: usize = 3;

/// Rejections within this many seconds are one attempt, such as that of all clients after an election.
const ATTEMPT: i64 = 10;
const MIN_ATTEMPTS: i64 = 3;

/// Rejections have ended after twice their usual interval, but not before this many seconds.
const MIN_SILENCE: i64 = 60;

/// Whether a log that begins at this Unix time lacks the server's start, and is too short to judge. The
/// rejections that it has may continue a series, so they need the whole window.
pub(crate) fn is_log_too_short(
    beginning: i64,
    started: i64,
    now: i64,
    has_rejections: bool,
) -> bool {
    let needed = if has_rejections {
        WINDOW.cast_signed()
    } else {
        MIN_SILENCE
    };
    started + MIN_ATTEMPTS * ATTEMPT < beginning && now - beginning < needed
}

#[derive(Debug)]
pub(crate) struct Reason {
    pub(crate) evidence: Evidence,
    /// Whether a healthy client meets it now and then, so that only its own repetitions count.
    is_ordinary: bool,
    /// Whether the plugin itself causes it at a third-party server, for which it has no credentials.
    pub(crate) is_caused_by_plugin: bool,
    /// Completes "the servers keep rejecting a client, because".
    pub(crate) problem: &'static str,
    pub(crate) cure: &'static str,
    pub(crate) limit: Option<Limit>,
}

#[derive(Debug)]
pub(crate) enum Evidence {
    /// A line, and a further condition on the previous line and on that one.
    Line(LogLine, fn(&str, &str) -> bool),
    /// A metric that rises. Only reasons that the servers do not log have one.
    Counter(&'static str),
}

/// The setting that a client exceeds.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Limit {
    /// The line has its value.
    Connections(&'static str),
    /// The line has the size of the request.
    MaxBuffer,
    /// It is off by default.
    Throttle(&'static str),
}

const CONNECTION: &[&str] = &["NIOServerCnxn", "NettyServerCnxn"];
const NETTY: &[&str] = &["NettyServerCnxnFactory"];

const fn logged(line: LogLine, problem: &'static str, cure: &'static str) -> Reason {
    Reason {
        evidence: Evidence::Line(line, |_, _| true),
        is_ordinary: false,
        is_caused_by_plugin: false,
        problem,
        cure,
        limit: None,
    }
}

const fn counted(counter: &'static str, problem: &'static str, setting: &'static str) -> Reason {
    Reason {
        evidence: Evidence::Counter(counter),
        is_ordinary: false,
        is_caused_by_plugin: false,
        problem,
        cure: "reduce the load, or raise that limit",
        limit: Some(Limit::Throttle(setting)),
    }
}

/// The first reason that matches a line applies.
pub(crate) static REASONS: [Reason; 22] = [
    logged(
        line(Level::Info, SERVER, " as it has seen zxid "),
        "it has seen newer data than they have, as after a restore or a reinstallation",
        "restart the client",
    )
    .ordinary(),
    logged(
        line(Level::Info, SERVER, "Invalid session 0x"),
        "its session has expired each time that it reconnects",
        "look for pauses in the client, and give it a longer session timeout, up to \
         maxSessionTimeout",
    )
    .ordinary(),
    logged(
        line(Level::Warn, SERVER, "Incorrect password from "),
        "it resumes a session with the wrong session password",
        "restart the client, and let it open a new session",
    ),
    logged(
        line(
            Level::Warn,
            &["NIOServerCnxnFactory", "NettyServerCnxnFactory"],
            "Too many connections from ",
        ),
        "its address has more connections than maxClientCnxns allows",
        "close the connections that it leaks, or raise that limit",
    )
    .limited_by(Limit::Connections("maxClientCnxns")),
    logged(
        line(
            Level::Error,
            &["ServerCnxnFactory"],
            "Too many connections ",
        ),
        "a server has more connections than maxCnxns allows",
        "add servers, or raise that limit",
    )
    .when(|_, line| line.contains(" - max is "))
    .limited_by(Limit::Connections("maxCnxns")),
    logged(
        line(Level::Warn, CONNECTION, "Len error"),
        "it uses TLS at the plaintext port",
        "give it the port and the settings that connection-string prints",
    )
    // These are the first two bytes of a TLS handshake.
    .when(|_, line| number(line).is_some_and(|it| it >> 16 == 0x1603)),
    logged(
        line(Level::Warn, CONNECTION, "Len error"),
        "it sends a request that exceeds jute.maxbuffer",
        "send less at once, or raise that limit on all servers and clients",
    )
    // A larger length is the text of another protocol, such as an HTTP probe.
    .when(|_, line| number(line).is_some_and(|it| it < 1 << 27))
    .limited_by(Limit::MaxBuffer),
    logged(
        line(Level::Warn, CONNECTION, "Rejecting large request"),
        "the large requests in progress exceed largeRequestMaxBytes",
        "send less at once, or raise that limit",
    )
    .limited_by(Limit::Throttle("largeRequestThreshold")),
    logged(
        line(Level::Warn, NETTY, "NotSslRecordException"),
        "it uses plaintext at the TLS port",
        "give it the port and the settings that connection-string prints",
    )
    .when(is_of_client_port),
    logged(
        line(Level::Warn, NETTY, "HandshakeException"),
        "its TLS handshake fails, as when one side does not trust the other's certificate",
        "give it the current files of tls client, and restart it",
    )
    .caused_by_plugin()
    .when(is_of_client_port),
    logged(
        line(Level::Warn, SERVER, " failed to SASL authenticate"),
        "its SASL login fails",
        "correct its password or keytab, and restart it",
    ),
    logged(
        line(Level::Error, SERVER, "cnxn.saslServer is null"),
        "it logs in with SASL, which they do not have",
        "remove its JAAS file, or turn SASL on",
    ),
    logged(
        line(
            Level::Error,
            &["AuthenticationHelper"],
            "does not match with any of the expected",
        ),
        "it lacks the required login",
        "give it the settings that connection-string --login prints, or its Kerberos login",
    )
    .caused_by_plugin(),
    logged(
        line(Level::Warn, SERVER, "No authentication provider for scheme"),
        "it logs in with a scheme that they do not have",
        "correct the scheme in the client, or add its authProvider",
    ),
    logged(
        line(
            Level::Warn,
            &["auth.EnsembleAuthenticationProvider"],
            "Unexpected ensemble name",
        ),
        "it expects another ensemble than ensembleAuthName names",
        "correct its connection string",
    ),
    logged(
        line(Level::Warn, SERVER, "Authentication failed for scheme"),
        "an authentication provider refuses its login",
        "correct the scheme or the credentials in the client",
    )
    // The previous reason has the address.
    .when(|_, line| !line.ends_with(": ensemble")),
    logged(
        line(Level::Warn, SERVER, "Quota exceeded: "),
        "its writes exceed a hard quota",
        "delete znodes, or raise the quota with znode quota set",
    )
    .when(|_, line| line.contains(", hard")),
    logged(
        line(
            Level::Error,
            &["PrepRequestProcessor", "FinalRequestProcessor"],
            "Failed to process sessionid:",
        ),
        "it sends a request that they cannot decode",
        "upgrade its ZooKeeper library",
    ),
    logged(
        line(
            Level::Warn,
            SERVER,
            "Received packet at server of unknown type",
        ),
        "it sends an operation that their release does not have",
        "upgrade the servers, or stop using that operation",
    ),
    counted(
        "throttled_ops",
        "its requests wait for longer than throttled_op_wait_time",
        "throttled_op_wait_time",
    ),
    counted(
        "tls_handshake_exceeded",
        "the TLS handshakes in progress exceed netty.server.outstandingHandshake.limit",
        "netty.server.outstandingHandshake.limit",
    ),
    counted(
        REJECTED_CONNECTIONS,
        "its connections exceed connection_throttle_tokens, or else maxClientCnxns or maxCnxns",
        "connection_throttle_tokens",
    ),
];

/// This also counts what a `Limit::Connections` rejects.
pub(crate) const REJECTED_CONNECTIONS: &str = "connection_rejected";

/// The quorum ports log the same exceptions after other messages.
fn is_of_client_port(previous: &str, _: &str) -> bool {
    previous.ends_with("Exception caught")
}

impl Reason {
    const fn ordinary(mut self) -> Self {
        self.is_ordinary = true;
        self
    }

    const fn caused_by_plugin(mut self) -> Self {
        self.is_caused_by_plugin = true;
        self
    }

    const fn when(mut self, condition: fn(&str, &str) -> bool) -> Self {
        if let Evidence::Line(line, _) = self.evidence {
            self.evidence = Evidence::Line(line, condition);
        }
        self
    }

    const fn limited_by(mut self, limit: Limit) -> Self {
        self.limit = Some(limit);
        self
    }

    pub(crate) fn line(&self) -> Option<LogLine> {
        match self.evidence {
            Evidence::Line(line, _) => Some(line),
            Evidence::Counter(_) => None,
        }
    }

    pub(crate) fn counter(&self) -> Option<&'static str> {
        match self.evidence {
            Evidence::Counter(name) => Some(name),
            Evidence::Line(..) => None,
        }
    }
}

/// One logged rejection.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Rejection {
    /// The index in [`REASONS`].
    reason: usize,
    server: ServerId,
    /// The Unix time in seconds.
    time: i64,
    address: Option<IpAddr>,
    number: Option<u32>,
}

impl Rejection {
    /// An exception is logged on the line after its message, which may have the address.
    pub(crate) fn parse(server: ServerId, time: i64, previous: &str, line: &str) -> Option<Self> {
        let reason = REASONS.iter().position(|it| match it.evidence {
            Evidence::Line(known, holds) => line.contains(known.text) && holds(previous, line),
            Evidence::Counter(_) => false,
        })?;
        let message = Some(previous)
            .filter(|it| line.starts_with("java.") && it.contains("Closing connection to "));
        Some(Self {
            reason,
            server,
            time,
            address: address(line).or_else(|| address(message?)),
            number: number(line),
        })
    }
}

/// Finds Java's `/ADDRESS:PORT` or a bare address after a word that introduces a client. A znode's
/// path or a thread's name can look the same.
fn address(line: &str) -> Option<IpAddr> {
    let parse = |host: &str| {
        host.trim_matches(['[', ']'])
            .split('%')
            .next()?
            .parse()
            .ok()
    };
    let words = line.split([' ', ',']);
    let mut candidates = words.clone().zip(words.skip(1));
    candidates.find_map(|(before, word)| {
        ["client", "Client", "from", "to", "ip:"]
            .contains(&before)
            .then_some(())?;
        let socket = word.rsplit('/').next()?;
        parse(socket).or_else(|| parse(socket.rsplit_once(':')?.0))
    })
}

fn number(line: &str) -> Option<u32> {
    let markers = [" max is ", " length of ", "Len error "];
    let (_, rest) = markers.iter().find_map(|it| line.split_once(it))?;
    rest.split(' ').next()?.parse().ok()
}

/// The rejections of one reason that keep happening.
#[derive(Clone, Debug)]
pub(crate) struct Persistent {
    pub(crate) reason: &'static Reason,
    pub(crate) servers: BTreeSet<ServerId>,
    pub(crate) addresses: BTreeSet<IpAddr>,
    /// The largest limit or size in the lines.
    pub(crate) number: Option<u32>,
}

/// The recent rejections of an ensemble's servers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Rejections {
    pub(crate) persistent: Vec<Persistent>,
    /// The clients' pods, as far as they were looked up.
    pub(crate) clients: BTreeMap<IpAddr, String>,
    pub(crate) unread_logs: BTreeSet<ServerId>,
    /// The servers whose logs were rotated too recently to show that a rejection recurs.
    pub(crate) short_logs: BTreeSet<ServerId>,
}

pub(crate) fn persistent(mut all: Vec<Rejection>, now: i64) -> Vec<Persistent> {
    all.sort_by_key(|it| it.time);
    let mut groups: BTreeMap<(usize, Option<IpAddr>), Vec<Rejection>> = BTreeMap::new();
    for it in all {
        let client = it.address.filter(|_| REASONS[it.reason].is_ordinary);
        groups.entry((it.reason, client)).or_default().push(it);
    }
    let mut found: BTreeMap<usize, Persistent> = BTreeMap::new();
    for it in groups.values().filter(|it| continues(it, now)).flatten() {
        let entry = found.entry(it.reason).or_insert_with(|| Persistent {
            reason: &REASONS[it.reason],
            servers: BTreeSet::new(),
            addresses: BTreeSet::new(),
            number: None,
        });
        entry.servers.insert(it.server);
        entry.addresses.extend(it.address);
        entry.number = entry.number.max(it.number);
    }
    found.into_values().collect()
}

fn continues(sorted: &[Rejection], now: i64) -> bool {
    let (mut attempts, mut began) = (0, i64::MIN);
    for it in sorted {
        if began + ATTEMPT <= it.time {
            (attempts, began) = (attempts + 1, it.time);
        }
    }
    let Some((first, last)) = sorted.first().zip(sorted.last()) else {
        return false;
    };
    MIN_ATTEMPTS <= attempts
        && now - last.time <= MIN_SILENCE.max(2 * (last.time - first.time) / (attempts - 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(time: i64, previous: &str, line: &str) -> Option<Rejection> {
        Rejection::parse(ServerId::any(1), time, previous, line)
    }

    #[test]
    fn probes_and_the_quorum_ports_are_no_clients() {
        for (previous, line) in [
            (
                "Close of session 0x0",
                "java.io.IOException: Len error 1195725856",
            ),
            ("Close of session 0x0", "java.io.IOException: Len error -1"),
            ("", "ERROR - Unsuccessful handshake with session 0x0"),
            (
                "Exception caught",
                "java.net.SocketException: Connection reset",
            ),
            (
                "Exception reading or writing challenge",
                "javax.net.ssl.SSLHandshakeException: Empty client certificate chain",
            ),
            (
                "",
                "WARN - Message:Quota exceeded: /a [current count=3, \
                 softCountLimit=2] Value:null",
            ),
        ] {
            assert!(parse(0, previous, line).is_none(), "{line}");
        }
    }

    #[test]
    fn addresses_in_every_form() {
        for (text, expected) in [
            ("/10.0.0.1:4000,", "10.0.0.1"),
            ("web/10.0.0.1", "10.0.0.1"),
            ("/[fd00:0:0:0:0:0:0:1%2]:4000", "fd00::1"),
            ("/fd00:0:0:0:0:0:0:1:4000", "fd00::1"),
            ("/fd00:0:0:0:0:0:0:1", "fd00::1"),
        ] {
            let line = format!(
                "2027-01-01 00:00:00,000 [AcceptThread:/0.0.0.0:2181] - from {text} - max is 60"
            );
            assert_eq!(address(&line), expected.parse().ok(), "{text}");
        }
        assert_eq!(address("Quota exceeded: /tenants/10.0.0.1 [current"), None);
    }

    #[test]
    fn an_ordinary_reason_counts_for_each_client() {
        for (line, expected) in [
            ("Invalid session 0x1 for client", 0),
            ("Incorrect password from", 1),
        ] {
            let all =
                (1..=3).filter_map(|it| parse(it * 20, "", &format!("{line} /10.0.0.{it}:1")));
            assert_eq!(persistent(all.collect(), 60).len(), expected, "{line}");
        }
    }

    #[test]
    fn a_client_that_rarely_tries_is_reported_between_its_attempts() {
        let all =
            [0, 300, 600].map(|it| parse(it, "", "Incorrect password from /10.0.0.1:1").unwrap());
        assert_eq!(persistent(all.to_vec(), 890).len(), 1);
    }
}
