//! An ensemble that is created from a backup gets the CAs and users of its source, or says what is lost.

use serde_json::json;

use crate::backup::without_origin;
use crate::clone::ready;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::restore::access_fixture::Source;
use crate::restore::access_fixture::data;
use crate::restore::access_fixture::digest;
use crate::restore::access_fixture::live_acl;
use crate::restore::access_fixture::run;
use crate::restore::access_fixture::sent_acl;
use crate::restore::in_place::changes;
use crate::sample::sample;

const SECURE: &str = "--tls=both --require-auth sasl";
const SAVED: [&str; 6] = [
    "client-ca",
    "user-app",
    "quorum-ca",
    "user-gone",
    "user-kubectl-zk",
    "tls-app",
];

fn empty() -> World {
    let world = World::default();
    ready(&world);
    world
}

/// Restores Secrets as their owner would.
fn apply(source: &Source, world: &World, secrets: &[&str], has_labels: bool) {
    for name in secrets.iter().map(|it| format!("zk-{it}")) {
        let mut secret = source.world.api.object("secrets", &name).unwrap();
        if !has_labels {
            secret["metadata"] = json!({"name": name});
        }
        world.api.store(|it| it.put("secrets", "default", secret));
    }
}

#[track_caller]
fn assert_same(source: &Source, world: &World, name: &str, secrets: &[&str]) {
    for it in secrets {
        let original = data(&source.world, &format!("zk-{it}"));
        assert!(
            original.is_object() && data(world, &format!("{name}-{it}")) == original,
            "{it}"
        );
    }
    assert_eq!(sent_acl(world, "/own"), live_acl(&source.world, "/own"));
}

async fn users(world: &World, name: &str) -> String {
    let line = format!("user list {name} -o jsonpath={{.items[*].password}}");
    world.zk(&line).await.succeeded().stdout.trim().to_owned()
}

#[tokio::test(start_paused = true)]
async fn an_encrypted_backup_brings_everything_back() {
    let source = Source::new(&format!("{SECURE} --tls-name zk.example.com")).await;
    let (world, from) = (empty(), source.encrypted_backup("zk").await);
    insta::assert_snapshot!(without_origin(&run(&world, &format!("restore zk {from} --dry-run")).await), @"
    these Secrets are restored: zk-client-ca, zk-quorum-ca, zk-tls-app, zk-user-app, zk-user-gone, zk-user-kubectl-zk
    these logins are no users of ensemble zk, and keep the passwords that the restored ACLs admit: solr
    hint: this only fills the first disk; `create` then starts the servers
    ensemble/zk restored (dry run)
    ");
    assert_eq!(world.api.names(), [""; 0]);
    run(&world, &format!("create zk {from}")).await;
    assert_same(&source, &world, "zk", &SAVED);
    assert!(
        world
            .api
            .object("configmaps", "zk")
            .unwrap()
            .to_string()
            .contains("zk.example.com")
    );
    run(&world, "status zk --exit-code").await;
    run(&world, "delete zk --delete-data").await;
    assert_eq!(world.api.names(), [""; 0]);

    let said = run(&world, &format!("restore new {from}")).await;
    assert!(said.contains("connection-string new"), "{said}");
    assert_same(&source, &world, "new", &SAVED);
}

#[tokio::test(start_paused = true)]
async fn secrets_that_were_restored_first_are_reused() {
    let source = Source::new(SECURE).await;
    let from = source.backup().await;
    let all = [&SAVED[..], &["identity", "quorum-tls"]].concat();
    for (secrets, has_labels) in [
        (&all[..], true),
        (&all, false),
        (&all[..2], true),
        (&all[..2], false),
    ] {
        let world = empty();
        apply(&source, &world, secrets, has_labels);
        run(&world, &format!("create zk {from}")).await;
        assert_same(&source, &world, "zk", secrets);
        assert_eq!(users(&world, "zk").await, "set set");
        run(&world, "status zk --exit-code").await;
    }
}

#[tokio::test(start_paused = true)]
async fn secrets_can_be_restored_between_restore_and_create() {
    for (flags, secrets) in [(SECURE, &SAVED[..2]), ("", &SAVED[1..2])] {
        let (source, world) = (Source::new(flags).await, empty());
        run(&world, &format!("restore zk {}", source.backup().await)).await;
        assert_eq!(world.api.names().len(), 1);
        apply(&source, &world, secrets, false);
        run(&world, "create zk").await;
        assert_same(&source, &world, "zk", secrets);
        assert!(users(&world, "zk").await.starts_with("set "));
    }
}

#[tokio::test(start_paused = true)]
async fn newer_secrets_win_over_those_of_the_backup() {
    let source = Source::new(SECURE).await;
    let (world, from) = (empty(), source.encrypted_backup("zk").await);
    source.revoke().await;
    apply(&source, &world, &["identity", "user-app"], true);
    run(&world, &format!("create zk {from}")).await;
    assert_same(&source, &world, "zk", &SAVED[..3]);
    assert_eq!(sent_acl(&world, "/gone"), ["digest:gone:revoked"]);
    assert_eq!(users(&world, "zk").await, "set");
    run(&world, "status zk --exit-code").await;
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_recovery_continues() {
    let source = Source::new(SECURE).await;
    let line = format!(
        "create zk --timeout 20s {}",
        source.encrypted_backup("zk").await
    );
    let prepared = || {
        let world = empty();
        apply(&source, &world, &["identity"], false);
        world
    };
    let whole = prepared();
    run(&whole, &line).await;
    for at in sample(3, changes(&whole).into_iter().take(16)) {
        let world = prepared();
        world.api.fault(Trigger::After(at), ApiFault::Drop);
        assert_ne!(world.zk(&line).await.exit.code(), 0);
        world.api.reset();
        run(&world, &line).await;
        assert_same(&source, &world, "zk", &SAVED);
    }
}

#[tokio::test(start_paused = true)]
async fn without_secrets_it_says_what_clients_must_change() {
    let source = Source::new(SECURE).await;
    let (world, from) = (empty(), source.backup().await);
    let said = run(&world, &format!("create zk {from}")).await;
    let said = without_origin(&said);
    insta::assert_snapshot!(said.split_once("the disk of server 1 has").unwrap().0, @"
    Warning: the ensemble gets another client CA than its source: TLS clients are locked out until they have its ca.crt, and a new certificate if they present one
    hint: to issue both: kubectl zk tls client zk USER --secret -n default
    Warning: user app gets a new password in Secret zk-user-app: its SASL clients are locked out until they have it
    hint: to make its ACLs admit only the new password: kubectl zk user create zk app --path /own -n default
    Warning: user gone gets a new password in Secret zk-user-gone: its SASL clients are locked out until they have it
    hint: to make its ACLs admit only the new password: kubectl zk user create zk gone --path /gone -n default
    the restored ACLs of user app also admit each password in Secret zk-user-app
    the restored ACLs of user gone also admit each password in Secret zk-user-gone
    these logins are no users of ensemble zk, and keep the passwords that the restored ACLs admit: solr
    hint: clients keep their passwords and certificates if you restore the Secrets first, or use `backup --encrypt-to` or `clone --with-credentials`
    ");
    let passwords = [&source.world, &world].map(|it| digest(it, "app", "zk-user-app"));
    assert_eq!(sent_acl(&world, "/own")[..2], passwords);

    for path in ["/own", "/gone", "/solr"] {
        let acl = sent_acl(&world, path).join(":rwcda,") + ":rwcda";
        world.servers.tree(|it| it.protect(path, &acl));
    }
    let diff = format!("backup diff {} zk", source.file("zk.tgz"));
    run(&world, &diff).await;
    run(&world, "tls client zk app --secret").await;
    run(&world, "user create zk app --path /own").await;
    assert!(!live_acl(&world, "/own").contains(&passwords[0]));
    assert_eq!(world.zk(&diff).await.failed().stdout, "~ /own\n");
}

#[tokio::test(start_paused = true)]
async fn users_without_sasl_stay_listed() {
    let (source, world) = (Source::new("").await, empty());
    let said = run(&world, &format!("create zk {}", source.backup().await)).await;
    assert!(
        said.contains("user app has no password in Secret zk-user-app"),
        "{said}"
    );
    assert_eq!(users(&world, "zk").await, "missing missing");
    apply(&source, &world, &["user-app"], false);
    run(&world, "user create zk app").await;
    assert_same(&source, &world, "zk", &["user-app"]);
    run(&world, "user create zk gone --path /gone").await;
    assert_eq!(users(&world, "zk").await, "set set");
}

#[tokio::test(start_paused = true)]
async fn an_unusable_secret_or_a_missing_right_stops_it_first() {
    let source = Source::new(SECURE).await;
    let line = format!("restore zk {}", source.encrypted_backup("zk").await);
    for name in ["zk-client-ca", "zk-user-app"] {
        let world = empty();
        let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}});
        world.api.store(|it| it.put("secrets", "default", secret));
        let said = world.zk(&line).await;
        assert!(
            said.failed()
                .stderr
                .contains(&format!("kubectl delete secret {name}")),
            "{said}"
        );
        assert_eq!(world.api.applied_changes(), "");
        world.api.store(|it| it.remove("secrets", name));
        run(&world, &line).await;
    }
    let world = empty();
    world.api.deny("create secrets");
    let said = world.zk(&line).await;
    assert!(
        said.failed().stderr.contains("missing: create secrets"),
        "{said}"
    );
    assert_eq!(world.api.names(), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_clone_copies_credentials_only_on_request() {
    let source = Source::on(crate::preflight::world(3), "--tls=both --sasl").await;
    let world = &source.world;
    ready(world);
    let said = run(world, "clone zk new --dry-run").await;
    for hint in [
        "tls client new",
        "Secret new-user-app",
        "user create new app --path /own",
    ] {
        assert!(said.contains(hint), "{said}");
    }
    run(world, "clone zk new --with-credentials").await;
    assert_same(&source, world, "new", &SAVED);
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_over_a_filled_disk_writes_no_secret() {
    let source = Source::new("--tls").await;
    let (world, from) = (
        crate::preflight::world(3),
        source.encrypted_backup("zk").await,
    );
    ready(&world);
    run(&world, &format!("restore zk {from}")).await;
    world.api.store(|it| it.remove("secrets", "zk-tls-app"));
    let said = run(&world, &format!("create zk {from} --dry-run")).await;
    assert!(said.contains("an earlier run filled the disk"), "{said}");
    assert_eq!(world.api.object("secrets", "zk-tls-app"), None);
}

#[tokio::test(start_paused = true)]
async fn a_renamed_client_secret_comes_back_unless_its_name_is_taken() {
    let source = Source::on(crate::preflight::world(3), "--tls").await;
    run(&source.world, "tls client zk web --secret-name certs").await;
    let original = data(&source.world, "certs");
    let (world, from) = (empty(), source.encrypted_backup("zk").await);
    run(&world, &format!("create zk {from}")).await;
    assert_eq!(data(&world, "certs"), original);
    run(&world, "tls rotate zk").await;
    assert_ne!(data(&world, "certs"), original);

    ready(&source.world);
    let said = run(&source.world, "clone zk new --with-credentials").await;
    assert!(said.contains("Secret certs is not restored"), "{said}");
    run(&source.world, "delete new --delete-data").await;
    assert_eq!(data(&source.world, "certs"), original);
}
