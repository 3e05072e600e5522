//! `restore --secrets-only`, and the other commands that meet a lost Secret.

use serde_json::json;

use crate::apply::applied;
use crate::apply::apply;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::security::created;
use crate::security::findings;
use crate::security::incidents::SECURE;
use crate::security::incidents::Site;
use crate::security::put_secret;
use crate::security::refusal;
use crate::security::says;
use crate::security::secrets;
use crate::security::value;

fn restore(site: &Site, flags: &str) -> String {
    format!("restore zk {} --secrets-only {flags}", site.backup_flags())
}

/// Replaces the backup with one of an earlier ensemble with the same name.
async fn with_earlier_backup(site: Site) -> Site {
    let mut uid = json!("earlier");
    let mut swap = |world: &World| {
        world.api.store(|store| {
            store.change("configmaps", "zk", |it| {
                std::mem::swap(&mut it["metadata"]["uid"], &mut uid);
            });
        });
    };
    swap(&site.world);
    let site = Site::on(site.world).await;
    swap(&site.world);
    site
}

fn restore_data(site: &Site) -> String {
    let (from, folder) = (site.backup_flags(), site.folder.path().display());
    format!("restore zk {from} --save-to {folder} --confirm zk")
}

async fn run(world: &World, lines: &[&str]) {
    for line in lines {
        world.zk(&format!("{line} --yes")).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn all_secrets_return_and_nothing_else_changes() {
    let site = Site::new(SECURE).await;
    let (world, before) = (&site.world, secrets(&site.world));
    site.delete("zk");
    world.api.reset();
    says(world, &restore(&site, "--dry-run -o json"), "zk-client-tls")
        .await
        .succeeded();
    assert_eq!(world.api.applied_changes(), "");
    world.api.fault(
        Trigger::Once("create secrets/zk-identity"),
        ApiFault::Forbidden,
    );
    world.zk(&restore(&site, "--yes")).await.failed();
    world.zk(&restore(&site, "")).await.succeeded();
    let (changes, after) = (world.api.applied_changes(), secrets(world));
    assert!(
        changes.lines().all(|it| it.starts_with("create secrets/")),
        "{changes}"
    );
    let new: Vec<_> = before
        .keys()
        .filter(|it| before[*it] != after[*it])
        .collect();
    assert_eq!(new, ["zk-client-tls", "zk-identity", "zk-quorum-tls"]);
    assert_eq!(
        before["zk-identity"]["ensemble"],
        after["zk-identity"]["ensemble"]
    );
    says(world, &restore(&site, ""), "unchanged")
        .await
        .succeeded();
    run(world, &["status zk --exit-code", "delete zk --delete-data"]).await;
    assert!(secrets(world).is_empty());
}

#[tokio::test(start_paused = true)]
async fn what_was_revoked_does_not_return() {
    let password = ["user passwd zk app", "user passwd zk app --drop-old"];
    let ca = ["tls rotate zk --ca", "tls rotate zk --drop-old-ca"];
    for (flags, lines, deleted, absent) in [
        (SECURE, &["user delete zk app"][..], "zk", "-app"),
        ("--tls", &["user delete zk app"], "zk", "-app"),
        ("--tls", &["user delete zk app"], "-ca", "-app"),
        (SECURE, &password, "zk", "user-app"),
        ("--tls", &password, "user", "user-app"),
        ("--tls", &ca, "zk", "-ca"),
    ] {
        let site = Site::new(flags).await;
        run(&site.world, lines).await;
        site.delete(deleted);
        let said = says(&site.world, &restore(&site, "--yes"), "is not restored").await;
        assert!(
            secrets(&site.world).keys().all(|it| !it.contains(absent)),
            "{said}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_backup_from_during_a_rotation_does_not_revive_the_dropped_ca() {
    let world = created("--tls").await;
    run(&world, &["tls rotate zk --ca"]).await;
    let site = Site::on(world).await;
    run(&site.world, &["tls rotate zk --drop-old-ca"]).await;
    let before = secrets(&site.world);
    site.delete("zk");
    site.world.zk(&restore(&site, "")).await.succeeded();
    assert_eq!(secrets(&site.world)["zk-client-ca"], before["zk-client-ca"]);
}

#[tokio::test(start_paused = true)]
async fn without_servers_only_consent_restores_or_replaces_a_ca() {
    let site = Site::new(SECURE).await;
    let (world, ca) = (&site.world, value(&site.world, "zk-client-tls", "ca.crt"));
    site.delete("zk");
    (1..=3).for_each(|id| site.delete_pod(id));
    says(world, "create zk --timeout 5s", "--secrets-only")
        .await
        .failed();
    let said = refusal(world, &restore(&site, "")).await;
    assert!(said.contains("cannot confirm"), "{said}");
    site.recover(true).await.unwrap();
    assert!(site.admits(&ca));
}

#[tokio::test(start_paused = true)]
async fn a_rotation_asks_only_if_it_locks_clients_out() {
    let site = Site::new("--tls").await;
    let (world, ca) = (&site.world, value(&site.world, "zk-client-tls", "ca.crt"));
    for harmless in ["quorum", "client-tls", "client-ca"] {
        site.delete(harmless);
        world.zk("tls rotate zk").await.succeeded();
        assert!(site.admits(&ca));
    }
    // The lost CA has not signed its successor.
    for harmful in ["client-tls", "client-ca"] {
        site.delete(harmful);
        for flag in ["", "--ca", "--drop-old-ca"] {
            let said = refusal(world, &format!("tls rotate zk {flag}")).await;
            assert!(said.contains("--yes"), "{said}");
        }
    }
    run(world, &["tls rotate zk", "status zk --exit-code"]).await;
}

#[tokio::test(start_paused = true)]
async fn a_damaged_secret_is_saved_and_deleted_before_it_is_restored() {
    for (name, key) in [("zk-client-ca", "tls.key"), ("zk-user-app", "password")] {
        let site = Site::new(SECURE).await;
        let (world, before) = (&site.world, secrets(&site.world));
        world
            .api
            .store(|store| store.change("secrets", name, |it| it["data"][key] = json!("")));
        let said = refusal(world, &restore(&site, "--yes")).await;
        assert!(said.contains("0600"), "{said}");
        let log = site.recover(true).await.unwrap();
        let line = format!(
            "kubectl zk backup verify FILE --decrypt-with KEY -n default && kubectl get secret \
             {name} -o yaml -n default >\"$(mktemp {name}.yaml.XXXXXX)\" && kubectl delete \
             secret {name} --interactive"
        );
        assert!(log.contains(&line) && log.contains("0600"), "{log}");
        assert_eq!(secrets(world), before);
    }
}

#[tokio::test(start_paused = true)]
async fn a_restore_is_not_refused_for_a_secret_that_it_brings_back() {
    for deleted in ["user-app", "quorum-tls", "zk"] {
        let site = Site::new("--tls --require-auth sasl").await;
        let (world, before) = (&site.world, secrets(&site.world));
        site.delete(deleted);
        let folder = site.folder.path().display();
        let line = format!("restore zk {} --save-to {folder}", site.backup_flags());
        world.zk(&format!("{line} --dry-run")).await.succeeded();
        refusal(world, &line).await;
        refusal(world, &format!("{line} --confirm other --yes")).await;
        world.zk(&format!("{line} --confirm zk")).await.succeeded();
        assert_eq!(secrets(world)["zk-user-app"], before["zk-user-app"]);
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_ensembles_own_backup_shows_that_a_user_was_deleted() {
    for is_own in [true, false] {
        let mut site = Site::new("--sasl").await;
        if !is_own {
            site = with_earlier_backup(site).await;
        }
        let world = &site.world;
        run(world, &["user delete zk app"]).await;
        site.delete("identity");
        world.zk(&restore(&site, "")).await.succeeded();
        let identity = world.api.object("secrets", "zk-identity").unwrap();
        let deleted = &identity["metadata"]["annotations"]["kubectl-zk/deleted-users"];
        assert_eq!(deleted.as_str(), is_own.then_some("app"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_deleted_user_does_not_return_with_a_secret_of_the_servers() {
    let world = created("--tls").await;
    run(
        &world,
        &[
            "user create zk app",
            "user create zk other",
            "tls client zk app --secret",
        ],
    )
    .await;
    let site = Site::on(world).await;
    let world = &site.world;
    run(world, &["user delete zk app"]).await;
    // A recreated identity does not predate the backup, and has no record of the deletion.
    world.api.store(|store| {
        store.change("secrets", "zk-identity", |it| {
            it["metadata"]["creationTimestamp"] = json!(null);
            let annotations = it["metadata"]["annotations"].as_object_mut().unwrap();
            annotations.remove("kubectl-zk/deleted-users").unwrap();
        });
    });
    site.delete("quorum-tls");
    says(world, &restore(&site, ""), "are current: zk-tls-app")
        .await
        .failed();
    world.zk(&restore_data(&site)).await.succeeded();
    assert!(secrets(world).keys().all(|it| !it.ends_with("-app")));
}

#[tokio::test(start_paused = true)]
async fn a_restore_that_another_change_blocks_writes_no_secret() {
    let site = Site::new("--tls").await;
    let (world, crash) = (&site.world, PodOutcome::Ended(78, "no such flag"));
    world
        .api
        .store(|it| it.controllers.set_new_template_outcome(crash));
    world.zk("update zk --memory 3Gi --yes").await.failed();
    site.delete("quorum-tls");
    let said = refusal(world, &restore_data(&site)).await;
    assert!(said.contains("cannot restore"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn confirm_does_not_accept_the_secrets_of_another_ensemble() {
    let site = with_earlier_backup(Site::new("--tls").await).await;
    let world = &site.world;
    site.delete("zk");
    (1..=3).for_each(|id| site.delete_pod(id));
    for flag in ["", "--yes"] {
        let said = refusal(world, &format!("{} {flag}", restore_data(&site))).await;
        assert!(said.contains("--secrets-only"), "{said}");
    }
    let origin = "earlier ensemble, zk in namespace default";
    says(world, &restore(&site, "--yes"), origin)
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_new_superuser_password_is_not_refused_for_the_lost_one() {
    let world = created("").await;
    world.api.store(|store| {
        store.change("secrets", "zk-identity", |it| {
            it["data"].as_object_mut().unwrap().remove("superDigest");
            let fields = json!({"f:data": {"f:password": {}}});
            it["metadata"]["managedFields"] =
                json!([{"manager": "kubectl-edit", "operation": "Update", "fieldsV1": fields}]);
        });
    });
    assert!(refusal(&world, "restart zk").await.contains("superDigest"));
    run(&world, &["user passwd zk --superuser", "restart zk"]).await;
}

#[tokio::test(start_paused = true)]
async fn a_server_that_reloads_only_half_of_a_secret_gets_another_key() {
    let site = Site::new("--tls").await;
    site.world.servers.tls(|tls| {
        let mut torn = tls.secrets.clone();
        torn.get_mut("zk-quorum-tls").unwrap()["data"]["ca.crt"] =
            tls.secrets["zk-client-tls"]["data"]["ca.crt"].clone();
        tls.stale = Some((3, torn));
    });
    site.delete("quorum");
    let said = site.world.zk("tls rotate zk --timeout 2s").await;
    let issued = said.stderr.matches("issue the certificate of the quorum");
    assert_eq!(issued.count(), 2, "{said}");
}

fn template(source: &str) -> String {
    format!("podTemplate: {{spec: {{containers: [{{name: zookeeper, {source}}}]}}}}")
}

#[tokio::test(start_paused = true)]
async fn a_new_password_is_not_refused_for_a_pod_template_that_names_it() {
    let spec = "sasl: true, users: [{name: app}]";
    let world = applied(spec).await;
    let template =
        template("env: [{name: A, valueFrom: {secretKeyRef: {name: zk-user-app, key: password}}}]");
    apply(&world, &format!("{spec}, {template}"), "--yes")
        .await
        .succeeded();
    world.api.store(|it| it.remove("secrets", "zk-user-app"));
    run(&world, &["user create zk app", "status zk --exit-code"]).await;
}

/// A new password needs a rolling restart, which needs these repairs first.
#[tokio::test(start_paused = true)]
async fn a_lost_password_does_not_block_the_repair_of_servers() {
    let site = Site::new("--sasl").await;
    site.delete("user-app");
    site.world.servers.set_behaviour(3, Behaviour::Refuses);
    run(
        &site.world,
        &["restart zk --id 3 --dry-run", "replace zk --id 3 --dry-run"],
    )
    .await;
    site.world.servers.set_behaviour(2, Behaviour::Refuses);
    site.world.servers.set_behaviour(1, Behaviour::LacksQuorum);
    run(&site.world, &["repair zk --quorum --dry-run"]).await;
}

#[tokio::test(start_paused = true)]
async fn a_deleted_object_of_the_pod_template_is_a_finding() {
    let world = applied("").await;
    put_secret(&world, "s", &[("k", "v")]);
    let map = json!({"metadata": {"name": "c"}, "data": {"k": "v"}});
    world
        .api
        .store(|it| it.put("configmaps", "default", map.clone()));
    let spec = template(
        "env: [{name: B, valueFrom: {configMapKeyRef: {name: c, key: k}}}, \
         {name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}]",
    );
    apply(&world, &spec, "--yes").await.succeeded();
    world.api.store(|it| it.remove("configmaps", "c"));
    assert_eq!(findings(&world, "status zk").await, ["missing-reference"]);
    says(&world, "status zk", "kubectl create configmap c").await;
    world.api.store(|it| it.put("configmaps", "default", map));
    put_secret(&world, "s", &[("other", "v")]);
    says(&world, "check zk", "key k of Secret s").await;
    world.api.store(|it| it.remove("secrets", "s"));
    says(&world, "status zk", "secret generic s --from-file k=FILE").await;
    world
        .api
        .fault(Trigger::Always("get secrets/s"), ApiFault::Forbidden);
    run(&world, &["status zk --exit-code"]).await;
    says(&world, "check zk", "Secret s could not be read").await;
}
