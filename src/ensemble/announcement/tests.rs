//! Tests for the description, resume command and serialisation of announcements.

use super::*;

fn aim(text: &str) -> ChangeGoal {
    serde_json::from_str(text).unwrap()
}

#[test]
fn each_change_has_a_description_and_a_resume_command() {
    let name = "zk".parse().unwrap();
    let told = [
        (r#"{"verb":"create"}"#, "it is being created", "create zk"),
        (
            r#"{"verb":"scale","voters":5,"observers":1,"deleteData":true}"#,
            "it is being scaled to 5 voters and 1 observer",
            "scale zk --replicas 5 --observers 1 --delete-data",
        ),
        (
            r#"{"verb":"restart"}"#,
            "it is being restarted",
            "restart zk",
        ),
        (
            r#"{"verb":"restart","servers":[1,2]}"#,
            "servers 1 and 2 are being restarted",
            "restart zk --id 1 --id 2",
        ),
        (
            r#"{"verb":"undo"}"#,
            "its last update is being undone",
            "update zk",
        ),
        (
            r#"{"verb":"replace","servers":[1]}"#,
            "server 1 is being replaced",
            "replace zk --id 1",
        ),
        (
            r#"{"verb":"repair"}"#,
            "its member list is being repaired",
            "repair zk --addresses",
        ),
        (
            r#"{"verb":"delete","deleteData":true}"#,
            "it is being deleted with its data",
            "delete zk --delete-data",
        ),
    ];
    for (text, what, command) in told {
        let aim = aim(text);
        assert_eq!(aim.describe_progress(), what);
        assert_eq!(
            aim.suggestion(&name).map(|it| it.line()),
            Some(format!("kubectl zk {command}"))
        );
    }
    let newer = aim(r#"{"verb":"adopt","more":1}"#);
    assert_eq!(
        (newer.verb, newer.suggestion(&name).map(|it| it.line())),
        (Operation::Other, None)
    );
}

#[test]
fn a_change_is_written_and_read_again() {
    let change = Announcement {
        id: "a1".to_owned(),
        aim: aim(r#"{"verb":"replace","servers":[1]}"#),
        since: 7,
        seen: 9,
        by: "me".to_owned(),
        seeded: None,
        left: false,
        continued: false,
        read: None,
        disk: None,
        mark: None,
        suspended: None,
    };
    let text = serde_json::to_string(&change).unwrap();
    assert_eq!(
        text,
        r#"{"id":"a1","goal":{"verb":"replace","servers":[1]},"since":7,"seen":9,"by":"me"}"#
    );
    assert_eq!(serde_json::from_str::<Announcement>(&text).unwrap(), change);
}

#[test]
fn since_when_and_by_whom() {
    let change = Announcement {
        since: 14 * 3600 + 3 * 60 + 9,
        by: "dev".to_owned(),
        aim: aim(r#"{"verb":"restart"}"#),
        ..Announcement::unreadable()
    };
    let now = |days: i64| 50_600 + days * 86_400;
    let told = "it is being restarted (since 14:03 UTC, by dev)";
    assert_eq!(change.describe(now(0)), told);
    assert_eq!(change.since(now(1)), "for a day");
    assert_eq!(change.since(now(3)), "for 3 days");
}

#[test]
fn an_expired_or_released_lease_is_not_held() {
    let change = |seen, left| Announcement {
        seen,
        left,
        ..Announcement::unreadable()
    };
    assert!(change(100, false).is_lease_held(100 + LEASE_DURATION_SECS - 1));
    assert!(!change(100, false).is_lease_held(100 + LEASE_DURATION_SECS));
    assert!(!change(100, true).is_lease_held(100));
}
