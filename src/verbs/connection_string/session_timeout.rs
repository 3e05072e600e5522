//! Says in `connection-string` when the servers' `maxSessionTimeout` would shorten an application's
//! default session timeout, which they do silently.

use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::engine::Context;
use crate::ensemble::settings::servers::CONFIG;
use crate::text::text;
use crate::tools::cluster::client_services::endpoints;
use crate::tools::view::connection::software::Software;
use crate::verbs::connection_string::ConnectionStringArgs;
use crate::verbs::connection_string::Resolved;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::word::Word;

const KEY: &str = "maxSessionTimeout";

pub(super) async fn print_if_cut(
    context: &Context<'_>,
    args: &ConnectionStringArgs,
    found: &Resolved,
) {
    let software = args.form.and_then(|it| it.software().ok());
    let Some(seconds) = software.and_then(Software::session_timeout) else {
        return;
    };
    let wanted = seconds * 1000;
    let Some(limit) = reported_limit(context, found)
        .await
        .filter(|it| *it < wanted)
    else {
        return;
    };
    let remedy = if found.services.iter().all(|it| it.is_ours) {
        context
            .look_up_advice(&args.name, &CONFIG.set_entry(KEY, wanted))
            .await
    } else {
        text!("set {KEY}={wanted} in zoo.cfg")
    };
    context.ui.status(&text!(
        "note: the servers cut this client's default session timeout from \
         {seconds} s to {} s; to allow it: {}",
        limit / 1000,
        remedy
    ));
}

/// Asks one ready server.
async fn reported_limit(context: &Context<'_>, found: &Resolved) -> Option<u32> {
    let (cluster, service) = (context.cluster, found.services.first()?);
    let endpoints = endpoints(cluster, service).await.ok()?;
    let endpoint = endpoints.iter().find(|it| it.ready)?;
    let destination = if service.is_ours {
        Destination::Managed(&endpoint.pod)
    } else {
        Destination::PodPort(&endpoint.pod, endpoint.port)
    };
    let (dial, deadline) = (cluster.dial(&cluster.namespace), cluster.deadline());
    let stream = Access::new(&*dial, destination, deadline)
        .client()
        .await
        .ok()?;
    let response = query_word(stream, Word::Conf, deadline).await.ok()?;
    let text = String::from_utf8_lossy(&response);
    text.lines()
        .find_map(|it| it.strip_prefix(KEY)?.strip_prefix('=')?.parse().ok())
}
