//! kubectl-zk: create and run Apache ZooKeeper ensembles on Kubernetes, without an operator.
//!
//! The cluster itself is the only state: every verb *looks*, *decides*, *acts*, and looks again. Interrupt it anywhere and
//! run it again. The modules are floors; each depends only on those below, and says at its head what it must not know
//! (`tests/layers` holds them to it):
//!
//! | floor | module | what it is |
//! |---|---|---|
//! | 11 | [`cli`] | argv: reads the command line, dispatches, completes |
//! | 10 | [`verbs`] | one verb per file or folder: look, decide, show or ask, do; no verb names another |
//! | 9 | [`backup`] | captures an ensemble's data, writes the archive, and reads data in any form |
//! | 8 | [`engine`] | what verbs share: find the ensemble, take the turn, drive a plan, wait for a quorum |
//! | 7 | [`flags`] | parts of the command line that several verbs have |
//! | 6 | [`error`] | what a command fails with: kind, causes, hints, exit code |
//! | 5 | [`view`] | the output: frozen, versioned shapes |
//! | 4 | [`ui`] | the only module that prints; knows no ensemble |
//! | 3 | [`poll`] | waits for a condition, the deadline, or a signal |
//! | 2 | [`cluster`] | the only module that knows `kube` and the network, in six rooms: `fault`, `access`, `bucket`, `server`, `observe`, `change` |
//! | 1 | [`manifest`], [`plan`], [`health`], [`rights`], [`zookeeper`] | blind to each other; all pure but the last, the wire over any byte stream |
//! | 0 | [`ensemble`] | the nouns |
//!
//! Two nouns carry everything: [`Ensemble`](ensemble::Ensemble), the desired state, is the only input of `manifest`;
//! [`Observed`](ensemble::Observed), the actual state, is the only input of `plan` and `health`. The data is kept safe by
//! the start script (`manifest/files/start.sh`), which decides on each server's own disk whether it founds, continues or
//! joins.
//!
//! Reading order: `ensemble::intent`, `manifest`, `ensemble::observed`, `plan::create::preconditions`, `plan::create::bootstrap`,
//! then `verbs::create`; for membership changes `plan::step`, `plan::members::scale`, for restarts `plan::rolling`, then
//! `plan::simulate`, `engine::driver`, `engine::executor`; for concurrent commands `plan::conflict`, `engine::lease`. To add a
//! verb: CONTRIBUTING.md.

pub mod backup;
pub mod cli;
pub mod cluster;
mod compat;
pub mod engine;
pub mod ensemble;
pub mod error;
pub mod flags;
pub mod health;
pub mod manifest;
pub mod plan;
pub mod poll;
pub mod rights;
pub mod ui;
pub mod verbs;
pub mod view;
mod workflow;
pub mod zookeeper;
