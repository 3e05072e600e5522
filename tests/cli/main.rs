//! Runs every verb in-process against a fake API server and fake ZooKeeper servers, and checks
//! output, requests, resulting objects and failure handling. `tests/live` covers what needs a real
//! cluster.

#![expect(clippy::unwrap_used, clippy::panic, reason = "a test fails by it")]

mod adopt;
mod adopt_names;
mod api_outage;
mod apply;
mod backup;
mod bad_input;
mod check;
mod clone;
mod closed_by_default;
mod compatibility;
mod complete;
mod completion_install;
mod connection_string;
mod control_characters;
mod conventions;
mod create;
mod delete;
mod disruption_budget;
mod effective_settings;
mod exec;
mod fake;
mod finding_ids;
mod generated_pages;
mod guard;
mod help;
mod history;
mod input_parsing;
mod large_heap;
mod large_trees;
mod logs;
mod manual_ensemble;
mod member_names;
mod monitoring;
mod network_policy;
mod outside_edits;
mod port_forward;
mod preflight;
mod rbac;
mod report;
mod restore;
mod rolling;
mod safeguards;
#[path = "../../src/sample.rs"]
mod sample;
mod scale;
mod schemas;
mod search;
mod secrets;
mod security;
mod status;
mod subprocess;
mod suggested_commands;
mod third_party;
mod top;
mod version;
mod znode;
