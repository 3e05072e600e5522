//! Derives the state of the quorum from the servers' probe responses.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::join;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::voter_count;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::zxid;

/// The reason why the quorum could not be verified.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Unverified {
    /// There is no leader.
    #[error("no server leads")]
    NoLeader,
    /// No responding server is the leader, but there may be a majority that includes these servers,
    /// which could not be probed.
    #[error("{} could not be asked", servers(.0.iter().copied()))]
    Unasked(BTreeSet<ServerId>),
    /// Several servers claim to be the leader, during a handover or a split brain.
    #[error("servers {0} both claim to be the leader")]
    TwoLeaders(String),
    /// The leader does not report its configuration.
    #[error("the leader does not report its configuration: is `conf` in 4lw.commands.whitelist?")]
    NoConfig,
    /// A voter does not serve.
    #[error("server {0} is not serving yet")]
    Missing(ServerId),
    /// A voter uses a different list, or a different version of it.
    #[error("server {0} uses a different configuration than the leader")]
    Differs(ServerId),
    /// The leader has fewer followers in sync than voters.
    #[error("the leader has {synced} of {wanted} followers in sync")]
    Unsynced {
        /// Voting followers in sync.
        synced: u64,
        /// The number of voters other than the leader.
        wanted: u64,
    },
}

impl Observed {
    /// Returns the serving members with their responses.
    pub(crate) fn serving(&self) -> impl Iterator<Item = (&Member, &ProbeResponse)> {
        self.members
            .values()
            .filter_map(|member| Some((member, member.answer()?)))
    }

    /// Returns the pods whose current log the API server can fetch.
    pub(crate) fn pods_with_logs(&self) -> impl Iterator<Item = (ServerId, &Pod)> {
        let pods = self
            .members
            .values()
            .filter_map(|it| Some((it.id, it.pod.as_ref()?)));
        pods.filter(|(_, pod)| pod.running && pod.node_trouble.is_none())
    }

    /// Returns the servers that claim to be the leader. During a handover there may briefly be more
    /// than one.
    pub(crate) fn leaders(&self) -> Vec<&Member> {
        let leads = |mode| matches!(mode, Mode::Leader | Mode::Standalone);
        self.serving()
            .filter(|(_, answer)| leads(answer.mode))
            .map(|(member, _)| member)
            .collect()
    }

    /// Returns the leader if there is exactly one.
    pub(crate) fn leader(&self) -> Option<(&Member, &ProbeResponse)> {
        match self.leaders()[..] {
            [leader] => Some((leader, leader.answer()?)),
            _ => None,
        }
    }

    /// The committed configuration: the leader's, else the newest that a serving server uses.
    pub(crate) fn committed(&self) -> Option<&Membership> {
        let leaders = self.leader().and_then(|(_, answer)| answer.config.as_ref());
        leaders.or_else(|| {
            self.serving()
                .filter_map(|(_, answer)| answer.config.as_ref())
                .max_by_key(|config| config.version)
        })
    }

    /// Verifies the quorum and returns its leader. There must be exactly one leader, and every
    /// voter in its member list must be serving, in sync, and using the same list and version.
    ///
    /// # Errors
    /// Returns the first condition that does not hold.
    pub(crate) fn verify(&self) -> Result<ServerId, Unverified> {
        let (leader, answer) = match &self.leaders()[..] {
            [] => return Err(Unverified::NoLeader),
            [leader] => (leader.id, leader.answer().ok_or(Unverified::NoLeader)?),
            many => {
                return Err(Unverified::TwoLeaders(join(
                    many.iter().map(|member| member.id),
                )));
            }
        };
        let config = answer.config.as_ref().ok_or(Unverified::NoConfig)?;
        for (id, _) in config.voters() {
            let voter = self
                .response_of(id)
                .filter(|answer| answer.votes())
                .ok_or(Unverified::Missing(id))?;
            if !voter.uses(config) {
                return Err(Unverified::Differs(id));
            }
        }
        let wanted = config.voters().count().saturating_sub(1) as u64;
        match answer.voting_followers() {
            Some(synced) if synced < wanted => Err(Unverified::Unsynced { synced, wanted }),
            _ => Ok(leader),
        }
    }

    /// Returns the reason to report when no quorum is observed: the error of [`Self::verify`],
    /// unless servers that could not be probed may have a quorum.
    pub(crate) fn no_quorum_reason(&self) -> Unverified {
        let silent = self.members.values().filter(|it| it.is_state_unknown());
        let silent: BTreeSet<ServerId> = silent.map(|it| it.id).collect();
        let may_serve = |it: &Member| it.answer().is_some() || it.is_state_unknown();
        match self.verify() {
            Err(Unverified::NoLeader) if !silent.is_empty() && self.is_majority(may_serve) => {
                Unverified::Unasked(silent)
            }
            verified => verified.err().unwrap_or(Unverified::NoConfig),
        }
    }

    /// Whether enough other voters may be running to form a majority from which server `id` could
    /// sync an empty disk.
    pub(crate) fn can_resync(&self, id: ServerId) -> bool {
        let runs = |it: &Member| {
            it.is_state_unknown() || !matches!(it.probe, Probe::Refused | Probe::NotAsked)
        };
        self.is_majority(|it| it.id != id && runs(it))
    }

    /// Whether the members that match `counts` are a majority of the voters. The voters are taken
    /// from the committed member list, else from the intent, else they are all members.
    pub(crate) fn is_majority(&self, counts: impl Fn(&Member) -> bool) -> bool {
        let all = match (self.committed(), self.ensemble()) {
            (Some(list), _) => voters(list),
            (None, Some(ensemble)) => ensemble.replicas.ids().collect(),
            (None, None) => self.members.keys().copied().collect(),
        };
        let voting = all.iter().filter_map(|id| self.members.get(id));
        voter_count::quorum(all.len()) <= voting.filter(|it| counts(it)).count()
    }

    /// Whether no server serves, although enough are running to elect a leader.
    pub(crate) fn is_electing(&self) -> bool {
        self.serving().next().is_none()
            && self.is_majority(|it| matches!(it.probe, Probe::NotServing))
    }

    /// Returns a server's probe response if it is serving.
    pub(crate) fn response_of(&self, id: ServerId) -> Option<&ProbeResponse> {
        self.members.get(&id)?.answer()
    }

    /// Whether a server is serving in `role` with the same member list as the leader.
    pub(crate) fn is_converged(&self, id: ServerId, role: Role) -> bool {
        let list = self.leader().and_then(|(_, leader)| leader.config.as_ref());
        let plays = |answer: &ProbeResponse| match role {
            Role::Participant => answer.votes(),
            Role::Observer => answer.mode == Mode::Observer,
        };
        let answer = self.response_of(id).filter(|answer| plays(answer));
        answer
            .zip(list)
            .is_some_and(|(answer, list)| answer.uses(list))
    }

    /// Returns the servers in the leader's member list that are not serving with that list in their
    /// listed role.
    pub(crate) fn unconverged_members(&self) -> BTreeSet<ServerId> {
        let list = self.leader().and_then(|(_, leader)| leader.config.as_ref());
        let lines = list.into_iter().flat_map(|list| &list.servers);
        let late = lines.filter(|(id, line)| !self.is_converged(**id, line.role));
        late.map(|(id, _)| *id).collect()
    }

    /// Whether the voters are known: a server reported the list, or is standalone, and so has no list and no peers.
    pub(crate) fn knows_voters(&self) -> bool {
        self.committed().is_some() || self.standalone().is_some()
    }

    /// Whether a voter that could not be probed must be out of sync, because the responding
    /// followers account for the leader's whole count.
    pub(crate) fn is_uncounted_by_leader(&self, id: ServerId) -> bool {
        let list = self.leader().and_then(|(_, leader)| leader.config.as_ref());
        let votes = list.is_some_and(|list| list.voters().any(|(voter, _)| voter == id));
        votes && self.unconfirmed_synced_voters() == Some(0)
    }

    /// Returns the number of voters that the leader counts as in sync, including itself, minus
    /// those confirmed by their own responses.
    pub(crate) fn unconfirmed_synced_voters(&self) -> Option<usize> {
        let (_, leader) = self.leader()?;
        let followers = usize::try_from(leader.voting_followers()?).ok()?;
        Some((followers + 1).saturating_sub(self.voters_in_sync().len()))
    }

    /// Returns the sole leader if it is in standalone mode.
    pub(crate) fn standalone(&self) -> Option<ServerId> {
        let (leader, answer) = self.leader()?;
        (answer.mode == Mode::Standalone).then_some(leader.id)
    }

    /// Returns the committed voters that are serving as voters. A follower serves only once it is
    /// in sync.
    pub(crate) fn voters_in_sync(&self) -> BTreeSet<ServerId> {
        if let Some(id) = self.standalone() {
            return [id].into();
        }
        let Some(config) = self.committed() else {
            return BTreeSet::new();
        };
        let serves = |id: &ServerId| self.response_of(*id).is_some_and(ProbeResponse::votes);
        let stale = self.stale_side().map(|it| it.servers).unwrap_or_default();
        voters(config)
            .difference(&stale)
            .copied()
            .filter(serves)
            .collect()
    }

    /// Returns the number of transactions by which a server trails the leader. Counters of
    /// different epochs cannot be compared, so the result is then `None`, except that a follower
    /// has no lag while the leader's epoch has no transactions.
    pub(crate) fn lag(&self, id: ServerId) -> Option<u64> {
        let (_, leader) = self.leader()?;
        let answer = self.response_of(id)?;
        let fresh = leader.zxid.counter() == 0 && answer.mode == Mode::Follower;
        zxid::lag(leader.zxid, answer.zxid).or(fresh.then_some(0))
    }
}

impl ProbeResponse {
    /// Whether the server uses this member list.
    pub(crate) fn uses(&self, list: &Membership) -> bool {
        self.config
            .as_ref()
            .is_some_and(|own| own.is_equivalent(list))
    }

    /// Whether the server is in a voting mode.
    pub(crate) fn votes(&self) -> bool {
        matches!(self.mode, Mode::Leader | Mode::Follower | Mode::Standalone)
    }

    /// Returns a leader's number of voting followers in sync.
    pub(crate) fn voting_followers(&self) -> Option<u64> {
        let monitor = self.monitor.as_ref()?;
        Some(
            monitor
                .synced_followers?
                .saturating_sub(monitor.synced_non_voting_followers.unwrap_or(0)),
        )
    }
}

/// The ids of a list's voters.
pub(crate) fn voters(config: &Membership) -> BTreeSet<ServerId> {
    config.voters().map(|(id, _)| id).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::Zxid;
    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::fixture::response_mut;

    #[track_caller]
    fn lag(leader: u64, follower: u64) -> Option<u64> {
        let mut seen = fixture::ensemble(3, 3);
        let [first, second] = [1, 2].map(|id| ServerId::try_from(id).unwrap());
        response_mut(seen.members.get_mut(&first).unwrap()).zxid = Zxid(leader);
        response_mut(seen.members.get_mut(&second).unwrap()).zxid = Zxid(follower);
        seen.lag(second)
    }

    #[test]
    fn counters_are_compared_within_an_epoch() {
        assert_eq!(lag(0x1_0000_0009, 0x1_0000_0004), Some(5));
        assert_eq!(lag(0x1_0000_0004, 0x1_0000_0009), Some(0));
        assert_eq!(lag(0x2_0000_0001, 0x1_0000_0004), None);
        assert_eq!(lag(0x2_0000_0000, 0x1_0000_0004), Some(0));
    }
}
