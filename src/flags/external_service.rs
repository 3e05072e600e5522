//! Refuses a new LoadBalancer or NodePort client Service unless the flags name its clients, as
//! `--allow-from` does, and chooses the default of its `externalTrafficPolicy`.

use crate::ensemble::Ensemble;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::EXTERNAL_TRAFFIC_POLICY;
use crate::ensemble::settings::access::LOAD_BALANCER_SOURCE_RANGES;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::update::UpdateFlags;
use crate::text::ToText as _;
use crate::text::text;

/// What the flags say about external clients, beyond the settings that result from them.
#[derive(Clone, Copy)]
pub(crate) struct Stated {
    network_policy: bool,
    traffic_policy: bool,
}

impl Stated {
    pub(crate) fn by(flags: &UpdateFlags) -> Self {
        Self {
            network_policy: flags.has(NETWORK_POLICY),
            traffic_policy: flags.has(EXTERNAL_TRAFFIC_POLICY),
        }
    }

    /// Refuses a new external Service unless somebody has decided whom it is for. If that is a range
    /// of addresses, the Service keeps them, because a policy would otherwise see those of the nodes.
    /// That setting ends with the external address.
    pub(crate) fn complete(
        self,
        before: Option<&Ensemble>,
        desired: &mut Ensemble,
    ) -> Result<(), Error> {
        if !desired.is_external() {
            if !self.traffic_policy {
                desired.routing.external_traffic_policy = None;
            }
            return Ok(());
        }
        let existing = before.filter(|it| it.is_external());
        if existing.is_none() && !desired.names_clients() && !self.network_policy {
            return Err(unnamed_sources(desired.service.kind));
        }
        if !self.traffic_policy
            && desired.names_address_ranges()
            && existing.is_none_or(Ensemble::keeps_client_addresses)
        {
            desired.routing.external_traffic_policy = Some("Local".to_owned());
        }
        Ok(())
    }
}

fn unnamed_sources(kind: ServiceType) -> Error {
    let setting = match kind {
        ServiceType::LoadBalancer => text!("{} or {}", LOAD_BALANCER_SOURCE_RANGES, ALLOW_FROM),
        _ => ALLOW_FROM.to_text(),
    };
    let text = format!(
        "a {kind:?} Service can be reached from outside the cluster, and no \
         clients are named"
    );
    Error::new(Kind::Usage, text)
        .hint(text!("name their address ranges with {}", setting))
        .hint(text!(
            "{} replaces the default, so it must also name the namespaces \
             of the other clients",
            ALLOW_FROM
        ))
        .hint(text!(
            "or admit everyone with {}",
            NETWORK_POLICY.set("open")
        ))
}
