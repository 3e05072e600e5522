//! Resolves the Service, host names and pods of a third-party ensemble for `connection-string`, and
//! warns of standalone servers behind one address.

use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::connect_string::Route;
use crate::ensemble::membership::WILDCARD_HOST;
use crate::ensemble::observed::external_and_standalone::describe_standalone;
use crate::ensemble::observed::third_party::Reach;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;
use crate::tools::cluster::client_services::ClientService;
use crate::tools::cluster::client_services::third_party::third_party_service;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;

/// Returns the client Service, or a headless one if there is no other. A broken client Service is
/// an error, unless only the servers' own names are needed (`for_servers`).
pub(crate) async fn service_of(
    context: &Context<'_>,
    seen: &Observed,
    for_servers: bool,
) -> Result<ClientService, Error> {
    let broken = match seen.maker.as_ref().and_then(|it| it.reach.as_ref()) {
        Some(Reach::NoServer(name, _) | Reach::OtherPort(name, _)) if !for_servers => Some(name),
        _ => None,
    };
    let service = third_party_service(context.cluster, seen, broken.is_none());
    service.await?.ok_or_else(|| {
        let has_pods = seen.members.values().any(|it| it.pod.is_some());
        let what = match broken {
            Some(name) => {
                format!("no Service for clients: Service {name} does not lead to its servers")
            }
            None if has_pods => "no Service for clients that selects its pods".to_owned(),
            None => "no pods, by which its Service is found".to_owned(),
        };
        let text = format!("ensemble {} has {what}", seen.name);
        let services = command!("kubectl get services");
        Error::new(Kind::NotFound, text).hint(services)
    })
}

/// Warns about standalone servers behind one address, where each connection may see different data.
pub(crate) fn warn_of_standalone(context: &Context<'_>, seen: &Observed) {
    let separate = seen.standalone_servers();
    if !separate.is_empty() {
        context.ui.warning(&text!(
            "{}: what a client reads depends on the server that it reaches; see {}",
            describe_standalone(&separate),
            command!("kubectl zk status {}", seen.name)
        ));
    }
}

/// Returns a host such as `zk-0.zk-hs.demo.svc`, with the cluster domain if requested.
pub(crate) fn host(args: &ConnectionStringArgs, seen: &Observed, id: ServerId) -> Option<String> {
    let list = seen.committed()?;
    let host = match list.servers.get(&id)?.host.as_str() {
        WILDCARD_HOST => infer_host(seen, id)?,
        host if host.contains(['.', ':']) => host.to_owned(),
        // Servers before 3.5 report no member list, so this one was derived from pods.
        _ if list.version.is_none() => return None,
        service => format!("{service}.{}.svc", seen.namespace),
    };
    let short = host.strip_suffix(".svc").unwrap_or(&host);
    let is_short = short.ends_with(&format!(".{}", seen.namespace));
    let domain = args.cluster_domain.as_ref().filter(|_| is_short);
    Some(domain.map_or_else(|| host.clone(), |domain| format!("{short}.svc.{domain}")))
}

/// Infers a server's host from a peer whose host starts with its pod name. A leader configured as
/// `0.0.0.0` distributes that entry to all servers.
fn infer_host(seen: &Observed, id: ServerId) -> Option<String> {
    let pod = |id: &ServerId| Some(seen.members.get(id)?.pod.as_ref()?.name.as_str());
    let own = pod(&id)?;
    let mut lines = seen.committed()?.servers.iter();
    lines.find_map(|(other, line)| {
        let (name, domain) = line.host.split_once('.')?;
        (pod(other)? == name).then(|| format!("{own}.{domain}"))
    })
}

/// Returns true if `pod` runs the route's server. A third-party ensemble's Service also selects the
/// other servers' pods.
pub(crate) fn is_route_pod(found: &Resolved, route: &Route, pod: &str) -> bool {
    let seen = found.seen.as_ref().filter(|seen| seen.is_third_party());
    let Some((seen, id)) = seen.zip(route.server) else {
        return true;
    };
    let own = seen.members.get(&id).and_then(|it| it.pod.as_ref());
    own.is_some_and(|own| own.name == pod)
}
