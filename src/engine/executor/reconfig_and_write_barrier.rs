//! Steps that require a superuser session: reconfig and the write barrier.

use tokio::time::Instant;

use crate::cluster::Unreachable;
use crate::cluster::change::reconfigure;
use crate::cluster::change::reconfigure::ReconfigError;
use crate::cluster::change::reconfigure::reconfigure_with;
use crate::engine::Context;
use crate::engine::executor::StepOutcome;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::ensemble::service_address_drift::drifted;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::zookeeper::message::Reconfig;

/// Changes the member list.
pub(crate) async fn reconfigure(
    context: &Context<'_>,
    seen: &Observed,
    via: ServerId,
    change: &Reconfig,
    by: Instant,
) -> Result<StepOutcome, Error> {
    let (cluster, name) = (context.cluster, &seen.name);
    let ask =
        async |via| reconfigure_with(cluster, name, &security(seen, via), via, change, by).await;
    send_as_superuser(seen, via, ask).await
}

/// Commits a write.
pub(crate) async fn barrier(
    context: &Context<'_>,
    seen: &Observed,
    via: ServerId,
    by: Instant,
) -> Result<StepOutcome, Error> {
    let (cluster, name) = (context.cluster, &seen.name);
    let ask = async |via| reconfigure::barrier(cluster, name, &security(seen, via), via, by).await;
    send_as_superuser(seen, via, ask).await
}

fn security(seen: &Observed, id: ServerId) -> ServerSecurity {
    let pod = seen.members.get(&id).and_then(|it| it.pod.as_ref());
    pod.map(|it| it.security.clone()).unwrap_or_default()
}

/// Sends a request through `via`, then through other voters while the password is rejected. Servers
/// load a new password only on restart, and the leader trusts the check of the server that received
/// the request.
async fn send_as_superuser(
    seen: &Observed,
    via: ServerId,
    ask: impl AsyncFn(ServerId) -> Result<(), ReconfigError>,
) -> Result<StepOutcome, Error> {
    let mut done = ask(via).await;
    let others = seen.voters_in_sync().into_iter();
    for other in others.filter(|other| *other != via) {
        if !done.as_ref().is_err_and(ReconfigError::is_denied) {
            break;
        }
        done = ask(other).await;
    }
    match done {
        Ok(()) => Ok(StepOutcome::Done),
        Err(why) if !why.is_permanent() => {
            Ok(StepOutcome::Unconfirmed(format!("server {via}: {why}")))
        }
        Err(ReconfigError::Password(fault)) => Err(fault.into()),
        Err(why) => Err(reconfig_error(seen, via, &why)),
    }
}

fn reconfig_error(seen: &Observed, via: ServerId, why: &ReconfigError) -> Error {
    let name = &seen.name;
    let text = format!("the members of ensemble {name} cannot be changed: server {via}: {why}");
    let mut error = Error::new(Kind::Cluster, text);
    if let ReconfigError::Unreachable(Unreachable::Forbidden(denied)) = why {
        error = error.lacking(denied);
    }
    if !why.is_denied() {
        return error.hint(command!("kubectl zk exec {} conf", name));
    }
    let secret = name.identity();
    error
        .hint(format!(
            "the servers do not accept the password in Secret {secret}: was it recreated? Servers \
             learn a new password only when they restart"
        ))
        .hint(password_reload_command(seen))
}

/// Returns a command that makes at least one server load the password. `restart` refuses while
/// addresses have drifted, and one server with the password is enough to repair those.
fn password_reload_command(seen: &Observed) -> Suggestion {
    let differ = |list| !drifted(seen, list).is_empty();
    let leader = seen.leader().map(|(leader, _)| leader.id);
    let mut followers = seen.voters_in_sync().into_iter();
    let follower = followers.find(|id| Some(*id) != leader);
    match follower.filter(|_| seen.committed().is_some_and(differ)) {
        Some(id) => command!("kubectl delete pod {}", seen.name.pod(id)),
        None => command!("kubectl zk restart {}", seen.name),
    }
}
