//! For any two valid files, applying the second after the first ends in the second's state or in a
//! refusal that changes nothing, and applying it again writes nothing. `SEED` selects the files, and
//! `APPLY_PAIRS` their number.

use std::collections::BTreeMap;

use fastrand::Rng;
use kubectl_zk::testing::Exit;
use serde_json::Value;
use serde_json::json;

use crate::apply::apply;
use crate::apply::document;
use crate::apply::with_file;
use crate::fake::World;
use crate::fake::members::Members;
use crate::fake::objects::Store;
use crate::sample::is_exhaustive;

/// The fake servers always report a client, which only `--force` may cut off.
const WAIVERS: &str = "--yes --force --delete-users --weaken-security --replace-disks";

/// A file has one choice from each row, or omits the row.
const CHOICES: &[&[&str]] = &[
    &["replicas: 1", "replicas: 5", "observers: 1"],
    &["memory: 2Gi", "memory: 512Mi, heap: 300Mi"],
    &["cpu: 0", "cpu: 500m", "cpuLimit: 2"],
    &["image: 'zookeeper:3.9.5'"],
    &["storage: 16Gi"],
    &["config: {tickTime: 3000}", "config: {snapCount: 50000}"],
    &["podLabels: {team: a}", "nodeSelector: {disk: ssd}"],
    &["networkPolicy: false"],
    &[
        "tls: both",
        "tls: only",
        "tls: both, clientCertificates: [{name: web}]",
    ],
    &["sasl: true", "requireAuth: sasl"],
    &[
        "users: [{name: app}]",
        "users: [{name: app, paths: [/app]}, {name: solr}]",
        "users: [{name: solr, paths: [/solr]}]",
    ],
    &[
        "backup: {schedule: '@daily', to: pvc/backups, image: 'zk:1'}",
        "backup: {schedule: '@hourly', to: pvc/backups, image: 'zk:1', keep: 3}",
    ],
    &["monitoring: true"],
];

fn any_spec(random: &mut Rng) -> String {
    let chosen = CHOICES
        .iter()
        .filter_map(|row| row.get(random.usize(..2 * row.len())).copied());
    chosen.collect::<Vec<_>>().join(", ")
}

async fn created(spec: &str) -> World {
    let world = World::default();
    let voters = [1, 5]
        .into_iter()
        .find(|it| spec.contains(&format!("replicas: {it}")));
    let mut members = Members::new(voters.unwrap_or(3), spec.contains("observers").into(), 1);
    if spec.contains("tls: only") {
        members.listed_on_loopback = members.votes.keys().copied().collect();
    }
    world.servers.set_members(members);
    world.api.store(Store::add_storage_classes);
    let claim = json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"}});
    world
        .api
        .store(|store| store.put("persistentvolumeclaims", "default", claim));
    apply(&world, spec, "--yes").await.succeeded();
    world.api.reset();
    world
}

/// The part of the state that does not depend on the ensemble's history.
fn state(world: &World) -> BTreeMap<String, Value> {
    let mut state = BTreeMap::new();
    for path in world.api.names() {
        let (resource, name) = path.split_once('/').unwrap();
        let object = world.api.object(resource, name).unwrap_or_default();
        let pointers: &[&str] = match resource {
            "statefulsets" => &[
                "/spec/template/metadata/labels",
                "/spec/template/spec/nodeSelector",
                "/spec/template/spec/containers/0/image",
                "/spec/template/spec/containers/0/resources",
                "/spec/volumeClaimTemplates/0/spec/resources",
            ],
            "services" => &["/spec/ports"],
            "networkpolicies" | "poddisruptionbudgets" | "cronjobs" => &["/spec"],
            "secrets" if ["zk-user-app", "zk-user-solr", "zk-tls-web"].contains(&name) => {
                &["/kind"]
            }
            _ => &[],
        };
        for pointer in pointers {
            state.insert(
                format!("{path}{pointer}"),
                object.pointer(pointer).cloned().into(),
            );
        }
        if let Some(config) = object.pointer("/data/zoo.cfg") {
            assert_eq!(state.insert("zoo.cfg".to_owned(), config.clone()), None);
        }
    }
    let votes = world.servers.members(|it| format!("{:?}", it.votes));
    state.insert("votes".to_owned(), votes.into());
    state
}

/// Returns whether the second file was refused without the flags that allow a loss.
async fn check_pair(first: &str, second: &str) -> bool {
    let world = created(first).await;
    let cautious = apply(&world, second, "--yes --force").await;
    let is_refused = cautious.exit != Exit::Success;
    let is_removed = |text: &&str| first.contains(*text) && !second.contains(*text);
    let is_loss = [
        "name: app",
        "name: solr",
        "tls:",
        "tls: only",
        "requireAuth",
        "storage",
    ]
    .iter()
    .any(is_removed);
    assert!(is_refused || !is_loss, "{cautious}");
    if is_refused {
        assert_eq!(world.api.applied_changes(), "", "{cautious}");
        let insistent = apply(&world, second, WAIVERS).await;
        // No flag lets a single server give up its disk for a smaller one.
        if is_removed(&"storage") && [first, second].iter().all(|it| it.contains("replicas: 1")) {
            let said = &insistent.failed().stderr;
            assert!(said.contains("fewer than three voters"), "{insistent}");
            assert_eq!(world.api.applied_changes(), "", "{insistent}");
            return true;
        }
        insistent.succeeded();
    }
    let (actual, expected) = (state(&world), state(&created(second).await));
    for key in actual.keys().chain(expected.keys()) {
        assert_eq!(actual.get(key), expected.get(key), "{key}");
    }
    world.api.reset();
    apply(&world, second, "").await.succeeded();
    with_file(&world, "diff", document(second))
        .await
        .succeeded();
    assert_eq!(world.api.applied_changes(), "");
    is_refused
}

#[tokio::test(start_paused = true)]
async fn the_second_file_decides_the_state() {
    let number =
        |name, default| std::env::var(name).map_or(default, |it| it.parse::<u64>().unwrap());
    let seed = number("SEED", 1);
    for seed in seed..seed + number("APPLY_PAIRS", if is_exhaustive() { 8 } else { 1 }) {
        let mut random = Rng::with_seed(seed);
        let (first, second) = (any_spec(&mut random), any_spec(&mut random));
        println!("SEED={seed} APPLY_PAIRS=1\nfirst:  {first}\nsecond: {second}");
        Box::pin(check_pair(&first, &second)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_way_back_needs_the_flags() {
    let secure = "replicas: 5, tls: both, sasl: true, users: [{name: app}, {name: solr}]";
    assert!(!Box::pin(check_pair("replicas: 1", secure)).await);
    assert!(Box::pin(check_pair(secure, "replicas: 1")).await);
}
