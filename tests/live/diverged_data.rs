//! A server whose tree differs from the leader's is reported, and either tree can be kept.

use crate::backup_schedule::run_job;
use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Writing;
use crate::harness::namespace::Namespace;
use crate::harness::s3::KEYS;
use crate::harness::s3::S3;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::fixture::plugin;

/// Sends the request `$0` with the file `$1` as its body to the pod's AdminServer.
const REQUEST: &str = r#"exec 3<>/dev/tcp/127.0.0.1/8080
printf '%s HTTP/1.0\r\nAuthorization: digest anyone:anyone\r\nContent-Type: application/octet-stream\r\nContent-Length: %s\r\n\r\n' "$0" "$(wc -c <"$1")" >&3
cat "$1" >&3; grep '^HTTP.* 200' <&3"#;

#[live_test(tier = full, area = status, minutes = 4)]
fn either_tree_can_be_kept() {
    let namespace = Namespace::new("diverged");
    let zk = with_open_admin_server(&namespace);
    plugin(&zk, "znode create zk /a first").ok();
    for (written, keeps_leaders) in [("second", true), ("third", false)] {
        let follower = zk.leader() % 3 + 1;
        write_except_on(&zk, follower, || {
            plugin(&zk, &format!("znode set zk /a {written} --id {follower}")).ok();
        });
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

#[live_test(tier = full, area = backup, minutes = 4)]
fn scheduled_jobs_keep_the_last_good_backup() {
    let (namespace, s3) = (Namespace::new("last-good"), S3::new());
    let zk = with_open_admin_server(&namespace);
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path().display();
    let [_, recipient] = ["-o", "-y"].map(|flag| {
        let mut keygen = testbed::admin("age-keygen");
        keygen.args([flag, &format!("{folder}/key")]);
        run(keygen, None).ok().trim().to_owned()
    });
    let mut secret = vec!["create", "secret", "generic", "s3"];
    let keys = KEYS.map(|(key, it)| format!("--from-literal={key}={it}"));
    secret.extend(keys.iter().map(String::as_str));
    namespace.kubectl(&secret).ok();
    let schedule = format!(
        "backup zk --schedule @yearly --image {} --to s3://backups/zk/ --s3-secret s3 --s3-endpoint {} --keep 1 --encrypt-to {recipient}",
        testbed::load_plugin(),
        s3.plain
    );
    for line in ["znode create zk /a first", "user create zk app", &schedule] {
        plugin(&zk, line).ok();
    }
    run_job(&namespace, "good", "Succeeded", "zk-user-app");
    let good = s3.names("zk").remove(0);

    let follower = zk.leader() % 3 + 1;
    write_except_on(&zk, follower, hold_lock(&zk, follower));
    run_job(&namespace, "diverged", "Succeeded", "no backup is deleted");
    plugin(&zk, "restore zk --discard --yes")
        .exits_with(1)
        .stderr_contains("repair zk --data");
    let repair = plugin(&zk, &format!("repair zk --data --save-to {folder}")).exits_with(1);
    let stale = format!("server {follower} still has the ephemeral znode /lock/1 of session 0x");
    assert!(
        repair.stdout.starts_with(&stale) && repair.hinted().len() == 1,
        "{repair:?}"
    );
    run_hint(&format!("{} --yes", repair.hinted()[0])).ok();
    assert_eq!(reported_fix(&zk), None);

    namespace
        .kubectl(&["delete", "secret", "zk-identity", "zk-user-app"])
        .ok();
    plugin(&zk, "create zk").ok();
    for job in ["forgotten", "still-forgotten"] {
        run_job(&namespace, job, "Succeeded", "lacks Secret zk-user-app");
    }
    let names = s3.names("zk");
    assert!(names.contains(&good), "DATA LOSS: {names:?}");
    assert_eq!(names.len(), 2, "{names:?}");
    let restore =
        format!("create other --from s3://backups/zk/{good} --decrypt-with {folder}/key --dry-run");
    s3.zk(&namespace, &restore, &[])
        .exits_with(0)
        .stderr_contains(&format!("zk in namespace {}, taken at", namespace.name));
}

/// Creates the ephemeral znode `/lock/1`, and returns a function that closes its session.
fn hold_lock(zk: &Ensemble<'_>, id: u8) -> impl FnOnce() {
    let mut writer = testbed::writer();
    writer.args(["hold", "1", "1", "--path", "/lock", "--servers"]);
    writer.arg(format!("{}:2181", zk.address(id)));
    let session = Running::start(writer);
    await_until("the lock is held", || {
        plugin(zk, "znode stat zk /lock/1").code == Some(0)
    });
    move || drop(session.stop().ok())
}

/// Creates an ensemble whose servers let anyone save and restore a snapshot.
fn with_open_admin_server(namespace: &Namespace) -> Ensemble<'_> {
    let zk = namespace.create("zk", &["--config=admin.restore.enabled=true"]);
    plugin(&zk, "znode acl set zk / world:anyone:cdrwa --superuser").ok();
    zk
}

/// Writes, and then makes one server load a snapshot from before that.
fn write_except_on(zk: &Ensemble<'_>, id: u8, write: impl FnOnce()) {
    let request = |line, body| zk.in_pod(id, &["bash", "-c", REQUEST, line, body]).ok();
    plugin(zk, &format!("znode get zk /a --id {id}")).ok();
    request("GET /commands/snapshot?streaming=false", "/dev/null");
    write();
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
