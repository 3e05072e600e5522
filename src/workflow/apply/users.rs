//! The part of `apply` for: users.
