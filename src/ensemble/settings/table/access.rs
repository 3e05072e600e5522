//! The settings that decide who reaches the servers: TLS, logins, the Service and the NetworkPolicy.
//! Each entry defines a flag, such as `--sasl` or `--metrics`, with its help text and its parser.

use std::collections::BTreeSet;
use std::num::NonZeroU16;

use serde_json::json;

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::network_policy::ALL_NAMESPACES;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::network_policy::parse_cidr;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::notation::Name;
use crate::ensemble::security::CLIENT;
use crate::ensemble::security::TLS_CLIENT;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::EXTERNAL_TRAFFIC_POLICY;
use crate::ensemble::settings::access::LOAD_BALANCER_SOURCE_RANGES;
use crate::ensemble::settings::access::METRICS;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::ensemble::settings::access::NODE_PORTS;
use crate::ensemble::settings::access::REQUIRE_AUTH;
use crate::ensemble::settings::access::SASL;
use crate::ensemble::settings::access::SERVICE_TYPE;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::settings::access::TLS_NAMES;
use crate::ensemble::settings::access::TLS_SECRET;
use crate::ensemble::settings::definition::Effect;
use crate::ensemble::settings::definition::Effect::Disrupts;
use crate::ensemble::settings::definition::Effect::WeakensSecurity;
use crate::ensemble::settings::definition::Effect::WidensAccess;
use crate::ensemble::settings::definition::Flag;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::NETWORK;
use crate::ensemble::settings::definition::Reset;
use crate::ensemble::settings::definition::SECURITY;
use crate::ensemble::settings::definition::Secrecy;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::definition::loses;
use crate::ensemble::settings::parser::BOOLEAN;
use crate::ensemble::settings::parser::Choice;
use crate::ensemble::settings::parser::Dependent;
use crate::ensemble::settings::parser::Edits;
use crate::ensemble::settings::parser::List;
use crate::ensemble::settings::parser::One;
use crate::ensemble::settings::values;
use crate::text::Text;
use crate::text::text;

pub(super) const SETTINGS: &[Setting] = &[
    Setting {
        name: TLS,
        kind: Kind::Text,
        flag: Flag::new(
            SECURITY,
            "MODE",
            "Serve clients over TLS: both (the default without a value) also serves plaintext \
             clients, and only does not",
        )
        .alone_means("both"),
        parser: &Choice(
            &[
                ("both", "", ClientTls::Both),
                ("only", "", ClientTls::Only),
                ("off", "", ClientTls::Off),
            ],
            |it, mode| it.security = it.security.with_client_tls(mode),
        ),
        default: Some("off"),
        value: |it| json!(it.security.stage().words().0),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |old, new| match (old.security.at_goal().tls, new.security.tls) {
            (old, new) if old <= new => Disrupts,
            (_, new) if new.is_on() => WeakensSecurity("opens the plaintext port"),
            _ => WeakensSecurity("turns TLS off"),
        },
        controls: &[],
    },
    Setting {
        name: TLS_SECRET,
        kind: Kind::Text,
        flag: Flag::new(
            SECURITY,
            "NAME",
            "TLS Secret with the certificate for the client port, such as one of cert-manager",
        ),
        parser: &One(values::object_name, |it, name| {
            it.security.tls_secret = Some(name);
        }),
        default: None,
        value: |it| json!(it.security.tls_secret),
        reset: Reset::To("The plugin's certificate", |it| {
            it.security.tls_secret = None;
        }),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: TLS_NAMES,
        kind: Kind::List,
        flag: Flag::new(
            SECURITY,
            "HOST",
            "Additional DNS name or IP address for the certificate of the client port",
        ),
        parser: &List(values::certificate_name, |it, all| {
            it.security.tls_names = all.into_iter().collect();
        }),
        default: None,
        value: |it| json!(it.security.tls_names),
        reset: Reset::To("None", |it| it.security.tls_names.clear()),
        secrecy: Secrecy::Public,
        effect: |old, new| Disrupts.when(loses(&old.security.tls_names, &new.security.tls_names)),
        controls: &[],
    },
    Setting {
        name: SASL,
        kind: Kind::Boolean,
        flag: Flag::new(
            SECURITY,
            "BOOL",
            "Let the ensemble's users log in with SASL DIGEST-MD5",
        )
        .alone_means("true"),
        parser: &Choice(BOOLEAN, |it, is_on| it.security.set_sasl(is_on)),
        default: None,
        value: |it| json!(it.security.has_sasl()),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |old, new| match (old.security.has_sasl(), new.security.has_sasl()) {
            (true, false) => WeakensSecurity("turns SASL off"),
            _ => Disrupts,
        },
        controls: &[],
    },
    Setting {
        name: REQUIRE_AUTH,
        kind: Kind::Text,
        flag: Flag::new(
            SECURITY,
            "SCHEME",
            "Close the sessions of clients that do not authenticate this way; sasl turns SASL \
             on, unless you have your own JAAS file",
        ),
        parser: &Choice(
            &[
                ("sasl", "", Some(AuthScheme::Sasl)),
                ("x509", "", Some(AuthScheme::X509)),
                ("none", "", None),
            ],
            |it, scheme| it.security.require_auth = scheme,
        ),
        default: Some("none"),
        value: |it| json!(it.security.require_auth.map_or("none", AuthScheme::as_str)),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |old, new| match (old.security.require_auth, new.security.require_auth) {
            (Some(_), None) => WeakensSecurity("admits clients without a login"),
            _ => Disrupts,
        },
        controls: &[],
    },
    Setting {
        name: SERVICE_TYPE,
        kind: Kind::Text,
        flag: Flag::new(NETWORK, "TYPE", "Type of the client Service"),
        parser: &Choice(
            &[
                (
                    "ClusterIP",
                    "Only inside the cluster",
                    ServiceType::ClusterIp,
                ),
                ("NodePort", "A port on every node", ServiceType::NodePort),
                (
                    "LoadBalancer",
                    "An address outside the cluster",
                    ServiceType::LoadBalancer,
                ),
            ],
            |it, kind| it.service.kind = kind,
        ),
        default: Some("internal to the cluster"),
        value: |it| json!(it.service.kind),
        reset: Reset::To("Only inside the cluster", |it| {
            it.service.kind = ServiceType::default();
        }),
        secrecy: Secrecy::Public,
        effect: |_, new| match new.service.kind {
            ServiceType::ClusterIp => Disrupts,
            _ => WidensAccess,
        },
        controls: &[],
    },
    Setting {
        name: Name::plural("service-annotation"),
        kind: Kind::Map,
        flag: Flag::new(
            NETWORK,
            "KEY=VALUE",
            "Annotation of the client Service, KEY=VALUE",
        ),
        parser: &Edits(values::key_value, |it| &mut it.service.annotations),
        default: None,
        value: |it| json!(it.service.annotations),
        reset: Reset::To("None", |it| it.service.annotations.clear()),
        secrecy: Secrecy::Confidential("/service/annotations"),
        // Annotations decide whether a load balancer is internal.
        effect: |old, new| {
            let loses_one = loses(&old.service.annotations, &new.service.annotations);
            let effect = if loses_one { WidensAccess } else { Disrupts };
            effect.when(new.service.kind == ServiceType::LoadBalancer)
        },
        controls: &[],
    },
    Setting {
        name: LOAD_BALANCER_SOURCE_RANGES,
        kind: Kind::List,
        flag: Flag::new(
            NETWORK,
            "CIDR",
            "Source range that may connect to the load balancer",
        ),
        parser: &List(values::cidr, |it, all| it.service.source_ranges = all),
        default: None,
        value: |it| json!(it.service.source_ranges),
        reset: Reset::To("None", |it| it.service.source_ranges.clear()),
        secrecy: Secrecy::Public,
        effect: |old, new| {
            let ranges = |it: &Ensemble| {
                it.service
                    .source_ranges
                    .iter()
                    .cloned()
                    .map(ClientSource::Cidr)
                    .collect::<Vec<_>>()
            };
            compare_sources(&ranges(old), &ranges(new), WidensAccess)
                .when(new.service.kind == ServiceType::LoadBalancer)
        },
        controls: &[],
    },
    Setting {
        name: NODE_PORTS,
        kind: Kind::Map,
        flag: Flag::new(
            NETWORK,
            "NAME=PORT",
            "Fixed node port for the port client or client-tls",
        ),
        parser: &Dependent(node_port, set_node_ports),
        default: None,
        value: |it| {
            let ports = it.routing.node_ports.iter();
            ports.map(|(name, port)| (name, port.to_string())).collect()
        },
        reset: Reset::To("Kubernetes' choice", |it| {
            it.routing.node_ports.clear();
        }),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: EXTERNAL_TRAFFIC_POLICY,
        kind: Kind::Text,
        flag: Flag::new(
            NETWORK,
            "POLICY",
            "Cluster, or Local to keep external clients' addresses",
        ),
        parser: &One(
            |text| values::one_of(&["Cluster", "Local"], text),
            |it, policy| {
                it.routing.external_traffic_policy = Some(policy).filter(|it| it != "Cluster");
            },
        ),
        default: Some("Local if address ranges are named, or else Cluster"),
        value: |it| json!(it.routing.external_traffic_policy),
        reset: Reset::To("Cluster", |it| {
            it.routing.external_traffic_policy = None;
        }),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: Name::of("ip-family-policy"),
        kind: Kind::Text,
        flag: Flag::new(
            NETWORK,
            "POLICY",
            "SingleStack, PreferDualStack or RequireDualStack, for the client Service",
        ),
        parser: &One(
            |text| {
                values::one_of(
                    &["SingleStack", "PreferDualStack", "RequireDualStack"],
                    text,
                )
            },
            |it, policy| it.routing.ip_family_policy = Some(policy),
        ),
        default: None,
        value: |it| json!(it.routing.ip_family_policy),
        reset: Reset::To("The Service keeps its families", |it| {
            it.routing.ip_family_policy = None;
        }),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: NETWORK_POLICY,
        kind: Kind::Text,
        flag: Flag::new(
            NETWORK,
            "MODE",
            "Who may connect; only members reach the peer and election ports. namespace admits \
             the clients of this namespace, open admits all, isolated leaves them to other \
             policies, auto chooses, and true admits all but only to the client and metrics \
             ports",
        )
        .alone_means("true"),
        parser: &Choice(
            &[
                // The mode is detected in the cluster.
                ("auto", "", None),
                ("namespace", "", Some((true, Some(PolicyMode::Namespace)))),
                ("open", "", Some((true, Some(PolicyMode::Open)))),
                ("isolated", "", Some((true, Some(PolicyMode::Isolated)))),
                ("true", "", Some((true, None))),
                ("false", "", Some((false, None))),
            ],
            |it, choice| {
                if let Some(choice) = choice {
                    (it.network_policy, it.network_policy_mode) = choice;
                }
            },
        ),
        default: Some("auto"),
        value: |it| match it.network_policy_mode {
            Some(mode) if it.network_policy => json!(mode),
            _ => json!(it.network_policy.to_string()),
        },
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |old, new| {
            let is_isolated = |it: &Ensemble| {
                it.network_policy && it.network_policy_mode == Some(PolicyMode::Isolated)
            };
            match (is_isolated(old), is_isolated(new)) {
                _ if !new.network_policy => {
                    WeakensSecurity("removes the NetworkPolicy").when(old.network_policy)
                }
                (true, false) => WeakensSecurity("opens the isolated NetworkPolicy"),
                _ if old.admitted_clients().is_some()
                    && old.allow_from.is_empty()
                    && new.admitted_clients().is_none() =>
                {
                    WeakensSecurity("admits the clients of every namespace")
                }
                (before, after) => Disrupts.when(
                    before != after
                        || old.named_or_default_clients() != new.named_or_default_clients()
                            && old.allow_from == new.allow_from,
                ),
            }
        },
        controls: &[],
    },
    Setting {
        name: ALLOW_FROM,
        kind: Kind::List,
        flag: Flag::new(
            NETWORK,
            "SOURCE",
            "Admit only these clients: NAMESPACE, KEY=VALUE for pods in this namespace, \
             NAMESPACE:KEY=VALUE (* for any namespace), or a CIDR",
        ),
        parser: &List(values::client_source, |it, all| {
            (it.allow_from, it.network_policy) = (all, true);
        }),
        default: None,
        value: |it| it.allow_from.iter().map(ToString::to_string).collect(),
        reset: Reset::To("None", |it| it.allow_from.clear()),
        secrecy: Secrecy::Public,
        effect: |old, new| {
            let wider = WeakensSecurity("widens allowFrom").when(old.network_policy);
            compare_sources(
                &old.named_or_default_clients(),
                &new.named_or_default_clients(),
                wider,
            )
            .when(new.network_policy)
        },
        controls: &[],
    },
    Setting {
        name: METRICS,
        kind: Kind::Boolean,
        flag: Flag::new(
            NETWORK,
            "BOOL",
            "Serve Prometheus metrics, which slows writes down",
        )
        .alone_means("true"),
        parser: &Choice(BOOLEAN, Ensemble::set_metrics),
        default: Some("false"),
        value: |it| json!(!it.metrics_disabled),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
];

/// Parses `NAME=PORT`, or `NAME-` for no port.
fn node_port(text: &str) -> Result<(String, Option<NonZeroU16>), Text> {
    let names = [CLIENT.0, TLS_CLIENT.0];
    match (text.split_once('='), text.strip_suffix('-')) {
        (Some((name, "")), _) | (None, Some(name)) if names.contains(&name) => {
            Ok((name.to_owned(), None))
        }
        (Some((name, port)), _) if names.contains(&name) => match port.parse() {
            Ok(port) => Ok((name.to_owned(), Some(port))),
            Err(_) => Err("expected a port, usually from 30000 to 32767".into()),
        },
        _ => Err(text!(
            "name the port {}, as in {}",
            names.join(" or "),
            NODE_PORTS.set_entry(CLIENT.0, 30181)
        )),
    }
}

fn set_node_ports(
    ensemble: &mut Ensemble,
    edits: Vec<(String, Option<NonZeroU16>)>,
) -> Result<(), Text> {
    let ports = &mut ensemble.routing.node_ports;
    for (name, port) in edits {
        match port {
            Some(port) => ports.insert(name, port),
            None => ports.remove(&name),
        };
    }
    if ports.values().collect::<BTreeSet<_>>().len() < ports.len() {
        return Err(text!("{}: the two ports must differ", NODE_PORTS));
    }
    Ok(())
}

/// Returns `wider` if `new` admits a client that `old` does not. An empty list admits every client.
fn compare_sources(old: &[ClientSource], new: &[ClientSource], wider: Effect) -> Effect {
    let includes = |wide: &[ClientSource], narrow: &[ClientSource]| {
        let is_covered = |source| wide.iter().any(|it| covers(it, source));
        wide.is_empty() || !narrow.is_empty() && narrow.iter().all(is_covered)
    };
    if includes(old, new) {
        Disrupts.when(!includes(new, old))
    } else {
        wider
    }
}

/// Whether `wide` admits every client that `narrow` does.
fn covers(wide: &ClientSource, narrow: &ClientSource) -> bool {
    match (wide, narrow) {
        (
            ClientSource::Pods { namespace, labels },
            ClientSource::Pods {
                namespace: other,
                labels: more,
            },
        ) => {
            (namespace == other || namespace.as_deref() == Some(ALL_NAMESPACES))
                && labels
                    .iter()
                    .all(|(key, value)| more.get(key) == Some(value))
        }
        (ClientSource::Cidr(wide), ClientSource::Cidr(narrow)) => {
            wide == narrow
                || parse_cidr(wide)
                    .zip(parse_cidr(narrow))
                    .is_some_and(|(wide, narrow)| wide.contains(&narrow))
        }
        _ => false,
    }
}

/// Returns the entries of `allowFrom` that admit more clients than before.
pub(crate) fn added_sources(old: &Ensemble, new: &Ensemble) -> impl Iterator<Item = String> {
    new.allow_from
        .iter()
        .filter(|source| !old.allow_from.iter().any(|it| covers(it, source)))
        .map(ToString::to_string)
}
