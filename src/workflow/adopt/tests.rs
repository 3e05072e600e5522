//! Tests for what the preflight concludes from an inspection.

mod layout;
mod network_policies;
mod obstacles;
mod source_defaults;
mod source_logins;
mod source_record;
