//! Disks that go, and what keeps the data that is on them, as commands to type. Knows no rule: whether one is needed is for
//! others to say.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Size;

/// No phase of Kubernetes'.
const GONE: &str = "Gone";

/// A server's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Claim {
    /// The PersistentVolumeClaim's name.
    pub name: String,
    /// Its uid: another disk of the same name has another.
    pub uid: String,
    /// Its `resourceVersion`: a change that relies on the disk writes to it first.
    pub version: String,
    /// Whether it is being deleted: then it is gone once its pod is.
    pub deleting: bool,
    /// Whether it is marked as one of a founded ensemble: a disk that was made since is not, until all is well again.
    pub marked: bool,
    /// The UUID in that mark.
    pub uuid: Option<String>,
    /// `Pending`, `Bound`, `Lost`; `Gone` if it was deleted under a running pod.
    pub phase: String,
    /// Why it is not bound, from its newest event.
    pub reason: Option<String>,
    /// Its capacity, or what was asked for, as Kubernetes writes it.
    pub size: String,
}

impl Claim {
    /// One that is gone while its pod runs: someone removed the finalizer that protects it.
    pub(crate) fn gone(name: String) -> Self {
        Self {
            name,
            deleting: true,
            phase: GONE.to_owned(),
            ..Self::default()
        }
    }

    /// Whether there is no such object any more.
    pub(crate) fn is_gone(&self) -> bool {
        self.phase == GONE
    }

    /// Whether what is on the disk outlives its pod: it is not being deleted, and has its volume.
    pub fn lasts(&self) -> bool {
        !self.deleting && self.phase != "Lost"
    }
}

impl Observed {
    /// As it is once its disks are marked: without a member list, marks are left as they are.
    pub(crate) fn with_marks(mut self) -> Self {
        if self.committed().is_some() {
            let claims = self.members.values_mut().filter_map(|it| it.claim.as_mut());
            claims.for_each(|claim| claim.marked = true);
        }
        self
    }

    /// Whether it has had a quorum that was seen, or may have had one as far as can be told: it may hold data.
    pub(crate) fn may_be_founded(&self) -> bool {
        let marked = |member: &Member| member.claim.as_ref().is_some_and(|claim| claim.marked);
        let unseen = !self.sealed.is(&false) || !self.missing_rights.is_empty();
        unseen || self.members.values().any(marked)
    }

    /// The servers whose disks are being deleted: their data is gone once their pods are. Such a disk counts as none.
    pub(crate) fn losing_disks(&self) -> BTreeSet<ServerId> {
        let goes = |member: &Member| member.claim.as_ref().is_some_and(|claim| !claim.lasts());
        let members = self.members.values().filter(|it| goes(it));
        members.map(|member| member.id).collect()
    }

    /// The servers that refuse their disks for having another UUID than the ensemble, by their own last words. Some claim's mark
    /// shows that it is not the Secret that is wrong.
    pub(crate) fn refused_disks(&self) -> BTreeSet<ServerId> {
        let refuses = |member: &Member| {
            let pod = member.pod.as_ref().filter(|it| !it.stays_up(self.now))?;
            let (_, wanted) = pod.last_end.as_ref()?.message.split_once("', not to '")?;
            let mut marks = self
                .members
                .values()
                .filter_map(|it| it.claim.as_ref()?.uuid.as_ref());
            (member.answer().is_none() && marks.any(|it| !it.is_empty() && wanted.starts_with(it)))
                .then_some(member.id)
        };
        self.members.values().filter_map(refuses).collect()
    }

    /// Adds enough new servers to be a majority without those whose disks are being deleted; none if no size is that large.
    pub(crate) fn grown(&self) -> Option<String> {
        let list = self.committed()?;
        let going = self.losing_disks();
        let votes = |id: &ServerId| list.voters().any(|(voter, _)| voter == *id);
        let (count, losing) = (
            list.voters().count(),
            going.iter().filter(|id| votes(id)).count(),
        );
        let enough = |size: &u8| count < usize::from(*size) && 2 * losing < usize::from(*size);
        let size = (1..=9).step_by(2).find(enough)?;
        let size = Size::try_from(size).ok()?;
        let observers = match list.observers().count() {
            0 => String::new(),
            some => format!(" --observers {some}"),
        };
        Some(format!(
            "kubectl zk scale {} --replicas {size}{observers}",
            self.name
        ))
    }

    /// Copies what is on a server's disk into a file here.
    pub fn copied(&self, id: ServerId) -> Option<String> {
        let pod = self.members.get(&id)?.pod.as_ref()?;
        let (name, container, namespace) = (&pod.name, &pod.container, &self.namespace);
        Some(format!(
            "kubectl exec {name} -c {container} -n {namespace} -- tar czf - -C /data . >{name}.tar.gz"
        ))
    }
}
