//! The next steps that undo an edit, if a pod or an object differs from what the settings produce.
//! An edit can cause almost any symptom, so these come before the diagnosis of a server.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::diff::ABSENT;
use crate::ensemble::diff::Difference;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed::inspection::DifferingObject;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::ensemble::suggestion::command;
use crate::manifest::config_maps;
use crate::plan::incident::commands;
use crate::plan::incident::next_step::NextStep;
use crate::plan::incident::servers::step;
use crate::plan::incident::trial;
use crate::text::text;

/// The most fields that a cause names.
const MAX_FIELDS: usize = 3;

/// No verb changes the labels of a running pod, and without them no Service leads to it.
pub(super) fn pod_labels(seen: &Observed) -> Option<NextStep> {
    let mut pods: BTreeMap<Labels, Vec<ServerId>> = BTreeMap::new();
    let own = &seen.ensemble()?.pod_labels;
    for member in seen.members.values() {
        let lost = seen.lost_pod_labels(member);
        if lost
            .keys()
            .any(|it| !own.contains_key(it) || may_be_cause(member, seen))
        {
            pods.entry(lost).or_default().push(member.id);
        }
    }
    let who = servers(
        pods.values()
            .flatten()
            .copied()
            .collect::<Vec<_>>()
            .into_iter(),
    );
    let keys = pods
        .keys()
        .flat_map(Labels::keys)
        .map(String::as_str)
        .collect::<BTreeSet<_>>();
    keys.first()?;
    let keys = Vec::from_iter(keys).join(", ");
    // A pod that is no longer listed may have lost any of them.
    let is_listed = |id| seen.objects.pod_labels.contains_key(id);
    let which = if pods.values().flatten().all(is_listed) {
        ""
    } else {
        "one or more of "
    };
    let cause = format!("the labels of {who} differ from the ensemble's settings in {which}{keys}");
    let commands = pods
        .iter()
        .map(|(it, ids)| seen.label_pods_command(ids, it));
    let step = NextStep::new(cause, "restore the labels, which restarts nothing");
    Some(commands.fold(step, NextStep::command))
}

pub(super) fn objects(seen: &Observed) -> Option<NextStep> {
    let mut troubled = seen.members.values().filter(|it| may_be_cause(it, seen));
    let (member, object, fields) = troubled.find_map(|member| {
        let mut all = seen.inspection.differences.known_items();
        all.find_map(|it| Some((member, &it.object, edits(it, member, seen)?)))
    })?;
    let mut names: Vec<&str> = fields.iter().map(|it| it.field.as_str()).collect();
    if MAX_FIELDS < names.len() {
        names.splice(MAX_FIELDS.., ["more"]);
    }
    let mut step = step(seen, member, "undo that edit, which keeps all data");
    let edit = format!(
        "{object} differs from the ensemble's settings in {}",
        names.join(", ")
    );
    step.cause = text!("{edit}; {}", step.cause);
    let update = command!("kubectl zk update {} --force-conflicts", seen.name);
    let create = command!(
        "kubectl zk create {} --force-conflicts --no-wait",
        seen.name
    );
    let create = commands::can_create(seen).then(|| create.into());
    // An update is refused while a server that it would not restart cannot start.
    let blocks_update = |member: &Member| {
        let mut all = seen.inspection.differences.known_items();
        let set = format!("/{}", seen.name.stateful_set(member.id));
        (member.is_stuck(seen) || member.root_cause(seen).is_some())
            && !all.any(|it| it.object.ends_with(&set) && edits(it, member, seen).is_some())
    };
    let update = trial::tried(seen, update).filter(|_| !seen.members.values().any(blocks_update));
    let step = step.command(update.or(create)?);
    Some(step.explains(&["foreign-field", "image-differs", "removed-field"]))
}

/// A stuck pod keeps an earlier template, or an edit of its own, until it is deleted.
pub(super) fn pod(seen: &Observed) -> Option<NextStep> {
    seen.members.values().find_map(|member| {
        let pod = member.deletable_pod(seen)?;
        let lacks_memory = |it: &Member| it.root_cause(seen) == Some(RootCause::OutOfMemory);
        // The present template is no cure if its own pods run out of memory too.
        let mut current = seen.members.values().filter(|it| !it.has_outdated_pod());
        let fails_alike = lacks_memory(member) && current.any(lacks_memory);
        let is_outdated = member.has_outdated_pod() && !seen.updating && !fails_alike;
        // Admission may rewrite an image too, but it manages no field.
        let is_edited =
            pod.is_edited && member.workload.as_ref()?.image.as_ref() != Some(&pod.image);
        let is_late = pod.is_container_pending() && pod.is_overdue(seen.now);
        let action = "delete its pod, which differs from its StatefulSet's template";
        ((is_edited || is_outdated)
            && (is_late || member.is_stuck(seen) && may_be_cause(member, seen))
            && !seen.has_template_drift(member.id))
        .then(|| step(seen, member, action).command(command!("kubectl delete pod {}", pod.name)))
    })
}

/// Whether the server is in trouble, and has no fault of its node or its disk that explains that.
fn may_be_cause(member: &Member, seen: &Observed) -> bool {
    member.is_in_trouble(seen)
        && match member.root_cause(seen) {
            // A disk that an edited pod cannot write to looks damaged.
            Some(RootCause::DamagedData) => seen.has_template_drift(member.id),
            None
            | Some(
                RootCause::Quota(_)
                | RootCause::NoRoom(_)
                | RootCause::NodeUnknown(_)
                | RootCause::OutOfMemory,
            ) => true,
            Some(_) => false,
        }
}

/// Returns the edited fields of an object, if there are any and the server depends on them.
fn edits<'a>(
    DifferingObject { object, fields }: &'a DifferingObject,
    member: &Member,
    seen: &Observed,
) -> Option<Vec<&'a Difference>> {
    let (kind, name) = object.split_once('/')?;
    let is_applied = !seen.updating || seen.update_progress().is_some();
    let mut fields: Vec<&Difference> = fields.iter().collect();
    fields.retain(|it| !it.field.starts_with("metadata."));
    let is_peer_service = |id: &ServerId| seen.name.peer_service(*id) == name;
    if name == seen.name.stateful_set(member.id) {
        // A removal leaves no trace of its editor. Without one, a field may also differ because of an
        // unfinished update, an earlier release or admission.
        let config = config_maps::config(seen.ensemble()?).metadata.name?;
        let is_earlier = |it: &String| it.starts_with(&seen.name.config_prefix()) && *it != config;
        let is_current = is_applied
            && !seen.lacks_update(member)
            && !member.workload.as_ref()?.config_maps.iter().any(is_earlier);
        let has_editor = seen.has_template_drift(member.id);
        fields.retain(|it| {
            // A required field that was removed is read as empty, and a plain list is one value.
            let is_shorter = it.want.starts_with('[') && it.have.len() < it.want.len();
            let is_removed = is_shorter || [ABSENT, "", "0"].contains(&it.have.as_str());
            has_editor || is_current && (is_removed || it.field.contains(".metadata."))
        });
    } else if !is_applied
        || !kind.starts_with("networkpolicy") && !seen.members.keys().any(is_peer_service)
    {
        return None;
    }
    Some(fields).filter(|it| !it.is_empty())
}
