//! What a restore predicts and doubts before it begins.

pub(crate) mod disk_comparison_doubts;
pub(crate) mod simulate;
