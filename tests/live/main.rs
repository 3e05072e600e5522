//! Runs the built binary against the real cluster of `testbed/`, for behaviour that needs real
//! servers, disks, nodes and RBAC.
//!
//! Each test has its own namespace with `restricted` Pod Security. The shared helpers are in
//! `harness`. Tests wait for conditions and never sleep for a fixed time. `harness::declaration`
//! explains how a test declares its tier and area.

#![expect(clippy::unwrap_used, clippy::panic, reason = "a test fails by it")]
#![expect(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "what was measured, and how things were when a test failed"
)]

#[macro_use]
extern crate live_test;

mod address_family;
mod adopt;
mod applications;
mod apply;
mod backup;
mod backup_destinations;
mod backup_schedule;
mod breaking;
mod chaos;
mod client_libraries;
mod closed_by_default;
mod company_clusters;
mod completion;
mod concurrent_changes;
mod connection_limit;
mod connection_string;
mod create_failures;
mod create_idempotent;
mod create_interrupted;
mod create_name_conflict;
mod create_rerun_after_fix;
mod ctrl_c;
mod curator;
mod delete;
mod demanding_clients;
mod disk_ownership;
mod diverged_data;
mod endpoints;
mod failover;
mod four_letter_words;
mod guard;
mod harness;
mod hints;
mod history;
mod join_failures;
mod krew;
mod kubectl_apply;
mod late_services;
mod logs;
mod lost_disk;
mod lost_seal;
mod manual_ensemble;
mod manual_layouts;
mod minimal_ensembles;
mod model;
mod monitoring;
mod move_disks;
mod outdated_disk;
mod outside_edits;
mod pauses;
mod port_forward;
mod production;
mod rbac;
mod recreated_services;
mod rejected_clients;
mod releases;
mod repair_addresses;
mod replace;
mod restart;
mod restore_data_limits;
mod restore_in_place;
mod restricted_users;
mod scale;
mod scale_concurrent;
mod scale_frozen;
mod scale_interrupted;
mod scale_leader;
mod scale_observers;
mod scale_pod_deletion;
mod scale_refusals;
mod schemas;
mod secrets;
mod security;
mod service_links;
mod shell;
mod slow_volumes;
mod spreading;
mod terminating_disks;
mod terminating_namespace;
mod third_party;
mod tls_migration;
mod top;
mod transcripts;
mod two_leaders;
mod unwritable_disks;
mod update;
mod update_admission;
mod update_failures;
mod update_interrupted;
mod without_kubernetes;
mod znode;
