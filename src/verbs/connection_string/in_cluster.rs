//! Resolves the in-cluster addresses for `connection-string`: the client Service, or each server's
//! own Service.

use std::collections::BTreeMap;

use crate::cluster::observe;
use crate::cluster::observe::third_party::observe_third_party;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::four_letter::require_probe_permission;
use crate::engine::service_address::service_address;
use crate::engine::service_address::validated_address;
use crate::ensemble::ConnectString;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::connect_string::Route;
use crate::ensemble::formatting::servers;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;
use crate::tools::cluster::client_services::ClientService;
use crate::tools::cluster::client_services::client_service;
use crate::tools::cluster::client_services::endpoints;
use crate::tools::cluster::client_services::peer_services;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;
use crate::verbs::connection_string::VERB;
use crate::verbs::connection_string::third_party;
use crate::verbs::connection_string::third_party::service_of;
use crate::verbs::connection_string::third_party::warn_of_standalone;

/// Resolves to `zk-client.NAMESPACE.svc:2181` with one request. Does not probe the servers, which
/// may all be down temporarily.
pub(crate) async fn resolve_client_service(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
) -> Result<Resolved, Error> {
    let service = Box::pin(require_client_service(context, &args.name)).await?;
    let service = select_port(context, args, service).await?;
    let port = port_of(&args.name, &service)?;
    let domain = args.cluster_domain.as_deref();
    let route = Route {
        address: service_address(context, &service.name, domain, port)?,
        service: service.name.clone(),
        server: None,
    };
    Ok(resolved(args, vec![route], vec![service], None))
}

/// Resolves each member of the committed configuration to its own Service.
pub(crate) async fn resolve_servers(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
) -> Result<Resolved, Error> {
    let seen = observe(context, args).await?;
    let are_separate = !seen.standalone_servers().is_empty() && seen.committed().is_none();
    if seen.is_third_party() && (seen.standalone().is_some() || are_separate) {
        return resolve_client_service(context, args).await;
    }
    let ids = member_ids(&seen)?;
    warn_of_standalone(context, &seen);
    if seen.is_third_party() {
        return resolve_third_party_servers(context, args, &ids, seen).await;
    }
    let mut services = peer_services(context.cluster, &args.name).await?;
    services.retain(|id, _| ids.contains(id));
    for service in services.values_mut() {
        *service = select_port(context, args, service.clone()).await?;
    }
    let mut routes = Vec::new();
    for id in ids {
        match services.get(&id) {
            Some(service) => routes.push(route(context, args, id, service)?),
            None => context.ui.warning(&format!(
                "server {id} is left out: it has no Service {}",
                args.name.peer_service(id)
            )),
        }
    }
    if routes.is_empty() {
        return Err(member_list_error(
            &args.name,
            "no server has a Service of its own",
        ));
    }
    Ok(resolved(
        args,
        routes,
        services.into_values().collect(),
        Some(seen),
    ))
}

/// Resolves the servers of a third-party ensemble, which have no Services of their own. Uses the
/// host names in the member list and the client Service's target port.
async fn resolve_third_party_servers(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    ids: &[ServerId],
    seen: Observed,
) -> Result<Resolved, Error> {
    let service = service_of(context, &seen, true).await?;
    let behind = endpoints(context.cluster, &service).await?;
    let port = behind.first().map_or(CLIENT_PORT, |pod| pod.port);
    let mut routes = Vec::new();
    for id in ids {
        let Some(host) = third_party::host(args, &seen, *id) else {
            let why = format!("no server tells the address of server {id}");
            return Err(member_list_error(&args.name, &why));
        };
        routes.push(Route {
            address: validated_address(&host, port)?,
            service: service.name.clone(),
            server: Some(*id),
        });
    }
    Ok(resolved(args, routes, vec![service], Some(seen)))
}

/// Builds the result, adding the requested chroot.
pub(crate) fn resolved(
    args: &ConnectionStringArgs,
    routes: Vec<Route>,
    services: Vec<ClientService>,
    seen: Option<Observed>,
) -> Resolved {
    let chroot = args.chroot.clone().unwrap_or_default();
    Resolved {
        string: ConnectString { routes, chroot },
        services,
        seen,
    }
}

/// Returns the client Service. If the Service does not identify its ensemble, also checks that the
/// ensemble exists.
pub(crate) async fn require_client_service(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<ClientService, Error> {
    let service = client_service(context.cluster, name).await?;
    if let Some(service) = service.as_ref().filter(|service| service.is_known) {
        return Ok(service.clone());
    }
    match observe::observe(context.cluster, name, ProbeOptions::nobody()).await? {
        Some(_) => service.ok_or_else(|| no_service(name)),
        None => match observe_third_party(context.cluster, name, ProbeOptions::default()).await? {
            Some(seen) => {
                let service = service_of(context, &seen, false).await?;
                warn_of_standalone(context, &seen);
                Ok(service)
            }
            None => Err(not_found_for_verb(context, name, VERB.needs).await),
        },
    }
}

fn no_service(name: &EnsembleName) -> Error {
    let service = name.client_service();
    let list = command!("kubectl zk connection-string {} --servers", name);
    Error::new(
        Kind::NotFound,
        format!("ensemble {name} has no Service {service}"),
    )
    .hint(text!("each server's own Service: {}", list))
}

/// Applies `--plaintext` to a Service.
pub(crate) async fn select_port(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    service: ClientService,
) -> Result<ClientService, Error> {
    if !args.security.plaintext || !service.is_tls {
        return Ok(service);
    }
    if let Some(plaintext) = service.plaintext {
        return Ok(*plaintext);
    }
    let name = &args.name;
    let update = context.look_up_advice(name, &TLS.set("both")).await;
    Err(Error::new(
        Kind::Refused,
        format!("ensemble {name} serves clients only over TLS"),
    )
    .hint(text!(
        "leave out --plaintext, or open the plaintext port: {}",
        update
    )))
}

/// Returns the Service's client port.
pub(crate) fn port_of(name: &EnsembleName, service: &ClientService) -> Result<u16, Error> {
    service.port.ok_or_else(|| {
        let all = command!("kubectl zk connection-string {}", name);
        let look = command!("kubectl get service {}", service.name);
        let error = Error::new(
            Kind::Cluster,
            format!("Service {} has no port for clients", service.name),
        );
        let error = error.hint(look);
        if service.name == name.client_service() {
            return error;
        }
        error.hint(text!("the Service of all servers: {}", all))
    })
}

fn route(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    id: ServerId,
    service: &ClientService,
) -> Result<Route, Error> {
    let port = port_of(&args.name, service)?;
    Ok(Route {
        address: service_address(context, &service.name, args.cluster_domain.as_deref(), port)?,
        service: service.name.clone(),
        server: Some(id),
    })
}

/// Observes a managed or unmanaged ensemble and probes its servers.
pub(crate) async fn observe(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
) -> Result<Observed, Error> {
    let (cluster, probe_options) = (context.cluster, ProbeOptions::default());
    if let Some(seen) = observe::observe(cluster, &args.name, probe_options).await? {
        if seen.serving().next().is_none() {
            require_probe_permission(context, &seen).await?;
        }
        return Ok(seen);
    }
    match observe_third_party(cluster, &args.name, probe_options).await? {
        Some(seen) => Ok(seen),
        None => Err(not_found_for_verb(context, &args.name, VERB.needs).await),
    }
}

/// The members of the committed configuration; for a standalone server, only itself.
fn member_ids(seen: &Observed) -> Result<Vec<ServerId>, Error> {
    if let Some(config) = seen.committed().filter(|config| !config.servers.is_empty()) {
        return Ok(config.servers.keys().copied().collect());
    }
    let alone = seen.members.len() == 1;
    match seen.leader() {
        Some((member, _)) if alone => Ok(vec![member.id]),
        _ => {
            let error = member_list_error(&seen.name, &missing_list_reason(seen));
            let rights = seen.missing_rights.iter();
            Err(rights.fold(error, |error, right| {
                error.hint(format!("this right is missing: {right}"))
            }))
        }
    }
}

/// Explains why no server reports the member list:
/// `servers 1 and 2: unreachable; server 3: no pod`.
fn missing_list_reason(seen: &Observed) -> String {
    let mut stages: BTreeMap<String, Vec<ServerId>> = BTreeMap::new();
    for member in seen.members.values() {
        let stage = member.stage().to_string();
        stages.entry(stage).or_default().push(member.id);
    }
    let said =
        |(stage, ids): (String, Vec<ServerId>)| format!("{}: {stage}", servers(ids.into_iter()));
    let said: Vec<String> = stages.into_iter().map(said).collect();
    format!(
        "no server reports the committed configuration ({})",
        said.join("; ")
    )
}

fn member_list_error(name: &EnsembleName, why: &str) -> Error {
    let status = command!("kubectl zk status {}", name);
    Error::new(
        Kind::Cluster,
        format!("cannot list the servers of ensemble {name}: {why}"),
    )
    .hint(status)
}
