//! Converts a planner's refusal into an error with recovery hints.

pub(crate) mod create;

use std::collections::BTreeSet;

use crate::engine::Context;
use crate::engine::ask::may_ask;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::addresses::mending;
use crate::ensemble::change::SILENCE;
use crate::ensemble::intent::size::quorum;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::disks;
use crate::plan::members::addresses;
use crate::plan::refusal::Refusal;

/// Describes an operation for error messages.
pub(crate) struct Attempt<'a> {
    /// Completes "cannot WHAT ensemble zk".
    pub(crate) what: &'a str,
    /// The hint shown when a server cannot start.
    pub(crate) stuck: String,
    /// The hint shown after an interruption.
    pub(crate) again: String,
}

/// The default hint after an interruption.
pub(crate) const RUN_AGAIN: &str = "run the same command again to continue";

impl Attempt<'_> {
    /// Describes a deletion that retains the data.
    pub(crate) fn deletion() -> Self {
        Self {
            what: "delete",
            stuck: RUN_AGAIN.to_owned(),
            again: RUN_AGAIN.to_owned(),
        }
    }

    /// Describes a change of the member list.
    pub(crate) fn members() -> Self {
        Self {
            what: "change the members of",
            stuck: "once the cause is fixed, run the same command again, or scale back".to_owned(),
            again: RUN_AGAIN.to_owned(),
        }
    }
}

/// Builds the error for a refusal, with recovery hints.
pub(crate) async fn refused(
    context: &Context<'_>,
    seen: &Observed,
    refusal: &Refusal,
    attempt: &Attempt<'_>,
) -> Error {
    // The request that needs a missing permission gives the best error for it.
    if let Err(error) = may_ask(context, seen).await {
        return error;
    }
    let text = format!("cannot {} ensemble {}: {refusal}", attempt.what, seen.name);
    let error = Error::new(Kind::Refused, text);
    let in_namespace = |command: &str| context.in_namespace(command);
    let status = in_namespace(&format!("kubectl zk status {}", seen.name));
    match refusal {
        Refusal::Unseen(_) => match context.cluster.see_whole(&seen.name).await {
            Err(fault) => fault.into(),
            Ok(()) => error.hint("run the same command again"),
        },
        Refusal::Relabelled(_) => {
            let back = seen.labels_back().unwrap_or_default();
            error.hint(format!("to restore the labels: {}", in_namespace(&back)))
        }
        Refusal::Unreadable(_) => {
            let intent = seen.name.intent();
            error.hint(in_namespace(&format!(
                "kubectl get configmap {intent} -o yaml"
            )))
        }
        Refusal::Busy { go_on, back, driven, .. } => {
            let wait = driven.then(|| {
                format!("wait until it is done; a command that was killed counts as gone after {SILENCE} seconds")
            });
            let finish = go_on.iter().map(|command| format!("to finish that: {command}"));
            let back = back.iter().map(|command| format!("or to revert it: {command}"));
            wait.into_iter().chain(finish).chain(back).fold(error, Error::hint)
        }
        Refusal::DisksGo { going, lasting, voters } => {
            let others_have_all = quorum(*voters) <= *lasting || disks::are_safe(seen);
            with_ways_out(error, seen, going, others_have_all, in_namespace)
        }
        Refusal::Drifted(_) | Refusal::Alone(_) => error.hint(mending(seen)),
        Refusal::Misled(_) | Refusal::OtherImage(_) => error.hint(in_namespace(&format!(
            "kubectl zk update {} --force-conflicts",
            seen.name
        ))),
        Refusal::Unsynced { .. } if drifted(seen) => error.hint(mending(seen)),
        Refusal::Stuck(stuck) => {
            let error = match stuck.iter().find_map(|(id, _)| fix(seen, *id)) {
                Some(fix) => error.hint(in_namespace(&fix)),
                None => error,
            };
            error.hint(status).hint(attempt.stuck.clone())
        }
        Refusal::Scaling => error.hint(status).hint("finish that first, as status says"),
        Refusal::NoMajority { voters: 1 | 2, .. } => error.hint(in_namespace(&format!(
            "kubectl zk scale {} --replicas 3",
            seen.name
        ))),
        Refusal::Ending { .. } => error.hint(status).hint("when it is back, run the same command again"),
        Refusal::NoMajority { .. } => error
            .hint(status)
            .hint("bring another server back first: emptying this one now could destroy the last copy of some writes"),
        _ => error.hint(status),
    }
}

/// Adds hints on saving the data of disks that are being deleted: rejoin if the other servers have
/// it all, otherwise add servers or take a backup first.
fn with_ways_out(
    error: Error,
    seen: &Observed,
    going: &BTreeSet<ServerId>,
    others_have_all: bool,
    in_namespace: impl Fn(&str) -> String,
) -> Error {
    if others_have_all {
        let replace = |id| {
            format!(
                "let server {id} rejoin with an empty disk: {}",
                in_namespace(&format!("kubectl zk replace {} --id {id}", seen.name))
            )
        };
        return going.iter().map(replace).fold(error, Error::hint);
    }
    let grow = seen.grown().map(|command| {
        let command = in_namespace(&command);
        format!("add servers that copy the data first, and then replace the others: {command}")
    });
    let copies = going.iter().filter_map(|id| seen.copied(*id));
    let copies = copies.map(|command| format!("or take a copy: {command}"));
    grow.into_iter().chain(copies).fold(error, Error::hint)
}

/// Returns the command that fixes a server's startup failure.
fn fix(seen: &Observed, id: ServerId) -> Option<String> {
    let member = seen.members.get(&id)?;
    member.trouble(seen)?.fix
}

fn drifted(seen: &Observed) -> bool {
    let list = seen.committed();
    list.is_some_and(|list| !addresses::drifted(seen, list).is_empty())
}
