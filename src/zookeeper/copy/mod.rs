//! An exact copy of an ensemble's data, at one transaction: how it is received, made exact, written and read.
//!
//! A leader sends a new observer its tree while clients go on writing, so that the tree is of no single moment, and then every
//! transaction since it began. Both together are exact. Read in this order:
//! 1. [`node`]: a node as servers keep it, and its digest.
//! 2. [`incoming`]: records out of bytes that come in pieces.
//! 3. [`tree`]: the parts of a tree, in their order.
//! 4. [`transaction`]: what changed it.
//! 5. [`learner`]: the conversation with the leader; [`log`]: what a server wrote to its disk.
//! 6. [`replay`]: the transactions applied to the tree.
//! 7. [`mod@file`]: the file of a snapshot, as servers write and load it.
//! 8. [`contents`]: what is in it, in numbers; `child_lists`: its longest lists of children.
//! 9. [`exact`]: all of this together.
//! 10. [`parted`]: the data without its clients, for another ensemble.
//! 11. [`subtree`]: a part of it, for an ensemble that serves.

pub(crate) mod child_lists;
pub mod contents;
pub mod exact;
pub mod file;
pub mod incoming;
pub mod learner;
pub mod log;
pub mod node;
pub mod parted;
pub(crate) mod profiler;
pub mod replay;
pub mod subtree;
pub mod transaction;
pub mod tree;
