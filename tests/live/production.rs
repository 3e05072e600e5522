//! Runs the `sh` blocks of `docs/production.md` in one shell.

use std::fs;

use k8s_openapi::jiff::Timestamp;

use crate::harness::admission::MIRROR;
use crate::harness::admission::Policies;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::s3::KEYS;
use crate::harness::s3::S3;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::transcripts::code_blocks;

/// The page's servers would leave no room on the nodes for those of other tests.
const SMALLER: [(&str, &str); 2] = [
    ("cpu: 1", "cpu: 0\n  jvmFlags: -XX:TieredStopAtLevel=1"),
    ("memory: 2Gi", "memory: 512Mi"),
];

#[live_test(tier = full, area = docs, minutes = 9)]
fn the_page_leads_from_nothing_to_a_restored_backup() {
    let namespace = Namespace::new("production");
    follow_page(&namespace, &namespace.beside("drill"), "", "");
}

/// What an owner does later. Each of these commands starts a helper pod or compares rewritten objects.
const LATER: &str = r#"
kubectl zk diff -f zk.yaml
kubectl zk check zk -o wide -n zk-prod | grep -E 'ok +.*pods of a backup and a restore'
kubectl zk znode set zk /app/greeting later --login app -n zk-prod
kubectl zk restore zk --from "$BACKUP" --decrypt-with key.txt --yes --confirm zk -n zk-prod
test "$(kubectl zk znode get zk /app/greeting --login app -n zk-prod)" = hello
printf '  %s\n' 'image: docker.io/library/zookeeper:3.9.5' 'storageClass: expandable' >>zk.yaml
kubectl zk apply -f zk.yaml --yes --replace-disks 2>&1 | tee applied >&2
if grep 'trial is skipped' applied; then exit 1; fi
kubectl zk diff -f zk.yaml
kubectl zk diff zk -n zk-prod
kubectl zk apply -f zk.yaml --yes --scheduled
"#;

#[live_test(tier = full, area = docs, minutes = 14)]
fn the_page_works_under_strict_admission() {
    let namespace = Namespace::new("strict");
    let drill = namespace.beside("drill");
    let _policies = [&namespace, &drill].map(Policies::strict);
    follow_page(
        &namespace,
        &drill,
        "  cpuLimit: 2\n  podLabels: {team: db}\n",
        LATER,
    );
    let twin = [
        "expose",
        "service/zk-client",
        "--name=twin",
        "--dry-run=server",
    ];
    namespace.kubectl(&twin).stderr_contains("same selector");
    for (kind, name) in [("statefulset", "zk-server-1"), ("cronjob", "zk-backup")] {
        let spec = namespace.get(kind, name)["spec"].to_string();
        assert!(
            [MIRROR, "arch", "ephemeral-storage"]
                .iter()
                .all(|it| spec.contains(it)),
            "{spec}"
        );
    }
}

/// Adds `fields` to the page's ensemble file, and runs `later` after its commands.
fn follow_page(namespace: &Namespace, drill: &Namespace, fields: &str, later: &str) {
    let application = namespace.beside("application");
    let (s3, directory) = (S3::new(), tempfile::tempdir().unwrap());
    let keys = KEYS.map(|(key, it)| format!("{key}={it}\n")).concat();
    let variables = format!("{keys}AWS_ENDPOINT_URL={}\n", s3.plain);
    fs::write(directory.path().join("s3.env"), variables).unwrap();

    // Every step can be repeated.
    let mut script = code_blocks("docs/production.md", "sh").concat().repeat(2) + later;
    script = script.replace("  tls: only\n", &format!("  tls: only\n{fields}"));
    let namespaces = [
        ("zk-prod", namespace.name.as_str()),
        ("shop", &application.name),
        ("zk-drill", &drill.name),
    ];
    // A scheduled run during the test would add a backup.
    let hour = (Timestamp::now().as_second() / 3600 + 12) % 24;
    let schedule = format!("0 {hour} * * *");
    let postponed = [("0 3 * * *", schedule.as_str())];
    for (written, used) in SMALLER.into_iter().chain(namespaces).chain(postponed) {
        assert!(script.contains(written), "the page lacks {written}");
        script = script.replace(written, used);
    }
    // Only the test bed's network reaches the bucket.
    let mut shell = killed_after("1800", &testbed::inside("env"));
    shell
        .arg(format!("--chdir={}", directory.path().display()))
        .arg(format!("HOME={}", directory.path().display()))
        .arg(format!("PATH={}", testbed::path_with_plugin()))
        .arg(format!("IMAGE={}", testbed::load_plugin()))
        .args(["BUCKET=backups", "AWS_EC2_METADATA_DISABLED=true"])
        .args(["bash", "-euxo", "pipefail", "-c", &script]);
    let printed = run(shell, None).ok();

    assert!(printed.trim_end().ends_with("unchanged"), "{printed}");
    namespace.zk(&["status", "zk", "--exit-code"]).ok();
    assert_eq!(s3.names("zk").len(), 2);
    assert_eq!(drill.kubectl(&["get", "secrets,pvc", "-o=name"]).ok(), "");
    let _check = DataCheck;
    let greetings = printed.lines().filter(|it| it.starts_with("hello"));
    assert_eq!(greetings.count(), 4, "{printed}");
}
