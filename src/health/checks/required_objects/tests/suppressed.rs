//! Tests the cases in which missing objects are not reported.

use super::*;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::health::checks::all;

/// Covers objects that are about to be created or deleted, or cannot be listed.
#[test]
fn no_findings_during_creation_or_deletion_or_without_permission() {
    let mut bare = complete_ensemble();
    all_routes(&mut bare).clear();
    bare.config_maps = Fact::Known(BTreeSet::new());
    let of_objects = |seen: &Observed| {
        let rules = all()
            .filter(|rule| ["client-service", "server-service", "no-config"].contains(&rule.id));
        rules.flat_map(|rule| finding_lines(rule, seen)).count()
    };
    assert_eq!(of_objects(&bare), 8);
    let mut updated = bare.clone();
    updated.updating = true;
    assert_eq!(of_objects(&updated), 7, "all but the client Service");
    let mut changed = bare.clone();
    changed.change = Some(Announcement {
        aim: ChangeGoal::of(Operation::Restart),
        seen: bare.now,
        ..Announcement::unreadable()
    });
    assert_eq!(of_objects(&changed), 0, "a command drives it");
    let mut foreign = bare.clone();
    for member in foreign.members.values_mut() {
        member.workload.as_mut().unwrap().config_maps = vec!["ca-bundle".to_owned()];
    }
    assert_eq!(of_objects(&foreign), 7, "a volume of somebody's");
    let mut few = bare.clone();
    few.leaving = [id(1)].into();
    few.members
        .get_mut(&id(2))
        .unwrap()
        .pod
        .as_mut()
        .unwrap()
        .deleting = true;
    let unlisted = ServerId::try_from(9).unwrap();
    few.members.insert(unlisted, few.members[&id(3)].clone());
    few.members.get_mut(&unlisted).unwrap().id = unlisted;
    assert_eq!(
        of_objects(&few),
        4,
        "of the third alone, and what is for all"
    );
    let mut made = bare.clone();
    made.sealed = Fact::Known(false);
    assert_eq!(of_objects(&made), 0);
    let mut goes = bare.clone();
    goes.change = Some(Announcement {
        aim: ChangeGoal::of(Operation::Delete),
        ..Announcement::unreadable()
    });
    assert_eq!(of_objects(&goes), 0);
    let mut hidden = bare;
    hidden.routes = Fact::Unknown;
    hidden.config_maps = Fact::Unknown;
    assert_eq!(of_objects(&hidden), 0);
}
