//! Lists the clients of the servers that a transition makes stricter.
//! It has the timeout for that list, and tells whether clients would still trust a new certificate.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;

use crate::cluster::observe::connected_clients::ListingError;
use crate::cluster::observe::connected_clients::certificate_logins;
use crate::cluster::observe::connected_clients::client_connections;
use crate::cluster::observe::connected_clients::sasl_sessions;
use crate::cluster::observe::logs::log_beginning;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::allowance::seconds;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::log_lines;
use crate::ensemble::log_lines::LogLine;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::plan::client_impact::ClientFacts;
use crate::plan::client_impact::OWN_POD;
use crate::plan::client_impact::Restriction;
use crate::plan::client_impact::without_certificate;
use crate::plan::guard::Client;
use crate::plan::guard::Transition;
use crate::poll;
use crate::text::Text;
use crate::text::text;
use crate::workflow::guard::verdict::Route;

/// The time allowed for every server to list its clients.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(60);

/// Retries while servers start or elect a leader, as they do right after an interrupted update.
/// With `--force`, a server that does not answer is left out. `of_all` also lists the clients of
/// the servers that demand nothing new, if they answer.
pub(super) async fn list(
    context: &Context<'_>,
    seen: &Observed,
    transition: &Transition,
    route: Route,
    of_all: bool,
) -> Result<Vec<Client>, Error> {
    let first = match list_once(context, seen, transition, route, of_all).await {
        Err(error) => error,
        found => return found,
    };
    context
        .ui
        .status("waiting until every server lists its clients");
    let timeout = SETTLE_TIMEOUT + seconds(seen.allowance().full_sync);
    // Not `until`: the user cannot be prompted once signal handlers are installed.
    let retried = poll::within(timeout, || async {
        let seen = Box::pin(require_managed(context, &seen.name, "update")).await?;
        Ok::<_, Error>(
            list_once(context, &seen, transition, route, of_all)
                .await
                .ok(),
        )
    });
    retried.await.map_err(|error| match error.kind {
        Kind::Deadline => first,
        _ => error,
    })
}

async fn list_once(
    context: &Context<'_>,
    seen: &Observed,
    transition: &Transition,
    route: Route,
    of_all: bool,
) -> Result<Vec<Client>, Error> {
    let mut clients = Vec::new();
    for (&server, member) in &seen.members {
        let restrictions = transition.restrictions(server);
        let Some(pod) = member
            .pod
            .as_ref()
            .filter(|_| of_all || !restrictions.is_empty())
        else {
            continue;
        };
        // A server that answers neither the plugin nor its kubelet must not block its own cure.
        if member.answer().is_none() && !(member.probe.is_inconclusive() && pod.ready) {
            continue;
        }
        let mut trusts_next_issuer = None;
        if restrictions.contains(&Restriction::OtherCertificate)
            && let Some(running) = transition.running.get(&server).filter(|_| !route.is_undo())
        {
            trusts_next_issuer = Box::pin(keeps_trust(context, running, &transition.wanted)).await;
        }
        let only_warns = trusts_next_issuer != Some(false)
            && restrictions
                .iter()
                .all(|it| *it == Restriction::OtherCertificate);
        let connections = match client_connections(context.cluster, pod).await {
            Ok(connections) => connections,
            Err(_) if route.is_forced() => continue,
            Err(why) if only_warns || is_permanent(&why, transition.running.get(&server)) => {
                context.ui.warning(&format!(
                    "the clients of server {server} are unknown: {why}"
                ));
                continue;
            }
            Err(why) => {
                let text = format!("cannot tell which clients of server {server} would be cut off");
                return Err(Error::new(Kind::Refused, text).caused_by(why));
            }
        };
        let is_conclusive = |line: &LogLine, was_read: bool| {
            let doubt = doubt_about_log(seen, &pod.name, line, was_read);
            if let Some(why) = &doubt {
                context.ui.warning(&text!(
                    "not all logins at server {server} are known: {}",
                    why
                ));
            }
            doubt.is_none()
        };
        // A login that is not logged is absent only if the log is complete since the connection began.
        let (mut logins, mut is_complete, mut beginning) =
            (BTreeMap::new(), true, Some(Timestamp::MIN));
        if (pod.security.has_sasl || pod.security.has_own_jaas)
            && restrictions.iter().any(|it| it.depends_on_sasl())
        {
            let found = sasl_sessions(context.cluster, pod).await;
            is_complete = is_conclusive(&log_lines::SASL_LOGIN, found.is_some());
            logins = found.unwrap_or_default();
            beginning = log_beginning(context.cluster, pod).await;
        }
        let others = connections
            .iter()
            .filter(|it| !OWN_POD.contains(&it.address));
        let secure = others.clone().filter(|it| it.uses_tls_port);
        let secure: BTreeSet<(i64, u64)> = secure
            .filter_map(|it| Some((it.established?, it.session)))
            .collect();
        let mut anonymous = BTreeSet::new();
        if restrictions.iter().any(|it| {
            matches!(
                it,
                Restriction::Require(AuthScheme::X509) | Restriction::RequireOwnSasl
            )
        }) && !secure.is_empty()
            && !route.is_undo()
        {
            let found = certificate_logins(context.cluster, &seen.name, pod).await;
            if is_conclusive(&log_lines::CERTIFICATE_LOGIN, found.is_some()) {
                anonymous = without_certificate(&secure, &found.unwrap_or_default());
                beginning = log_beginning(context.cluster, pod).await;
            }
        }
        clients.extend(others.map(|connection| {
            Client {
                server,
                address: connection.address,
                facts: ClientFacts {
                    uses_tls_port: connection.uses_tls_port,
                    trusts_next_issuer,
                    lacks_certificate: anonymous.contains(&connection.session)
                        && connection.is_covered_by(beginning),
                    has_sasl_login: Some(logins.contains_key(&connection.session))
                        .filter(|it| *it || is_complete && connection.is_covered_by(beginning)),
                },
            }
        }));
    }
    Ok(clients)
}

/// An AdminServer that is on may answer the next time.
fn is_permanent(why: &ListingError, running: Option<&Ensemble>) -> bool {
    matches!(why, ListingError::Hidden) && running.is_some_and(|it| !it.has_admin_server())
}

/// Says why the lack of a line in a pod's log does not prove that a client has no such login.
fn doubt_about_log(seen: &Observed, pod: &str, line: &LogLine, was_read: bool) -> Option<Text> {
    if !was_read {
        return Some("its log could not be read (get pods/log)".into());
    }
    let setting = seen.launches.setting_that_hides(pod, line)?;
    Some(text!("{} may keep them out of its log", setting))
}

/// Compares the issuers of the client ports' certificates. Returns `None` if a Secret cannot be read.
async fn keeps_trust(context: &Context<'_>, running: &Ensemble, wanted: &Ensemble) -> Option<bool> {
    let read = async |settings: &Ensemble| {
        let own = TrustDomain::Client.server_secret(&settings.name);
        let name = settings.security.tls_secret.as_ref().unwrap_or(&own);
        let secret = context.cluster.get(name).await.ok()??;
        Some(credential_secrets::certificates(&secret))
    };
    let (present, next) = (read(running).await?, read(wanted).await?);
    present.vouches_for(&next, context.cluster.api_time())
}
