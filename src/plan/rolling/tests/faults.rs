//! Injects faults at every point of a plan: crashes, leader changes, leader loss, slow controllers
//! and slow pod termination.

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::update_record::UpdateProgress;
use crate::plan::members::scale::tests::goal;
use crate::plan::members::scale::tests::id;
use crate::plan::rolling::tests::driver::run_to_goal;
use crate::plan::rolling::tests::interrupted::assert_no_repeats;
use crate::plan::rolling::tests::interrupted::every_moment;
use crate::plan::rolling::tests::interrupted::for_each_scenario;
use crate::plan::rolling::tests::model::Delays;
use crate::plan::rolling::tests::model::IMAGE;
use crate::plan::rolling::tests::model::NEWER;
use crate::plan::rolling::tests::model::World;
use crate::plan::rolling::tests::model_server::Server;
use crate::plan::rolling::tests::request::Request;
use crate::plan::rolling::tests::request::all_requests;
use crate::plan::rolling::tests::request::assert_recreated_at_most_once;
use crate::plan::rolling::tests::request::recreated;
use crate::plan::rolling::tests::request::update_to;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tests::TestDriver;

fn deletes_pod(step: &Step) -> bool {
    matches!(step, Step::Restart { .. } | Step::Empty { .. })
}

/// Runs `turns` iterations under a fault, retrying refusals.
fn run_under_fault(plan: &mut TestDriver<World>, world: &mut World, turns: usize) {
    for _ in 0..turns {
        if plan.advance(world).is_some() {
            world.tick();
        }
    }
}

/// Picks a server round-robin by `number`.
fn any(servers: impl IntoIterator<Item = ServerId>, number: usize) -> ServerId {
    let servers: Vec<ServerId> = servers.into_iter().collect();
    servers[number % servers.len()]
}

#[test]
fn a_server_crashes_and_comes_back() {
    let mut cases = 0;
    for_each_scenario(|order, before| {
        every_moment(order, before.clone(), |plan, world| {
            let (mut plan, mut world) = (plan.clone(), world.clone());
            world.crash([any(before.servers.keys().copied(), cases)]);
            run_under_fault(&mut plan, &mut world, 4);
            world.recover();
            plan.patience += 6;
            plan.run_to_goal(&mut world);
            cases += 1;
        });
    });
    println!("{cases} crashes");
}

/// The servers that an update never reached have tried the template to which it goes back.
#[test]
fn going_back_needs_no_canary_during_an_election() {
    let mut world = World::new(goal(5, 0), id(5));
    let mut update = TestDriver::new(update_to(NEWER, &world), &world);
    let is_updated = |it: &&Server| it.made_from.image == NEWER;
    while world.servers.values().filter(is_updated).count() < 2 || world.seen.verify().is_err() {
        assert!(update.advance(&mut world).is_none());
    }
    let mut back = TestDriver::new(update_to(IMAGE, &world), &world);
    assert!(back.advance(&mut world).is_none());
    world.depose(3);
    back.patience += 4;
    assert!(back.advance(&mut world).is_none());
    assert!(world.servers.values().all(|it| it.template.image == IMAGE));
    back.run_to_goal(&mut world);
}

/// A restart has marked the templates, but the StatefulSet controller has yet to report their revisions.
#[test]
fn an_update_that_begins_before_the_controller_has_caught_up_reaches_every_server() {
    for late in [1, 20] {
        let mut world = World::new(goal(3, 0), id(3));
        for server in world.servers.values_mut() {
            server.renew(late, |template| template.mark += 1);
        }
        world.observe();
        let before = world.servers.clone();
        let mut update = TestDriver::new(update_to(NEWER, &world), &world);
        update.patience += usize::from(late);
        update.run_to_goal(&mut world);
        assert_recreated_at_most_once(&before, &world);
    }
}

/// The revision of server 2 is reported before the canary has served, or only after the Apply.
#[test]
fn an_apply_that_fails_halfway_is_finished_although_a_revision_was_late() {
    for (late, written) in [(1, 3), (50, 2)] {
        let mut world = World::new(goal(3, 0), id(2));
        let unreported = world.servers.get_mut(&id(2)).unwrap();
        unreported.renew(late, |template| template.mark += 1);
        world.pace.starting = 2;
        world.observe();
        let mut update = TestDriver::new(update_to(NEWER, &world), &world);
        let next = |seen: &_, run: &_| update.state.pass.next(seen, run);
        let preview = simulate::plan(world.seen.clone(), Run::default(), next).unwrap();
        let applies = preview
            .steps
            .iter()
            .filter(|it| matches!(it, Step::Apply { .. }));
        assert_eq!(applies.count(), 2, "{preview:#?}");
        update.until(&mut world, |it| matches!(it, Step::Restart { .. }));
        let pending = update.state.pass.pending(&world.seen, &update.run);
        assert_eq!(pending, [id(2), id(3)].into());
        while matches!(update.decide(&world), Next::Wait(_)) && world.clock < 100 {
            world.tick();
        }
        let written = world.servers.get_mut(&id(written)).unwrap();
        written.renew(0, |template| NEWER.clone_into(&mut template.image));
        world.observe();
        update.run_to_goal(&mut world);
    }
}

#[test]
fn a_resumed_update_finishes_although_one_withheld_revision_is_unknown() {
    let mut world = World::new(goal(3, 0), id(2));
    world.pace.starting = 2;
    let request = update_to(NEWER, &world);
    let mut first = TestDriver::new(request.clone(), &world);
    first.until(&mut world, |it| matches!(it, Step::Restart { .. }));
    world.servers.get_mut(&id(2)).unwrap().late = 50;
    world.observe();
    TestDriver::new(request, &world).run_to_goal(&mut world);
}

/// Returns a run that has restarted its canary, while servers 2 and 3 keep their templates.
fn update_with_a_serving_canary(world: &mut World) -> TestDriver<World> {
    let mut update = TestDriver::new(update_to(NEWER, world), world);
    update.until(world, |it| matches!(it, Step::Restart { .. }));
    while matches!(update.decide(world), Next::Wait(_)) && world.clock < 100 {
        world.tick();
    }
    update
}

fn store_pending(seen: &mut Observed, servers: &[u8]) {
    seen.update_progress = Some(UpdateProgress {
        pending: servers.iter().copied().map(id).collect(),
        ..UpdateProgress::default()
    });
}

#[test]
fn a_run_neither_repeats_nor_retracts_what_another_run_of_the_update_has_applied() {
    let mut world = World::new(goal(3, 0), id(2));
    let update = update_with_a_serving_canary(&mut world);
    let (pass, run) = (&update.state.pass, &update.run);
    let applies = |seen: &Observed| matches!(pass.next(seen, run), Next::Do(Step::Apply { .. }));
    store_pending(&mut world.seen, &[2, 3]);
    assert!(applies(&world.seen));
    store_pending(&mut world.seen, &[]);
    assert!(!applies(&world.seen));
    assert!(pass.progress(&world.seen, run).unwrap().pending.is_empty());
}

#[test]
fn a_run_applies_nothing_after_another_run_has_finished_the_update() {
    let mut world = World::new(goal(3, 0), id(2));
    let update = update_with_a_serving_canary(&mut world);
    let (pass, mut run) = (&update.state.pass, update.run.clone());
    world.seen.updating = true;
    run.look(&world.seen, run.elapsed);
    assert_eq!(pass.pending(&world.seen, &run), [id(2), id(3)].into());
    world.seen.updating = false;
    run.look(&world.seen, run.elapsed);
    assert_eq!(pass.pending(&world.seen, &run), [].into());
}

#[test]
fn a_record_from_before_the_pass_does_not_count_as_its_progress() {
    let mut world = World::new(goal(3, 0), id(2));
    let mut before = world.seen.clone();
    let first = update_with_a_serving_canary(&mut world);
    let nothing_done = Run::default();
    // The record of an earlier update.
    store_pending(&mut before, &[]);
    assert_eq!(first.state.pass.pending(&before, &nothing_done).len(), 3);
    // Two templates were reverted after this update had applied them.
    store_pending(&mut world.seen, &[]);
    let resumed = TestDriver::new(first.goal.clone(), &world);
    let pending = resumed.state.pass.pending(&world.seen, &nothing_done);
    assert_eq!(pending, [id(2), id(3)].into());
}

#[test]
fn another_one_leads() {
    let mut cases = 0;
    for_each_scenario(|order, before| {
        every_moment(order, before.clone(), |plan, world| {
            let (mut plan, mut world) = (plan.clone(), world.clone());
            world.lead(any(before.able(), cases));
            plan.run_to_goal(&mut world);
            assert_no_repeats(order, &before, &world);
            cases += 1;
        });
    });
    println!("{cases} changes of the leader");
}

/// As long as there may be an election, no server is restarted.
#[test]
fn an_election_is_waited_for() {
    let mut cases = 0;
    for_each_scenario(|order, before| {
        every_moment(order, before.clone(), |plan, world| {
            let (mut plan, mut world) = (plan.clone(), world.clone());
            plan.decide(&world);
            world.depose(5);
            waits_for_a_leader(&mut plan, &mut world);
            plan.run_to_goal(&mut world);
            cases += 1;
        });
    });
    println!("{cases} elections");
}

fn waits_for_a_leader(plan: &mut TestDriver<World>, world: &mut World) {
    let gone = plan.steps.iter().filter(|step| deletes_pod(step)).count();
    while world.leader.is_none() {
        run_under_fault(plan, world, 1);
        let now = plan.steps.iter().filter(|step| deletes_pod(step)).count();
        assert!(gone == now || 30 <= plan.run.leaderless(), "{plan:#?}");
    }
}

/// After the election timeout, a server that reports not serving is restarted, and all recover.
#[test]
fn a_long_election_only_delays_the_change() {
    let mut cases = 0;
    for_each_scenario(|order, before| {
        every_moment(order, before.clone(), |plan, world| {
            let (mut plan, mut world) = (plan.clone(), world.clone());
            world.depose(14);
            plan.patience += 20;
            plan.run_to_goal(&mut world);
            cases += 1;
        });
    });
    println!("{cases} outages");
}

/// Returns every combination of delays.
fn paces() -> impl Iterator<Item = Delays> {
    let looks = |number: u8, place: u32| number / 3_u8.pow(place) % 3;
    (0..3_u8.pow(5)).map(move |number| Delays {
        late: looks(number, 0),
        ending: looks(number, 1),
        starting: looks(number, 2),
        ready: looks(number, 3),
        election: looks(number, 4),
    })
}

#[test]
fn slow_clusters_reach_the_same_result() {
    let mut cases = 0;
    for pace in paces() {
        for size in [goal(1, 0), goal(3, 1)] {
            let mut world = World::new(size, id(1));
            world.pace = pace;
            let mut orders = all_requests(&world);
            let turn = cases % orders.len();
            orders.rotate_left(turn);
            orders.truncate(3);
            for order in orders {
                slowly(&order, &world);
                cases += 1;
            }
        }
    }
    println!("{cases} plans in slow worlds");
}

fn slowly(order: &Request, before: &World) {
    let mut world = before.clone();
    let plan = run_to_goal(order, &mut world);
    assert_recreated_at_most_once(&before.servers, &world);
    let gone = plan.steps.iter().filter(|step| deletes_pod(step)).count();
    assert_eq!(recreated(&before.servers, &world).len(), gone, "{plan:#?}");
    assert_no_repeats(order, before, &world);
}
