//! Runs the verbs under the Roles that `rbac` prints. Unlike in `cases.rs`, authorization also checks
//! resource names.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use http::Request;
use http::Response;
use kube::Client;
use kube::client::Body;
use kubectl_zk::testing::Cli;
use kubectl_zk::testing::Cluster;
use kubectl_zk::testing::Connected;
use kubectl_zk::testing::Dial;
use kubectl_zk::testing::Exit;
use kubectl_zk::testing::Stream;
use kubectl_zk::testing::Ui;
use kubectl_zk::testing::Unreachable;
use kubectl_zk::testing::Warnings;
use serde_json::Value;
use serde_json::json;
use tokio::time::Instant;
use tower::BoxError;

use crate::adopt::committed;
use crate::adopt::copying;
use crate::apply::document;
use crate::backup::disk_archives::files;
use crate::backup::disk_archives::packed;
use crate::clone::ready;
use crate::fake::World;
use crate::fake::api_request::ApiRequest;
use crate::fake::api_server::Api;
use crate::fake::ensemble::Behaviour;
use crate::fake::ensemble::FakeServers;
use crate::fake::faults::ApiFault;
use crate::fake::load::Load;
use crate::fake::members::Members;

/// The only warning about permissions that a verb may print: only the Role of `update` can create pods.
const WARNING: &str = "Warning: whether Kubernetes would accept the servers'";

/// The state in which a command starts.
#[derive(Clone, Copy, Debug)]
enum Start {
    Empty,
    Healthy,
    /// Healthy, and created with these flags.
    With(&'static str),
    /// Healthy, and then changed by an administrator's command.
    After(&'static str),
    /// An object was deleted.
    Without(&'static str, &'static str),
    ServiceMoved,
    ReadyToClone,
    NoQuorum,
    UnderLoad,
    AdoptionCopying,
    AdoptionCommitted,
}

const UNSEALED: Start = Start::Without("configmaps", "zk-founded");
const FIVE: Start = Start::After("scale zk --replicas 5");
const POLICY: Start = Start::After("update zk --network-policy");
const SECURED: Start = Start::With("--tls --sasl");

/// Commands that run under the Role of their verb.
const CASES: &[(Start, &str)] = &[
    (Start::Empty, "create zk --network-policy"),
    (Start::Empty, "create zk --dry-run=server"),
    (UNSEALED, "create zk"),
    (Start::After("delete zk"), "create zk"),
    (POLICY, "scale zk --replicas 5 --observers 1"),
    (UNSEALED, "scale zk --replicas 5 --force-conflicts"),
    (FIVE, "scale zk --replicas 3"),
    (FIVE, "scale zk --replicas 3 --delete-data"),
    (UNSEALED, "update zk --memory 2Gi --network-policy"),
    (POLICY, "update zk --network-policy=false --label team=a"),
    (POLICY, "update zk --undo"),
    (Start::Healthy, "update zk --storage 20Gi"),
    (Start::Healthy, "update zk --config maxClientCnxns=61"),
    (Start::Without("services", "zk-client"), "update zk"),
    (Start::Without("statefulsets", "zk-server-3"), "update zk"),
    (UNSEALED, "restart zk"),
    (UNSEALED, "replace zk --id 2"),
    (Start::ServiceMoved, "repair zk --addresses"),
    (Start::Empty, "restore zk --from tests/cli/restore/zk.tgz"),
    (
        Start::Healthy,
        "restore zk --from tests/cli/restore/nodes.tgz --path /app",
    ),
    (Start::ReadyToClone, "clone zk zk --to-namespace other"),
    (UNSEALED, "delete zk"),
    (POLICY, "delete zk --delete-data"),
    (Start::Healthy, "status"),
    (Start::Healthy, "status zk --exit-code"),
    (Start::NoQuorum, "status zk"),
    (Start::Healthy, "check zk"),
    (Start::Healthy, "logs zk"),
    (Start::Healthy, "connection-string zk --servers --verify"),
    (
        Start::Healthy,
        "connection-string zk --chroot /app --create-chroot",
    ),
    (Start::Healthy, "exec zk ruok"),
    (Start::Healthy, "report zk -o /dev/null"),
    (Start::Healthy, "backup zk -o -"),
    (POLICY, "diff zk"),
];

/// Commands with the arguments of `rbac` that `docs/permissions.md` names. `FOLDER/zk.yaml` describes a default ensemble.
/// The fake cluster cannot run the preflight of `adopt`, so those cases resume an adoption.
const CASES_WITH_ROLES: &[(&str, Start, &str)] = &[
    ("adopt", Start::AdoptionCommitted, "adopt old"),
    ("adopt", Start::AdoptionCopying, "adopt old --undo"),
    (
        "top",
        Start::UnderLoad,
        "top zk; top zk --by client; top zk --by path",
    ),
    (
        "monitoring",
        Start::With("--metrics"),
        "monitoring zk; monitoring zk --for grafana",
    ),
    (
        "monitoring tls.status",
        Start::With("--tls --metrics"),
        "monitoring zk",
    ),
    ("znode", Start::Healthy, "znode ls zk / --superuser"),
    ("znode", Start::Healthy, ZNODE_COMMANDS),
    ("znode.anonymous", Start::Healthy, ZNODE_COMMANDS),
    (
        "backup.diff",
        Start::After("backup zk -o FOLDER/zk.tgz"),
        "backup diff FOLDER/zk.tgz zk",
    ),
    ("tls.status", SECURED, "tls status zk"),
    (
        "tls",
        SECURED,
        "tls rotate zk; tls rotate zk --ca; tls rotate zk --drop-old-ca",
    ),
    (
        "tls",
        SECURED,
        "tls client zk app -o FOLDER; tls client zk app --secret",
    ),
    ("user", Start::Healthy, USER_COMMANDS),
    ("user tls", Start::With("--sasl"), USER_COMMANDS),
    ("update", Start::Healthy, "update zk --shutdown-delay 9s"),
    ("create tls", Start::Empty, "create zk --tls --sasl"),
    ("update tls", Start::Healthy, "update zk --tls=both --force"),
    ("scale tls", SECURED, "scale zk --replicas 5"),
    ("restart tls", SECURED, "restart zk"),
    ("replace tls", SECURED, "replace zk --id 2"),
    ("delete tls", SECURED, "delete zk --delete-data"),
    ("status tls.status", SECURED, "status zk --exit-code"),
    ("check tls.status", SECURED, "check zk"),
    ("exec tls.status", SECURED, "exec zk ruok"),
    ("top tls.status", SECURED, "top zk"),
    // The fake servers have no TLS on the port from which a backup copies.
    ("backup tls.status", Start::With("--sasl"), "backup zk -o -"),
    ("diff tls.status", SECURED, "diff zk"),
    ("znode tls.status", SECURED, "znode ls zk / --superuser"),
    (
        "apply",
        Start::Empty,
        "apply -f FOLDER/zk.yaml; apply -f FOLDER/zk.yaml --scheduled",
    ),
    (
        "apply",
        Start::With("--config maxClientCnxns=50"),
        "apply -f FOLDER/zk.yaml",
    ),
    (
        "apply.diff",
        Start::After("apply -f FOLDER/zk.yaml"),
        "diff -f FOLDER/zk.yaml",
    ),
    ("export", Start::Healthy, "export zk"),
];

const ZNODE_COMMANDS: &str = "znode create zk /new one; znode set zk /new two; znode get zk /new; \
    znode stat zk /new; znode cp zk -r zk:/new zk:/copy; znode tree zk /; znode du zk /; \
    znode rm zk /new -r";

const USER_COMMANDS: &str = "user create zk app --path /app; user list zk; user passwd zk app; \
    user passwd zk app --drop-old; user delete zk app; user passwd zk --superuser";

#[tokio::test(start_paused = true)]
async fn each_role_serves_its_verb() {
    let mut found = Vec::new();
    for &(start, line) in CASES {
        found.extend(failures(line.split(' ').next().unwrap(), start, line).await);
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[tokio::test(start_paused = true)]
async fn the_documented_roles_serve_their_commands() {
    let mut found = Vec::new();
    for &(verbs, start, lines) in CASES_WITH_ROLES {
        found.extend(failures(verbs, start, lines).await);
    }
    for (start, line) in [
        (Start::Healthy, "restore zk --from tests/cli/restore/zk.tgz"),
        (Start::NoQuorum, "repair zk --quorum"),
    ] {
        let line = format!("{line} --confirm zk --save-to FOLDER");
        found.extend(failures("create restore update delete", start, &line).await);
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[tokio::test(start_paused = true)]
async fn the_role_of_another_verb_or_ensemble_is_refused() {
    for (verbs, line) in [("status", "restart zk"), ("diff", "exec zk ruok")] {
        assert_eq!(
            failures(verbs, Start::Healthy, line).await.len(),
            2,
            "{line}"
        );
    }
    let found = failures("create", Start::Empty, "create other").await;
    assert!(
        matches!(&found[..], [one] if one.starts_with("rbac create --ensemble zk")),
        "{found:?}"
    );
}

/// Runs commands, separated by semicolons, under `rbac VERBS`, without and with
/// `--ensemble zk`. The Role of `adopt` cannot be restricted to an ensemble.
async fn failures(verbs: &str, start: Start, lines: &str) -> Vec<String> {
    let mut found = Vec::new();
    let restricted = (verbs != "adopt").then(|| format!("{verbs} --ensemble zk"));
    for key in [verbs.to_owned()].into_iter().chain(restricted) {
        let role = Role::printed(&key).await;
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("zk.yaml"), document("")).unwrap();
        let folder = folder.path().to_str().unwrap();
        let world = start.world(folder).await;
        for line in lines.replace("FOLDER", folder).split("; ") {
            if let Err(output) = role.run(&world, line).await {
                found.push(format!("rbac {key}: {start:?}: {line}:\n{output}"));
            }
        }
    }
    found
}

impl Start {
    async fn world(self, folder: &str) -> World {
        let world = World::default();
        world.servers.set_members(Members::new(3, 0, 1));
        let flags = if let Self::With(it) = self { it } else { "" };
        if !matches!(self, Self::Empty) {
            world.zk(&format!("create zk {flags}")).await.succeeded();
        }
        match self {
            Self::Empty | Self::Healthy | Self::With(_) => {}
            Self::After(line) => {
                let line = line.replace("FOLDER", folder);
                world.zk(&format!("{line} --yes")).await.succeeded();
            }
            Self::Without(resource, name) => world.api.store(|it| it.remove(resource, name)),
            Self::ServiceMoved => move_service(world.clone()),
            Self::ReadyToClone => ready(&world),
            Self::UnderLoad => add_load(&world),
            Self::AdoptionCopying => copying(&world),
            Self::AdoptionCommitted => committed(&world),
            Self::NoQuorum => {
                for id in 1..=3 {
                    let disk = packed(&files("version-2", 1, id.into()).await);
                    world.servers.helper_pod(|it| it.disks.insert(id, disk));
                    world
                        .servers
                        .set_behaviour(id, Behaviour::Electing(usize::MAX));
                }
            }
        }
        world
    }
}

fn add_load(world: &World) {
    for id in 1..=3 {
        world.servers.change(&format!("zk-server-{id}-0"), |it| {
            it.load = Some(Load {
                since: Instant::now(),
                factor: 1,
                has_prometheus: true,
                reset: None,
                connections: &[("10.1.0.1:4000", 1, 4)],
                watch_count: 1,
                znode: "app",
            });
        });
    }
}

/// The fake member list has fixed addresses, so the Service moves back once it is reconfigured.
fn move_service(World { api, servers, .. }: World) {
    let move_to = move |address: &str| {
        let change = |it: &mut Value| it["spec"]["clusterIP"] = address.into();
        api.store(|store| store.change("services", "zk-peer-3", change));
    };
    move_to("10.96.9.9");
    let version = servers.members(|it| it.version);
    tokio::spawn(async move {
        while servers.members(|it| it.version) == version {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        move_to("10.96.0.3");
    });
}

#[derive(Clone, Copy)]
struct Role(&'static [Value]);

impl Role {
    /// `rbac --ensemble` asks the administrator to add the Secrets of users and clients by name.
    async fn printed(arguments: &str) -> Self {
        let names = match arguments {
            "user --ensemble zk" | "user tls --ensemble zk" => r#""zk-identity","zk-user-app""#,
            "tls --ensemble zk" => r#""zk-identity","zk-tls-app""#,
            _ => r#""zk-identity""#,
        };
        let printed = World::default()
            .zk(&format!("rbac {arguments} -n default -o json"))
            .await;
        let text = printed
            .succeeded()
            .stdout
            .replace(r#""zk-identity""#, names);
        let printed: Value = text.parse().unwrap();
        let role = printed.pointer("/items/0").unwrap_or(&printed);
        Self(role["rules"].as_array().unwrap().clone().leak())
    }

    fn allows(self, permission: &str, name: &str) -> bool {
        let (verb, resource) = permission.split_once(' ').unwrap();
        let (resource, group) = resource.split_once('.').unwrap_or((resource, ""));
        let wanted = [
            ("verbs", verb),
            ("resources", resource),
            ("apiGroups", group),
            ("resourceNames", name),
        ];
        self.0.iter().any(|rule| {
            wanted.iter().all(|(key, item)| {
                rule[key]
                    .as_array()
                    .is_none_or(|all| all.contains(&json!(item)))
            })
        })
    }

    /// Fails if the command fails or reports a missing permission.
    async fn run(self, world: &World, line: &str) -> Result<(), String> {
        let cli = Cli::read(format!("kubectl-zk {line} --yes").split(' ')).unwrap();
        let (ui, capture) = Ui::capture_with(cli.ui_options());
        let exit = cli
            .run(&ui, async |it| Ok(self.cluster(world, it.namespace)))
            .await;
        let output = capture.stdout() + &capture.stderr();
        let mut missing = output.lines().filter(|line| line.contains("missing: "));
        if exit == Exit::Success && missing.all(|line| line.starts_with(WARNING)) {
            Ok(())
        } else {
            Err(output)
        }
    }

    fn cluster(self, world: &World, namespace: Option<String>) -> Cluster {
        let World { api, servers, .. } = world.clone();
        let namespace = namespace.unwrap_or("default".to_owned());
        let service = tower::service_fn(move |request| self.serve(api.clone(), request));
        let connected = Connected {
            client: Client::new(service, &namespace),
            namespace,
            context: "test".to_owned(),
            server: "https://api:6443".to_owned(),
            warnings: Warnings::default(),
        };
        Cluster::with_dialer(
            connected,
            Arc::new(move |_| -> Arc<dyn Dial> { Arc::new(PortForward(self, servers.clone())) }),
        )
    }

    /// Answers access reviews and forbidden requests, and passes the others to the API server.
    async fn serve(self, api: Api, request: Request<Body>) -> Result<Response<Body>, BoxError> {
        let (head, body) = request.into_parts();
        let body = body.collect_bytes().await?;
        let request = || Request::from_parts(head.clone(), Body::from(body.clone()));
        let parsed = ApiRequest::read(request()).await;
        let mut needed = Vec::new();
        api.store(|store| needed = store.needed(&parsed));
        let name = parsed
            .name
            .as_deref()
            .and_then(|it| it.split('/').next())
            .unwrap_or_default();
        let (code, answer) = match needed
            .iter()
            .find(|it| !self.allows(&it.permission(), name))
        {
            Some(denied) => ApiFault::Forbidden.answer(denied).unwrap(),
            None if parsed.resource == "selfsubjectaccessreviews" => {
                (201, self.review(parsed.body))
            }
            None => return api.serve(request()).await,
        };
        Ok(Response::builder()
            .status(code)
            .body(answer.to_string().into_bytes().into())?)
    }

    fn review(self, mut review: Value) -> Value {
        let [verb, resource, subresource, group, name] =
            ["verb", "resource", "subresource", "group", "name"].map(|key| {
                review["spec"]["resourceAttributes"][key]
                    .as_str()
                    .unwrap_or_default()
            });
        let resource = format!("{resource}/{subresource}");
        let permission = format!("{verb} {}.{group}", resource.trim_end_matches('/'));
        review["status"] = json!({"allowed": self.allows(permission.trim_end_matches('.'), name)});
        review
    }
}

/// Connects only to the pods that the Role allows.
struct PortForward(Role, FakeServers);

impl Dial for PortForward {
    fn dial<'a>(
        &'a self,
        pod: &'a str,
        ports: &'a [u16],
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>> {
        let Self(role, servers) = self;
        if role.allows("get pods/portforward", pod) && role.allows("create pods/portforward", pod) {
            return servers.dial(pod, ports, deadline);
        }
        Box::pin(async move {
            let forbidden = FakeServers::default();
            forbidden.change(pod, |it| it.behaviour = Behaviour::Forbidden);
            forbidden.dial(pod, ports, deadline).await
        })
    }

    fn dial_address<'a>(
        &'a self,
        host: &'a str,
        port: u16,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn Stream>, Unreachable>> {
        self.1.dial_address(host, port, deadline)
    }
}
