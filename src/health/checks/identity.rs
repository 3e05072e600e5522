//! Rules for the identity Secret: `no-identity`, `other-identity` and `new-identity`. Pods need it
//! to start, and its superuser password authorizes reconfiguration.

use std::collections::BTreeSet;

use serde_json::json;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeDetail;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::identity::Identity;
use crate::ensemble::suggestion::command;
use crate::health::checks::required_objects::is_settled;
use crate::health::declaration::Change;
use crate::health::finding::Severity;
use crate::health::finding::recreate_command;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::text;

pub(super) const NO_IDENTITY: Rule = Rule {
    id: "no-identity",
    severity: Severity::Critical,
    fine: "the identity is there",
    sees: &[Source::Settled, Source::Identity],
    check: no_identity,
};

/// Reports a missing or incomplete Secret. Running servers are unaffected.
fn no_identity(seen: &Observed) -> Vec<Case> {
    let name = seen.name.identity();
    match &seen.inspection.identity {
        _ if !is_settled(seen) => Vec::new(),
        Fact::Known(None) => {
            let what = format!("Secret {name} (the identity) is missing: no pod can start");
            vec![Case::new(what).with_fix(recreate_command(seen))]
        }
        Fact::Known(Some(it)) if !it.lacks.is_empty() => vec![incomplete(seen, &it.lacks)],
        _ => Vec::new(),
    }
}

/// Suggests recreating the Secret only if every claim records the UUID.
fn incomplete(seen: &Observed, lacks: &[&str]) -> Case {
    let (name, keys) = (seen.name.identity(), lacks.join(" and no "));
    let (so, severity) = match lacks {
        ["password"] => ("the member list cannot be changed", Severity::Warning),
        _ => ("no pod can start", Severity::Critical),
    };
    let remembers = |it: &Member| it.claim.as_ref().is_some_and(|claim| claim.uuid.is_some());
    let fix = if !seen.members.is_empty() && seen.members.values().all(remembers) {
        let delete = command!("kubectl delete secret {} --interactive", name);
        text!("{} && {}", delete, recreate_command(seen))
    } else {
        command!("kubectl edit secret {}", name).into()
    };
    let what = format!("Secret {name} (the identity) has no {keys}: {so}");
    Case::new(what).with_fix(fix).with_severity(severity)
}

pub(super) const OTHER_IDENTITY: Rule = Rule {
    id: "other-identity",
    severity: Severity::Critical,
    fine: "the identity is that of the disks",
    sees: &[Source::Settled, Source::Identity, Source::Disks],
    check: other_identity,
};

/// Reports an edited Secret whose UUID differs from the one that all marked disks share.
fn other_identity(seen: &Observed) -> Vec<Case> {
    let Fact::Known(Some(Identity {
        edited: Some((by, has)),
        since,
        lacks,
    })) = &seen.inspection.identity
    else {
        return Vec::new();
    };
    // If a server started with this Secret and serves, the disk marks are wrong instead.
    let mut started = seen
        .serving()
        .filter_map(|(it, _)| it.pod.as_ref()?.running_since);
    if !lacks.is_empty() || started.any(|it| *since < it) {
        return Vec::new();
    }
    let claims = seen.members.values().filter_map(|it| it.claim.as_ref());
    let marks: BTreeSet<&String> = claims.filter_map(|it| it.uuid.as_ref()).collect();
    let agreed = marks.first().filter(|it| marks.len() == 1 && **it != has);
    let Some(uuid) = agreed.filter(|it| is_settled(seen) && is_shell_safe(it)) else {
        return Vec::new();
    };
    let name = seen.name.identity();
    let what = format!(
        "Secret {name}, which {by} wrote, does not have the UUID of the disks: a server that restarts refuses its disk"
    );
    let patch = command!(
        "kubectl patch secret {} -p {}",
        name,
        json!({"stringData": {"ensemble": uuid}})
    );
    vec![Case::new(what).with_fix(patch)]
}

/// Returns whether a UUID read from an annotation is safe to include in a shell command.
fn is_shell_safe(uuid: &str) -> bool {
    uuid.chars().all(|it| it.is_ascii_hexdigit() || it == '-')
}

pub(super) const NEW_IDENTITY: Rule = Rule {
    id: "new-identity",
    severity: Severity::Info,
    fine: "the identity is older than the servers",
    sees: &[Source::Settled, Source::Identity],
    check: new_identity,
};

/// Reports servers that started before the Secret was written, and may have another password.
fn new_identity(seen: &Observed) -> Vec<Case> {
    let Fact::Known(Some(identity)) = &seen.inspection.identity else {
        return Vec::new();
    };
    let is_older = |member: &Member| {
        let started = member.pod.as_ref().and_then(|pod| pod.running_since);
        started.is_some_and(|started| started < identity.since)
    };
    let older = seen.members.values().filter(|it| is_older(it));
    let older: Vec<ServerId> = older.map(|member| member.id).collect();
    if older.is_empty() || !is_settled(seen) || !other_identity(seen).is_empty() {
        return Vec::new();
    }
    let (name, whose) = (seen.name.identity(), servers(older.iter().copied()));
    let how = identity.edited.as_ref().map_or("created", |_| "written");
    let what = format!(
        "Secret {name} was {how} after {whose} started: if its password is new, they refuse changes of the member list until they restart"
    );
    let restart = command!("kubectl zk restart {}", seen.name);
    vec![Case::new(what).about(older).with_fix(restart)]
}

pub(super) fn harm_if_missing(seen: &Observed, change: &Change<'_>) -> Vec<Case> {
    let has_uuid = matches!(&seen.inspection.identity, Fact::Known(Some(it)) if !it.lacks.contains(&"ensemble"));
    if has_uuid && matches!(&change.goal.detail, ChangeDetail::SuperuserRotation) {
        return Vec::new();
    }
    unless_restored(no_identity(seen), change)
}

pub(super) fn harm_if_other(seen: &Observed, change: &Change<'_>) -> Vec<Case> {
    unless_restored(other_identity(seen), change)
}

/// A restore writes the identity itself.
fn unless_restored(cases: Vec<Case>, change: &Change<'_>) -> Vec<Case> {
    if change.goal.verb.reseeds_data() {
        Vec::new()
    } else {
        cases
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Claim;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    fn with(since: Fact<Option<i64>>) -> Observed {
        let identity = match since {
            Fact::Known(since) => Fact::Known(since.map(|since| Identity {
                since,
                ..Identity::default()
            })),
            Fact::Unknown => Fact::Unknown,
        };
        let mut seen = fixture::ensemble(3, 3);
        for (member, started) in seen.members.values_mut().zip([10, 20, 30]) {
            member.pod.as_mut().unwrap().running_since = Some(started);
        }
        (seen.sealed, seen.inspection.identity) = (Fact::Known(true), identity);
        seen
    }

    #[test]
    fn a_missing_identity_is_reported() {
        assert_eq!(
            finding_lines(&NO_IDENTITY, &with(Fact::Known(None))),
            [
                "no-identity: Secret zk-identity (the identity) is missing: no pod can start [kubectl zk create zk -n default]"
            ]
        );
        for existing in [Fact::Unknown, Fact::Known(Some(5))] {
            assert!(finding_lines(&NO_IDENTITY, &with(existing)).is_empty());
        }
    }

    #[test]
    fn one_without_a_key() {
        let found = |key, uuid: Option<&str>| {
            let mut seen = with(Fact::Unknown);
            let lacks = vec![key];
            seen.inspection.identity = Fact::Known(Some(Identity {
                lacks,
                ..Identity::default()
            }));
            for member in seen.members.values_mut() {
                member.claim.get_or_insert_default().uuid = uuid.map(str::to_owned);
            }
            finding_lines(&NO_IDENTITY, &seen)
        };
        assert_eq!(
            [found("password", Some("a")), found("ensemble", None)].concat(),
            [
                "no-identity: Secret zk-identity (the identity) has no password: the member list cannot be changed [kubectl delete secret zk-identity --interactive -n default && kubectl zk create zk -n default]",
                "no-identity: Secret zk-identity (the identity) has no ensemble: no pod can start [kubectl edit secret zk-identity -n default]"
            ]
        );
    }

    #[test]
    fn one_with_another_uuid() {
        let found = |has: &str, marks: [&str; 3]| {
            let mut seen = with(Fact::Unknown);
            let edited = Some(("kubectl-edit".to_owned(), has.to_owned()));
            seen.inspection.identity = Fact::Known(Some(Identity {
                since: 40,
                edited,
                lacks: Vec::new(),
            }));
            for (member, mark) in seen.members.values_mut().zip(marks) {
                let uuid = Some(mark.to_owned());
                member.claim = Some(Claim {
                    uuid,
                    ..Claim::default()
                });
            }
            finding_lines(&OTHER_IDENTITY, &seen)
        };
        assert_eq!(
            found("b", ["a"; 3]),
            [
                r#"other-identity: Secret zk-identity, which kubectl-edit wrote, does not have the UUID of the disks: a server that restarts refuses its disk [kubectl patch secret zk-identity -p '{"stringData":{"ensemble":"a"}}' -n default]"#
            ]
        );
        assert!(found("a", ["a"; 3]).is_empty());
        assert!(
            found("b", ["b", "a", "a"]).is_empty(),
            "old disks that came back"
        );
        assert!(found("b", ["'; rm"; 3]).is_empty());
    }

    #[test]
    fn an_identity_newer_than_the_servers_is_reported() {
        assert_eq!(
            finding_lines(&NEW_IDENTITY, &with(Fact::Known(Some(25)))),
            [
                "new-identity: Secret zk-identity was created after servers 1 and 2 started: if its password is new, they refuse changes of the member list until they restart [kubectl zk restart zk -n default]"
            ]
        );
        for quiet in [Fact::Unknown, Fact::Known(None), Fact::Known(Some(10))] {
            assert!(finding_lines(&NEW_IDENTITY, &with(quiet)).is_empty());
        }
    }
}
