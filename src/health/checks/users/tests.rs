//! Tests the findings about users. `tests/cli/security` runs their fixes.

use super::*;

use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::user_logins::Revisions;
use crate::health::checks::tests::finding_lines;
use crate::health::rule_outcomes::Outcome;
use crate::health::rule_outcomes::review;

/// Three servers that accept `kafka` and the plugin's user.
fn with_sasl() -> Observed {
    let mut seen = fixture::ensemble(3, 3);
    let users: Revisions = ["kafka", PLUGIN_USER].map(|it| (it.to_owned(), 0)).into();
    let Intent::Known(ensemble) = &mut seen.intent else {
        panic!("no intent")
    };
    ensemble.security.sasl_users.clone_from(&users);
    for member in seen.members.values_mut() {
        let security = &mut member.pod.as_mut().unwrap().security;
        (security.has_sasl, security.sasl_users) = (true, users.clone());
    }
    let login = UserLogin {
        is_deleting: false,
        lockout: Fact::Known(None),
        secret: Fact::Known(Some(UserSecret::default())),
        results: seen.members.keys().map(|id| (*id, Ok(true))).collect(),
    };
    seen.inspection.users = Fact::Known(users.into_keys().map(|it| (it, login.clone())).collect());
    seen
}

fn kafka(seen: &mut Observed) -> &mut UserLogin {
    fixture::known_mut(&mut seen.inspection.users)
        .get_mut("kafka")
        .unwrap()
}

fn first() -> ServerId {
    ServerId::try_from(1).unwrap()
}

fn outcome(seen: &Observed) -> Option<Outcome> {
    let found = review(seen)
        .into_iter()
        .find(|it| it.rule.id == NO_LOGIN.id);
    found.map(|it| it.outcome)
}

#[test]
fn the_rule_passes_only_for_what_was_examined() {
    assert_eq!(outcome(&fixture::ensemble(3, 3)), None);
    let mut seen = with_sasl();
    assert_eq!(outcome(&seen), Some(Outcome::Fine));
    kafka(&mut seen)
        .results
        .insert(first(), Err("timed out".to_owned()));
    assert_eq!(
        outcome(&seen),
        Some(Outcome::Unknown("server 1: timed out".to_owned()))
    );
    kafka(&mut seen).secret = Fact::Unknown;
    assert!(matches!(outcome(&seen), Some(Outcome::Unknown(why)) if why.contains("get secrets")));
}

#[test]
fn missing_logins() {
    let mut seen = with_sasl();
    for login in fixture::known_mut(&mut seen.inspection.users).values_mut() {
        login.secret = Fact::Known(None);
    }
    assert_eq!(
        finding_lines(&NO_LOGIN, &seen),
        [
            "no-login: Secret zk-user-kafka is missing or has no password: a server that restarts refuses that user [kubectl zk user create zk kafka -n default]",
            "no-login: Secret zk-user-kubectl-zk is missing or has no password: a server that restarts refuses that user [kubectl zk update zk -n default]",
        ]
    );
}

#[test]
fn a_password_that_the_servers_have_not_loaded() {
    let mut seen = with_sasl();
    kafka(&mut seen).secret = Fact::Known(Some(UserSecret {
        revision: 1,
        ..UserSecret::default()
    }));
    assert_eq!(outcome(&seen), Some(Outcome::Fine), "it still logs in");
    kafka(&mut seen).results.insert(first(), Ok(false));
    assert_eq!(
        finding_lines(&NO_LOGIN, &seen),
        [
            "no-login: the servers have not loaded the password in Secret zk-user-kafka [kubectl zk update zk -n default]"
        ]
    );
    assert_eq!(NO_LOGIN.findings(&seen)[0].severity, Severity::Warning);
}

#[test]
fn a_property_in_a_password_endangers_only_an_earlier_start_script() {
    let mut seen = with_sasl();
    kafka(&mut seen).secret = Fact::Known(Some(UserSecret {
        has_property: true,
        ..UserSecret::default()
    }));
    assert!(
        NO_LOGIN.findings(&seen)[0]
            .what
            .shown()
            .ends_with("can crash")
    );
    for member in seen.members.values_mut() {
        member.pod.as_mut().unwrap().security.tests_secrets = true;
    }
    assert_eq!(outcome(&seen), Some(Outcome::Fine));
}

#[test]
fn a_running_deletion_raises_no_alarm_and_an_abandoned_one_is_continued() {
    let mut seen = with_sasl();
    kafka(&mut seen).secret = Fact::Known(None);
    let goal = UserGoal {
        user: "kafka".to_owned(),
        action: UserAction::Delete,
    };
    seen.change = Some(Announcement {
        aim: ChangeGoal::of_user(&goal),
        seen: seen.now,
        ..Announcement::unreadable()
    });
    assert!(matches!(outcome(&seen), Some(Outcome::Unknown(_))));
    seen.change.as_mut().unwrap().left = true;
    assert_eq!(
        NO_LOGIN.findings(&seen)[0].fix.as_ref().unwrap().shown(),
        "kubectl zk user delete zk kafka -n default"
    );
}

#[test]
fn an_old_password_is_mentioned_until_it_is_dropped() {
    let (mut seen, mut secret) = (with_sasl(), UserSecret::default());
    assert!(finding_lines(&OLD_PASSWORD, &seen).is_empty());
    secret.rotation.has_previous = true;
    kafka(&mut seen).secret = Fact::Known(Some(secret));
    assert!(
        finding_lines(&OLD_PASSWORD, &seen)[0]
            .starts_with("old-password: the old password of user kafka")
    );
}
