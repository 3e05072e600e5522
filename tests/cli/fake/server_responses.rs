//! Four-letter-word and AdminServer responses: recordings from `tests/wire`, with the fake's values
//! substituted.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use std::sync::LazyLock;
use std::sync::Mutex;

use crate::fake::ensemble::Behaviour;
use crate::fake::leader_sync;
use crate::fake::server::Server;

const NOT_SERVING: &str = "This ZooKeeper instance is not currently serving requests\n";

/// A cache of the recordings, as a search needs them thousands of times.
static READ: LazyLock<Mutex<BTreeMap<String, Vec<u8>>>> = LazyLock::new(Mutex::default);

/// The version of every member list: that of an ensemble's first quorum.
const VERSION: &str = "100000000";

/// The answer to a four-letter word.
pub(crate) fn answer(server: &Server, word: &str) -> Vec<u8> {
    if server.behaviour == Behaviour::Closes {
        return Vec::new();
    }
    if let Some(bytes) = server.garbage {
        return bytes.to_vec();
    }
    if server.unlisted.contains(&word) {
        return format!("{word} is not executed because it is not in the whitelist.\n").into();
    }
    let looks = matches!(
        server.behaviour,
        Behaviour::Electing(_) | Behaviour::LacksQuorum
    );
    if looks && !["ruok", "envi", "isro"].contains(&word) {
        return NOT_SERVING.into();
    }
    let recorded = String::from_utf8(recorded(server, word)).unwrap();
    // The recording counted its own connection and a client's. A probe holds two open.
    let recorded = recorded.replace("Connections: 2\n", "Connections: 3\n");
    let waiting = format!("Outstanding: {}", server.writes.outstanding());
    let recorded = recorded.replace("Outstanding: 0", &waiting);
    let text = match word {
        "srvr" if server.own_znode.is_some() => recorded
            .replace("0x100000004", server.zxid)
            .replace("Node count: 7", "Node count: 8"),
        "srvr" | "stat" if server.observes => recorded
            .replace("0x100000004", server.zxid)
            .replace("Mode: follower", "Mode: observer"),
        "srvr" | "stat" if server.is_standalone => {
            recorded.replace("Mode: leader", "Mode: standalone")
        }
        "conf" if server.is_standalone => {
            recorded.split("serverId=").next().unwrap().to_owned() + "serverId=0\n"
        }
        "srvr" | "stat" => recorded.replace("0x100000004", server.zxid),
        "conf" => conf(server, &recorded),
        "mntr" => mntr(server, &recorded),
        _ => recorded,
    };
    text.replace('\n', &format!("{}\n", server.tail)).into()
}

/// The AdminServer's answer to a request.
pub(crate) fn admin(server: &Server, request: &str) -> Vec<u8> {
    let command = request
        .split(' ')
        .nth(1)
        .unwrap()
        .rsplit('/')
        .next()
        .unwrap();
    if let Some(snapshot) =
        leader_sync::snapshot(server).filter(|_| command.starts_with("snapshot"))
    {
        return snapshot;
    }
    if let ("system_properties", Some(properties)) = (command, server.properties) {
        let mut body = serde_json::json!({"command": command, "error": null, "java.version": "17"});
        for &(key, value) in properties {
            body[key] = value.into();
        }
        let length = body.to_string().len();
        return format!("HTTP/1.1 200 OK\r\nContent-Length: {length}\r\n\r\n{body}").into();
    }
    let file = match command {
        "server_stats" | "ruok" | "monitor" | "leader" => format!("admin-{command}"),
        _ => "admin-nosuchcommand".to_owned(),
    };
    assert!(server.admin);
    read(&file)
}

fn recorded(server: &Server, word: &str) -> Vec<u8> {
    let role = if server.leads { "leader" } else { "follower" };
    read(&format!("{word}-{role}"))
}

fn read(name: &str) -> Vec<u8> {
    let known = || READ.lock().unwrap().get(name).cloned();
    if let Some(bytes) = known() {
        return bytes;
    }
    let wire = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/wire/3.9.5");
    // Read outside the lock: this panics for words without a recording.
    let bytes = fs::read(wire.join(name).with_extension("bin")).unwrap();
    READ.lock().unwrap().insert(name.to_owned(), bytes.clone());
    bytes
}

fn conf(server: &Server, recorded: &str) -> String {
    let (head, _) = recorded.split_once("membership: ").unwrap();
    let mut text = format!("{head}membership: \n");
    if let Some(lines) = &server.lines {
        // A leading `serverId=` overrides the recorded ID.
        let (id, lines) = lines.split_at(
            lines
                .find("server.")
                .filter(|_| lines.starts_with("serverId="))
                .unwrap_or(0),
        );
        return text.replace("serverId=", &format!("{id}other=")) + lines;
    }
    for id in 1..=server.voters {
        let client = if server.has_static_port.get(&id) == Some(&true) {
            ""
        } else {
            ";2181"
        };
        let _ = writeln!(
            text,
            "server.{id}=10.96.0.{id}:2888:3888:participant{client}"
        );
    }
    text + "version=" + VERSION
}

fn mntr(server: &Server, recorded: &str) -> String {
    recorded
        .replace(
            "zk_synced_followers\t2",
            &format!(
                "zk_synced_followers\t{}",
                usize::from(server.voters - 1) + server.outside - server.late
            ),
        )
        .replace(
            "zk_synced_non_voting_followers\t0",
            &format!("zk_synced_non_voting_followers\t{}", server.outside),
        )
        .replace(
            "zk_digest_mismatches_count\t0",
            &format!("zk_digest_mismatches_count\t{}", server.mismatches.0),
        )
        .replace(
            "zk_quorum_size\t3",
            &format!("zk_quorum_size\t{}", server.voters),
        )
}
