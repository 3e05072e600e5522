//! Tests for the findings during and after an adoption.

use super::*;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::tests::fixture::record;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::ManagedBy;
use crate::ensemble::observed::fixture;
use crate::ensemble::suggestion::Suggestion;
use crate::health::assess;
use crate::health::checks::tests::finding_lines;

fn adopter(phase: Phase, stopped: &[u8]) -> Observed {
    let mut seen = fixture::ensemble(3, 3);
    let adoption = Adoption {
        phase,
        stopped: stopped.iter().copied().collect(),
        ..record(Method::Copy, 1..=1)
    };
    seen.intent = Intent::Known(Box::new(seen.ensemble().unwrap().with_adoption(adoption)));
    seen
}

fn command(flags: &str) -> Text {
    Suggestion::quoted(format!("kubectl zk adopt old --name zk{flags}")).into()
}

/// Returns an adopted ensemble, one of whose Services has this route.
fn with_service(changed: &str, route: InheritedRoute) -> Observed {
    let mut seen = adopter(Phase::Done, &[1]);
    let route_of = |name| {
        if name == changed {
            route
        } else {
            InheritedRoute::ClientPort
        }
    };
    seen.inspection.inheritance = Fact::Known(Some(Box::new(Inheritance {
        adopter: seen.name.clone(),
        record: seen.ensemble().unwrap().adoption_record(),
        routes: ["old", "old-headless"]
            .map(|it| (it.to_owned(), route_of(it)))
            .into(),
        is_source_started: false,
        recreated: Vec::new(),
        egress_policies: Vec::new(),
        is_presumed_retired: false,
        has_orphaned_alias: false,
        copyable_records: Vec::new(),
        notes: Vec::new(),
    })));
    seen
}

#[test]
fn an_unfinished_adoption_names_its_state_and_the_next_command() {
    for (phase, stopped, state, severity, flags) in [
        (
            Phase::Joining,
            &[][..],
            "--undo is still possible",
            Severity::Warning,
            "",
        ),
        (
            Phase::Joining,
            &[1],
            "clients have no server",
            Severity::Critical,
            "",
        ),
        (
            Phase::Undoing,
            &[],
            "being undone",
            Severity::Warning,
            " --undo",
        ),
        (
            Phase::MovingVotes,
            &[1],
            "votes are moving",
            Severity::Warning,
            "",
        ),
        (Phase::Resizing, &[1], "final ids", Severity::Warning, ""),
    ] {
        let seen = adopter(phase, stopped);
        let line = finding_lines(&ADOPTION, &seen).concat();
        assert!(
            line.starts_with("adoption: it is adopting ensemble old: ") && line.contains(state),
            "{line}"
        );
        let finding = ADOPTION.findings(&seen).remove(0);
        assert_eq!(
            (finding.severity, finding.fix),
            (severity, Some(command(flags)))
        );
    }
    assert!(ADOPTION.findings(&adopter(Phase::Done, &[1])).is_empty());
}

#[test]
fn objects_that_differ_on_purpose_are_reported_only_afterwards() {
    let mut seen = with_service("old", InheritedRoute::Elsewhere);
    seen.routes = Fact::Known([].into());
    let ids =
        |seen: &Observed| -> Vec<&str> { assess(seen).findings.iter().map(|it| it.id).collect() };
    assert!(1 < ids(&seen).len());
    seen.intent = adopter(Phase::Resizing, &[1]).intent;
    assert_eq!(ids(&seen), ["adoption"]);
}

#[test]
fn the_source_names_its_adopter() {
    let mut seen = fixture::ensemble(3, 3);
    fixture::make_unmanaged(&mut seen);
    seen.name = "old".parse().unwrap();
    seen.maker = Some(ManagedBy {
        adopted_by: Some("zk".to_owned()),
        ..ManagedBy::default()
    });
    assert_eq!(
        finding_lines(&ADOPTION, &seen),
        [format!(
            "adoption: it is being adopted as ensemble zk [{}]",
            command("").shown()
        )]
    );
}

#[test]
fn inherited_names_are_listed_until_their_service_is_deleted() {
    for (deleted, names) in [
        ("", "old, old-headless, old-0.old-headless"),
        ("old-headless", "old"),
    ] {
        assert_eq!(
            finding_lines(
                &INHERITED_NAMES,
                &with_service(deleted, InheritedRoute::Deleted)
            )
            .pop(),
            Some(format!(
                "inherited-names: it inherited these names from old: {names} [-]"
            ))
        );
    }
}

#[test]
fn an_inherited_name_that_leads_elsewhere_is_critical() {
    for (broken, route) in [
        ("old", InheritedRoute::Elsewhere),
        ("old-headless", InheritedRoute::Elsewhere),
        ("old", InheritedRoute::Deleted),
    ] {
        let seen = with_service(broken, route);
        let finding = INHERITED_NAMES.findings(&seen).remove(0);
        assert!(
            finding
                .what
                .shown()
                .starts_with(&format!("Service {broken}, ")),
            "{finding:?}"
        );
        assert_eq!(
            (finding.severity, finding.fix),
            (Severity::Critical, Some(command("")))
        );
    }
}
