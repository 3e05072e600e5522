//! Decides whether an ensemble may take the UUID of the disks that its servers refuse. A restore
//! fences old disks by changing the UUID, so no disk may hold data of the present one.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Probe;

/// The seconds within which a StatefulSet creates a claim and its first pod.
const FIRST_POD_SECS: i64 = 5;

/// Whether only one container has run on the server's claim, and has never been ready.
pub(crate) fn has_never_served(member: &Member, seen: &Observed) -> Option<bool> {
    Some(is_first_container(member, seen)? && !member.pod.as_ref()?.was_ready())
}

/// Whether only one container has run on the server's claim.
pub(crate) fn is_first_container(member: &Member, seen: &Observed) -> Option<bool> {
    let (pod, claim) = (member.pod.as_ref()?, member.claim.as_ref()?);
    let created = seen.objects.claims.get(&claim.name)?.created?;
    Some(pod.created? <= created + FIRST_POD_SECS && pod.restarts == 0)
}

/// The UUID on which a majority of the voters' disks agree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct EarlierUuid {
    pub(crate) uuid: String,
    pub(crate) servers: BTreeSet<ServerId>,
    /// The servers that have started on an empty disk, and written the present UUID to it.
    pub(crate) empty: BTreeSet<ServerId>,
    /// The UIDs of the claims, so that a plan for other disks is not equal to this one.
    claims: Vec<String>,
}

impl EarlierUuid {
    pub(crate) fn of(seen: &Observed) -> Option<Self> {
        let voters = seen.ensemble()?.replicas;
        let (mut uuids, mut servers, mut empty) =
            (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        for member in seen.members.values() {
            if let Some((owner, _)) = member.disk_owners(seen.now) {
                uuids.insert(owner.strip_suffix(&format!(" {}", member.id))?);
                servers.insert(member.id);
            } else if member.answer().is_some() || !seen.sealed.is(&false) {
                // The present ensemble has had a quorum, whose data this disk may hold.
                return None;
            } else if matches!(member.probe, Probe::NotServing) {
                // An ensemble can serve clients before it is sealed.
                if !has_never_served(member, seen)? {
                    return None;
                }
                empty.insert(member.id);
            }
        }
        let is_free = seen.change.as_ref().is_none_or(|it| {
            it.seeded.is_none() && !it.aim.verb.reseeds_data() && it.aim.adopted_source().is_none()
        });
        let is_safe = is_free
            && uuids.len() == 1
            && voters.quorum() <= voters.ids().filter(|id| servers.contains(id)).count()
            && seen
                .members
                .values()
                .filter_map(|it| it.claim.as_ref())
                .all(|it| it.lasts() && it.uuid.is_none());
        let uuid = uuids.pop_first().filter(|_| is_safe)?.to_owned();
        Some(Self {
            uuid,
            servers,
            empty,
            claims: seen
                .members
                .values()
                .filter_map(|it| Some(it.claim.as_ref()?.uid.clone()))
                .collect(),
        })
    }
}
