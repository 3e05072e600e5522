//! Recognises a ZooKeeper server and its ports from a container's command, environment and probes.
//! Ports in a pod spec are optional, so a server may declare none.
//! It lists the known start commands, variables and AdminServer port names. It also reads a managed
//! server's security settings from its environment.

use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::Probe;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::JAAS_FLAG;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::intent::tls_stage::TlsStage;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::ensemble::security::SERVER_LINE_CLIENT_PREFIX;
use crate::manifest::environment::NAME_VARIABLE;
use crate::manifest::environment::QUORUM_TLS_VARIABLE;
use crate::manifest::environment::REQUIRE_AUTH_VARIABLE;
use crate::manifest::environment::SASL_VARIABLE;
use crate::manifest::environment::STATIC_PORT_VARIABLE;
use crate::manifest::environment::TEST_SECRETS_VARIABLE;
use crate::manifest::environment::TLS_VARIABLE;

/// Commands that start a server: ZooKeeper's, Kafka's, Pulsar's, and that of Kubernetes' tutorial.
const START_COMMANDS: [&str; 6] = [
    "zkServer.sh start",
    "QuorumPeerMain",
    "ZooKeeperServerMain",
    "zookeeper-server-start",
    "pulsar zookeeper",
    "start-zookeeper",
];

/// Variables that give a server its id or its peers, in the official image, bitnami's and Confluent's.
const VARIABLES: [&str; 5] = [
    "ZOO_MY_ID",
    "ZOO_SERVER_ID",
    "ZOO_SERVERS",
    "ZOOKEEPER_SERVER_ID",
    "ZOOKEEPER_SERVERS",
];

/// The text that precedes a port in a setting or variable, normalised as in `numbers_after`. A
/// `server.N` line ends with `;PORT`.
const CLIENT_KEYS: [&str; 5] = [
    "clientport",
    "zooport",
    "zooportnumber",
    ";0000:",
    SERVER_LINE_CLIENT_PREFIX,
];
const ADMIN_KEYS: [&str; 2] = ["adminserverport", "adminserverportnumber"];

/// The hosts that precede a port in a probe's command.
const LOOPBACK: [&str; 2] = ["localhost", "127001"];

/// The names that charts and operators give the AdminServer port.
const ADMIN_NAMES: [&str; 5] = [
    "admin",
    "admin-server",
    "adminserver",
    "http-admin",
    "admin-http",
];

/// The URL path of the AdminServer's commands (`admin.commandURL`).
const COMMANDS: &str = "/commands";

/// Whether the container runs a server, rather than a client or tool from the same image.
pub(crate) fn starts_server(container: &Container) -> bool {
    let command = command(container);
    let image = container.image.as_deref().unwrap_or_default();
    let repository = image.rsplit('/').next().unwrap_or_default();
    let repository = repository.split([':', '@']).next().unwrap_or_default();
    let mut variables = container.env.iter().flatten();
    let is_configured = variables.any(|it| VARIABLES.contains(&it.name.as_str()));
    START_COMMANDS.iter().any(|it| command.contains(it))
        || repository.ends_with("zookeeper") && (command.is_empty() || is_configured)
}

/// Returns the possible client ports found in the container's settings and probes.
pub(crate) fn client_ports(container: &Container) -> Vec<u16> {
    let mut ports = numbers_after(&settings(container), &CLIENT_KEYS);
    for probe in probes(container) {
        let socket = probe.tcp_socket.as_ref();
        ports.extend(socket.and_then(|it| number(container, &it.port)));
        ports.extend(numbers_after(&probe_command(probe), &LOOPBACK));
    }
    let admin = admin_port(container);
    ports.retain(|port| Some(*port) != admin);
    ports
}

/// Returns the AdminServer port from the container's settings, a probe, or a declared port's name.
pub(crate) fn admin_port(container: &Container) -> Option<u16> {
    let probed = |probe: &Probe| {
        let Some(get) = &probe.http_get else {
            let command = probe_command(probe);
            let (before, _) = command.split_once(COMMANDS)?;
            return before.rsplit_once(':')?.1.parse().ok();
        };
        let is_command = get.path.as_ref()?.starts_with(COMMANDS);
        number(container, &get.port).filter(|_| is_command)
    };
    let named = |name: &&str| number(container, &IntOrString::String((*name).to_owned()));
    admin_port_in(&settings(container))
        .or_else(|| probes(container).find_map(probed))
        .or_else(|| ADMIN_NAMES.iter().find_map(named))
}

/// The last `admin.serverPort` that a file, a script or a variable sets.
pub(crate) fn admin_port_in(text: &str) -> Option<u16> {
    numbers_after(text, &ADMIN_KEYS).pop()
}

/// Reads the security settings of a managed server from its environment.
pub(crate) fn security(container: &Container) -> ServerSecurity {
    let value = |name: &str| {
        container
            .env
            .iter()
            .flatten()
            .find(|it| it.name == name)?
            .value
            .as_deref()
    };
    let Some(ensemble) = value(NAME_VARIABLE).and_then(|it| it.parse().ok()) else {
        return ServerSecurity::default();
    };
    let quorum = QuorumTls::ALL
        .into_iter()
        .find(|it| value(QUORUM_TLS_VARIABLE) == Some(it.as_str()));
    let stage =
        TlsStage::from_words(value(TLS_VARIABLE).unwrap_or("off"), quorum).unwrap_or_default();
    ServerSecurity {
        ensemble: Some(ensemble),
        tls: stage.clients,
        quorum_tls: stage.quorum,
        has_static_port: value(STATIC_PORT_VARIABLE).is_some(),
        tests_secrets: value(TEST_SECRETS_VARIABLE).is_some(),
        sasl_users: value(SASL_VARIABLE)
            .unwrap_or_default()
            .split(' ')
            .filter_map(|it| it.split_once('='))
            .filter_map(|(user, revision)| Some((user.to_owned(), revision.parse().ok()?)))
            .collect(),
        has_sasl: value(SASL_VARIABLE).is_some(),
        has_own_jaas: value("SERVER_JVMFLAGS").is_some_and(|it| it.contains(JAAS_FLAG)),
        require_auth: AuthScheme::ALL
            .into_iter()
            .find(|it| value(REQUIRE_AUTH_VARIABLE) == Some(it.as_str())),
    }
}

fn command(container: &Container) -> String {
    let words = container.command.iter().chain(&container.args).flatten();
    words.map(String::as_str).collect::<Vec<_>>().join(" ")
}

/// Returns the environment variables followed by the command, one per line.
fn settings(container: &Container) -> String {
    let variables = container.env.iter().flatten();
    let lines = variables.filter_map(|it| Some(format!("{}={}", it.name, it.value.as_ref()?)));
    let lines: Vec<String> = lines.chain([command(container)]).collect();
    lines.join("\n")
}

fn probes(container: &Container) -> impl Iterator<Item = &Probe> {
    let probes = container.readiness_probe.iter();
    probes
        .chain(&container.liveness_probe)
        .chain(&container.startup_probe)
}

fn probe_command(probe: &Probe) -> String {
    let command = probe.exec.as_ref().and_then(|it| it.command.as_ref());
    command.map(|words| words.join(" ")).unwrap_or_default()
}

fn number(container: &Container, port: &IntOrString) -> Option<u16> {
    let number = match port {
        IntOrString::Int(number) => *number,
        IntOrString::String(name) => {
            let mut ports = container.ports.iter().flatten();
            let port = ports.find(|it| it.name.as_ref() == Some(name))?;
            port.container_port
        }
    };
    u16::try_from(number).ok()
}

/// The port numbers that follow these keys. Case, `_`, `-` and `.` are ignored, so `clientPort`, `--client_port` and
/// `ZOOKEEPER_CLIENT_PORT` are one key. Comment lines are skipped.
fn numbers_after(text: &str, keys: &[&str]) -> Vec<u16> {
    let lines = text.lines().filter(|it| !it.trim_start().starts_with('#'));
    let text = lines.collect::<Vec<_>>().join("\n").to_lowercase();
    let text = text.replace(['_', '-', '.'], "");
    let number = |rest: &str| {
        let rest = rest.trim_start_matches(['=', ':', ' ', '"', '\'', '/']);
        let digits = rest.split(|c: char| !c.is_ascii_digit()).next()?;
        digits.parse::<u16>().ok().filter(|port| *port != 0)
    };
    let rests = keys.iter().flat_map(|key| text.split(*key).skip(1));
    rests.filter_map(number).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;
    use serde_json::json;

    fn container(mut fields: Value) -> Container {
        fields["name"] = "c".into();
        serde_json::from_value(fields).unwrap()
    }

    fn variable(name: &str, value: &str) -> Value {
        json!({"env": [{"name": name, "value": value}]})
    }

    fn probe(script: &str) -> Value {
        json!({"livenessProbe": {"exec": {"command": ["sh", "-c", script]}}})
    }

    #[test]
    fn servers_and_what_only_has_their_image() {
        let id = json!([{"name": "ZOO_MY_ID", "value": "1"}]);
        for (fields, starts) in [
            (json!({"image": "zookeeper:3.9.5"}), true),
            (json!({"image": "r:5000/cp-zookeeper@sha256:0"}), true),
            (
                json!({"image": "zookeeper", "args": ["x"], "env": id}),
                true,
            ),
            (json!({"args": ["bin/pulsar", "zookeeper"]}), true),
            (json!({"image": "zookeeper", "args": ["zkCli.sh"]}), false),
            (json!({"image": "pravega/zookeeper-operator"}), false),
            (json!({"image": "zookeeper/tools", "env": id}), false),
            (json!({"command": ["zkServer.sh", "status"]}), false),
        ] {
            assert_eq!(
                starts_server(&container(fields.clone())),
                starts,
                "{fields}"
            );
        }
    }

    #[test]
    fn client_ports_are_detected() {
        for fields in [
            variable("ZOOKEEPER_CLIENT_PORT", "4711"),
            variable("ZOO_PORT_NUMBER", "4711"),
            variable("ZOO_SERVERS", "server.1=a:2888:3888;4711"),
            variable("ZOO_SERVERS", "server.1=a:1:2:participant;0.0.0.0:4711"),
            json!({"args": ["--client_port=4711", "--server_port=2888"]}),
            json!({"readinessProbe": {"tcpSocket": {"port": 4711}}}),
            probe("echo ruok | nc -q 1 127.0.0.1 4711"),
            probe("exec 3<>/dev/tcp/localhost/4711"),
        ] {
            assert_eq!(client_ports(&container(fields.clone())), [4711], "{fields}");
        }
        for fields in [
            variable("ZOO_PORT", "$(OTHER)"),
            variable("ZOO_PORT", "99999"),
            probe("curl localhost:9990/commands/ruok"),
        ] {
            assert!(
                client_ports(&container(fields.clone())).is_empty(),
                "{fields}"
            );
        }
    }

    #[test]
    fn admin_ports_are_detected() {
        let get = |path| json!({"startupProbe": {"httpGet": {"path": path, "port": 9990}}});
        for fields in [
            variable("JVMFLAGS", "-Xmx1g -Dzookeeper.admin.serverPort=9990"),
            variable("ZOO_ADMIN_SERVER_PORT_NUMBER", "9990"),
            json!({"command": ["printf '%s\\n' clientPort=2181 admin.serverPort=9990"]}),
            json!({"ports": [{"name": "http-admin", "containerPort": 9990}]}),
            get("/commands/ruok"),
            probe("curl http://localhost:9990/commands/ruok"),
        ] {
            assert_eq!(
                admin_port(&container(fields.clone())),
                Some(9990),
                "{fields}"
            );
        }
        assert_eq!(admin_port(&container(get("/metrics"))), None);
        assert_eq!(admin_port_in("# admin.serverPort=1\nx=2"), None);
    }
}
