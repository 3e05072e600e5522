//! Reads what a pod or a pod template passes to a managed server: its ConfigMap, JVM flags, heap,
//! log level and security settings.

use k8s_openapi::api::core::v1::PodSpec;
use serde_json::json;

use crate::ensemble::intent::jvm_flags::is_for_java;
use crate::ensemble::log_lines::Level;
use crate::ensemble::observed::launch::Launch;
use crate::manifest::environment::CONFIG_DIRECTORY_VARIABLE;
use crate::manifest::environment::SEAL_VARIABLE;
use crate::observation::object_facts::container_ports_and_failures::server;
use crate::observation::object_facts::server_detection;

pub(crate) fn launch(spec: &PodSpec) -> Option<Launch> {
    let container = server(spec)?;
    let value = |name: &str| {
        let variable = container.env.iter().flatten().rfind(|it| it.name == name);
        variable
            .and_then(|it| it.value.as_deref())
            .unwrap_or_default()
    };
    let volume = |name| spec.volumes.iter().flatten().find(|it| it.name == name);
    let variables = container
        .env
        .iter()
        .flatten()
        .filter(|it| it.value_from.is_some() && is_for_java(&it.name));
    let sources = container.env_from.iter().flatten().map(|it| json!(it));
    let references = variables.map(|it| json!(it)).chain(sources);
    Some(Launch {
        references: references.map(|it| it.to_string()).collect(),
        config_map: volume("config")?.config_map.as_ref()?.name.clone(),
        jvm_flags: value("SERVER_JVMFLAGS").replace("$$", "$"),
        other_flags: [
            ["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"],
            ["JVMFLAGS", "_JAVA_OPTIONS"],
        ]
        .map(|names| names.map(value).join(" ")),
        has_config_directory: !value(CONFIG_DIRECTORY_VARIABLE).is_empty(),
        has_seal_variable: container
            .env
            .iter()
            .flatten()
            .any(|it| it.name == SEAL_VARIABLE),
        log_level: match value("ZK_LOG_LEVEL") {
            "ERROR" => Level::Error,
            "WARN" => Level::Warn,
            _ => Level::Info,
        },
        heap_mebibytes: value("ZK_SERVER_HEAP").parse().ok(),
        tls_secret: volume("kubectl-zk-external")
            .and_then(|it| it.secret.as_ref()?.secret_name.clone()),
        security: server_detection::security(container),
    })
}
