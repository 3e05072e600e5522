//! Runs the start script in bash with a temporary disk and a stub for ZooKeeper. Covers disk
//! states, the environment, the seal, and kills at any point. `tests/live` covers what needs a real
//! server.

#![expect(clippy::unwrap_used, reason = "a test fails by it")]

mod addresses;
mod alone;
mod claims;
mod dns;
mod environment;
mod file;
mod fill;
mod full_disk;
mod killed;
mod lists;
mod pod;
mod running;
mod settings;
mod standalone;
mod swap;
mod terminated;
