//! Groups what a restore predicts (`simulate`) and doubts (`disk_comparison_doubts`) beforehand.

pub(crate) mod disk_comparison_doubts;
pub(crate) mod simulate;
