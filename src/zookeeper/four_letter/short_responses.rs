//! Parses the short responses: `envi`, `dirs`, `wchs`, `isro` and `ruok`.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use crate::zookeeper::four_letter::line_parser::Plain;
use crate::zookeeper::four_letter::line_parser::number;
use crate::zookeeper::four_letter::line_parser::object;
use crate::zookeeper::four_letter::line_parser::pairs;

/// The response to `envi`.
#[derive(Clone, Debug, Default, PartialEq, Eq, JsonSchema)]
#[schemars(transparent)]
pub(crate) struct Envi {
    /// Java's system properties, and the host's name.
    #[schemars(with = "BTreeMap<String, Plain>")]
    pub(crate) values: BTreeMap<String, String>,
}

impl Envi {
    pub(crate) fn parse(text: &str) -> Self {
        Self {
            values: pairs(text),
        }
    }

    /// Returns all properties, with numeric values as numbers.
    pub(crate) fn to_json(&self) -> Value {
        object(&self.values)
    }
}

/// The response to `dirs`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
pub(crate) struct Dirs {
    /// Bytes in snapshots; wrong before 3.8.4 and 3.9.2 (ZOOKEEPER-4730).
    pub(crate) datadir_size: Option<u64>,
    /// Bytes in transaction logs.
    pub(crate) logdir_size: Option<u64>,
}

impl Dirs {
    pub(crate) fn parse(text: &str) -> Self {
        Self {
            datadir_size: number(text, "datadir_size:"),
            logdir_size: number(text, "logdir_size:"),
        }
    }
}

/// The response to `wchs`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
pub(crate) struct Wchs {
    /// The number of connections with watches.
    pub(crate) connections: Option<u64>,
    /// The number of watched paths.
    pub(crate) paths: Option<u64>,
    /// The total number of watches.
    pub(crate) watches: Option<u64>,
}

impl Wchs {
    /// Reads `1 connections watching 2 paths` and `Total watches:3`.
    pub(crate) fn parse(text: &str) -> Self {
        let first: Vec<&str> = text
            .lines()
            .next()
            .unwrap_or_default()
            .split_whitespace()
            .collect();
        let (connections, paths) = match first[..] {
            [connections, "connections", "watching", paths, "paths"] => {
                (connections.parse().ok(), paths.parse().ok())
            }
            _ => (None, None),
        };
        Self {
            connections,
            paths,
            watches: number(text, "Total watches:"),
        }
    }
}

/// The response to `isro`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Isro {
    /// `rw`: the server has a quorum.
    ReadWrite,
    /// `ro`: the server has no quorum and serves only reads.
    ReadOnly,
    /// `null`: the server is not serving.
    NotServing,
    /// An unrecognized response.
    Unknown,
}

impl Isro {
    pub(crate) fn parse(text: &str) -> Self {
        match text.trim() {
            "rw" => Self::ReadWrite,
            "ro" => Self::ReadOnly,
            "null" => Self::NotServing,
            _ => Self::Unknown,
        }
    }
}

/// The response to `ruok`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
pub(crate) struct Ruok {
    /// Whether the response was `imok`.
    pub(crate) imok: bool,
}

impl Ruok {
    pub(crate) fn parse(text: &str) -> Self {
        Self {
            imok: text.trim() == "imok",
        }
    }
}
