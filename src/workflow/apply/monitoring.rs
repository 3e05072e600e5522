//! The part of `apply` for: monitoring.
