//! Rules for pending operations: disks being deleted (`disk-going`), running or abandoned changes
//! (`change-under-way`, `change-left`), and StatefulSets left without an intent (`no-intent`).

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::Operation;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::voter_count::quorum;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::change_state::ChangeState;
use crate::ensemble::observed::change_state::classify_change;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::ensemble::suggestion::scale_command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(super) const DISK_GOING: Rule = Rule {
    id: "disk-going",
    severity: Severity::Critical,
    fine: "no disk is being deleted or has lost its volume",
    sees: &[Source::Disks],
    check: disks_being_lost,
};

/// Reports disks that are being deleted. Their servers keep serving, but lose the data with the
/// pod.
fn disks_being_lost(seen: &Observed) -> Vec<Case> {
    let (going, majority) = (seen.losing_disks(), has_durable_majority(seen));
    let case = |id: ServerId| {
        let claim = seen.members.get(&id)?.claim.as_ref()?;
        let disk = format!(
            "the disk of server {id}, PersistentVolumeClaim {},",
            claim.name
        );
        let what = if claim.is_deleted() {
            format!("{disk} was deleted: its data is gone once its pod is")
        } else if seen.retains_volume(id) {
            format!(
                "{disk} is being deleted: its volume is retained, but a new pod gets an empty one"
            )
        } else if claim.deleting {
            format!("{disk} is being deleted: its data is gone once its pod is")
        } else {
            format!("{disk} has lost its volume")
        };
        let fix = match majority {
            Some(true) => Some(command!("kubectl zk replace {} --id {}", seen.name, id)),
            Some(false) if seen.rescue_scale_fits => seen.committed().map(|list| {
                let losing = list.voters().filter(|(id, _)| going.contains(id)).count();
                scale_command(&seen.name, 2 * losing + 1, list.observers().count())
            }),
            _ => Some(command!("kubectl zk status {}", seen.name)),
        };
        let fix = fix.filter(|_| seen.is_managed());
        let fix = fix.map(Text::from);
        Some(Case::new(what).about([id]).with_fix(fix))
    };
    going.iter().copied().filter_map(case).collect()
}

/// Returns whether a majority of voters is in sync on disks that are not being deleted, or `None`
/// if that depends on unreachable servers.
fn has_durable_majority(seen: &Observed) -> Option<bool> {
    let list = seen.committed()?;
    let (going, voters) = (seen.losing_disks(), list.voters().count());
    let lasting = |counts: &dyn Fn(ServerId) -> bool| {
        let staying = list.voters().filter(|(id, _)| !going.contains(id));
        quorum(voters) <= staying.filter(|(id, _)| counts(*id)).count()
    };
    let in_sync = |id| seen.is_converged(id, Role::Participant);
    let silent = |id| matches!(seen.members.get(&id), Some(it) if it.probe.is_inconclusive());
    let serves = |id| seen.response_of(id).is_some();
    match lasting(&in_sync) {
        true => Some(true),
        false if lasting(&|id| in_sync(id) || silent(id)) => None,
        // Only the leader reports which voters are in sync, and its response may just be late.
        false if seen.leader().is_none() && lasting(&|id| silent(id) || serves(id)) => None,
        false => Some(false),
    }
}

pub(super) const CHANGE_UNDER_WAY: Rule = Rule {
    id: "change-under-way",
    severity: Severity::Info,
    fine: "nobody is changing the ensemble",
    sees: &[Source::Intent],
    check: change_in_progress,
};

/// Reports a change that a command is still driving, and who runs it.
fn change_in_progress(seen: &Observed) -> Vec<Case> {
    let change = seen.change.iter();
    let driven = change.filter(|change| change.is_lease_held(seen.now));
    driven
        .map(|change| Case::new(change.describe(seen.now)))
        .collect()
}

pub(super) const CHANGE_LEFT: Rule = Rule {
    id: "change-left",
    severity: Severity::Warning,
    fine: "no restart, replacement, repair, restore or deletion was interrupted",
    sees: &[Source::Intent],
    check: abandoned_change,
};

/// Reports an abandoned change.
fn abandoned_change(seen: &Observed) -> Vec<Case> {
    let left = |change: &Announcement| {
        let state = classify_change(change, seen);
        matches!(state, ChangeState::Settling | ChangeState::Left) && !has_own_rule(change, seen)
    };
    let Some(change) = seen.change.as_ref().filter(|it| left(it)) else {
        return Vec::new();
    };
    let told = change.describe(seen.now);
    let what = format!("{told}, but its command is no longer running");
    let fix = change.aim.suggestion(&seen.name);
    let fix = fix.map(Text::from);
    vec![Case::new(what).with_fix(fix)]
}

/// An unfinished scale or update is reported by its own rule.
fn has_own_rule(change: &Announcement, seen: &Observed) -> bool {
    match change.aim.verb {
        Operation::Scale => seen.is_scaling(),
        Operation::Update | Operation::Undo => seen.updating && !change.aim.changes_logins(),
        _ => false,
    }
}

pub(super) const NO_INTENT: Rule = Rule {
    id: "no-intent",
    severity: Severity::Critical,
    fine: "the StatefulSets have an intent",
    sees: &[Source::Intent],
    check: without_intent,
};

/// Returns a `create` with the size and the protection that the servers have. `FLAGS` stands for the
/// admitted clients and the certificate's Secret, so that pasting cannot drop them.
pub(crate) fn create_as_observed(seen: &Observed) -> Suggestion {
    let template = seen.objects.sets.values().next();
    let voters = match (seen.ensemble(), seen.committed()) {
        (Some(it), _) => it.replicas.get().into(),
        (_, Some(list)) => list.voters().count(),
        _ => seen
            .services
            .len()
            .max(template.map_or(0, |it| it.founders)),
    };
    let security = template.map(|it| it.security.clone()).unwrap_or_default();
    let has_tls = security.tls.is_on();
    let may_be_restricted = match seen.ensemble() {
        Some(it) => it.security.has_client_credentials() || !it.allow_from.is_empty(),
        None => !seen.inspection.policy_restricts_clients.is(&false),
    };
    command!("kubectl zk create {}", seen.name)
        .flag("--replicas", (0 < voters).then_some(voters))
        .args(has_tls.then(|| format!("--tls={}", security.tls.as_str())))
        .arg_if(security.has_sasl, "--sasl")
        .flag(
            "--require-auth",
            security.require_auth.map(AuthScheme::as_str),
        )
        .arg_if(has_tls || may_be_restricted, "FLAGS")
}

/// Reports managed StatefulSets without an intent. Either a delete raced with a create, or the
/// ConfigMap was deleted.
fn without_intent(seen: &Observed) -> Vec<Case> {
    if !seen.has_lost_intent() {
        return Vec::new();
    }
    let name = &seen.name;
    // Disks without a server were retained earlier. Never suggest deleting their data.
    let kept = seen.disks.iter().any(|id| !seen.members.contains_key(id));
    let may_serve = |it: &Member| it.answer().is_some() || it.is_state_unknown();
    // With an identity, servers can have taken writes before the seal.
    let may_have_run = !seen.inspection.identity.is(&None) && !seen.disks.is_empty();
    let lives =
        kept || may_have_run || seen.may_be_bootstrapped() || seen.members.values().any(may_serve);
    let missing = format!("ConfigMap {name} (the intent) is missing, but its StatefulSets exist");
    let is_marked = |id: &ServerId| seen.claim_of(*id).is_none_or(|it| it.marked);
    let is_recorded = seen.remembered || !seen.knows_claims() || seen.disks.iter().any(is_marked);
    // A stop conflicts with `create`, and `scale` cannot end it without the settings.
    let starting = |it: Suggestion| it.arg_if(seen.has_suspended_server(), "--force-conflicts");
    let (what, fix) = if lives && !is_recorded {
        (
            format!(
                "{missing}, and no disk records its settings: add any other flags that it was created with"
            ),
            starting(create_as_observed(seen)),
        )
    } else if lives {
        (missing, starting(command!("kubectl zk create {}", name)))
    } else {
        (
            format!("{missing}: a delete and a create collided, and nothing was written yet"),
            command!("kubectl zk delete {} --delete-data", name),
        )
    };
    vec![Case::new(what).with_fix(fix)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::announcement::ChangeGoal;
    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::Intent;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::Workload;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    fn with_disks(size: u8, going: &[u8]) -> Observed {
        let mut seen = fixture::ensemble(size, size);
        for member in seen.members.values_mut() {
            member.claim = Some(Claim {
                name: format!("data-zk-server-{}-0", member.id),
                deleting: going.contains(&member.id.get()),
                marked: true,
                phase: "Bound".to_owned(),
                ..Claim::default()
            });
        }
        seen
    }

    /// The server is replaced only if the other disks are known to be a majority.
    #[test]
    fn a_disk_that_goes() {
        assert_eq!(
            finding_lines(&DISK_GOING, &with_disks(3, &[2])),
            [
                "disk-going: the disk of server 2, PersistentVolumeClaim data-zk-server-2-0, is being deleted: its data is gone once its pod is [kubectl zk replace zk --id 2 -n default]"
            ]
        );
        assert!(finding_lines(&DISK_GOING, &with_disks(3, &[])).is_empty());
        let mut late = with_disks(3, &[1]);
        let third = late.members.values_mut().last().unwrap();
        third.probe = Probe::Unreachable("no answer within 3s".to_owned());
        let late = finding_lines(&DISK_GOING, &late).remove(0);
        let again =
            "is being deleted: its data is gone once its pod is [kubectl zk status zk -n default]";
        assert!(late.ends_with(again), "{late}");
    }

    #[test]
    fn a_change_under_way_and_one_that_was_left() {
        let mut seen = fixture::ensemble(3, 2);
        let mut announced = Announcement {
            id: "a".to_owned(),
            aim: ChangeGoal {
                servers: [ServerId::try_from(3).unwrap()].into(),
                ..ChangeGoal::of(Operation::Replace)
            },
            since: 0,
            seen: seen.now,
            by: "dev".to_owned(),
            ..Announcement::unreadable()
        };
        seen.change = Some(announced.clone());
        assert_eq!(
            finding_lines(&CHANGE_UNDER_WAY, &seen),
            ["change-under-way: server 3 is being replaced (since 00:00 UTC, by dev) [-]"]
        );
        assert!(finding_lines(&CHANGE_LEFT, &seen).is_empty());
        announced.left = true;
        seen.change = Some(announced.clone());
        assert_eq!(
            finding_lines(&CHANGE_LEFT, &seen),
            [
                "change-left: server 3 is being replaced (since 00:00 UTC, by dev), but its command is no longer running [kubectl zk replace zk --id 3 -n default]"
            ]
        );
        assert!(finding_lines(&CHANGE_UNDER_WAY, &seen).is_empty());
        let back = Announcement {
            aim: ChangeGoal::of(Operation::Delete),
            ..announced.clone()
        };
        seen.change = Some(back);
        assert_eq!(
            finding_lines(&CHANGE_LEFT, &seen),
            [
                "change-left: it is being deleted (since 00:00 UTC, by dev), but its command is no longer running [kubectl zk delete zk -n default]"
            ]
        );
        let mut seen = fixture::ensemble(3, 3);
        seen.change = Some(announced);
        assert!(finding_lines(&CHANGE_LEFT, &seen).is_empty(), "it is over");
    }

    #[test]
    fn objects_without_an_intent_are_reported() {
        let mut seen = with_disks(3, &[]);
        seen.intent = Intent::Absent;
        let mut by_hand = seen.clone();
        fixture::make_unmanaged(&mut by_hand);
        assert!(
            finding_lines(&NO_INTENT, &by_hand).is_empty(),
            "made by hand"
        );
        for member in seen.members.values_mut() {
            member.workload = Some(Workload {
                name: format!("zk-server-{}", member.id),
                replicas: 1,
                revision: None,
                failed_create: None,
                marked: None,
                mark: None,
                ..Workload::default()
            });
        }
        let lives = "no-intent: ConfigMap zk (the intent) is missing, but its StatefulSets exist [kubectl zk create zk -n default]";
        assert_eq!(finding_lines(&NO_INTENT, &seen), [lives]);
        for member in seen.members.values_mut() {
            member.probe = Probe::NotAsked;
            member.claim.as_mut().unwrap().marked = false;
        }
        assert_eq!(finding_lines(&NO_INTENT, &seen), [lives], "unread identity");
        seen.inspection.identity = Fact::Known(None);
        let torso = finding_lines(&NO_INTENT, &seen).remove(0);
        assert!(
            torso.ends_with("[kubectl zk delete zk --delete-data -n default]"),
            "{torso}"
        );
        let mut sealed = seen.clone();
        sealed.sealed = Fact::Known(true);
        assert_eq!(finding_lines(&NO_INTENT, &sealed), [lives]);
        let mut silent = seen.clone();
        silent.members.values_mut().last().unwrap().probe = Probe::Unreachable("late".to_owned());
        assert_eq!(finding_lines(&NO_INTENT, &silent), [lives]);
        // The disk of another server was retained earlier.
        seen.disks.insert(ServerId::try_from(9).unwrap());
        assert_eq!(finding_lines(&NO_INTENT, &seen), [lives]);
    }
}
