//! kubectl-zk: create and run Apache ZooKeeper ensembles on Kubernetes, without an operator.
//!
//! The cluster holds the only state. Every verb observes, decides, acts and observes again, so an
//! interrupted command can be run again.
//!
//! The features stand above a layered core. Each module depends only on the layers below it, which
//! `tests/layers` enforces:
//!
//! | module | job |
//! |---|---|
//! | `cli` | Parses the command line, and prints help and completions. |
//! | `verbs` | The flags and output of each verb. No verb uses another. |
//! | `workflow` | Creates, scales and updates an ensemble. Its module `change` is the runner that orders a change. |
//! | `archive` | Captures an ensemble's data, writes the archive, and reads data in any form. |
//! | `engine` | Finds the ensemble, holds the change lease, drives a planner and waits for a quorum. |
//! | `flags` | The flags that several verbs share. |
//! | `error` | A command's error, with its hints and exit code. |
//! | `view` | The versioned output types. |
//! | `ui` | The only module that prints. |
//! | `poll` | Waits for a condition, a deadline or a signal. |
//! | `cluster` | The only module that uses the network. Its own layers, from the bottom, are `fault`, `api_client`, `bucket`, `server`, `observe` and `change`. |
//! | `observation` | Builds observations from the objects and responses that `cluster` fetches. It is pure. |
//! | `plan` | The planners, the guard that judges a change by the findings, and the next step of an incident. It is pure. |
//! | `manifest`, `health`, `rights`, `zookeeper` | Kubernetes objects, findings, Roles, and ZooKeeper's protocols over any byte stream. They do not use each other, and all but the last are pure. |
//! | `ensemble` | The domain types. Its module `store` decodes the stored records of all releases. |
//! | `text` | Messages, in which commands and settings stay typed until `ui` prints them. |
//!
//! The features are `security`, `backup`, `znode`, `tools`, `adopt` and `apply`, lowest first. The
//! modules in a feature's folder are named after their layers, and follow the same rules. The core
//! uses no feature, and a feature uses only what the root file of a lower one exports. Verbs may use
//! all of them.
//!
//! `Ensemble`, the desired state, is the input of `manifest`.
//! `Observed`, the actual state, is the input of `plan` and `health`. Its `Inspection` holds what
//! only reports and the guard fetch, and the planners of changes do not read it. The start script
//! (`manifest/files/start.sh`) decides from each server's own disk whether that server bootstraps,
//! resumes or joins.
//!
//! A reading order:
//!
//! 1. Creation: `ensemble::intent`, `manifest`, `ensemble::observed`, `plan::create`,
//!    `workflow::create`.
//! 2. Changes: `plan::step`, `plan::members::scale`, `plan::rolling`, `plan::simulate`,
//!    `workflow::change`, `engine::driver`, `engine::executor`.
//! 3. Concurrent commands: `plan::conflict`, `engine::lease`.
//! 4. Recovery: `plan::incident`, `archive`, `plan::restore`, `backup::workflow::restore`.
//! 5. The root file of each other feature.
//!
//! CONTRIBUTING.md has a glossary.

mod adopt;
mod apply;
mod archive;
mod backup;
mod cli;
mod cluster;
mod engine;
mod ensemble;
mod error;
mod flags;
mod health;
mod manifest;
mod observation;
mod plan;
mod poll;
mod rights;
#[cfg(test)]
mod sample;
mod security;
#[doc(hidden)]
pub mod testing;
mod text;
mod tools;
mod ui;
mod verbs;
mod view;
mod workflow;
mod znode;
mod zookeeper;

pub use crate::cli::main;
