//! `check --pre` reports what would stop `create`, and creates nothing.

use serde_json::Value;
use serde_json::json;

use crate::fake::World;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;

/// A cluster with a default StorageClass and this many nodes of 4 GiB.
pub(crate) fn world(nodes: usize) -> World {
    let world = World::default();
    let class = json!({"metadata": {"name": "standard", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}, "provisioner": "p"});
    world.api.store(|store| {
        store.put("storageclasses", "", class);
        for number in 0..nodes {
            let name = format!("n{number}");
            let labels = json!({"kubernetes.io/hostname": name});
            let node = json!({"metadata": {"name": name, "labels": labels}, "status": {"allocatable": {"memory": "4Gi"}}});
            store.put("nodes", "", node);
        }
    });
    world
}

/// The output without the `ok` lines.
fn problems(said: &str) -> String {
    let wrong = said.lines().filter(|line| !line.starts_with("  ok "));
    wrong.collect::<Vec<_>>().join("\n")
}

#[tokio::test(start_paused = true)]
async fn nothing_would_stop_it() {
    let world = world(3);
    let said = world.zk("check zk --pre --fail-on warning").await;
    insta::assert_snapshot!(said.succeeded().stdout, @r"
    nothing was found that would stop `kubectl zk create zk` in namespace default

    Before create
      ok        you have the rights that `create` needs
      ok        the name is free, or the ensemble's own
      ok        Kubernetes accepts a server's pod
      ok        Kubernetes accepts a server's disk
      ok        Kubernetes accepts the pods of a backup and a restore
      ok        the disks have a StorageClass
      ok        there are nodes for all servers
      ok        no NetworkPolicy keeps the servers from each other
      ok        nothing is unwise about the settings

    9 ok
    ");
    assert!(world.api.was_dry(), "{}", world.api.changes());
    world.zk("create zk -q").await.succeeded();
    world.zk("check zk --pre --exit-code").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn every_obstacle_is_reported() {
    let world = world(2);
    let stranger = json!({"metadata": {"name": "zk-client"}, "spec": {"ports": []}});
    world.api.store(|store| {
        store.put("services", "default", stranger);
    });
    world.api.deny("create statefulsets.apps");
    let line =
        "check zk --pre --exit-code --replicas 4 --storage-class fast --anti-affinity required";
    let said = world.zk(line).await;
    assert_eq!(said.exit.code(), 3);
    insta::assert_snapshot!(problems(&said.stdout), @r"
    this would stop `kubectl zk create zk` in namespace default

    Before create
      critical  these rights are missing: create statefulsets.apps
                kubectl zk rbac create -n default
      critical  cannot create ensemble zk: Service zk-client already exists, but is not part of this ensemble
                choose another name, or see what it belongs to before you delete it: kubectl get service/zk-client --show-labels -n default
      warning   there is no StorageClass fast: the servers wait until there are volumes of that class
                kubectl get storageclass
      warning   4 servers must be kept apart, and there are only 2 places for them
                kubectl describe nodes
      warning   4 servers survive the loss of 1, as 3 would: an even number adds a server that can fail, but no safety

    4 ok, 2 critical, 3 warning
    ");
}

#[tokio::test(start_paused = true)]
async fn a_check_without_permission_is_unknown() {
    let world = world(3);
    world.api.deny("list nodes");
    let said = world.zk("check zk --pre -o json").await;
    let view: Value = serde_json::from_str(&said.succeeded().stdout).unwrap();
    assert_eq!(
        crate::fake::schema::schema_errors("Preflight", &view),
        [""; 0]
    );
    let mut checks = view["checks"].as_array().unwrap().iter();
    let nodes = checks.find(|it| it["id"] == "nodes").unwrap();
    assert_eq!(
        (&nodes["result"], &view["ready"]),
        (&"unknown".into(), &true.into())
    );
}

#[tokio::test(start_paused = true)]
async fn the_pod_template_decides_which_nodes_count() {
    let term = json!({"matchExpressions": [{"key": "pool", "operator": "Exists"}]});
    let affinity = json!({"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}});
    let sidecar = json!({"name": "agent", "image": "localhost/agent", "resources": {"requests": {"memory": "4Gi"}}});
    for spec in [
        json!({"affinity": affinity}),
        json!({"containers": [sidecar]}),
    ] {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, json!({"spec": spec}).to_string()).unwrap();
        let (world, path) = (world(3), file.path().display());
        let said = world
            .zk(&format!("check zk --pre --pod-template {path}"))
            .await;
        assert!(said.stdout.contains("no node can run a server"), "{said}");
        let said = world
            .zk(&format!("create zk --dry-run=server --pod-template {path}"))
            .await;
        assert!(
            said.failed().stderr.contains("no node can run a server"),
            "{said}"
        );
    }
}

/// A quota or a Pod Security Standard, and a quota that the ensemble itself uses up.
#[tokio::test(start_paused = true)]
async fn an_admission_refusal_is_critical() {
    let world = world(3);
    let full = || {
        ApiFault::Message(
            403,
            "pods \"zk-server-1-0\" is forbidden: exceeded quota: small",
        )
    };
    world.api.fault(Trigger::Always("create pods"), full());
    let said = world.zk("check zk --pre --exit-code").await;
    assert_eq!(said.exit.code(), 3, "{said}");
    assert!(
        said.stdout
            .contains("  critical  Error from server (Forbidden): pods"),
        "{said}"
    );
    world.api.reset();
    world.zk("create zk -q").await.succeeded();
    world.api.fault(Trigger::Always("create pods"), full());
    world.zk("check zk --pre --exit-code").await.succeeded();
}

/// A default-deny NetworkPolicy, and how far `create` can work around it.
#[tokio::test(start_paused = true)]
async fn servers_that_may_not_reach_each_other() {
    let world = world(3);
    let close = |ways: Value| {
        let spec = json!({"podSelector": {}, "policyTypes": ways});
        let closed = json!({"metadata": {"name": "closed"}, "spec": spec});
        world.api.store(|store| {
            store.put("networkpolicies", "default", closed);
        });
    };
    close(json!(["Ingress"]));
    let said = world.zk("check zk --pre --network-policy=false").await;
    insta::assert_snapshot!(problems(&said.stdout), @r"
    read the warnings before you run `kubectl zk create zk` in namespace default

    Before create
      warning   no NetworkPolicy lets the servers reach each other at ports 2888 and 3888, so they would find no quorum: closed
                add --network-policy=isolated: it lets the servers reach each other

    8 ok, 1 warning
    ");
    let said = world.zk("check zk --pre --fail-on warning");
    said.await.succeeded();
    close(json!(["Ingress", "Egress"]));
    let said = world.zk("check zk --pre --network-policy").await;
    let edit = "kubectl describe networkpolicy closed -n default";
    assert!(said.stdout.contains(edit), "{said}");
}

#[tokio::test(start_paused = true)]
async fn an_api_server_that_is_away() {
    let world = world(3);
    world
        .api
        .fault(Trigger::Always("get configmaps"), ApiFault::Drop);
    world.zk("check zk --pre").await.failed();
}

#[tokio::test(start_paused = true)]
async fn the_flags_of_create_need_it() {
    let said = world(3).zk("check zk --replicas 5").await;
    insta::assert_snapshot!(said.stderr, @r"
    error: required flag --pre not set
    hint: see kubectl zk check --help
    ");
}

#[tokio::test(start_paused = true)]
async fn a_quota_with_room_for_two_servers() {
    for (key, hard, used) in [
        ("limits.memory", "3Gi", "1Mi"),
        ("requests.storage", "16Gi", "0"),
        ("pods", "7", "5"),
        (
            "standard.storageclass.storage.k8s.io/requests.storage",
            "16Gi",
            "0",
        ),
    ] {
        let world = world(3);
        let status = json!({"hard": {key: hard}, "used": {key: used}});
        let quota = json!({"metadata": {"name": "q"}, "spec": {}, "status": status});
        world
            .api
            .store(|store| store.put("resourcequotas", "default", quota));
        let why = format!("ResourceQuota q has room for 2 of 3: {key} is limited to {hard}");
        let said = world.zk("check zk --pre --exit-code").await;
        assert!(
            said.exit.code() == 3 && said.stdout.contains(&why),
            "{said}"
        );
        let said = world.zk("create zk --dry-run=server").await;
        assert!(said.failed().stderr.contains(&why), "{said}");
        world
            .zk("create zk --dry-run=server --replicas 2")
            .await
            .succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn scale_needs_quota_only_for_the_pods_and_claims_that_it_adds() {
    for (key, fits) in [("pods", false), ("persistentvolumeclaims", true)] {
        let world = crate::scale::ensemble(4, 0).await;
        // This retains the claim of server 4.
        world.zk("scale zk --replicas 3 --yes").await.succeeded();
        let status = json!({"hard": {key: "5"}, "used": {key: "4"}});
        let quota = json!({"metadata": {"name": "q"}, "spec": {}, "status": status});
        world
            .api
            .store(|store| store.put("resourcequotas", "default", quota));
        let line = "scale zk --replicas 5";
        if !fits {
            let said = crate::security::refusal(&world, line).await;
            assert!(
                said.contains("ResourceQuota q has room for 1 of 2"),
                "{said}"
            );
            let file = tempfile::NamedTempFile::new().unwrap();
            let exported = world.zk("export zk -o json").await.stdout;
            let mut larger: serde_json::Value = serde_json::from_str(&exported).unwrap();
            larger["spec"]["replicas"] = 5.into();
            std::fs::write(&file, larger.to_string()).unwrap();
            let apply = world
                .zk(&format!("apply -f {} --dry-run", file.path().display()))
                .await;
            assert!(apply.failed().stderr.contains("room for 1 of 2"), "{apply}");
            world.api.deny("list resourcequotas");
        }
        let scaled = world.zk(line).await;
        assert_eq!(
            scaled.succeeded().stderr.contains("list resourcequotas"),
            !fits,
            "{scaled}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_says_no_without_a_node_or_a_volume() {
    let world = world(2);
    for (flags, why) in [
        ("--memory 5Gi", "error: no node can run a server"),
        (
            "--anti-affinity required",
            "error: 3 servers must be kept apart",
        ),
        (
            "--storage-class fast --replicas 1",
            "error: there is no StorageClass fast",
        ),
    ] {
        let said = world
            .zk(&format!("create zk --dry-run=server {flags}"))
            .await;
        assert!(said.exit.code() == 1 && said.stderr.contains(why), "{said}");
    }
    let volume = json!({"metadata": {"name": "a"}, "spec": {"storageClassName": "fast"}, "status": {"phase": "Available"}});
    world
        .api
        .store(|store| store.put("persistentvolumes", "", volume));
    world
        .zk("create zk --dry-run=server --storage-class fast --replicas 1")
        .await
        .succeeded();
    assert!(world.api.was_dry(), "{}", world.api.changes());
}
