//! `tls client` names, places and prints its Secret, and the other verbs respect that.

use serde_json::Value;

use crate::apply::applied;
use crate::apply::apply;
use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::security::created;
use crate::security::findings;
use crate::security::put_secret;
use crate::security::refusal;
use crate::security::says;
use crate::security::secrets;
use crate::security::value;

const RENAMED: &str = "tls client zk app --secret --secret-name certs";
const EXPORTED: &str = "tls client zk app --secret --secret-namespace shop";

fn exported(world: &World) -> Value {
    let key = ("secrets".into(), "shop".into(), "zk-tls-app".into());
    let mut found = Value::Null;
    world.api.store(|it| found = it.objects[&key].clone());
    found
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_writes_and_prints_no_key() {
    let (world, folder) = (created("--tls").await, tempfile::tempdir().unwrap());
    let directory = format!("-o {}/new", folder.path().display());
    for place in [
        directory.as_str(),
        "--secret",
        "--secret-namespace shop",
        "--print-secret",
    ] {
        for mode in ["client", "server"] {
            let line = format!("tls client zk app {place} --dry-run={mode}");
            let outcome = says(&world, &line, "would write the certificate").await;
            assert_eq!(outcome.succeeded().stdout, "");
        }
    }
    assert_eq!(world.api.applied_changes(), "");
    assert_eq!(world.api.changes().lines().count(), 2);
    assert_eq!(folder.path().read_dir().unwrap().count(), 0);
    refusal(&world, "tls client zk app -o Cargo.toml/certs --dry-run").await;
}

#[tokio::test(start_paused = true)]
async fn a_printed_secret_is_not_stored() {
    let world = created("--tls").await;
    let guess = says(&world, "tls client zk app -o yaml", "use --print-secret").await;
    assert_eq!((guess.exit.code(), guess.stdout.as_str()), (2, ""));
    let outcome = world
        .zk("tls client zk app --print-secret --secret-name certs --secret-namespace shop")
        .await;
    for text in ["kind: Secret", "name: certs", "namespace: shop", "tls.key:"] {
        assert!(outcome.succeeded().stdout.contains(text), "{text}");
    }
    assert!(!outcome.stdout.contains("labels:"));
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn no_other_secret_is_overwritten() {
    let world = created("--tls").await;
    put_secret(&world, "unrelated", &[("key", "value")]);
    for line in [RENAMED, EXPORTED, RENAMED, EXPORTED] {
        world.zk(line).await.succeeded();
    }
    for (name, text) in [
        ("unrelated", "does not belong"),
        ("certs", "does not belong"),
        ("zk-tls-app --secret-namespace shop", "does not belong"),
        ("zk-tls-app", "reserves"),
        ("zk-user-web", "reserves"),
        ("zk-identity", "reserves"),
        ("zk-client-ca --secret-namespace default", "reserves"),
    ] {
        for mode in ["none", "client"] {
            let said = refusal(
                &world,
                &format!("tls client zk web --secret-name {name} --dry-run={mode}"),
            )
            .await;
            assert!(said.contains(text), "{said}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_renamed_secret_is_renewed_and_deleted() {
    for delete in ["user delete zk app --yes", "delete zk --delete-data --yes"] {
        let world = created("--tls").await;
        for line in ["user create zk app", RENAMED, "tls client zk app --secret"] {
            world.zk(line).await.succeeded();
        }
        let before = value(&world, "certs", "tls.crt");
        world.zk("tls rotate zk").await.succeeded();
        assert_ne!(value(&world, "certs", "tls.crt"), before);
        world.zk(delete).await.succeeded();
        let left = secrets(&world);
        assert!(!left.contains_key("certs") && !left.contains_key("zk-tls-app"));
        let identity = world
            .api
            .object("secrets", "zk-identity")
            .unwrap_or_default();
        assert!(!identity["metadata"].to_string().contains("certs"));
    }
}

#[tokio::test(start_paused = true)]
async fn logins_and_checks_find_the_secret() {
    for line in [RENAMED, EXPORTED] {
        let world = created("--tls --require-auth x509").await;
        let line = format!("{line} --days 1");
        world.zk(&line).await.succeeded();
        world.zk("znode ls zk / --login app").await.succeeded();
        put_secret(&world, "zk-user-app", &[("password", "secret")]);
        let verify = "connection-string zk --for java --login app --verify";
        says(
            &world,
            verify,
            "with the certificate in the client's Secret",
        )
        .await;
        world.api.set_clock_ahead(25);
        for check in ["check zk", "tls status zk", verify] {
            says(&world, check, &line).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_file_declares_only_the_default_secret() {
    let world = applied("tls: both").await;
    for line in [RENAMED, EXPORTED] {
        world.zk(&format!("{line} --days 9")).await.succeeded();
    }
    let file = says(&world, "export zk", "Secret certs is left out").await;
    assert!(!file.succeeded().stdout.contains("clientCertificates"));
    let before = (value(&world, "certs", "tls.crt"), exported(&world));
    apply(
        &world,
        "tls: both, clientCertificates: [{name: app}]",
        "--yes",
    )
    .await
    .succeeded();
    assert!(world.api.object("secrets", "zk-tls-app").is_some());
    assert_eq!(value(&world, "certs", "tls.crt"), before.0);
    world.api.set_clock_ahead(8 * 24);
    apply(&world, "tls: both", "--yes").await.succeeded();
    assert_ne!(value(&world, "certs", "tls.crt"), before.0);
    assert_eq!(exported(&world), before.1);
}

#[tokio::test(start_paused = true)]
async fn only_tls_client_writes_to_another_namespace() {
    let world = created("--tls").await;
    for line in ["user create zk app", EXPORTED] {
        world.zk(line).await.succeeded();
    }
    let before = exported(&world);
    assert!(
        before["metadata"]["labels"].is_null() && before["metadata"]["ownerReferences"].is_null()
    );
    says(&world, "tls rotate zk --ca", EXPORTED)
        .await
        .succeeded();
    let said = refusal(&world, "tls rotate zk --drop-old-ca --yes").await;
    assert!(
        said.contains("shop/zk-tls-app does not work without the old client CA\n"),
        "{said}"
    );
    assert_eq!(exported(&world), before);
    for line in [EXPORTED, "tls rotate zk --drop-old-ca --yes"] {
        world.zk(line).await.succeeded();
    }
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
    let renewed = exported(&world);
    says(
        &world,
        "user delete zk app --yes",
        "kubectl delete secret zk-tls-app -n shop",
    )
    .await;
    world.zk("delete zk --delete-data --yes").await.succeeded();
    assert_eq!(exported(&world), renewed);
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_of_the_same_name_leaves_the_secret_alone() {
    let world = created("--tls").await;
    for line in [EXPORTED, "tls client zk app --secret"] {
        world.zk(line).await.succeeded();
    }
    let mut secret = exported(&world);
    secret["metadata"]["annotations"]["kubectl-zk/client-of"] = "other/zk".into();
    for namespace in ["default", "shop"] {
        world
            .api
            .store(|it| it.put("secrets", namespace, secret.clone()));
    }
    for line in [EXPORTED, "tls client zk app --secret"] {
        let error = refusal(&world, line).await;
        assert!(
            error.contains("zk-tls-app exists, and does not belong to"),
            "{error}"
        );
    }
    // The login ignores the other ensemble's certificate, and so looks for a password.
    let error = refusal(&world, "znode ls zk / --login app").await;
    assert!(error.contains("zk-user-app does not exist"), "{error}");
    for line in ["tls rotate zk", "delete zk --delete-data --yes"] {
        world.zk(line).await.succeeded();
    }
    for kept in [
        world.api.object("secrets", "zk-tls-app").unwrap(),
        exported(&world),
    ] {
        assert_eq!(kept["data"], secret["data"]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_missing_right_in_the_other_namespace_is_named() {
    let world = created("--tls").await;
    let read = "get secrets/zk-tls-app";
    for request in [read, "create secrets"] {
        world
            .api
            .fault(Trigger::Always(request), ApiFault::Forbidden);
        says(
            &world,
            EXPORTED,
            "get, create and patch on secrets in the namespace shop",
        )
        .await
        .failed();
        assert_eq!(world.api.applied_changes(), "");
        world.api.reset();
    }
    world.zk(EXPORTED).await.succeeded();
    world.api.fault(Trigger::Always(read), ApiFault::Forbidden);
    for line in ["check zk", "tls status zk", "tls rotate zk"] {
        says(&world, line, "Secret shop/zk-tls-app could not be read")
            .await
            .succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn an_unreadable_secret_in_another_namespace_keeps_the_old_ca() {
    let (world, drop_ca) = (created("--tls").await, "tls rotate zk --drop-old-ca --yes");
    world.zk(EXPORTED).await.succeeded();
    let read = Trigger::Always("get secrets/zk-tls-app");
    world.api.fault(read, ApiFault::Forbidden);
    world.zk("tls rotate zk --ca").await.succeeded();
    let before = value(&world, "zk-client-tls", "ca.crt");
    says(&world, drop_ca, "as a user who may read")
        .await
        .failed();
    assert_eq!(value(&world, "zk-client-tls", "ca.crt"), before);
    world.api.reset();
    for line in [EXPORTED, drop_ca] {
        world.zk(line).await.succeeded();
    }
    assert_ne!(value(&world, "zk-client-tls", "ca.crt"), before);
}

#[tokio::test(start_paused = true)]
async fn a_renewal_keeps_the_lifetime() {
    let (world, folder) = (created("--tls").await, tempfile::tempdir().unwrap());
    for place in [
        "--secret".to_owned(),
        format!("-o {}", folder.path().display()),
    ] {
        let first = world
            .zk(&format!("tls client zk app {place} --days 9"))
            .await;
        let second = world.zk(&format!("tls client zk app {place}")).await;
        assert_eq!(second.succeeded().stderr, first.succeeded().stderr);
    }
}
