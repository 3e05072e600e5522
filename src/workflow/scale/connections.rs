//! Refuses a `scale` that removes servers whose clients would exceed the connection limits of the
//! remaining ones.

use std::net::IpAddr;

use futures::future::join_all;

use crate::cluster::observe::connected_clients::client_connections;
use crate::cluster::observe::connected_clients::pod_with_address;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::formatting::count;
use crate::ensemble::notation::Consent::Force;
use crate::error::Error;
use crate::error::Kind;
use crate::health::running;
use crate::plan::client_impact::OWN_POD;
use crate::plan::guard::connection_limits;
use crate::plan::members::scale::Goal;
use crate::text::text;
use crate::text::wording::Notation;

pub(super) async fn check(
    context: &Context<'_>,
    seen: &Observed,
    goal: Goal,
    force: bool,
) -> Result<(), Error> {
    let (roles, running) = (goal.roles(), running::servers(seen));
    if seen.members.keys().all(|id| roles.contains_key(id)) {
        return Ok(());
    }
    let remaining = roles
        .keys()
        .filter_map(|id| running.get(id).or(seen.ensemble()));
    let crowds =
        connection_limits::crowds(&list(context, seen).await, &remaining.collect::<Vec<_>>());
    let mut problems = Vec::new();
    for crowd in &crowds {
        let subject = match crowd.address {
            None => "the clients have".to_owned(),
            Some(address) => match pod_with_address(context.cluster, address).await {
                Some(pod) => format!("pod {pod} ({address}) has"),
                None => format!("client {address} has"),
            },
        };
        let problem = format!(
            "{subject} {}, and {} admits {} on {}",
            count(crowd.open, "connection"),
            crowd.setting.name(),
            crowd.admitted,
            count(roles.len(), "server")
        );
        // No update can raise the limit while a scale is unfinished.
        if crowd.open <= crowd.admitted || force || seen.is_scaling() {
            context.ui.warning(&problem);
        } else {
            problems.push(problem);
        }
    }
    if problems.is_empty() {
        return Ok(());
    }
    let text = format!(
        "cannot scale ensemble {}: {}",
        seen.name,
        problems.join("; ")
    );
    let raise = seen.advice(&connection_limits::raised_limits(&crowds, roles.len()));
    let force =
        (context.ui.wording().notation != Notation::Flags).then(|| text!("or add {}", Force));
    let error = Error::new(Kind::Refused, text)
        .hint(text!(
            "first raise the limit, at the present number of servers: {}",
            raise
        ))
        .hint("or close some of those connections, and try again");
    Err(force.into_iter().fold(error, Error::hint))
}

/// Returns the connections to all servers, and names those that may serve but do not list them.
async fn list(context: &Context<'_>, seen: &Observed) -> Vec<(IpAddr, bool)> {
    let lists = seen.members.values().map(async |member| {
        let pod = member
            .pod
            .as_ref()
            .filter(|it| it.ready || member.answer().is_some())?;
        let listed = client_connections(context.cluster, pod).await;
        if let Err(why) = &listed {
            context.ui.warning(&format!(
                "the clients of server {} are unknown: {why}",
                member.id
            ));
        }
        listed.ok()
    });
    let all = join_all(lists).await.into_iter().flatten().flatten();
    all.filter(|it| !OWN_POD.contains(&it.address))
        .map(|it| (it.address, it.uses_tls_port))
        .collect()
}
