//! `restart`: restarts the servers one at a time, the leader last.

use std::collections::BTreeSet;

use clap::Args;

use crate::cluster::change::announce::Relied;
use crate::cluster::change::making::ApplyOptions;
use crate::engine::Context;
use crate::engine::drive::Drive;
use crate::engine::outcome::done;
use crate::engine::refused::Attempt;
use crate::engine::refused::RUN_AGAIN;
use crate::engine::rolling::Rolling;
use crate::engine::rolling::warn_of_others;
use crate::engine::rolling::warn_of_outage;
use crate::engine::target::ours;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Verb;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::parse;
use crate::plan::rolling::restart;
use crate::plan::rolling::restart::Whom;
use crate::plan::run::Run;
use crate::rights::need::ANNOUNCED;
use crate::rights::need::ANNOUNCES;
use crate::rights::need::ASKS;
use crate::rights::need::BUDGETS;
use crate::rights::need::DISKS;
use crate::rights::need::ENDPOINTS;
use crate::rights::need::FORWARD;
use crate::rights::need::RELIES;
use crate::rights::need::SETS;
use crate::rights::need::fails;
use crate::rights::need::less;
use crate::rights::verb;
use crate::rights::verb::Group;
use crate::rights::verb::STEPS;

/// Examples and required permissions of `restart`.
pub const VERB: verb::Verb = verb::Verb {
    name: "restart",
    group: Group::Change,
    place: 3,
    examples: &[
        ("The steps, without doing them", "restart zk --dry-run"),
        ("All servers, the leader last", "restart zk"),
        ("One server", "restart zk --id 2"),
    ],
    needs: &[
        fails("pods", "list", "the servers"),
        fails("configmaps", "list", "intent and seal"),
        fails(SETS, "list", "the existing servers"),
        fails(DISKS, "list", "the disks"),
        fails("services", "list", "the servers' addresses"),
        fails(BUDGETS, "list", "whether everything is there"),
        fails(FORWARD, "get", ASKS),
        fails(FORWARD, "create", ASKS),
        fails("configmaps", "get", ANNOUNCED),
        fails("configmaps", "patch", ANNOUNCES),
        fails("configmaps", "create", "the seal, if it is missing"),
        fails(
            "secrets",
            "get",
            "the identity of the disks, if the seal is missing",
        ),
        fails(DISKS, "patch", RELIES),
        fails(SETS, "patch", "marks the pod templates for a restart"),
        fails(
            "pods/eviction",
            "create",
            "to restart a server that is serving",
        ),
        fails("pods", "delete", "to restart a server that is not serving"),
        less("events", "list", "why a server does not come up"),
        ENDPOINTS,
    ],
    formats: STEPS,
};

/// Restart the servers one at a time, the leader last: no acknowledged write is lost, and clients hardly notice
///
/// Servers that are down are restarted first. A serving one is restarted only while all others are in sync. Stops at the first
/// server that does not come back; the others keep serving. If interrupted, run the same command again to continue.
#[derive(Args, Debug)]
pub struct RestartArgs {
    /// The ensemble
    #[arg(value_parser = parse::ensemble)]
    pub name: EnsembleName,
    /// Only this server (can be repeated); all if not given
    #[arg(long, value_name = "ID")]
    id: Vec<ServerId>,
    #[command(flatten)]
    how: Rolling,
}

/// Performs the rolling restart. Stops at the first server that does not come back.
pub async fn run(context: &Context<'_>, args: RestartArgs) -> Result<Exit, Error> {
    let first = ours(context, &args.name, "restart").await?;
    let ids: BTreeSet<ServerId> = args.id.iter().copied().collect();
    let aim = Aim {
        servers: ids.clone(),
        ..Aim::of(Verb::Restart)
    };
    let whom = if ids.is_empty() {
        Whom::All
    } else {
        Whom::These(ids)
    };
    let drive = Drive {
        context,
        name: &args.name,
        attempt: Attempt {
            what: "restart",
            stuck: "once the cause is fixed, run the same command again".to_owned(),
            again: RUN_AGAIN.to_owned(),
        },
        next: |seen: &Observed, run: &Run| restart::next(&whom, seen, run),
        desired: &Ensemble::clone,
        making: ApplyOptions::default(),
        timeout: args.how.timeout,
        output: &args.how.output,
    };
    let (seen, plan) = drive.preview(&aim, &first).await?;
    let restarted = whom.ids(&first);
    warn_of_others(context, &first, |finding| {
        finding.servers.iter().any(|id| restarted.contains(id))
    });
    if args.how.is_dry_run() {
        return args.how.planned(context, &seen, plan, "restarted");
    }
    warn_of_outage(context, &first, &plan.steps);
    let taken = drive.take(&aim, Relied::Servers).await?;
    let work = async {
        let mut driven = drive.run(&taken).await?;
        taken.end(&mut driven.seen).await?;
        done(context, &args.how.output, &driven, "restarted")?;
        Ok(Exit::Success)
    };
    taken.leaving_on_error(Box::pin(work)).await
}
