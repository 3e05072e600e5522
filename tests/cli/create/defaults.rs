//! Defaults that vary: the image, which changes between plugin versions, and the user, which
//! OpenShift assigns.

use serde_json::Value;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;

const SHORT: &str = "zookeeper:3.9.5";
const BACKUP: &str = "tests/cli/restore/zk.tgz";

fn openshift() -> World {
    let world = World::default();
    world
        .api
        .store(|store| store.groups = vec!["apps", "security.openshift.io"]);
    world
}

/// The pod of the first server.
fn pod(world: &World, namespace: &str, name: &str) -> Value {
    let key = (
        "statefulsets".to_owned(),
        namespace.to_owned(),
        format!("{name}-server-1"),
    );
    let mut pod = Value::Null;
    world
        .api
        .store(|store| pod = store.objects[&key]["spec"]["template"]["spec"].clone());
    pod
}

fn user(world: &World, namespace: &str, name: &str) -> Option<i64> {
    let security = &pod(world, namespace, name)["securityContext"];
    assert_eq!(security["runAsNonRoot"], true);
    assert_eq!(security["fsGroup"], security["runAsUser"]);
    security["runAsUser"].as_i64()
}

fn image(world: &World, name: &str) -> String {
    let pod = pod(world, "default", name);
    pod["containers"][0]["image"].as_str().unwrap().to_owned()
}

/// An ensemble as earlier versions created it by default.
async fn with_the_short_name() -> World {
    let world = World::default();
    let line = format!("create zk --memory 2Gi --image {SHORT}");
    world.zk(&line).await.succeeded();
    world.api.reset();
    world
}

#[tokio::test(start_paused = true)]
async fn the_default_image_names_its_registry() {
    let image = image(&World::with_zk().await, "zk");
    assert!(
        image.starts_with("docker.io/library/zookeeper:3.9."),
        "{image}"
    );
}

#[tokio::test(start_paused = true)]
async fn an_existing_ensemble_keeps_the_short_name() {
    let world = with_the_short_name().await;
    let uid = || world.api.object("pods", "zk-server-1-0").unwrap()["metadata"]["uid"].clone();
    let before = uid();
    for line in [
        "create zk",
        "create zk --memory 2Gi",
        "check zk --pre --memory 2Gi",
        "diff zk",
        "update zk",
        "update zk --label a=b",
    ] {
        let said = world.zk(line).await;
        assert!(
            !said.succeeded().to_string().contains("docker.io"),
            "{said}"
        );
        assert_eq!(
            (image(&world, "zk"), uid()),
            (SHORT.to_owned(), before.clone()),
            "{line}"
        );
    }
}

/// CRI-O treats the two names differently, so a request for the full name must take effect.
#[tokio::test(start_paused = true)]
async fn the_full_name_is_a_change_for_whoever_asks_for_it() {
    let (world, full) = (
        with_the_short_name().await,
        format!("docker.io/library/{SHORT}"),
    );
    let said = world
        .zk(&format!("create zk --memory 2Gi --image {full}"))
        .await;
    let hint = format!("image: {SHORT} -> {full} (use `kubectl zk update`)");
    assert!(said.failed().stderr.contains(&hint), "{said}");
    world.zk("update zk --unset image").await.succeeded();
    assert!(image(&world, "zk").starts_with("docker.io/library/"));
}

#[tokio::test(start_paused = true)]
async fn a_copy_gets_the_same_release_by_its_full_name() {
    let (original, empty) = (with_the_short_name().await, World::default());
    original.servers.size(3);
    let from = format!("create new --from {BACKUP}");
    for (world, line) in [(&original, "clone zk new"), (&empty, &from)] {
        world.servers.set_members(Members::new(1, 0, 1));
        world.zk(line).await.succeeded();
        assert_eq!(image(world, "new"), format!("docker.io/library/{SHORT}"));
    }
    assert_eq!(image(&original, "zk"), SHORT);
}

#[tokio::test(start_paused = true)]
async fn openshift_assigns_the_user_unless_one_is_given() {
    for (world, namespace, flags, expected) in [
        (openshift(), "team", "", None),
        (openshift(), "team", "--replicas 3", None),
        (openshift(), "team", "--run-as-user 1000", Some(1000)),
        (openshift(), "default", "", Some(1000)),
        (World::default(), "team", "", Some(1000)),
    ] {
        let line = format!("create zk -n {namespace} {flags}");
        world.zk(&line).await.succeeded();
        assert_eq!(user(&world, namespace, "zk"), expected, "{line}");
        world.zk(&line).await.succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn an_existing_ensemble_on_openshift_keeps_its_user() {
    let (world, line) = (openshift(), "create zk -n team --memory 2Gi");
    world
        .zk(&format!("{line} --run-as-user 1000"))
        .await
        .succeeded();
    world.zk(line).await.succeeded();
    assert_eq!(user(&world, "team", "zk"), Some(1000));
    world
        .zk(&format!("{line} --run-as-user none"))
        .await
        .failed();
}

#[tokio::test(start_paused = true)]
async fn a_backup_moves_to_openshift_and_back() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let file = file.path().display();
    let (there, back) = (openshift(), World::default());
    there.zk("create zk -n team").await.succeeded();
    there
        .zk(&format!("backup zk -n team -o {file}"))
        .await
        .succeeded();
    back.servers.set_members(Members::new(1, 0, 1));
    back.zk(&format!("create new --from {file}"))
        .await
        .succeeded();
    assert_eq!(user(&back, "default", "new"), Some(1000));
    let from = format!("new -n team --from {BACKUP}");
    for lines in [
        vec![format!("create {from}")],
        vec![format!("restore {from}"), "create new -n team".to_owned()],
    ] {
        let world = openshift();
        world.servers.set_members(Members::new(1, 0, 1));
        for line in lines {
            world.zk(&line).await.succeeded();
        }
        assert_eq!(user(&world, "team", "new"), None);
    }
}

#[tokio::test(start_paused = true)]
async fn failed_discovery_is_not_taken_for_an_answer() {
    let world = openshift();
    world
        .api
        .fault(Trigger::Always("get discovery"), ApiFault::Drop);
    world.zk("create zk -n team").await.failed();
    assert_eq!(world.api.applied_changes(), "");
    world
        .zk("create zk -n team --run-as-user none")
        .await
        .succeeded();

    let world = World::default();
    world
        .api
        .fault(Trigger::Always("get discovery"), ApiFault::Forbidden);
    let said = world.zk("create zk -n team").await;
    assert!(
        said.succeeded()
            .stderr
            .contains("unknown whether this is OpenShift"),
        "{said}"
    );
}
