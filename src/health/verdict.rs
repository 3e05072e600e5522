//! The overall health verdict and the quorum arithmetic behind it (ZooKeeper Administrator's Guide:
//! a majority of voters decides). Holds the words of the summary line of `status`.

use std::collections::BTreeSet;

use schemars::JsonSchema;

use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Probe;

/// Ends the summary of several leaders.
pub(super) const DIVERGING: &str = "their data may differ";

/// The overall health of an ensemble.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema)]
#[schemars(rename_all = "lowercase")]
pub(crate) enum Verdict {
    /// Every voter is serving and in sync, so the ensemble has its full fault tolerance.
    Healthy,
    /// The ensemble is serving, but a voter is missing or behind, or there is a warning or critical
    /// finding.
    Degraded,
    /// So many voters are down or not serving that the rest cannot form a majority.
    #[schemars(rename = "no quorum")]
    NoQuorum,
    /// `scale --replicas 0` has stopped all servers.
    Stopped,
    /// Too few servers could be probed, or none reports the voters.
    Unknown,
}

impl Verdict {
    /// Returns the name used in text and structured output.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Healthy => "healthy",
            Self::Degraded => "degraded",
            Self::NoQuorum => "no quorum",
            Self::Stopped => "stopped",
            Self::Unknown => "unknown",
        }
    }
}

/// The verdict and the numbers behind it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Summary {
    /// The overall health.
    pub(crate) verdict: Verdict,
    /// The leader, if there is exactly one.
    pub(crate) leader: Option<ServerId>,
    /// The number of servers that claim to be the leader.
    pub(crate) leaders: usize,
    /// The number of voters: from the member list, else the desired state, else the server count.
    pub(crate) voters: usize,
    /// The number of voters in sync, if known.
    pub(crate) in_sync: Option<usize>,
    /// The number of serving servers, including non-voters.
    pub(crate) serving: usize,
    /// The number of further failures that the quorum survives. `None` if unknown or there is no
    /// quorum.
    pub(crate) survives: Option<usize>,
    /// The total number of servers.
    pub(crate) servers: usize,
    /// The number of servers that could not be probed.
    pub(crate) silent: usize,
    /// Whether servers are following a leader that could not be probed.
    pub(crate) unseen_leader: bool,
    /// Whether some voters have more votes than others.
    pub(crate) weighted: bool,
    /// Whether the voter count is the expected pod count, because no server reports the voters.
    pub(crate) counted: bool,
    /// The number of standalone servers, if there are several and no other leader; otherwise 0.
    pub(crate) standalone: usize,
}

/// Assesses the quorum.
///
/// The servers' own responses take precedence. If too many are down or not serving for a majority,
/// a remaining leader just has not noticed yet. Otherwise a serving leader proves a quorum, and its
/// follower count covers the unreachable servers. A failed probe alone is no evidence.
pub(crate) fn summarize(seen: &Observed) -> Summary {
    let voters = voter_count(seen);
    let serving = seen.members.values().filter(|it| serves(it)).count();
    let untold = 0 < serving && !seen.knows_voters();
    let leader = seen.leader().map(|(member, _)| member.id);
    let unseen_leader = seen.follows_unseen_leader();
    let standalone = Some(seen.standalone_servers().len());
    let standalone = standalone.filter(|count| 1 < *count && *count == seen.leaders().len());
    let led = !seen.leaders().is_empty() || unseen_leader;
    let weights = seen.committed().map(|list| &list.votes);
    let weights = weights.filter(|it| !it.is_simple_majority());
    let may_serve = may_serve(seen);
    let lost = match weights {
        Some(weights) => weights.survive(&may_serve).is_none(),
        None => may_serve.len() < quorum(voters) && !may_have_other_voters(seen),
    };
    let verdict = match seen.verify() {
        _ if seen.is_suspended() => Verdict::Stopped,
        Ok(_) if is_unsealed(seen) => Verdict::Degraded,
        Ok(_) => Verdict::Healthy,
        Err(_) if seen.standalone().is_some() && seen.members.len() == 1 => Verdict::Healthy,
        Err(_) if seen.standalone().is_some() => Verdict::Degraded,
        Err(_) if standalone.is_some() => Verdict::Degraded,
        Err(_) if untold => Verdict::Unknown,
        Err(_) if lost => Verdict::NoQuorum,
        Err(_) if led => with_voters_elsewhere(seen).unwrap_or(Verdict::Degraded),
        Err(_) => Verdict::Unknown,
    };
    let counted = seen.is_third_party() && seen.standalone().is_none();
    let counted = counted && seen.committed().is_none_or(|list| list.version.is_none());
    let least = weights.map_or(quorum(voters), |_| 1);
    let in_sync = InSync::of(seen, (unseen_leader && !lost).then_some(least));
    let is_undecided = seen.is_split() && seen.stale_side().is_none();
    let known = !untold && !is_undecided && (led || verdict != Verdict::Unknown);
    let survives = known && led && verdict != Verdict::NoQuorum && in_sync.is_certain();
    let stalled = seen.inspection.stalled_learners.known();
    let stalled = stalled.map_or_else(BTreeSet::new, |it| it & &seen.voters_in_sync());
    let keeping_up = in_sync.number().saturating_sub(stalled.len());
    let more = match weights {
        Some(weights) => weights.survive(&(&seen.voters_in_sync() - &stalled)),
        None => keeping_up.checked_sub(quorum(voters)),
    };
    let more = more.or((!stalled.is_empty()).then_some(0));
    Summary {
        verdict,
        leader,
        leaders: seen.leaders().len(),
        voters,
        in_sync: known.then_some(keeping_up),
        serving,
        survives: more.filter(|_| survives && !counted && seen.leaders().len() < 2),
        servers: seen.members.len(),
        silent: seen
            .members
            .values()
            .filter(|it| is_state_unknown(seen, it))
            .count(),
        unseen_leader,
        weighted: weights.is_some(),
        counted,
        standalone: standalone.unwrap_or(0),
    }
}

/// Returns the verdict if all local voters are in sync under one member list and the rest run
/// outside the namespace.
fn with_voters_elsewhere(seen: &Observed) -> Option<Verdict> {
    let (elsewhere, in_sync) = seen.external_voters();
    let are_all = seen.voters_in_sync().len() + elsewhere.len() == voter_count(seen);
    let mut lists = seen.serving().filter_map(|(_, it)| it.config.as_ref());
    let agree = lists.all(|list| Some(list) == seen.committed());
    (are_all && agree && !elsewhere.is_empty()).then_some(match in_sync {
        Some(count) if count == elsewhere.len() => Verdict::Healthy,
        Some(_) => Verdict::Degraded,
        None => Verdict::Unknown,
    })
}

/// Returns whether unreachable servers may have a member list other than the desired one, because a
/// scale is unfinished.
fn may_have_other_voters(seen: &Observed) -> bool {
    let scales = seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.verb == Operation::Scale);
    scales
        && seen.committed().is_none()
        && seen.members.values().any(|it| is_state_unknown(seen, it))
}

/// Returns the voters that are serving or whose state is unknown.
fn may_serve(seen: &Observed) -> BTreeSet<ServerId> {
    let may = |it: &Member| votes(seen, it.id) && (serves(it) || is_state_unknown(seen, it));
    let serving = seen.members.values().filter(|it| may(it));
    serving.map(|member| member.id).collect()
}

/// Returns whether a server votes, by the member list or else the desired state. Assumes so if
/// neither is known.
fn votes(seen: &Observed, id: ServerId) -> bool {
    match (seen.committed(), seen.ensemble()) {
        (Some(list), _) => list.voters().any(|(voter, _)| voter == id),
        (None, Some(ensemble)) => ensemble.roles().get(&id) == Some(&Role::Participant),
        (None, None) => true,
    }
}

/// Returns whether a server is serving in a quorum, which excludes read-only mode.
fn serves(member: &Member) -> bool {
    member
        .answer()
        .is_some_and(|answer| answer.mode != Mode::ReadOnly)
}

/// Returns whether a server's state is unknown. A refused connection or a missing pod is conclusive
/// for managed servers, but a manually created one may use another port or run elsewhere.
fn is_state_unknown(seen: &Observed, member: &Member) -> bool {
    let elsewhere =
        member.pod.is_none() && member.peer_service.is_none() && member.workload.is_none();
    match member.probe {
        Probe::Forbidden(_) | Probe::Unreachable(_) | Probe::UsedUp(_) => true,
        Probe::Refused => !seen.is_managed(),
        Probe::NotAsked if member.is_state_unknown() => true,
        Probe::NotAsked
            if seen
                .unfinished_adoption()
                .is_some_and(Adoption::involves_source) =>
        {
            elsewhere
        }
        Probe::NotAsked => !seen.is_managed() && elsewhere && !seen.lacks_pod(member.id),
        Probe::NotServing | Probe::Answered(_) => false,
    }
}

/// Counts the voters in sync: those that report it, plus unreachable ones that the leader counts.
struct InSync {
    reported: usize,
    counted: usize,
    /// A lower bound: an unreachable leader still implies a majority.
    lower_bound: Option<usize>,
}

impl InSync {
    fn of(seen: &Observed, least: Option<usize>) -> Self {
        let say = seen.voters_in_sync().len();
        let silent = |it: &Member| votes(seen, it.id) && is_state_unknown(seen, it);
        let silent = seen.members.values().filter(|it| silent(it)).count();
        let counted = seen
            .unconfirmed_synced_voters()
            .or(seen.external_voters().1);
        let counted = counted.unwrap_or(0).min(silent);
        Self {
            reported: say,
            counted,
            lower_bound: least,
        }
    }

    fn number(&self) -> usize {
        (self.reported + self.counted).max(self.lower_bound.unwrap_or(0))
    }

    /// The leader's count is uncertain, because it includes a hung follower until `syncLimit`
    /// expires.
    fn is_certain(&self) -> bool {
        self.counted == 0 && self.lower_bound.is_none()
    }
}

impl Summary {
    /// `healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure`
    pub(crate) fn line(&self) -> String {
        if self.verdict == Verdict::Stopped {
            return format!(
                "stopped · {} · disks kept",
                format_member_counts(self.voters, 0)
            );
        }
        if 0 < self.standalone {
            let (verdict, count) = (self.verdict.as_str(), self.standalone);
            return format!("{verdict} · {count} standalone servers · each has its own data");
        }
        let leader = match (self.leader, self.leaders) {
            (Some(id), _) => format!("leader {id}"),
            (None, 0) if self.unseen_leader => "a leader that could not be asked".to_owned(),
            (None, 0) => "no leader".to_owned(),
            (None, several) => format!("{several} leaders"),
        };
        let Some(in_sync) = self.in_sync else {
            if self.serving == 0 {
                return self.unreachable_line();
            }
            let serve = format!("{} of {} servers serve", self.serving, self.servers);
            if 1 < self.leaders {
                return [self.verdict.as_str(), &leader, &serve, DIVERGING].join(" · ");
            }
            return ["unknown", &leader, &serve, "voters unknown"].join(" · ");
        };
        let voters = if self.counted { "servers" } else { "voters" };
        let sync = format!("{in_sync} of {} {voters} in sync", self.voters);
        let survives = match self.survives {
            Some(0) => "survives no further failure".to_owned(),
            Some(1) => "survives 1 more failure".to_owned(),
            Some(number) => format!("survives {number} more failures"),
            None if self.counted => "no server tells how many vote".to_owned(),
            None if self.verdict == Verdict::NoQuorum && self.weighted => {
                "some have more votes than others".to_owned()
            }
            None if self.verdict == Verdict::NoQuorum => {
                format!("needs {} to serve", quorum(self.voters))
            }
            None if 1 < self.leaders => DIVERGING.to_owned(),
            None => "not all could be asked".to_owned(),
        };
        [self.verdict.as_str(), &leader, &sync, &survives].join(" · ")
    }

    /// Formats the line for an unknown verdict when no reachable server is serving.
    fn unreachable_line(&self) -> String {
        let silent = match self.silent {
            1 => "1 server".to_owned(),
            more => format!("{more} servers"),
        };
        let could = match self.servers - self.silent {
            0 => "the servers could not be asked".to_owned(),
            1 => format!("{silent} could not be asked, 1 does not serve"),
            more => format!("{silent} could not be asked, {more} do not serve"),
        };
        format!("unknown · {could}")
    }
}

fn voter_count(seen: &Observed) -> usize {
    let committed = seen
        .committed()
        .map(|config| config.voters().count())
        .filter(|&count| 0 < count);
    let intended = seen
        .ensemble()
        .map(|ensemble| ensemble.replicas.get().into());
    // A standalone server has no list: it is the only voter.
    let alone = seen.standalone().map(|_| 1);
    committed
        .or(alone)
        .or(intended)
        .unwrap_or(seen.members.len())
}

/// Returns whether a managed ensemble lacks its seal, so that its creation is unfinished.
fn is_unsealed(seen: &Observed) -> bool {
    seen.is_managed() && seen.sealed == Fact::Known(false)
}

#[cfg(test)]
mod tests;
