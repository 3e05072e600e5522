//! Runs the built binary against the real cluster of `testbed/`, for behaviour that needs real
//! servers, disks, nodes and RBAC.
//!
//! Each test has its own namespace with `restricted` Pod Security. The shared helpers are in
//! `harness`. Tests wait for conditions and never sleep for a fixed time.

#![expect(clippy::unwrap_used, clippy::panic, reason = "a test fails by it")]
#![expect(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "what was measured, and how things were when a test failed"
)]

mod backup;
mod bed;
mod chance;
mod clients;
mod ensemble;
mod failures;
mod namespace;
mod passage;
mod read;
mod run;
mod s3;
mod scaling;
mod terminal;
mod turns;
mod user;
mod writers;

mod addresses;
mod again;
mod applications;
mod breaking;
mod by_hand;
mod by_hand_shapes;
mod causes;
mod chaos;
mod clients_connect;
mod completion;
mod connection;
mod data_fit;
mod deletes;
mod disks;
mod door;
mod endpoints;
mod failover;
mod foreign_disk;
mod going_disks;
mod hints;
mod in_place;
mod interrupted;
mod joining;
mod kept;
mod keys;
mod krew;
mod large_session;
mod links;
mod logs;
mod lost_disk;
mod mended;
mod others;
mod pipelines;
mod plain;
mod rbac;
mod releases;
mod replace;
mod restart;
mod rights;
mod rolled;
mod scale;
mod scale_by_hand;
mod scale_cut;
mod scale_frozen;
mod scale_leader;
mod scale_observers;
mod scale_refused;
mod scale_two;
mod schedule;
mod schemas;
mod secrets;
mod shop;
mod silence;
mod slow;
mod small;
mod stops;
mod terminating;
mod transcripts;
mod two_hands;
mod update;
mod update_bad;
mod update_cut;
mod words;
