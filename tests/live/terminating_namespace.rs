//! A namespace that is being deleted, before and in the middle of each verb.

use std::thread;

use serde_json::json;

use crate::create_failures::run_hint;
use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;

impl Namespace {
    /// Creates an object whose finalizer keeps the namespace terminating.
    #[track_caller]
    fn hold(&self) {
        self.apply(&json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "hold", "finalizers": ["example.com/hold"]}}));
    }

    fn remove_finalizer(&self) {
        let patch = r#"{"metadata":{"finalizers":null}}"#;
        self.kubectl(&["patch", "configmap", "hold", "--type=merge", "-p", patch]);
    }

    #[track_caller]
    fn terminate(&self) {
        self.kubectl(&["delete", "namespace", &self.name, "--wait=false"])
            .ok();
    }
}

#[live_test(tier = full, area = create, minutes = 1)]
fn nothing_is_made_in_it_and_delete_does_not_say_that_the_disks_stay() {
    let namespace = Namespace::new("ending");
    namespace.hold();
    let zk = namespace.create("zk", &["--replicas", "1"]);
    namespace.terminate();
    await_until("the disk goes", || {
        let claim = namespace.get("pvc", "data-zk-server-1-0");
        !claim["metadata"]["deletionTimestamp"].is_null() || claim.is_null()
    });
    await_until("the identity is gone", || {
        namespace.get("secret", "zk-identity").is_null()
    });
    // The verbs show the remaining objects, or report the ensemble as not found.
    for verb in [&["status", "zk"][..], &["exec", "zk", "ruok"]] {
        let told = namespace.zk(verb);
        let gone = told.stderr.contains("not found")
            || told.stderr.contains("has no pods")
            || told.stderr.contains("does not answer");
        assert!(told.code == Some(0) || gone, "{told:?}");
    }
    let deleted = namespace.zk(&["delete", "zk", "--yes"]);
    for untrue in ["are kept:", "were kept"] {
        assert!(!deleted.stderr.contains(untrue), "{deleted:?}");
    }
    // Kubernetes deletes one kind after another, in any order.
    let told = ["not found", "is gone", "is being deleted"];
    assert!(
        deleted.code == Some(0) || told.iter().any(|it| deleted.error().contains(it)),
        "{deleted:?}"
    );
    let refused = namespace
        .zk(&create("zk", &["--replicas", "1"]))
        .exits_with(1);
    let why = format!(
        "is forbidden: unable to create new content in namespace {} because it is being terminated",
        namespace.name
    );
    assert!(refused.error().ends_with(&why), "{}", refused.stderr);
    await_until("nothing is left of it", || zk.status().is_null());
    let hint = refused.hinted().remove(0);
    thread::scope(|scope| {
        let waits = scope.spawn(|| run_hint(&hint));
        namespace.remove_finalizer();
        waits.join().unwrap();
    });
}

#[live_test(tier = full, area = create, minutes = 1)]
fn deleted_in_the_middle_of_create() {
    let namespace = Namespace::new("midway");
    namespace.hold();
    thread::scope(|scope| {
        let creates = scope.spawn(|| namespace.zk(&create("zk", &["--timeout", "60s"])));
        await_until("its servers are made", || {
            !namespace.get("statefulset", "zk-server-3").is_null()
        });
        namespace.terminate();
        let ended = creates.join().unwrap();
        // It is refused before the seal, or reports that the ensemble is gone.
        println!("midway: {:?} {}", ended.code, ended.stderr);
        let told = ended.error().contains("because it is being terminated")
            || ended.error().contains("is gone");
        assert!(ended.code == Some(1) && told, "{ended:?}");
    });
    namespace.remove_finalizer();
}
