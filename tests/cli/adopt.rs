//! `adopt` from a seeded record: refusals, `--undo`, the last phases and reruns. `search` and
//! `tests/live` cover the preflight and the move of the votes.

use serde_json::Value;
use serde_json::json;

use crate::backup::unpacked;
use crate::fake::World;
use crate::fake::adoption::record_in;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::sample::sample;
use crate::security::created_unprotected;
use crate::security::refusal;

const UNDO: &str = "adopt old --undo --yes";

fn seed(world: &World, size: u8, record: &Value) {
    let mut patch = json!({"adoption": record});
    world.api.store(|store| {
        store.seed_old_server(&mut patch);
        store.seed_adoption(size, &patch);
    });
}

/// The old servers have all votes.
fn joining(world: &World) {
    seed(world, 3, &json!({"phase": "joining"}));
}

/// The only old server was stopped for the copy of its disk.
pub(crate) fn copying(world: &World) {
    seed(
        world,
        1,
        &json!({"method": "copy", "phase": "joining", "stopped": [1]}),
    );
    world.api.store(|store| {
        store.change("statefulsets", "old", |set| {
            set["spec"]["replicas"] = 0.into();
            set["spec"]["template"]["spec"]["schedulingGates"] =
                json!([{"name": "kubectl-zk/adopted"}]);
        });
        store.remove("pods", "old-0");
    });
}

/// The point of no return has passed. The new servers have all seats, but the source's objects are unchanged.
pub(crate) fn committed(world: &World) {
    let ids = [1, 2, 3];
    seed(
        world,
        3,
        &json!({"method": "seats", "phase": "detaching", "seats": ids, "stopped": ids}),
    );
}

async fn world_in(state: fn(&World)) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world.zk("create zk -q").await.succeeded();
    state(&world);
    world.api.reset();
    world
}

pub(crate) async fn adopted() -> World {
    let world = world_in(committed).await;
    world.zk("adopt old").await.succeeded();
    world
}

/// Asserts that each command fails without changing anything, and returns the messages.
async fn refusals(world: &World, lines: &[&str]) -> String {
    let mut parts = Vec::new();
    for line in lines {
        parts.push(refusal(world, line).await);
    }
    parts.concat()
}

/// The findings of `status` and their fixes, one per line.
pub(crate) async fn findings(world: &World) -> String {
    let view: Value = serde_json::from_str(&world.zk("status zk -o json").await.stdout).unwrap();
    let line = |finding: &Value| {
        ["id", "severity", "message", "fix"]
            .map(|key| finding[key].as_str().unwrap_or("-"))
            .join(" | ")
            + "\n"
    };
    view["findings"]
        .as_array()
        .unwrap()
        .iter()
        .map(line)
        .collect()
}

fn spec(world: &World, resource: &str) -> Value {
    world.api.object(resource, "old").unwrap()["spec"].take()
}

#[track_caller]
fn assert_undone(world: &World, when: &str) {
    assert_eq!(
        world.api.names(),
        [
            "pods/old-0",
            "services/old",
            "services/old-headless",
            "statefulsets/old"
        ],
        "{when}"
    );
    assert_eq!(
        spec(world, "services")["selector"],
        json!({"app": "old"}),
        "{when}"
    );
    assert_eq!(spec(world, "statefulsets")["replicas"], 1, "{when}");
    assert!(
        spec(world, "statefulsets")["template"]["spec"]["schedulingGates"].is_null(),
        "{when}"
    );
}

#[tokio::test(start_paused = true)]
async fn bad_input_changes_nothing() {
    let lines = [
        "adopt",
        "adopt old --name old",
        "adopt old --name Not_A_Name",
        "adopt old --ephemeral",
        "adopt old --save-to Cargo.toml",
        "adopt old --undo --observe",
        "adopt old --dns-delay soon",
        "adopt old",
        "adopt old --undo",
        "adopt zk",
        "rbac adopt --ensemble zk -n default",
    ];
    insta::assert_snapshot!(refusals(&World::with_zk().await, &lines).await, @r#"
    $ adopt (exit 2)
    error: exactly one SOURCE is required, got 0
    hint: see kubectl zk adopt --help
    $ adopt old --name old (exit 2)
    error: the new ensemble needs a name of its own, because both exist for a while
    hint: choose another --name; the clients keep using the source's names
    $ adopt old --name Not_A_Name (exit 2)
    error: invalid argument "Not_A_Name" for "--name" flag: "Not_A_Name" is not a valid ensemble name: use lower-case letters, digits and '-', starting with a letter and not ending in '-'
    $ adopt old --ephemeral (exit 2)
    error: the new servers need disks, because they restart during the adoption
    hint: leave out --ephemeral
    $ adopt old --save-to Cargo.toml (exit 2)
    error: --save-to Cargo.toml is not a directory
    hint: create it, or name another one
    $ adopt old --undo --observe (exit 2)
    error: --undo cannot be used with --observe
    hint: see kubectl zk adopt --help
    $ adopt old --dns-delay soon (exit 2)
    error: invalid argument "soon" for "--dns-delay" flag: a duration needs a unit: 90s, 5m, 1h30m
    $ adopt old (exit 1)
    error: ensemble "old" not found in namespace "default"
    hint: existing ensembles: zk
    $ adopt old --undo (exit 1)
    error: no ensemble is adopting old: there is nothing to undo
    hint: kubectl zk status -n default
    $ adopt zk (exit 1)
    error: cannot adopt ensemble zk: kubectl zk manages it already
    hint: kubectl zk status zk -n default
    $ rbac adopt --ensemble zk -n default (exit 2)
    error: the Role of adopt cannot be restricted to one ensemble, because it changes the objects of two
    hint: leave out --ensemble
    "#);
}

#[tokio::test(start_paused = true)]
async fn other_changes_are_refused_and_name_the_command() {
    let mut wrong = Vec::new();
    for state in [joining, committed] {
        for line in [
            "create zk",
            "scale zk --replicas 5",
            "restart zk",
            "update zk",
            "update zk --memory 2Gi",
            "update zk --tls",
            "replace zk --id 2",
            "repair zk --addresses",
            "repair zk --quorum --confirm zk",
            "restore zk --from tests/cli/restore/zk.tgz --confirm zk --no-backup",
            "user create zk app",
            "user passwd zk --superuser",
            "delete zk",
            "adopt old --name other",
        ] {
            let world = world_in(state).await;
            let outcome = world.zk(&format!("{line} --yes")).await;
            let changes = world.api.applied_changes();
            let names_it = outcome
                .stderr
                .contains("kubectl zk adopt old --name zk -n default");
            if outcome.exit.code() != 1 || !names_it || !changes.is_empty() {
                wrong.push(format!("$ {line}\n{}{changes}", outcome.stderr));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.concat());
}

/// `restore --path` is an ordinary client, so it works.
#[tokio::test(start_paused = true)]
async fn the_remaining_verbs_change_no_object() {
    let world = world_in(joining).await;
    refusals(&world, &["update zk --undo", "restore zk --undo --yes"]).await;
    world
        .zk("restore zk --from tests/cli/restore/nodes.tgz --path /app")
        .await
        .succeeded();
    assert_eq!(world.api.applied_changes(), "");
}

#[tokio::test(start_paused = true)]
async fn status_says_how_far_the_adoption_is() {
    let mut said = String::new();
    for state in [joining, copying, committed] {
        said += &findings(&world_in(state).await).await;
    }
    insta::assert_snapshot!(said, @r"
    adoption | warning | it is adopting ensemble old: the old servers have all votes, and --undo is still possible | kubectl zk adopt old --name zk -n default
    adoption | critical | it is adopting ensemble old: the old server is stopped, and clients have no server until the adoption continues or is undone with --undo | kubectl zk adopt old --name zk -n default
    adoption | warning | it is adopting ensemble old: the votes are moving to the new servers | kubectl zk adopt old --name zk -n default
    ");
}

#[tokio::test(start_paused = true)]
async fn undo_asks_first_and_leaves_only_the_source() {
    let mut said = String::new();
    for state in [joining, copying] {
        let world = world_in(state).await;
        world.zk_answering("n", "adopt old --undo").await.failed();
        world.zk("adopt old --undo --dry-run").await.succeeded();
        assert_eq!(world.api.applied_changes(), "");
        said += &world.zk(UNDO).await.succeeded().stderr;
        assert_undone(&world, &said);
    }
    insta::assert_snapshot!(said, @r"
    delete the new servers and their disks
    ensemble/zk deleted
    start the old server again
    delete the new servers and their disks
    ensemble/zk deleted
    ");
}

#[tokio::test(start_paused = true)]
async fn undo_continues_wherever_it_is_cut_off() {
    let world = world_in(copying).await;
    let mut start = None;
    world.api.store(|store| start = Some(store.clone()));
    world.zk(UNDO).await.succeeded();
    for requests in sample(8, 0..world.api.count()) {
        world.api.reset();
        world.api.store(|store| *store = start.clone().unwrap());
        world.api.fault(Trigger::After(requests), ApiFault::Hangs);
        tokio::select! {
            outcome = world.zk(UNDO) => panic!("ended before request {requests}: {outcome}"),
            () = world.api.await_requests(requests + 1) => {}
        }
        world.api.reset();
        world.zk(UNDO).await.succeeded();
        assert_undone(&world, &format!("cut off after request {requests}"));
    }
}

#[tokio::test(start_paused = true)]
async fn neither_an_undo_nor_a_committed_adoption_can_turn_back() {
    let undoing = world_in(joining).await;
    undoing
        .api
        .fault(Trigger::Always("delete statefulsets"), ApiFault::Forbidden);
    undoing.zk(UNDO).await.failed();
    let lines = [UNDO, "adopt old --observe", "adopt old --replicas 5"];
    let said = [
        refusals(&undoing, &["adopt old --yes"]).await,
        refusals(&world_in(committed).await, &lines).await,
        refusals(&adopted().await, &[UNDO]).await,
    ];
    insta::assert_snapshot!(said.concat(), @r"
    $ adopt old --yes (exit 1)
    error: cannot adopt ensemble old: its adoption is being undone
    hint: to continue: kubectl zk adopt old --name zk --undo -n default
    $ adopt old --undo --yes (exit 1)
    error: cannot undo the adoption of old: it has passed the point of no return, and the old disks may lack writes
    hint: to finish it: kubectl zk adopt old --name zk -n default
    $ adopt old --observe (exit 1)
    error: cannot adopt ensemble old: its adoption is past the point at which --observe stops
    hint: to continue: kubectl zk adopt old --name zk -n default
    $ adopt old --replicas 5 (exit 1)
    error: cannot adopt ensemble old: ensemble zk has other settings: replicas: 3 -> 5
    hint: continue without those flags, and use update or scale afterwards: kubectl zk adopt old --name zk -n default
    $ adopt old --undo --yes (exit 1)
    error: cannot undo the adoption of old: it has passed the point of no return, and the old disks may lack writes
    ");
}

#[tokio::test(start_paused = true)]
async fn a_finished_adoption_leaves_an_ordinary_ensemble() {
    let world = world_in(committed).await;
    world.zk("adopt old --dry-run -o json").await.succeeded();
    assert!(world.api.was_dry());
    world.zk("adopt old -o json").await.succeeded();
    assert_eq!(spec(&world, "statefulsets")["replicas"], 0);
    for line in [
        "diff zk",
        "update zk --memory 2Gi",
        "update zk --undo",
        "scale zk --replicas 5 --yes",
    ] {
        world.zk(line).await.succeeded();
        assert_eq!(
            record_in(&world.api.object("configmaps", "zk").unwrap())["phase"],
            "done",
            "{line}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_rerun_restores_an_inherited_service() {
    let world = adopted().await;
    let before = spec(&world, "services");
    let revert = |service: &mut Value| service["spec"]["selector"] = json!({"app": "old"});
    world
        .api
        .store(|store| store.change("services", "old", revert));
    let broken = findings(&world).await;
    world.zk("adopt old").await.succeeded();
    assert_eq!(spec(&world, "services"), before);
    let restored = findings(&world).await;
    let recreate = |service: &mut Value| service["metadata"]["labels"] = json!({});
    world
        .api
        .store(|store| store.change("services", "old", recreate));
    let refused = refusals(&world, &["adopt old"]).await;
    insta::assert_snapshot!([broken, restored, refused].join("\n"), @r"
    inherited-names | critical | Service old, which it inherited from old, no longer leads to its servers | kubectl zk adopt old --name zk -n default
    inherited-names | info | it inherited these names from old: old-headless, old-0.old-headless, old-1.old-headless, old-2.old-headless | -

    inherited-names | info | it inherited these names from old: old, old-headless, old-0.old-headless, old-1.old-headless, old-2.old-headless | -

    $ adopt old (exit 1)
    error: cannot adopt ensemble old: ensemble zk adopted it, and Service old has been created again since
    hint: if that was a mistake, give it the label kubectl-zk/adopted-by=zk and run the same command again; to adopt it as a different ensemble, use another --name
    ");
}

#[tokio::test(start_paused = true)]
async fn a_backup_has_the_settings_without_the_record() {
    let outcome = adopted().await.zk("backup zk -o -").await;
    let bytes: Vec<u8> = unpacked(&outcome.succeeded().bytes)
        .into_values()
        .flatten()
        .collect();
    let text = String::from_utf8_lossy(&bytes);
    assert!(
        text.contains("\"replicas\"") && !text.contains("adoption"),
        "{text}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_kill_while_tls_is_turned_on_is_continued_by_the_same_command() {
    let whole = created_unprotected("").await;
    committed(&whole);
    whole.zk("adopt old").await.succeeded();
    let log = whole.api.log();
    let requests = log
        .lines()
        .enumerate()
        .filter(|(_, it)| it.contains("/eviction"));
    let (last, _) = requests.last().unwrap();

    let world = created_unprotected("").await;
    committed(&world);
    world.api.fault(Trigger::After(last), ApiFault::Hangs);
    tokio::select! {
    outcome = world.zk("adopt old") => panic!("it was not killed: {outcome}"),
    () = world.api.await_requests(last + 1) => {}
    }
    world.api.reset();
    world.zk("adopt old").await.succeeded();
    let template = |it: &World| {
        it.api.object("statefulsets", "zk-server-1").unwrap()["spec"]["template"].take()
    };
    assert_eq!(template(&world), template(&whole));
}
