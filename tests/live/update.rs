//! `update` under writers: upgrade and downgrade, memory, a setting, larger disks, changes without
//! a restart, `--undo` and `diff`.

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;

/// A pod template with a volume that an init container fills, and a variable.
const ADDITIONS: &str = "
spec:
  volumes: [{name: more, emptyDir: {}}]
  initContainers:
  - name: fill
    image: zookeeper:3.9.7
    command: [sh, -c, echo init > /more/from]
    resources: {limits: {cpu: 1}}
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    volumeMounts: [{name: more, mountPath: /more}]
  containers:
  - name: zookeeper
    env: [{name: FROM, value: owner}]
    volumeMounts: [{name: more, mountPath: /more}]
";

/// A value that Java's properties, Kubernetes or a shell would change if it were not escaped.
const TEXT: &str = r"größe€😀\t\\$(ZK_ENSEMBLE_NAME)$$x$y$$(z)\";

#[live_test(tier = full, area = rolling, minutes = 4)]
fn releases_there_and_back_with_all_else_that_changes() {
    let namespace = Namespace::new("update");
    let flags = ["--image", "zookeeper:3.9.4", "--storage-class=expandable"];
    let zk = namespace.create("zk", &flags);
    let writers = zk.start_writers(1..=3);
    what_restarts_nobody(&zk);
    writers.lap("what restarts nobody");
    up_with_memory_and_settings(&zk);
    writers.lap("3.9.4 → 3.9.7, memory and two settings");
    down_with_additions(&zk);
    writers.lap("3.9.7 → 3.8.6, a setting less, and additions to the pods");
    zk.roll_as_planned("update --undo");
    writers.lap("undo: 3.8.6 → 3.9.7");
    zk.assert_version("3.9.7");
    has_settings(&zk, ["tickTime=1500", "maxClientCnxns=100"]);
    let old = zk.roll("update --image zookeeper:3.6.3").exits_with(1);
    old.stderr_contains("ZooKeeper 3.6.3 is too old");
    let heap = zk.roll("update --heap 440Mi").exits_with(2);
    heap.stderr_contains("a heap of 440Mi leaves too little of 448Mi of memory");
    zk.await_no_findings();
    writers.stop("3.9.4 → 3.9.7 ⇄ 3.8.6");
}

#[track_caller]
fn up_with_memory_and_settings(zk: &Ensemble<'_>) {
    let settings = "--config tickTime=1500 --config maxClientCnxns=100";
    // A tab separates the JVM flags, because this command line is split at spaces.
    let texts = format!(
        "--config test.setting={TEXT} --jvm-flags=-XX:TieredStopAtLevel=1\t-Dtest.flag={TEXT}"
    );
    zk.roll_as_planned(&format!(
        "update --image zookeeper:3.9.7 --memory 448Mi {settings} {texts}"
    ));
    let properties = system_properties(zk);
    assert_eq!(properties["zookeeper.test.setting"], TEXT);
    assert_eq!(properties["test.flag"], TEXT);
    zk.assert_version("3.9.7");
    let limit = ".spec.containers[0].resources.limits.memory";
    assert_eq!(zk.namespace.field("pod", &zk.pod(1), limit), "448Mi");
    has_settings(zk, ["tickTime=1500", "maxClientCnxns=100"]);
}

#[track_caller]
fn down_with_additions(zk: &Ensemble<'_>) {
    let template = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("additions.yaml");
    std::fs::write(&template, ADDITIONS).unwrap();
    let template = template.display();
    let down =
        format!("update --image zookeeper:3.8.6 --config tickTime- --pod-template {template}");
    let warned = "Warning: 3.9.7 -> 3.8.6 is a downgrade";
    let told = zk.roll(&format!("{down} --dry-run"));
    told.exits_with(0).stderr_contains(warned);
    zk.roll_as_planned(&down);
    zk.assert_version("3.8.6");
    let added = zk.in_pod(1, &["sh", "-c", "cat /more/from; echo $FROM"]);
    assert_eq!(added.ok(), "init\nowner\n");
    has_settings(zk, ["tickTime=2000", "maxClientCnxns=100"]);
    let maps = zk.namespace.objects().into_iter();
    let maps = maps.filter(|name| name.starts_with("configmap/zk-config-"));
    assert_eq!(maps.count(), 1, "those that nobody runs are removed");
    let again = zk.roll("update --config tickTime-").exits_with(0);
    again.stderr_contains("ensemble/zk unchanged");
}

/// Asks the AdminServer of server 1, which listens only inside its pod.
#[track_caller]
fn system_properties(zk: &Ensemble<'_>) -> serde_json::Value {
    let request = r"exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET /commands/system_properties HTTP/1.0\r\n\r\n' >&3; cat <&3";
    let response = zk.in_pod(1, &["bash", "-c", request]).ok();
    serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap()
}

#[track_caller]
fn has_settings(zk: &Ensemble<'_>, settings: [&str; 2]) {
    let conf = zk.namespace.zk(&["exec", "zk", "conf", "--id", "2"]).ok();
    assert!(settings.iter().all(|it| conf.contains(it)), "{conf}");
}

#[track_caller]
fn what_restarts_nobody(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    let before = zk.uids();
    zk.roll_as_planned(
        "update --service-type NodePort --service-annotation a/b=c --network-policy=open",
    );
    zk.roll_as_planned("update --storage 2Gi");
    for id in 1..=3 {
        let disk = format!("data-zk-server-{id}-0");
        let size = namespace.field("pvc", &disk, ".spec.resources.requests.storage");
        assert_eq!(size, "2Gi");
    }
    let less = zk.roll("update --storage 1Gi").exits_with(2);
    less.stderr_contains("a disk of 2Gi cannot shrink to 1Gi");
    zk.roll_as_planned(
        "update --network-policy=false --unset service-type --service-annotation a/b-",
    );
    let policies = namespace
        .kubectl(&["get", "networkpolicy", "-o", "name"])
        .ok();
    assert_eq!(policies, "");
    let kind = namespace.field("service", "zk-client", ".spec.type");
    assert_eq!(kind, "ClusterIP");
    assert_eq!(zk.uids(), before, "nobody was restarted");
}

/// Needs an ensemble that was never updated, and leaves it so.
#[track_caller]
pub(crate) fn a_class_whose_disks_do_not_grow_and_objects_of_others(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    let refused = zk.roll("update --storage 2Gi").exits_with(1);
    refused.stderr_contains("their StorageClass has no allowVolumeExpansion");
    assert_eq!(namespace.zk(&["diff", "zk"]).ok(), "");
    let label = [
        "label",
        "service",
        "zk-client",
        "app.kubernetes.io/version=x",
        "--overwrite",
    ];
    namespace.kubectl(&label).ok();
    let differs = namespace.zk(&["diff", "zk"]).exits_with(1);
    let line = "metadata.labels[app.kubernetes.io/version]: x -> 3.9.7";
    assert!(differs.stdout.contains(line), "{}", differs.stdout);
    let taken = zk.roll("update").exits_with(1);
    taken
        .stderr_contains("conflict with \"kubectl-label\"")
        .stderr_contains("--force-conflicts");
    zk.roll("update --force-conflicts").ok();
    assert_eq!(namespace.zk(&["diff", "zk"]).ok(), "");
    namespace.kubectl(&["delete", "service", "zk-client"]).ok();
    let missing = namespace.zk(&["diff", "zk"]).exits_with(1);
    assert_eq!(missing.stdout, "service/zk-client\n  missing\n");
    zk.roll("update").ok();
    zk.roll("update")
        .exits_with(0)
        .stderr_contains("ensemble/zk unchanged");
    let nothing = zk.roll("update --undo").exits_with(1);
    nothing.stderr_contains("ensemble zk has not been updated: there is nothing to undo");
    zk.await_no_findings();
}
