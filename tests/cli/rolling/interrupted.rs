//! After an interruption at any point, a rerun resumes without restarting a server or deleting a
//! disk twice.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::objects::Store;
use crate::fake::pod_delays::REVISIONS;
use crate::fake::without_change;
use crate::rolling::ensemble;
use crate::sample::sample;

/// A command line and its initial state.
struct Case {
    line: &'static str,
    prepare: fn(&World),
}

const RESTART: Case = Case {
    line: "restart zk -q",
    prepare: |_| (),
};

/// Every kind of change at once.
const UPDATE: Case = Case {
    line: "update zk --image zookeeper:3.9.4 --config tickTime=3000 --storage 9Gi --network-policy -q",
    prepare: |_| (),
};

/// Changes that need no restart.
const STILL: Case = Case {
    line: "update zk --storage 9Gi --service-type NodePort --network-policy=open -q",
    prepare: |_| (),
};

const REPLACE: Case = Case {
    line: "replace zk --id 2 --yes -q",
    prepare: |world| world.servers.set_behaviour(2, Behaviour::Hangs),
};

const MOVE: Case = Case {
    line: "update zk --storage-class fast --storage 4Gi --replace-disks --yes -q",
    prepare: |world| world.api.store(Store::add_storage_classes),
};

async fn begun(case: &Case) -> World {
    let world = ensemble(3, 0).await;
    (case.prepare)(&world);
    world
}

/// Returns all objects without the parts that vary between runs.
fn objects(world: &World) -> BTreeMap<String, Value> {
    let mut objects = BTreeMap::new();
    world.api.store(|store| {
        let lasting = store.objects.iter().filter(|(key, _)| key.0 != REVISIONS);
        for (key, object) in lasting {
            let mut object = without_change(object.clone());
            for field in ["uid", "resourceVersion", "creationTimestamp", "generation"] {
                object["metadata"][field] = Value::Null;
            }
            objects.insert(format!("{}/{}", key.0, key.2), same(object, &key.0));
        }
    });
    objects
}

/// Masks random bytes, addresses, timestamps and the revisions that depend on them.
fn same(mut object: Value, resource: &str) -> Value {
    let mark = "kubectl.kubernetes.io/restartedAt";
    match resource {
        "secrets" => object["data"] = Value::Null,
        "services" => object["spec"]["clusterIP"] = Value::Null,
        "persistentvolumeclaims" => {
            object["metadata"]["annotations"]["kubectl-zk/founded"] = Value::Null;
        }
        "pods" => {
            object["metadata"]["labels"]["controller-revision-hash"] = Value::Null;
            object["metadata"]["annotations"][mark] = Value::Null;
        }
        "statefulsets" => {
            object["status"] = Value::Null;
            object["spec"]["template"]["metadata"]["annotations"][mark] = Value::Null;
        }
        _ => {}
    }
    object
}

/// All pods and claims ever created. A duplicate means that one was recreated.
fn made(world: &World) -> Vec<String> {
    let mut made = Vec::new();
    world
        .api
        .store(|store| made.clone_from(&store.controllers.made));
    made.sort();
    made
}

/// Returns the positions of the mutating requests, counting consecutive Services once. The first
/// list runs up to the last pod or StatefulSet; the second has the final cleanup.
fn turning_points(world: &World) -> [Vec<usize>; 2] {
    let log = world.api.log();
    let looks = ["get ", "list "];
    let changes = |line: &str| {
        !looks.iter().any(|word| line.starts_with(word)) && !line.contains("dryRun=All")
    };
    let (mut found, mut last, mut way) = (Vec::new(), "", 0);
    for (before, line) in log.lines().enumerate().filter(|(_, line)| changes(line)) {
        let kind = line.split('/').next().unwrap();
        if kind != "patch services" || last != kind {
            found.push(before);
        }
        if line.contains(" pods/") || line.contains(" statefulsets/") {
            way = found.len();
        }
        last = kind;
    }
    let end = found.split_off(way);
    [found, end]
}

#[track_caller]
fn is_same(world: &World, whole: &World, when: &str) {
    assert_eq!(made(world), made(whole), "{when}");
    let wanted = objects(whole);
    for (name, object) in objects(world) {
        assert_eq!(Some(&object), wanted.get(&name), "{when}: {name}");
    }
    assert_eq!(objects(world).len(), wanted.len(), "{when}");
}

/// Fails the API server permanently before each change. A rerun must reach the same objects and
/// recreate nothing twice.
async fn cut_off_at_each_change(case: Case) {
    let whole = begun(&case).await;
    whole.zk(case.line).await.succeeded();
    for number in sample(3, turning_points(&whole).concat()) {
        let world = begun(&case).await;
        world.api.fault(Trigger::After(number), ApiFault::Drop);
        let cut = world.zk(&format!("{} --timeout 12s", case.line)).await;
        assert_ne!(cut.exit.code(), 0, "{cut}");
        world.api.reset();
        world.zk(case.line).await.succeeded();
        is_same(&world, &whole, &format!("cut off after {number}"));
    }
}

/// Loses the response to each change in turn. The same run must observe again and continue.
async fn answers_are_lost(case: Case) {
    let whole = begun(&case).await;
    whole.zk(case.line).await.succeeded();
    let [way, _] = turning_points(&whole);
    for number in sample(3, way) {
        let world = begun(&case).await;
        world
            .api
            .fault(Trigger::At(number + 1), ApiFault::DropResponse);
        let outcome = world.zk(case.line).await;
        let when = format!("no answer to {}: {outcome}", number + 1);
        assert_eq!(outcome.exit.code(), 0, "{when}");
        is_same(&world, &whole, &when);
    }
}

/// Once all servers serve, only annotations and old configurations remain. A lost response there is
/// reported, and a rerun finishes.
#[tokio::test(start_paused = true)]
async fn answers_at_the_end_of_an_update_are_lost() {
    let whole = begun(&UPDATE).await;
    whole.zk(UPDATE.line).await.succeeded();
    let [_, end] = turning_points(&whole);
    assert!(!end.is_empty());
    for number in sample(2, end) {
        let world = begun(&UPDATE).await;
        world
            .api
            .fault(Trigger::At(number + 1), ApiFault::DropResponse);
        world.zk(UPDATE.line).await;
        world.zk(UPDATE.line).await.succeeded();
        is_same(&world, &whole, &format!("no answer to {}", number + 1));
    }
}

/// Once marked, the new disk looks like any other, so a rerun after a lost response would delete it
/// too.
#[tokio::test(start_paused = true)]
async fn the_last_answer_to_a_replacement_is_lost() {
    let whole = begun(&REPLACE).await;
    whole.zk(REPLACE.line).await.succeeded();
    let [_, end] = turning_points(&whole);
    let world = begun(&REPLACE).await;
    world
        .api
        .fault(Trigger::At(end[0] + 1), ApiFault::DropResponse);
    world.zk(REPLACE.line).await.succeeded();
    is_same(&world, &whole, "no answer to the mark");
}

#[tokio::test(start_paused = true)]
async fn a_restart_is_cut_off() {
    cut_off_at_each_change(RESTART).await;
}

#[tokio::test(start_paused = true)]
async fn an_update_is_cut_off() {
    cut_off_at_each_change(UPDATE).await;
}

#[tokio::test(start_paused = true)]
async fn growth_is_cut_off() {
    cut_off_at_each_change(STILL).await;
}

#[tokio::test(start_paused = true)]
async fn a_move_is_cut_off() {
    cut_off_at_each_change(MOVE).await;
}

#[tokio::test(start_paused = true)]
async fn a_replacement_is_cut_off() {
    cut_off_at_each_change(REPLACE).await;
}

#[tokio::test(start_paused = true)]
async fn answers_to_a_restart_are_lost() {
    answers_are_lost(RESTART).await;
}

#[tokio::test(start_paused = true)]
async fn answers_to_an_update_are_lost() {
    answers_are_lost(UPDATE).await;
}

#[tokio::test(start_paused = true)]
async fn answers_to_a_replacement_are_lost() {
    answers_are_lost(REPLACE).await;
}
