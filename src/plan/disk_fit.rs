//! Computes the smallest disk that holds the data of a running ensemble.

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;

/// The bytes that a snapshot stores for a znode besides its path and data: two lengths, the index
/// of its ACL, and its `StatPersisted`.
const ZNODE_OVERHEAD: u64 = 76;

/// The space for the configuration and one preallocated transaction log, in MiB.
const BASE: i128 = 16 + 64;

/// ZooKeeper retains at least this many snapshots.
const LEAST_RETAINED: u16 = 3;

/// The snapshots that a server is assumed to write between two purges, as for a restore.
const UNPURGED: i128 = 2;

/// The space that a server needs, and the reason as a clause.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Space {
    pub(crate) mebibytes: i128,
    pub(crate) why: String,
}

/// Returns the larger of the predicted and the present use, or `None` if no server reports the size
/// of the data. Only the present use shows how fast the transaction logs grow.
pub(crate) fn needed(seen: &Observed, desired: &Ensemble) -> Option<Space> {
    let answers = || seen.serving().map(|(_, answer)| answer);
    let snapshots = answers().filter_map(|it| {
        let data = it.monitor.as_ref()?.data_size?;
        Some(data.saturating_add(it.znodes.saturating_mul(ZNODE_OVERHEAD)))
    });
    let snapshot = mebibytes(snapshots.max()?);
    let used = answers().filter_map(|it| it.monitor.as_ref()?.disk).max();
    let used = used.map_or(0, mebibytes);
    let retained = desired.property("autopurge.snapRetainCount");
    let retained = retained.and_then(|it| it.parse::<i32>().ok()).unwrap_or(0);
    let count = i128::from(retained).max(LEAST_RETAINED.into()) + UNPURGED;
    let predicted = BASE + count * snapshot;
    let why = if predicted < used + snapshot {
        format!("its present files of {used}Mi and the next snapshot")
    } else {
        format!("{count} snapshots of {snapshot}Mi and a transaction log")
    };
    Some(Space {
        mebibytes: predicted.max(used + snapshot),
        why,
    })
}

fn mebibytes(bytes: u64) -> i128 {
    bytes.div_ceil(1 << 20).into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Monitor;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::fixture;

    #[test]
    fn snapshots_znodes_and_present_files_count() {
        for (data, znodes, used, retained, expected) in [
            (Some(100), 0, None, "3", Some(580)),
            (Some(100), 0, Some(400), "0", Some(580)),
            (Some(100), 0, Some(400), "10", Some(1280)),
            (Some(100), 0, Some(4000), "3", Some(4100)),
            (Some(24), 1 << 20, None, "3", Some(580)),
            (None, 0, Some(400), "3", None),
        ] {
            let mut seen = fixture::ensemble(3, 3);
            for member in seen.members.values_mut() {
                if let Probe::Answered(answer) = &mut member.probe {
                    answer.znodes = znodes;
                    answer.monitor = Some(Monitor {
                        data_size: data.map(|it: u64| it << 20),
                        disk: used.map(|it: u64| it << 20),
                        ..Monitor::default()
                    });
                }
            }
            let mut desired = Ensemble::new(seen.name.clone());
            desired.config = [("autopurge.snapRetainCount".into(), retained.into())].into();
            assert_eq!(needed(&seen, &desired).map(|it| it.mebibytes), expected);
        }
    }
}
