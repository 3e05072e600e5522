//! Orders the servers for a session, so that long listings spare the leader.

use std::collections::BTreeMap;

use crate::engine::Context;
use crate::engine::ensemble_lookup::servers_with_pods;
use crate::engine::stale_servers::modes;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::external_and_standalone::describe_standalone;
use crate::error::Error;
use crate::error::Kind;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Workload {
    /// It costs a server less than finding the leader would.
    OneRead,
    /// One child list. The first server will do, unless it leads and the list is long.
    OneList,
    ManyReads,
    Writes,
}

/// Returns the servers to try, best first.
pub(crate) async fn candidates<'a>(
    context: &Context<'_>,
    seen: &'a Observed,
    only: Option<ServerId>,
    workload: Workload,
) -> Result<Vec<(ServerId, &'a Pod)>, Error> {
    let ids = servers_with_pods(seen, only.as_slice())?;
    let mut servers: Vec<(ServerId, &Pod)> = ids
        .into_iter()
        .filter_map(|id| Some((id, seen.members.get(&id)?.pod.as_ref()?)))
        .collect();
    let modes = if matches!(workload, Workload::OneRead | Workload::OneList) || servers.len() == 1 {
        BTreeMap::new()
    } else {
        modes(context, &servers).await
    };
    let standalone: Vec<ServerId> = modes
        .iter()
        .filter_map(|(id, mode)| (*mode == Mode::Standalone).then_some(*id))
        .collect();
    if !standalone.is_empty() {
        let text = describe_standalone(&standalone);
        if workload == Workload::Writes {
            return Err(
                Error::new(Kind::Refused, format!("cannot change znodes: {text}"))
                    .hint("to change the data of one server, select it with --id N"),
            );
        }
        context.ui.warning(&text);
    }
    let preferred = [Mode::Observer, Mode::Follower, Mode::Leader];
    let rank = |id: &ServerId| {
        preferred
            .iter()
            .position(|it| Some(it) == modes.get(id))
            .unwrap_or(preferred.len())
    };
    servers.sort_by_key(|(id, pod)| (pod.deleting, rank(id), !pod.ready));
    Ok(servers)
}

/// Returns the mode of the first server, or `None` if it does not answer or any runs standalone.
pub(super) async fn mode_of_first(
    context: &Context<'_>,
    servers: &[(ServerId, &Pod)],
) -> Option<Mode> {
    let modes = modes(context, servers).await;
    let mode = modes.get(&servers.first()?.0)?;
    modes
        .values()
        .all(|it| *it != Mode::Standalone)
        .then_some(*mode)
}
