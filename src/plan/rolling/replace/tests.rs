//! Tests the replace planner, exhaustively on small ensembles and rule by rule.

mod exhaustive;
mod rules;
