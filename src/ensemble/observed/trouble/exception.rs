//! Searches the tail of a server's log for the exception that keeps it out of the quorum, and for
//! the peers that it can and cannot reach.
//! It lists the unrelated exceptions, and cuts a log off where Java quotes a SASL password.

use std::collections::BTreeMap;

use crate::ensemble::ServerId;
use crate::ensemble::log_lines;
use crate::ensemble::max_buffer_errors;

/// Thrown by a follower that has accepted a later epoch than the leader proposes
/// (`Learner.registerWithLeader`).
const LATER_EPOCH: &str = "is less than accepted epoch";

/// Messages logged when a peer or client disconnects, or a client sends too much data. None of them
/// keeps a server out of the quorum.
const UNRELATED: [&str; 12] = [
    "Len error",
    "java.net.",
    "java.nio.channels.",
    "EOFException",
    "InterruptedException",
    "EndOfStreamException",
    "ZooKeeperServer not running",
    "Connection reset",
    "Broken pipe",
    "Failed connect to ",
    "Channel eof",
    "Leader is shut",
];

/// Extracts the exception from a log line, ignoring connection errors:
/// `java.io.IOException: Unreasonable length = 2331048`.
pub(crate) fn from_log_line(line: &str) -> Option<&str> {
    let line = line.trim_end();
    let line = line.strip_prefix("Caused by: ").unwrap_or(line);
    let class = line.split_once(':').map_or(line, |(class, _)| class);
    let is_name = class.contains('.') && !class.contains(char::is_whitespace);
    let is_thrown =
        is_name && (class.ends_with(log_lines::EXCEPTION.text) || class.ends_with("Error"));
    let is_cause = !UNRELATED.iter().any(|phrase| line.contains(phrase));
    (is_thrown && is_cause).then_some(line)
}

/// Returns which TLS store a server could not load, and why, if the exception is about that.
pub(crate) fn store_failure(exception: &str) -> Option<(&'static str, &str)> {
    let stores = [
        ("key store", "$KeyManagerException: "),
        ("trust store", "$TrustManagerException: "),
    ];
    stores
        .into_iter()
        .find_map(|(store, class)| Some((store, exception.rsplit_once(class)?.1)))
}

/// Cuts a log off where Java quotes a part of a SASL password, as it does in the pods of earlier
/// releases. That part can span lines, and the server exits after it.
pub(crate) fn without_password(mut log: String) -> String {
    if let Some(start) = log.find("unable to expand property ") {
        log.replace_range(
            start..,
            "a value in the JAAS file, such as a SASL password, contains ${…}",
        );
    }
    log
}

/// Whether the server has accepted a later epoch than the leader's.
pub(super) fn is_later_epoch(exception: &str) -> bool {
    exception.contains(LATER_EPOCH)
}

/// Returns the lines since the server last joined, newest first. Earlier failures are resolved.
fn since_joining(log: &str) -> impl Iterator<Item = &str> {
    let recent = log.lines().rev();
    recent.take_while(|line| !line.ends_with(log_lines::JOINED.text))
}

/// Returns whether the server's last contact with each peer was a vote, and not a failed connection.
///
/// A connection stays open for minutes after its packets have ceased to arrive. But a voter that
/// serves answers every vote, so it is not reached either if it is silent between two of them.
pub(crate) fn peer_contacts(
    log: &str,
    server: ServerId,
    serving_voters: &[ServerId],
) -> BTreeMap<ServerId, bool> {
    let contact = |line: &str| {
        let (id, is_reached) = match line.split_once(log_lines::UNREACHED_PEER.text) {
            Some((start, _)) => (start.rsplit_once(" channel to ")?.1, false),
            None => (line.split_once("; n.sid:")?.1.split_once(',')?.0, true),
        };
        Some((id.parse().ok()?, is_reached))
    };
    let (mut contacts, mut own_votes) = (BTreeMap::new(), 0);
    for (id, is_reached) in since_joining(log).filter_map(contact) {
        own_votes += usize::from(id == server);
        if id != server {
            contacts.entry(id).or_insert(is_reached);
        } else if own_votes == 2 {
            for id in serving_voters {
                contacts.entry(*id).or_insert(false);
            }
        }
    }
    contacts
}

/// The exception that a server logs repeatedly, preferring the last of those with a known remedy.
pub(crate) fn find_repeated(log: &str) -> Option<&str> {
    let all: Vec<&str> = since_joining(log).filter_map(from_log_line).collect();
    let is_known =
        |it: &&str| is_later_epoch(it) || max_buffer_errors::rejected_length(it).is_some();
    let repeats = |it: &&str| {
        1 < all
            .iter()
            .filter(|other| eq_ignoring_digits(it, other))
            .count()
    };
    let mut found = all.iter().copied().filter(repeats);
    found.clone().find(is_known).or_else(|| found.next())
}

/// Epochs, ports and zxids differ from one attempt to the next.
fn eq_ignoring_digits(one: &str, other: &str) -> bool {
    let is_text = |c: &char| !c.is_ascii_digit();
    one.chars()
        .filter(is_text)
        .eq(other.chars().filter(is_text))
}
