//! Safety checks for disks that are being lost: claims that are terminating or have lost their
//! volume. Such a server keeps serving but loses its data with its pod, so no majority may depend
//! on it.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::intent::voter_count;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::quorum;
use crate::plan::refusal::Refusal;

/// The voters: from the leader's list, else from the newest reported one, else from the intent.
fn voters(seen: &Observed) -> BTreeSet<ServerId> {
    let intended = || {
        let roles = seen.ensemble().map(Ensemble::roles).unwrap_or_default();
        let votes = roles
            .into_iter()
            .filter(|(_, role)| *role == Role::Participant);
        votes.map(|(id, _)| id).collect()
    };
    seen.committed().map_or_else(intended, quorum::voters)
}

/// Voters whose disks are being deleted.
pub(crate) fn affected_voters(seen: &Observed) -> BTreeSet<ServerId> {
    let losing = seen.losing_disks();
    losing.intersection(&voters(seen)).copied().collect()
}

/// Returns the servers whose disks do not count towards the majority that replacing `id` needs.
///
/// A retained volume keeps every acknowledged write if its pod goes, and can be bound again. It
/// counts unless the replacement would give up a serving disk that lasts.
pub(crate) fn at_risk(seen: &Observed, id: ServerId) -> BTreeSet<ServerId> {
    let mut losing = seen.losing_disks();
    if losing.contains(&id) || seen.response_of(id).is_none() {
        losing.retain(|other| !seen.retains_volume(*other));
    }
    losing
}

/// Returns the smallest larger size at which the voters that are losing their disks are a minority.
pub(crate) fn rescue_size(seen: &Observed) -> Option<Size> {
    let size = 2 * affected_voters(seen).len() + 1;
    let size = u8::try_from(size)
        .ok()
        .filter(|_| voters(seen).len() < size)?;
    size.try_into().ok()
}

/// Returns the voters that are in sync with a leader and are not losing their disks.
pub(crate) fn durable_voters(seen: &Observed) -> BTreeSet<ServerId> {
    let losing = seen.losing_disks();
    let stays = |id: &ServerId| !losing.contains(id) && seen.is_converged(*id, Role::Participant);
    voters(seen).into_iter().filter(stays).collect()
}

/// Returns whether a majority of voters is in sync and not losing its disks.
pub(crate) fn has_durable_majority(seen: &Observed) -> bool {
    voter_count::quorum(voters(seen).len()) <= durable_voters(seen).len()
}

/// Returns a refusal if voters are losing their disks, unless all of them are in `spared` and a
/// majority is in sync without them. `spared` holds the servers being restarted, which lose those
/// disks in any case.
pub(crate) fn change_refusal(seen: &Observed, spared: &BTreeSet<ServerId>) -> Option<Refusal> {
    let going = affected_voters(seen);
    let (voters, lasting) = (voters(seen).len(), durable_voters(seen).len());
    let rests_on_them = lasting < voter_count::quorum(voters);
    let refused = !going.is_empty() && (rests_on_them || !going.is_subset(spared));
    refused.then_some(Refusal::DisksGo {
        going,
        voters,
        lasting,
    })
}

/// Refuses to retain an ensemble's data if fewer than a majority of the voters' disks will remain.
/// Any majority holds every acknowledged write, whether or not it is in sync.
pub(crate) fn retention_refusal(seen: &Observed) -> Option<Refusal> {
    let (going, voters) = (affected_voters(seen), voters(seen).len());
    let lasting = voters - going.len();
    let refused = !going.is_empty() && lasting < voter_count::quorum(voters);
    refused.then_some(Refusal::DisksGo {
        going,
        voters,
        lasting,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::fixture;

    /// Returns `size` servers, of which the first `serving` serve and `ids` are losing their disks.
    pub(crate) fn losing(size: u8, serving: u8, ids: &[u8]) -> Observed {
        let mut seen = fixture::ensemble(size, serving);
        for member in seen.members.values_mut() {
            let goes = ids.contains(&member.id.get());
            member.claim = Some(Claim {
                source: None,
                uuid: None,
                name: format!("data-zk-server-{}-0", member.id),
                uid: "u".to_owned(),
                version: "1".to_owned(),
                deleting: goes,
                marked: true,
                phase: "Bound".to_owned(),
                reason: None,
                size: "1Gi".to_owned(),
            });
        }
        seen
    }

    fn ids(numbers: &[u8]) -> BTreeSet<ServerId> {
        let id = |number: &u8| ServerId::try_from(*number).unwrap();
        numbers.iter().map(id).collect()
    }

    /// Covers every size and set of lost disks, with and without sparing each.
    #[test]
    fn a_majority_on_disks_that_stay_is_needed_and_nobody_else_goes() {
        for size in 1..=5_u8 {
            for mask in 0..1_u32 << size {
                let gone: Vec<u8> = (1..=size).filter(|id| mask & 1 << (id - 1) != 0).collect();
                let seen = losing(size, size, &gone);
                let majority = usize::from(size) - gone.len() >= voter_count::quorum(size.into());
                let spared = change_refusal(&seen, &ids(&gone));
                assert_eq!(
                    spared.is_none(),
                    gone.is_empty() || majority,
                    "{size} {gone:?}"
                );
                assert_eq!(change_refusal(&seen, &ids(&[])).is_none(), gone.is_empty());
            }
        }
    }

    #[test]
    fn lagging_voters_and_lost_volumes_do_not_count() {
        let seen = losing(3, 2, &[1]);
        let refusal = change_refusal(&seen, &ids(&[1])).unwrap();
        assert_eq!(
            refusal.to_string(),
            "the disk of server 1 is being deleted, and will be gone with its pod: 1 of 3 voters is in sync on a disk that stays, a majority is 2"
        );
        let mut seen = losing(3, 3, &[]);
        let first = seen.members.values_mut().next().unwrap();
        first.claim.as_mut().unwrap().phase = "Lost".to_owned();
        assert_eq!(affected_voters(&seen), ids(&[1]));
        assert_eq!(durable_voters(&seen), ids(&[2, 3]));
    }
}
