//! Finds a tree's largest child lists and its highest sequence counter. Snapshots are in
//! depth-first order, so only the ancestors of the current znode are kept in memory.
//! It holds the number of lists that are reported.

use crate::ensemble::max_buffer_errors::encoded_size;
use crate::zookeeper::snapshot::znode::StoredZnode;
use crate::zookeeper::snapshot::znode::parent;

/// The number of lists to report.
const LONGEST: usize = 5;

/// The children of one znode.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ChildList {
    /// The parent's path, which is empty for the root.
    pub(crate) path: String,
    pub(crate) children: u64,
    /// The encoded size of the children's names, which must fit into a client's `jute.maxbuffer`.
    pub(crate) bytes: u64,
    /// The number of the next sequential child. Negative after an overflow.
    pub(crate) counter: i32,
}

/// Measures child lists incrementally.
#[derive(Debug, Default)]
pub(crate) struct ChildLists {
    /// The last znode and its ancestors, whose lists may still grow.
    open: Vec<ChildList>,
    longest: Vec<ChildList>,
    highest_counter: Option<ChildList>,
}

impl ChildLists {
    /// Counts a znode in its parent's list.
    pub(crate) fn count(&mut self, node: &StoredZnode) {
        while let Some(list) = self.open.pop_if(|it| !node.is_within(&it.path)) {
            self.rank(list);
        }
        let above = self.open.last_mut();
        if let Some(list) = above.filter(|it| parent(&node.path) == Some(&it.path)) {
            list.children += 1;
            list.bytes += encoded_size(&node.path[list.path.len() + 1..]);
        }
        self.open.push(ChildList {
            path: node.path.clone(),
            children: 0,
            bytes: 0,
            counter: node.stat.cversion,
        });
    }

    /// Returns the largest lists by bytes in descending order, and the list with the highest
    /// non-zero counter.
    pub(crate) fn finish(mut self) -> (Vec<ChildList>, Option<ChildList>) {
        while let Some(list) = self.open.pop() {
            self.rank(list);
        }
        (self.longest, self.highest_counter)
    }

    fn rank(&mut self, list: ChildList) {
        let highest = self.highest_counter.as_ref().map_or(0, |it| it.counter);
        if highest.cast_unsigned() < list.counter.cast_unsigned() {
            self.highest_counter = Some(list.clone());
        }
        let place = self.longest.partition_point(|it| list.bytes <= it.bytes);
        if 0 < list.bytes && place < LONGEST {
            self.longest.insert(place, list);
            self.longest.truncate(LONGEST);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::zookeeper::snapshot::znode::StatPersisted;

    fn measured(nodes: &[(&str, i32)]) -> (Vec<ChildList>, Option<ChildList>) {
        let mut lists = ChildLists::default();
        for (path, cversion) in nodes {
            lists.count(&StoredZnode {
                path: (*path).to_owned(),
                data: None,
                acl: -1,
                stat: StatPersisted {
                    cversion: *cversion,
                    ..StatPersisted::default()
                },
            });
        }
        lists.finish()
    }

    #[test]
    fn lists_are_ranked_by_bytes() {
        let paths = [
            "",
            "/a",
            "/a/1",
            "/a/1/x",
            "/a/2",
            "/ab",
            "/ab/one-long-name",
        ];
        let (longest, counter) = measured(&paths.map(|path| (path, 0)));
        let lists = longest.iter().map(|it| (&*it.path, it.children, it.bytes));
        assert_eq!(
            lists.collect::<Vec<_>>(),
            [("/ab", 1, 17), ("", 2, 11), ("/a", 2, 10), ("/a/1", 1, 5)]
        );
        assert_eq!(counter, None);
    }

    #[test]
    fn a_counter_that_overflowed_is_the_highest() {
        let highest = |nodes: &[(&str, i32)]| measured(nodes).1.unwrap().path;
        assert_eq!(highest(&[("", 2), ("/a", 7), ("/b", 3)]), "/a");
        assert_eq!(highest(&[("/a", i32::MAX), ("/b", i32::MIN)]), "/b");
    }
}
