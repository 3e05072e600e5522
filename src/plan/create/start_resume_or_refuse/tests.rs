//! Tests which existing objects and disks allow `create`, by enumerating small domains.

use super::*;
use crate::ensemble::Size;
use crate::ensemble::preexisting_objects;
use crate::ensemble::preexisting_objects::ConflictingObject;
use crate::ensemble::preexisting_objects::RetainedDisk;

fn of(replicas: u8) -> Ensemble {
    Ensemble {
        replicas: Size::try_from(replicas).unwrap(),
        ..Ensemble::new("zk".parse().unwrap())
    }
}

fn ids(ids: impl IntoIterator<Item = u8>) -> BTreeSet<ServerId> {
    ids.into_iter()
        .map(|id| ServerId::try_from(id).unwrap())
        .collect()
}

fn empty() -> Existing {
    Existing {
        change: None,
        intent: Intent::Absent,
        sealed: false,
        identity: None,
        claims: [].into(),
        strangers: vec![],
        rivals: vec![],
    }
}

/// Returns the state after `delete` of an ensemble of `voters`, with the disks of `left` retained.
fn remains(voters: u8, left: &[u8], founded: bool) -> Existing {
    let disk = RetainedDisk {
        founded: founded.then(|| "u".to_owned()),
        voters: if founded { ids(1..=voters) } else { ids([]) },
        ..RetainedDisk::default()
    };
    Existing {
        identity: Some(preexisting_objects::Identity {
            uuid: "u".to_owned(),
            founders: ids(1..=voters),
        }),
        claims: ids(left.iter().copied())
            .into_iter()
            .map(|id| (id, disk.clone()))
            .collect(),
        ..empty()
    }
}

#[test]
fn a_new_ensemble_gets_a_new_identity() {
    let begin = begin(&of(3), &empty()).unwrap();
    let expected = Begin {
        identity: Identity::New,
        seal_first: false,
        taken_back: ids([]),
        lost: ids([]),
    };
    assert_eq!(begin, expected);
}

/// The disk already looks bootstrapped before it has all the data.
#[test]
fn a_disk_that_is_being_restored_is_waited_for() {
    let mut found = remains(1, &[1], true);
    found
        .claims
        .values_mut()
        .for_each(|disk| disk.restoring = true);
    assert_eq!(begin(&of(1), &found), Err(Refusal::Restoring));
}

#[test]
fn conflicting_objects_are_refused() {
    let strangers = Existing {
        strangers: vec![ConflictingObject {
            kind: "Service".to_owned(),
            name: "zk-client".to_owned(),
        }],
        ..empty()
    };
    assert_eq!(
        begin(&of(3), &strangers).unwrap_err().to_string(),
        "Service zk-client already exists, but is not part of this ensemble"
    );
    let rivals = Existing {
        rivals: vec!["Service a".to_owned()],
        ..empty()
    };
    assert!(matches!(begin(&of(3), &rivals), Err(Refusal::Rivals(_))));
}

#[test]
fn equal_settings_resume_and_different_ones_are_refused() {
    let half_made = Existing {
        intent: Intent::Known(Box::new(of(3))),
        ..empty()
    };
    assert_eq!(begin(&of(3), &half_made).unwrap().identity, Identity::New);
    let refusal = begin(&of(5), &half_made).unwrap_err();
    assert!(
        matches!(refusal, Refusal::Different(differences) if differences[0].field == "replicas")
    );
    let unreadable = Existing {
        intent: Intent::Unreadable("x".to_owned()),
        ..empty()
    };
    assert!(matches!(
        begin(&of(3), &unreadable),
        Err(Refusal::Unreadable(_))
    ));
}

/// For every size and subset of disks: they are reused if and only if they form a majority, and are
/// never bootstrapped again.
#[test]
fn founded_disks_are_taken_back_by_a_majority_and_sealed_first() {
    for voters in 1..=9_u8 {
        for mask in 1..(1_u32 << voters) {
            let left: Vec<u8> = (1..=voters)
                .filter(|id| mask & (1 << (id - 1)) != 0)
                .collect();
            let outcome = begin(&of(voters), &remains(voters, &left, true));
            match outcome {
                Ok(begin) => {
                    assert!(left.len() * 2 > usize::from(voters), "{left:?} of {voters}");
                    assert!(begin.seal_first);
                    assert_eq!(
                        begin.taken_back.len() + begin.lost.len(),
                        usize::from(voters)
                    );
                }
                Err(refusal) => {
                    assert!(
                        left.len() * 2 <= usize::from(voters),
                        "{left:?} of {voters}: {refusal}"
                    );
                    assert!(refusal.is_about_data());
                }
            }
        }
    }
}

#[test]
fn a_mark_on_a_single_disk_seals_even_if_the_intent_is_there() {
    let mut found = remains(3, &[1, 2, 3], false);
    found.intent = Intent::Known(Box::new(of(3)));
    assert!(!begin(&of(3), &found).unwrap().seal_first);
    found.claims.insert(
        ServerId::try_from(2).unwrap(),
        RetainedDisk {
            founded: Some("u".to_owned()),
            voters: ids(1..=3),
            ..RetainedDisk::default()
        },
    );
    assert!(begin(&of(3), &found).unwrap().seal_first);
    found.sealed = true;
    assert!(!begin(&of(3), &found).unwrap().seal_first);
}

#[test]
fn an_unfinished_bootstrap_needs_all_disks_or_none() {
    assert!(begin(&of(3), &remains(3, &[1, 2, 3], false)).is_ok());
    assert!(begin(&of(3), &remains(3, &[], false)).is_ok());
    assert!(matches!(
        begin(&of(3), &remains(3, &[1, 3], false)),
        Err(Refusal::Unfinished { .. })
    ));
    assert!(matches!(
        begin(&of(5), &remains(3, &[1, 2, 3], false)),
        Err(Refusal::OtherSize { .. })
    ));
}

/// The ensemble was deleted during a scale from 5 to 3 that had removed server 4, but not yet the
/// leader.
#[test]
fn kept_disks_of_a_scale_that_was_cut_off() {
    let mut found = remains(5, &[1, 2, 3, 5], true);
    for disk in found.claims.values_mut() {
        disk.voters = ids([1, 2, 3, 5]);
    }
    let begun = begin(&of(5), &found).unwrap();
    assert!(begun.seal_first && begun.lost.is_empty());
    for size in [3, 4, 6] {
        let refused = begin(&of(size), &found);
        assert!(matches!(refused, Err(Refusal::OtherSize { .. })), "{size}");
    }
}

#[test]
fn kept_disks_want_their_own_size_and_no_ephemeral_ensemble() {
    assert!(matches!(
        begin(&of(5), &remains(3, &[1, 2, 3], true)),
        Err(Refusal::OtherSize { .. })
    ));
    let ephemeral = Ensemble {
        storage: crate::ensemble::intent::Storage::Ephemeral,
        ..of(3)
    };
    assert!(matches!(
        begin(&ephemeral, &remains(3, &[1, 2, 3], true)),
        Err(Refusal::Ephemeral(_))
    ));
    let sealed = Existing {
        sealed: true,
        ..empty()
    };
    assert!(matches!(
        begin(&of(3), &sealed),
        Err(Refusal::DisksGone { .. })
    ));
}

#[test]
fn a_lost_secret_is_made_again_from_the_disks_or_not_at_all() {
    let mut found = remains(3, &[1, 2, 3], true);
    found.identity = None;
    assert_eq!(
        begin(&of(3), &found).unwrap().identity,
        Identity::Restore("u".to_owned())
    );
    found
        .claims
        .get_mut(&ServerId::try_from(1).unwrap())
        .unwrap()
        .founded = Some("v".to_owned());
    assert!(matches!(begin(&of(3), &found), Err(Refusal::Mixed(_))));
    let unmarked = Existing {
        identity: None,
        ..remains(3, &[1, 2, 3], false)
    };
    assert_eq!(begin(&of(3), &unmarked), Err(Refusal::IdentityGone));
}

/// Covers the state after `kubectl apply` of the printed manifests, before and after the first
/// quorum.
#[test]
fn applied_without_its_secret_it_is_finished_with_a_new_identity() {
    let applied = Existing {
        intent: Intent::Known(Box::new(of(3))),
        identity: None,
        ..remains(3, &[1, 2, 3], false)
    };
    assert_eq!(begin(&of(3), &applied).unwrap().identity, Identity::New);
    let sealed = Existing {
        sealed: true,
        ..applied
    };
    assert_eq!(begin(&of(3), &sealed), Err(Refusal::IdentityGone));
}

#[test]
fn a_name_alone_means_the_ensemble_that_is_there() {
    let existing = Intent::Known(Box::new(of(5)));
    assert_eq!(effective_ensemble(&of(3), true, &existing), of(5));
    assert_eq!(effective_ensemble(&of(3), false, &existing), of(3));
    assert_eq!(effective_ensemble(&of(3), true, &Intent::Absent), of(3));
}

/// Covers an interrupted `delete --delete-data`, and empty disks recreated after the others were
/// marked.
#[test]
fn a_founded_ensemble_without_a_majority_of_its_disks_is_refused_even_if_its_intent_is_there() {
    let existing = Intent::Known(Box::new(of(3)));
    let cut_off = Existing {
        intent: existing.clone(),
        sealed: true,
        ..empty()
    };
    assert!(matches!(
        begin(&of(3), &cut_off),
        Err(Refusal::DisksGone { .. })
    ));
    let mut made_again = remains(3, &[1, 2, 3], true);
    for id in ids([2, 3]) {
        made_again.claims.insert(id, RetainedDisk::default());
    }
    assert!(matches!(
        begin(&of(3), &made_again),
        Err(Refusal::DisksGone { .. })
    ));
    made_again.intent = existing;
    assert!(
        begin(&of(3), &made_again).is_ok(),
        "marks may be half written"
    );
    let ephemeral = Ensemble {
        storage: crate::ensemble::intent::Storage::Ephemeral,
        ..of(3)
    };
    let existing = Existing {
        intent: Intent::Known(Box::new(ephemeral.clone())),
        sealed: true,
        ..empty()
    };
    assert!(begin(&ephemeral, &existing).is_ok());
}
