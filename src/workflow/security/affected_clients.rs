//! Lists the connected clients that an update would cut off, and refuses while there are any.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::net::Ipv4Addr;
use std::net::Ipv6Addr;
use std::time::Duration;

use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::formatting::count;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::TlsStage;
use crate::ensemble::observed::Probe;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::client_impact::ClientFacts;
use crate::plan::client_impact::Impact;
use crate::plan::client_impact::Restriction;
use crate::poll;

/// The sources of port-forwards, including the plugin's own. A service mesh has another loopback address.
const OWN_POD: [IpAddr; 2] = [
    IpAddr::V4(Ipv4Addr::LOCALHOST),
    IpAddr::V6(Ipv6Addr::LOCALHOST),
];

/// The time allowed for every server to list its clients.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(60);

/// Prints the affected clients, and fails if any would be cut off, unless `force` is set. Returns
/// whether the user must confirm, because the effect on some clients is unknown.
pub(crate) async fn check(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    force: bool,
) -> Result<bool, Error> {
    let current = &seen.ensemble().unwrap_or(desired).security;
    let restrictions = Restriction::added(current, &desired.security);
    if restrictions.is_empty() {
        return Ok(false);
    }
    let name = &seen.name;
    let affected = find_when_settled(context, seen, &restrictions, force).await?;
    for (Impact::CutOff(why) | Impact::Unknown(why), address) in &affected {
        let pod = context.cluster.pod_with_address(*address).await;
        let client = pod.map_or_else(
            || format!("client {address}"),
            |pod| format!("pod {pod} ({address})"),
        );
        context.ui.warning(&format!("{client} {why}"));
    }
    let cut_off = affected
        .iter()
        .filter(|(impact, _)| matches!(impact, Impact::CutOff(_)));
    let cut_off: BTreeSet<IpAddr> = cut_off.map(|(_, address)| *address).collect();
    if force || cut_off.is_empty() {
        return Ok(!force && !affected.is_empty());
    }
    let mut error = Error::new(
        Kind::Refused,
        format!(
            "cannot update ensemble {name}: {} would be cut off",
            count(cut_off.len(), "client")
        ),
    );
    let first_step = |restriction: &Restriction| match restriction {
        Restriction::NoPlaintext | Restriction::Require(AuthScheme::X509)
            if !current.tls.is_on() =>
        {
            Some("--tls=both")
        }
        Restriction::NoTls if current.tls == TlsStage::Only => Some("--tls=both"),
        Restriction::Require(AuthScheme::Sasl) if !current.has_sasl() => Some("--sasl"),
        _ => None,
    };
    let flags: BTreeSet<&str> = restrictions.iter().filter_map(first_step).collect();
    if !flags.is_empty() {
        let command = format!(
            "kubectl zk update {name} {}",
            Vec::from_iter(flags).join(" ")
        );
        error = error.hint(format!(
            "first serve both kinds of clients: {}",
            context.in_namespace(&command)
        ));
    }
    Err(error.hint(
        "reconfigure those clients and run the same command again, or add --force to cut them off",
    ))
}

/// Retries while servers start or elect a leader, as they do right after an interrupted update.
async fn find_when_settled(
    context: &Context<'_>,
    seen: &Observed,
    restrictions: &[Restriction],
    force: bool,
) -> Result<BTreeSet<(Impact, IpAddr)>, Error> {
    let first = match find(context, seen, restrictions, force).await {
        Err(error) => error,
        found => return found,
    };
    context
        .ui
        .status("waiting until every server lists its clients");
    let retried = poll::until(SETTLE_TIMEOUT, || async {
        let seen = Box::pin(require_managed(context, &seen.name, "update")).await?;
        Ok::<_, Error>(find(context, &seen, restrictions, force).await.ok())
    });
    retried.await.map_err(|error| {
        if error.kind == Kind::Deadline {
            first
        } else {
            error
        }
    })
}

async fn find(
    context: &Context<'_>,
    seen: &Observed,
    restrictions: &[Restriction],
    force: bool,
) -> Result<BTreeSet<(Impact, IpAddr)>, Error> {
    let mut affected: BTreeSet<(Impact, IpAddr)> = BTreeSet::new();
    let may_serve = seen
        .members
        .values()
        .filter(|it| matches!(it.probe, Probe::Answered(_)) || it.probe.is_inconclusive());
    for (id, pod) in may_serve.filter_map(|it| Some((it.id, it.pod.as_ref()?))) {
        let connections = match context.cluster.client_connections(pod).await {
            Ok(connections) => connections,
            Err(_) if force => continue,
            Err(why) => {
                let error = Error::new(
                    Kind::Refused,
                    format!("cannot tell which clients of server {id} would be cut off"),
                );
                return Err(error
                    .caused_by(why)
                    .hint("run the same command again when it answers, or add --force"));
            }
        };
        let logins = if restrictions.iter().any(|it| it.depends_on_sasl()) {
            context.cluster.sasl_sessions(pod).await
        } else {
            None
        };
        let logins = logins.or((!pod.security.has_sasl).then(BTreeSet::new));
        for connection in connections
            .iter()
            .filter(|it| !OWN_POD.contains(&it.address))
        {
            let client = ClientFacts {
                uses_tls_port: connection.uses_tls_port,
                has_sasl_login: logins.as_ref().map(|it| it.contains(&connection.session)),
            };
            affected.extend(
                restrictions
                    .iter()
                    .filter_map(|it| Some((it.impact(client)?, connection.address))),
            );
        }
    }
    Ok(affected)
}
