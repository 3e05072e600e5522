//! Data and settings that fit only some servers go through `backup`, `create --from`, `restore` and `repair --quorum`.

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::run;
use crate::harness::testbed;

const RELEASED: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/tests/releases/2efd1db/backup.tgz"
);

#[live_test(tier = full, area = backup, minutes = 2)]
fn a_large_znode_on_a_snappy_disk() {
    let namespace = Namespace::new("data-fit");
    let folder = tempfile::tempdir().unwrap();
    let line = |text: &str| {
        format!(
            "cd {} && {text} -n {}",
            folder.path().display(),
            namespace.name
        )
    };
    let is_same = |file: &str, name: &str| {
        let _data = DataCheck;
        run_hint(&line(&format!("kubectl zk backup diff {file} {name}")));
    };
    let settings =
        "--config snapshot.compression.method=snappy --jvm-flags=-Djute.maxbuffer=8388608";
    run_hint(&line(&format!(
        "kubectl zk create a --from {RELEASED} {settings}"
    )));
    is_same(RELEASED, "a");
    let a = namespace.ensemble("a");
    a.fill("/big", 1, 3_000_000);
    run_hint(&line("kubectl zk backup a -o a.tgz"));
    break_and_repair(&a);
    is_same("a.tgz", "a");

    let disk = format!(
        "<(kubectl exec a-server-1-0 -n {} -- tar -C /data -c version-2)",
        namespace.name
    );
    run_hint(&line(&format!(
        "kubectl zk create b --from {disk} --replicas 1 --memory 384Mi --storage 1Gi"
    )))
    .stderr_contains("the ensemble gets --jvm-flags=-Djute.maxbuffer=8388608");
    is_same("a.tgz", "b");

    namespace.create("c", &["--replicas", "1"]);
    let pod = || namespace.field("pod", "c-server-1-0", ".metadata.uid");
    let before = pod();
    let restore = line("kubectl zk restore c --from a.tgz --confirm c --probe-timeout 10s");
    let refused = run(testbed::shell(&restore), None)
        .exits_with(1)
        .stderr_contains("does not fit");
    assert_eq!(pod(), before);
    run_hint(&format!("{} --yes", refused.hinted()[0]));
    run_hint(&restore);
    is_same("a.tgz", "c");
}

/// Damages the log as a crash can, so that the single server cannot start, and runs the repair that
/// `status` suggests.
fn break_and_repair(zk: &Ensemble<'_>) {
    zk.in_pod(
        1,
        &[
            "sh",
            "-c",
            "printf ZKLG >/data/version-2/log.7fffffff00000001",
        ],
    )
    .ok();
    zk.delete_pods();
    let repair = await_some("status names the repair", || {
        let status = zk.status();
        let mut fixes = status["findings"]
            .as_array()?
            .iter()
            .filter_map(|it| it["fix"].as_str());
        fixes.find(|it| it.contains("--quorum")).map(str::to_owned)
    });
    let folder = tempfile::tempdir().unwrap();
    let line = format!(
        "{repair} --confirm {} --save-to {}",
        zk.name,
        folder.path().display()
    );
    // A crash-looping server cannot be probed for a moment after each start.
    let repaired = await_some("the server can be asked", || {
        Some(run(testbed::shell(&line), None))
            .filter(|it| !it.stderr.contains("could not be asked"))
    });
    repaired
        .exits_with(0)
        .stderr_contains("cut short in its header");
}

#[live_test(tier = soak, area = backup, minutes = 12)]
fn every_setting_that_changes_the_disk() {
    let namespace = Namespace::new("disk-settings");
    for settings in [
        "snapshot.compression.method=gz",
        "snapshot.compression.method=snappy digest.enabled=false",
        "serializeLastProcessedZxid.enabled=false closeSessionTxn.enabled=false",
        "digest.enabled=false serializeLastProcessedZxid.enabled=false closeSessionTxn.enabled=false",
        "preAllocSize=1 txnLogSizeLimitInKb=2 snapSizeLimitInKb=8",
        "localSessionsEnabled=true localSessionsUpgradingEnabled=true",
        "extendedTypesEnabled=true emulate353TTLNodes=true syncEnabled=false autopurge.purgeInterval=0 flushDelay=5 jute.maxbuffer.extrasize=1024",
    ] {
        let mut flags = vec!["--replicas", "1", "--config", "snapCount=80"];
        flags.extend(settings.split(' ').flat_map(|it| ["--config", it]));
        let zk = namespace.create("zk", &flags);
        let written = zk.write(200);
        let file = tempfile::NamedTempFile::new().unwrap();
        let file = file.path().to_str().unwrap();
        namespace.zk(&["backup", "zk", "-o", file]).ok();
        break_and_repair(&zk);
        zk.verify(&written);
        assert_eq!(
            namespace.zk(&["backup", "diff", file, "zk"]).ok(),
            "",
            "{settings}"
        );
        namespace
            .zk(&["delete", "zk", "--delete-data", "--yes"])
            .ok();
    }
}
