//! Generates `docs/rbac.md` from the permission table, and fails if the page is stale.

use std::fmt::Write as _;

use kubectl_zk::testing::ALL;
use kubectl_zk::testing::IfDenied;
use kubectl_zk::testing::Need;

use crate::generated_pages::assert_generated;

const HEAD: &str = "\
# Rights

<!-- Written from the rights of each verb in src/verbs by `make docs`: change them there. -->

`kubectl zk` acts with the rights of the user who runs it, and needs none outside the ensemble's namespace. An administrator can grant the rights of chosen verbs, or those of everything except `adopt`, `apply`, `diff -f`, `znode history`, `backup --before`, `backup --schedule` and `restore --discard`:

    kubectl zk rbac --for user jane -n team | kubectl apply -f -
    kubectl zk rbac status exec --for group devs -n team | kubectl apply -f -
    kubectl zk rbac create delete --for serviceaccount ci:build -n team | kubectl apply -f -

The command needs no cluster. The Role is named after its verbs, and the binding after the Role and the subject, so granting rights to one subject takes nothing from another. To revoke the rights, delete the binding: `kubectl delete rolebinding kubectl-zk:user:jane -n team`.

A verb fails without a right that is *needed*, and its error prints the command that grants it. Without any other right, it shows less and names that right. The verbs also use these rights if you have them, although their Roles do not grant them:

- `create --dry-run=server` and `check --pre` use `create` on `pods` and `persistentvolumeclaims`, and `list` on `limitranges`, `resourcequotas`, `storageclasses`, `persistentvolumes` and `nodes`.
- `status` and `check` use `get nodes` and `list networkpolicies`. They also read nodes and volumes during an incident, and `check` does so for [disks on one node](findings.md#disks-on-one-node).
- `delete pods` retries a failed pod at once, and `watch pods` shortens waits.
- `get secrets` and `list secrets` check that the identity exists, normally from its metadata alone. `get secrets` also reads the certificate of a third-party ensemble that accepts only TLS.
";

const NOTES: &str = "
## Notes

- `pods/portforward` needs both `get` and `create`: the API server requires `get` when a WebSocket is opened, and `create` as well from Kubernetes 1.35 on. With `pods/exec`, `check` can run `df` ([when](findings.md#filling-volume)).
- Whoever has `pods/portforward` is a client of ZooKeeper, and may read and write what the znodes' ACLs allow. That right also reaches any port of every other pod in the namespace, unless `rbac --ensemble NAME` restricts it to the servers of one ensemble that `create` made. Whoever may create pods or StatefulSets, as `create`, `scale` and `update` must, can mount any disk and Secret of the namespace, so give ensembles of different owners their own namespaces.
- `patch` on `pods` is optional for `restart`, `update`, `replace`, `scale` and `user`: they [remove one label from a terminating pod](internals/design.md#connections-to-a-stopping-server). It is optional for `tls` too, which annotates pods so that the kubelet updates their Secrets at once. RBAC cannot restrict a patch to labels, so this right also allows changing the image of any pod in the namespace. `rbac --ensemble NAME` restricts it to the pods of one ensemble.
- `adopt` is not in the Role for all verbs, because it needs `pods/exec` and `list` on `secrets`. Grant `kubectl zk rbac adopt` for the migration, and revoke it afterwards. `--ensemble` cannot restrict that Role, because `adopt` changes the objects of two ensembles.
- `apply` is not in the Role for all verbs either, because a backup schedule makes it write Roles and CronJobs. `kubectl zk rbac apply.diff` prints the Role for `diff -f`, which writes no object but reads Secrets.
- `backup --schedule` writes a CronJob and a Role, which only the Role of `apply` allows. `restore --discard` needs `get` and `create` on `pods/exec`.
- `znode history` and `backup --before` read the servers' files, and need `get` and `create` on `pods/exec`, which also opens the Secrets that those pods mount. `kubectl zk rbac znode.history` or `backup.before` prints a Role that allows both commands; add `--ensemble NAME` to restrict it to that ensemble's pods. To record the users, and for `--encrypt-to`, add `tls.status`. With `--from`, the Role of `backup` is enough.
- With `patch` on the Secret `NAME-identity`, a verb that seals the ensemble also writes the [seal's second copy](internals/design.md#the-seal-configmap-zk-founded). The Role of `create` lacks that right, so add `tls` to it.
- No other verb needs to list Secrets, because a user who may list them can read all of them.
- With TLS or SASL, add `tls` to a Role for verbs that change the ensemble, and `tls.status` to one for verbs that read it: `kubectl zk rbac status check tls.status`. Both can read the private keys.
- `znode` needs `get` on `secrets` only to log in. `kubectl zk rbac znode.anonymous` prints a Role without it, which can still change every znode whose ACL is open.
- The same Roles read [ensembles that other tools made](existing-ensembles.md).
- `restore` in place and `repair --quorum` need the rights of `create`, `restore`, `update` and `delete` together.
- `update --replace-disks` needs the rights of `update`, `replace` and `restore` together. With `list` on `storageclasses` and `persistentvolumes`, it recognizes a class without a provisioner. With `get` and `patch` on `persistentvolumes`, it has the volume of its trial deleted even if the class retains volumes.
- With `create` on `pods`, which their Roles do not grant, `restart`, `replace` and `user` [try the new pod](internals/safety.md#admission-of-new-pods) as `update` does.
- The [checks before a server stops](pod-template.md#checks-before-a-server-stops) use `get` on the Secrets and ConfigMaps that the pod template names. To tell whether a pod fits a node, they use the cluster-wide rights `list nodes` and `get persistentvolumes`, which no Role grants.
- Without `list` on `persistentvolumes`, which no Role grants, `create` warns that it skips the check of [retained volumes](recovery.md#the-volumes-were-retained).
- `create --discard-data` deletes, so it also needs the rights of `delete`.
- Tab completion silently omits the names that you may not list. It needs `list pods` for ensembles and servers.
- With `list` on `pods` in all namespaces, `top --by client` also names the clients in other namespaces. With `list` on `prometheuses.monitoring.coreos.com` in all namespaces, `monitoring` says whether a Prometheus selects its objects. No printed Role grants the latter.
- `status -A` lists in all namespaces: `kubectl zk rbac status -A` prints a ClusterRole and a ClusterRoleBinding.
- Kubernetes' own ClusterRole `view` does not include `pods/portforward`: with it, `status` shows what Kubernetes reports, and `-` for what only the servers know.
";

#[test]
fn the_page_is_as_the_table() {
    assert_generated("docs/rbac.md", &page());
}

fn page() -> String {
    let mut page = HEAD.to_owned();
    for verb in ALL.iter().copied().filter(|verb| !verb.needs.is_empty()) {
        let head = "| right | on | needed | what for |\n| --- | --- | --- | --- |";
        let _ = write!(page, "\n## {}\n\n{head}\n", verb.name);
        for need in verb.needs {
            page += &line(need);
        }
    }
    let without: Vec<&str> = ALL
        .iter()
        .filter(|verb| verb.needs.is_empty())
        .map(|verb| verb.name)
        .collect();
    let _ = write!(page, "\nNo right at all: {}.\n", without.join(", "));
    page + NOTES
}

fn line(need: &Need) -> String {
    let Need {
        resource,
        right,
        without,
        why,
    } = need;
    let needed = match without {
        IfDenied::Fails => "yes",
        IfDenied::Less => "no",
    };
    format!("| {right} | {resource} | {needed} | {why} |\n")
}
