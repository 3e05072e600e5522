//! `create --from`: `restore` and `create` in one command, which resumes and never replaces data.

use kubectl_zk::testing::Exit;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::helper_pod::Ending;
use crate::fake::members::Members;

const LINE: &str = "create new --from tests/cli/restore/zk.tgz --replicas 3 --memory 3Gi";

/// The first server has the data and votes; the others join it.
fn empty() -> World {
    let world = World::default();
    world.servers.set_members(Members::new(1, 0, 1));
    world
}

#[tokio::test(start_paused = true)]
async fn flags_go_before_the_settings_in_the_backup() {
    let old = World::default();
    old.zk("create zk --memory 2Gi --config snapCount=777")
        .await
        .succeeded();
    let file = tempfile::NamedTempFile::new().unwrap();
    let file = file.path().display();
    old.zk(&format!("backup zk -o {file}")).await.succeeded();
    let world = empty();
    let said = world
        .zk(&format!("create new --from {file} --memory 3Gi"))
        .await;
    assert!(said.succeeded().stdout.contains("3 of 3 voters"), "{said}");
    let intent = world.api.object("configmaps", "new").unwrap()["data"].to_string();
    assert!(intent.contains("3Gi") && intent.contains("777"), "{intent}");
}

#[tokio::test(start_paused = true)]
async fn cut_off_anywhere_it_continues_and_fills_the_disk_once() {
    for request in [
        "create pods",
        "create configmaps",
        "patch services",
        "create secrets",
        "patch statefulsets",
    ] {
        let world = empty();
        world.api.fault(Trigger::Always(request), ApiFault::Drop);
        world.zk(LINE).await.failed();
        world.api.reset();
        let said = world.zk(LINE).await;
        assert!(said.succeeded().stdout.contains("3 of 3 voters"), "{said}");
        assert_eq!(
            world.servers.query_count("new-restore filled"),
            1,
            "{request}"
        );
    }
}

/// Success would imply that the ensemble has the backup's data again.
#[tokio::test(start_paused = true)]
async fn an_ensemble_that_was_finished_is_refused_and_so_are_its_kept_disks() {
    let world = empty();
    for before in [LINE, "delete new --yes"] {
        world.zk(before).await.succeeded();
        world.api.reset();
        let said = world.zk(LINE).await;
        assert!(
            said.failed()
                .stderr
                .contains("no existing data is replaced"),
            "{said}"
        );
        assert_eq!(world.api.changes().trim(), "");
    }
}

#[tokio::test(start_paused = true)]
async fn the_role_that_helps_is_named() {
    let world = empty();
    world.api.deny("create persistentvolumeclaims");
    let said = world.zk(LINE).await;
    let names = |role| said.failed().stderr.contains(role);
    assert!(names("rbac restore") && !names("rbac create"), "{said}");
}

#[tokio::test(start_paused = true)]
async fn a_later_create_that_was_cut_off_does_not_pass_for_the_first() {
    let world = empty();
    world.zk(LINE).await.succeeded();
    world.zk("delete new --yes").await.succeeded();
    world
        .api
        .fault(Trigger::Always("patch statefulsets"), ApiFault::Drop);
    world.zk("create new").await.failed();
    world.api.reset();
    let said = world.zk(LINE).await;
    assert!(
        said.failed()
            .stderr
            .contains("no existing data is replaced"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_filled_disk_of_another_size_or_that_goes_starts_no_server() {
    let world = empty();
    world
        .api
        .fault(Trigger::Always("create configmaps"), ApiFault::Drop);
    world.zk(LINE).await.failed();
    world.api.reset();
    let said = world.zk(&format!("{LINE} --storage 99Gi")).await;
    assert!(said.failed().stderr.contains("has data already"), "{said}");
    // The last request of the restore phase.
    let gone =
        ApiFault::Meanwhile(|store| store.remove("persistentvolumeclaims", "data-new-server-1-0"));
    world.api.fault(Trigger::Once("list configmaps"), gone);
    let said = world.zk(LINE).await;
    assert!(said.failed().stderr.contains("someone deleted"), "{said}");
    assert!(world.api.names().is_empty());
}

/// Kubernetes takes seconds to report that a pod has ended.
#[tokio::test(start_paused = true)]
async fn only_its_own_helper_pod_can_report_success() {
    for (ending, exit) in [
        (Ending::Said, Exit::Success),
        (Ending::OfAnother, Exit::Deadline),
    ] {
        let world = empty();
        world.servers.helper_pod(|it| it.ending = ending);
        let said = world.zk(&format!("{LINE} --timeout 30s")).await;
        assert_eq!(said.exit, exit, "{said}");
    }
}

#[tokio::test(start_paused = true)]
async fn after_restore_a_flag_does_not_drop_the_settings_in_the_backup() {
    let (world, from) = (empty(), "--from tests/cli/restore/zk.tgz");
    let restore = format!("restore new {from} --image zookeeper:3.9.4");
    world.zk(&restore).await.succeeded();
    let said = world.zk("create new --memory 3Gi").await;
    assert!(
        said.failed()
            .stderr
            .contains("image: zookeeper:3.9.4 -> docker.io/library/zookeeper:3.9.7"),
        "{said}"
    );
    let again = format!("create new {from} --memory 3Gi");
    world.zk(&again).await.succeeded();
    assert_eq!(world.servers.query_count("new-restore filled"), 1);
}

/// The backup's JVM flags include `extendedTypesEnabled`.
#[tokio::test(start_paused = true)]
async fn nodes_with_a_time_to_live_get_servers_that_keep_them() {
    let from = "--from tests/cli/restore/ttl.tgz";
    for (flags, is_added) in [("", false), ("--jvm-flags=-Da=b", true)] {
        let world = empty();
        let line = format!("create new {from} {flags}");
        world.zk(line.trim()).await.succeeded();
        let intent = world.api.object("configmaps", "new").unwrap()["data"].to_string();
        assert_eq!(
            intent.contains(r#"Enabled\": \"true"#),
            is_added,
            "{intent}"
        );
    }
    let (world, line) = (
        World::with_zk().await,
        format!("restore zk {from} --confirm zk"),
    );
    let said = world.zk(&line).await;
    assert!(
        said.failed()
            .stderr
            .contains("--config extendedTypesEnabled=true"),
        "{said}"
    );
    assert_eq!(world.api.changes(), "");
}

#[tokio::test(start_paused = true)]
async fn a_password_among_the_settings_is_not_shown() {
    let show = "backup show tests/cli/restore/ttl.tgz -o json";
    let shown = World::default().zk(show).await;
    assert!(
        shown.succeeded().stdout.contains("-Dx.password=(left out)"),
        "{shown}"
    );
}
