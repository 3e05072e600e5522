//! Tests the preconditions, completion and order of an update: seal, intent, disks, objects,
//! servers.

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::observed::EditScope;
use crate::ensemble::observed::ExternalEdit;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::plan::members::scale::tests::driver::refused;
use crate::plan::members::scale::tests::driver::waits;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::members::scale::tests::ids;
use crate::plan::refusal::Refusal;
use crate::plan::rolling::tests::driver::first_decision;
use crate::plan::rolling::tests::driver::run_to_goal;
use crate::plan::rolling::tests::model::IMAGE;
use crate::plan::rolling::tests::model::NEWER;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::recreated;
use crate::plan::rolling::tests::request::update_to;
use crate::plan::rolling::update::Changes;
use crate::plan::rolling::update::left;
use crate::plan::rolling::update::next;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tests::RunOutcome;
use crate::plan::tests::TestDriver;

fn world() -> World {
    World::new(goal(3, 0), id(1))
}

/// Requests a NetworkPolicy change, which affects no pod template.
fn policy(world: &World) -> Request {
    Request::Update(Box::new(Ensemble {
        network_policy: true,
        ..world.intent().clone()
    }))
}

#[test]
fn each_step_comes_once_and_in_its_order() {
    let mut world = world();
    world.seen.sealed = Fact::Known(false);
    world.small = ids(&[1, 2, 3]);
    let plan = run_to_goal(&update_to(NEWER, &world), &mut world);
    let told: Vec<String> = plan.steps.iter().map(ToString::to_string).collect();
    assert_eq!(
        told,
        [
            "create the seal",
            "save the settings: image: zookeeper:3.9.4 -> zookeeper:3.9.5",
            "grow the disks of servers 1, 2 and 3 to 20Gi",
            "apply statefulset.apps/zk-server-2",
            "restart server 2",
            "apply statefulset.apps/zk-server-1, statefulset.apps/zk-server-3",
            "restart server 3",
            "restart server 1, the leader",
        ]
    );
}

#[test]
fn a_policy_change_restarts_no_server() {
    let mut world = world();
    let before = world.servers.clone();
    let plan = run_to_goal(&policy(&world), &mut world);
    assert_eq!(plan.steps.len(), 2, "{plan:#?}");
    assert_eq!(recreated(&before, &world), ids(&[]));
}

#[test]
fn external_template_edits_are_not_rolled_out() {
    let world = world();
    let rolls = |changes: &Changes, updating: bool| {
        let mut seen = world.seen.clone();
        let member = seen.members.get_mut(&id(2)).unwrap();
        member.workload.as_mut().unwrap().revision = Some("other".to_owned());
        seen.updating = updating;
        let next = next(changes, &seen, &Run::default());
        matches!(next, Next::Do(Step::Restart { .. }))
    };
    let same = world.changes_of(&update_to(IMAGE, &world)).changes;
    let without = Changes {
        left: ids(&[2]),
        ..same.clone()
    };
    assert!(rolls(&same, false), "an update that was cut off");
    assert!(!rolls(&without, false));
    assert!(!rolls(&without, true), "nor once the intent is written");
}

#[test]
fn edited_servers_are_skipped_unless_their_template_changes() {
    let world = world();
    let mut seen = world.seen.clone();
    seen.foreign = vec![ExternalEdit {
        object: "statefulset.apps/zk-server-2".to_owned(),
        server: Some(id(2)),
        field: "spec.template.spec.nodeSelector".to_owned(),
        part: EditScope::Pod,
        by: "kubectl-patch".to_owned(),
        since: None,
    }];
    assert_eq!(left(&seen, &ids(&[])), ids(&[2]));
    assert_eq!(left(&seen, &ids(&[1])), ids(&[2]));
    assert_eq!(
        left(&seen, &ids(&[2])),
        ids(&[]),
        "it gets another template"
    );
    seen.updating = true;
    assert_eq!(left(&seen, &ids(&[])), ids(&[]), "it goes on");
}

#[test]
fn an_update_without_changes_is_done_at_once() {
    let world = world();
    let same = update_to(IMAGE, &world);
    assert_eq!(first_decision(&same, &world, |_| {}), Next::Done);
    let mut down = world.clone();
    down.crash(ids(&[1, 2, 3]));
    assert_eq!(first_decision(&same, &down, |_| {}), Next::Done);
    let mut scaling = world.clone();
    scaling.seen.leaving = ids(&[4]);
    assert_eq!(first_decision(&same, &scaling, |_| {}), Next::Done);
}

/// External edits are reverted even without a quorum. The update completes once all servers are
/// serving.
#[test]
fn objects_need_no_quorum() {
    let mut world = world();
    world.seen.intent = Intent::Known(Box::new(Ensemble {
        network_policy: true,
        ..world.intent().clone()
    }));
    let order = update_to(IMAGE, &world);
    world.crash(ids(&[2]));
    let mut plan = TestDriver::new(order, &world);
    let end = plan.drive(&mut world);
    assert!(matches!(end, RunOutcome::Stuck(_)), "{end:?}");
    assert!(matches!(plan.steps[..], [Step::Apply { .. }]));
}

#[test]
fn updates_are_refused_while_servers_are_being_removed() {
    let changing = |seen: &mut Observed| seen.leaving = ids(&[4]);
    let world = world();
    for order in [policy(&world), update_to(NEWER, &world)] {
        let refusal = refused(first_decision(&order, &world, changing));
        assert_eq!(refusal, Refusal::Scaling);
    }
    let cut_off = World::with_state(goal(3, 0), Some(id(1)), &ids(&[]), &ids(&[2]));
    let same = update_to(IMAGE, &cut_off);
    assert_eq!(
        refused(first_decision(&same, &cut_off, changing)),
        Refusal::Scaling
    );
}

#[test]
fn an_incomplete_observation_is_refused() {
    let world = world();
    let unseen = first_decision(&update_to(NEWER, &world), &world, |seen| {
        seen.missing_rights = vec![Permission::new("list", "pods")];
    });
    assert!(matches!(refused(unseen), Refusal::Unseen(_)));
}

/// Of two concurrent updates, the later one wins.
#[test]
fn a_concurrent_intent_change_is_reported() {
    let mut world = world();
    let mut plan = TestDriver::new(update_to(NEWER, &world), &world);
    assert_eq!(plan.advance(&mut world), None);
    assert!(matches!(plan.steps[..], [Step::WriteIntent { .. }]));
    let mut theirs = world.intent().clone();
    "zookeeper:3.9.6".clone_into(&mut theirs.image);
    world.seen.intent = Intent::Known(Box::new(theirs));
    let refusal = refused(plan.decide(&world));
    let text = "someone else changed the ensemble's intent while this command was running";
    assert_eq!(refusal.to_string(), text);
    assert!(!refusal.is_transient());
}

/// An intent that is already as desired needs no write. Any other intent comes from a concurrent
/// change.
#[test]
fn an_intent_change_before_the_first_step_is_reported() {
    let world = world();
    let changes = world.changes(world.intent());
    let mut seen = world.seen.clone();
    if let Intent::Known(intent) = &mut seen.intent {
        intent.network_policy = true;
    }
    let next = next(&changes, &seen, &Run::default());
    assert_eq!(refused(next), Refusal::Overtaken);
}

/// No step is repeated, although the differences are computed only once.
#[test]
fn completed_steps_are_not_repeated() {
    let mut world = world();
    world.small = ids(&[2]);
    let mut plan = TestDriver::new(update_to(NEWER, &world), &world);
    let mut kinds = Vec::new();
    while plan.steps.len() < 3 {
        assert_eq!(plan.advance(&mut world), None);
        kinds.push(plan.steps.len());
    }
    assert_eq!(kinds, [1, 2, 3]);
    world.pace.late = 2;
    let changes: &Changes = &plan.state.pass.changes;
    assert!(!changes.intent.is_empty() && !changes.objects.is_empty());
    plan.run_to_goal(&mut world);
}

#[test]
fn completion_requires_every_server_in_sync() {
    let mut world = world();
    let mut plan = TestDriver::new(policy(&world), &world);
    while plan.steps.len() < 2 {
        assert_eq!(plan.advance(&mut world), None);
    }
    world.crash([id(3)]);
    let text = "server 3 is not in sync under the ensemble's member list: it is running and looking for a quorum";
    assert_eq!(waits(plan.decide(&world)).to_string(), text);
    // A new run resumes the update and waits for the same condition.
    let settled = Changes {
        have: world.seen.ensemble().cloned().map(Box::new),
        desired: world.seen.ensemble().cloned().map(Box::new),
        ..Changes::default()
    };
    world.seen.updating = true;
    let decided = next(&settled, &world.seen, &Run::default());
    assert_eq!(waits(decided).to_string(), text);
}
