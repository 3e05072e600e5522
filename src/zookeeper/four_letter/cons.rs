//! `cons`: every connection and its session.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use serde::Serializer;
use serde_json::Value;

use crate::zookeeper::four_letter::line_parser::Plain;
use crate::zookeeper::four_letter::line_parser::value;

/// The response to `cons`.
#[derive(Clone, Debug, Default, PartialEq, Eq, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
pub(crate) struct Cons {
    /// All connections, unordered.
    pub(crate) connections: Vec<Connection>,
}

/// A connection to the client port, as `cons` and `stat` print it.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema)]
pub(crate) struct Connection {
    /// Address and port of the client.
    pub(crate) client: String,
    /// The fields as the server prints them: `queued`, `recved`, `sent`, `sid`, `lop`, `to`, …
    #[schemars(flatten, with = "BTreeMap<String, Plain>")]
    pub(crate) fields: BTreeMap<String, String>,
}

impl Cons {
    pub(crate) fn parse(text: &str) -> Self {
        Self {
            connections: connections(text),
        }
    }
}

impl Connection {
    /// Returns the session ID as printed (`0x…`). A connection that only sends a four-letter word
    /// has none.
    pub(crate) fn session(&self) -> Option<&str> {
        self.fields.get("sid").map(String::as_str)
    }

    /// Reads ` /127.0.0.1:53900[1](queued=0,recved=4,sent=5,…)`.
    fn parse(line: &str) -> Option<Self> {
        let (head, rest) = line.trim().strip_prefix('/')?.split_once('(')?;
        let (client, _) = head.rsplit_once('[')?;
        let pairs = rest
            .strip_suffix(')')?
            .split(',')
            .filter_map(|pair| pair.split_once('='));
        let fields = pairs
            .map(|(key, value)| (key.to_owned(), value.to_owned()))
            .collect();
        Some(Self {
            client: client.to_owned(),
            fields,
        })
    }
}

/// Every line of `text` that is a connection.
pub(crate) fn connections(text: &str) -> Vec<Connection> {
    text.lines().filter_map(Connection::parse).collect()
}

impl Serialize for Connection {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let client = ("client".to_owned(), Value::from(self.client.as_str()));
        let fields = self
            .fields
            .iter()
            .map(|(key, text)| (key.clone(), value(text)));
        serializer.collect_map(std::iter::once(client).chain(fields))
    }
}

/// Inserts the connections of `other` before the empty line that ends those of `response`.
pub(crate) fn merge(response: &str, other: &str) -> String {
    let mut lines: Vec<&str> = response.split_inclusive('\n').collect();
    let end = lines
        .iter()
        .position(|it| it.trim().is_empty())
        .unwrap_or(lines.len());
    lines.splice(
        end..end,
        other
            .split_inclusive('\n')
            .filter(|it| Connection::parse(it).is_some()),
    );
    lines.concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn merging_adds_only_the_connections_of_the_other_port() {
        let (plain, tls) = (" /10.0.0.1:1[1](sid=0x1)\n", " /10.0.0.2:2[1](sid=0x2)\n");
        let cons = |lines: &str| format!("{lines}\n");
        let stat = |lines: &str| format!("Clients:\n{lines}\nMode: leader\n");
        let both = [plain, tls].concat();
        assert_eq!(merge(&cons(plain), &cons(tls)), cons(&both));
        assert_eq!(merge(&stat(plain), &stat(tls)), stat(&both));
        assert_eq!(merge(&cons(""), &cons(tls)), cons(tls));
        assert_eq!(merge(plain, tls), both);
        assert_eq!(merge(&cons(plain), "not serving\n"), cons(plain));
    }

    #[test]
    fn sessions_and_bare_connections() {
        let text = " /[0:0:0:0:0:0:0:1]:53900[1](queued=0,recved=4,sid=0x1000023eaea0000,lop=GETC)\r\n /127.0.0.1:1[0](queued=0,recved=1,sent=0)\n\n";
        let cons = Cons::parse(text);
        insta::assert_snapshot!(
            serde_json::to_string(&cons).unwrap(),
            @r#"{"connections":[{"client":"[0:0:0:0:0:0:0:1]:53900","lop":"GETC","queued":0,"recved":4,"sid":"0x1000023eaea0000"},{"client":"127.0.0.1:1","queued":0,"recved":1,"sent":0}]}"#
        );
        assert_eq!(cons.connections[0].session(), Some("0x1000023eaea0000"));
        assert_eq!(cons.connections[1].session(), None);
    }
}
