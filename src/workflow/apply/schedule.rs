//! The part of `apply` for: schedule.
