//! Snapshots and transaction logs: their formats, and how to obtain an exact copy of a tree.
//!
//! A leader sends a new observer a fuzzy snapshot while clients keep writing, followed by every
//! transaction since the snapshot began. Together they are exact. Read in this order:
//! 1. `znode`: a stored znode and its digest.
//! 2. `record_buffer`: decoding records from chunked input.
//! 3. `tree_records`: the records of a serialized tree.
//! 4. [`transaction`]: the changes to a tree.
//! 5. [`learner`]: the observer protocol; `txn_log`: the transaction log format.
//! 6. [`replay`]: applying transactions to a tree.
//! 7. `file_format`: the snapshot file format.
//! 8. `statistics` and `child_lists`: measurements of a tree.
//! 9. `exact_from_fuzzy`: building an exact snapshot.
//! 10. `strip_sessions`: preparing a snapshot for another ensemble.
//! 11. `subtree_requests`: restoring a subtree into a serving ensemble.

pub(crate) mod acl_repair;
pub(crate) mod acl_usage;
pub(crate) mod child_lists;
pub(crate) mod data_profiler;
pub(crate) mod data_versions;
pub(crate) mod exact_from_fuzzy;
pub(crate) mod file_format;
pub(crate) mod learner;
pub(crate) mod record_buffer;
pub(crate) mod replay;
pub(crate) mod statistics;
pub(crate) mod strip_sessions;
pub(crate) mod subtree_comparison;
pub(crate) mod subtree_requests;
pub(crate) mod transaction;
pub(crate) mod tree_records;
pub(crate) mod txn_log;
pub(crate) mod undo;
pub(crate) mod znode;
