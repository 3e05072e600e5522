//! Decides from repeated samples whether a server's tree differs from the leader's.
//!
//! No single sample proves that. A server changes its tree before it advances its zxid, and it
//! counts digest mismatches while it replays transactions that its snapshot already had.
//! The numbers of samples that confirm a difference are therefore set here.

use std::fmt;

use crate::ensemble::Mode;
use crate::ensemble::Zxid;
use crate::ensemble::formatting::count;

/// How often the znode counts must differ by the same number at the same transaction.
const COUNT_CONFIRMATIONS: usize = 5;

/// How many samples are taken of a server that is never at the leader's transaction, unless its
/// count is suspicious.
const UNSUSPECTED_SAMPLES: usize = 2;

/// How many transactions in a row must raise the mismatch count. The first may still be part of a
/// replay.
const MISMATCH_CONFIRMATIONS: usize = 3;

/// How a server's tree compares with the leader's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Comparison {
    Same,
    Differs(Evidence),
    Unknown,
}

/// The proof that two trees differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Evidence {
    /// The server's znode count minus the leader's, which stays the same while clients write.
    Znodes {
        surplus: i128,
    },
    Digests,
}

/// One server's response to `srvr`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ZnodeCount {
    pub(crate) mode: Mode,
    pub(crate) zxid: Zxid,
    pub(crate) znodes: u64,
}

/// The values of a server and of the leader at about the same time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sample<T> {
    pub(crate) own: T,
    pub(crate) leader: T,
}

impl Comparison {
    /// Combines the results of two methods, each of which can miss a difference.
    pub(crate) fn or(self, other: Self) -> Self {
        match (self, other) {
            (Self::Differs(_), _) | (_, Self::Unknown) => self,
            _ => other,
        }
    }

    pub(crate) fn evidence(self) -> Option<Evidence> {
        match self {
            Self::Differs(evidence) => Some(evidence),
            Self::Same | Self::Unknown => None,
        }
    }
}

/// Completes "server 2 …".
impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Znodes { surplus } => write!(
                f,
                "has {} {} than the leader after the same transaction",
                count(surplus.abs(), "znode"),
                if *surplus < 0 { "fewer" } else { "more" }
            ),
            Self::Digests => {
                f.write_str("has another digest than the leader after each transaction")
            }
        }
    }
}

impl Sample<ZnodeCount> {
    /// Until the first write of an epoch, only the leader reports that epoch.
    fn is_at_same_transaction(&self) -> bool {
        let Self { own, leader } = self;
        let is_new_epoch = leader.zxid.counter() == 0 && own.zxid < leader.zxid;
        own.zxid == leader.zxid || is_new_epoch && own.mode == Mode::Follower
    }

    fn surplus(&self) -> i128 {
        i128::from(self.own.znodes) - i128::from(self.leader.znodes)
    }

    /// Most transactions create or delete at most one znode.
    fn is_suspicious(&self) -> bool {
        let lag = self.own.zxid.0.abs_diff(self.leader.zxid.0);
        self.is_at_same_transaction() || i128::from(lag) < self.surplus().abs()
    }
}

/// Compares the numbers of znodes. Returns `None` if that needs another sample.
pub(crate) fn by_znode_counts(samples: &[Sample<ZnodeCount>]) -> Option<Comparison> {
    let comparable = || samples.iter().filter(|it| it.is_at_same_transaction());
    if comparable().any(|it| it.surplus() == 0) {
        return Some(Comparison::Same);
    }
    if !samples.iter().any(Sample::is_suspicious) {
        return (UNSUSPECTED_SAMPLES <= samples.len()).then_some(Comparison::Unknown);
    }
    let last = comparable().next_back()?;
    let confirmations = comparable().filter(|it| it.surplus() == last.surplus());
    let evidence = Evidence::Znodes {
        surplus: last.surplus(),
    };
    (COUNT_CONFIRMATIONS <= confirmations.count()).then_some(Comparison::Differs(evidence))
}

/// Judges the counts of digest mismatches, where the server has applied a new transaction between
/// any two samples. Returns `None` if that needs another sample.
pub(crate) fn by_mismatches(samples: &[Sample<u64>]) -> Option<Comparison> {
    let steps = || samples.iter().zip(samples.iter().skip(1));
    if samples.last()?.own == 0 || steps().any(|(before, after)| after.own <= before.own) {
        return Some(Comparison::Same);
    }
    // A leader that disagrees with the digests that it sends makes them meaningless.
    if steps().any(|(before, after)| before.leader != after.leader) {
        return Some(Comparison::Unknown);
    }
    (MISMATCH_CONFIRMATIONS < samples.len()).then_some(Comparison::Differs(Evidence::Digests))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each sample has the zxid and count of a follower, and then those of the leader.
    fn counts(samples: &[[u64; 4]]) -> Option<Comparison> {
        let count = |mode, zxid, znodes| ZnodeCount {
            mode,
            zxid: Zxid(zxid),
            znodes,
        };
        let samples = samples.iter().map(|it| Sample {
            own: count(Mode::Follower, it[0], it[1]),
            leader: count(Mode::Leader, it[2], it[3]),
        });
        by_znode_counts(&samples.collect::<Vec<_>>())
    }

    #[test]
    fn counts_must_keep_differing_at_the_same_transaction() {
        let differs = Some(Comparison::Differs(Evidence::Znodes { surplus: 1 }));
        assert_eq!(counts(&[[9, 8, 9, 7]; 4]), None);
        assert_eq!(counts(&[[9, 8, 9, 7]; 5]), differs);
        assert_eq!(counts(&[[9, 8, 2 << 32, 7]; 5]), differs);
    }

    #[test]
    fn writes_and_lag_are_no_difference() {
        let half_applied = [[9, 8, 9, 7], [10, 8, 10, 8]];
        assert_eq!(counts(&half_applied), Some(Comparison::Same));
        assert_eq!(counts(&[[9, 7, 12, 10]; 2]), Some(Comparison::Unknown));
        assert_eq!(counts(&[[9, 7, 10, 900]; 9]), None);
        assert_eq!(counts(&[[9, 8, 9, 7], [11, 8, 11, 9]].repeat(4)), None);
    }

    #[test]
    fn mismatches_must_rise_with_every_transaction_and_not_at_the_leader() {
        let judge = |own: &[u64], leader: [u64; 4]| {
            let samples = own.iter().zip(leader);
            let samples = samples.map(|(&own, leader)| Sample { own, leader });
            by_mismatches(&samples.collect::<Vec<_>>())
        };
        for harmless in [&[0][..], &[7, 7], &[3, 7, 7]] {
            assert_eq!(judge(harmless, [0; 4]), Some(Comparison::Same));
        }
        assert_eq!(judge(&[6, 8, 10], [0; 4]), None);
        let (rising, differs) = ([6, 8, 10, 12], Comparison::Differs(Evidence::Digests));
        assert_eq!(judge(&rising, [3; 4]), Some(differs));
        assert_eq!(judge(&rising, rising), Some(Comparison::Unknown));
    }
}
