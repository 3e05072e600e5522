//! Resolves external addresses: those of the load balancer, or of the nodes that run servers.

use std::cell::RefCell;
use std::collections::BTreeSet;

use crate::cluster::Fault;
use crate::cluster::observe::client_services::ClientService;
use crate::cluster::observe::client_services::Exposure;
use crate::engine::Context;
use crate::engine::address::checked;
use crate::ensemble::EnsembleName;
use crate::ensemble::connect_string::CLIENT_PORT;
use crate::ensemble::connect_string::Route;
use crate::error::Error;
use crate::error::Kind;
use crate::poll;
use crate::ui::Line;
use crate::ui::Progress;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Found;
use crate::verbs::connection_string::addresses;

enum Seen {
    /// Hosts and their port.
    Hosts(BTreeSet<String>, u16),
    /// No address yet, for the given reason.
    Pending(String),
    /// The Service is not exposed. Holds its type.
    Inside(String),
}

/// Resolves the external addresses, waiting for them with `--wait`.
pub(crate) async fn find(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
) -> Result<Found, Error> {
    let name = &args.name;
    let service = addresses::client_service(context, name).await?;
    let port = addresses::port_of(context, name, &service)?;
    let seen = match look(context, &service, port).await? {
        Seen::Pending(_) if args.wait => wait(context, args, &service.name, port).await?,
        seen => seen,
    };
    let (hosts, port) = match seen {
        Seen::Hosts(hosts, port) => (hosts, port),
        Seen::Pending(why) => return Err(pending(context, name, &service.name, &why)),
        Seen::Inside(kind) => return Err(not_exposed(context, name, &service, &kind)),
    };
    let mut routes = Vec::new();
    for host in &hosts {
        routes.push(Route {
            address: checked(host, port)?,
            service: service.name.clone(),
            server: None,
        });
    }
    Ok(addresses::found(args, routes, vec![service], None))
}

async fn wait(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    service: &str,
    port: u16,
) -> Result<Seen, Error> {
    let progress = RefCell::new(Progress::new(context.ui));
    let last = RefCell::new(String::new());
    let step = || async {
        let why = match look_again(context, args, service, port).await {
            Ok(Seen::Pending(why)) => why,
            Ok(seen) => return Ok(Some(seen)),
            // The API server may be briefly unavailable, and reads are safe to retry.
            Err(fault) if fault.may_pass() => fault.to_string(),
            Err(fault) => return Err(fault.into()),
        };
        progress.borrow_mut().update(&[Line {
            label: format!("service {service}"),
            state: why.clone(),
            ..Line::default()
        }]);
        *last.borrow_mut() = why;
        Ok(None)
    };
    let result = poll::until(args.timeout, step).await;
    drop(progress);
    result.map_err(|error: Error| match error.kind {
        Kind::Deadline => late(context, args, service, &last.borrow()),
        _ => error,
    })
}

async fn look_again(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    service: &str,
    port: u16,
) -> Result<Seen, Fault> {
    let seen = context.cluster.service_called(service, &args.name);
    match seen.await? {
        Some(service) => look(context, &service, port).await,
        None => Ok(Seen::Pending("it is gone".to_owned())),
    }
}

async fn look(context: &Context<'_>, service: &ClientService, port: u16) -> Result<Seen, Fault> {
    let pending = |why: &str| Ok(Seen::Pending(why.to_owned()));
    match service.exposure.clone() {
        Exposure::Inside(kind) => Ok(Seen::Inside(kind)),
        Exposure::LoadBalancer(hosts) if hosts.is_empty() => {
            pending("no load balancer has given it an address")
        }
        Exposure::LoadBalancer(hosts) => Ok(Seen::Hosts(hosts.into_iter().collect(), port)),
        Exposure::Nodes(None) => pending("it has no node port"),
        Exposure::Nodes(Some(port)) => {
            let endpoints = context.cluster.endpoints(service).await?;
            let ready = endpoints.into_iter().filter(|endpoint| endpoint.ready);
            let hosts: BTreeSet<String> = ready.filter_map(|endpoint| endpoint.host_ip).collect();
            if hosts.is_empty() {
                return pending("no pod behind it is ready, so no node is known to answer");
            }
            Ok(Seen::Hosts(hosts, port))
        }
    }
}

fn not_exposed(
    context: &Context<'_>,
    name: &EnsembleName,
    service: &ClientService,
    kind: &str,
) -> Error {
    let port = service.port.unwrap_or(CLIENT_PORT);
    let (is_ours, service) = (service.is_ours, &service.name);
    let forward = format!("kubectl port-forward service/{service} {port}");
    let expose = if is_ours {
        format!("kubectl zk update {name} --service-type LoadBalancer")
    } else {
        format!(r#"kubectl patch service {service} -p '{{"spec":{{"type":"LoadBalancer"}}}}'"#)
    };
    Error::new(
        Kind::NotFound,
        format!("ensemble {name} has no address outside the cluster: Service {service} is of type {kind}"),
    )
    .hint(format!("from this machine only: {}", context.in_namespace(&forward)))
    .hint(format!("for all clients (NodePort works as well): {}", context.in_namespace(&expose)))
}

fn pending(context: &Context<'_>, name: &EnsembleName, service: &str, why: &str) -> Error {
    let wait = format!("kubectl zk connection-string {name} --external --wait");
    Error::new(
        Kind::NotFound,
        format!("ensemble {name} has no address outside the cluster yet: Service {service}: {why}"),
    )
    .hint(format!("to wait for it: {}", context.in_namespace(&wait)))
}

fn late(context: &Context<'_>, args: &ConnectionStringArgs, service: &str, why: &str) -> Error {
    let name = &args.name;
    let describe = format!("kubectl describe service {service}");
    Error::new(
        Kind::Deadline,
        format!("ensemble {name} has no address outside the cluster after {:?}: Service {service}: {why}", args.timeout),
    )
    .hint(context.in_namespace(&describe))
}
