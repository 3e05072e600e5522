//! Runs the planner from every state, which includes every state that an interruption leaves.

use super::*;

fn states() -> impl Iterator<Item = UserState> {
    (0..3_usize << 15).map(|bits| {
        let bit = |at: usize| (bits >> at) & 1 == 1;
        let problems = [
            PasswordProblem::Missing,
            PasswordProblem::NotText,
            PasswordProblem::Nul,
        ];
        UserState {
            secret: bit(2).then(|| UserSecret {
                is_own: bit(3),
                problem: problems.get(bits % 4).copied(),
                rotation: PasswordRotation {
                    has_next: bit(4),
                    has_previous: bit(5),
                },
                ..UserSecret::default()
            }),
            is_registered: bit(6),
            is_deleting: bit(14),
            applied: [
                AppliedPassword::Unrecorded,
                AppliedPassword::Current,
                AppliedPassword::Other,
            ][bits >> 15],
            has_certificate: bit(7),
            sasl: bit(8).then(|| SaslState {
                revision: bit(9).then_some(bit(10).into()),
                is_rolled_out: bit(11),
                is_serving: bit(12),
                refusing: bit(13)
                    .then(|| ServerId::try_from(1).unwrap())
                    .into_iter()
                    .collect(),
            }),
        }
    })
}

/// Returns the first state, the steps and the last state of each run that is not refused.
fn runs(action: &UserAction) -> Vec<(UserState, Vec<UserStep>, UserState)> {
    let run = |first: UserState| {
        let (steps, mut last) = (predict(action, first.clone()).ok()?, first.clone());
        for step in &steps {
            simulate(action, &mut last, *step);
        }
        Some((first, steps, last))
    };
    let runs: Vec<_> = states().filter_map(run).collect();
    assert!(1000 < runs.len());
    runs
}

#[test]
fn a_new_user_or_password_ends_usable_and_loaded() {
    for action in [UserAction::Create(None), UserAction::NewPassword] {
        for (first, steps, last) in runs(&action) {
            assert!(last.is_registered && last.problem().is_none(), "{first:?}");
            assert_eq!(last.applied, AppliedPassword::Current, "{first:?}");
            if let Some(sasl) = &last.sasl {
                assert_eq!(sasl.revision, last.stored_revision(), "{first:?}");
                assert!(sasl.is_rolled_out && sasl.refusing.is_empty(), "{first:?}");
                assert_eq!(steps.last(), Some(&UserStep::LogIn), "{first:?}");
            }
        }
    }
}

#[test]
fn a_secret_changes_only_after_the_acls() {
    for (action, walk, write) in [
        (
            UserAction::NewPassword,
            UserStep::ExtendAcls,
            UserStep::Promote,
        ),
        (
            UserAction::DropOldPassword,
            UserStep::ReplaceInAcls,
            UserStep::DiscardPrevious,
        ),
        (
            UserAction::Delete,
            UserStep::RevokeAcls,
            UserStep::DeleteSecret,
        ),
    ] {
        for (first, steps, _) in runs(&action) {
            let earlier = steps.iter().find(|it| [walk, write].contains(it));
            assert_ne!(earlier, Some(&write), "{first:?}");
        }
    }
}

#[test]
fn any_user_can_be_deleted_and_only_a_foreign_secret_remains() {
    let runs = runs(&UserAction::Delete);
    assert_eq!(runs.len(), states().count());
    for (first, _, last) in runs {
        assert!(!last.is_listed() && !last.has_certificate, "{first:?}");
        assert_eq!(last.secret, first.secret.filter(|it| !it.is_own));
    }
}

#[test]
fn servers_that_a_password_has_stopped_are_updated_before_the_walk() {
    let state = UserState {
        secret: Some(UserSecret::default()),
        is_registered: true,
        is_deleting: false,
        applied: AppliedPassword::Current,
        has_certificate: false,
        sasl: Some(SaslState {
            revision: Some(0),
            ..SaslState::default()
        }),
    };
    for action in [UserAction::NewPassword, UserAction::Delete] {
        assert_eq!(
            next(&action, &state, &[UserStep::MarkDeleting]),
            Ok(Some(UserStep::UpdateServers))
        );
    }
}
