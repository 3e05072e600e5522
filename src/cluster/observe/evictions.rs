//! Finds kubelet evictions in events. The replacement pod has no record of them.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Event;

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

impl Cluster {
    /// Returns each server's recent eviction messages, newest last. Events are fetched only for
    /// recently recreated pods.
    pub(crate) async fn evictions(&self, seen: &Observed) -> Fact<BTreeMap<ServerId, Vec<String>>> {
        let since = (seen.now - RECENT).max(seen.created.unwrap_or(0) + FIRST_POD_WINDOW);
        let mut all = BTreeMap::new();
        for member in seen.members.values() {
            if let Some(pod) = member.pod.as_ref().filter(|it| Some(since) < it.created) {
                let events = lists::events(&self.client, &seen.namespace, "Pod", &pod.name).await;
                let Some(events) = events else {
                    return Fact::Unknown;
                };
                all.insert(member.id, eviction_messages(events, since));
            }
        }
        Fact::Known(all)
    }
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
