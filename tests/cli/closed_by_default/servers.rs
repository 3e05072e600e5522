//! The servers' TLS, four-letter words, AdminServer and metrics.

use crate::apply::applied;
use crate::apply::apply;
use crate::closed_by_default::assert_says;
use crate::closed_by_default::object;
use crate::closed_by_default::zoo_cfg;
use crate::security::created;
use crate::security::findings;
use crate::security::refusal;
use crate::security::restarts;

#[tokio::test(start_paused = true)]
async fn servers_require_tls_of_each_other_without_netty_or_renewal() {
    let world = created("").await;
    let config = zoo_cfg(&world);
    for line in ["sslQuorum=true", "\nportUnification=false"] {
        assert!(config.contains(line), "{config}");
    }
    assert!(!config.contains("Netty"), "{config}");
    assert_eq!(world.api.object("secrets", "zk-client-ca"), None);
    assert_says(world.zk("tls status zk").await.succeeded(), "9999-01-01");
}

#[tokio::test(start_paused = true)]
async fn the_tls_mode_changes_in_one_restart_and_leaves_the_quorum_alone() {
    let world = created("").await;
    for (mode, total) in [("both", 3), ("off", 6)] {
        let line = format!("update zk --tls={mode} --force");
        world.zk(&line).await.succeeded();
        assert_eq!(restarts(&world), total);
        assert!(zoo_cfg(&world).contains("sslQuorum=true"));
    }
}

#[tokio::test(start_paused = true)]
async fn one_printed_command_replaces_the_lost_quorum_secrets() {
    for lost in [&["zk-quorum-tls"][..], &["zk-quorum-tls", "zk-quorum-ca"]] {
        let world = created("").await;
        for secret in lost {
            world.api.store(|it| it.remove("secrets", secret));
        }
        assert_says(&world.zk("status zk").await, "kubectl zk tls rotate zk");
        world.zk("tls rotate zk --yes").await.succeeded();
        object(&world, "secrets", "zk-quorum-tls");
        assert_eq!(findings(&world, "status zk").await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn no_word_of_the_client_port_shows_sessions_paths_or_digests() {
    let config = zoo_cfg(&created("").await);
    let words = config.lines().find(|it| it.starts_with("4lw")).unwrap();
    for word in ["cons", "dump", "hash", "wchc", "wchp", "*"] {
        assert!(!words.contains(word), "{words}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_admin_server_restores_nothing_and_sends_snapshots_only_if_it_checks_the_whole_acl() {
    for (tag, sends) in [("3.9.7", true), ("3.9.3", false), ("custom", false)] {
        let config = zoo_cfg(&created(&format!("--image zookeeper:{tag}")).await);
        assert!(config.contains("admin.restore.enabled=false"), "{config}");
        assert_eq!(!config.contains("admin.snapshot.enabled=false"), sends);
    }
}

#[tokio::test(start_paused = true)]
async fn a_login_that_everyone_passes_is_refused() {
    let world = created("").await;
    for schemes in ["digest", "ip", "sasl,digest"] {
        let flags = "--config enforce.auth.enabled=true --config enforce.auth.schemes";
        let said = refusal(&world, &format!("update zk {flags}={schemes} --force")).await;
        assert!(said.contains("every client can pass"), "{said}");
    }
}

#[tokio::test(start_paused = true)]
async fn metrics_are_off_until_somebody_asks_for_them() {
    let world = created("").await;
    assert!(!zoo_cfg(&world).contains("Prometheus"));
    let refused = world.zk("monitoring zk").await;
    assert_says(refused.failed(), "kubectl zk update zk --metrics");
    world.zk("update zk --metrics").await.succeeded();
    world.zk("monitoring zk").await.succeeded();

    // Neither the same command nor a first file takes them away.
    world.zk("create zk --replicas 3").await.succeeded();
    apply(&world, "", "--yes").await.succeeded();
    assert!(zoo_cfg(&world).contains("Prometheus"));

    for spec in ["metrics: true", "monitoring: {}"] {
        let world = applied(spec).await;
        assert!(zoo_cfg(&world).contains("Prometheus"));
        apply(&world, "", "--yes").await.succeeded();
        assert!(!zoo_cfg(&world).contains("Prometheus"));
    }
}
