//! `create` yields one complete ensemble even if it is killed or run twice at once.

use std::collections::BTreeSet;
use std::thread;

use crate::harness::ensemble::APART;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Written;
use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::recreated_services::all_services_deleted_and_made_again;

/// The kill times in seconds: most while it creates objects, the rest while it waits.
const KILL_TIMES: [&str; 10] = [
    "0.05", "0.06", "0.07", "0.08", "0.09", "0.10", "0.12", "0.15", "0.5", "3",
];

#[live_test(tier = gate, area = create, minutes = 1)]
fn killed_at_ten_moments_then_run_again() {
    let namespace = Namespace::new("killed");
    let zk = namespace.ensemble("zk");
    let mut identities = BTreeSet::new();
    for moment in KILL_TIMES {
        let create = namespace.zk_command(testbed::kubeconfig(), &create("zk", &[APART]));
        let killed = run(killed_after(moment, &create), None);
        let objects = namespace.objects();
        println!(
            "killed after {moment} s ({:?}): {} objects",
            killed.code,
            objects.len()
        );
        if objects.iter().any(|name| name == "secret/zk-identity") {
            identities.insert(zk.identity());
        }
    }
    namespace.zk(&create("zk", &[APART])).ok();
    identities.insert(zk.identity());
    assert_eq!(identities.len(), 1, "one identity from first to last");
    all_services_deleted_and_made_again(&zk, &is_whole(&zk));
}

#[live_test(tier = full, area = create, minutes = 1)]
fn two_at_once_make_one_ensemble() {
    let namespace = Namespace::new("two");
    let arguments = create("zk", &[APART]);
    thread::scope(|scope| {
        let runs = [(); 2].map(|()| scope.spawn(|| namespace.zk(&arguments)));
        for run in runs {
            run.join().unwrap().ok();
        }
    });
    let zk = namespace.ensemble("zk");
    two_deletes_and_a_create_meet(&zk, &is_whole(&zk));
}

/// Asserts that the ensemble is complete, and returns some test writes.
#[track_caller]
fn is_whole(zk: &Ensemble<'_>) -> Written {
    let status = zk.await_no_findings();
    assert_eq!(status["voters"], 3);
    assert_eq!(status["findings"], serde_json::json!([]));
    let objects = zk.namespace.objects();
    assert!(objects.contains(&"configmap/zk-founded".to_owned()));
    // Pods and their disks, two Services each and one for clients, StatefulSets, four ConfigMaps, three Secrets, budget, policy.
    assert_eq!(
        objects.len(),
        3 * 2 + 3 * 2 + 1 + 3 + 4 + 3 + 1 + 1,
        "{objects:?}"
    );
    let (identity, written) = (zk.identity(), zk.write(50));
    for id in 1..=3 {
        let claim = zk.in_pod(id, &["cat", "/data/ensemble"]).ok();
        assert_eq!(claim.trim(), format!("{identity} {id}"));
        zk.verify_at(id, &written);
    }
    written
}

/// At least one `delete` succeeds, a concurrent `create` either fails with a reason or completes,
/// and the data survives.
#[track_caller]
fn two_deletes_and_a_create_meet(zk: &Ensemble<'_>, written: &Written) {
    let (namespace, identity) = (zk.namespace, zk.identity());
    let (delete, create) = (vec!["delete", "zk", "--yes"], create("zk", &[APART]));
    for both in [[&delete, &delete], [&delete, &create]] {
        let runs = thread::scope(|scope| {
            let runs = both.map(|args| scope.spawn(|| namespace.zk(args)));
            runs.map(|run| run.join().unwrap())
        });
        for run in &runs {
            println!("{:?}: {}", run.code, run.error());
            let told = [
                "already deleted",
                "not found",
                "is gone",
                "cannot be created while it is being deleted",
                "keeps appearing and disappearing",
                "someone else is changing it: it is being deleted",
            ];
            let told = told.iter().any(|words| run.error().contains(words));
            assert!(
                run.code == Some(0) || (run.code == Some(1) && told),
                "{run:?}"
            );
        }
        if both[0] == both[1] {
            deleted_and_created_again(namespace, &create);
        } else {
            namespace.zk(&create).ok();
        }
        zk.await_healthy();
        assert_eq!(zk.identity(), identity);
        zk.verify(written);
    }
}

#[track_caller]
fn deleted_and_created_again(namespace: &Namespace, create: &[&str]) {
    let left = namespace.objects();
    assert!(!left.iter().any(|it| it.starts_with("pod/")), "{left:?}");
    let reused = "reusing the data on the disks of servers 1, 2 and 3";
    namespace.zk(create).exits_with(0).stderr_contains(reused);
}
