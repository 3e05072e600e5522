//! Decides which sequence counters `znode cp` must record, and which gaps take too long to fill.
//! It holds the limit on the total gap.

use std::collections::HashMap;

use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::Op;
use crate::zookeeper::snapshot::znode::parent;

/// The length of a sequence number.
const DIGITS: usize = 10;

/// The most missing numbers that one copy fills, over all of its counters.
pub(crate) const MAX_TOTAL_GAP: u32 = 1_000_000;

/// Clears the counters that creating the children restores, so that an ordinary directory needs no metadata file.
/// Sequential children do not count, because their order must survive the deletion of some of their files.
pub(crate) fn omit_implied(znodes: &mut [DesiredZnode]) {
    let mut children: HashMap<String, i32> = HashMap::new();
    for znode in znodes.iter_mut().rev() {
        if znode.children <= children.remove(&znode.path).unwrap_or(0) {
            znode.children = 0;
        }
        let digits = znode.path.bytes().rev().take_while(u8::is_ascii_digit);
        if let Some(parent) = parent(&znode.path)
            && digits.count() < DIGITS
        {
            *children.entry(parent.to_owned()).or_default() += 1;
        }
    }
}

/// Returns the largest gaps, without which the others take an acceptable time together.
pub(crate) fn excessive<'a>(ops: &'a [Op<'_>]) -> Vec<(u32, &'a str)> {
    let mut gaps: Vec<(u32, &str)> = ops
        .iter()
        .filter(|it| matches!(it, Op::AdvanceCounter(..)))
        .map(|it| (it.times(), it.path()))
        .collect();
    gaps.sort_unstable();
    let mut total: u32 = 0;
    gaps.retain(|(times, _)| {
        total = total.saturating_add(*times);
        MAX_TOTAL_GAP < total
    });
    gaps
}
