//! Every route to new settings is compared with what the servers run, their data and their clients.

mod agreement;
pub(crate) mod clients;
mod findings;
mod hidden_evidence;
pub(crate) mod limits;
mod unmeasured;

use base64::prelude::*;
use kubectl_zk::testing::StatPersisted;
use kubectl_zk::testing::StoredZnode;
use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::leader_sync::SnapshotSupport;
use crate::fake::members::Members;
use crate::outside_edits::pair::run_commands;
use crate::security::refusal;

const TTL_ON: &str = "--config extendedTypesEnabled=true";
const TTL_OFF: &str = "update zk --config extendedTypesEnabled-";
const DELETES: &str = "the servers would delete the TTL znodes, such as /t";

/// The owner of a TTL znode.
const TTL: i64 = (0xff << 56) + 60_000;

async fn created(flags: &str) -> World {
    let world = World::default();
    world.servers.set_members(Members::new(3, 0, 1));
    world.zk(&format!("create zk -q {flags}")).await.succeeded();
    world
}

fn write(world: &World, owner: i64, size: usize) {
    let node = StoredZnode {
        path: "/t".to_owned(),
        data: Some(vec![0; size]),
        acl: -1,
        stat: StatPersisted::new(3, 1000, owner),
    };
    world.servers.tree(|it| it.copied = vec![node]);
}

fn intent(world: &World) -> Value {
    let map = world.api.object("configmaps", "zk").unwrap();
    serde_json::from_str(map["data"]["ensemble.json"].as_str().unwrap()).unwrap()
}

async fn assert_refused(world: &World, line: &str, why: &str) {
    let said = refusal(world, line).await;
    assert!(said.contains(why), "{said}");
}

/// Stops an update after it has changed the intent and the templates, before any restart.
async fn interrupt(world: &World, line: &str) {
    world.api.fault(
        Trigger::Always("create pods/zk-server-2-0/eviction"),
        ApiFault::Status(400, "BadRequest"),
    );
    let outcome = world.zk(line).await;
    assert!(
        outcome.failed().stderr.contains("restart server 2"),
        "{outcome}"
    );
    world.api.reset();
}

async fn type_hint(world: &World, said: &str) {
    let (_, command) = said.split_once("kubectl zk ").unwrap();
    world.zk(command.lines().next().unwrap()).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_undo_keeps_ttl_znodes() {
    let world = created("").await;
    world.zk(&format!("update zk {TTL_ON}")).await.succeeded();
    write(&world, TTL, 1);
    insta::assert_snapshot!(refusal(&world, "update zk --undo --force --yes").await, @"
    $ update zk --undo --force --yes (exit 1)
    checking that the data suits the new settings
    error: cannot update ensemble zk: with the new settings, the servers would delete the TTL znodes, such as /t
    hint: the data needs --config extendedTypesEnabled=true
    hint: or delete those znodes with `znode rm`, stop the clients that create them, and try again
    ");
    // A container znode does not depend on the setting.
    write(&world, i64::MIN, 1);
    world.zk("update zk --undo").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn every_spelling_is_refused_and_moving_the_setting_is_not() {
    let property = "--jvm-flags=-Dzookeeper.extendedTypesEnabled";
    let world = created(&format!("{property}=TRUE")).await;
    write(&world, TTL, 1);
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "extendedTypesEnabled : false\n").unwrap();
    for flags in [
        "--unset jvm-flags",
        "--jvm-flags=-Da=b --dry-run",
        "--unset jvm-flags --config extendedTypesEnabled=false",
        &format!("{property}=false"),
        &format!("--unset jvm-flags --config-file {}", file.path().display()),
    ] {
        assert_refused(&world, &format!("update zk {flags}"), DELETES).await;
    }
    let moved = world
        .zk(&format!("update zk --unset jvm-flags {TTL_ON}"))
        .await;
    assert!(!moved.succeeded().stderr.contains("checking"), "{moved}");
    assert_refused(&world, TTL_OFF, DELETES).await;
}

#[tokio::test(start_paused = true)]
async fn settings_that_the_intent_does_not_show_count() {
    let world = created("--jvm-flags=@/jvm/flags").await;
    write(&world, TTL, 1);
    assert_refused(&world, "update zk --unset jvm-flags", DELETES).await;

    let world = created(TTL_ON).await;
    write(&world, TTL, 1);
    let mut edited = intent(&world);
    edited["config"] = json!({});
    world.api.store(|store| {
        store.change("configmaps", "zk", |it| {
            it["data"]["ensemble.json"] = edited.to_string().into();
        });
    });
    assert_refused(&world, "update zk", DELETES).await;

    let world = created("").await;
    write(&world, TTL, 1);
    world.api.store(|store| {
        store.change("statefulsets", "zk-server-1", |it| {
            let variables = it["spec"]["template"]["spec"]["containers"][0]["env"].as_array_mut();
            variables.unwrap().push(
                json!({"name": "JVMFLAGS", "value": "-Dzookeeper.extendedTypesEnabled=true"}),
            );
        });
    });
    assert_refused(&world, "update zk --force-conflicts", DELETES).await;
}

#[tokio::test(start_paused = true)]
async fn only_old_ttl_znodes_need_the_emulation() {
    let world = created(&format!("{TTL_ON} --config emulate353TTLNodes=true")).await;
    let line = "update zk --config emulate353TTLNodes-";
    write(&world, i64::MIN + 60_000, 1);
    for line in [line, TTL_OFF] {
        assert_refused(&world, line, "TTL znodes of ZooKeeper 3.5.3, such as /t").await;
    }
    write(&world, TTL, 1);
    world.zk(line).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn limits_must_fit_the_data() {
    let world = created("--jvm-flags=-Djute.maxbuffer=16000000").await;
    for owner in [7, 0] {
        write(&world, owner, 3_000_000);
        assert_refused(
            &world,
            "update zk --unset jvm-flags",
            "znode /t has 3000000 bytes",
        )
        .await;
    }
    world
        .zk("update zk --jvm-flags=-Djute.maxbuffer=12000000")
        .await
        .succeeded();
    write(&world, 0, 9_000_000);
    let line = "update zk --jvm-flags=-Djute.maxbuffer=10000000 --heap 16Mi";
    assert_refused(&world, line, "a server has 16Mi").await;
    world
        .zk(&format!("{line} --force --dry-run"))
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn no_verb_rolls_out_a_pending_template_that_deletes_znodes() {
    let world = created(&format!("{TTL_ON} --sasl")).await;
    interrupt(&world, TTL_OFF).await;
    write(&world, TTL, 1);
    for line in [
        TTL_OFF,
        "update zk",
        "restart zk",
        "restart zk --id 2",
        "scale zk --replicas 5",
        "replace zk --id 2 --yes",
        "user create zk app --yes",
        "user passwd zk --superuser --yes",
    ] {
        assert_refused(&world, line, DELETES).await;
    }
    type_hint(&world, &refusal(&world, "restart zk").await).await;
    world.zk("restart zk").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_znode_from_during_the_rollout_stops_it_before_the_leader() {
    let world = created(TTL_ON).await;
    world.api.reset();
    let client = async {
        while !world.api.log().contains("zk-server-3-0/eviction") {
            world.api.await_requests(world.api.count() + 1).await;
        }
        write(&world, TTL, 1);
    };
    let (outcome, ()) = tokio::join!(world.zk(TTL_OFF), client);
    assert!(outcome.failed().stderr.contains(DELETES), "{outcome}");
    type_hint(&world, &outcome.stderr).await;
    assert!(!world.api.log().contains("zk-server-1-0/eviction"));
}

#[tokio::test(start_paused = true)]
async fn data_that_cannot_be_examined_needs_force() {
    let world = created(TTL_ON).await;
    world
        .servers
        .change("zk-server-1-0", |it| it.sends = SnapshotSupport::Nothing);
    assert_refused(
        &world,
        &format!("{TTL_OFF} --yes"),
        "if there are no TTL znodes, add --force",
    )
    .await;
    world.zk(&format!("{TTL_OFF} --force")).await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_check_without_its_right_is_named_and_skipped() {
    let world = created(&format!("{TTL_ON} --tls")).await;
    world.api.deny("get secrets");
    let outcome = world.zk(&format!("{TTL_OFF} --dry-run")).await;
    let skipped = "still needs its extendedTypesEnabled: this right is missing: get secrets";
    assert!(
        outcome.stderr.contains(skipped) && !outcome.stderr.contains("would delete"),
        "{outcome}"
    );
}

#[tokio::test(start_paused = true)]
async fn an_update_that_broke_the_only_server_can_be_undone() {
    let world = crate::scale::ensemble(1, 0).await;
    let decide = |fate| {
        world
            .api
            .store(|it| it.controllers.set_outcome("zk-server-1", fate));
    };
    decide(PodOutcome::Ended(1, "Unrecognized option"));
    let line = format!("update zk {TTL_ON} --jvm-flags=-Xwrong --timeout 20s -v 1");
    let broken = world.zk(&line).await;
    assert!(broken.stderr.contains("server 1: crashed"), "{broken}");
    decide(PodOutcome::Runs);
    world.zk("update zk --undo").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_resumed_update_still_checks_the_clients() {
    for (before, flags) in [
        ("--tls", "--tls=only"),
        ("--tls", "--require-auth x509"),
        ("", "--require-auth sasl"),
    ] {
        let (world, line) = (created(before).await, format!("update zk {flags}"));
        interrupt(&world, &format!("{line} --force")).await;
        for line in [line.as_str(), "update zk", "restart zk"] {
            assert_refused(&world, line, "1 client would be cut off").await;
        }
        type_hint(&world, &refusal(&world, "restart zk").await).await;
    }
}

#[tokio::test(start_paused = true)]
async fn an_undo_asks_before_it_removes_protection() {
    for (flags, is_grave) in [("--tls=only", false), ("--require-auth x509", true)] {
        let world = created("--tls").await;
        world
            .zk(&format!("update zk {flags} --force"))
            .await
            .succeeded();
        let asked = world.zk_answering("n", "update zk --undo").await;
        assert!(
            asked
                .failed()
                .stderr
                .contains(&format!("removes the protection of {flags}")),
            "{asked}"
        );
        if is_grave {
            assert_refused(&world, "update zk --undo", "pass --yes").await;
            world.zk("update zk --undo --yes").await.succeeded();
        } else {
            world.zk("update zk --undo").await.succeeded();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_bad_secret_blocks_restarts_but_no_way_out() {
    for way_out in ["--undo", "--unset tls-secret", "--tls=off --force"] {
        let world = created("--tls").await;
        let mut secret = world.api.object("secrets", "zk-client-tls").unwrap();
        secret["metadata"] = json!({"name": "mine"});
        world
            .api
            .store(|store| store.put("secrets", "default", secret));
        world.zk("update zk --tls-secret mine").await.succeeded();
        interrupt(&world, "restart zk").await;
        world.api.store(|store| {
            store.change("secrets", "mine", |it| {
                it["data"]["tls.key"] = BASE64_STANDARD.encode("no key").into();
            });
        });
        for line in ["restart zk --yes", "update zk", "update zk --memory 2Gi"] {
            assert_refused(&world, line, "Secret mine").await;
        }
        if way_out == "--unset tls-secret" {
            world.zk("delete zk --yes").await.succeeded();
            let again = world.zk("create zk").await;
            assert!(again.stderr.contains("because Secret mine"), "{again}");
        }
        world.zk(&format!("update zk {way_out}")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn tls_warns_of_a_release_that_cannot_reload_certificates() {
    for (version, warns) in [("3.8.4", true), ("3.8.5", false)] {
        let world = created(&format!("--image zookeeper:{version}")).await;
        let create = format!("create b --tls --image zookeeper:{version} --dry-run");
        for line in [create.as_str(), "update zk --tls --dry-run"] {
            let outcome = world.zk(line).await;
            assert_eq!(
                outcome.succeeded().stderr.contains("client.certReload"),
                warns,
                "{outcome}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn create_keeps_what_its_flags_omit_and_can_be_repeated() {
    let original = "--replicas 3 --memory 512Mi --config tickTime=3000 --jvm-flags=-Da=b";
    let world = created(original).await;
    world.zk(&format!("update zk {TTL_ON} --jvm-flags=-Djute.maxbuffer=8388608 --memory 1Gi --pod-label a=b --metrics")).await.succeeded();
    let mut expected = intent(&world);
    expected["memory"] = "512Mi".into();
    expected["jvmFlags"] = "-Djute.maxbuffer=8388608 -Da=b".into();
    world.zk("delete zk --yes").await.succeeded();
    let begun = world.zk(&format!("create zk {original} --no-wait")).await;
    let kept = "that the flags omit: config.extendedTypesEnabled, jvmFlags, podLabels.a\n";
    assert!(begun.succeeded().stderr.contains(kept), "{begun}");
    for _ in 0..2 {
        world.zk(&format!("create zk {original}")).await.succeeded();
        assert_eq!(intent(&world), expected);
    }
    assert_refused(&world, "create zk --memory 3Gi", "different settings").await;
}

#[tokio::test(start_paused = true)]
async fn retained_disks_remember_what_the_servers_ran() {
    let world = created(TTL_ON).await;
    interrupt(&world, TTL_OFF).await;
    world.zk("delete zk --yes").await.succeeded();
    let said = refusal(&world, "create zk --config extendedTypesEnabled=false").await;
    assert!(said.contains("would delete TTL znodes"), "{said}");
    type_hint(&world, &said).await;
    assert_eq!(intent(&world)["config"]["extendedTypesEnabled"], "true");
}

#[tokio::test(start_paused = true)]
async fn discarding_the_data_names_the_lost_protection() {
    let flags = "--tls=both --sasl --require-auth sasl";
    let world = created(flags).await;
    world.zk("delete zk --yes").await.succeeded();
    assert_refused(
        &world,
        "create zk --discard-data",
        &format!("like the old one, add {flags}\n"),
    )
    .await;
    let kept = world
        .zk(&format!("create zk --discard-data --yes {flags}"))
        .await;
    assert!(!kept.succeeded().stderr.contains("discards"), "{kept}");
}

#[tokio::test(start_paused = true)]
async fn a_resumed_adoption_cannot_drop_the_setting() {
    let world = created(TTL_ON).await;
    crate::adopt::committed(&world);
    write(&world, TTL, 1);
    assert_refused(
        &world,
        "adopt old --config extendedTypesEnabled=false",
        "TTL znodes",
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn an_undo_without_a_leader_keeps_the_ttl_keys() {
    for fate in [
        PodOutcome::Ended(137, "killed"),
        PodOutcome::Unschedulable("Insufficient memory"),
    ] {
        let world = crate::scale::ensemble(1, 0).await;
        let before = intent(&world);
        let decide = |fate| {
            world
                .api
                .store(|it| it.controllers.set_outcome("zk-server-1", fate));
        };
        decide(fate);
        let line = format!(
            "update zk {TTL_ON} --config emulate353TTLNodes=true --memory 3Gi --timeout 20s"
        );
        let broken = world.zk(&line).await;
        assert!(broken.stderr.contains("restart server 1"), "{broken}");
        write(&world, TTL, 1);
        decide(PodOutcome::Runs);
        let undone = world.zk("update zk --undo").await;
        let said = &undone.succeeded().stderr;
        for key in ["extendedTypesEnabled", "emulate353TTLNodes"] {
            assert_eq!(intent(&world)["config"][key], "true", "{undone}");
            assert!(said.contains(&format!("{key}=true is kept")), "{undone}");
        }
        assert_eq!(intent(&world)["memory"], before["memory"]);
        assert_refused(&world, TTL_OFF, DELETES).await;
        write(&world, 0, 1);
        type_hint(&world, said).await;
        assert_eq!(intent(&world), before);
    }
}
