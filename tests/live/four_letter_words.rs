//! `exec`: every four-letter word on the oldest supported ZooKeeper. `schemas` covers the newest.

use serde_json::Value;

use crate::harness::namespace::Namespace;

const PARSED: [&str; 10] = [
    "mntr", "srvr", "stat", "conf", "cons", "envi", "dirs", "wchs", "isro", "ruok",
];

#[track_caller]
pub(crate) fn every_word_side_by_side(namespace: &Namespace) {
    let all = namespace.zk(&["exec", "zk", "ruok", "srvr"]).ok();
    for id in 1..=3 {
        assert!(
            all.contains(&format!("--- ruok of server {id} ---\nimok\n")),
            "{all}"
        );
    }
    assert_eq!(all.matches("Mode: leader").count(), 1);
    every_word(namespace);
}

#[live_test(tier = full, area = status, minutes = 1)]
fn every_word_of_3_8_6() {
    let namespace = Namespace::new("words-38");
    namespace.create("zk", &["--image", "zookeeper:3.8.6", "--replicas", "1"]);
    every_word(&namespace);
}

#[track_caller]
fn every_word(namespace: &Namespace) {
    let ask = |args: &[&str]| namespace.zk(&[&["exec", "zk", "--id", "1"], args].concat());
    assert_eq!(ask(&["ruok"]).ok(), "imok");
    for word in PARSED.into_iter().chain(["dump", "hash"]) {
        let said = ask(&[word]).exits_with(0);
        assert!(said.stderr.is_empty(), "{word}: {}", said.stderr);
    }
    for word in PARSED {
        let list: Value = serde_json::from_str(&ask(&[word, "-o", "json"]).ok()).unwrap();
        let answer = &list["items"][0]["answer"];
        assert!(
            !answer.is_null() && list["items"][0]["word"] == word,
            "{list}"
        );
        assert!(
            ["isro", "ruok"].contains(&word) || !answer.is_string(),
            "{word} is not parsed: {answer}"
        );
    }
    let isro = ask(&["isro", "-o", "json"]).ok();
    assert!(isro.contains("\"read-write\""), "{isro}");
    let mntr = ask(&["mntr", "-o", "json"]).ok();
    assert!(mntr.contains("zk_server_state"), "{mntr}");
    not_whitelisted(namespace);
    ask(&["srst"]).exits_with(1).stderr_contains("--yes");
    assert!(ask(&["srst", "--yes"]).ok().contains("stat_reset"));
    assert!(
        ask(&["crst", "--yes"])
            .ok()
            .contains("connection_stat_reset")
    );
    ask(&["mnrt"]).exits_with(2).stderr_contains("mntr");
}

/// The AdminServer answers the words that the whitelist lacks.
#[track_caller]
fn not_whitelisted(namespace: &Namespace) {
    for (word, command) in [("wchc", "watches"), ("wchp", "watches_by_path")] {
        let said = namespace
            .zk(&["exec", "zk", "--id", "1", word, "--probe-timeout=30s"])
            .exits_with(0);
        let said = said
            .stderr_contains("is not in 4lw.commands.whitelist")
            .stderr_contains(command);
        let answer: Value = serde_json::from_str(&said.stdout).unwrap();
        assert_eq!(answer["command"], command);
    }
}
