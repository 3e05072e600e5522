//! `rbac`: the printed roles and bindings, and that it sends no request.

mod cases;
mod missing_permissions;
mod printed_roles;
mod subjects;
mod table;

use clap::CommandFactory as _;
use kubectl_zk::testing::ALL;
use kubectl_zk::testing::Cli;

use crate::fake::World;
use crate::subprocess::run;

/// Without any kubeconfig.
#[test]
fn for_all_verbs() {
    // Collapse each list to one line.
    let said = run(&["rbac"]).replace("\n  - ", " - ");
    insta::assert_snapshot!(said, @r#"
    exit 0
    --- stdout
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: kubectl-zk
      namespace: default
      annotations:
        kubernetes.io/description: Leaves out adopt, apply, diff -f, znode history, backup --before, backup --schedule and restore --discard.
    rules:
    - apiGroups: - ""
      resources: - configmaps - persistentvolumeclaims - pods - services
      verbs: - get - list - create - patch - delete
    - apiGroups: - ""
      resources: - events
      verbs: - list - create
    - apiGroups: - ""
      resources: - limitranges - resourcequotas
      verbs: - list
    - apiGroups: - ""
      resources: - pods/eviction
      verbs: - create
    - apiGroups: - ""
      resources: - pods/log
      verbs: - get
    - apiGroups: - ""
      resources: - pods/portforward
      verbs: - get - create
    - apiGroups: - ""
      resources: - secrets
      verbs: - get - create - patch - delete
    - apiGroups: - apps
      resources: - controllerrevisions
      verbs: - get
    - apiGroups: - apps
      resources: - statefulsets
      verbs: - get - list - create - patch - delete
    - apiGroups: - batch
      resources: - cronjobs
      verbs: - get
    - apiGroups: - networking.k8s.io
      resources: - networkpolicies
      verbs: - get - list - create - patch - delete
    - apiGroups: - policy
      resources: - poddisruptionbudgets
      verbs: - get - list - create - patch - delete
    --- stderr
    hint: this Role leaves out adopt, apply, diff -f, znode history, backup --before, backup --schedule and restore --discard
    hint: this grants nothing yet: --for user|group|serviceaccount NAME also prints the binding
    "#);
}

#[test]
fn for_a_group() {
    insta::assert_snapshot!(run(&["rbac", "exec", "--for", "group", "devs", "-n", "team"]), @r#"
    exit 0
    --- stdout
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: kubectl-zk-exec
      namespace: team
    rules:
    - apiGroups:
      - ""
      resources:
      - pods
      - services
      verbs:
      - list
    - apiGroups:
      - ""
      resources:
      - pods/portforward
      verbs:
      - get
      - create
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata:
      name: kubectl-zk-exec:group:devs
      namespace: team
    roleRef:
      apiGroup: rbac.authorization.k8s.io
      kind: Role
      name: kubectl-zk-exec
    subjects:
    - apiGroup: rbac.authorization.k8s.io
      kind: Group
      name: devs
    --- stderr
    "#);
}

#[test]
fn for_a_serviceaccount_everywhere() {
    let flags = ["-A", "--for", "serviceaccount", "ci:build", "-o", "json"];
    insta::assert_snapshot!(run(&[&["rbac", "exec"], &flags[..]].concat()), @r#"
    exit 0
    --- stdout
    {
        "apiVersion": "v1",
        "kind": "List",
        "items": [
            {
                "apiVersion": "rbac.authorization.k8s.io/v1",
                "kind": "ClusterRole",
                "metadata": {
                    "name": "kubectl-zk-exec"
                },
                "rules": [
                    {
                        "apiGroups": [
                            ""
                        ],
                        "resources": [
                            "pods",
                            "services"
                        ],
                        "verbs": [
                            "list"
                        ]
                    },
                    {
                        "apiGroups": [
                            ""
                        ],
                        "resources": [
                            "pods/portforward"
                        ],
                        "verbs": [
                            "get",
                            "create"
                        ]
                    }
                ]
            },
            {
                "apiVersion": "rbac.authorization.k8s.io/v1",
                "kind": "ClusterRoleBinding",
                "metadata": {
                    "name": "kubectl-zk-exec:serviceaccount:ci:build"
                },
                "roleRef": {
                    "apiGroup": "rbac.authorization.k8s.io",
                    "kind": "ClusterRole",
                    "name": "kubectl-zk-exec"
                },
                "subjects": [
                    {
                        "kind": "ServiceAccount",
                        "name": "build",
                        "namespace": "ci"
                    }
                ]
            }
        ]
    }
    --- stderr
    "#);
}

#[tokio::test]
async fn nothing_is_asked_of_the_cluster() {
    let world = World::default();
    world.zk("rbac -n team --for user jane").await.succeeded();
    assert_eq!(world.api.count(), 0);
}

/// A new verb must be added to the permission table.
#[test]
fn every_verb_is_in_the_table() {
    for verb in Cli::command().get_subcommands() {
        let name = verb.get_name();
        assert!(
            ALL.iter().copied().any(|known| known.name == name),
            "no VERB in src/verbs says what {name} needs"
        );
    }
}
