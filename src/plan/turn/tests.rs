//! Tests the conflict rule for each pair of verbs, and when an abandoned change counts as finished.

use super::*;
use crate::ensemble::change::Seeded;
use crate::ensemble::observed::fixture;

const VERBS: [Verb; 8] = [
    Verb::Create,
    Verb::Scale,
    Verb::Restart,
    Verb::Update,
    Verb::Undo,
    Verb::Replace,
    Verb::Repair,
    Verb::Delete,
];

fn change(aim: Aim) -> Change {
    Change {
        id: "theirs".to_owned(),
        aim,
        ..Change::unreadable()
    }
}

/// Returns a different goal even for the same verb, because an identical one would resume.
fn theirs(verb: Verb) -> Aim {
    Aim {
        voters: Some(9),
        desired: Some("another".to_owned()),
        ..Aim::of(verb)
    }
}

fn row(mine: Verb, stand: Stand) -> String {
    let told = VERBS.map(|verb| {
        let announced = change(theirs(verb));
        match beside(&Aim::of(mine), Some(&announced), |_| stand) {
            Turn::Overtakes => 'o',
            Turn::Refused(_) => '-',
            other => panic!("{other:?}"),
        }
    });
    told.iter().collect()
}

/// Rows are the new command and columns the announced one. `o` preempts, `-` is refused.
#[test]
fn every_cell() {
    let table = |stand| VERBS.map(|mine| row(mine, stand));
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
    assert_eq!(table(Stand::Driven), driven);
    assert_eq!(table(Stand::Left), left);
    assert_eq!(table(Stand::Settling), settling);
}

#[test]
fn the_same_goes_on_and_what_is_over_is_nothing() {
    for verb in VERBS {
        let mine = Aim::of(verb);
        let announced = change(mine.clone());
        for stand in [Stand::Driven, Stand::Left, Stand::Over] {
            let turn = beside(&mine, Some(&announced), |_| stand);
            assert_eq!(turn, Turn::GoesOn);
        }
        let over = beside(&mine, Some(&change(theirs(verb))), |_| Stand::Over);
        assert_eq!(over, Turn::Free);
        assert_eq!(beside(&mine, None, |_| Stand::Driven), Turn::Free);
    }
}

#[test]
fn data_may_be_given_up_while_the_rest_is_deleted() {
    let keep = Aim::of(Verb::Delete);
    let all = Aim {
        delete_data: true,
        ..keep.clone()
    };
    let told =
        |mine: &Aim, theirs: &Aim, stand| beside(mine, Some(&change(theirs.clone())), |_| stand);
    assert_eq!(told(&all, &keep, Stand::Driven), Turn::Overtakes);
    assert!(matches!(told(&keep, &all, Stand::Driven), Turn::Refused(_)));
    assert_eq!(told(&keep, &all, Stand::Left), Turn::Overtakes);
}

/// An announcement that this release cannot read is not preempted.
#[test]
fn a_newer_release_is_not_overtaken() {
    let seen = fixture::ensemble(3, 3);
    let unknown = Change::unreadable();
    assert_eq!(stand(&unknown, &seen), Stand::Left);
    for verb in VERBS.into_iter().filter(|verb| *verb != Verb::Delete) {
        let turn = beside(&Aim::of(verb), Some(&unknown), |_| Stand::Left);
        assert!(matches!(turn, Turn::Refused(_)), "{verb:?}");
    }
}

#[test]
fn while_the_data_is_replaced_only_what_replaces_or_deletes_it_may_follow() {
    for verb in [Verb::Restore, Verb::Quorum] {
        let mut there = change(theirs(verb));
        let may = |mine: Aim, there: &Change, stand| {
            beside(&mine, Some(there), |_| stand) == Turn::Overtakes
        };
        assert!(
            !VERBS
                .iter()
                .any(|mine| may(Aim::of(*mine), &there, Stand::Left))
        );
        assert!(may(
            Aim {
                delete_data: true,
                ..Aim::of(Verb::Delete)
            },
            &there,
            Stand::Driven
        ));
        assert!(!may(Aim::of(Verb::Restore), &there, Stand::Driven));
        assert!(may(Aim::of(Verb::Quorum), &there, Stand::Left));
        there.seeded = Some(Seeded {
            aim: theirs(verb),
            disk: String::new(),
            uuid: String::new(),
        });
        assert!(!may(Aim::of(Verb::Quorum), &there, Stand::Left));
        assert!(may(Aim::of(Verb::Restore), &there, Stand::Left));
        assert_eq!(
            [row(verb, Stand::Driven), row(verb, Stand::Settling)],
            ["--------", "ooooooo-"]
        );
    }
}
