//! What no request of an adoption may do, and what holds at its end. These checks read the model's
//! servers, and use nothing of the planner.

use crate::adopt::plan::tests::model::Pod;
use crate::adopt::plan::tests::model::Server;
use crate::adopt::plan::tests::model::Side;
use crate::adopt::plan::tests::model::World;
use crate::adopt::plan::tests::scenario::Scenario;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;

/// The error is the invariant that does not hold.
pub(super) type Verdict = Result<(), &'static str>;

pub(super) fn require(holds: bool, invariant: &'static str) -> Verdict {
    if holds { Ok(()) } else { Err(invariant) }
}

/// Checks the effect of one request. `phase` is the one that is stored when it arrives.
pub(super) fn check_request(
    scenario: &Scenario,
    phase: Phase,
    before: &World,
    after: &World,
) -> Verdict {
    if before == after {
        return Ok(());
    }
    let is_copy = scenario.first_record.method == Method::Copy;
    if phase <= Phase::Joining {
        require(
            after.clients == Side::Old
                && !after.is_detached
                && (after.name_targets.is_empty()
                    || is_copy && after.name_targets == "zk-inherited"),
            "no name leaves the old servers before the point of no return",
        )?;
        require(
            is_copy || before.on(Side::Old).eq(after.on(Side::Old)),
            "no old server is touched before the point of no return",
        )?;
    }
    if phase == Phase::Undoing {
        return Ok(());
    }
    for new in after
        .on(Side::New)
        .filter(|new| before.on(Side::New).all(|it| it.id != new.id))
    {
        let is_rival = |old: &Server| (is_copy || old.id == new.id) && !old.is_brought_back;
        require(
            !after.on(Side::Old).any(is_rival),
            "no two servers have one id or one disk",
        )?;
    }
    check_votes(is_copy, before, after)?;
    check_names(scenario, before, after)?;
    require(
        has_backend(after)
            || !has_backend(before) && before.clients == after.clients
            || after.voters().count() == 1 && !after.has_quorum(),
        "the client Service has a backend, unless the only voter restarts",
    )
}

/// A client that dials the address of a deleted pod waits for its connect timeout.
fn check_names(scenario: &Scenario, before: &World, after: &World) -> Verdict {
    let record = &scenario.first_record;
    let is_swap = record.method == Method::Swap;
    for (was, is) in before.servers.iter().zip(&after.servers) {
        if (was.side, was.pod, is.pod) != (Side::Old, Pod::InSync, Pod::Terminating) {
            continue;
        }
        if is_swap || record.pod_names.is_some() {
            require(
                !before.publishes_pod_addresses && !before.has_cached_names,
                "no server stops while a name leads to its pod's address",
            )?;
        }
        require(
            is_swap || before.closed.get(&was.id) == Some(&true),
            "no server stops while its Service sends it new clients",
        )?;
    }
    Ok(())
}

fn check_votes(is_copy: bool, before: &World, after: &World) -> Verdict {
    let is_in_sync = |world: &World| world.voters().all(|it| it.pod == Pod::InSync);
    for (was, is) in before
        .servers
        .iter()
        .zip(&after.servers)
        .filter(|(it, _)| it.pod == Pod::InSync)
    {
        let stops = is.pod != Pod::InSync;
        if was.votes && stops {
            require(
                is_in_sync(before),
                "a voter stops only while all are in sync",
            )?;
            require(
                after.has_quorum() || after.voters().count() == 1,
                "a quorum remains",
            )?;
        }
        if was.votes != is.votes {
            require(
                is_in_sync(before) && is_in_sync(after),
                "votes move only between servers in sync",
            )?;
            require(
                !before.voters().any(|it| it.running.is_static),
                "every voter accepts the reconfiguration",
            )?;
        }
        if stops && was.side == Side::Old && !is_copy {
            require(
                before.is_detached,
                "an old server is detached before it stops",
            )?;
            require(
                !before.has_cached_names,
                "moved names have spread before an old server stops",
            )?;
        }
    }
    Ok(())
}

/// A crash is not the planner's doing. An old server without a vote may be unready, so it counts
/// only if it is alone: a member list may name its Service, which therefore cannot move earlier.
fn has_backend(world: &World) -> bool {
    let is_ready =
        |it: &Server| it.votes || it.side == Side::New || world.on(Side::Old).count() == 1;
    world
        .on(world.clients)
        .any(|it| matches!(it.pod, Pod::InSync | Pod::Crashed) && is_ready(it))
}

/// Checks that the running servers can authenticate each other.
pub(super) fn check_logins(world: &World) -> Verdict {
    let running = || {
        world
            .on(Side::New)
            .filter(|it| it.pod != Pod::Gone)
            .map(|it| it.running)
    };
    require(
        !running().any(|it| it.requires_sasl) || running().all(|it| it.accepts_sasl),
        "all servers accept SASL while one requires it",
    )
}

pub(super) fn check_adopted(scenario: &Scenario, world: &World) -> Verdict {
    let (goal, new) = (&scenario.goal, || world.on(Side::New));
    require(
        world.on(Side::Old).count() == 0,
        "the old servers are gone for good",
    )?;
    require(
        goal.final_ids == new().map(|it| it.id).collect(),
        "the ids are 1 to N",
    )?;
    require(
        new().all(|it| it.votes == (it.id <= goal.voters)),
        "the lowest ids vote",
    )?;
    require(
        new().all(|it| it.desired == Some(it.running)),
        "no pod is outdated",
    )?;
    require(
        world.clients == Side::New && world.name_targets.starts_with("zk-inherited"),
        "all names have moved",
    )
}

pub(super) fn check_undone(scenario: &Scenario, world: &World) -> Verdict {
    let serving = world
        .on(Side::Old)
        .filter(|it| it.votes && it.pod == Pod::InSync);
    require(
        serving.count() == scenario.first_record.source.servers.len(),
        "all old servers serve after an undo",
    )?;
    require(
        world.publishes_pod_addresses && world.name_targets.is_empty() && world.closed.is_empty(),
        "all names lead to the old pods after an undo",
    )?;
    require(
        world.on(Side::New).count() == 0,
        "no new server remains after an undo",
    )
}
