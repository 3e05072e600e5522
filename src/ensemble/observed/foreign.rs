//! What others set in an ensemble's objects. Knows nothing of how that is seen, and not whether it is wrong.

use std::collections::BTreeMap;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;

/// A field that somebody else set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Foreign {
    /// The object, as `-o name` has it.
    pub object: String,
    /// The server whose StatefulSet it is, if it is one.
    pub server: Option<ServerId>,
    /// The field's path: `spec.template.spec.nodeSelector`.
    pub field: String,
    /// What it is of.
    pub part: Part,
    /// Who, as Kubernetes calls them (`metadata.managedFields[].manager`): `kubectl-patch`.
    pub by: String,
    /// When they last changed something in this object, in seconds since 1970.
    pub since: Option<i64>,
}

/// What a field is of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The server's next pod.
    Pod,
    /// What is compared by its value: a server's image, and what has a rule of its own (replicas, selector, ports, the
    /// budget's number).
    Value,
    /// All else.
    Rest,
}

/// A pod that Services and the disruption budget take for a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stranger {
    /// Its name.
    pub pod: String,
    /// What makes it again, as kubectl names it: `deployment/web`.
    pub owner: Option<String>,
}

/// An object of an ensemble that somebody gave another ensemble's label.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Relabelled {
    /// The object, as kubectl takes it: `service/zk-client`.
    pub object: String,
    /// What its label says now; nothing if it is gone.
    pub label: String,
}

impl Observed {
    /// Whether a pod stands without what makes it, or without an intent, and neither is hidden: its labels may have been
    /// changed.
    pub(crate) fn lacks_objects(&self) -> bool {
        let stands = |member: &Member| member.pod.as_ref().is_some_and(|pod| !pod.deleting);
        let alone = |member: &Member| stands(member) && member.workload.is_none();
        let lacks = !self.is_ours() || self.members.values().any(alone);
        lacks && self.missing_rights.is_empty()
    }

    /// Gives every object its own ensemble's label back; none where all have it.
    pub(crate) fn labels_back(&self) -> Option<String> {
        let objects = self.relabelled.iter().map(|it| it.object.as_str());
        let objects: Vec<&str> = objects.collect();
        let (key, name) = (labels::INSTANCE, &self.name);
        let command = format!(
            "kubectl label --overwrite {} {key}={name}",
            objects.join(" ")
        );
        (!objects.is_empty()).then_some(command)
    }

    /// The servers whose StatefulSet has an image that no update gave it, with that image.
    pub(crate) fn other_images(&self) -> BTreeMap<ServerId, String> {
        let Some(ensemble) = self.ensemble().filter(|_| !self.updating) else {
            return BTreeMap::new();
        };
        let other = self.members.values().filter_map(|member| {
            let image = member.workload.as_ref()?.image.clone()?;
            (image != ensemble.image).then_some((member.id, image))
        });
        other.collect()
    }

    /// Whether somebody changed what a server's next pod is made from: a restart would run that.
    pub(crate) fn is_altered(&self, id: ServerId) -> bool {
        let mut fields = self.foreign.iter();
        let has_field = fields.any(|it| it.server == Some(id) && it.part == Part::Pod);
        let workload = self.members.get(&id).and_then(|it| it.workload.as_ref());
        let lacks = workload.is_some_and(|it| !it.lacks.is_empty());
        has_field || lacks || self.other_images().contains_key(&id)
    }
}
