//! Derives from the observed state which disks are being lost, belong to another ensemble,
//! or may hold data. It holds the error texts of a full, read-only or inaccessible disk.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::claim::Claim;
use crate::ensemble::observed::live_objects::persistent_volumes::ServerVolume;

/// The seconds within which a StatefulSet creates its first claim.
pub(crate) const FIRST_CLAIM_SECS: i64 = 60;

/// The text of `ENOSPC`.
pub(crate) const NO_SPACE: &str = "No space left on device";

/// The text of `EROFS`.
pub(crate) const READ_ONLY: &str = "Read-only file system";

/// The text of `EACCES`.
pub(crate) const PERMISSION_DENIED: &str = "Permission denied";

impl Member {
    /// Whether the start script has found its disk empty, and no other server to join.
    pub(crate) fn lacks_member_list(&self, now: i64) -> bool {
        let pod = self.pod.as_ref().filter(|it| !it.is_running_stably(now));
        let end = pod.and_then(|it| it.last_end.as_ref());
        end.is_some_and(|it| it.message.contains("has no membership on its disk"))
    }

    /// Returns the recorded and the expected owner of a disk that the start script refuses, each as
    /// `UUID ID`.
    pub(crate) fn disk_owners(&self, now: i64) -> Option<(&str, &str)> {
        let pod = self
            .pod
            .as_ref()
            .filter(|it| self.answer().is_none() && !it.is_running_stably(now))?;
        let (before, expected) = pod.last_end.as_ref()?.message.split_once("', not to '")?;
        Some((before.rsplit('\'').next()?, expected.split('\'').next()?))
    }
}

impl Observed {
    pub(crate) fn persistent_volumes(&self) -> &[ServerVolume] {
        &self.persistent_volumes
    }

    pub(crate) fn knows_claims(&self) -> bool {
        !self
            .missing_rights
            .iter()
            .any(|it| it.is("list", "persistentvolumeclaims"))
    }

    /// Returns a server's claim, even if it has no other object.
    pub(crate) fn claim_of(&self, id: ServerId) -> Option<&Claim> {
        let mounted = self.members.get(&id).and_then(|it| it.claim.as_ref());
        mounted.or_else(|| Some(&self.objects.claims.get(&self.name.claim(id))?.facts))
    }

    /// Whether the server's claim is much younger than the ensemble.
    pub(crate) fn has_later_claim(&self, id: ServerId) -> bool {
        let claim = self.objects.claims.get(&self.name.claim(id));
        self.created
            .is_some_and(|it| Some(it + FIRST_CLAIM_SECS) < claim.and_then(|it| it.created))
    }

    /// Returns the voters that the claims record, or else the first ones, as `create` assumes them.
    pub(crate) fn recorded_voters(&self) -> BTreeSet<ServerId> {
        let mut claims = self.objects.claims.values();
        match claims.find(|it| it.facts.marked && !it.voters.is_empty()) {
            Some(claim) => claim.voters.clone(),
            None => self
                .ensemble()
                .iter()
                .flat_map(|it| it.bootstrap_ids())
                .collect(),
        }
    }

    pub(crate) fn volume_name(&self, id: ServerId) -> Option<&str> {
        self.objects
            .claims
            .get(&self.disk_name(id))?
            .volume
            .as_deref()
    }

    pub(crate) fn bound_volume(&self, id: ServerId) -> Option<&ServerVolume> {
        let name = self.volume_name(id)?;
        self.persistent_volumes().iter().find(|it| it.name == name)
    }

    /// Whether the server's claim is being deleted, and its volume is known to outlive it.
    pub(crate) fn retains_volume(&self, id: ServerId) -> bool {
        let claim = self.members.get(&id).and_then(|it| it.claim.as_ref());
        claim.is_some_and(|it| it.deleting && it.phase == "Bound")
            && self.bound_volume(id).is_some_and(|it| it.is_retained)
    }

    /// Returns the state as it will be once the disks are annotated. Without a member list, nothing
    /// changes.
    pub(crate) fn with_marked_disks(mut self) -> Self {
        if self.committed().is_some() {
            let claims = self.members.values_mut().filter_map(|it| it.claim.as_mut());
            claims.for_each(|claim| claim.marked = true);
        }
        self
    }

    /// Whether the ensemble may hold data: it has had a verified quorum, or that cannot be ruled
    /// out.
    pub(crate) fn may_be_bootstrapped(&self) -> bool {
        let marked = |member: &Member| member.claim.as_ref().is_some_and(|claim| claim.marked);
        let unseen = !self.sealed.is(&false) || !self.missing_rights.is_empty();
        unseen || self.members.values().any(marked)
    }

    /// Returns the servers whose claims are terminating or lost. Their data will not outlive their
    /// pods, so they count as having no disk.
    pub(crate) fn losing_disks(&self) -> BTreeSet<ServerId> {
        let goes = |member: &Member| member.claim.as_ref().is_some_and(|claim| !claim.lasts());
        let members = self.members.values().filter(|it| goes(it));
        members.map(|member| member.id).collect()
    }

    /// Returns the servers whose termination message rejects the disk for having another ensemble's
    /// UUID. Some claim must be annotated with the expected UUID, which rules out a wrong Secret.
    pub(crate) fn mismatched_disks(&self) -> BTreeSet<ServerId> {
        let refuses = |member: &Member| {
            let (_, wanted) = member.disk_owners(self.now)?;
            let mut marks = self
                .members
                .values()
                .filter_map(|it| it.claim.as_ref()?.uuid.as_ref());
            marks
                .any(|it| !it.is_empty() && wanted.starts_with(it))
                .then_some(member.id)
        };
        self.members.values().filter_map(refuses).collect()
    }
}
