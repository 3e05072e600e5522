//! The names of the settings that decide who reaches the servers, and the rule that refuses
//! routing settings, such as `--node-port`, unless the client Service is exposed.

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::notation::Name;
use crate::text::Text;
use crate::text::text;

pub(crate) const TLS: Name = Name::with_equals("tls");
pub(crate) const TLS_SECRET: Name = Name::of("tls-secret");
pub(crate) const TLS_NAMES: Name = Name::plural("tls-name");
pub(crate) const SASL: Name = Name::with_equals("sasl");
pub(crate) const REQUIRE_AUTH: Name = Name::of("require-auth");
pub(crate) const SERVICE_TYPE: Name = Name::of("service-type");
pub(crate) const LOAD_BALANCER_SOURCE_RANGES: Name = Name::plural("load-balancer-source-range");
pub(crate) const NODE_PORTS: Name = Name::plural("node-port");
pub(crate) const EXTERNAL_TRAFFIC_POLICY: Name = Name::of("external-traffic-policy");
pub(crate) const NETWORK_POLICY: Name = Name::with_equals("network-policy");
pub(crate) const ALLOW_FROM: Name = Name::of("allow-from");
pub(crate) const METRICS: Name = Name::with_equals("metrics");

/// Refuses the fields that Kubernetes allows only on an exposed Service.
pub(crate) fn check_routing(ensemble: &Ensemble) -> Result<(), Text> {
    let routing = &ensemble.routing;
    let stated = [
        (!routing.node_ports.is_empty()).then_some(NODE_PORTS),
        routing
            .external_traffic_policy
            .as_ref()
            .map(|_| EXTERNAL_TRAFFIC_POLICY),
    ];
    let names: Vec<Name> = stated.into_iter().flatten().collect();
    if names.is_empty() || ensemble.service.kind != ServiceType::ClusterIp {
        return Ok(());
    }
    let removal = Text::flags_or_file("reset that with --unset", "remove that");
    Err(text!(
        "a ClusterIP Service cannot have {}: {}, or use {}",
        Text::join(&names, " or "),
        removal,
        SERVICE_TYPE.set("NodePort")
    ))
}
