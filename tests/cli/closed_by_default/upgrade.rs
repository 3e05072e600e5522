//! The upgrade of the default ensemble that 7c0efa9b created.

use serde_json::json;

use crate::apply::apply;
use crate::apply::pod_starts;
use crate::closed_by_default::acl;
use crate::closed_by_default::assert_says;
use crate::closed_by_default::object;
use crate::closed_by_default::zoo_cfg;
use crate::compatibility::recorded::replayed;
use crate::effective_settings::store_setting;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::security::created;
use crate::security::findings;
use crate::security::refusal;

const FINDING: &str = "missing-protection";

fn earlier() -> World {
    replayed("7c0efa9b/created")
}

async fn lacks_protection(world: &World) -> bool {
    let found = findings(world, "status zk").await;
    found.contains(&FINDING.to_owned())
}

#[tokio::test(start_paused = true)]
async fn one_update_brings_all_that_cuts_off_no_client() {
    let world = earlier();
    let user = "digest:solr:hash:rwcda";
    world.servers.tree(|it| it.protect("/solr", user));
    let policy = || object(&world, "networkpolicies", "zk")["spec"].take();
    let before = policy();
    assert!(lacks_protection(&world).await);
    world.zk("update zk --dry-run").await.succeeded();
    assert_eq!(acl(&world, "/"), "world:anyone:rwcda");

    let updated = world.zk("update zk").await;
    assert_says(updated.succeeded(), "update zk --allow-from default");
    let config = zoo_cfg(&world);
    for text in ["sslQuorum=true", "\nportUnification=false", "Prometheus"] {
        assert!(config.contains(text), "{config}");
    }
    assert!(!config.contains("dump"), "{config}");
    assert_eq!(acl(&world, "/"), "world:anyone:rwcd");
    assert_eq!(acl(&world, "/solr/kubectl-zk-placeholder"), user);
    assert_eq!(policy(), before);
    assert!(!lacks_protection(&world).await);
    assert_says(&world.zk("update zk").await, "unchanged");

    world.zk("update zk --undo --yes").await.succeeded();
    assert!(!zoo_cfg(&world).contains("sslQuorum"));
    world.servers.tls(|it| assert_eq!(it.conflicts, [""; 0]));
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_upgrade_is_continued_by_the_same_command() {
    for request in ["create secrets", "create pods/zk-server-2-0/eviction"] {
        let world = earlier();
        world
            .api
            .fault(Trigger::Always(request), ApiFault::Forbidden);
        world.zk("update zk").await.failed();
        world.api.reset();
        world.zk("update zk").await.succeeded();
        assert!(zoo_cfg(&world).contains("\nportUnification=false"));
        assert!(!lacks_protection(&world).await);
        world.servers.tls(|it| assert_eq!(it.conflicts, [""; 0]));
    }
}

#[tokio::test(start_paused = true)]
async fn other_commands_leave_the_ensemble_as_it_is() {
    let world = earlier();
    let (config, starts) = (zoo_cfg(&world), pod_starts(&world));
    let exported = world.zk("export zk").await;
    let file = &exported.succeeded().stdout;
    let first = crate::apply::with_file(&world, "apply --yes", file).await;
    first.succeeded();
    assert_eq!((zoo_cfg(&world), pod_starts(&world)), (config, starts));
    assert_eq!(acl(&world, "/"), "world:anyone:rwcda");

    let world = earlier();
    let spec = "users: [{name: solr}]";
    apply(&world, spec, "--yes").await.succeeded();
    assert!(zoo_cfg(&world).contains("Prometheus"));
    let intent = object(&world, "configmaps", "zk")["data"]["ensemble.json"].take();
    assert!(intent.as_str().unwrap().contains(r#"Mode": "open""#));
    assert!(lacks_protection(&world).await);
}

#[tokio::test(start_paused = true)]
async fn a_backup_schedule_of_an_earlier_plugin_must_get_a_new_image_first() {
    let world = earlier();
    let schedule = "backup zk --schedule @daily --to=s3://b/zk/ --s3-secret=zk-identity \
                    --s3-endpoint=https://s3.invalid/ --keep=30";
    world
        .zk(&format!("{schedule} --image=localhost/old"))
        .await
        .succeeded();
    let record = json!({"schedule": r#"{"secrets":[]}"#});
    world
        .api
        .store(|it| it.change("configmaps", "zk-backup", |it| it["data"] = record));
    world
        .zk(&format!("{schedule} --image=localhost/old"))
        .await
        .succeeded();
    let said = refusal(&world, "update zk").await;
    let command = said.split("kubectl zk ").last().unwrap();
    assert!(command.contains("--keep=30"), "{said}");
    assert!(!command.contains("localhost/old"), "{said}");
    let command = command.replace("IMAGE", "localhost/new");
    world.zk(&command).await.succeeded();
    world.zk("update zk").await.succeeded();
    let role = object(&world, "roles", "zk-backup").to_string();
    assert!(role.contains("zk-quorum-tls") && !role.contains("zk-identity"));
}

#[tokio::test(start_paused = true)]
async fn the_chart_of_an_earlier_plugin_must_be_upgraded_first() {
    let world = earlier();
    let labels = json!({"app.kubernetes.io/managed-by": "Helm"});
    let metadata = json!({"name": "zk-apply", "labels": labels});
    let file = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata});
    apply(&world, "users: [{name: solr}]", "--yes --release 1")
        .await
        .succeeded();
    world.api.store(|it| it.put("configmaps", "default", file));
    let said = refusal(&world, "update zk").await;
    assert!(said.contains("helm upgrade"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_whitelist_of_the_user_that_shows_sessions_is_still_reported() {
    let world = earlier();
    world
        .zk("update zk --config 4lw.commands.whitelist=*")
        .await
        .succeeded();
    world.zk("update zk").await.succeeded();
    let cure = "update zk --config 4lw.commands.whitelist-";
    assert_says(&world.zk("status zk").await, cure);
    world.zk(cure).await.succeeded();
    assert!(!lacks_protection(&world).await);
}

#[tokio::test(start_paused = true)]
async fn an_update_that_finishes_another_says_that_the_upgrade_is_left() {
    let world = replayed("7c0efa9b");
    assert_says(
        world.zk("update zk").await.succeeded(),
        "run this command again then",
    );
    assert!(lacks_protection(&world).await);
}

#[tokio::test(start_paused = true)]
async fn a_whitelist_among_the_jvm_flags_opens_no_word() {
    let world = created("--jvm-flags=-Da=b").await;
    store_setting(
        &world,
        "-Da=b",
        "-Dzookeeper.4lw.commands.whitelist=srvr,mntr,ruok,conf",
    );
    world.zk("update zk --cpu 1").await.succeeded();
    assert!(!zoo_cfg(&world).contains("dump"));
}
