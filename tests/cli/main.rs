//! Runs every verb in-process against a fake API server and fake ZooKeeper servers, and checks
//! output, requests, resulting objects and failure handling. `tests/live` covers what needs a real
//! cluster.

#![expect(clippy::unwrap_used, clippy::panic, reason = "a test fails by it")]

mod alone;
mod away;
mod backup;
mod bad_input;
mod by_hand;
mod check;
mod clone;
mod complete;
mod connection_string;
mod create;
mod delete;
mod exec;
mod fake;
mod findings;
mod help;
mod hostile;
mod inputs;
mod link;
mod logs;
mod others;
mod pages;
mod preflight;
mod process;
mod rbac;
mod report;
mod restore;
mod rolling;
mod scale;
mod schedule;
mod schemas;
mod search;
mod secrets;
mod status;
mod version;
