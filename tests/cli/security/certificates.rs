//! `tls`, against servers that perform real handshakes.

use jiff::Timestamp;
use kubectl_zk::testing::Exit;

use crate::security::created;
use crate::security::created_unprotected;
use crate::security::findings;
use crate::security::refusal;
use crate::security::restarts;
use crate::security::says;
use crate::security::value;

#[tokio::test(start_paused = true)]
async fn both_cas_are_rotated_without_a_restart() {
    let world = created("--tls").await;
    let planned = world.zk("tls rotate zk --ca --dry-run -o json").await;
    assert_eq!(world.api.changes(), "");
    let done = world.zk("tls rotate zk --ca -o json").await;
    assert_eq!(
        done.succeeded().stdout,
        planned
            .stdout
            .replace("\"dryRun\": true", "\"dryRun\": false")
    );
    insta::assert_snapshot!(done.stderr, @"
    create a quorum CA
    make the servers trust the quorum CA
    issue the certificate of the quorum ports
    make the servers reject the old quorum CA
    create a client CA
    make the servers trust the client CA
    issue the certificate of the client ports
    ensemble/zk: certificates rotated
    hint: give every client new files from `tls client`, restart it, and then run: kubectl zk tls rotate zk --drop-old-ca -n default
    ");
    assert_eq!(findings(&world, "status zk").await, ["old-ca"]);
    refusal(&world, "tls rotate zk --drop-old-ca").await;
    world
        .zk("tls rotate zk --drop-old-ca --yes")
        .await
        .succeeded();
    assert_eq!(findings(&world, "tls status zk").await, [""; 0]);
    assert_eq!(restarts(&world), 0);
}

#[tokio::test(start_paused = true)]
async fn no_certificate_changes_until_every_server_trusts_its_ca() {
    let world = created("--tls").await;
    let certificates = || ["zk-quorum-tls", "zk-client-tls"].map(|it| value(&world, it, "tls.crt"));
    let before = certificates();
    world
        .servers
        .tls(|tls| tls.stale = Some((3, tls.secrets.clone())));
    let stuck = world.zk("tls rotate zk --ca --timeout 5s -q").await;
    assert_eq!(stuck.exit, Exit::Deadline, "{stuck}");
    insta::assert_snapshot!(stuck.stderr, @"
    error: could not update the certificates of ensemble zk in time: server 3 has not loaded Secret zk-quorum-tls yet
    hint: kubectl zk tls status zk -n default
    hint: run the same command again to continue
    ");
    assert_eq!(certificates(), before);
    world.servers.tls(|tls| tls.stale = None);
    world.zk("tls rotate zk --ca").await.succeeded();
    assert!(certificates().iter().all(|it| !before.contains(it)));
}

#[tokio::test(start_paused = true)]
async fn no_server_is_restarted_without_the_quorum_secret() {
    let world = created("--tls").await;
    world
        .api
        .store(|store| store.remove("secrets", "zk-quorum-tls"));
    assert_eq!(findings(&world, "status zk").await, ["bad-certificate"]);
    for line in [
        "restart zk",
        "replace zk --id 2 --yes",
        "user passwd zk --superuser",
    ] {
        let said = refusal(&world, line).await;
        assert!(said.contains("kubectl zk tls rotate zk"), "{said}");
    }
    world.zk("tls rotate zk").await.succeeded();
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn only_a_rotation_replaces_a_lost_ca() {
    let world = created("--tls").await;
    world
        .api
        .store(|store| store.remove("secrets", "zk-quorum-ca"));
    for line in ["update zk", "create zk"] {
        world.zk(line).await.succeeded();
        assert_eq!(findings(&world, "status zk").await, ["no-ca"], "{line}");
    }
    world.zk("tls rotate zk").await.succeeded();
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn update_and_scale_first_replace_a_missing_certificate() {
    let world = created("--tls").await;
    for line in ["update zk --memory 2Gi", "scale zk --replicas 5 --yes"] {
        world
            .api
            .store(|store| store.remove("secrets", "zk-quorum-tls"));
        world.api.reset();
        world.zk(line).await.succeeded();
        let changes = world.api.applied_changes();
        assert!(
            changes.starts_with("create secrets/zk-quorum-tls"),
            "{changes}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn certificates_are_dated_by_the_api_servers_clock() {
    let world = created_unprotected("").await;
    world.api.set_clock_ahead(-26);
    for line in ["update zk --tls", "tls rotate zk"] {
        world.zk(line).await.succeeded();
        let start = world
            .zk("tls status zk -o jsonpath={.items[0].certificate.notBefore}")
            .await;
        let start: Timestamp = start.stdout.trim().parse().unwrap();
        let age = Timestamp::now().duration_since(start).as_secs();
        assert!((age - 50 * 3600).abs() < 600, "{line}: {start}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_rotation_fails_unless_the_servers_accept_the_new_certificate() {
    let world = created("--tls").await;
    world.api.set_clock_ahead(26);
    let why = "server 1 does not accept the certificate in Secret zk-quorum-tls";
    assert_eq!(
        says(&world, "tls rotate zk --timeout 5s", why).await.exit,
        Exit::Deadline
    );
    world.api.set_clock_ahead(0);
    says(&world, "status zk", "is not valid before").await;
    world.zk("tls rotate zk").await.succeeded();
    assert_eq!(findings(&world, "status zk").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_serving_server_that_resets_handshakes_is_critical() {
    let world = created("--tls=only").await;
    world.servers.tls(|tls| tls.resetting = [2].into());
    for line in ["status zk", "check zk", "tls status zk"] {
        let outcome = says(
            &world,
            line,
            "handshakes fail at the TLS client port of server 2",
        )
        .await;
        assert!(outcome.stdout.contains("critical"), "{outcome}");
    }
    assert_ne!(world.zk("status zk --exit-code").await.exit, Exit::Success);
}

#[tokio::test(start_paused = true)]
async fn unusable_cipher_suites_are_critical_unless_only_the_plugin_lacks_them() {
    for (suite, expected) in [
        (
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            &["served-certificate"][..],
        ),
        ("TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", &[]),
    ] {
        let world = created(&format!("--tls --config ssl.ciphersuites={suite}")).await;
        world.servers.tls(|tls| tls.needs_rsa = true);
        assert_eq!(findings(&world, "status zk").await, expected);
    }
}

#[cfg(unix)]
#[tokio::test(start_paused = true)]
async fn client_keys_are_private_even_if_the_file_existed() {
    use std::fs;
    use std::os::unix::fs::PermissionsExt as _;

    let (world, dir) = (created("--tls").await, tempfile::tempdir().unwrap());
    let path = |name: &str| dir.path().join(name);
    let read = |name: &str| fs::read_to_string(path(name)).unwrap();
    let line = format!("tls client zk app --yes -o {}", dir.path().display());
    for _ in 0..2 {
        world.zk(&line).await.succeeded();
        assert_eq!(read("ca.crt"), value(&world, "zk-client-ca", "tls.crt"));
        assert_eq!(read("tls-combined.pem"), read("tls.key") + &read("tls.crt"));
        for file in ["tls.key", "tls-combined.pem"].map(path) {
            assert_eq!(
                fs::metadata(&file).unwrap().permissions().mode() & 0o777,
                0o600
            );
            fs::set_permissions(file, fs::Permissions::from_mode(0o644)).unwrap();
        }
    }
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn a_repaired_address_is_added_to_the_certificate() {
    for may_write in [true, false] {
        let world = created("--tls").await;
        world.api.store(|store| {
            store.change("services", "zk-peer-2", |it| {
                it["spec"]["clusterIP"] = "10.96.9.9".into();
                it["spec"]["clusterIPs"] = vec!["10.96.9.9"].into();
            });
        });
        world
            .servers
            .members(|it| it.movable.insert(2, "10.96.0.2".to_owned()));
        if !may_write {
            world.api.deny("patch secrets");
        }
        let outcome = world.zk("repair zk --addresses").await;
        let has_hint = outcome
            .succeeded()
            .stderr
            .contains("hint: kubectl zk tls rotate zk");
        let status = findings(&world, "status zk").await;
        let lacks_name = status.iter().any(|it| it == "certificate-names");
        assert_eq!([has_hint, lacks_name], [!may_write; 2], "{outcome}");
    }
}
