//! `--verify`: opens a session through every address.
//!
//! In-cluster addresses are tested by port-forward to their pods, and external ones by TCP from
//! this machine.

use std::cell::RefCell;
use std::time::Duration;

use futures::future::join_all;

use crate::cluster::observe::client_services::ClientService;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::cluster::server::access::ServerSession;
use crate::engine::Context;
use crate::engine::client_session;
use crate::ensemble::connect_string::Route;
use crate::error::Error;
use crate::error::Kind;
use crate::poll;
use crate::ui::Line;
use crate::ui::Progress;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;
use crate::verbs::connection_string::endpoint_session;
use crate::verbs::connection_string::third_party;

/// The result of one attempt to reach an address: the route, and why it failed if it did.
struct Check {
    address: String,
    via: String,
    result: Result<(), String>,
}

/// Verifies every address and the chroot, and reports the results on stderr. With `--wait`, retries
/// for `timeout`, because an address may exist before it accepts connections.
pub(crate) async fn verify(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    timeout: Duration,
) -> Result<(), Error> {
    let checks = if args.wait {
        wait(context, args, found, timeout).await?
    } else {
        check_all(context, args, found).await?
    };
    for check in checks.iter().filter(|check| check.result.is_ok()) {
        context.ui.status(&check.line());
    }
    if checks.iter().all(|check| check.result.is_ok()) {
        return Ok(());
    }
    Err(verification_error(context, args, &checks, Kind::Cluster))
}

async fn wait(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    timeout: Duration,
) -> Result<Vec<Check>, Error> {
    let progress = RefCell::new(Progress::new(context.ui));
    let last = RefCell::new(Vec::new());
    let step = || async {
        let checks = check_all(context, args, found).await?;
        let failed = checks.iter().filter(|check| check.result.is_err());
        let lines: Vec<Line> = failed.map(Check::progress).collect();
        progress.borrow_mut().update(&lines);
        if lines.is_empty() {
            return Ok(Some(checks));
        }
        *last.borrow_mut() = checks;
        Ok(None)
    };
    let result = poll::until(timeout, step).await;
    drop(progress);
    result.map_err(|error: Error| match error.kind {
        Kind::Deadline => verification_error(context, args, &last.borrow(), Kind::Deadline),
        _ => error,
    })
}

async fn check_all(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
) -> Result<Vec<Check>, Error> {
    let mut checks = Vec::new();
    for route in &found.string.routes {
        if args.external {
            checks.push(check_directly(context, found, route).await);
        } else {
            checks.extend(check_by_port_forward(context, args, found, route).await?);
        }
    }
    Ok(checks)
}

/// Builds the error that lists the failed addresses.
fn verification_error(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    checks: &[Check],
    kind: Kind,
) -> Error {
    let failed = checks.iter().filter(|check| check.result.is_err());
    let failed: Vec<String> = failed.map(Check::line).collect();
    let count = match checks.len() {
        0 => "there was no time left to try it".to_owned(),
        1 => String::new(),
        total => format!("{} of {total} failed: ", failed.len()),
    };
    let status = format!("kubectl zk status {}", args.name);
    let message = format!(
        "not printed, as it could not be verified: {count}{}",
        failed.join("; ")
    );
    Error::new(kind, message).hint(context.in_namespace(&status))
}

impl Check {
    /// `ADDRESS by port-forward to pod NAME: a session was opened`
    fn line(&self) -> String {
        format!("{} {}: {}", self.address, self.via, self.outcome())
    }

    fn outcome(&self) -> &str {
        self.result
            .as_ref()
            .map_or_else(String::as_str, |()| "a session was opened")
    }

    fn progress(&self) -> Line {
        Line {
            label: format!("{} {}", self.address, self.via),
            state: self.outcome().to_owned(),
            ..Line::default()
        }
    }
}

async fn check_directly(context: &Context<'_>, found: &Resolved, route: &Route) -> Check {
    let dial = context.cluster.dial(&context.cluster.namespace);
    let (host, port) = (route.address.host(), route.address.port());
    let server = Access::new(
        &*dial,
        Destination::Host(host, port),
        context.cluster.deadline(),
    );
    let opened = client_session::open(server).await;
    Check {
        address: route.address.to_string(),
        via: "from this machine".to_owned(),
        result: check_session(opened, found).await,
    }
}

/// Tests the route's own server, or else each ready pod of the Service, since only those receive
/// clients.
async fn check_by_port_forward(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    route: &Route,
) -> Result<Vec<Check>, Error> {
    let of_route = |service: &ClientService| service.name == route.service;
    let behind = match found.services.iter().find(|it| of_route(it)) {
        Some(service) => context.cluster.endpoints(service).await,
        None => Ok(Vec::new()),
    };
    let address = route.address.to_string();
    let none = |why: String| {
        Ok(vec![Check {
            address: address.clone(),
            via: "by port-forward".to_owned(),
            result: Err(why),
        }])
    };
    let server = found.seen.as_ref().zip(route.server);
    if server.is_some_and(|(seen, id)| seen.external_members().contains_key(&id)) {
        return none("its server runs outside this namespace, and cannot be asked".to_owned());
    }
    let mut endpoints = match behind {
        Ok(endpoints) => endpoints,
        // The API server may be briefly unavailable.
        Err(fault) if args.wait && fault.is_transient() => return none(fault.to_string()),
        Err(fault) => return Err(fault.into()),
    };
    endpoints.retain(|endpoint| third_party::is_route_pod(found, route, &endpoint.pod));
    endpoints.retain(|endpoint| endpoint.ready || route.server.is_some());
    if endpoints.is_empty() {
        return none("no pod is ready behind it".to_owned());
    }
    let checks = endpoints.iter().map(|endpoint| {
        let address = address.clone();
        async move {
            let opened = Box::pin(endpoint_session::open_at_endpoint(
                context.cluster,
                endpoint,
            ))
            .await;
            Check {
                address,
                via: format!("by port-forward to pod {}", endpoint.pod),
                result: check_session(opened, found).await,
            }
        }
    });
    Ok(join_all(checks).await)
}

/// Checks that the session opened, which proves a quorum, and that the chroot exists, since clients
/// do not create it.
async fn check_session(
    opened: Result<ServerSession, String>,
    found: &Resolved,
) -> Result<(), String> {
    let mut session = opened?;
    let missing = match found.string.chroot.path() {
        Some(path) => {
            // A follower may not have applied a recent create yet.
            session
                .sync("/")
                .await
                .map_err(client_session::describe_session_error)?;
            let existing = session
                .exists(path)
                .await
                .map_err(client_session::describe_session_error)?;
            existing.is_none().then_some(path)
        }
        None => None,
    };
    // A failure to close the session does not affect the result.
    let _ = session.close().await;
    match missing {
        Some(path) => Err(format!(
            "the znode {path} does not exist; --create-chroot creates it"
        )),
        None => Ok(()),
    }
}
