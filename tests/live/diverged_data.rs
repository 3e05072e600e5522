//! A server whose tree differs from the leader's is reported, and either tree can be kept.

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Writing;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::security::fixture::plugin;

/// Sends the request `$0` with the file `$1` as its body to the pod's AdminServer.
const REQUEST: &str = r#"exec 3<>/dev/tcp/127.0.0.1/8080
printf '%s HTTP/1.0\r\nAuthorization: digest anyone:anyone\r\nContent-Type: application/octet-stream\r\nContent-Length: %s\r\n\r\n' "$0" "$(wc -c <"$1")" >&3
cat "$1" >&3; grep '^HTTP.* 200' <&3"#;

#[live_test(tier = full, area = status, minutes = 4)]
fn either_tree_can_be_kept() {
    let namespace = Namespace::new("diverged");
    let zk = namespace.create("zk", &[]);
    plugin(&zk, "znode create zk /a first").ok();
    for (written, keeps_leaders) in [("second", true), ("third", false)] {
        let follower = zk.leader() % 3 + 1;
        write_except_on(&zk, follower, written);
        let fix = await_some("status reports the difference", || {
            // A server compares digests only when it applies a transaction.
            plugin(&zk, "znode get zk /a").ok();
            reported_fix(&zk)
        });
        assert!(fix.starts_with("kubectl zk repair zk --data"), "{fix}");
        let saved = tempfile::tempdir().unwrap();
        let save_to = format!("--save-to {}", saved.path().display());
        let repair = plugin(&zk, &format!("repair zk --data {save_to}")).exits_with(1);
        let difference = format!("+++ server {follower}\n~ /a\n");
        assert!(repair.stdout.ends_with(&difference), "{repair:?}");
        let writing = keeps_leaders.then(|| zk.start_writing(&["--multis"]));
        run_hint(&if keeps_leaders {
            format!("{} --yes", repair.hinted()[0])
        } else {
            format!("{} {save_to} --confirm zk", repair.hinted()[1])
        });
        for _ in 0..10 {
            assert_eq!(reported_fix(&zk), None);
        }
        drop(writing.map(Writing::stop));
        for id in 1..=3 {
            let value = plugin(&zk, &format!("znode get zk /a --id {id}")).ok();
            assert_eq!(value.trim(), "second", "DATA LOSS on server {id}");
        }
    }
}

/// Sets `/a`, and then makes one server load a snapshot from before that.
fn write_except_on(zk: &Ensemble<'_>, id: u8, value: &str) {
    let request = |line, body| zk.in_pod(id, &["bash", "-c", REQUEST, line, body]).ok();
    plugin(zk, &format!("znode get zk /a --id {id}")).ok();
    request("GET /commands/snapshot?streaming=false", "/dev/null");
    plugin(zk, &format!("znode set zk /a {value} --id {id}")).ok();
    let newest = "ls -t /data/version-2/snapshot.* | head -n 1";
    let snapshot = zk.in_pod(id, &["sh", "-c", newest]).ok();
    request("POST /commands/restore", snapshot.trim());
}

fn reported_fix(zk: &Ensemble<'_>) -> Option<String> {
    let status = zk.status();
    let mut findings = status["findings"].as_array().unwrap().iter();
    let found = findings.find(|it| it["id"] == "diverged-data")?;
    Some(found["fix"].as_str().unwrap().to_owned())
}
