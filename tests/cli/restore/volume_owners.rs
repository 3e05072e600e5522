//! Volumes that belong to root until an init container of the pod template changes that.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

const TEMPLATE: &str = "
spec:
  volumes: [{name: tools, emptyDir: {}}, {name: agent, emptyDir: {}}]
  initContainers:
  - {name: agent, image: localhost/a, volumeMounts: [{name: agent, mountPath: /a}]}
  - {name: tools, image: localhost/a, volumeMounts: [{name: tools, mountPath: /t}]}
  - name: owner
    image: localhost/a
    volumeMounts: [{name: data, mountPath: /data}, {name: tools, mountPath: /t}]
  - name: sidecar
    image: localhost/a
    restartPolicy: Always
    volumeMounts: [{name: data, mountPath: /data}]
";

/// Runs a restore whose init container fails, and returns the error.
async fn failed_restore(world: &World) -> String {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, TEMPLATE).unwrap();
    let fail = ApiFault::Meanwhile(|store| {
        let key = ["pods", "default", "zk-restore"].map(str::to_owned).into();
        if let Some(pod) = store.objects.get_mut(&key) {
            pod["status"] = json!({"phase": "Failed", "initContainerStatuses": [{
                "name": "owner", "image": "", "imageID": "", "ready": false, "restartCount": 0,
                "state": {"terminated": {"exitCode": 4}},
            }]});
        }
    });
    world
        .api
        .fault(Trigger::Always("get pods/zk-restore"), fail);
    let template = file.path().display();
    let line = format!("create zk --from tests/cli/restore/zk.tgz --pod-template {template}");
    world.zk(&line).await.failed().stderr.clone()
}

#[tokio::test(start_paused = true)]
async fn the_helper_pod_runs_the_init_containers_that_prepare_the_disk() {
    let world = World::default();
    let said = failed_restore(&world).await;
    let pod = world.api.object("pods", "zk-restore").expect(&said);
    let names = |list: &str| -> Vec<Value> {
        let items = pod["spec"][list].as_array().into_iter().flatten();
        items.map(|it| it["name"].clone()).collect()
    };
    assert_eq!(names("initContainers"), ["tools", "owner"]);
    assert_eq!(names("volumes"), ["data", "tools"]);
    assert!(
        said.contains("init container owner exited with code 4"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn delete_names_the_helper_pod_that_blocks_it() {
    let world = World::default();
    failed_restore(&world).await;
    let said = world.zk("delete zk --delete-data --yes").await;
    assert!(
        said.failed()
            .stderr
            .contains("kubectl delete pod zk-restore"),
        "{said}"
    );
    world
        .api
        .store(|it| it.kubectl(&["delete", "pod", "zk-restore"]));
    assert!(world.api.names().is_empty());
}

#[tokio::test(start_paused = true)]
async fn status_tells_a_missing_permission_from_a_full_disk() {
    let world = World::default();
    world.api.store(|store| {
        let refusal = PodOutcome::Ended(78, "cannot write /data: is the disk full or read-only?");
        store.controllers.set_outcome("zk-server-1", refusal);
        store.log = "mkdir: cannot create directory '/data/conf': Permission denied\n";
    });
    world
        .zk("create zk --replicas 1 --no-wait")
        .await
        .succeeded();
    let said = world.zk("status zk").await;
    assert!(
        said.stdout.contains("cause: user 1000 may not write"),
        "{said}"
    );
    assert!(!said.stdout.contains("disk full"), "{said}");
}
