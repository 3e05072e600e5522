//! The part of `apply` for: certificates.
