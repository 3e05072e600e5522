//! Computes what an update must change: the intent, the objects and the disks that must grow.
//! It has the hint for a StorageClass that does not allow volume expansion.

use std::collections::BTreeSet;

use crate::cluster::Fault;
use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::Compared;
use crate::cluster::change::compare::compare;
use crate::cluster::change::compare::is_revision_of;
use crate::cluster::change::disk_move::disks_to_replace;
use crate::cluster::change::update::undersized_disks;
use crate::engine::Context;
use crate::engine::plan_output::naming;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::notation::Consent::ForceConflicts;
use crate::ensemble::notation::Consent::ReplaceDisks;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest;
use crate::observation::object_facts::qualified_name;
use crate::plan::rolling::move_disks::OldDisks;
use crate::plan::rolling::update;
use crate::plan::rolling::update::Changes;
use crate::text::text;
use crate::workflow::admission::restarted_pods::Templates;
use crate::workflow::update::options::UpdateOptions;

/// The differences in the intent and in each object, and the new pod templates.
pub(super) async fn changes(
    context: &Context<'_>,
    options: &UpdateOptions,
    seen: &Observed,
    desired: &Ensemble,
    old_disks: &OldDisks,
) -> Result<(Changes, Templates), Error> {
    let current = seen
        .ensemble()
        .map(|current| current.changes(desired, naming(&options.how.output)));
    let intent = current.unwrap_or_default();
    let all = &seen.with_surplus_servers(desired);
    let force = options.force_conflicts;
    let compared = compare(context.cluster, all, CompareMethod::DryRun { force });
    let compared = Box::pin(compared).await?;
    if let Some(set) = compared.iter().find(|it| it.loses_fields && !force) {
        let text = format!(
            "{} must be recreated for this, and would lose what others set in it",
            set.object
        );
        let diff = command!("kubectl zk diff {}", options.name).purpose("to see what");
        return Err(Error::new(Kind::Refused, text).hint(diff).hint(text!(
            "add {}; what shall stay belongs in {}",
            ForceConflicts,
            POD_TEMPLATE
        )));
    }
    let (mut templates, mut same) = (BTreeSet::new(), BTreeSet::new());
    for (id, template) in compared.iter().filter_map(|it| it.template.as_ref()) {
        let pod = seen.members.get(id).and_then(|it| it.pod.as_ref());
        let revision = pod.and_then(|pod| pod.revision.as_deref());
        let known = match revision {
            Some(revision) => is_revision_of(context.cluster, revision, template).await?,
            None => false,
        };
        if known { &mut same } else { &mut templates }.insert(*id);
    }
    let left = if options.force_conflicts {
        BTreeSet::new()
    } else {
        update::left(seen, &templates)
    };
    // The old disks of an unfinished move are left to the command that continues it.
    let is_paused = seen.is_moving_disks() && !options.replace_disks;
    let unmoved = match seen.ensemble().filter(|_| is_paused) {
        Some(current) => Box::pin(disks_to_replace(context.cluster, current)).await?,
        None => Vec::new(),
    };
    let is_kept = |id| !old_disks.contains_key(&id) && unmoved.iter().all(|(it, _)| *it != id);
    let new_templates = compared
        .iter()
        .filter_map(|it| it.template.clone())
        .collect();
    let objects = compared
        .into_iter()
        .map(|Compared { object, .. }| object)
        .collect();
    let changes = Changes {
        have: seen.ensemble().cloned().map(Box::new),
        desired: Some(Box::new(desired.clone())),
        intent: intent.iter().map(ToString::to_string).collect(),
        objects,
        left,
        templates,
        same,
        disks: disks_to_grow(context, all, is_kept).await?,
    };
    Ok((changes, new_templates))
}

/// The servers whose disks must grow.
async fn disks_to_grow(
    context: &Context<'_>,
    desired: &Ensemble,
    is_kept: impl Fn(ServerId) -> bool,
) -> Result<Option<(BTreeSet<ServerId>, String)>, Error> {
    let Some(size) = desired.disk_size() else {
        return Ok(None);
    };
    let small = undersized_disks(context.cluster, desired, size, is_kept).await;
    let small = small.map_err(|fault| resize_error(fault, size))?;
    Ok((!small.is_empty()).then(|| (small, size.to_string())))
}

/// Adds a hint if the StorageClass does not allow resizing (Kubernetes: `allowVolumeExpansion`).
fn resize_error(fault: Fault, size: &Quantity) -> Error {
    let fixed = fault.is_resize_unsupported();
    let error = Error::from(fault);
    if fixed {
        error
            .hint(text!(
                "the disks cannot grow to {size}: their StorageClass has no allowVolumeExpansion \
                 ({})",
                command!("kubectl get storageclass").in_cluster()
            ))
            .hint(text!(
                "add {} to move the servers to larger disks, one at a time",
                ReplaceDisks
            ))
    } else {
        error
    }
}

/// Names the objects that a later pass of a TLS migration changes.
pub(super) fn changed_objects(
    before: &manifest::Objects,
    after: &manifest::Objects,
) -> Vec<String> {
    let policy = after
        .network_policy
        .iter()
        .filter(|_| before.network_policy != after.network_policy);
    let services = after
        .services
        .iter()
        .filter(|it| !before.services.contains(it));
    policy
        .map(qualified_name)
        .chain(services.map(qualified_name))
        .chain([qualified_name(&after.config)])
        .chain(after.stateful_sets.iter().map(qualified_name))
        .collect()
}
