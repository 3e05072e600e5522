//! Resolves the external addresses for `connection-string`: those of the load balancer, or of the
//! nodes that run servers. With `--wait`, it waits for a pending address.

use std::cell::RefCell;
use std::collections::BTreeSet;

use crate::cluster::Fault;
use crate::engine::Context;
use crate::engine::service_address::validated_address;
use crate::ensemble::EnsembleName;
use crate::ensemble::connect_string::Route;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::ensemble::settings::access::SERVICE_TYPE;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::poll;
use crate::text::text;
use crate::tools::cluster::client_services::ClientService;
use crate::tools::cluster::client_services::Exposure;
use crate::tools::cluster::client_services::client_service_named;
use crate::tools::cluster::client_services::endpoints;
use crate::ui::Line;
use crate::ui::Progress;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;
use crate::verbs::connection_string::in_cluster;

enum ExternalAddress {
    /// Hosts and their port.
    Hosts(BTreeSet<String>, u16),
    /// No address yet, for the given reason.
    Pending(String),
    /// The Service is not exposed. Holds its type.
    NotExposed(String),
}

/// Resolves the external addresses, waiting for them with `--wait`.
pub(crate) async fn find(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
) -> Result<Resolved, Error> {
    let name = &args.name;
    let service = Box::pin(in_cluster::require_client_service(context, name)).await?;
    let service = in_cluster::select_port(context, args, service).await?;
    let port = in_cluster::port_of(name, &service)?;
    let seen = match external_address(context, &service, port).await? {
        ExternalAddress::Pending(_) if args.wait => {
            wait(context, args, &service.name, port).await?
        }
        seen => seen,
    };
    let (hosts, port) = match seen {
        ExternalAddress::Hosts(hosts, port) => (hosts, port),
        ExternalAddress::Pending(why) => {
            return Err(pending_error(name, &service.name, &why));
        }
        ExternalAddress::NotExposed(kind) => {
            return Err(not_exposed(context, name, &service, &kind).await);
        }
    };
    let mut routes = Vec::new();
    for host in &hosts {
        routes.push(Route {
            address: validated_address(host, port)?,
            service: service.name.clone(),
            server: None,
        });
    }
    Ok(in_cluster::resolved(args, routes, vec![service], None))
}

async fn wait(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    service: &str,
    port: u16,
) -> Result<ExternalAddress, Error> {
    let progress = RefCell::new(Progress::new(context.ui));
    let last = RefCell::new(String::new());
    let step = || async {
        let why = match refresh_external_address(context, args, service, port).await {
            Ok(ExternalAddress::Pending(why)) => why,
            Ok(seen) => return Ok(Some(seen)),
            // The API server may be briefly unavailable, and reads are safe to retry.
            Err(fault) if fault.is_transient() => fault.to_string(),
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
        Kind::Deadline => timeout_error(args, service, &last.borrow()),
        _ => error,
    })
}

async fn refresh_external_address(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    service: &str,
    port: u16,
) -> Result<ExternalAddress, Fault> {
    let seen = client_service_named(context.cluster, service, &args.name);
    match seen.await? {
        Some(service) => {
            let plaintext = service
                .plaintext
                .as_deref()
                .filter(|it| it.port == Some(port));
            external_address(context, plaintext.unwrap_or(&service), port).await
        }
        None => Ok(ExternalAddress::Pending("it is gone".to_owned())),
    }
}

async fn external_address(
    context: &Context<'_>,
    service: &ClientService,
    port: u16,
) -> Result<ExternalAddress, Fault> {
    let pending = |why: &str| Ok(ExternalAddress::Pending(why.to_owned()));
    match service.exposure.clone() {
        Exposure::Internal(kind) => Ok(ExternalAddress::NotExposed(kind)),
        Exposure::LoadBalancer(hosts) if hosts.is_empty() => {
            pending("no load balancer has given it an address")
        }
        Exposure::LoadBalancer(hosts) => {
            Ok(ExternalAddress::Hosts(hosts.into_iter().collect(), port))
        }
        Exposure::NodePort(None) => pending("it has no node port"),
        Exposure::NodePort(Some(port)) => {
            let endpoints = endpoints(context.cluster, service).await?;
            let ready = endpoints.into_iter().filter(|endpoint| endpoint.ready);
            let hosts: BTreeSet<String> = ready.filter_map(|endpoint| endpoint.host_ip).collect();
            if hosts.is_empty() {
                return pending("no pod behind it is ready, so no node is known to answer");
            }
            Ok(ExternalAddress::Hosts(hosts, port))
        }
    }
}

async fn not_exposed(
    context: &Context<'_>,
    name: &EnsembleName,
    service: &ClientService,
    kind: &str,
) -> Error {
    let (is_ours, service) = (service.is_ours, &service.name);
    let forward = command!("kubectl zk port-forward {}", name);
    let expose = if is_ours {
        context
            .look_up_advice(
                name,
                &SERVICE_TYPE
                    .set("LoadBalancer")
                    .and(NETWORK_POLICY.set("open")),
            )
            .await
    } else {
        command!(
            "kubectl patch service {} -p {}",
            service,
            r#"{"spec":{"type":"LoadBalancer"}}"#
        )
        .into()
    };
    Error::new(
        Kind::NotFound,
        format!(
            "ensemble {name} has no address outside the cluster: Service {service} is of type \
             {kind}"
        ),
    )
    .hint(text!("from this machine only: {}", forward))
    .hint(text!(
        "for all clients (NodePort works as well): {}",
        expose
    ))
}

fn pending_error(name: &EnsembleName, service: &str, why: &str) -> Error {
    let wait = command!("kubectl zk connection-string {} --external --wait", name);
    Error::new(
        Kind::NotFound,
        format!("ensemble {name} has no address outside the cluster yet: Service {service}: {why}"),
    )
    .hint(text!("to wait for it: {}", wait))
}

fn timeout_error(args: &ConnectionStringArgs, service: &str, why: &str) -> Error {
    let name = &args.name;
    let describe = command!("kubectl describe service {}", service);
    Error::new(
        Kind::Deadline,
        format!(
            "ensemble {name} has no address outside the cluster after {:?}: Service {service}: \
             {why}",
            args.timeout
        ),
    )
    .hint(describe)
}
