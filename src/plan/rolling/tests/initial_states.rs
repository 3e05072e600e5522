//! Enumerates the initial states of small ensembles: down servers, leader, and outdated pods.

use std::collections::BTreeSet;

use crate::ensemble::ServerId;
use crate::plan::members::scale::Goal;
use crate::plan::members::scale::tests::exhaustive::leaders;
use crate::plan::members::scale::tests::exhaustive::subsets;
use crate::plan::members::scale::tests::randomized::seed;
use crate::plan::members::scale::tests::sizes;
use crate::plan::rolling::tests::model::World;

/// An initial state. There is a leader only if a majority is up.
#[derive(Clone, Debug)]
pub(crate) struct InitialState {
    pub(crate) size: Goal,
    pub(crate) down: BTreeSet<ServerId>,
    pub(crate) leader: Option<ServerId>,
    pub(crate) old: BTreeSet<ServerId>,
    /// The index of the case.
    pub(crate) number: usize,
}

impl InitialState {
    pub(crate) fn world(&self) -> World {
        World::with_state(self.size, self.leader, &self.down, &self.old)
    }

    pub(crate) fn all(&self) -> BTreeSet<ServerId> {
        self.size.roles().into_keys().collect()
    }

    /// Returns a subset of the servers that varies with the case's index.
    pub(crate) fn subset(&self) -> BTreeSet<ServerId> {
        let all = self.all().into_iter().enumerate();
        let chosen = all.filter(|(bit, _)| self.number >> bit & 1 == 1);
        chosen.map(|(_, id)| id).collect()
    }
}

/// Calls `each` for every initial state of up to `most` servers, and for one in `one_in` of the
/// larger ones. `one_in` consecutive seeds cover them all.
pub(crate) fn for_each_initial_state(
    most: usize,
    one_in: usize,
    mut each: impl FnMut(&InitialState),
) {
    println!("PLAN_SEED={}", seed());
    let mut number = usize::try_from(seed()).unwrap();
    for size in sizes(5, 2) {
        let all: Vec<ServerId> = size.roles().into_keys().collect();
        for down in subsets(&all) {
            for leader in leaders(size, &down) {
                for old in subsets(&all) {
                    number += 1;
                    let down = down.clone();
                    if all.len() <= most || number.is_multiple_of(one_in) {
                        each(&InitialState {
                            size,
                            down,
                            leader,
                            old,
                            number,
                        });
                    }
                }
            }
        }
    }
}
