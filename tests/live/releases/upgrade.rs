//! Upgrades what the real plugin of the previous release has created, under writers.

use serde_json::json;
use std::path::Path;

use crate::backup_schedule::run_job;
use crate::create_failures::run_hint;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::previous_plugin;
use crate::harness::s3::KEYS;
use crate::harness::s3::S3;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[live_test(tier = soak, area = releases, minutes = 8)]
fn an_ensemble_with_a_backup_schedule_gets_the_protections() {
    const OLD_IMAGE: &str = "localhost/kubectl-zk:previous";
    testbed::load_plugin_as(OLD_IMAGE, Path::new(previous_plugin::path()));
    let (namespace, s3) = (Namespace::new("upgrade"), S3::new());
    let current = |line: &str| namespace.zk(&line.split(' ').collect::<Vec<_>>());
    let previous = |line: &str| {
        let mut command = testbed::user(previous_plugin::path(), testbed::kubeconfig());
        command.args(line.split(' ')).args(["-n", &namespace.name]);
        run(killed_after("540", &command), None)
    };
    let keys: serde_json::Map<_, _> = KEYS
        .iter()
        .map(|(key, it)| ((*key).to_owned(), json!(it)))
        .collect();
    namespace.apply(&json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s3"}, "stringData": keys}));
    previous("create zk --memory 384Mi").ok();
    previous("user create zk app --path /app").ok();
    previous("znode create zk /app/key secret --login app --acl auth::cdrwa").ok();
    let store = format!(
        "--to s3://backups/zk/ --s3-secret s3 --s3-endpoint {}",
        s3.plain
    );
    previous(&format!(
        "backup zk --schedule @yearly --image {OLD_IMAGE} {store} --keep 1"
    ))
    .ok();
    run_job(&namespace, "before", "Succeeded", "s3://backups/zk/");

    let zk = namespace.ensemble("zk");
    let (pods, written, writers) = (zk.uids(), zk.write(200), zk.start_writers(1..=3));
    assert!(current("status zk").ok().contains("lacks protections"));
    let cure = current("update zk").exits_with(1).hinted().pop().unwrap();
    assert_eq!(zk.uids(), pods);
    run_hint(&cure.replace("IMAGE", testbed::load_plugin())).ok();
    let mut update = namespace.zk_command(testbed::kubeconfig(), &["update", "zk"]);
    update.arg("--probe-timeout=10s");
    run(killed_after("900", &update), None)
        .exits_with(0)
        .stderr_contains("--allow-from");
    writers.stop("the upgrade");
    assert!(!current("status zk").ok().contains("lacks protections"));
    assert_eq!(
        current("znode ls zk /app --login app").ok(),
        "key\nkubectl-zk-placeholder\n"
    );

    // The earlier plugin refuses the new settings, and gets no data without the certificate.
    let pods = zk.uids();
    previous("update zk --memory 512Mi").exits_with(1);
    assert_eq!(zk.uids(), pods);
    let reader = namespace.user_for("reader", &["status"]);
    let mut copy = testbed::user(previous_plugin::path(), reader.kubeconfig());
    copy.args(["backup", "zk", "-o", "/dev/null"]);
    run(copy, None).exits_with(1).stderr_contains("403");

    run_job(&namespace, "after", "Succeeded", "deleted s3://");
    let archive = s3.path(&format!("zk/{}", s3.names("zk")[0]));
    current(&format!(
        "create copy --replicas 1 --from {}",
        archive.display()
    ))
    .ok();
    let _check = DataCheck;
    zk.verify(&written);
    namespace.ensemble("copy").verify(&written);
    assert_eq!(
        current("znode get copy /app/key --superuser").ok(),
        "secret"
    );
}
