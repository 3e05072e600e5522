//! Scheduled jobs keep working, with only their own Role, while the ensemble is secured and gains users.

use serde_json::json;

use crate::create_failures::run_hint;
use crate::harness::namespace::Namespace;
use crate::harness::s3::KEYS;
use crate::harness::s3::S3;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[live_test(tier = full, area = backup, minutes = 4)]
fn jobs_follow_tls_and_new_users() {
    let (namespace, s3) = (Namespace::new("secured-schedule"), S3::new());
    let zk = |line: &str| namespace.zk(&line.split_whitespace().collect::<Vec<_>>());
    namespace.create("zk", &["--replicas", "1"]);
    let keys: serde_json::Map<_, _> = KEYS
        .iter()
        .map(|(key, it)| ((*key).to_owned(), json!(it)))
        .collect();
    namespace.apply(&json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s3"}, "stringData": keys}));
    let schedule = format!(
        "backup zk --schedule @yearly --image {} --to s3://backups/zk/ --s3-secret s3 --s3-endpoint {} --keep 1",
        testbed::load_plugin(),
        s3.plain
    );
    zk(&schedule).ok();
    // Three passes can outlast the default deadline on a busy machine.
    let secure = [
        "update",
        "zk",
        "--tls",
        "--require-auth=sasl",
        "--yes",
        "--force",
    ];
    let secure = namespace.zk_command(testbed::kubeconfig(), &secure);
    run(killed_after("600", &secure), None).ok();
    run_job(
        &namespace,
        "secured",
        "Succeeded",
        "leaves out these Secrets",
    );

    let folder = tempfile::tempdir().unwrap();
    let key = folder.path().join("key").display().to_string();
    let [_, recipient] = ["-o", "-y"].map(|flag| {
        let mut keygen = testbed::admin("age-keygen");
        keygen.args([flag, &key]);
        run(keygen, None).ok()
    });
    zk(&format!("{schedule} --encrypt-to {recipient}")).ok();
    zk("user create zk app --yes").ok();
    run_job(&namespace, "encrypted", "Succeeded", "zk-user-app");

    let user = namespace.user_for("dev", &["tls", "check"]);
    let issued = user.zk(&["tls", "client", "zk", "app", "--secret"]);
    let fix = issued.exits_with(0).hinted().pop().unwrap();
    let checked = user.zk(&["check", "zk"]).stdout;
    assert!(checked.contains(&fix), "{fix}\n{checked}");
    run_job(
        &namespace,
        "denied",
        "Failed",
        "cannot read these Secrets: zk-tls-app",
    );
    run_hint(&fix).ok();
    run_job(&namespace, "repaired", "Succeeded", "deleted s3://");

    let names = s3.names("zk");
    assert_eq!(names.len(), 1, "{names:?}");
    let verify = format!(
        "backup verify s3://backups/zk/{} --decrypt-with {key}",
        names[0]
    );
    s3.zk(&namespace, &verify, &[])
        .exits_with(0)
        .stderr_contains("zk-quorum-ca, zk-client-ca, zk-user-app, zk-user-kubectl-zk, zk-tls-app");
    let account = format!("system:serviceaccount:{}:zk-backup", namespace.name);
    namespace
        .kubectl(&["auth", "can-i", "get", "secret/s3", "--as", &account])
        .exits_with(1);

    // The Role of `check` shows the state of the schedule.
    let suspend = r#"-p={"spec":{"suspend":true}}"#;
    namespace
        .kubectl(&["patch", "cronjob/zk-backup", suspend])
        .ok();
    let shown = user.zk(&["status", "zk"]).ok();
    assert!(shown.contains("backups are suspended"), "{shown}");
}

/// Runs a job of the schedule without retries, and checks its pod's final phase and log.
#[track_caller]
pub(crate) fn run_job(namespace: &Namespace, name: &str, phase: &str, text: &str) {
    let mut spec = namespace.get("cronjob", "zk-backup")["spec"]["jobTemplate"]["spec"].take();
    spec["backoffLimit"] = json!(0);
    namespace.apply(
        &json!({"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name}, "spec": spec}),
    );
    let selector = format!("-ljob-name={name}");
    let ended = await_some("the job has ended", || {
        let phase = namespace
            .kubectl(&[
                "get",
                "pods",
                &selector,
                "-ojsonpath={.items[*].status.phase}",
            ])
            .ok();
        ["Succeeded", "Failed"]
            .contains(&phase.as_str())
            .then_some(phase)
    });
    let log = namespace.kubectl(&["logs", &format!("job/{name}")]).ok();
    assert!(
        ended == phase && log.contains(text),
        "{name}: {ended}: {log}"
    );
}
