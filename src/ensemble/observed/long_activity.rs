//! Says what a server with much data is doing before it serves, and for how long.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::forecast::BRIEF_PAUSE;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::forecast::about;
use crate::ensemble::observed::server_stage::Stage;

impl Member {
    /// Completes "server 1 is …". Returns `None` if the server is failing or overdue.
    pub(crate) fn long_activity(
        &self,
        seen: &Observed,
        forecast: Option<Forecast>,
    ) -> Option<String> {
        let assumption = forecast.map_or(" if the tree fills the heap", |_| "");
        let forecast = forecast.or_else(|| self.forecast_for_heap(seen))?;
        let pod = self.pod.as_ref()?;
        let is_failing = pod.exception.is_some() || pod.node_trouble.is_some();
        if is_failing || pod.deleting || self.has_looked_long(seen.now) {
            return None;
        }
        let has_leader = seen.leader().is_some();
        let is_new = has_leader && self.claim.as_ref().is_none_or(|it| !it.marked);
        let (what, time, rest) = match self.stage() {
            Stage::Starting | Stage::Unreachable(_) if !is_new && pod.may_be_loading(seen.now) => {
                ("loading its data, which takes", forecast.start, "")
            }
            Stage::Looking if has_leader => (
                "syncing with the leader, which takes",
                forecast.full_sync(),
                " for a full copy",
            ),
            Stage::Looking if seen.is_majority(|it: &Self| it.stage() == Stage::Looking) => (
                "electing a leader, which first writes a snapshot for",
                forecast.snapshot,
                "",
            ),
            _ => return None,
        };
        (BRIEF_PAUSE < time && !self.is_stuck(seen))
            .then(|| format!("{what} {}{rest}{assumption}", about(time)))
    }

    /// Returns `None` if the disk never had data, or the heap is too small for a long wait.
    fn forecast_for_heap(&self, seen: &Observed) -> Option<Forecast> {
        let has_data = self.claim.as_ref().is_some_and(|it| it.marked);
        let ensemble = seen.ensemble().filter(|it| 0 < it.allowance().start)?;
        has_data.then(|| Forecast::for_heap(ensemble))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::fixture;

    #[test]
    fn only_a_long_load_is_explained() {
        let mut seen = fixture::ensemble(1, 0);
        let mut server = seen.members.values().next().unwrap().clone();
        server.probe = Probe::Refused;
        let pod = server.pod.as_mut().unwrap();
        (pod.ready, pod.running, pod.running_since) = (false, true, Some(seen.now));
        pod.node = Some("n1".to_owned());
        let activity = |seen: &Observed, seconds| {
            let start = Duration::from_secs(seconds);
            let snapshot = start / 2;
            server.long_activity(seen, Some(Forecast { snapshot, start }))
        };
        let loading = "loading its data, which takes about 40 s";
        assert_eq!(activity(&seen, 40).as_deref(), Some(loading));
        assert_eq!(activity(&seen, 3), None);
        seen.now += 300;
        assert_eq!(activity(&seen, 40), None);
    }
}
