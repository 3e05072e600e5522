//! Opens ZooKeeper client sessions with an ensemble's servers.
//! It picks the server, refuses to write to a standalone one, and announces a huge child list.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::join_all;

use crate::cluster::Unreachable;
use crate::cluster::fault::Fault;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::OpenSessionError;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::with_required_login;
use crate::engine::Context;
use crate::engine::stale_servers;
use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::external_and_standalone::describe_standalone;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Ui;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Stat;

/// Opens a session. The error is a short description for the user.
pub(crate) async fn open(server: Access<'_>) -> Result<ServerSession, String> {
    server.session().await.map_err(|no| match no {
        OpenSessionError::Unreachable(unreachable) => unreachable.to_string(),
        OpenSessionError::Session(error) => describe_session_error(error),
    })
}

/// Describes a session error. Prefers the stream's error, which is more specific than "connection
/// lost".
pub(crate) fn describe_session_error(error: SessionError) -> String {
    match error {
        SessionError::ConnectionLost { source, .. } => match Unreachable::from(source) {
            // Omit the cause, which only describes containerd's internals.
            Unreachable::Refused => Unreachable::Refused.to_string(),
            other => other.to_string(),
        },
        other => other.to_string(),
    }
}

/// Refuses to write if one of several servers runs standalone, because the write would reach only
/// some of them. Probes the servers that were not probed yet. `action` completes "cannot …".
pub(crate) async fn refuse_standalone(
    context: &Context<'_>,
    seen: &Observed,
    action: &str,
) -> Result<(), Error> {
    let standalone = async |member: &Member| {
        let mode = if matches!(member.probe, Probe::NotAsked) {
            stale_servers::mode_of(context, member.pod.as_ref()?).await?
        } else {
            member.answer()?.mode
        };
        (mode == Mode::Standalone).then_some(member.id)
    };
    let members: Vec<&Member> = seen
        .members
        .values()
        .filter(|it| it.pod.is_some())
        .collect();
    if members.len() < 2 {
        return Ok(());
    }
    let found = join_all(members.into_iter().map(standalone)).await;
    let found: Vec<ServerId> = found.into_iter().flatten().collect();
    if found.is_empty() {
        return Ok(());
    }
    let text = format!("cannot {action}: {}", describe_standalone(&found));
    let status = command!("kubectl zk status {}", seen.name);
    Err(Error::new(Kind::Refused, text).hint(status))
}

/// Opens a session with any serving pod, with `login` and any that it requires. `deadline`
/// applies to each request. If all servers fail, the error has the last cause.
pub(crate) async fn open_any_session(
    context: &Context<'_>,
    seen: &Observed,
    login: &Login,
    deadline: Duration,
) -> Result<ServerSession, Error> {
    let dial = context.cluster.dial(&seen.namespace);
    let text = format!("no server of ensemble {} serves clients", seen.name);

    let pods = seen.members.values();
    let pods = pods.filter_map(|member| Some((member.id, member.pod.as_ref()?)));
    let mut pods: Vec<_> = pods.filter(|(_, pod)| !pod.deleting).collect();
    // Try unready pods last, because a hung server costs the whole deadline.
    pods.sort_by_key(|(_, pod)| !pod.ready);
    let open = async |pod: &Pod| {
        let login = with_required_login(
            context.cluster,
            login.clone(),
            &seen.namespace,
            &pod.security,
        )
        .await
        .map_err(credentials_error)?;
        let server = Access::new(&*dial, pod, deadline).with_login(&login);
        Ok(server.session().await)
    };
    Ok(first_session(context, seen, pods, text, open).await?.0)
}

/// Like `try_in_order`, but avoids the servers of a stale leader if there is a choice. It looks for
/// those while the session opens, which costs no round trip.
pub(crate) async fn first_session<'p>(
    context: &Context<'_>,
    seen: &Observed,
    mut servers: Vec<(ServerId, &'p Pod)>,
    failure: String,
    open: impl AsyncFn(&Pod) -> Result<Result<ServerSession, OpenSessionError>, Error>,
) -> Result<(ServerSession, &'p Pod), Error> {
    let attempt = |servers| try_in_order(seen, servers, &failure, &open).boxed_local();
    if servers.len() < 2 {
        return attempt(servers).await;
    }
    let (opened, stale) = futures::join!(
        attempt(servers.clone()),
        stale_servers::find(context, seen).boxed_local()
    );
    let (session, pod) = opened?;
    if stale.as_ref().is_ok_and(BTreeSet::is_empty) {
        return Ok((session, pod));
    }
    drop(session.close().await);
    let stale = stale?;
    servers.retain(|(id, _)| !stale.contains(id));
    attempt(servers).await
}

/// Tries the servers in the given order. An outer error of `open` ends the search, and so does a
/// forbidden port-forward. If all servers fail, the error is `failure` with the last cause.
async fn try_in_order<'p>(
    seen: &Observed,
    servers: Vec<(ServerId, &'p Pod)>,
    failure: &str,
    open: &impl AsyncFn(&Pod) -> Result<Result<ServerSession, OpenSessionError>, Error>,
) -> Result<(ServerSession, &'p Pod), Error> {
    let mut error = Error::new(Kind::Cluster, failure);
    for (id, pod) in servers {
        let why = match open(pod).boxed_local().await? {
            Ok(session) => return Ok((session, pod)),
            Err(OpenSessionError::Unreachable(ref why @ Unreachable::Forbidden(ref denied))) => {
                let text = format!("cannot reach server {id}: {why}");
                return Err(Error::new(Kind::Cluster, text).lacking(denied));
            }
            Err(OpenSessionError::Session(why)) => describe_session_error(why),
            Err(why) => why.to_string(),
        };
        error = error.caused_by(format!("server {id}: {why}"));
    }
    Err(error.hint(command!("kubectl zk status {}", seen.name)))
}

/// Explains a failure to read the plugin's own certificate or SASL password.
pub(crate) fn credentials_error(fault: Fault) -> Error {
    let error = Error::from(fault);
    match error.kind {
        Kind::NotFound => error.hint(
            "the plugin needs that Secret to connect; `kubectl zk status` shows how to restore it",
        ),
        _ => error.with_other_role("tls.status"),
    }
}

/// A longer child list is near the size that Java clients cannot read.
const HUGE_LIST: u64 = 20_000;

/// Says so if the child list that is about to be requested is huge.
pub(crate) fn announce_huge_list(ui: &Ui, path: &ZnodePath, stat: &Stat) {
    if HUGE_LIST < stat.children() {
        ui.status(&format!(
            "listing the {} children of {path}, which the server sends in one reply",
            stat.children()
        ));
    }
}
