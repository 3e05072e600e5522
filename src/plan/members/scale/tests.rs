//! Tests the scale planner: all small ensembles, interruption after every step, concurrent runs,
//! and individual rules.

mod addresses;
mod concurrent;
pub(crate) mod driver;
pub(crate) mod exhaustive;
mod interrupted;
pub(crate) mod invariants;
pub(crate) mod model;
pub(crate) mod randomized;
mod reconfig_invariants;
mod refusals;
mod repairs;
mod rules;
mod steps;

use super::*;

/// Returns a goal that retains the disks of removed servers.
pub(crate) fn goal(voters: u8, observers: u8) -> Goal {
    Goal {
        voters: Size::try_from(voters).unwrap(),
        observers,
        delete_data: false,
    }
}

/// Returns `goal` with `delete_data` set.
pub(crate) fn without_data(goal: Goal) -> Goal {
    Goal {
        delete_data: true,
        ..goal
    }
}

pub(crate) fn id(number: u8) -> ServerId {
    ServerId::try_from(number).unwrap()
}

pub(crate) fn ids(numbers: &[u8]) -> BTreeSet<ServerId> {
    numbers.iter().copied().map(id).collect()
}

/// Returns every size up to `voters` and `observers`.
pub(crate) fn sizes(voters: u8, observers: u8) -> impl Iterator<Item = Goal> {
    (1..=voters).flat_map(move |voters| (0..=observers).map(move |more| goal(voters, more)))
}

/// Returns every pair of sizes up to `voters` and `observers`.
pub(crate) fn pairs(voters: u8, observers: u8) -> impl Iterator<Item = (Goal, Goal)> {
    sizes(voters, observers)
        .flat_map(move |from| sizes(voters, observers).map(move |to| (from, to)))
}
