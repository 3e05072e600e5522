//! Tests of the stored formats.

use super::*;
use crate::ensemble::announcement::Operation;

fn command(change: &Announcement) -> String {
    let command = change.aim.suggestion(&"zk".parse().unwrap()).unwrap();
    command.line().replace("kubectl zk ", "")
}

fn earlier(verb: &str, wish: &str) -> Value {
    json!({"id": "a", "verb": verb, "wish": wish, "since": 7, "seen": 9, "by": "dev"})
}

/// Also checks that today's format holds the same change.
fn decoded(text: &str) -> Announcement {
    let change = parse_change(text).unwrap();
    assert_eq!(parse_change(&json!(change).to_string()).unwrap(), change);
    change
}

#[test]
fn each_recorded_lease_leads_to_the_command_that_held_it() {
    let recorded = include_str!("../../../tests/releases/7c0efa9b/created/leases.txt");
    for (typed, lease) in recorded.lines().map(|it| it.split_once(": ").unwrap()) {
        assert_eq!(
            command(&decoded(lease)),
            typed.replace(" --storage 512Mi", "")
        );
    }
    assert_eq!(recorded.lines().count(), 6);
}

#[test]
fn the_text_of_an_earlier_goal_is_decoded() {
    for (verb, wish, expected) in [
        ("create", "old", "adopt old --name zk"),
        ("undo", "0a1b+disks", "update zk --replace-disks"),
        ("update", "user create app", "user create zk app"),
        (
            "update",
            "user create app /a b+disks",
            "user create zk app --path '/a b+disks'",
        ),
        ("update", "user passwd Old_App", "user passwd zk Old_App"),
        ("update", "user delete app", "user delete zk app"),
        ("update", "user delete a;b", "update zk"),
        ("update", "user rename app", "update zk"),
    ] {
        assert_eq!(
            command(&decoded(&earlier(verb, wish).to_string())),
            expected
        );
    }
}

#[test]
fn an_earlier_mark_is_a_time_or_a_suspended_change() {
    let mut stored = earlier("replace", "");
    stored["mark"] = earlier("update", "user passwd app").to_string().into();
    let change = decoded(&stored.to_string());
    assert_eq!(change.mark, None);
    assert_eq!(command(&change.suspended.unwrap()), "user passwd zk app");

    stored["mark"] = "2026-01-02T03:04:05Z".into();
    let change = decoded(&stored.to_string());
    assert_eq!(change.mark.unwrap(), "2026-01-02T03:04:05Z");
    assert_eq!(change.suspended, None);
}

#[test]
fn the_lease_of_a_newer_release_is_a_change_of_unknown_kind() {
    let stored = json!({"id": "a", "goal": {"verb": "new"}, "since": 7, "seen": 9, "by": "dev"});
    assert_eq!(decoded(&stored.to_string()).aim.verb, Operation::Other);
    assert_eq!(parse_change("[]"), None);
}
