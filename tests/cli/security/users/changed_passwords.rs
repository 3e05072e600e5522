//! Passwords that are replaced or lost while the ACLs keep their hashes.

use crate::fake::World;
use crate::security::findings;
use crate::security::put_secret;
use crate::security::refusal;
use crate::security::says;
use crate::security::secrets;
use crate::security::users::acls::acl;
use crate::security::users::acls::current_entry;
use crate::security::users::acls::entry;
use crate::security::users::acls::protect;
use crate::security::users::acls::with_app;
use crate::security::value;

fn replace_secret(world: &World) {
    put_secret(
        world,
        "zk-user-app",
        &[("username", "app"), ("password", "second")],
    );
}

/// Leaves the identity as an earlier release or a clone writes it.
fn remove_record(world: &World) {
    world.api.store(|store| {
        store.change("secrets", "zk-identity", |it| {
            it["data"]
                .as_object_mut()
                .unwrap()
                .remove("applied.app")
                .unwrap();
        });
    });
}

#[tokio::test(start_paused = true)]
async fn a_replaced_password_is_reported_until_the_acls_have_it() {
    for flags in ["", "--sasl"] {
        let world = with_app(flags).await;
        let (old, hash) = (
            current_entry(&world),
            value(&world, "zk-identity", "applied.app"),
        );
        protect(&world, "/other/a", &old);
        replace_secret(&world);
        world.zk("restart zk --yes").await.succeeded();
        says(&world, "status zk", "degraded").await;
        says(&world, "user list zk", "changed").await;
        for line in ["status zk", "check zk", "user list zk"] {
            says(&world, line, "are locked out of znodes").await;
            let outcome = says(&world, &format!("{line} -o json"), "user create zk app -n").await;
            assert!(!outcome.to_string().contains(&hash));
        }
        let before = secrets(&world);
        says(&world, "user create zk app", "still works in 2 subtrees")
            .await
            .succeeded();
        assert_eq!(secrets(&world)["zk-user-app"], before["zk-user-app"]);
        assert_eq!(
            acl(&world, "/other/a"),
            format!("{old},{}", entry("app:second"))
        );
        assert_eq!(findings(&world, "status zk").await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_outdated_or_missing_record_alone_raises_no_alarm() {
    let world = with_app("").await;
    replace_secret(&world);
    // A restore and an earlier release change ACLs without the record.
    for path in ["/app", "/app/kubectl-zk-placeholder"] {
        protect(&world, path, &current_entry(&world));
    }
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
    remove_record(&world);
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn the_replacement_of_a_lost_password_matches_the_acls() {
    for (flags, verb, has_record) in [
        ("", "create", true),
        ("", "passwd", false),
        ("--sasl", "create", false),
        ("--sasl", "passwd", true),
    ] {
        let (world, line) = (with_app(flags).await, format!("user {verb} zk app"));
        world
            .api
            .store(|store| store.remove("secrets", "zk-user-app"));
        if !has_record {
            remove_record(&world);
        }
        if flags.is_empty() {
            world.zk(&line).await.succeeded();
        } else {
            says(&world, "status zk", "restore the Secret").await;
            assert!(refusal(&world, &line).await.contains("--yes"));
            world.zk_answering("y", &line).await.succeeded();
        }
        assert!(
            acl(&world, "/app").contains(&current_entry(&world)),
            "{flags} {verb}"
        );
        assert_eq!(findings(&world, "status zk").await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn drop_old_says_where_another_password_still_works() {
    let (world, line) = (with_app("").await, "user passwd zk app --drop-old");
    let both = format!("{},{}", entry("app:lost"), current_entry(&world));
    for path in ["/app", "/app/a"] {
        protect(&world, path, &both);
    }
    world.zk("user passwd zk app").await.succeeded();
    let fix = "user create zk app --path /app -n default";
    says(&world, line, fix).await.succeeded();
    says(&world, line, "still works in 1 subtree").await;
    world.zk_answering("y", fix).await.succeeded();
    assert_eq!(acl(&world, "/app/a"), current_entry(&world));
    assert!(!world.zk(line).await.stderr.contains("Warning"));
}

#[tokio::test(start_paused = true)]
async fn a_replaced_password_without_a_record_is_found_in_the_acls() {
    let (world, text) = (with_app("").await, "are locked out of znodes");
    let old = current_entry(&world);
    remove_record(&world);
    replace_secret(&world);
    says(&world, "check zk", text).await;
    says(&world, "user list zk", text).await;
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
    let writes =
        serde_json::json!([{"manager": "vault", "fieldsV1": {"f:data": {"f:password": {}}}}]);
    world.api.store(|store| {
        store.change("secrets", "zk-user-app", |it| {
            it["metadata"]["managedFields"] = writes.clone();
        });
    });
    says(&world, "status zk", text).await;
    world.zk("user create zk app").await.succeeded();
    assert_eq!(
        acl(&world, "/app"),
        format!("{old},{}", entry("app:second"))
    );
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}
