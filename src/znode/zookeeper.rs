//! What `znode` derives from trees and transaction logs.

pub(crate) mod change_history;
pub(crate) mod directory_format;
pub(crate) mod incidents;
pub(crate) mod sequence_gaps;
