//! Runs the `sh` blocks of `docs/production.md` in one shell.

use std::fs;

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
    let [application, drill] = ["application", "drill"].map(|it| namespace.beside(it));
    let (s3, directory) = (S3::new(), tempfile::tempdir().unwrap());
    let keys = KEYS.map(|(key, it)| format!("{key}={it}\n")).concat();
    let variables = format!("{keys}AWS_ENDPOINT_URL={}\n", s3.plain);
    fs::write(directory.path().join("s3.env"), variables).unwrap();

    // Every step can be repeated.
    let mut script = code_blocks("docs/production.md", "sh").concat().repeat(2);
    let namespaces = [
        ("zk-prod", namespace.name.as_str()),
        ("shop", &application.name),
        ("zk-drill", &drill.name),
    ];
    for (written, used) in SMALLER.into_iter().chain(namespaces) {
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
