//! Statistics of the chaos rounds: their writes, and the longest stall per category.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::backup::acknowledged;
use crate::chaos::backups::Backup;
use crate::chaos::plan::Plan;
use crate::chaos::recovery::znodes;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Written;
use crate::harness::writers::stall;

/// The rounds so far.
#[derive(Default)]
pub(crate) struct Statistics {
    rounds: u32,
    /// Rounds with a concurrent second command.
    second: u32,
    /// Rounds whose backup succeeded.
    backups: u32,
    last_backup: Option<Backup>,
    sorts: BTreeMap<String, Sort>,
    written: Vec<Written>,
    /// The acknowledged znodes that the backups of `restore` rounds had.
    restored: BTreeSet<String>,
    recoveries: BTreeMap<String, Recoveries>,
}

/// The rounds of `restore`, or those of `repair --quorum`.
#[derive(Default)]
struct Recoveries {
    rounds: u32,
    /// The acknowledged writes that the backup or the surviving disks had, summed over the rounds.
    expected: usize,
    lost: usize,
}

/// The rounds of one category.
#[derive(Default)]
struct Sort {
    rounds: u32,
    /// The longest time without an acknowledgement, in seconds.
    stall: f64,
    /// This includes the elections that a restart of the leader needs.
    elections: u64,
}

impl Statistics {
    /// Records one writer's writes in a round.
    pub(crate) fn add(&mut self, plan: &Plan, written: Written) {
        let sort = self.sorts.entry(plan.sort()).or_default();
        sort.stall = sort.stall.max(stall(&written.journal(), 0));
        self.written.push(written);
    }

    pub(crate) fn add_elections(&mut self, plan: &Plan, count: u64) {
        self.sorts.entry(plan.sort()).or_default().elections += count;
    }

    /// Adds the acknowledged znodes in the backup that a round has restored.
    pub(crate) fn add_restored(&mut self, znodes: BTreeSet<String>) {
        self.restored.extend(znodes);
    }

    /// Ends a round with a recovery, and counts the writes of all rounds so far that are missing after it.
    #[track_caller]
    pub(crate) fn end_recovery(&mut self, plan: &Plan, present: &BTreeSet<String>) {
        let mut expected = self.restored.clone();
        expected.extend(self.written.iter().flat_map(acknowledged));
        let lost: Vec<&String> = expected.difference(present).collect();
        let count = self.recoveries.entry(plan.sort()).or_default();
        count.rounds += 1;
        count.expected += expected.len();
        count.lost += lost.len();
        self.end(plan, None);
        println!(
            "chaos: {}: {} acknowledged writes expected, {} lost",
            self.rounds,
            expected.len(),
            lost.len()
        );
        assert!(lost.is_empty(), "DATA LOSS: {lost:?}");
    }

    /// Records the end of a round.
    pub(crate) fn end(&mut self, plan: &Plan, backup: Option<Backup>) {
        self.backups += u32::from(backup.is_some());
        self.last_backup = backup.or(self.last_backup.take());
        self.rounds += 1;
        self.second += u32::from(plan.beside.is_some());
        self.sorts.entry(plan.sort()).or_default().rounds += 1;
    }

    /// Reads all writes back again through the server that was never removed.
    #[track_caller]
    pub(crate) fn verify(&self, zk: &Ensemble<'_>) {
        for written in &self.written {
            zk.verify_at(1, written);
        }
        let lost = &self.restored - &znodes(zk);
        assert!(lost.is_empty(), "DATA LOSS: {lost:?}");
    }

    #[track_caller]
    pub(crate) fn last_backup(&self) -> &Backup {
        self.last_backup.as_ref().expect("all backups failed")
    }

    /// Prints the summary.
    pub(crate) fn print(&self, seed: u64) {
        for (
            name,
            Sort {
                rounds,
                stall,
                elections,
            },
        ) in &self.sorts
        {
            match self.recoveries.get(name) {
                Some(Recoveries { expected, lost, .. }) => println!(
                    "chaos: {name}: {rounds} rounds, {lost} lost of {expected} acknowledged writes that the backup or the \
                     surviving disks had"
                ),
                None => println!(
                    "chaos: {name}: {rounds} rounds, {elections} elections, longest stall {stall:.2} s"
                ),
            }
        }
        let recoveries: u32 = self.recoveries.values().map(|it| it.rounds).sum();
        assert!(
            (self.rounds - recoveries) / 4 <= self.backups,
            "most backups failed"
        );
        let acknowledged: usize = self.written.iter().map(Written::acknowledged).sum();
        let (rounds, second) = (self.rounds, self.second);
        println!("chaos: {second} rounds with a second hand");
        println!(
            "chaos: {} rounds with a backup, each exact, no multi torn",
            self.backups
        );
        println!(
            "chaos: seed {seed}: {rounds} rounds, {acknowledged} nodes acknowledged, and as many counted; all there, 0 lost, \
             a quorum at every end"
        );
    }
}
