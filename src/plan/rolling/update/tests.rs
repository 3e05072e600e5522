//! Tests the update planner, exhaustively on small ensembles and rule by rule.

mod exhaustive;
mod rules;
