//! Tests the completion conditions of a restart: what the servers, the leader and Kubernetes must
//! report once all pods are up to date.

use crate::ensemble::Observed;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::fixture::response_mut;
use crate::plan::members::scale::tests::driver::waits;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::restart;
use crate::plan::rolling::tests::request::restart_of;
use crate::plan::rolling::tests::rules::leader;
use crate::plan::rolling::tests::rules::unready;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Step;

/// Returns the decision once all targets have been restarted and `change` is applied.
fn in_the_end(order: &Request, change: fn(&mut Observed)) -> Next {
    let world = World::new(goal(3, 1), id(2));
    let mut run = Run::default();
    let servers = order.chosen(&world);
    run.did(&Step::Mark { servers });
    let mut seen = world.seen.clone();
    change(&mut seen);
    order.next(&world.changes_of(order), &seen, &run)
}

fn silent(seen: &mut Observed) {
    seen.members.get_mut(&id(4)).unwrap().probe = Probe::NotServing;
}

fn late(seen: &mut Observed) {
    response_mut(seen.members.get_mut(&id(3)).unwrap()).config = None;
}

fn uncounted(seen: &mut Observed) {
    leader(seen).synced_followers = Some(1);
}

fn not_ready(seen: &mut Observed) {
    unready(seen, 1, Some(120));
}

/// Makes a pod unready for too long to be waited for. The final `status` output explains why.
fn never_ready(seen: &mut Observed) {
    unready(seen, 1, Some(121));
}

fn none_ready(seen: &mut Observed) {
    for number in 1..=4 {
        unready(seen, number, Some(121));
    }
}

#[test]
fn completion_requires_synced_and_ready_servers() {
    let after = |change| in_the_end(&restart(), change);
    assert_eq!(after(|_| {}), Next::Done);
    let said = |next| waits(next).to_string();
    assert!(said(after(silent)).starts_with("server 4 is not in sync"));
    assert!(said(after(late)).starts_with("server 3 is not in sync"));
    let text = "the leader has 1 of 2 followers in sync";
    assert_eq!(said(after(uncounted)), text);
    let text = "server 1 is serving, but Kubernetes does not report it ready yet";
    assert_eq!(said(after(not_ready)), text);
    assert_eq!(after(never_ready), Next::Done);
    assert_eq!(said(after(none_ready)), text, "no client can connect");
}

#[test]
fn a_partial_restart_waits_only_for_its_servers() {
    let first = restart_of(&[1]);
    for change in [silent, late, uncounted] {
        assert_eq!(in_the_end(&first, change), Next::Done);
    }
    for (number, change) in [(4, silent as fn(&mut Observed)), (3, late)] {
        let next = in_the_end(&restart_of(&[1, number]), change);
        assert!(
            waits(next)
                .to_string()
                .starts_with(&format!("server {number} is not in sync"))
        );
    }
}
