//! `connection-string --verify`: opens a session through every address, and prints each result.
//!
//! In-cluster addresses are tested by port-forward to their pods, and external ones by TCP from
//! this machine.

use std::cell::RefCell;
use std::time::Duration;

use futures::future::join_all;

use crate::cluster::server::access::ServerSession;
use crate::engine::Context;
use crate::engine::client_session;
use crate::ensemble::connect_string::Route;
use crate::ensemble::settings::access::TLS_NAMES;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::poll;
use crate::text::text;
use crate::tools::cluster::client_services::ClientService;
use crate::tools::cluster::client_services::endpoints;
use crate::ui::Line;
use crate::ui::Progress;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;
use crate::verbs::connection_string::certificate_check::Rejection;
use crate::verbs::connection_string::endpoint_session;
use crate::verbs::connection_string::secure_session::Connector;
use crate::verbs::connection_string::secure_session::Failure;
use crate::verbs::connection_string::security::Security;
use crate::verbs::connection_string::third_party;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;

/// The result of one attempt to reach an address: the route, and what succeeded or failed.
struct Check {
    address: String,
    via: String,
    result: Result<Passed, Failure>,
}

/// A session that opened, and found the chroot if there is one.
struct Passed {
    description: String,
    is_chroot_readable: bool,
}

/// Verifies every address and the chroot, and reports the results on stderr. With `--wait`, retries
/// for `timeout`, because an address may exist before it accepts connections.
pub(super) async fn verify(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    security: &Security,
    timeout: Duration,
) -> Result<(), Error> {
    let connector = &Connector::new(context, args, security).await?;
    if let Some(why) = security.login_obstacle(args)
        && (security.client.login.is_some() || connector.tls.identity.is_none())
    {
        context
            .ui
            .warning(&format!("the login is not verified: {why}"));
    }
    let checks = if args.wait {
        wait(context, args, found, connector, timeout).await?
    } else {
        check_all(context, args, found, connector).await?
    };
    for check in checks.iter().filter(|check| check.result.is_ok()) {
        context.ui.status(&check.line());
    }
    let is_anonymous = args.security.login.is_none() && !security.client.has_certificate();
    let mut passed = checks.iter().flat_map(|check| &check.result);
    if is_anonymous && passed.any(|it| !it.is_chroot_readable) {
        let path = found.string.chroot.path().unwrap_or("/");
        context.ui.warning(&format!(
            "a client without a login may not read the znode {path}: add --login USER"
        ));
    }
    if checks.iter().all(|check| check.result.is_ok()) {
        return Ok(());
    }
    Err(verification_error(context, args, connector, &checks, Kind::Cluster).await)
}

async fn wait(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    connector: &Connector<'_>,
    timeout: Duration,
) -> Result<Vec<Check>, Error> {
    let progress = RefCell::new(Progress::new(context.ui));
    let last = RefCell::new(Vec::new());
    let step = || async {
        let checks = check_all(context, args, found, connector).await?;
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
    match result {
        Err(Error {
            kind: kind @ Kind::Deadline,
            ..
        }) => Err(verification_error(context, args, connector, &last.take(), kind).await),
        result => result,
    }
}

async fn check_all(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    connector: &Connector<'_>,
) -> Result<Vec<Check>, Error> {
    let mut checks = Vec::new();
    for route in &found.string.routes {
        if args.external {
            checks.push(check_directly(found, connector, route).await?);
        } else {
            checks.extend(check_by_port_forward(context, args, found, connector, route).await?);
        }
    }
    Ok(checks)
}

/// Builds the error that lists the failed addresses.
async fn verification_error(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    connector: &Connector<'_>,
    checks: &[Check],
    kind: Kind,
) -> Error {
    let command = |verb: &str| {
        command!("kubectl zk")
            .args(verb.split(' '))
            .args([&args.name])
    };
    // All servers have the same ACLs, so one of them speaks for all.
    for check in checks {
        if let Err(why @ Failure::Denied { user, path }) = &check.result {
            let grant = command!(
                "kubectl zk user create {} {} --path {}",
                args.name,
                user,
                path
            );
            return Error::new(
                kind,
                format!("not printed, as it could not be verified: {why}"),
            )
            .hint(text!(
                "if the znode is that user's, update its ACLs: {}",
                grant
            ));
        }
    }
    let failed = checks.iter().filter(|check| check.result.is_err());
    let failed: Vec<String> = failed.map(Check::line).collect();
    let count = match checks.len() {
        0 => "there was no time left to try it".to_owned(),
        1 => String::new(),
        total => format!("{} of {total} failed: ", failed.len()),
    };
    let message = format!(
        "not printed, as it could not be verified: {count}{}",
        failed.join("; ")
    );
    let error = Error::new(kind, message);
    let failure = checks.iter().find_map(|check| check.result.as_ref().err());
    if let (Some(Failure::Certificate(why)), Some(secret)) = (failure, &connector.tls.external) {
        return error.hint(match why {
            Rejection::Name(host) => {
                text!("issue the certificate of Secret {secret} again, and include the name {host}")
            }
            Rejection::Chain(why) => why.remedy(secret).into(),
            Rejection::Fallback => text!(
                "to see why Secret {secret} is not loaded: {}",
                command("status")
            ),
        });
    }
    match failure {
        Some(Failure::Certificate(Rejection::Name(host))) => error
            .hint(text!(
                "for a new address of a Service: {}",
                command("tls rotate")
            ))
            .hint(text!(
                "for other hosts, list them all: {}",
                context
                    .look_up_advice(&args.name, &TLS_NAMES.set_list([host]))
                    .await
            )),
        Some(Failure::Certificate(_)) => error.hint(command("tls status")),
        _ => error.hint(command("status")),
    }
}

impl Check {
    /// `ADDRESS by port-forward to pod NAME: a session was opened`
    fn line(&self) -> String {
        format!("{} {}: {}", self.address, self.via, self.outcome())
    }

    fn outcome(&self) -> String {
        self.result
            .as_ref()
            .map_or_else(ToString::to_string, |it| it.description.clone())
    }

    fn progress(&self) -> Line {
        Line {
            label: format!("{} {}", self.address, self.via),
            state: self.outcome(),
            ..Line::default()
        }
    }
}

async fn check_directly(
    found: &Resolved,
    connector: &Connector<'_>,
    route: &Route,
) -> Result<Check, Error> {
    let (host, port) = (route.address.host(), route.address.port());
    let login = connector
        .security
        .required_login(connector.cluster, &connector.security.servers)
        .await?;
    let opened = Box::pin(connector.open(host, None, port, &login)).await;
    Ok(Check {
        address: route.address.to_string(),
        via: "from this machine".to_owned(),
        result: check_session(opened, found, connector).await,
    })
}

/// Tests the route's own server, or else each ready pod of the Service, since only those receive
/// clients.
async fn check_by_port_forward(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
    connector: &Connector<'_>,
    route: &Route,
) -> Result<Vec<Check>, Error> {
    let of_route = |service: &ClientService| service.name == route.service;
    let behind = match found.services.iter().find(|it| of_route(it)) {
        Some(service) => endpoints(context.cluster, service).await,
        None => Ok(Vec::new()),
    };
    let address = route.address.to_string();
    let none = |why: String| {
        Ok(vec![Check {
            address: address.clone(),
            via: "by port-forward".to_owned(),
            result: Err(why.into()),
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
    let servers = endpoints.iter().map(|it| &it.security);
    let login = &connector
        .security
        .required_login(connector.cluster, servers)
        .await?;
    let client = &connector.security.client;
    let checks = endpoints.iter().map(|endpoint| {
        let address = address.clone();
        async move {
            let opened = if client.is_empty() && endpoint.security.require_auth.is_none() {
                let open = endpoint_session::open_at_endpoint(context.cluster, endpoint);
                Box::pin(open).await.map_err(Failure::Other)
            } else if client.tls.is_some() && !endpoint.security.tls.is_on() {
                Err("it runs without TLS".to_owned().into())
            } else {
                let host = route.address.host();
                Box::pin(connector.open(host, Some(&endpoint.pod), endpoint.port, login)).await
            };
            Check {
                address,
                via: format!("by port-forward to pod {}", endpoint.pod),
                result: check_session(opened, found, connector).await,
            }
        }
    });
    Ok(join_all(checks).await)
}

/// Checks that the session opened, which proves a quorum, and that the chroot exists, since clients
/// do not create it.
async fn check_session(
    opened: Result<ServerSession, Failure>,
    found: &Resolved,
    connector: &Connector<'_>,
) -> Result<Passed, Failure> {
    let mut session = opened?;
    let (mut problem, mut is_chroot_readable) = (None, true);
    if let Some(path) = found.string.chroot.path() {
        // A follower may not have applied a recent create yet.
        session
            .sync("/")
            .await
            .map_err(client_session::describe_session_error)?;
        problem = match session.exists(path).await {
            Ok(Some(_)) => None,
            Ok(None) => Some(Failure::Other(format!(
                "the znode {path} does not exist; --create-chroot creates it"
            ))),
            // The znode exists. Its ACL matters only if this session has all of the client's identities.
            Err(SessionError::Server(Code::NoAuth)) => {
                is_chroot_readable = false;
                let security = connector.security;
                let user = security
                    .user()
                    .filter(|_| !security.client.has_certificate());
                user.map(|(login, _)| Failure::Denied {
                    user: login.user.clone(),
                    path: path.to_owned(),
                })
            }
            Err(error) => return Err(client_session::describe_session_error(error).into()),
        };
    }
    // A failure to close the session does not affect the result.
    let _ = session.close().await;
    let passed = Passed {
        description: connector.success(),
        is_chroot_readable,
    };
    problem.map_or(Ok(passed), Err)
}
