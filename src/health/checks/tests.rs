//! Tests that every rule detects its condition and finds nothing in a healthy ensemble.

mod manual_ensemble;
mod servers;
mod terminal_width;

use crate::ensemble::Member;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::fixture;
use crate::ensemble::observed::fixture::response_mut;
use crate::health::assess;
use crate::health::finding::Finding;
use crate::health::rule::Rule;
use crate::text::Text;

/// Formats a finding as `id: what [fix]`.
fn line(finding: &Finding) -> String {
    let fix = finding.fix.as_ref().map_or("-".to_owned(), Text::shown);
    format!("{}: {} [{fix}]", finding.id, finding.what.shown())
}

/// Returns the findings of one rule as lines.
pub(super) fn finding_lines(rule: &Rule, seen: &Observed) -> Vec<String> {
    terminal_width::fits_80_columns(seen);
    rule.findings(seen).iter().map(line).collect()
}

/// Returns the findings for a sealed ensemble of three after `change`, as lines.
fn findings_after(change: impl Fn(&mut Observed)) -> Vec<String> {
    let mut seen = fixture::ensemble(3, 3);
    seen.sealed = Fact::Known(true);
    change(&mut seen);
    terminal_width::fits_80_columns(&seen);
    assess(&seen).findings.iter().map(line).collect()
}

#[track_caller]
fn check(change: impl Fn(&mut Observed), expected: &[&str]) {
    assert_eq!(findings_after(change), expected);
}

fn first(seen: &mut Observed) -> &mut Member {
    seen.members.values_mut().next().unwrap()
}

fn last(seen: &mut Observed) -> &mut Member {
    seen.members.values_mut().last().unwrap()
}

fn workload(replicas: i32, revision: &str) -> Workload {
    Workload {
        name: "zk-server-3".to_owned(),
        replicas,
        revision: Some(revision.to_owned()),
        failed_create: None,
        marked: None,
        mark: None,
        ..Workload::default()
    }
}

#[test]
fn nothing_in_a_healthy_ensemble() {
    check(|_| (), &[]);
}

#[test]
fn kubernetes_objects() {
    check(
        |seen| seen.sealed = Fact::Known(false),
        &[
            "unsealed: ConfigMap zk-founded (the seal) is missing: a server that loses its disk could vote with no data [kubectl zk create zk -n default]",
        ],
    );
    check(
        |seen| {
            *seen = fixture::ensemble(3, 0);
            drop(seen.members.pop_first());
            seen.members
                .values_mut()
                .for_each(|member| member.probe = Probe::NotAsked);
        },
        &[
            "unmade: server 1 was not created yet: `create` did not get that far [kubectl zk create zk -n default]",
        ],
    );
    check(
        |seen| seen.budget = Fact::Known(None),
        &[
            "no-budget: PodDisruptionBudget zk is missing: a drain may take more servers than the ensemble survives [kubectl zk create zk -n default]",
        ],
    );
    check(
        |seen| seen.budget_strays = true,
        &[
            "no-budget: PodDisruptionBudget zk does not select by the servers' labels: a drain may take more servers than the ensemble survives [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    check(
        |seen| seen.budget = Fact::Known(Some(1)),
        &[
            "low-budget: PodDisruptionBudget zk has minAvailable 1, but should have 2: a drain may take more servers than the ensemble survives [kubectl zk create zk -n default]",
        ],
    );
    check(
        |seen| last(seen).workload = Some(workload(2, "a")),
        &[
            "scaled: StatefulSet zk-server-3 has 2 replicas: each server's own must have 1 [kubectl scale statefulset zk-server-3 --replicas 1 -n default]",
        ],
    );
    check(
        |seen| {
            last(seen).workload = Some(workload(1, "b"));
            last(seen).pod.as_mut().unwrap().revision = Some("a".to_owned());
        },
        &[
            "old-template: the pods of server 3 run an older template: no restart changed it; if the new one is as it should be: kubectl zk restart zk -n default [kubectl zk diff zk -n default]",
        ],
    );
    check(
        |seen| {
            let marked = Some(seen.now);
            last(seen).workload = Some(Workload {
                marked,
                ..workload(1, "b")
            });
            last(seen).pod.as_mut().unwrap().revision = Some("a".to_owned());
        },
        &[
            "old-template: the pods of server 3 run an older template: a restart or an update is not finished [kubectl zk restart zk -n default]",
        ],
    );
    check(
        |seen| last(seen).pod.as_mut().unwrap().node = Some("n1".to_owned()),
        &[
            "co-located: servers 1 and 3 are on the same node n1: they would fail together, and the others are no majority [-]",
        ],
    );
    check(
        |seen| seen.missing_rights = vec![Permission::new("list", "pods"); 2],
        &[
            "rights: not everything could be seen; these rights are missing: list pods [kubectl zk rbac status -n default]",
        ],
    );
}

#[test]
fn unmanaged_ensembles_need_no_seal_and_no_budget() {
    check(
        |seen| {
            fixture::make_unmanaged(seen);
            seen.sealed = Fact::Known(false);
            seen.budget = Fact::Known(None);
        },
        &[],
    );
}

#[test]
fn membership() {
    check(
        |seen| response_mut(last(seen)).mode = Mode::Leader,
        &[
            "two-leaders: servers 1 and 3 both claim to be the leader: clients may be writing to two diverging copies [kubectl zk repair zk --data -n default]",
        ],
    );
    check(
        |seen| response_mut(last(seen)).config.as_mut().unwrap().version = Some(7),
        &[
            "config-differs: server 3 uses version 7 of the member list, the ensemble uses 100000000 [kubectl zk exec zk conf -n default]",
        ],
    );
    check(
        |seen| {
            response_mut(last(seen))
                .config
                .as_mut()
                .unwrap()
                .servers
                .values_mut()
                .for_each(|line| line.host = "x".to_owned());
        },
        &[
            "config-differs: server 3 has the same version of the member list as the ensemble, but with other members or addresses [kubectl zk repair zk --addresses -n default]",
        ],
    );
    check(
        |seen| {
            fixture::make_unmanaged(seen);
            with_a_fourth(seen);
        },
        &[
            "not-a-member: server 4 is running but is not a member of the committed configuration: it does not vote [kubectl zk exec zk conf -n default]",
        ],
    );
    let gone = findings_after(|seen| drop(seen.members.pop_last()));
    assert!(
        gone[0].starts_with("member-without-pod: server 3 is a member"),
        "{gone:?}"
    );
    check(
        |seen| {
            *seen = Observed {
                sealed: Fact::Known(true),
                ..fixture::ensemble(4, 4)
            };
        },
        &["size: 4 voters survive no more failures than 3 would [-]"],
    );
}

/// Adds a copy of the last server that is in no member list.
fn with_a_fourth(seen: &mut Observed) {
    let pod = last(seen).clone();
    let id = 4.try_into().unwrap();
    seen.members.insert(id, Member { id, ..pod });
    let pod = seen.members.get_mut(&id).unwrap().pod.as_mut().unwrap();
    pod.node = Some("n4".to_owned());
}

#[test]
fn an_unfinished_scale_is_reported() {
    let intend = |seen: &mut Observed, voters: u8, observers| {
        let ensemble = seen.ensemble().unwrap();
        let scaled = ensemble.scaled(voters.try_into().unwrap(), observers);
        seen.intent = Intent::Known(Box::new(scaled));
    };
    check(
        |seen| intend(seen, 5, 1),
        &[
            "unfinished-scale: scaling to 5 voters and 1 observer is not finished: servers 4, 5 and 6 are not members yet [kubectl zk scale zk --replicas 5 --observers 1 -n default]",
        ],
    );
    check(
        |seen| intend(seen, 1, 1),
        &[
            "unfinished-scale: scaling to 1 voter and 1 observer is not finished: server 2 is to become an observer, server 3 is to leave [kubectl zk scale zk --replicas 1 --observers 1 -n default]",
        ],
    );
    check(
        with_a_fourth,
        &[
            "unfinished-scale: scaling to 3 voters is not finished: server 4 is not a member and must be removed [kubectl zk scale zk --replicas 3 -n default]",
        ],
    );
    check(
        |seen| {
            seen.services.insert(5.try_into().unwrap());
        },
        &[
            "unfinished-scale: scaling to 3 voters is not finished: server 5 is not a member and must be removed [kubectl zk scale zk --replicas 3 -n default]",
        ],
    );
}

#[test]
fn a_budget_that_nobody_lowered() {
    check(
        |seen| seen.budget = Fact::Known(Some(4)),
        &[
            "high-budget: PodDisruptionBudget zk has minAvailable 4, but should have 2: no server can be evicted, so no node of one can be drained [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
}

#[test]
fn a_budget_that_a_scale_left() {
    let found = findings_after(|seen| {
        seen.budget = Fact::Known(Some(4));
        seen.change = Some(Announcement {
            aim: ChangeGoal::of(Operation::Scale),
            ..Announcement::unreadable()
        });
    });
    let left = "unfinished-scale: scaling to 3 voters is not finished: the disruption budget requires 4 of 3 pods [kubectl zk scale zk --replicas 3 -n default]";
    assert!(found.iter().any(|it| it == left), "{found:#?}");
    assert!(
        found.iter().all(|it| !it.starts_with("high-budget")),
        "{found:#?}"
    );
}

#[test]
fn addresses() {
    check(
        |seen| last(seen).address = Some("10.9.9.9".to_owned()),
        &[
            "address-differs: server 3 is at 10.9.9.9 (Service zk-peer-3), but the member list says 10.0.0.3: the others cannot reach it there [kubectl zk repair zk --addresses -n default]",
        ],
    );
}
