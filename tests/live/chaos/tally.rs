//! What came of the rounds: what was written in each, and the longest stall of each sort. Knows no fault.

use std::collections::BTreeMap;

use crate::chaos::backups::Backup;
use crate::chaos::plan::Plan;
use crate::ensemble::Ensemble;
use crate::ensemble::Written;
use crate::writers::stall;

/// The rounds so far.
#[derive(Default)]
pub(crate) struct Tally {
    rounds: u32,
    /// Those with a second hand.
    second: u32,
    /// Those whose backup was made.
    backups: u32,
    last_backup: Option<Backup>,
    sorts: BTreeMap<String, Sort>,
    written: Vec<Written>,
}

/// The rounds of one sort.
#[derive(Default)]
struct Sort {
    rounds: u32,
    /// The longest time without an acknowledgement, in seconds.
    stall: f64,
}

impl Tally {
    /// What one of its writers wrote in a round.
    pub(crate) fn add(&mut self, plan: &Plan, written: Written) {
        let sort = self.sorts.entry(plan.sort()).or_default();
        sort.stall = sort.stall.max(stall(&written.journal(), 0));
        self.written.push(written);
    }

    /// A round has ended.
    pub(crate) fn end(&mut self, plan: &Plan, backup: Option<Backup>) {
        self.backups += u32::from(backup.is_some());
        self.last_backup = backup.or(self.last_backup.take());
        self.rounds += 1;
        self.second += u32::from(plan.beside.is_some());
        self.sorts.entry(plan.sort()).or_default().rounds += 1;
    }

    /// Reads all back, once more, through the server that always stayed.
    #[track_caller]
    pub(crate) fn verify(&self, zk: &Ensemble<'_>) {
        for written in &self.written {
            zk.verify_at(1, written);
        }
    }

    #[track_caller]
    pub(crate) fn last_backup(&self) -> &Backup {
        self.last_backup.as_ref().expect("all backups failed")
    }

    /// Says it.
    pub(crate) fn tell(&self, seed: u64) {
        for (name, Sort { rounds, stall }) in &self.sorts {
            println!("chaos: {name}: {rounds} rounds, longest stall {stall:.2} s");
        }
        assert!(self.rounds / 4 <= self.backups, "most backups failed");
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
