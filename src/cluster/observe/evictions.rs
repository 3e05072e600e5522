//! Finds kubelet evictions in events. The replacement pod has no record of them.
//! Holds the period for which an eviction counts towards the finding `evicted`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Event;
use kube::Api;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::observe::lists;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Fact;

/// The period for which an eviction counts, in seconds.
const RECENT: i64 = 600;

/// A pod created within this many seconds of the ensemble is a server's first, so no eviction
/// preceded it.
const FIRST_POD_WINDOW: i64 = 10;

/// Returns each server's recent eviction messages, newest last. One list serves all pods, and
/// it is fetched only if a pod was recently recreated.
pub(crate) async fn evictions(
    cluster: &Cluster,
    seen: &Observed,
) -> Fact<BTreeMap<ServerId, Vec<String>>> {
    let since = (seen.now - RECENT).max(seen.created.unwrap_or(0) + FIRST_POD_WINDOW);
    let recreated: Vec<(ServerId, &String)> = seen
        .members
        .values()
        .filter_map(|member| {
            let pod = member.pod.as_ref().filter(|it| Some(since) < it.created)?;
            Some((member.id, &pod.name))
        })
        .collect();
    if recreated.is_empty() {
        return Fact::Known(BTreeMap::new());
    }
    let api: Api<Event> = Api::namespaced(cluster.client.clone(), &seen.namespace);
    let evicted = ListParams::default().fields("involvedObject.kind=Pod,reason=Evicted");
    let Ok(events) = lists::list(&api, &evicted).await else {
        return Fact::Unknown;
    };
    let messages = recreated.into_iter().map(|(id, pod)| {
        let own = events
            .iter()
            .filter(|it| it.involved_object.name.as_ref() == Some(pod));
        (id, eviction_messages(own.cloned().collect(), since))
    });
    Fact::Known(messages.collect())
}

fn eviction_messages(mut events: Vec<Event>, since: i64) -> Vec<String> {
    let is_recent = |it: &Event| lists::time_of(it).is_some_and(|time| since <= time.as_second());
    events.retain(|it| it.reason.as_deref() == Some("Evicted") && is_recent(it));
    events.sort_by_key(lists::time_of);
    events.into_iter().filter_map(|it| it.message).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recent_ones_in_their_order() {
        let event = |(reason, second): (&str, u8)| {
            let time = format!("1970-01-01T00:00:{second:02}Z");
            let event = serde_json::json!({"metadata": {}, "involvedObject": {},
                "reason": reason, "message": second.to_string(), "lastTimestamp": time});
            serde_json::from_value(event).unwrap()
        };
        let all = [
            ("Evicted", 9),
            ("Killing", 8),
            ("Evicted", 4),
            ("Evicted", 5),
        ];
        assert_eq!(eviction_messages(all.map(event).into(), 5), ["5", "9"]);
    }
}
