//! Adoptions that are undone, killed at every step, and disturbed between their runs.

use serde_json::Value;

use crate::adopt::adoption::Adoption;
use crate::adopt::helm;
use crate::adopt::source::Source;
use crate::adopt::source::is_ready;
use crate::backup::assert_exact;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;

/// The first words of one step in each phase, and for each seat, in which old servers still run.
const STEPS_WITH_OLD_SERVERS: [&str; 3] = ["take a backup", "detach ", "stop old "];

#[live_test(tier = full, area = adopt, minutes = 5)]
fn a_swap_undone_and_then_killed_at_every_step() {
    let namespace = Namespace::new("adopt-swap");
    let source = helm::install(&namespace, 3, &["reconfig=true"]);
    let mut adoption = Adoption::prepare(&source);
    observe_and_undo(&source, &adoption);
    adoption.complete_with_kills(|line| {
        if line.starts_with("detach ") {
            adoption_cannot_be_undone(&source);
        }
    });
    source.assert_cannot_scale_up();
    adoption.verify(
        "a Helm release with reconfiguration, killed at every step",
        "swap",
    );
}

#[live_test(tier = soak, area = adopt, minutes = 7)]
fn seats_killed_at_every_step_while_old_servers_die_and_return() {
    let namespace = Namespace::new("adopt-seats");
    let source = helm::install(&namespace, 3, &[]);
    let mut adoption = Adoption::prepare(&source);
    let mut deaths = 0;
    adoption.complete_with_kills(|line| {
        let has_servers = namespace.field("statefulset", source.name, ".spec.replicas") != "0";
        if has_servers && STEPS_WITH_OLD_SERVERS.iter().any(|it| line.starts_with(it)) {
            kill_first_server(&source);
            deaths += 1;
        }
        source.assert_cannot_scale_up();
    });
    assert!(
        STEPS_WITH_OLD_SERVERS.len() < deaths,
        "only {deaths} old servers were killed"
    );
    adoption.verify(
        "a Helm release, killed at every step and disturbed",
        "seats",
    );
}

#[live_test(tier = full, area = adopt, minutes = 4)]
fn a_swap_continues_after_the_gate_has_held_back_a_majority() {
    let namespace = Namespace::new("adopt-gate");
    let source = helm::install(&namespace, 3, &["reconfig=true"]);
    let mut adoption = Adoption::prepare(&source);
    adoption.sessions_may_expire = true;
    adoption.kill_at("lead the old client Services");
    // This is the last request before the swap.
    let gate = r#"--patch={"spec": {
        "updateStrategy": {"type": "OnDelete", "rollingUpdate": null},
        "template": {"spec": {"schedulingGates": [{"name": "kubectl-zk/adopted"}]}}}}"#;
    namespace
        .kubectl(&["patch", "statefulset", source.name, "--type=merge", gate])
        .ok();
    namespace
        .kubectl(&["delete", "pod", "bn-zookeeper-0", "bn-zookeeper-1"])
        .ok();
    adoption
        .run(&[])
        .exits_with(0)
        .stderr_contains("let the old pods start again");
    adoption.verify(
        "a Helm release that lost two pods just before the swap",
        "swap",
    );
}

#[live_test(tier = full, area = adopt, minutes = 2)]
fn a_copy_fails_early_without_its_image_and_can_be_undone() {
    let namespace = Namespace::new("adopt-pull");
    let source = helm::install(&namespace, 1, &[]);
    let adoption = Adoption::prepare(&source);
    let before = objects(&namespace);
    adoption
        .run(&["--image=registry.invalid/zookeeper:3.9.5"])
        .exits_with(1)
        .stderr_contains("cannot be pulled")
        .stderr_contains("the old server still serves");
    adoption.run(&["--undo"]).ok();
    await_until("only the untouched source is left", || {
        objects(&namespace) == before
    });

    let services = || {
        ["bn-zookeeper", "bn-zookeeper-headless"]
            .map(|it| namespace.get("service", it)["spec"].take())
    };
    let before = services();
    adoption.kill_at("may use cached addresses");
    // The preflight runs again, and finds the Services as they were.
    adoption.run(&["--dry-run"]).exits_with(0).stderr_contains(
        "keep working: bn-zookeeper, bn-zookeeper-headless, bn-zookeeper-0.bn-zookeeper-headless\n",
    );
    adoption.kill_at("start temporary server");
    assert_ne!(services(), before);
    adoption.run(&["--undo"]).ok();
    assert_eq!(services(), before);
    assert!(namespace.get("service", "zk-inherited").is_null());
    adoption.await_writes();
    adoption.assert_no_write_is_lost();
}

/// Joins without a vote, takes an exact backup of the source, and leaves everything as it was.
#[track_caller]
fn observe_and_undo(source: &Source<'_>, adoption: &Adoption<'_>) {
    let namespace = source.namespace;
    let (before, written) = (objects(namespace), adoption.acknowledged());
    let connection_string = || namespace.zk(&["connection-string", source.name]).ok();
    let old_connection_string = connection_string();
    adoption.run(&["--observe"]).ok();
    assert_eq!(connection_string(), old_connection_string);
    let saved = adoption
        .backups
        .path()
        .read_dir()
        .unwrap()
        .next()
        .expect("no backup was saved");
    assert_exact(&saved.unwrap().path(), &written);
    for name in [source.name, adoption.zk.name] {
        let status = namespace.zk(&["status", name]).ok();
        assert!(
            status.contains("kubectl zk adopt bn-zookeeper --name zk"),
            "{status}"
        );
    }

    let (file, written) = (
        adoption.backups.path().join("source.tgz"),
        adoption.acknowledged(),
    );
    namespace
        .zk(&["backup", source.name, "-o", file.to_str().unwrap()])
        .ok();
    namespace
        .zk(&["backup", "verify", file.to_str().unwrap()])
        .ok();
    assert_exact(&file, &written);

    adoption.run(&["--undo"]).ok();
    assert_eq!(objects(namespace), before);
    source.ensemble().await_healthy();
    adoption.await_writes();
}

/// Returns the identity, metadata and desired state of the namespace's objects.
#[track_caller]
fn objects(namespace: &Namespace) -> Vec<[Value; 6]> {
    let kinds = "pods,services,statefulsets,configmaps,secrets,pvc,pdb,networkpolicies";
    let all: Value =
        serde_json::from_str(&namespace.kubectl(&["get", kinds, "-o=json"]).ok()).unwrap();
    let fields = [
        "/metadata/name",
        "/metadata/uid",
        "/metadata/labels",
        "/metadata/annotations",
        "/spec",
        "/data",
    ];
    let describe =
        |object: &Value| fields.map(|it| object.pointer(it).cloned().unwrap_or_default());
    all["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(describe)
        .collect()
}

#[track_caller]
fn adoption_cannot_be_undone(source: &Source<'_>) {
    source
        .namespace
        .zk(&["adopt", source.name, "--undo", "--yes"])
        .exits_with(1)
        .stderr_contains("point of no return");
}

/// Deletes the pod that keeps its seat longest. Its StatefulSet must still be able to replace it.
#[track_caller]
fn kill_first_server(source: &Source<'_>) {
    let (namespace, pod) = (source.namespace, format!("{}-0", source.name));
    println!("        deleting pod {pod}");
    namespace
        .kubectl(&["delete", "pod", &pod, "--grace-period=1"])
        .ok();
    let probe = "exec 3<>/dev/tcp/127.0.0.1/2181; printf srvr >&3; timeout 5 cat <&3";
    await_until("the old server serves again", || {
        is_ready(&namespace.get("pod", &pod))
            && namespace
                .kubectl(&["exec", &pod, "--", "bash", "-c", probe])
                .stdout
                .contains("Mode: ")
    });
}
