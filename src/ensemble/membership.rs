//! Parses and formats the member list, which is ZooKeeper's dynamic configuration.

pub(crate) mod hierarchical_quorum;

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::ServerId;
use crate::ensemble::membership::hierarchical_quorum::Votes;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::ELECTION_PORT;
use crate::ensemble::security::PEER_PORT;
use crate::ensemble::zxid::parse_hex;

/// The wildcard host that a server may use for itself in its own configuration. Peers cannot
/// connect to it.
pub(crate) const WILDCARD_HOST: &str = "0.0.0.0";

/// The servers of an ensemble and the version of that list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Membership {
    /// The zxid of the reconfiguration that produced the list, written in hexadecimal after
    /// `version=`.
    pub(crate) version: Option<u64>,
    /// The servers by id. Empty for a standalone server.
    pub(crate) servers: BTreeMap<ServerId, ServerLine>,
    /// The groups and weights of a hierarchical quorum, if any.
    #[serde(skip)]
    pub(crate) votes: Votes,
}

/// A server's addresses and role: the value of `server.N=` in the member list.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct ServerLine {
    /// The host of the peer and election ports. An IPv6 address has no brackets. If the line has
    /// several addresses, this is the verbatim text before the ports of the last one.
    pub(crate) host: String,
    /// The port on which followers connect to the leader, usually 2888.
    pub(crate) peer_port: u16,
    /// The leader election port, usually 3888.
    pub(crate) election_port: u16,
    /// Whether the server votes.
    pub(crate) role: Role,
    /// The client port with an optional listen address: the part after `;`, such as `2181`.
    pub(crate) client: Option<String>,
}

/// Whether a server votes (`ZooKeeper`: `LearnerType`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, JsonSchema, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Role {
    /// Votes in elections and on every write.
    #[default]
    Participant,
    /// Replicates data and serves clients, but does not vote.
    Observer,
}

/// An error from parsing a member list.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidMembership {
    /// The id after `server.` is invalid.
    #[error("server line {0:?}: the id is not a number from 0 to 255")]
    Id(String),
    /// The addresses are not in the form of a server line.
    #[error(
        "server line {0:?} is not of the form server.N=host:{PEER_PORT}:{ELECTION_PORT}[:participant|:observer][;[host:]{CLIENT_PORT}]"
    )]
    Line(String),
    /// Two lines for one id.
    #[error("server {0} is listed twice")]
    Twice(ServerId),
    /// The version is not hexadecimal.
    #[error("configuration version {0:?} is not a hexadecimal number")]
    Version(String),
    /// A group or weight line is malformed.
    #[error("{0:?} is not of the form group.N=1:2:3 or weight.N=1")]
    Votes(String),
}

impl Membership {
    /// The servers that vote.
    pub(crate) fn voters(&self) -> impl Iterator<Item = (ServerId, &ServerLine)> {
        self.with_role(Role::Participant)
    }

    /// The servers that do not vote.
    pub(crate) fn observers(&self) -> impl Iterator<Item = (ServerId, &ServerLine)> {
        self.with_role(Role::Observer)
    }

    /// Whether both lists have the same version and [equivalent](ServerLine::is_equivalent) lines.
    pub(crate) fn is_equivalent(&self, other: &Self) -> bool {
        self.version == other.version
            && self.votes == other.votes
            && self.servers.keys().eq(other.servers.keys())
            && self
                .servers
                .values()
                .zip(other.servers.values())
                .all(|(one, other)| one.is_equivalent(other))
    }

    /// Returns the size of a majority of the voters.
    pub(crate) fn quorum(&self) -> usize {
        self.voters().count() / 2 + 1
    }

    fn with_role(&self, role: Role) -> impl Iterator<Item = (ServerId, &ServerLine)> {
        let servers = self
            .servers
            .iter()
            .filter(move |(_, line)| line.role == role);
        servers.map(|(id, line)| (*id, line))
    }

    fn insert(&mut self, id: &str, line: &str) -> Result<(), InvalidMembership> {
        let id: ServerId = id
            .parse()
            .map_err(|_| InvalidMembership::Id(format!("server.{id}={line}")))?;
        match self.servers.insert(id, line.parse()?) {
            None => Ok(()),
            Some(_) => Err(InvalidMembership::Twice(id)),
        }
    }
}

/// Parses `/zookeeper/config`, a `zoo.cfg.dynamic.*` file, or the end of a `conf` response.
///
/// Lines may be in any order and may end in CR LF. The final newline is optional. Other keys are
/// ignored.
pub(crate) fn parse_config(text: &str) -> Result<Membership, InvalidMembership> {
    let mut membership = Membership::default();
    for line in text.lines().map(str::trim) {
        let Some((key, value)) = line.split_once('=') else {
            continue;
        };
        match key.trim().split_once('.') {
            Some(("server", id)) => membership.insert(id, value.trim())?,
            Some((kind @ ("group" | "weight"), number)) => {
                let read = membership.votes.parse_line(kind, number, value.trim());
                read.ok_or_else(|| InvalidMembership::Votes(line.to_owned()))?;
            }
            None if key.trim() == "version" => {
                membership.version = Some(parse_version(value.trim())?);
            }
            _ => {}
        }
    }
    Ok(membership)
}

fn parse_version(text: &str) -> Result<u64, InvalidMembership> {
    parse_hex(text).ok_or_else(|| InvalidMembership::Version(text.to_owned()))
}

impl FromStr for Membership {
    type Err = InvalidMembership;

    fn from_str(text: &str) -> Result<Self, InvalidMembership> {
        parse_config(text)
    }
}

/// Uses ZooKeeper's own format: one line per server, then the version without a newline.
impl fmt::Display for Membership {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (id, line) in &self.servers {
            writeln!(f, "{}", line.with_id(*id))?;
        }
        self.votes.fmt(f)?;
        self.version
            .map_or(Ok(()), |version| write!(f, "version={version:x}"))
    }
}

impl ServerLine {
    /// Formats the full `server.N=…` line for a reconfiguration request.
    pub(crate) fn with_id(&self, id: ServerId) -> String {
        format!("server.{id}={self}")
    }

    /// Whether the lines differ at most in the client address. A server changes that in its own line when it
    /// starts in another TLS mode.
    pub(crate) fn is_equivalent(&self, other: &Self) -> bool {
        (&self.host, self.peer_port, self.election_port, self.role)
            == (
                &other.host,
                other.peer_port,
                other.election_port,
                other.role,
            )
    }

    /// Creates a voter's line with the convention's ports, and without a client address.
    pub(crate) fn with_default_ports(host: String) -> Self {
        Self {
            host,
            peer_port: PEER_PORT,
            election_port: ELECTION_PORT,
            role: Role::Participant,
            client: None,
        }
    }

    fn parse(text: &str) -> Option<Self> {
        let (addresses, client) = match text.split_once(';') {
            Some((addresses, client)) => (addresses, Some(parse_client(client)?)),
            None => (text, None),
        };
        let (addresses, role) = split_role(addresses.trim());
        let (host, peer_port, election_port) = split_ports(addresses)?;
        let host = parse_host(host)?;
        Some(Self {
            host,
            peer_port,
            election_port,
            role,
            client,
        })
    }
}

impl FromStr for ServerLine {
    type Err = InvalidMembership;

    fn from_str(text: &str) -> Result<Self, InvalidMembership> {
        Self::parse(text).ok_or_else(|| InvalidMembership::Line(text.to_owned()))
    }
}

/// Formats the value of `server.N=`. Like ZooKeeper, it always includes the role.
impl fmt::Display for ServerLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            host,
            peer_port,
            election_port,
            role,
            client,
        } = self;
        if host.contains(':') && !host.contains('|') {
            write!(f, "[{host}]")?;
        } else {
            f.write_str(host)?;
        }
        write!(f, ":{peer_port}:{election_port}:{role}")?;
        client
            .as_ref()
            .map_or(Ok(()), |client| write!(f, ";{client}"))
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Participant => "participant",
            Self::Observer => "observer",
        })
    }
}

/// Splits off the trailing role, which defaults to participant. Like ZooKeeper, it ignores case.
fn split_role(addresses: &str) -> (&str, Role) {
    let (head, word) = addresses.rsplit_once(':').unwrap_or((addresses, ""));
    match word.trim() {
        word if word.eq_ignore_ascii_case("observer") => (head, Role::Observer),
        word if word.eq_ignore_ascii_case("participant") => (head, Role::Participant),
        _ => (addresses, Role::Participant),
    }
}

fn split_ports(address: &str) -> Option<(&str, u16, u16)> {
    let (rest, election_port) = address.rsplit_once(':')?;
    let (host, peer_port) = rest.rsplit_once(':')?;
    Some((host, port(peer_port)?, port(election_port)?))
}

/// Returns a single host without brackets, or multiple addresses verbatim.
fn parse_host(text: &str) -> Option<String> {
    match text.rsplit_once('|') {
        Some((others, last)) => {
            let whole = others.split('|').all(|other| {
                split_ports(other).is_some_and(|(host, ..)| bare_host(host).is_some())
            });
            (whole && bare_host(last).is_some()).then(|| text.to_owned())
        }
        None => bare_host(text).map(str::to_owned),
    }
}

fn bare_host(text: &str) -> Option<&str> {
    let bracketed = text
        .strip_prefix('[')
        .and_then(|rest| rest.strip_suffix(']'));
    let host = bracketed.unwrap_or(text);
    let unfit = |c: char| c.is_whitespace() || c.is_control() || "[]|;,=#".contains(c);
    let fits =
        !host.is_empty() && !host.contains(unfit) && host.contains(':') == bracketed.is_some();
    fits.then_some(host)
}

fn parse_client(text: &str) -> Option<String> {
    let text = text.trim();
    let (host, number) = text.rsplit_once(':').unwrap_or(("*", text));
    port(number)?;
    bare_host(host).map(|_| text.to_owned())
}

fn port(text: &str) -> Option<u16> {
    let plain = text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|_| plain)
}

#[cfg(test)]
mod tests;
