//! The output of `create --dry-run`, applied with each of kubectl's methods. Only the real API
//! server tracks field managers.

use std::fs;

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;

/// The ensemble's objects that are not of this team. Certificate Secrets keep their labels.
fn without(namespace: &Namespace, name: &str, team: &str) -> String {
    let labels = format!("app.kubernetes.io/instance={name},team!={team}");
    namespace
        .kubectl(&[
            "get",
            "sts,svc,pdb,cm,secret,pvc",
            "-l",
            &labels,
            "-o",
            "name",
        ])
        .ok()
        .split_inclusive('\n')
        .filter(|it| !it.contains("-quorum-"))
        .collect()
}

#[live_test(tier = full, area = rolling, minutes = 1)]
fn objects_applied_by_kubectl_update_without_force() {
    let namespace = Namespace::new("pipelines");
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path().to_str().unwrap();
    let file = format!("{folder}/zk.yaml");
    fs::write(
        format!("{folder}/kustomization.yaml"),
        "resources: [zk.yaml]",
    )
    .unwrap();
    for (name, apply) in [
        ("client", &["apply", "-k", folder][..]),
        ("server", &["apply", "--server-side", "-f", &file]),
    ] {
        let flags = [
            "--replicas",
            "1",
            "--pod-label",
            "team=a",
            "--label",
            "team=b",
            "--dry-run",
            "-o",
            "yaml",
        ];
        fs::write(&file, namespace.zk(&create(name, &flags)).ok()).unwrap();
        namespace.kubectl(apply).ok();
        namespace.zk(&["create", name]).ok();
        assert_eq!(without(&namespace, name, "b"), "");
        let other = [
            "--pod-label",
            "team-",
            "--label",
            "team=c",
            "--config",
            "snapCount=90000",
            "--yes",
        ];
        namespace.zk(&[&["update", name][..], &other].concat()).ok();
        assert_eq!(without(&namespace, name, "c"), "");
        let pod = format!("{name}-server-1-0");
        assert_eq!(namespace.field("pod", &pod, ".metadata.labels.team"), "");
        namespace
            .zk(&["scale", name, "--replicas", "2", "--yes"])
            .ok();
        assert_eq!(without(&namespace, name, "c"), "");
    }
    namespace
        .kubectl(&["set", "env", "statefulset/server-server-1", "THEIRS=1"])
        .ok();
    namespace
        .zk(&["update", "server", "--label", "team=d"])
        .exits_with(1)
        .stderr_contains("would lose what others set");
}
