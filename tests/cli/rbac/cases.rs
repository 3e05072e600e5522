//! For each verb, scenarios that together use every permission that it declares.

use std::collections::BTreeSet;

use serde_json::Value;
use serde_json::json;

use crate::adopt::committed;
use crate::adopt::copying;
use crate::apply::apply;
use crate::clone::ready;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::controllers::PodOutcome;
use crate::fake::ensemble::Behaviour;
use crate::fake::members::Members;
use crate::fake::objects::Store;
use crate::fake::server::Server;

/// Needs both `get` and `create`, because it is opened over WebSocket.
pub(super) const FORWARD: &str = "pods/portforward";

/// A command and its initial state. `made` has the flags of a preceding `create`, if there is one.
pub(super) struct Case {
    made: Option<&'static str>,
    then: fn(&World),
    pub(super) line: &'static str,
}

const fn on(made: &'static str, line: &'static str) -> Case {
    after(made, |_| (), line)
}

const fn after(made: &'static str, then: fn(&World), line: &'static str) -> Case {
    Case {
        made: Some(made),
        then,
        line,
    }
}

const fn first(then: fn(&World), line: &'static str) -> Case {
    Case {
        made: None,
        ..after("", then, line)
    }
}

const ALL_OF_IT: &str = "--network-policy";

const CREATE: [Case; 6] = [
    on(ALL_OF_IT, "create zk --network-policy --force-conflicts"),
    first(|_| (), "create zk --network-policy"),
    on(ALL_OF_IT, "create zk --network-policy"),
    first(denied, "create zk --timeout 5s"),
    first(crashing, "create zk"),
    after("", unsealed, "create zk"),
];
const STATUS: [Case; 5] = [
    after("", with_user_and_schedule, "status zk"),
    on("", "status zk"),
    after("", looking, "status zk"),
    on("", "status"),
    after("", stuck, "status zk"),
];
const CHECK: [Case; 3] = [
    on("", "check zk"),
    after("", looking, "check zk"),
    after("", stuck, "check zk"),
];
const EXEC: [Case; 2] = [on("", "exec zk ruok"), on("", "exec other ruok")];
const PORT_FORWARD: [Case; 2] = [
    on("", "port-forward zk -q -- true"),
    on("", "port-forward other -q -- true"),
];
const ZNODE: [Case; 2] = [
    on("", "znode ls zk / --superuser"),
    on("", "znode ls other / --superuser"),
];
const SHELL: [Case; 2] = [
    on("", "shell zk --superuser"),
    on("", "shell other --superuser"),
];
const LOGS: [Case; 2] = [on("", "logs zk"), on("", "logs other")];
const TOP: [Case; 2] = [on("", "top zk"), on("", "top other")];
const MONITORING: [Case; 2] = [
    on("--metrics", "monitoring zk --for grafana"),
    on("--tls --metrics", "monitoring zk -o name"),
];
const HISTORY: [Case; 2] = [
    after("", |it| it.api.keep_history(), "history zk"),
    after("", |it| it.api.keep_history(), "history other"),
];
const REPORT: [Case; 1] = [on("", "report zk -o /dev/null")];
const EXPORT: [Case; 1] = [after("--sasl", with_user_and_schedule, "export zk")];
const BACKUP: [Case; 2] = [
    on("", "backup zk -o /dev/null"),
    on("", "backup other -o -"),
];
const SCALE: [Case; 6] = [
    on(ALL_OF_IT, "scale zk --replicas 5 --yes --force-conflicts"),
    on(ALL_OF_IT, "scale zk --replicas 5 --yes"),
    on("--replicas 5", "scale zk --replicas 3 --yes"),
    on("--replicas 5", "scale zk --replicas 3 --delete-data --yes"),
    after("", unsealed, "scale zk --replicas 5 --yes"),
    after("", denied, "scale zk --replicas 5 --yes --timeout 5s"),
];
const RESTART: [Case; 4] = [
    on("", "restart zk"),
    after("", unsealed, "restart zk"),
    after("", silent, "restart zk"),
    after("", denied, "restart zk --timeout 40s"),
];
const UPDATE: [Case; 18] = [
    on("", "update zk --label team=a"),
    on(ALL_OF_IT, "update zk --memory 2Gi --force-conflicts"),
    on("", "update zk"),
    after("", unsealed, "update zk"),
    on("--network-policy=false", "update zk --network-policy"),
    on(ALL_OF_IT, "update zk --network-policy=false"),
    on(ALL_OF_IT, "update zk --pod-annotation a/b=c"),
    on("", "update zk --storage 20Gi"),
    after("", without_set, "update zk --storage 30Gi"),
    after("", without_quorum_certificate, "update zk"),
    after("", without_service, "update zk"),
    after("", without_budget, "update zk"),
    on("", "update zk --disruption-budget=false"),
    after("", without_set, "update zk"),
    on("", "update zk --config maxClientCnxns=61"),
    on("", "update zk --memory 2Gi"),
    after("", silent, "update zk --memory 2Gi"),
    after("", denied, "update zk --memory 2Gi --timeout 40s"),
];
const DIFF: [Case; 1] = [on(ALL_OF_IT, "diff zk")];
const REPLACE: [Case; 3] = [
    on("", "replace zk --id 2 --yes"),
    after("", unsealed, "replace zk --id 2 --yes"),
    after("", denied, "replace zk --id 2 --yes --timeout 40s"),
];
const REPAIR: [Case; 1] = [after("", moved, "repair zk --addresses")];
const RESTORES: &str = "restore new --from tests/cli/restore/zk.tgz";
const RESTORE: [Case; 4] = [
    first(
        |_| (),
        "restore new --from tests/cli/restore/zk.tgz --default-settings",
    ),
    first(|_| (), RESTORES),
    first(half_restored, RESTORES),
    on(
        "",
        "restore zk --from tests/cli/restore/nodes.tgz --path /app",
    ),
];
const CLONE: [Case; 3] = [
    after(
        "",
        |it| clone_fails(it, denied),
        "clone zk new --timeout 20s",
    ),
    after("", |it| clone_fails(it, crashing), "clone zk new"),
    after(ALL_OF_IT, ready, "clone zk new"),
];
const DELETE: [Case; 3] = [
    on(ALL_OF_IT, "delete zk --yes"),
    on(ALL_OF_IT, "delete zk --yes --delete-data"),
    after("", unsealed, "delete zk --yes"),
];
const CONNECTION_STRING: [Case; 3] = [
    on("", "connection-string zk"),
    on("", "connection-string zk --servers --verify"),
    on("", "connection-string zk --chroot /app --create-chroot"),
];

const TLS: [Case; 3] = [
    on("--tls", "tls rotate zk"),
    after("--tls", stale_volumes, "tls rotate zk --timeout 3s"),
    after("--tls", without_certificate, "tls rotate zk"),
];

const USER: [Case; 6] = [
    after("--sasl", unsealed, "user create zk app"),
    after("", with_user, "user delete zk app --yes"),
    on("", "user passwd zk --superuser"),
    after("--sasl", with_old_config, "user create zk app"),
    after("", silent, "user passwd zk --superuser"),
    after("", denied, "user passwd zk --superuser --timeout 40s"),
];

const EVERYTHING: &str = "{networkPolicy: open, users: [{name: app}], monitoring: true, \
    backup: {schedule: '@weekly', to: pvc/backups, image: plugin}}";
/// A case in which a permission is required precedes those in which it is optional.
// Objects in memory are three days old, so a daily backup would be reported as late.
const APPLY: [Case; 8] = [
    first(with_claim_and_crds, EVERYTHING),
    after(
        "",
        |it| it.api.store(Store::add_storage_classes),
        "{storageClass: fast}",
    ),
    on(
        EVERYTHING,
        "{networkPolicy: false, disruptionBudget: false, config: {maxClientCnxns: 61}}",
    ),
    on("--replicas 5", "{}"),
    after("", without_set, "{memory: 2Gi}"),
    after("", silent, "{memory: 2Gi}"),
    first(denied, "{}"),
    first(crashing, "{}"),
];

const ADOPT: [Case; 2] = [
    after("", committed, "adopt old"),
    after("", copying, "adopt old --undo --yes"),
];

pub(super) fn cases(verb: &str) -> &'static [Case] {
    match verb {
        "apply" => &APPLY,
        "create" => &CREATE,
        "status" => &STATUS,
        "check" => &CHECK,
        "exec" => &EXEC,
        "port-forward" => &PORT_FORWARD,
        "znode" => &ZNODE,
        "shell" => &SHELL,
        "logs" => &LOGS,
        "top" => &TOP,
        "monitoring" => &MONITORING,
        "history" => &HISTORY,
        "report" => &REPORT,
        "export" => &EXPORT,
        "backup" => &BACKUP,
        "scale" => &SCALE,
        "restart" => &RESTART,
        "update" => &UPDATE,
        "diff" => &DIFF,
        "replace" => &REPLACE,
        "repair" => &REPAIR,
        "restore" => &RESTORE,
        "clone" => &CLONE,
        "adopt" => &ADOPT,
        "tls" => &TLS,
        "user" => &USER,
        "delete" => &DELETE,
        "connection-string" => &CONNECTION_STRING,
        _ => &[],
    }
}

/// Makes pod creation fail.
fn denied(world: &World) {
    decide(
        world,
        &PodOutcome::Denied("pods is forbidden: exceeded quota"),
    );
}

fn crashing(world: &World) {
    decide(world, &PodOutcome::Ended(78, "no membership"));
    world
        .api
        .store(|store| store.log = "there is no server to join\n");
}

fn decide(world: &World, fate: &PodOutcome) {
    world.api.store(|store| {
        for (name, id) in ["zk", "new"]
            .into_iter()
            .flat_map(|name| (1..=5).map(move |id| (name, id)))
        {
            let set = format!("{name}-server-{id}");
            store.controllers.set_outcome(&set, fate.clone());
        }
    });
}

/// Removes a server's pod and prevents its recreation.
fn stuck(world: &World) {
    denied(world);
    let pod = ["pods", "default", "zk-server-2-0"].map(str::to_owned);
    world.api.store(|store| store.remove_pod(&pod.into()));
}

fn unsealed(world: &World) {
    world.api.store(|store| {
        store.remove("configmaps", "zk-founded");
        for id in 1..=3 {
            let claim = format!("data-zk-server-{id}-0");
            store.change("persistentvolumeclaims", &claim, |claim| {
                let annotations = claim["metadata"]["annotations"].as_object_mut();
                annotations.unwrap().remove("kubectl-zk/founded");
            });
        }
    });
}

fn stale_volumes(world: &World) {
    world
        .servers
        .tls(|tls| tls.stale = Some((3, tls.secrets.clone())));
}

fn without_certificate(world: &World) {
    world
        .api
        .store(|store| store.remove("secrets", "zk-client-tls"));
}

fn with_old_config(world: &World) {
    let names = world.api.names();
    let current = names.iter().find(|it| it.contains("/zk-config-")).unwrap();
    let mut old = world
        .api
        .object("configmaps", current.trim_start_matches("configmaps/"))
        .unwrap();
    old["metadata"]["name"] = "zk-config-0123456789".into();
    world
        .api
        .store(|store| store.put("configmaps", "default", old));
}

fn with_user(world: &World) {
    let labels = world.api.object("secrets", "zk-identity").unwrap()["metadata"]["labels"].take();
    let secret = json!({"metadata": {"name": "zk-user-app", "labels": labels}});
    world
        .api
        .store(|store| store.put("secrets", "default", secret));
}

fn with_user_and_schedule(world: &World) {
    let mut map = world.api.object("configmaps", "zk").unwrap();
    let text = &mut map["data"]["ensemble.json"];
    *text = text
        .as_str()
        .unwrap()
        .replace(r#""kubectl-zk": 1"#, r#""app": 1, "kubectl-zk": 1"#)
        .into();
    let record = json!({"metadata": {"name": "zk-backup", "labels": map["metadata"]["labels"]}});
    world.api.store(|store| {
        store.put("configmaps", "default", map);
        store.put("configmaps", "default", record);
    });
}

fn looking(world: &World) {
    world.servers.set_behaviour(3, Behaviour::Electing(9));
}

fn silent(world: &World) {
    world.servers.set_behaviour(3, Behaviour::Refuses);
}

fn without_quorum_certificate(world: &World) {
    world
        .api
        .store(|store| store.remove("secrets", "zk-quorum-tls"));
}

fn without_service(world: &World) {
    world
        .api
        .store(|store| store.remove("services", "zk-client"));
}

fn without_budget(world: &World) {
    world
        .api
        .store(|store| store.remove("poddisruptionbudgets", "zk"));
}

/// Deletes a StatefulSet and leaves its pod.
fn without_set(world: &World) {
    world
        .api
        .store(|store| store.remove("statefulsets", "zk-server-3"));
}

/// An earlier run created the claim and was interrupted.
fn half_restored(world: &World) {
    let claim = json!({
        "apiVersion": "v1", "kind": "PersistentVolumeClaim",
        "metadata": {"name": "data-new-server-1-0", "annotations": {"kubectl-zk/restoring": "true"}},
    });
    let put = |store: &mut Store| store.put("persistentvolumeclaims", "default", claim);
    world.api.store(put);
}

fn moved(world: &World) {
    let moves = |service: &mut Value| service["spec"]["clusterIP"] = "10.96.9.9".into();
    world
        .api
        .store(|store| store.change("services", "zk-peer-3", moves));
}

impl Case {
    async fn world(&self) -> World {
        let world = World::default();
        let flags = self.made.unwrap_or_default();
        let voters = if flags.contains("--replicas 5") { 5 } else { 3 };
        world.servers.set_members(Members::new(voters, 0, 1));
        if flags.starts_with('{') {
            with_claim_and_crds(&world);
            run(&world, flags).await.succeeded();
        } else if self.made.is_some() {
            world.zk(&format!("create zk -q {flags}")).await.succeeded();
        }
        (self.then)(&world);
        world.api.reset();
        world.api.take_needed_permissions();
        world
    }

    /// Runs the case with all permissions. Returns the outcome and the permissions used.
    pub(super) async fn needed(&self) -> (Outcome, BTreeSet<String>) {
        let world = self.world().await;
        let asked = world.servers.queries().len();
        let outcome = run(&world, self.line).await;
        let mut needed = world.api.take_needed_permissions();
        if asked < world.servers.queries().len() {
            needed.extend(["get", "create"].map(|right| format!("{right} {FORWARD}")));
        }
        (outcome, needed)
    }

    pub(super) async fn without(&self, right: &str) -> Outcome {
        let world = self.world().await;
        if right.ends_with(FORWARD) {
            (1..=5).for_each(|id| world.servers.set_behaviour(id, Behaviour::Forbidden));
            let forbidden = |server: &mut Server| server.behaviour = Behaviour::Forbidden;
            world.servers.change("new-restore", forbidden);
        }
        world.api.deny(right);
        run(&world, self.line).await
    }
}

fn clone_fails(world: &World, how: fn(&World)) {
    ready(world);
    how(world);
}

fn with_claim_and_crds(world: &World) {
    let claim = json!({"metadata": {"name": "backups"}});
    world
        .api
        .store(|store| store.put("persistentvolumeclaims", "default", claim));
    world
        .api
        .store(|it| it.groups.push("monitoring.coreos.com"));
}

/// Runs a command line, or `apply` if the line is a `spec` in braces.
async fn run(world: &World, line: &str) -> Outcome {
    let flags = "--yes --delete-users --replace-disks --weaken-security --timeout 60s";
    match line.strip_prefix('{').and_then(|it| it.strip_suffix('}')) {
        Some(spec) => apply(world, spec, flags).await,
        None => world.zk(line).await,
    }
}
