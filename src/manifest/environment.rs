//! Builds the environment variables of the server container, which the start script and
//! `zkServer.sh` read. They pass on the heap size, the JVM flags and the TLS and SASL settings.
//! The user's JVM flags come after the `-Xmx` of `ZK_SERVER_HEAP`, and so override it.
//!
//! The scripts also read variables that are never set here. Some replace a path: `ZK_DATA`,
//! `ZK_BASE` and its fallback `ZK_DEFAULTS`, `ZK_SEAL`, `ZK_SECRETS`, `ZK_TERMINATION_LOG`,
//! `ZK_RESOLV_CONF` and `ZK_CGROUP`. Others are seconds to wait for the disk's lock
//! (`ZK_LOCK_WAIT`), a DNS response (`ZK_DNS_WAIT`) and a Service (`ZK_SERVICE_WAIT`), or seconds
//! between reads of the active member list (`ZK_KEEP`, on the port `ZK_KEEP_PORT`), checks for
//! changed Secrets (`ZK_RELOAD`) and retries of an untested or rejected key store (`ZK_RETEST`).

use k8s_openapi::api::core::v1::EnvVar;
use k8s_openapi::api::core::v1::EnvVarSource;
use k8s_openapi::api::core::v1::ObjectFieldSelector;
use k8s_openapi::api::core::v1::SecretKeySelector;

use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::manifest::env_escape::escape_expansion;
use crate::manifest::identity_secret;
use crate::manifest::peer_address_config_map;

// The plugin reads these back from a pod, to learn how to connect to its server.
pub(crate) const NAME_VARIABLE: &str = "ZK_ENSEMBLE_NAME";
pub(crate) const TLS_VARIABLE: &str = "ZK_TLS";
pub(crate) const QUORUM_TLS_VARIABLE: &str = "ZK_QUORUM_TLS";
pub(crate) const SASL_VARIABLE: &str = "ZK_SASL_USERS";
pub(crate) const REQUIRE_AUTH_VARIABLE: &str = "ZK_REQUIRE_AUTH";
/// Tells a pod whose script tests its Secrets from the pods of earlier releases.
pub(crate) const TEST_SECRETS_VARIABLE: &str = "ZK_TEST_SECRETS";

/// Marks a pod whose line in the member list has no client address. Its `zoo.cfg` has `clientPort`.
pub(crate) const STATIC_PORT_VARIABLE: &str = "ZK_STATIC_CLIENT_PORT";

/// Tells ZooKeeper's scripts where the start script writes `zoo.cfg`.
pub(crate) const CONFIG_DIRECTORY_VARIABLE: &str = "ZOOCFGDIR";

/// Passes the identity's copy of the seal to the start script.
pub(crate) const SEAL_VARIABLE: &str = "ZK_FOUNDED";

/// Builds a server's environment. `founders` are the ids in the bootstrap member list.
pub(crate) fn build(ensemble: &Ensemble, id: ServerId, founders: &[ServerId]) -> Vec<EnvVar> {
    let ids: Vec<String> = founders.iter().map(ToString::to_string).collect();
    let mut variables = vec![
        variable("ZK_SERVER_ID", id.to_string()),
        variable("ZK_SERVERS", ids.join(" ")),
        variable(NAME_VARIABLE, ensemble.name.to_string()),
        namespace(),
        variable(
            "ZK_ADDRESSES",
            format!("/addresses/{}", peer_address_config_map::ADDRESSES),
        ),
        secret(ensemble, "ZK_ENSEMBLE", identity_secret::ENSEMBLE, None),
        secret(ensemble, "ZK_SUPER_DIGEST", identity_secret::DIGEST, None),
        variable("ZK_SERVER_HEAP", ensemble.heap_mebibytes().to_string()),
        variable("JMXDISABLE", "true".to_owned()),
        variable("ZOO_LOG_DIR", "/logs".to_owned()),
    ];
    if ensemble.has_safeguards() {
        variables.push(variable(STATIC_PORT_VARIABLE, "true".to_owned()));
    }
    let security = &ensemble.security;
    if security.needs_secrets() {
        variables.push(variable(TEST_SECRETS_VARIABLE, "true".to_owned()));
    }
    let (tls, quorum_tls) = security.stage().words();
    variables.extend(quorum_tls.map(|it| variable(QUORUM_TLS_VARIABLE, it.as_str().to_owned())));
    if security.tls.is_on() {
        variables.push(variable(TLS_VARIABLE, tls.to_owned()));
        let external = security.tls_secret.clone();
        variables.extend(external.map(|it| variable("ZK_TLS_SECRET", it)));
    }
    if security.has_sasl() {
        let users = security
            .sasl_users
            .iter()
            .map(|(user, revision)| format!("{user}={revision}"));
        variables.push(variable(
            SASL_VARIABLE,
            users.collect::<Vec<String>>().join(" "),
        ));
    }
    variables.extend(
        security
            .require_auth
            .map(|it| variable(REQUIRE_AUTH_VARIABLE, it.as_str().to_owned())),
    );
    if let Some(seconds) = ensemble.shutdown_delay_seconds {
        variables.push(variable("ZK_LINGER", seconds.to_string()));
    }
    if !ensemble.jvm_flags.is_empty() {
        variables.push(variable(
            "SERVER_JVMFLAGS",
            escape_expansion(&ensemble.jvm_flags),
        ));
    }
    if let Some(level) = ensemble.log_level.as_deref() {
        variables.push(variable("ZK_LOG_LEVEL", level.to_uppercase()));
        // Only the `logback.xml` of 0.1.1 reads this. Its servers would restart if it were removed.
        if security.has_sasl() && level != "debug" {
            variables.push(variable("ZK_LOGIN_LOG_LEVEL", "INFO".to_owned()));
        }
    }
    if ensemble
        .kept_config()
        .is_none_or(|it| !it.without_config_directory.contains(&id))
    {
        variables.push(variable(CONFIG_DIRECTORY_VARIABLE, "/data/conf".to_owned()));
    }
    if ensemble
        .kept_config()
        .is_none_or(|it| !it.without_seal_variable.contains(&id))
    {
        let key = identity_secret::FOUNDED;
        variables.push(secret(ensemble, SEAL_VARIABLE, key, Some(true)));
    }
    variables
}

pub(crate) fn variable(name: &str, value: String) -> EnvVar {
    EnvVar {
        name: name.to_owned(),
        value: Some(value),
        value_from: None,
    }
}

fn namespace() -> EnvVar {
    let source = ObjectFieldSelector {
        // Spell out the API server's default. The selector is atomic, and would otherwise differ
        // from one written by `kubectl apply`.
        api_version: Some("v1".to_owned()),
        field_path: "metadata.namespace".to_owned(),
    };
    EnvVar {
        name: "ZK_NAMESPACE".to_owned(),
        value: None,
        value_from: Some(EnvVarSource {
            field_ref: Some(source),
            ..EnvVarSource::default()
        }),
    }
}

fn secret(ensemble: &Ensemble, name: &str, key: &str, optional: Option<bool>) -> EnvVar {
    let source = SecretKeySelector {
        name: ensemble.name.identity(),
        key: key.to_owned(),
        optional,
    };
    let source = EnvVarSource {
        secret_key_ref: Some(source),
        ..EnvVarSource::default()
    };
    EnvVar {
        name: name.to_owned(),
        value: None,
        value_from: Some(source),
    }
}
