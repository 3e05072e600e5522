//! Drift: external edits to an ensemble's objects.
//! It finds edited fields and images, stray pods and changed labels, and suggests the relabelling.

use std::collections::BTreeMap;

use crate::ensemble::EnsembleName;
use crate::ensemble::Member;
use crate::ensemble::ObjectRef;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::intent::image;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;

/// A field that was set by another field manager.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ExternalEdit {
    /// The object, in the format of `-o name`.
    pub(crate) object: String,
    /// The server, if the object is its StatefulSet.
    pub(crate) server: Option<ServerId>,
    /// The field's path: `spec.template.spec.nodeSelector`.
    pub(crate) field: String,
    /// The category of the field.
    pub(crate) part: EditScope,
    /// The field manager (`metadata.managedFields[].manager`), such as `kubectl-patch`.
    pub(crate) by: String,
    /// The time of that manager's last change to the object, in Unix seconds.
    pub(crate) since: Option<i64>,
}

impl ExternalEdit {
    pub(crate) fn object_ref(&self) -> Option<ObjectRef<'_>> {
        ObjectRef::parse(&self.object)
    }
}

/// The category of an externally edited field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EditScope {
    /// A field that affects the server's next pod.
    Pod,
    /// A field that is compared by value: the server's image, or a field with a health rule of its
    /// own (replicas, selector, ports, the budget's count).
    Value,
    /// Any other field.
    Rest,
}

/// An unrelated pod that the ensemble's Services and disruption budget select.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StrayPod {
    /// The pod's name.
    pub(crate) pod: String,
    /// The pod's controller, such as `deployment/web`.
    pub(crate) owner: Option<String>,
}

/// An object whose instance label was changed or removed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Relabelled {
    /// The object, such as `service/zk-client`.
    pub(crate) object: String,
    /// The label's current value, or empty if it was removed.
    pub(crate) label: String,
}

impl Relabelled {
    pub(crate) fn object_ref(&self) -> Option<ObjectRef<'_>> {
        ObjectRef::parse(&self.object)
    }
}

/// Returns the command that sets the ensemble's common labels on objects such as `secret/zk-identity`.
pub(crate) fn restore_labels_command(
    name: &EnsembleName,
    objects: impl IntoIterator<Item = String>,
) -> Suggestion {
    command!("kubectl label --overwrite")
        .args(objects)
        .args(labels::query(&labels::common(name)).split(','))
}

impl Observed {
    /// Returns the labels by which Services and policies select a server, and which its pod has lost.
    pub(crate) fn lost_pod_labels(&self, member: &Member) -> Labels {
        let mut wanted = labels::server_selector(&self.name, member.id);
        if let Some(ensemble) = self.ensemble() {
            wanted = labels::service_selector(ensemble, wanted);
            if !self.updating && !member.has_outdated_pod() {
                wanted.extend(ensemble.pod_labels.clone());
            }
        }
        let stays = member.pod.as_ref().is_some_and(|it| !it.deleting);
        match self.objects.pod_labels.get(&member.id).filter(|_| stays) {
            Some(present) => wanted.retain(|key, value| present.get(key) != Some(value)),
            // Pods are listed by their labels, so it is unknown which of them this one lacks.
            None if member.workload.as_ref().is_some_and(|it| it.unlabelled) => {}
            None => wanted.clear(),
        }
        wanted
    }

    /// Returns the command that sets labels on the pods of these servers.
    pub(crate) fn label_pods_command(&self, servers: &[ServerId], lost: &Labels) -> Suggestion {
        command!("kubectl label pod")
            .args(servers.iter().map(|id| self.name.pod(*id)))
            .args(lost.iter().map(|(key, value)| format!("{key}={value}")))
            .args(["--overwrite"])
    }

    /// Whether the intent or a live pod's StatefulSet was not found although no permission is
    /// missing. Their labels may have been changed.
    pub(crate) fn lacks_objects(&self) -> bool {
        let stands = |member: &Member| member.pod.as_ref().is_some_and(|pod| !pod.deleting);
        let alone = |member: &Member| stands(member) && member.workload.is_none();
        let lacks = !self.is_managed() || self.members.values().any(alone);
        lacks && self.missing_rights.is_empty()
    }

    /// Whether the announced change deletes StatefulSets, whose pods briefly outlive them.
    pub(crate) fn is_deleting_stateful_sets(&self) -> bool {
        let verb = self.change.as_ref().map(|it| it.aim.verb);
        verb.is_some_and(|it| {
            it.reseeds_data() || matches!(it, Operation::Delete | Operation::Scale)
        })
    }

    /// Returns the command that restores the instance label of the relabelled objects, if there are
    /// any.
    pub(crate) fn relabel_command(&self) -> Option<Suggestion> {
        let objects = self.relabelled.iter().map(|it| it.object.as_str());
        // The policy is not observed. If it still has its label, the command leaves it unchanged.
        let policy = self
            .ensemble()
            .filter(|it| it.network_policy)
            .map(|it| format!("networkpolicy/{}", it.name));
        let objects: Vec<&str> = objects.chain(policy.as_deref()).collect();
        let (key, name) = (labels::INSTANCE, &self.name);
        let command = command!("kubectl label --overwrite")
            .args(objects)
            .args([format!("{key}={name}")]);
        (!self.relabelled.is_empty()).then_some(command)
    }

    /// Returns the servers whose StatefulSet has a different image from the intent, with that
    /// image. Empty during an update.
    pub(crate) fn drifted_images(&self) -> BTreeMap<ServerId, String> {
        let Some(ensemble) = self.ensemble().filter(|_| !self.updating) else {
            return BTreeMap::new();
        };
        let other = self.members.values().filter_map(|member| {
            let image = member.workload.as_ref()?.image.clone()?;
            // Admission owns no field, whereas a person or a controller does.
            let is_rewritten = image::is_mirror_of(&image, &ensemble.image)
                && self.image_edit(member.id).is_none();
            (image != ensemble.image && !is_rewritten).then_some((member.id, image))
        });
        other.collect()
    }

    pub(crate) fn image_edit(&self, id: ServerId) -> Option<&ExternalEdit> {
        self.foreign
            .iter()
            .find(|it| it.server == Some(id) && it.field.rsplit('.').next() == Some("image"))
    }

    /// Whether admission explains that this field of an object differs from the stored intent.
    pub(crate) fn is_rewritten_by_admission(&self, object: &str, field: &str) -> bool {
        let Some(id) = self
            .members
            .keys()
            .find(|id| object == format!("statefulset.apps/{}", self.name.stateful_set(**id)))
        else {
            return false;
        };
        let mut parts = field
            .strip_prefix("spec.template.spec.")
            .unwrap_or_default()
            .split(['.', '[']);
        !self.updating
            && !self.has_template_drift(*id)
            && parts.any(|it| ["image", "resources", "tolerations"].contains(&it))
    }

    /// Whether a server's pod template was edited externally. A restart would roll out the edit.
    pub(crate) fn has_template_drift(&self, id: ServerId) -> bool {
        let mut fields = self.foreign.iter();
        let has_field = fields.any(|it| it.server == Some(id) && it.part == EditScope::Pod);
        let workload = self.members.get(&id).and_then(|it| it.workload.as_ref());
        let lacks = workload.is_some_and(|it| !it.lacks.is_empty());
        has_field || lacks || self.drifted_images().contains_key(&id)
    }
}
