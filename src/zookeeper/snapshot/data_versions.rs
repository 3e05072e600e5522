//! Plans the writes that raise the data versions of restored znodes to those of the backup. Applications
//! such as `ClickHouse` compare them with numbers that they store elsewhere.
//! It holds the limits on these writes, for one restore and for one batch.

use std::collections::BTreeMap;

use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::Op;
use crate::zookeeper::snapshot::subtree_requests::empty_write_size;

/// The most writes of one restore.
const MAX_WRITES: usize = 1_000_000;

/// A larger write counts as several, because the servers keep recent transactions in their heap.
const BYTES_PER_WRITE: usize = 64;

/// The most bytes of writes that precede the data in one batch.
const MAX_EXTRA_BYTES: usize = 128 << 10;

/// What fits into the default `jute.maxbuffer`.
const MAX_REQUEST_BYTES: usize = 1023 << 10;

/// Adds the writes for `behind`, which has znodes and the versions that `ops` leaves them with. The
/// smallest gaps come first. Returns the znodes for which the writes do not suffice.
pub(crate) fn raise<'a>(
    ops: &mut Vec<Op<'a>>,
    mut behind: Vec<(&'a DesiredZnode, i32)>,
) -> Vec<&'a str> {
    behind.sort_by_key(|(node, version)| cost(node, *version));
    let (mut total, mut skipped) = (0_usize, Vec::new());
    let mut raises: BTreeMap<&str, Vec<Op<'a>>> = BTreeMap::new();
    for (node, version) in behind {
        total = total.saturating_add(cost(node, version));
        if MAX_WRITES < total {
            skipped.push(node.name());
            continue;
        }
        let step = writes_per_batch(node);
        let batches = (version..node.version).step_by(step as usize);
        let batches =
            batches.map(|it| Op::RaiseVersion(node, it, node.version.abs_diff(it).min(step)));
        raises.insert(&node.path, batches.collect());
    }
    // Clients then seldom see a restored znode with a lower version.
    for op in std::mem::take(ops) {
        let following = raises.remove(op.path()).unwrap_or_default();
        ops.push(op);
        ops.extend(following);
    }
    ops.extend(raises.into_values().flatten());
    skipped
}

fn writes_per_batch(node: &DesiredZnode) -> u32 {
    let room = MAX_REQUEST_BYTES
        .saturating_sub(node.size())
        .min(MAX_EXTRA_BYTES);
    u32::try_from(room / empty_write_size(node))
        .unwrap_or(1)
        .max(1)
}

fn cost(node: &DesiredZnode, version: i32) -> usize {
    let writes = node.version.abs_diff(version) as usize;
    let repeats = writes.div_ceil(writes_per_batch(node) as usize) - 1;
    writes.max((writes * empty_write_size(node) + repeats * node.size()) / BYTES_PER_WRITE)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::zookeeper::znode_data::ZnodeData;

    fn node(path: &str, size: usize, version: i32) -> DesiredZnode {
        let data = Some(ZnodeData::Memory(vec![0; size]));
        DesiredZnode {
            path: path.to_owned(),
            data,
            version,
            ..DesiredZnode::default()
        }
    }

    #[test]
    fn the_smallest_gaps_share_a_million_writes() {
        let nodes = [
            node("/a", 1, 600_000),
            node("/b", 1, 3),
            node("/c", 1, 500_000),
            node("/d", 1 << 20, 90),
        ];
        let mut ops = vec![Op::Create(&nodes[1]), Op::Create(&nodes[0])];
        let skipped = raise(&mut ops, nodes.iter().map(|it| (it, 0)).collect());
        assert_eq!(skipped, ["/a", "/d"]);
        assert_eq!(ops[1], Op::RaiseVersion(&nodes[1], 0, 3));
        let mut version = 0;
        for op in &ops[3..] {
            let Op::RaiseVersion(_, first, writes) = op else {
                panic!("{op:?}")
            };
            assert!(*first == version && op.size() <= MAX_EXTRA_BYTES + 1);
            version += writes.cast_signed();
        }
        assert_eq!(version, 500_000);
    }
}
