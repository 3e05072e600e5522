//! Queries on an observation that several planners share.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::quorum;
use crate::ensemble::observed::trouble::root_cause::OVERDUE_SECONDS;
use crate::plan::refusal::Refusal;
use crate::plan::step::Next;
use crate::plan::step::Reason;

/// Waits for a server, giving the cause of the delay. Refuses if the cause is not transient.
pub(crate) fn wait_for_server(
    seen: &Observed,
    id: ServerId,
    reason: impl Fn(ServerId, Option<String>) -> Reason,
) -> Next {
    let member = seen.members.get(&id);
    let trouble = member.and_then(|member| member.trouble(seen));
    match trouble {
        Some(trouble) if trouble.lasting => Next::Refuse(Refusal::Stuck(vec![(id, trouble.what)])),
        trouble => Next::Wait(reason(id, trouble.map(|trouble| trouble.what))),
    }
}

/// Returns the voters in the leader's member list.
pub(crate) fn voters(seen: &Observed) -> BTreeSet<ServerId> {
    let list = seen.leader().and_then(|(_, leader)| leader.config.as_ref());
    list.map(quorum::voters).unwrap_or_default()
}

/// Whether the server's node cannot be expected to stop its pod.
pub(crate) fn needs_force(id: ServerId, seen: &Observed) -> bool {
    let pod = seen.members.get(&id).and_then(|it| it.pod.as_ref());
    let overdue = |pod: &Pod| pod.due.is_some_and(|due| due + OVERDUE_SECONDS < seen.now);
    pod.is_some_and(|pod| pod.node_trouble.is_some() || overdue(pod))
}
