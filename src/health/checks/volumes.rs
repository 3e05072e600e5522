//! Rules for missing, lost, unmarked and nearly full data volumes. They report `data-in-pods`,
//! `lost-disks`, `unmarked-disk` and `filling-volume`.

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::Quantity;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::servers;
use crate::ensemble::notation::Consent;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::inspection::Volume;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::suggestion::command;
use crate::health::checks::required_objects::is_settled;
use crate::health::danger::high_usage_percent;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;
use crate::text::text;

pub(super) const DATA_IN_PODS: Rule = Rule {
    id: "data-in-pods",
    severity: Severity::Warning,
    fine: "the data outlives the pods",
    sees: &[],
    check: data_in_pods,
};

pub(super) const DIRECTORY_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| true,
    unknown_reason: |_, seen| unknown_directories(seen),
};

pub(super) fn unknown_directories(seen: &Observed) -> Option<String> {
    let is_unknown = |pod: &Pod| !pod.has_no_disk && pod.data_directories.is_empty();
    let mut members = seen.members.values().filter(|_| !seen.is_managed());
    let id = members
        .find(|it| it.pod.as_ref().is_some_and(is_unknown))?
        .id;
    Some(format!(
        "server {id} tells where it writes neither through conf nor through its AdminServer"
    ))
}

/// Reports data that is on no persistent volume. Only informational if the ensemble was created as
/// ephemeral.
///
/// The directories that a third-party server reports are compared with its mounts without following
/// symbolic links.
fn data_in_pods(seen: &Observed) -> Vec<Case> {
    let is_asked_for = seen.ensemble().is_some_and(Ensemble::is_ephemeral);
    let has_none = |member: &Member| {
        let pod = member.pod.as_ref();
        pod.is_some_and(|pod| is_asked_for || pod.has_no_disk || pod.lost_directory().is_some())
    };
    let without = seen.members.values().filter(|it| has_none(it));
    let without: Vec<ServerId> = without.map(|member| member.id).collect();
    if without.is_empty() || seen.is_managed() && !is_asked_for {
        return Vec::new();
    }
    let (keep, each) = match without.len() {
        1 => ("keeps its data in its pod", "the pod"),
        _ => ("keep their data in their pods", "a pod"),
    };
    let whose = servers(without.iter().copied());
    let directory = seen
        .members
        .values()
        .find_map(|it| it.pod.as_ref()?.lost_directory());
    let because = directory
        .map(|it| format!(", because no lasting volume holds {it}"))
        .unwrap_or_default();
    let what = format!("{whose} {keep}{because}: when {each} is deleted, its data is gone");
    let case = Case::new(what).about(without);
    vec![if is_asked_for {
        case.with_severity(Severity::Info)
    } else {
        case
    }]
}

pub(super) const LOST_DISKS: Rule = Rule {
    id: "lost-disks",
    severity: Severity::Critical,
    fine: "no quorum is missing for lack of disks",
    sees: &[Source::Answers, Source::Disks, Source::Intent],
    check: lost_disks,
};

/// Reports a quorum that cannot form because disks were lost. An unmarked disk may have synced
/// since, so the suggested repair reads it and gives up only the disks that are gone.
fn lost_disks(seen: &Observed) -> Vec<Case> {
    let may_serve = |it: &Member| it.answer().is_some() || it.probe.is_inconclusive();
    let is_changed = seen.change.as_ref().is_some_and(|it| {
        it.seeded.is_some()
            || it.aim.verb.reseeds_data()
            || it.involves_scale()
            || it.is_lease_held(seen.now)
    });
    let is_down = !is_changed && !seen.members.values().any(may_serve);
    let voters = seen
        .ensemble()
        .filter(|_| is_down)
        .into_iter()
        .flat_map(|it| it.replicas.ids());
    let refused = seen.mismatched_disks();
    let is_old = |id: &ServerId| {
        !refused.contains(id)
            && seen
                .members
                .get(id)
                .and_then(|it| it.claim.as_ref())
                .map_or(seen.disks.contains(id), |it| {
                    it.marked && it.phase != "Lost"
                })
    };
    let (old, new): (Vec<ServerId>, Vec<ServerId>) = voters.partition(is_old);
    // An observer has all the data, too.
    if new.is_empty() || !seen.disks.iter().chain(&old).any(is_old) {
        return all_lost(seen, new).into_iter().collect();
    }
    if new.len() < old.len() {
        return Vec::new();
    }
    let what = format!(
        "the disks of {} are gone or were replaced: unless they were filled since, no quorum can form; bring the old disks back, or give up the last writes",
        servers(new.iter().copied())
    );
    let gone = new.iter().copied().filter(|id| {
        !seen.disks.contains(id) || seen.losing_disks().contains(id) || refused.contains(id)
    });
    let repair = ChangeGoal {
        servers: gone.collect(),
        ..ChangeGoal::of(Operation::Quorum)
    }
    .suggestion(&seen.name);
    vec![Case::new(what).about(new).with_fix(repair.map(Text::from))]
}

/// Reports the loss of all disks, if the ensemble is sealed and its claims are visible.
fn all_lost(seen: &Observed, voters: Vec<ServerId>) -> Option<Case> {
    let has_disks = seen.ensemble().is_some_and(|it| !it.is_ephemeral());
    let is_known = seen.missing_rights.is_empty() && seen.sealed.is(&true) && seen.change.is_none();
    let restore = command!("kubectl zk restore {} --from FILE", seen.name);
    let what = text!(
        "the disks of all servers are gone or were replaced: unless they were filled since, no quorum can form; bring the old disks back, or restore a backup: {}",
        restore
    );
    let is_lost = has_disks && is_known && !voters.is_empty() && seen.mismatched_disks().is_empty();
    is_lost.then(|| Case::new(what).about(voters))
}

pub(super) const UNMARKED_DISK: Rule = Rule {
    id: "unmarked-disk",
    severity: Severity::Info,
    fine: "every disk says which ensemble it belongs to",
    sees: &[Source::Answers, Source::Disks, Source::Intent],
    check: unmarked_disk,
};

/// Reports disks that were created and synced since the last change. `create` marks them once all
/// voters are in sync. Without a seal, `unsealed` already suggests the same fix.
fn unmarked_disk(seen: &Observed) -> Vec<Case> {
    let is_unmarked = |it: &Member| it.claim.as_ref().is_some_and(|it| !it.marked && it.lasts());
    let serving = seen.serving().map(|(member, _)| member);
    let ids: Vec<ServerId> = serving
        .filter(|it| is_unmarked(it))
        .map(|it| it.id)
        .collect();
    let is_calm = is_settled(seen) && seen.change.is_none() && seen.sealed.is(&true);
    if ids.is_empty() || !is_calm || seen.verify().is_err() {
        return Vec::new();
    }
    let (disk, is, it) = match ids.len() {
        1 => ("disk", "is", "it"),
        _ => ("disks", "are", "they"),
    };
    let what = format!(
        "the {disk} of {} {is} not marked as this ensemble's yet: without a quorum {it} would count as empty",
        servers(ids.iter().copied())
    );
    let fix = command!("kubectl zk create {}", seen.name);
    vec![Case::new(what).about(ids).with_fix(fix)]
}

pub(crate) const FILLING_VOLUME: Rule = Rule {
    id: "filling-volume",
    severity: Severity::Warning,
    fine: "every file system has room",
    sees: &[Source::Volumes],
    check: filling_volume,
};

/// A file system may be smaller than its claim, or shared with others.
fn filling_volume(seen: &Observed) -> Vec<Case> {
    let case = |id: ServerId, it: &Volume| {
        let part = high_usage_percent(
            it.used.into(),
            u128::from(it.used) + u128::from(it.available),
        )?;
        let (path, left, files) = (&it.path, it.available >> 20, it.files >> 20);
        let what = format!(
            "the file system of {path} of server {id} is {part} % full: {left}Mi are left, and the files in {path} take {files}Mi"
        );
        let (note, fix) = more_room(seen, id, it).unwrap_or_default();
        Some(Case::new(what + note).about([id]).with_fix(fix))
    };
    let all = seen.inspection.volumes.iter().flatten();
    all.flat_map(|(id, volumes)| volumes.iter().flatten().filter_map(|it| case(*id, it)))
        .collect()
}

/// Returns a suffix for the message, and the command that gives a server more room.
fn more_room(
    seen: &Observed,
    id: ServerId,
    volume: &Volume,
) -> Option<(&'static str, Option<Text>)> {
    let ensemble = seen.ensemble().filter(|_| volume.path == "/data")?;
    let size: Quantity = seen.members.get(&id)?.claim.as_ref()?.size.parse().ok()?;
    let twice = Quantity::from_mebibytes(2 * size.mebibytes());
    if twice.units() <= i128::from(volume.used) + i128::from(volume.available) {
        let note =
            "; it is larger than the claim, so ask the cluster's administrator to free space on it";
        return Some((note, None));
    }
    let larger = STORAGE.set(twice);
    let (note, change) = match seen.inspection.can_expand_disks {
        Some(true) => ("", larger),
        None => (
            "; add --replace-disks if the StorageClass cannot expand a disk",
            larger,
        ),
        Some(false) if ensemble.replicas.get() < 3 => (
            "; the StorageClass cannot expand a disk, and replacing one takes three voters",
            REPLICAS.set(3),
        ),
        Some(false) => (
            "; the StorageClass cannot expand a disk, so each is replaced in turn",
            larger.with(Consent::ReplaceDisks),
        ),
    };
    Some((note, Some(seen.cure(&change))))
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::Fact;
    use crate::ensemble::observed::Intent;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_majority_of_the_disks_gone_or_new() {
        let mut seen = fixture::ensemble(3, 3);
        seen.disks = [1, 2].map(ServerId::any).into();
        for (member, marked) in seen
            .members
            .values_mut()
            .zip([Some(true), Some(false), None])
        {
            member.claim = marked.map(|marked| Claim {
                marked,
                ..Claim::default()
            });
        }
        assert!(finding_lines(&LOST_DISKS, &seen).is_empty());
        seen.members
            .values_mut()
            .for_each(|it| it.probe = Probe::NotServing);
        let said = finding_lines(&LOST_DISKS, &seen).concat();
        assert!(
            said.starts_with("lost-disks: the disks of servers 2 and 3 are gone"),
            "{said}"
        );
        assert!(
            said.ends_with("[kubectl zk repair zk --quorum --lost 3 -n default]"),
            "{said}"
        );
        seen.sealed = Fact::Known(true);
        seen.members
            .values_mut()
            .for_each(|it| it.claim = Some(Claim::default()));
        let said = finding_lines(&LOST_DISKS, &seen).concat();
        assert!(
            said.ends_with("restore zk --from FILE -n default [-]"),
            "{said}"
        );
    }

    #[test]
    fn a_disk_that_was_filled_since_the_last_change() {
        let mut seen = fixture::ensemble(3, 3);
        seen.sealed = Fact::Known(true);
        for member in seen.members.values_mut() {
            member.claim = Some(Claim {
                marked: member.id.get() != 2,
                phase: "Bound".to_owned(),
                ..Claim::default()
            });
        }
        assert_eq!(
            finding_lines(&UNMARKED_DISK, &seen).concat(),
            "unmarked-disk: the disk of server 2 is not marked as this ensemble's yet: without a quorum it would count as empty [kubectl zk create zk -n default]"
        );
        assert!(finding_lines(&UNMARKED_DISK, &seen.clone().with_marked_disks()).is_empty());
        seen.members.get_mut(&ServerId::any(3)).unwrap().probe = Probe::NotServing;
        assert!(
            finding_lines(&UNMARKED_DISK, &seen).is_empty(),
            "`create` would wait"
        );
    }

    #[test]
    fn file_systems() {
        let with = |used: u64| {
            let mut seen = fixture::ensemble(3, 3);
            let volume = Volume {
                path: "/data".to_owned(),
                files: 3 << 20,
                used: used << 20,
                available: 20 << 20,
            };
            seen.inspection.volumes = Some([(ServerId::any(2), Ok(vec![volume]))].into());
            finding_lines(&FILLING_VOLUME, &seen).concat()
        };
        assert_eq!(with(79), "");
        assert_eq!(
            with(80),
            "filling-volume: the file system of /data of server 2 is 80 % full: 20Mi are left, and the files in /data take 3Mi [-]"
        );
    }

    #[test]
    fn a_full_file_system_has_a_cure_on_every_class() {
        for (voters, expands, used, cure) in [
            (3, true, 1, "update zk --storage 2Gi -n"),
            (3, false, 1, "update zk --storage 2Gi --replace-disks -n"),
            (1, false, 1, "scale zk --replicas 3 -n"),
            (3, false, 50, "to free space on it [-]"),
        ] {
            let (mut seen, id) = (fixture::ensemble(voters, voters), ServerId::any(1));
            seen.members.get_mut(&id).unwrap().claim = Some(Claim {
                size: "1Gi".to_owned(),
                ..Claim::default()
            });
            let volume = Volume {
                path: "/data".to_owned(),
                used: used << 30,
                ..Volume::default()
            };
            seen.inspection.volumes = Some([(id, Ok(vec![volume]))].into());
            seen.inspection.can_expand_disks = Some(expands);
            let said = finding_lines(&FILLING_VOLUME, &seen).concat();
            assert!(said.contains(cure), "{said}");
        }
    }

    #[test]
    fn pods_without_disks() {
        let mut seen = fixture::ensemble(3, 3);
        for member in seen.members.values_mut().skip(1) {
            member.pod.as_mut().unwrap().has_no_disk = true;
        }
        assert!(finding_lines(&DATA_IN_PODS, &seen).is_empty());
        seen.intent = Intent::Absent;
        assert_eq!(
            finding_lines(&DATA_IN_PODS, &seen),
            [
                "data-in-pods: servers 2 and 3 keep their data in their pods: when a pod is deleted, its data is gone [-]"
            ]
        );
    }
}
