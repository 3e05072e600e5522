//! `delete`: prompts, output, retained disks and interruptions.

use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::sample::sample;

#[tokio::test(start_paused = true)]
async fn asks_and_keeps_the_data() {
    let world = World::with_zk().await;
    insta::assert_snapshot!(
        crate::fake::without_hash(&world.zk_answering("y", "delete zk").await.to_string()),
        @"
        exit 0
        --- stdout
        statefulset.apps/zk-server-1 deleted
        statefulset.apps/zk-server-2 deleted
        statefulset.apps/zk-server-3 deleted
        service/zk-client deleted
        service/zk-election-1 deleted
        service/zk-election-2 deleted
        service/zk-election-3 deleted
        service/zk-peer-1 deleted
        service/zk-peer-2 deleted
        service/zk-peer-3 deleted
        networkpolicy.networking.k8s.io/zk deleted
        poddisruptionbudget.policy/zk deleted
        configmap/zk-addresses deleted
        configmap/zk-config-HASH deleted
        configmap/zk-founded deleted
        configmap/zk deleted
        --- stderr
        to be deleted:
          statefulset.apps/zk-server-1
          statefulset.apps/zk-server-2
          statefulset.apps/zk-server-3
          service/zk-client
          service/zk-election-1
          service/zk-election-2
          service/zk-election-3
          service/zk-peer-1
          service/zk-peer-2
          service/zk-peer-3
          networkpolicy.networking.k8s.io/zk
          poddisruptionbudget.policy/zk
          configmap/zk-addresses
          configmap/zk-config-HASH
          configmap/zk-founded
          configmap/zk
        to be kept:
          persistentvolumeclaim/data-zk-server-1-0
          persistentvolumeclaim/data-zk-server-2-0
          persistentvolumeclaim/data-zk-server-3-0
          secret/zk-quorum-ca
          secret/zk-quorum-tls
          secret/zk-identity
        Delete ensemble zk in namespace default, context test? 3 clients are connected. (y/N): hint: the disks and the identity are kept:
            kubectl zk create zk -n default
          reuses them,
            kubectl zk delete zk --delete-data -n default
          deletes them and all data
        "
    );
    insta::assert_snapshot!(world.api.changes(), @"
    patch configmaps/zk fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-2-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-3-0 fieldManager=kubectl-zk
    patch persistentvolumeclaims/data-zk-server-1-0
    patch persistentvolumeclaims/data-zk-server-2-0
    patch persistentvolumeclaims/data-zk-server-3-0
    delete statefulsets/zk-server-1 uid=statefulsets/zk-server-1#1
    delete statefulsets/zk-server-2 uid=statefulsets/zk-server-2#1
    delete statefulsets/zk-server-3 uid=statefulsets/zk-server-3#1
    delete services/zk-client uid=services/zk-client#1
    delete services/zk-election-1 uid=services/zk-election-1#1
    delete services/zk-election-2 uid=services/zk-election-2#1
    delete services/zk-election-3 uid=services/zk-election-3#1
    delete services/zk-peer-1 uid=services/zk-peer-1#1
    delete services/zk-peer-2 uid=services/zk-peer-2#1
    delete services/zk-peer-3 uid=services/zk-peer-3#1
    delete networkpolicies/zk uid=networkpolicies/zk#1
    delete poddisruptionbudgets/zk uid=poddisruptionbudgets/zk#1
    delete configmaps/zk-addresses uid=configmaps/zk-addresses#1
    delete configmaps/zk-config-HASH uid=configmaps/zk-config-HASH#1
    delete configmaps/zk-founded uid=configmaps/zk-founded#1
    delete configmaps/zk uid=configmaps/zk#1
    ");
    insta::assert_snapshot!(world.api.names().join("\n"), @"
    persistentvolumeclaims/data-zk-server-1-0
    persistentvolumeclaims/data-zk-server-2-0
    persistentvolumeclaims/data-zk-server-3-0
    secrets/zk-identity
    secrets/zk-quorum-ca
    secrets/zk-quorum-tls
    ");
}

#[tokio::test(start_paused = true)]
async fn a_declined_prompt_deletes_nothing() {
    let world = World::with_zk().await;
    for answer in ["n", "", "what?"] {
        let outcome = world.zk_answering(answer, "delete zk").await;
        assert!(
            outcome
                .failed()
                .stderr
                .ends_with("(y/N): error: nothing was deleted\n"),
            "{outcome}"
        );
    }
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn without_a_terminal_it_wants_a_yes() {
    let world = World::with_zk().await;
    let outcome = world.zk("delete zk").await;
    assert!(outcome.failed().stderr.ends_with(
        "error: cannot ask for confirmation without a terminal; pass --yes to go ahead\n"
    ));
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn delete_data_removes_the_disks() {
    let world = World::with_zk().await;
    let outcome = world.zk_answering("y", "delete zk --delete-data").await;
    insta::assert_snapshot!(outcome.succeeded().stderr.lines().last().unwrap(), @"Delete ensemble zk AND ITS DATA in namespace default, context test? 3 clients are connected. (y/N): hint: if you create the ensemble again, restart all its clients: the servers reject one that has seen newer data");
    assert_eq!(world.api.names(), [""; 0]);
    for line in world.api.changes().lines() {
        let deletes = is_of_what_was_seen(line);
        let marks = line.contains(" configmaps/zk ") || line.contains(" persistentvolumeclaims/");
        assert!(deletes || marks, "{line}");
    }
}

/// An object that changed since it was observed is read again.
#[tokio::test(start_paused = true)]
async fn a_conflicting_deletion_is_retried() {
    let world = World::with_zk().await;
    world.api.fault(
        Trigger::Once("delete services/zk-client"),
        ApiFault::Status(409, "Conflict"),
    );
    world.zk("delete zk --yes -q").await.succeeded();
    let again = "delete services/zk-client ";
    assert_eq!(world.api.changes().matches(again).count(), 2);
    assert!(world.api.object("services", "zk-client").is_none());
}

#[tokio::test(start_paused = true)]
async fn dry_runs_change_nothing() {
    let world = World::with_zk().await;
    let before = world.api.names();
    let outcome = world.zk("delete zk --dry-run").await;
    insta::assert_snapshot!(outcome.succeeded().stdout.lines().next().unwrap(), @"statefulset.apps/zk-server-1 deleted (dry run)");
    assert_eq!(world.api.changes(), "");
    let outcome = world.zk("delete zk --dry-run=server").await;
    insta::assert_snapshot!(outcome.succeeded().stdout.lines().next().unwrap(), @"statefulset.apps/zk-server-1 deleted (server dry run)");
    assert!(world.api.was_dry());
    assert_eq!(world.api.names(), before);
}

#[tokio::test(start_paused = true)]
async fn a_missing_ensemble_is_reported() {
    let world = World::with_zk().await;
    insta::assert_snapshot!(world.zk("delete zl --yes").await.failed(), @r#"
    exit 1
    --- stdout
    --- stderr
    error: ensemble "zl" not found in namespace "default"
    hint: did you mean zk?
    "#);
    insta::assert_snapshot!(World::default().zk("delete zk --yes").await.failed().stderr, @r#"
    error: ensemble "zk" not found in namespace "default"
    hint: to list the ensembles of all namespaces: kubectl zk status -A
    "#);
    world.zk("delete zk --yes").await.succeeded();
    insta::assert_snapshot!(world.zk("delete zk --yes").await.failed().stderr, @"
    error: ensemble zk is already deleted; its disks and identity were kept
    hint: to reuse them: kubectl zk create zk -n default
    hint: or to delete them and all data: kubectl zk delete zk --delete-data -n default
    ");
    world.zk("delete zk --yes --delete-data").await.succeeded();
    assert_eq!(world.api.names(), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn an_unmanaged_ensemble_is_refused() {
    let world = World::default();
    world.add_manual_ensemble("old");
    insta::assert_snapshot!(world.zk("delete old --yes").await.failed(), @r"
    exit 1
    --- stdout
    --- stderr
    error: cannot delete ensemble old: it was made by hand, not by kubectl zk, which changes only what it created
    hint: kubectl zk status old -n default
    hint: to delete its known objects: kubectl delete --ignore-not-found pod/old-1 pod/old-2 pod/old-3 service/old-peer-1 service/old-election-1 service/old-peer-2 service/old-election-2 service/old-peer-3 service/old-election-3 service/old-client -n default
    hint: this does not delete its PersistentVolumeClaims and their data
    ");
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn pods_that_do_not_go() {
    let world = World::with_zk().await;
    world.api.store(|store| store.controllers.pods_stay = true);
    let began = tokio::time::Instant::now();
    let outcome = world.zk("delete zk --yes -q --timeout 6s").await;
    assert_eq!((outcome.exit.code(), began.elapsed().as_secs()), (124, 6));
    insta::assert_snapshot!(outcome.stderr, @r"
    error: still there: pod/zk-server-1-0, pod/zk-server-2-0, pod/zk-server-3-0: timed out after 6s
    hint: kubectl describe pod/zk-server-1-0 -n default
    hint: run the same command again to continue
    ");
    assert!(world.api.object("services", "zk-client").is_some());
    assert!(world.api.object("configmaps", "zk").is_some());
    world.zk("delete zk --yes --no-wait").await.succeeded();
}

/// An unsealed ensemble is sealed before its disks are retained. Without a quorum it cannot be.
#[tokio::test(start_paused = true)]
async fn disks_are_marked_before_they_are_left() {
    let world = World::with_zk().await;
    world.api.store(|store| {
        store.remove("configmaps", "zk-founded");
        store.change("persistentvolumeclaims", "data-zk-server-1-0", |disk| {
            disk["metadata"]["annotations"] = json!({});
        });
    });
    world.zk("delete zk --yes").await.succeeded();
    let disk = world
        .api
        .object("persistentvolumeclaims", "data-zk-server-1-0")
        .unwrap();
    assert_eq!(
        disk["metadata"]["annotations"]["kubectl-zk/voters"],
        "1,2,3"
    );
}

#[tokio::test(start_paused = true)]
async fn an_ensemble_that_never_came_up() {
    let world = World::default();
    world.servers.set_behaviour(1, Behaviour::Refuses);
    world.servers.set_behaviour(2, Behaviour::Hangs);
    world.api.store(|store| {
        let fate = PodOutcome::Denied("exceeded quota");
        store.controllers.set_outcome("zk-server-3", fate);
    });
    world.zk("create zk --no-wait").await.succeeded();
    world.zk("delete zk --yes --delete-data").await.succeeded();
    let left: Vec<String> = world.api.names();
    assert_eq!(left, ["events/zk-server-3.1"]);
}

#[tokio::test(start_paused = true)]
async fn faults() {
    let world = World::with_zk().await;
    world
        .api
        .fault(Trigger::Always("delete statefulsets"), ApiFault::Forbidden);
    insta::assert_snapshot!(world.zk("delete zk --yes -q").await.failed().stderr, @r#"
    Error from server (Forbidden): statefulsets "zk-server-1" is forbidden: User "dev" cannot delete resource "statefulsets" in API group "apps" in the namespace "default"
    hint: this needs the verb delete on statefulsets.apps in the namespace default
    hint: an administrator can grant all rights that delete needs: kubectl zk rbac delete --for user dev -n default | kubectl apply -f -
    hint: then run the same command again
    "#);
    world.api.reset();
    world
        .api
        .fault(Trigger::Always("delete services"), ApiFault::Drop);
    insta::assert_snapshot!(world.zk("delete zk --yes -q").await.failed().stderr, @"Unable to connect to the server: connection reset");
    world.api.reset();
    world
        .api
        .fault(Trigger::Always("delete services"), ApiFault::Gone);
    world.zk("delete zk --yes").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn a_deletion_whose_connection_breaks_is_sent_again() {
    let whole = World::with_zk().await;
    whole.zk("delete zk --yes").await.succeeded();
    for how in [ApiFault::Drop, ApiFault::DropResponse] {
        let world = World::with_zk().await;
        world.api.fault(Trigger::Once("delete services"), how);
        world.zk("delete zk --yes").await.succeeded();
        assert_eq!(world.api.names(), whole.api.names());
    }
}

#[tokio::test(start_paused = true)]
async fn ignore_not_found_lets_a_script_repeat_it() {
    let world = World::with_zk().await;
    for flag in ["", " --delete-data"] {
        let line = format!("delete zk --yes{flag}");
        let repeatable = format!("{line} --ignore-not-found");
        let first = world.zk(&repeatable).await;
        assert!(first.succeeded().stdout.contains(" deleted"), "{first}");
        world.zk(&line).await.failed();
        let again = world.zk(&repeatable).await;
        assert_eq!(again.succeeded().stdout.clone() + &again.stderr, "");
    }
    world.api.deny("list services");
    let unseen = world.zk("delete zk --yes --ignore-not-found").await;
    unseen.failed();
}

/// After an interruption at any request, a rerun deletes the ensemble and retains the data.
#[tokio::test(start_paused = true)]
async fn cut_off_anywhere_and_run_again() {
    let world = World::with_zk().await;
    world.zk("delete zk --yes").await.succeeded();
    let (left, requests) = (world.api.names(), world.api.count());
    // The final list of the objects only serves the message about the disks.
    let log = world.api.log();
    let mut last_first = log.lines().rev();
    let final_list = last_first.position(|it| it.starts_with("list statefulsets"));
    let needed = requests - 1 - final_list.unwrap();
    for k in sample(6, (0..requests).step_by(2)) {
        let world = World::with_zk().await;
        world.api.fault(Trigger::After(k), ApiFault::Drop);
        let cut = world.zk("delete zk --yes --timeout 9s").await;
        assert!(cut.exit.code() != 0 || needed <= k, "{k}: {cut}");
        world.api.reset();
        let outcome = world.zk("delete zk --yes").await;
        assert!(
            outcome.exit.code() == 0 || outcome.stderr.contains("already deleted"),
            "{outcome}"
        );
        assert_eq!(world.api.names(), left, "cut off after {k}");
    }
}

/// Whether the request deletes an object with its own UID as precondition:
/// `delete configmaps/zk uid=configmaps/zk#1`.
pub(crate) fn is_of_what_was_seen(line: &str) -> bool {
    let mut words = line.split(' ');
    let (verb, object) = (words.next(), words.next().unwrap_or_default());
    let uid = words.find_map(|word| word.strip_prefix("uid="));
    verb == Some("delete") && uid.is_some_and(|uid| uid.starts_with(&format!("{object}#")))
}

#[tokio::test(start_paused = true)]
async fn status_of_a_deleted_ensemble_leads_to_its_kept_disks() {
    let world = World::with_zk().await;
    world.zk("delete zk --yes").await.succeeded();
    let status = world.zk("status zk").await;
    let said = &status.failed().stderr;
    let (_, create) = said.split_once("to reuse them: kubectl zk ").expect(said);
    world.zk(create).await.succeeded();

    world.zk("delete zk --yes --delete-data").await.succeeded();
    let status = world.zk("status zk").await;
    assert!(!status.failed().stderr.contains("disks"), "{status}");
}

#[tokio::test(start_paused = true)]
async fn a_protected_ensemble_is_refused_until_the_printed_update() {
    let world = World::with_zk().await;
    let starts = crate::apply::pod_starts(&world);
    world
        .zk("update zk --deletion-protection")
        .await
        .succeeded();
    assert_eq!(crate::apply::pod_starts(&world), starts);
    world.api.reset();
    let mut hint = String::new();
    for flags in [
        "--yes",
        "--delete-data --yes",
        "--dry-run",
        "--yes --ignore-not-found",
    ] {
        let refused = world.zk(&format!("delete zk {flags}")).await;
        let said = refused
            .failed()
            .stderr
            .split_once("to remove the protection: ");
        said.unwrap().1.trim().clone_into(&mut hint);
    }
    assert!(world.api.was_dry());
    world.zk("scale zk --replicas 0 --yes").await.succeeded();
    world
        .api
        .store(|store| store.remove("statefulsets", "zk-server-2"));
    world.typed(&hint).await.succeeded();
    world.zk("delete zk --yes").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn the_protection_holds_if_the_settings_cannot_be_read() {
    for (word, typo) in [("replicas", "replics"), ("true", "True")] {
        let world = World::default();
        world
            .zk("create zk --deletion-protection")
            .await
            .succeeded();
        world.api.store(|store| {
            store.change("configmaps", "zk", |map| {
                let text = &mut map["data"]["ensemble.json"];
                *text = text.as_str().unwrap().replace(word, typo).into();
            });
        });
        let refused = world.zk("delete zk --delete-data --yes").await;
        let hint = "to remove the protection: kubectl edit configmap zk";
        assert!(refused.failed().stderr.contains(hint), "{refused}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_daily_run_keeps_a_protection_that_its_file_lacks() {
    let world = crate::apply::applied("").await;
    world
        .zk("update zk --deletion-protection")
        .await
        .succeeded();
    crate::apply::apply(&world, "", "--scheduled").await;
    let refused = world.zk("delete zk --yes").await;
    assert!(refused.failed().stderr.contains("protected"), "{refused}");
}

#[tokio::test(start_paused = true)]
async fn an_undo_brings_back_only_the_protection() {
    let world = World::default();
    for line in [
        "create zk --deletion-protection",
        "update zk --memory 2Gi",
        "update zk --deletion-protection=false",
        "update zk --undo",
    ] {
        world.zk(line).await.succeeded();
    }
    let file = world.zk("export zk").await.stdout;
    assert!(
        file.contains("deletionProtection: true") && file.contains("memory: 2Gi"),
        "{file}"
    );
}
