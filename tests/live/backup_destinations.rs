//! Backup destinations: scheduled jobs with only their own permissions, S3 buckets, and `clone`.

use serde_json::json;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Written;
use crate::harness::namespace::Namespace;
use crate::harness::s3::KEYS;
use crate::harness::s3::S3;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

#[live_test(tier = gate, area = backup, minutes = 2)]
fn to_a_claim_to_a_bucket_and_to_another_ensemble() {
    let (namespace, s3) = (Namespace::new("schedule"), S3::new());
    let zk = namespace.create("zk", &["--replicas", "1"]);
    let written = zk.write(50);
    to_a_claim(&zk);
    // Enough for three upload parts.
    zk.fill("/large", 40, 500_000);
    every_minute(&zk, &s3);
    by_hand(&zk, &s3, &written);
    with_object_lock(&zk, &s3);
    cloned(&zk, &written);
    await_until("the schedule has made a backup", || {
        let place = zk.status()["lastBackup"]["place"].clone();
        place
            .as_str()
            .is_some_and(|it| it.starts_with("s3://backups/minutes/zk-backup-"))
    });
    let ended = namespace.zk(&["backup", "zk", "--schedule", "none"]).ok();
    assert_eq!(ended.lines().count(), 5, "{ended}");
    assert!(zk.status()["lastBackup"].is_null());
    assert!(s3.names("minutes")[0].ends_with(".tar.zst"));
}

fn schedule(zk: &Ensemble<'_>, at: &str, flags: &str) -> Run {
    let line = [
        "backup",
        "zk",
        "--schedule",
        at,
        "--image",
        testbed::load_plugin(),
    ];
    let flags: Vec<&str> = flags.split(' ').collect();
    zk.namespace.zk(&[&line[..], &flags].concat())
}

/// Its jobs keep the newest, and `status` shows that.
fn to_a_claim(zk: &Ensemble<'_>) {
    let (namespace, flags) = (zk.namespace, "--to pvc/backups --keep 1");
    schedule(zk, "@yearly", flags)
        .exits_with(1)
        .stderr_contains("\"backups\" not found");
    namespace.apply(&json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}));
    schedule(zk, "0 3 * * someday", flags)
        .exits_with(2)
        .stderr_contains("the day of the week");
    // Only the API server knows that this overflows Go's duration.
    schedule(zk, "@every 9999999999h", flags)
        .exits_with(1)
        .stderr_contains("spec.schedule");
    assert!(namespace.get("serviceaccount", "zk-backup").is_null());
    let said = [1, 2].map(|_| {
        let hint = schedule(zk, "@yearly", flags)
            .exits_with(0)
            .hinted()
            .remove(0);
        let job = run_hint(&format!("{hint} -o name")).stdout;
        let done = [
            "wait",
            "--for=condition=Complete",
            "--timeout=180s",
            job.trim(),
        ];
        namespace.kubectl(&done).ok();
        namespace.kubectl(&["logs", job.trim()]).ok()
    });
    for word in ["wrote", "deleted"] {
        let line = format!("{word} /backups/zk-backup-");
        assert!(said[1].contains(&line), "{said:?}");
    }
    let shown = namespace.zk(&["status", "zk"]).ok();
    assert!(shown.contains("\nlast backup: "), "{shown}");
}

fn every_minute(zk: &Ensemble<'_>, s3: &S3) {
    let keys: serde_json::Map<_, _> = KEYS
        .iter()
        .map(|(key, it)| ((*key).to_owned(), json!(it)))
        .collect();
    zk.namespace.apply(&json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s3"}, "stringData": keys}));
    let flags = format!(
        "--to s3://backups/minutes --s3-secret s3 --s3-endpoint {} --compression zstd",
        s3.plain
    );
    schedule(zk, "* * * * *", &flags).exits_with(0);
}

/// Only an older backup of this ensemble is deleted; a refusal shows no secret, and leaves no file.
fn by_hand(zk: &Ensemble<'_>, s3: &S3, written: &Written) {
    let run = |line: &str| s3.zk(zk.namespace, line, &[]);
    run("backup zk -o s3://backups/own/zk-backup-20200101-000001.tgz").ok();
    std::fs::copy(
        "tests/cli/restore/zk.tgz",
        s3.path("own/zk-backup-20200101-000002.tgz"),
    )
    .unwrap();
    let deleted = "deleted s3://backups/own/zk-backup-20200101-000001.tgz\n";
    run("backup zk s3://backups/own/ --keep 1 --compression zstd")
        .exits_with(0)
        .stderr_contains(deleted);
    let names = s3.names("own");
    assert!(
        names.len() == 2 && names[0] == "zk-backup-20200101-000002.tgz",
        "{names:?}"
    );
    let wrong = [
        ("AWS_SECRET_ACCESS_KEY", "wrong"),
        ("AWS_SESSION_TOKEN", "t0ken"),
    ];
    let refused = s3.zk(zk.namespace, "backup zk -o s3://backups/no/zk.tgz", &wrong);
    let refused = refused
        .exits_with(1)
        .stderr_contains("cannot write s3://backups/no/zk.tgz: 40");
    assert!(
        !refused.stderr.contains("t0ken") && s3.names("no").is_empty(),
        "{refused:?}"
    );
    run("backup verify s3://backups/own/none.tgz")
        .exits_with(1)
        .stderr_contains("404");
    run("backup verify s3://backups/own/")
        .exits_with(2)
        .stderr_contains(&format!("hint: s3://backups/own/{}\n", names[1]));
    run(&format!(
        "create again --from s3://backups/own/{}",
        names[1]
    ))
    .ok();
    zk.namespace.ensemble("again").verify_at(1, written);
}

/// This server accepts an upload without checksums even with Object Lock, so the test asks whether
/// it received them.
fn with_object_lock(zk: &Ensemble<'_>, s3: &S3) {
    const RETENTION: &str = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";
    let (enabled, md5) = (
        "x-amz-bucket-object-lock-enabled: true",
        "content-md5: bAtV4GhRHjlhyrqo+OfhYg==",
    );
    s3.request("locked", &["-XPUT", "-H", enabled]);
    s3.request(
        "locked?object-lock=",
        &["-XPUT", "-H", md5, "-d", RETENTION],
    );
    for line in [
        "backup zk -o s3://locked/zk.tgz",
        "backup verify s3://locked/zk.tgz",
    ] {
        s3.zk(zk.namespace, line, &[]).ok();
    }
    let head = s3.request(
        "locked/zk.tgz",
        &["--head", "-H", "x-amz-checksum-mode: ENABLED"],
    );
    assert!(
        head.to_lowercase().contains("x-amz-checksum-sha256: "),
        "{head}"
    );
}

/// Under the same name, in another namespace.
fn cloned(zk: &Ensemble<'_>, written: &Written) {
    let other = zk.namespace.beside("clone");
    let context = zk.namespace.kubectl(&["config", "current-context"]).ok();
    let clone = [
        "clone",
        "zk",
        "zk",
        "--to-namespace",
        &other.name,
        "--to-context",
        context.trim(),
    ];
    zk.namespace.zk(&clone).ok();
    other.ensemble("zk").verify_at(1, written);
    assert_ne!(other.ensemble("zk").identity(), zk.identity());
    zk.namespace
        .zk(&clone)
        .exits_with(1)
        .stderr_contains("no existing data is replaced");
}
