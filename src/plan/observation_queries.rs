//! Queries on an observation that several planners share.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::quorum;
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
