//! The part of `apply` for: desired.
