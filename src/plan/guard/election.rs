//! Predicts the election that a plan causes, and how long it pauses writes. Holds the warnings
//! about that pause and about a short `initLimit`.

use std::time::Duration;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::forecast::BRIEF_PAUSE;
use crate::ensemble::forecast::about;
use crate::ensemble::membership::Role;
use crate::health::checks::init_limit;
use crate::health::running;
use crate::plan::observation_queries::voters;
use crate::plan::step::Step;
use crate::text::Text;
use crate::text::text;

/// An election that a plan will cause.
pub(crate) struct Election {
    leader: ServerId,
    /// Whether it cannot begin before a restarted voter is back, as with one or two voters.
    needs_restarted_voter: bool,
    /// The settings of the servers that take part in it, at that time.
    servers: Vec<Ensemble>,
    /// The settings of the update that causes it.
    wanted: Option<Ensemble>,
}

impl Election {
    /// `wanted` has the settings of an update, which reaches the leader last.
    pub(crate) fn of(seen: &Observed, steps: &[Step], wanted: Option<&Ensemble>) -> Option<Self> {
        let (leader, voters) = (seen.leader()?.0.id, voters(seen));
        let is_restarted = |id: &ServerId| {
            steps.iter().any(|step| {
                matches!(step, Step::Restart { server, .. } | Step::Empty { server, .. } if server == id)
            })
        };
        let takes_its_vote = |step: &Step| {
            matches!(step, Step::Reconfigure { join, leave, .. }
                if leave.contains(&leader) || join.get(&leader) == Some(&Role::Observer))
        };
        let needs_restarted_voter = voters.len() < 3 && voters.iter().any(is_restarted);
        if !(needs_restarted_voter || is_restarted(&leader) || steps.iter().any(takes_its_vote)) {
            return None;
        }
        let servers = running::servers(seen)
            .into_iter()
            .filter(|(id, _)| *id != leader || needs_restarted_voter && voters.len() == 2)
            .map(|(id, present)| {
                let next = wanted.cloned().or_else(|| running::template(seen, id));
                next.filter(|_| id != leader && is_restarted(&id))
                    .unwrap_or(present)
            });
        Some(Self {
            leader,
            needs_restarted_voter,
            servers: servers.collect(),
            wanted: wanted.cloned(),
        })
    }

    /// Returns the pause and its description, unless it is brief.
    pub(crate) fn pause(&self, seen: &Observed) -> Option<(Duration, String)> {
        let forecast = seen.forecast()?;
        let (pause, when) = if self.needs_restarted_voter {
            let why = "while a voter loads its data and the leader writes a snapshot";
            (forecast.start + forecast.snapshot, why.to_owned())
        } else {
            let why = "because the next leader first writes a snapshot";
            let when = format!("when server {} stops leading, {why}", self.leader);
            (forecast.snapshot, when)
        };
        let text = format!("writes will pause for {} {when}", about(pause));
        (BRIEF_PAUSE < pause).then_some((pause, text))
    }

    /// Describes the danger that the followers give up on the next leader, with its cure.
    pub(crate) fn danger(&self, seen: &Observed) -> Option<Text> {
        let case = init_limit::case(seen, self.servers.iter())?;
        let present = seen.ensemble()?.init_timeout();
        let cure = match &self.wanted {
            Some(it) if init_limit::case(seen, [it].into_iter()).is_none() => {
                Some("; the elections after this update have the new limit".into())
            }
            Some(it) if it.init_timeout() != present => {
                case.fix.map(|it| text!("; use this limit instead: {}", it))
            }
            _ => case.fix.map(|it| text!("; raise it first: {}", it)),
        };
        Some(text!(
            "this command causes an election, and {}{}",
            case.what,
            cure.unwrap_or_default()
        ))
    }
}
