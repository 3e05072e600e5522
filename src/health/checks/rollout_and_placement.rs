//! Rules that compare the Kubernetes objects with the desired state: an unfinished `create` or
//! `update` (`unsealed`, `unmade`, `unfinished-update`), `scaled` StatefulSets, outdated pods
//! (`old-template`), servers on one node (`co-located`) and missing RBAC permissions (`rights`).

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::join;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::permission::listed;
use crate::ensemble::permission::sorted_unique;
use crate::ensemble::suggestion::command;
use crate::health::checks::required_objects::is_idle;
use crate::health::failure_domains::Domain;
use crate::health::failure_domains::has_majority_without;
use crate::health::finding::Severity;
use crate::health::finding::recreate_command;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::text;

pub(super) const UNSEALED: Rule = Rule {
    id: "unsealed",
    severity: Severity::Critical,
    fine: "the ensemble is sealed",
    sees: &[Source::Intent],
    check: unsealed,
};

/// Reports an ensemble that has had a quorum, but has no seal. A server that loses its disk could
/// then vote with no data.
fn unsealed(seen: &Observed) -> Vec<Case> {
    let has_pods = seen.members.values().any(|it| it.pod.is_some());
    let has_had_quorum = seen.serving().next().is_some() || has_pods && is_idle(seen);
    if !seen.is_managed() || seen.sealed != Fact::Known(false) || !has_had_quorum {
        return Vec::new();
    }
    let what = format!(
        "ConfigMap {} (the seal) is missing: a server that loses its disk could vote with no data",
        seen.name.seal()
    );
    vec![Case::new(what).with_fix(recreate_command(seen))]
}

pub(super) const UNMADE: Rule = Rule {
    id: "unmade",
    severity: Severity::Critical,
    fine: "all servers were created",
    sees: &[Source::Intent, Source::Sets],
    check: uncreated_servers,
};

/// Reports servers that do not exist because `create` was interrupted or rejected.
fn uncreated_servers(seen: &Observed) -> Vec<Case> {
    let Some(ensemble) = seen.ensemble().filter(|_| !seen.sealed.is(&true)) else {
        return Vec::new();
    };
    let seen_all = seen.missing_rights.is_empty();
    let ids = ensemble.replicas.ids();
    let unmade: Vec<ServerId> = ids.filter(|id| !seen.members.contains_key(id)).collect();
    if unmade.is_empty() || !seen_all {
        return Vec::new();
    }
    let of = servers(unmade.iter().copied());
    let verb = if unmade.len() == 1 { "was" } else { "were" };
    let what = format!("{of} {verb} not created yet: `create` did not get that far");
    vec![
        Case::new(what)
            .about(unmade)
            .with_fix(recreate_command(seen)),
    ]
}

pub(super) const SCALED: Rule = Rule {
    id: "scaled",
    severity: Severity::Critical,
    fine: "each StatefulSet has one replica",
    sees: &[Source::Sets],
    check: scaled,
};

/// Reports StatefulSets that do not have exactly one replica.
fn scaled(seen: &Observed) -> Vec<Case> {
    let scaled = seen.members.values().filter_map(|member| {
        Some((
            member.id,
            member
                .workload
                .as_ref()
                .filter(|workload| workload.replicas != 1)?,
        ))
    });
    scaled
        .map(|(id, workload)| {
            let what = format!(
                "StatefulSet {} has {} replicas: each server's own must have 1",
                workload.name, workload.replicas
            );
            let fix = command!("kubectl scale statefulset {} --replicas 1", workload.name);
            Case::new(what).about([id]).with_fix(fix)
        })
        .collect()
}

pub(super) const UNFINISHED_UPDATE: Rule = Rule {
    id: "unfinished-update",
    severity: Severity::Warning,
    fine: "no update is unfinished",
    sees: &[Source::Intent],
    check: unfinished_update,
};

/// Reports an interrupted or stuck update.
fn unfinished_update(seen: &Observed) -> Vec<Case> {
    if !seen.updating {
        return Vec::new();
    }
    let old = outdated_servers(seen);
    let left = if old.is_empty() {
        String::new()
    } else {
        format!(", {} not been updated yet", servers_have(&old))
    };
    let fix = seen
        .continue_update_command()
        .arg_if(is_stuck(seen), "--undo");
    let loss = if seen.is_moving_disks() {
        "; it moves the servers to new disks, so continuing and going back both delete disks, one at a time"
    } else {
        ""
    };
    let what = format!("an update is not finished{left}{loss}");
    vec![Case::new(what).about(old).with_fix(fix)]
}

/// Returns whether an updated server cannot start, so that rerunning the update would fail again.
fn is_stuck(seen: &Observed) -> bool {
    let goes_back = |change: &Announcement| change.aim.verb == Operation::Undo;
    let mut members = seen.members.values();
    !seen.change.as_ref().is_some_and(goes_back)
        && members.any(|it| !seen.lacks_update(it) && it.is_stuck(seen) && !it.has_bad_disk(seen))
}

pub(super) const OLD_TEMPLATE: Rule = Rule {
    id: "old-template",
    severity: Severity::Info,
    fine: "every pod runs the current template",
    sees: &[Source::Sets],
    check: old_template,
};

/// Reports pods that were created from an earlier template of their StatefulSet.
fn old_template(seen: &Observed) -> Vec<Case> {
    // Do not suggest restarting a server whose template was edited externally.
    let old = outdated_servers(seen).into_iter();
    let ids: Vec<ServerId> = old.filter(|id| !seen.has_template_drift(*id)).collect();
    if ids.is_empty() || seen.updating {
        return Vec::new();
    }
    let whose = servers(ids.iter().copied());
    let restart = command!("kubectl zk restart {}", seen.name);
    let (why, fix) = if ids.iter().all(|id| was_marked(&seen.members[id])) {
        ("a restart or an update is not finished".into(), restart)
    } else {
        (
            text!(
                "no restart changed it; if the new one is as it should be: {}",
                restart
            ),
            command!("kubectl zk diff {}", seen.name),
        )
    };
    let what = text!("the pods of {whose} run an older template: {}", why);
    vec![Case::new(what).about(ids).with_fix(fix)]
}

/// Returns whether a restart marked the template after the pod was created. If not, a field may
/// have been removed externally, which leaves no trace in `managedFields`.
fn was_marked(member: &Member) -> bool {
    let marked = member.workload.as_ref().and_then(|it| it.marked);
    marked.is_some() && member.pod.as_ref().and_then(|pod| pod.created) <= marked
}

fn outdated_servers(seen: &Observed) -> Vec<ServerId> {
    let old = seen
        .members
        .values()
        .filter(|member| seen.lacks_update(member));
    old.map(|member| member.id).collect()
}

fn servers_have(ids: &[ServerId]) -> String {
    let verb = if ids.len() == 1 { "has" } else { "have" };
    format!("{} {verb}", servers(ids.iter().copied()))
}

pub(super) const CO_LOCATED: Rule = Rule {
    id: "co-located",
    severity: Severity::Info,
    fine: "all servers are on nodes of their own",
    sees: &[],
    check: co_located,
};

/// Reports servers that share a node. This is unavoidable in a cluster with too few nodes.
fn co_located(seen: &Observed) -> Vec<Case> {
    let nodes = Domain::Node.servers(seen);
    let shared = nodes.into_iter().filter(|(_, ids)| 1 < ids.len());
    shared
        .map(|(node, ids)| {
            let lost = if has_majority_without(seen, &ids) {
                ""
            } else {
                ", and the others are no majority"
            };
            let what = format!(
                "servers {} are on the same node {node}: they would fail together{lost}",
                join(ids.iter().copied())
            );
            Case::new(what).about(ids)
        })
        .collect()
}

pub(super) const RIGHTS: Rule = Rule {
    id: "rights",
    severity: Severity::Info,
    fine: "everything could be seen",
    sees: &[],
    check: missing_permissions,
};

/// Reports missing permissions that left the observation incomplete.
fn missing_permissions(seen: &Observed) -> Vec<Case> {
    let rights = sorted_unique(seen.missing_rights.iter().cloned());
    if rights.is_empty() {
        return Vec::new();
    }
    let what = format!(
        "not everything could be seen; these rights are missing: {}",
        listed(&rights)
    );
    let role = command!("kubectl zk rbac status");
    vec![Case::new(what).with_fix(role)]
}

#[cfg(test)]
mod tests;
