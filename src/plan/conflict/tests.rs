//! Tests the conflict rule for each pair of verbs, and when an abandoned change counts as finished.

use super::*;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Phase;
use crate::ensemble::announcement::Seeded;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::fixture;

const VERBS: [Operation; 8] = [
    Operation::Create,
    Operation::Scale,
    Operation::Restart,
    Operation::Update,
    Operation::Undo,
    Operation::Replace,
    Operation::Repair,
    Operation::Delete,
];

fn change(goal: ChangeGoal) -> Announcement {
    Announcement {
        id: "theirs".to_owned(),
        aim: goal,
        ..Announcement::unreadable()
    }
}

/// Returns a different goal even for the same verb, because an identical one would resume.
fn theirs(verb: Operation) -> ChangeGoal {
    ChangeGoal {
        voters: Some(9),
        // A `create` with this field is an adoption.
        desired: (verb != Operation::Create).then(|| "another".to_owned()),
        ..ChangeGoal::of(verb)
    }
}

fn row(mine: Operation, state: ChangeState) -> String {
    let told = VERBS.map(|verb| {
        let announced = change(theirs(verb));
        match resolve(&ChangeGoal::of(mine), Some(&announced), |_| state) {
            Resolution::Overtakes => 'o',
            Resolution::Refused(_) => '-',
            other => panic!("{other:?}"),
        }
    });
    told.iter().collect()
}

/// Rows are the new command and columns the announced one. `o` preempts, `-` is refused.
#[test]
fn every_pair_of_operations_has_the_expected_resolution() {
    let table = |state| VERBS.map(|mine| row(mine, state));
    //                       csruURpd: create, scale, restart, update, undo, replace, repair, delete
    let driven = [
        "--------", // create
        "-o------", // scale
        "--------", // restart
        "--------", // update
        "---o----", // undo
        "--------", // replace
        "--------", // repair
        "ooooooo-", // delete
    ];
    let left = [
        "oooooooo", // create takes back what was left of a deletion
        "ooooooo-", "ooooooo-", "ooooooo-", "ooooooo-", "ooooooo-", "ooooooo-", "oooooooo",
    ];
    let settling = [
        "ooooo-oo", "ooooo-o-", "ooooo-o-", "ooooo-o-", "ooooo-o-", "ooooo-o-", "ooooo-o-",
        "oooooooo",
    ];
    assert_eq!(table(ChangeState::Driven), driven);
    assert_eq!(table(ChangeState::Left), left);
    assert_eq!(table(ChangeState::Settling), settling);
}

#[test]
fn the_same_goal_resumes_and_a_finished_change_blocks_nothing() {
    for verb in VERBS {
        let mine = ChangeGoal::of(verb);
        let announced = change(mine.clone());
        for state in [ChangeState::Driven, ChangeState::Left, ChangeState::Over] {
            let resolution = resolve(&mine, Some(&announced), |_| state);
            assert_eq!(resolution, Resolution::GoesOn);
        }
        let over = resolve(&mine, Some(&change(theirs(verb))), |_| ChangeState::Over);
        assert_eq!(over, Resolution::Free);
        assert_eq!(
            resolve(&mine, None, |_| ChangeState::Driven),
            Resolution::Free
        );
    }
}

#[test]
fn data_may_be_given_up_while_the_rest_is_deleted() {
    let keep = ChangeGoal::of(Operation::Delete);
    let all = ChangeGoal {
        delete_data: true,
        ..keep.clone()
    };
    let told = |mine: &ChangeGoal, theirs: &ChangeGoal, state| {
        resolve(mine, Some(&change(theirs.clone())), |_| state)
    };
    assert_eq!(
        told(&all, &keep, ChangeState::Driven),
        Resolution::Overtakes
    );
    assert!(matches!(
        told(&keep, &all, ChangeState::Driven),
        Resolution::Refused(_)
    ));
    assert_eq!(told(&keep, &all, ChangeState::Left), Resolution::Overtakes);
}

/// An announcement that this release cannot read is not preempted.
#[test]
fn a_newer_release_is_not_overtaken() {
    let seen = fixture::ensemble(3, 3);
    let unknown = Announcement::unreadable();
    assert_eq!(classify_change(&unknown, &seen), ChangeState::Left);
    for verb in VERBS.into_iter().filter(|verb| *verb != Operation::Delete) {
        let resolution = resolve(&ChangeGoal::of(verb), Some(&unknown), |_| ChangeState::Left);
        assert!(matches!(resolution, Resolution::Refused(_)), "{verb:?}");
    }
}

#[test]
fn while_the_data_is_replaced_only_what_replaces_or_deletes_it_may_follow() {
    for verb in [Operation::Restore, Operation::Quorum] {
        let mut existing = change(theirs(verb));
        let may = |mine: ChangeGoal, existing: &Announcement, state| {
            resolve(&mine, Some(existing), |_| state) == Resolution::Overtakes
        };
        assert!(
            !VERBS
                .iter()
                .any(|mine| may(ChangeGoal::of(*mine), &existing, ChangeState::Left))
        );
        assert!(may(
            ChangeGoal {
                delete_data: true,
                ..ChangeGoal::of(Operation::Delete)
            },
            &existing,
            ChangeState::Driven
        ));
        assert!(!may(
            ChangeGoal::of(Operation::Restore),
            &existing,
            ChangeState::Driven
        ));
        assert!(may(
            ChangeGoal::of(Operation::Quorum),
            &existing,
            ChangeState::Left
        ));
        existing.seeded = Some(Seeded {
            aim: theirs(verb),
            disk: String::new(),
            uuid: String::new(),
        });
        assert!(!may(
            ChangeGoal::of(Operation::Quorum),
            &existing,
            ChangeState::Left
        ));
        assert!(may(
            ChangeGoal::of(Operation::Restore),
            &existing,
            ChangeState::Left
        ));
        assert_eq!(
            [
                row(verb, ChangeState::Driven),
                row(verb, ChangeState::Settling)
            ],
            ["--------", "ooooooo-"]
        );
    }
}

#[test]
fn an_adoption_yields_only_to_itself_and_to_deleting_the_data() {
    let adoption = change(ChangeGoal::adoption("old"));
    for state in [
        ChangeState::Driven,
        ChangeState::Left,
        ChangeState::Settling,
    ] {
        let resolution = |mine: &ChangeGoal| resolve(mine, Some(&adoption), |_| state);
        let verbs = VERBS
            .into_iter()
            .chain([Operation::Restore, Operation::Quorum]);
        for mine in verbs
            .map(ChangeGoal::of)
            .chain([ChangeGoal::adoption("other")])
        {
            assert_eq!(
                resolution(&mine),
                Resolution::Refused("the adoption must be finished or undone first"),
                "{mine:?}"
            );
        }
        assert_eq!(resolution(&adoption.aim), Resolution::GoesOn);
        let delete = ChangeGoal {
            delete_data: true,
            ..ChangeGoal::of(Operation::Delete)
        };
        assert_eq!(resolution(&delete), Resolution::Overtakes);
    }
}

/// An adoption is stored as a `create`, which would revert an abandoned delete.
#[test]
fn an_adoption_does_not_follow_a_delete() {
    let delete = change(ChangeGoal::of(Operation::Delete));
    let resolution = resolve(&ChangeGoal::adoption("old"), Some(&delete), |_| {
        ChangeState::Left
    });
    assert!(matches!(resolution, Resolution::Refused(_)));
}

#[test]
fn healthy_servers_do_not_end_an_abandoned_adoption() {
    for (phase, is_free) in [(Phase::Finishing, false), (Phase::Done, true)] {
        let mut seen = fixture::ensemble(3, 3);
        let adoption = Adoption {
            phase,
            ..Adoption::default()
        };
        seen.intent = Intent::Known(Box::new(seen.ensemble().unwrap().with_adoption(adoption)));
        seen.sealed = Fact::Known(true);
        seen.change = Some(change(ChangeGoal::adoption("old")));
        let resolution = resolve_observed(&ChangeGoal::of(Operation::Scale), &seen);
        assert_eq!(resolution == Resolution::Free, is_free, "{phase:?}");
    }
}
