//! Turns the AdminServer's responses into the text of the words that the client port withholds.

use std::fmt::Write as _;

use serde_json::Value;

use crate::zookeeper::four_letter::word::Word;

/// Returns `None` for other words, and for a response of an unknown form.
pub(crate) fn text(word: Word, response: &Value) -> Option<String> {
    match word {
        Word::Cons => connections(response),
        Word::Dump => dump(response),
        Word::Hash => digests(response),
        _ => None,
    }
}

/// ZooKeeper: `ServerCnxn.dumpConnectionInfo`.
fn connections(response: &Value) -> Option<String> {
    let secure = response["secure_connections"]
        .as_array()
        .into_iter()
        .flatten();
    let mut text = String::new();
    for connection in response["connections"].as_array()?.iter().chain(secure) {
        let number = |key: &str| connection[key].as_i64().unwrap_or(0);
        let _ = write!(
            text,
            " /{}[{:x}](queued={},recved={},sent={}",
            connection["remote_socket_address"]
                .as_str()?
                .rsplit('/')
                .next()?,
            number("interest_ops"),
            number("outstanding_requests"),
            number("packets_received"),
            number("packets_sent")
        );
        if number("session_id") != 0 {
            let _ = write!(
                text,
                ",sid={:#x},lop={},est={},to={}",
                number("session_id"),
                connection["last_operation"].as_str()?,
                number("established"),
                number("session_timeout")
            );
            if 0 <= number("last_cxid") {
                let _ = write!(text, ",lcxid={:#x}", number("last_cxid"));
            }
            let _ = write!(
                text,
                ",lzxid={:#x},lresp={},llat={},minlat={},avglat={},maxlat={}",
                number("last_zxid"),
                number("last_response_time"),
                number("last_latency"),
                number("min_latency"),
                number("avg_latency"),
                number("max_latency")
            );
        }
        text.push_str(")\n");
    }
    Some(text + "\n")
}

/// ZooKeeper: `DumpCommand`. The AdminServer gives times by the JVM's monotonic clock, not as dates.
fn dump(response: &Value) -> Option<String> {
    let mut text = "SessionTracker dump:\n".to_owned();
    for (time, sessions) in response["expiry_time_to_session_ids"].as_object()? {
        let sessions = sessions.as_array()?;
        let _ = writeln!(text, "{} expire at {time}:", sessions.len());
        for id in sessions {
            let _ = writeln!(text, "\t{:#x}", id.as_i64()?);
        }
    }
    let ephemerals = response["session_id_to_ephemeral_paths"].as_object()?;
    let _ = writeln!(
        text,
        "ephemeral nodes dump:\nSessions with Ephemerals ({}):",
        ephemerals.len()
    );
    for (id, paths) in ephemerals {
        let _ = writeln!(text, "{:#x}:", id.parse::<i64>().ok()?);
        for path in paths.as_array()? {
            let _ = writeln!(text, "\t{}", path.as_str()?);
        }
    }
    Some(text)
}

/// ZooKeeper: `DigestCommand`.
fn digests(response: &Value) -> Option<String> {
    let line = |it: &Value| Some(format!("{:x}: {}\n", it["zxid"].as_i64()?, it["digest"]));
    response["digests"].as_array()?.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::zookeeper::four_letter::cons::Cons;

    #[test]
    fn the_connections_of_both_ports_read_like_those_of_cons() {
        let response = json!({
            "connections": [{"remote_socket_address": "127.0.0.1:4", "session_id": 0}],
            "secure_connections": [{
                "remote_socket_address": "[fd00::1]:5", "session_id": -2, "last_operation": "PING",
                "session_timeout": 30000, "last_cxid": -1,
            }],
        });
        let all = Cons::parse(&text(Word::Cons, &response).unwrap()).connections;
        let found: Vec<_> = all.iter().map(|it| (&*it.client, it.session())).collect();
        assert_eq!(
            found,
            [
                ("127.0.0.1:4", None),
                ("[fd00::1]:5", Some("0xfffffffffffffffe"))
            ]
        );
        assert_eq!(all[1].fields["to"], "30000");
    }

    #[test]
    fn sessions_and_transactions_are_hexadecimal() {
        let response = json!({
            "expiry_time_to_session_ids": {"8000": [255]},
            "session_id_to_ephemeral_paths": {"255": ["/a"]},
            "digests": [{"zxid": 128, "digest": 77}],
        });
        assert!(
            text(Word::Dump, &response)
                .unwrap()
                .ends_with("Ephemerals (1):\n0xff:\n\t/a\n")
        );
        assert_eq!(text(Word::Hash, &response).unwrap(), "80: 77\n");
        assert_eq!(text(Word::Dump, &json!({})), None);
    }
}
