//! Warns of a long election, and names the clients whose sessions it outlasts.
//! It has the threshold below which a snapshot is negligible, and the limit on the named clients.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use futures::future::join_all;

use crate::cluster::observe::connected_clients::client_connections;
use crate::cluster::observe::connected_clients::describe_client;
use crate::engine::Context;
use crate::engine::detailed_inspection::add_timings;
use crate::ensemble::Observed;
use crate::ensemble::formatting::count;
use crate::plan::client_impact::OWN_POD;
use crate::plan::guard::election::Election;
use crate::text::Text;

/// If the size promises a faster snapshot, the servers' timings are not worth their requests.
const NEGLIGIBLE: Duration = Duration::from_millis(10);

/// The number of clients that a warning names.
const EXAMPLES: usize = 5;

pub(super) async fn warnings(
    context: &Context<'_>,
    seen: &Observed,
    election: &Election,
) -> Vec<Text> {
    if seen.forecast().is_none_or(|it| it.snapshot < NEGLIGIBLE) {
        return Vec::new();
    }
    let mut seen = Box::new(seen.clone());
    Box::pin(add_timings(context, &mut seen)).await;
    context.cluster.set_forecast(&seen.name, seen.forecast());
    let mut all = Vec::new();
    if let Some((pause, text)) = election.pause(&seen) {
        all.push(text.into());
        all.extend(
            short_sessions(context, &seen, pause)
                .await
                .into_iter()
                .map(Text::from),
        );
    }
    all.extend(election.danger(&seen));
    all
}

/// A new leader gives every session its full timeout again, but a client such as Curator gives its
/// session up by its own clock.
async fn short_sessions(context: &Context<'_>, seen: &Observed, pause: Duration) -> Vec<String> {
    let cluster = context.cluster;
    let pods = seen
        .serving()
        .filter_map(|(it, _)| Some((it.id, it.pod.as_ref()?)));
    let lists = join_all(pods.map(async |(id, pod)| (id, client_connections(cluster, pod).await)));
    let mut warnings = Vec::new();
    let mut sessions: BTreeMap<(IpAddr, Duration), usize> = BTreeMap::new();
    for (id, list) in lists.await {
        let list = list.unwrap_or_else(|why| {
            warnings.push(format!("the sessions of server {id} are unknown: {why}"));
            Vec::new()
        });
        for connection in list.iter().filter(|it| !OWN_POD.contains(&it.address)) {
            if let Some(timeout) = connection.timeout.filter(|it| *it < pause) {
                *sessions.entry((connection.address, timeout)).or_default() += 1;
            }
        }
    }
    let total: usize = sessions.values().sum();
    let mut clients = Vec::from_iter(sessions);
    clients.sort_by_key(|(_, number)| Reverse(*number));
    let mut names = Vec::new();
    for ((address, timeout), number) in clients.iter().take(EXAMPLES) {
        let client = describe_client(cluster, *address).await;
        names.push(format!(
            "{number} of {client} with {} s",
            timeout.as_secs_f64()
        ));
    }
    names.extend((EXAMPLES < clients.len()).then(|| "and more".to_owned()));
    warnings.extend((0 < total).then(|| {
        format!(
            "the pause outlasts the timeout of {}, which a client may then give up: {}",
            count(total, "session"),
            names.join(", ")
        )
    }));
    warnings
}
