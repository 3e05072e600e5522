//! `apply` and the Helm chart on the real cluster.

mod chart;
mod edits;
