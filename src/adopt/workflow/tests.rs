//! Tests for the preflight's checks.

mod network_policies;
