//! Diagnoses running servers that cannot join a quorum.
//! It holds the time limit after which a leader election counts as stuck.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::trouble::GRACE_PERIOD_SECS;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::observed::trouble::exception;
use crate::ensemble::suggestion::command;

/// Seconds for which a majority may look for a quorum before the election counts as stuck.
const MAX_ELECTION_SECS: i64 = 60;

impl Member {
    /// Diagnoses a server whose log repeats an exception. Without a known remedy, the exception is
    /// only quoted.
    pub(super) fn diagnose_join_failure(&self, pod: &Pod, seen: &Observed) -> Option<Trouble> {
        let thrown = pod.exception.as_deref()?;
        let what = "it is running and cannot join";
        if let Some(length) = max_buffer_errors::rejected_length(thrown) {
            let why = "a record is larger than jute.maxbuffer allows, and not damaged";
            return Some(Trouble::lasting(
                format!("{what}: {why}: {thrown}"),
                seen.raise_max_buffer_command(length)
                    .unwrap_or_else(|| pod.logs_command().into()),
            ));
        }
        if exception::is_later_epoch(thrown) {
            // A quorum that serves without this server has every acknowledged write, unless its
            // disks were lost or restored.
            let caveat =
                "if the other servers' disks were lost or restored, back up its disk first";
            let replace = self
                .replace_command(seen)
                .filter(|_| seen.leader().is_some());
            return Some(Trouble::lasting(
                format!(
                    "{what}: it has accepted a later epoch than the leader's ({caveat}): {thrown}"
                ),
                replace.unwrap_or_else(|| pod.logs_command().into()),
            ));
        }
        Some(Trouble::new(
            format!("{what}: {thrown}"),
            false,
            pod.logs_command(),
        ))
    }

    /// Whether the server has looked for a quorum for longer than an election takes.
    pub(crate) fn has_looked_long(&self, now: i64) -> bool {
        let pod = self.pod.as_ref().filter(|it| !it.ready);
        let since = pod.and_then(|it| it.running_since.max(it.unready_since));
        // The time includes the server's start and the new leader's snapshot.
        let limit = MAX_ELECTION_SECS + pod.map_or(0, |it| i64::from(it.allowance().full_sync));
        matches!(self.probe, Probe::NotServing) && since.is_some_and(|it| it + limit < now)
    }

    /// Whether this server is in an election that will not finish: no server is serving, and either
    /// its log repeats an exception or a majority has been looking for too long.
    pub(crate) fn is_election_stuck(&self, seen: &Observed) -> bool {
        let has_looked_long = |member: &Self| member.has_looked_long(seen.now);
        let throws = self.pod.as_ref().is_some_and(|pod| pod.exception.is_some())
            && matches!(self.probe, Probe::NotServing);
        seen.serving().next().is_none()
            && (throws || has_looked_long(self) && seen.is_majority(has_looked_long))
    }

    /// Diagnoses a server that is looking for a quorum. Without the leader's address it will never
    /// find one.
    pub(super) fn diagnose_election(&self, pod: &Pod, seen: &Observed) -> Trouble {
        let what = "it is running and looking for a quorum";
        let started = pod
            .running_since
            .filter(|since| since + GRACE_PERIOD_SECS < seen.now);
        let started = started.filter(|_| seen.is_managed() && !seen.has_template_drift(self.id));
        let (what, fix) = match started.and_then(|since| seen.recreated_leader_service(since)) {
            Some(service) => (
                format!(
                    "{what}; the leader's Service {service} was created again, and this server may not know its address until it is restarted"
                ),
                command!("kubectl zk restart {} --id {}", seen.name, self.id),
            ),
            None => (what.to_owned(), pod.logs_command()),
        };
        Trouble::new(what, false, fix)
    }
}
