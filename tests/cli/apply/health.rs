//! A successful `apply` means that clients can work, and `status` reports one that failed.

use super::*;
use crate::apply::empty;

type Fault = fn(&World);

#[tokio::test(start_paused = true)]
async fn missing_objects_are_shown_and_recreated_without_a_restart() {
    let spec = "networkPolicy: open";
    let world = applied(spec).await;
    let config = world
        .api
        .names()
        .into_iter()
        .find(|it| it.contains("zk-config-"))
        .unwrap();
    for object in [
        "services/zk-client",
        "services/zk-peer-2",
        "networkpolicies/zk",
        "poddisruptionbudgets/zk",
        "statefulsets/zk-server-1",
        "configmaps/zk-addresses",
        &config,
    ] {
        remove(&world, object);
        let diff = with_file(&world, "diff", document(spec)).await;
        let (_, name) = object.split_once('/').unwrap();
        assert!(
            diff.failed()
                .stdout
                .ends_with(&format!("/{name}\n  missing\n")),
            "{diff}"
        );
        apply(&world, spec, NIGHT).await.succeeded();
        assert!(exists(&world, object), "{object}");
    }
    assert_eq!(pod_starts(&world), 3);
    assert_unchanged(&world, spec).await;
}

#[tokio::test(start_paused = true)]
async fn a_lost_disk_identity_or_ca_is_not_replaced() {
    let server = ["statefulsets/zk-server-2", "pods/zk-server-2-0"];
    for (lost, others) in [
        ("persistentvolumeclaims/data-zk-server-2-0", &server[..]),
        ("secrets/zk-identity", &["configmaps/zk-founded"]),
        (
            "secrets/zk-client-ca",
            &["secrets/zk-client-tls", "configmaps/zk-founded"],
        ),
    ] {
        let world = applied("tls: both").await;
        for object in others.iter().chain([&lost]) {
            remove(&world, object);
        }
        let (_, name) = lost.split_once('/').unwrap();
        assert_says(
            apply(&world, "tls: both", NIGHT).await.failed(),
            &format!("{name} is lost"),
        );
        assert!(!exists(&world, lost), "{lost}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_deleted_policy_that_may_deny_a_client_returns_for_the_quorum_ports_only() {
    let policy = |it: &World| it.api.object("networkpolicies", "zk").unwrap()["spec"].take();
    let open = policy(&applied("networkPolicy: open").await);
    let hide_pods: Fault = |it| {
        it.api
            .fault(Trigger::Always("list pods in all"), ApiFault::Forbidden);
    };
    for (spec, fault, held) in [
        (
            "networkPolicy: open, allowFrom: [shop]",
            hide_pods,
            Some("allowFrom"),
        ),
        (
            "networkPolicy: open, allowFrom: [192.0.2.0/24]",
            |_| (),
            Some("allowFrom"),
        ),
        ("", |_| (), Some("networkPolicy")),
        ("networkPolicy: isolated", |_| (), Some("networkPolicy")),
        (
            "networkPolicy: open, allowFrom: [10.99.0.0/16]",
            hide_pods,
            None,
        ),
        ("networkPolicy: open, allowFrom: [app]", |_| (), None),
    ] {
        let world = applied(spec).await;
        let declared = policy(&world);
        run_client_in(&world, "app");
        remove(&world, "networkpolicies/zk");
        if spec.contains("allowFrom") {
            assert_eq!(findings(&world, "status zk").await, ["no-policy"]);
        }
        fault(&world);
        if let Some(field) = held {
            for _ in 0..2 {
                let night = apply(&world, spec, NIGHT).await;
                assert_says(night.failed(), &format!("holds these fields: {field}\n"));
                assert!(!night.stderr.contains("spec:"), "{night}");
                assert_eq!(policy(&world), open, "{spec}");
            }
            assert_eq!(findings(&world, "status zk").await, ["failed-apply"]);
            world.zk("diff zk").await.succeeded();
            apply(&world, spec, "--release 2 --force").await.succeeded();
        }
        apply(&world, spec, NIGHT).await.succeeded();
        assert_eq!((policy(&world), pod_starts(&world)), (declared, 3));
    }
}

#[tokio::test(start_paused = true)]
async fn the_night_after_a_refused_rollback_closes_the_quorum_ports() {
    let open = "networkPolicy: open";
    let world = applied(open).await;
    run_client_in(&world, "app");
    apply(
        &world,
        "networkPolicy: open, allowFrom: [shop]",
        "--release 2 --force",
    )
    .await
    .succeeded();
    assert_refused(&world, open, "--release 1", "widens allowFrom").await;
    remove(&world, "networkpolicies/zk");
    apply(&world, open, NIGHT).await.succeeded();
    assert!(exists(&world, "networkpolicies/zk"));
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_was_replaced_by_hand_is_marked() {
    let world = applied("").await;
    world.api.store(|it| {
        it.change("persistentvolumeclaims", "data-zk-server-2-0", |claim| {
            claim["metadata"]["annotations"] = json!({});
        });
    });
    assert_eq!(findings(&world, "status zk").await, ["unmarked-disk"]);
    apply(&world, "", NIGHT).await.succeeded();
    assert!(findings(&world, "status zk").await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn an_unchanged_file_fails_while_clients_cannot_work() {
    let spec = "tls: both, sasl: true, users: [{name: app}]";
    let faults: [(Fault, &str); 4] = [
        (
            |it| {
                it.servers
                    .change("zk-server-3-0", |it| it.own_znode = Some(("/t", 3)));
            },
            "repair zk --data",
        ),
        (
            |it| it.servers.tls(|it| it.resetting.extend(1..=3)),
            "handshakes fail",
        ),
        (
            |it| {
                it.api.store(|it| {
                    it.change("services", "zk-client", |it| {
                        it["spec"]["selector"]["a"] = "b".into();
                    });
                });
            },
            "selects no server",
        ),
        (
            |it| {
                let secret = it.api.object("secrets", "zk-user-app").unwrap();
                store_password(it, "");
                it.api.store(|store| {
                    for id in 1..=3 {
                        store.remove_pod(&(
                            "pods".into(),
                            "default".into(),
                            format!("zk-server-{id}-0"),
                        ));
                    }
                    store.put("secrets", "default", secret);
                });
            },
            "is refused by servers 1, 2 and 3",
        ),
    ];
    for (fault, text) in faults {
        let world = applied(spec).await;
        fault(&world);
        assert_says(apply(&world, spec, "--timeout 5s").await.failed(), text);
    }
}

#[tokio::test(start_paused = true)]
async fn a_server_that_was_down_fails_the_night_but_no_release_or_rollback() {
    let world = applied("").await;
    world.api.store(|it| {
        it.controllers
            .set_outcome("zk-server-3", PodOutcome::Ended(78, "its disk is full"));
        it.remove_pod(&("pods".into(), "default".into(), "zk-server-3-0".into()));
    });
    assert_says(apply(&world, "", "").await.succeeded(), "its disk is full");
    apply(&world, "serviceAnnotations: {a: b}", "")
        .await
        .succeeded();
    // Restarting another server would cost the quorum.
    apply(&world, "memory: 2Gi", "").await.failed();
    apply(&world, "", "").await.succeeded();
    assert_says(apply(&world, "", NIGHT).await.failed(), "its disk is full");
}

#[tokio::test(start_paused = true)]
async fn a_refused_file_renews_certificates_without_scheduled() {
    let world = applied("tls: both, clientCertificates: [{name: web, days: 1}]").await;
    world.api.set_clock_ahead(23);
    assert_says(
        apply(&world, "", "").await.failed(),
        "its clients must load it before the old one expires",
    );
    world.api.set_clock_ahead(72);
    assert_says(apply(&world, "", "").await.failed(), "must load it now");
}

#[tokio::test(start_paused = true)]
async fn the_expiry_in_another_namespace_is_known_without_access_to_it() {
    let spec = "tls: only, requireAuth: x509";
    for is_recorded in [true, false] {
        let world = applied(spec).await;
        let issue = "tls client zk app --secret-name login --secret-namespace shop --days 9";
        world.zk(issue).await.succeeded();
        if !is_recorded {
            world.api.store(|it| {
                it.change("secrets", "zk-identity", |secret| {
                    let annotations = secret["metadata"]["annotations"].as_object_mut().unwrap();
                    annotations.remove("kubectl-zk/client-expiry").unwrap();
                });
            });
            apply(&world, spec, "").await.succeeded();
        }
        world
            .api
            .fault(Trigger::Always("get secrets/login"), ApiFault::Forbidden);
        world.api.set_clock_ahead(8 * 24);
        assert_says(
            apply(&world, spec, NIGHT).await.succeeded(),
            "Secret shop/login expires on",
        );
        world.api.set_clock_ahead(10 * 24);
        assert_says(
            apply(&world, spec, NIGHT).await.failed(),
            "Secret shop/login expired on",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_rollback_does_not_erase_the_last_failure() {
    let spec = "users: [{name: app}]";
    let world = applied(spec).await;
    apply(&world, "", NIGHT).await.failed();
    let status = world.zk("status zk --fail-on warning").await;
    assert_eq!(status.exit, Exit::Unhealthy, "{status}");
    world.zk("status zk --wait --timeout 5s").await.succeeded();
    apply(&world, spec, "").await.succeeded();
    let status = world.zk("status zk --fail-on warning").await;
    assert!(
        status
            .succeeded()
            .stdout
            .contains("the file deletes user/app"),
        "{status}"
    );
}

#[tokio::test(start_paused = true)]
async fn status_reports_a_daily_run_that_is_overdue_or_never_reached_the_ensemble() {
    let world = empty(3);
    world.api.set_clock_ahead(-3 * 24);
    apply(&world, "", "--yes").await.succeeded();
    apply(&world, "", NIGHT).await.succeeded();
    world.api.set_clock_ahead(0);
    assert_eq!(findings(&world, "status zk").await, ["failed-apply"]);
    apply(&world, "", NIGHT).await.succeeded();
    assert!(findings(&world, "status zk").await.is_empty());

    let job = json!({
        "metadata": {"name": "zk-apply"},
        "spec": {"schedule": "@daily", "jobTemplate": {}},
        "status": {"lastScheduleTime": "2099-01-01T00:00:00Z"},
    });
    world.api.store(|it| it.put("cronjobs", "default", job));
    assert_eq!(findings(&world, "status zk").await, ["failed-apply"]);
}

#[tokio::test(start_paused = true)]
async fn the_night_that_continues_an_update_leaves_a_deleted_policy_open() {
    let (world, spec) = (
        applied("allowFrom: [shop]").await,
        "allowFrom: [shop], memory: 2Gi",
    );
    run_client_in(&world, "app");
    let second = Trigger::Always("create pods/zk-server-3-0/eviction");
    kill(&world, second, apply(&world, spec, "--release 2")).await;
    expire_lease(&world);
    remove(&world, "networkpolicies/zk");
    assert_says(
        apply(&world, spec, NIGHT).await.failed(),
        "holds these fields: networkPolicy, allowFrom",
    );
    let policy = world.api.object("networkpolicies", "zk").unwrap();
    assert!(!policy["spec"].to_string().contains("shop"));
    assert_eq!(pod_starts(&world), 3 + 3);
}

#[tokio::test(start_paused = true)]
async fn the_night_that_reverts_an_update_leaves_a_deleted_policy_open() {
    for is_killed in [false, true] {
        let (world, spec) = (
            applied("allowFrom: [shop]").await,
            format!("allowFrom: [shop], {BAD_IMAGE}"),
        );
        run_client_in(&world, "app");
        break_image(&world);
        let first = Trigger::Always("create pods/zk-server-2-0/eviction");
        kill(&world, first, apply(&world, &spec, "--release 2")).await;
        expire_lease(&world);
        remove(&world, "networkpolicies/zk");
        if is_killed {
            let policy = Trigger::Always("patch networkpolicies/zk");
            kill(&world, policy, apply(&world, &spec, NIGHT)).await;
            expire_lease(&world);
        }
        let night = apply(&world, &spec, NIGHT).await;
        assert_says(night.failed(), "had to be restored");
        let policy = world.api.object("networkpolicies", "zk").unwrap();
        assert!(!policy["spec"].to_string().contains("shop"), "{night}");
    }
}
