//! A file rotates a login: it adds a user with the same path, and later removes the old one.

use super::*;

const OLD: &str = "{name: old, paths: [/app]}";
const NEW: &str = "{name: new, paths: [/app]}";

fn create_as_old(world: &World, path: &str) {
    world.servers.tree(|tree| {
        tree.add([path]);
        tree.protect(path, "sasl:old:rw");
    });
}

#[tokio::test(start_paused = true)]
async fn a_login_is_rotated_in_two_commits() {
    let world = applied(&format!("sasl: true, users: [{OLD}]")).await;
    for path in ["/app/before", "/elsewhere"] {
        create_as_old(&world, path);
    }
    let both = format!("sasl: true, users: [{OLD}, {NEW}]");
    apply(&world, &both, "").await.succeeded();
    let shared = acl(&world, "/app/before");
    assert!(
        shared.contains("sasl:old:rw") && shared.ends_with("sasl:new:rw"),
        "{shared}"
    );
    assert_unchanged(&world, &both).await;

    create_as_old(&world, "/app/between");
    apply(
        &world,
        &format!("sasl: true, users: [{NEW}]"),
        "--yes --delete-users=old",
    )
    .await
    .succeeded();
    for path in ["/app", "/app/before", "/app/between"] {
        let acl = acl(&world, path);
        assert!(
            acl.contains("sasl:new") && !acl.contains("sasl:old"),
            "{path}: {acl}"
        );
    }
    assert!(!acl(&world, "/elsewhere").contains("new"));
    assert!(world.zk("export zk").await.stdout.contains("/app"));
}

#[tokio::test(start_paused = true)]
async fn a_path_passes_to_an_existing_user() {
    let world = applied(&format!("users: [{OLD}, {{name: new}}]")).await;
    apply(&world, &format!("users: [{NEW}]"), "--yes --delete-users")
        .await
        .succeeded();
    assert!(acl(&world, "/app").contains("digest:new:"));
}

#[tokio::test(start_paused = true)]
async fn the_night_does_not_restore_an_entry_that_a_person_removed() {
    let spec = format!("sasl: true, users: [{OLD}, {NEW}]");
    let world = applied(&spec).await;
    let shared = acl(&world, "/app");
    assert!(shared.contains("sasl:old") && shared.contains("sasl:new"));
    let kept: Vec<&str> = shared
        .split(',')
        .filter(|it| it.contains(":new:"))
        .collect();
    world.servers.tree(|it| it.protect("/app", &kept.join(",")));
    world
        .zk("update zk --service-annotation a=b")
        .await
        .succeeded();
    apply(&world, &spec, NIGHT).await.succeeded();
    assert!(!acl(&world, "/app").contains(":old:"));
}

#[tokio::test(start_paused = true)]
async fn a_new_password_names_the_clients_that_it_throws_off() {
    let world = applied("sasl: true, users: [{name: app}]").await;
    let clients = "sent=0)\n /10.0.0.7:1[1](sid=0x1)\n /10.0.0.8:1[1](sid=0x2)\n";
    world.servers.respond_with("sent=0)\n", clients.to_owned());
    let log = [(1, "app"), (2, "app2")].map(|(session, user)| {
        format!(
            "2026-11-23T04:20:00Z Session 0x{session}: adding SASL authorization for \
                 authorizationID: {user}\n"
        )
    });
    world.api.store(|it| it.log = log.concat().leak());
    assert_says(
        &apply(&world, "sasl: true", "--delete-users --dry-run").await,
        "10.0.0.7",
    );
    for flag in ["--dry-run", "--yes"] {
        let outcome = world.zk(&format!("user passwd zk app {flag}")).await;
        assert_says(outcome.succeeded(), "10.0.0.7");
        assert!(!outcome.stderr.contains("10.0.0.8"), "{outcome}");
    }
    assert_eq!(findings(&world, "status zk").await, ["old-password"]);
}

#[tokio::test(start_paused = true)]
async fn the_znodes_of_a_user_that_a_person_deleted_pass_to_the_other() {
    let world = applied(&format!("sasl: true, users: [{OLD}, {NEW}]")).await;
    create_as_old(&world, "/app/late");
    world.zk("user delete zk old --yes").await.succeeded();
    apply(&world, &format!("sasl: true, users: [{NEW}]"), "")
        .await
        .succeeded();
    assert!(acl(&world, "/app/late").contains("sasl:new"));
}

#[tokio::test(start_paused = true)]
async fn the_night_finishes_the_share_of_a_killed_run() {
    let world = applied(&format!("sasl: true, users: [{OLD}, {NEW}]")).await;
    let spec = format!("sasl: true, users: [{NEW}]");
    let is_deleted = async {
        while exists(&world, "secrets/zk-user-old") || !annotation(&world, "change").is_null() {
            world.api.await_requests(world.api.count() + 1).await;
        }
    };
    tokio::select! {
        outcome = apply(&world, &spec, "--yes --delete-users") => panic!("{outcome}"),
        () = is_deleted => {}
    }
    let of_deleted_user = acl(&world, "/app")
        .split(',')
        .filter(|it| !it.contains(":new:"))
        .collect::<Vec<_>>()
        .join(",");
    world.servers.tree(|tree| {
        tree.add(["/app/late"]);
        tree.protect("/app/late", &of_deleted_user);
    });
    apply(&world, &spec, NIGHT).await.succeeded();
    assert!(acl(&world, "/app/late").contains("sasl:new"));
}

#[tokio::test(start_paused = true)]
async fn a_later_failure_leaves_no_share_to_repeat() {
    let world = with_claim(&format!("sasl: true, users: [{OLD}]")).await;
    let spec = format!("sasl: true, users: [{OLD}, {NEW}], {BACKUP}");
    world
        .api
        .fault(Trigger::Always("patch cronjobs"), ApiFault::Forbidden);
    apply(&world, &spec, "--yes").await.failed();
    world.api.reset();
    create_as_old(&world, "/app/private");
    apply(&world, &spec, NIGHT).await.succeeded();
    assert_eq!(acl(&world, "/app/private"), "sasl:old:rw");
}
