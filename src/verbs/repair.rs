//! `repair`: fixes a lost quorum, or member list addresses that no longer match the Services.

use std::time::Duration;

use clap::Args;

use crate::cluster::change::announce::Relied;
use crate::cluster::change::making::ApplyOptions;
use crate::engine::Context;
use crate::engine::drive::Drive;
use crate::engine::drive::Driven;
use crate::engine::drive::is_idle;
use crate::engine::outcome::done;
use crate::engine::outcome::planned;
use crate::engine::outcome::whole;
use crate::engine::refused::Attempt;
use crate::engine::target::ours;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Verb;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::backup::Replacing;
use crate::flags::common::DryRun;
use crate::flags::parse;
use crate::flags::parse::duration;
use crate::plan::members::addresses;
use crate::rights::need::ANNOUNCED;
use crate::rights::need::ANNOUNCES;
use crate::rights::need::ASKS;
use crate::rights::need::BUDGETS;
use crate::rights::need::DISKS;
use crate::rights::need::FORWARD;
use crate::rights::need::RELIES;
use crate::rights::need::SETS;
use crate::rights::need::fails;
use crate::rights::verb;
use crate::rights::verb::Group;
use crate::rights::verb::STEPS;
use crate::ui::Format;

/// Examples and required permissions of `repair`.
pub const VERB: verb::Verb = verb::Verb {
    name: "repair",
    group: Group::Change,
    place: 5,
    examples: &[
        (
            "Fix the address of a Service that was recreated",
            "repair zk --addresses",
        ),
        (
            "Continue with what is left, after two of three disks are lost for good",
            "repair zk --quorum --lost 2,3",
        ),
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
        fails(DISKS, "patch", RELIES),
        fails(
            "secrets",
            "get",
            "the superuser's password, needed to reconfigure",
        ),
    ],
    formats: STEPS,
};

/// Fix a lost quorum or the addresses in the member list
///
/// With --addresses: a Service that was deleted and recreated has a new address. Servers learn it only when they restart, and then their member
/// lists differ. Each such address is updated by a reconfiguration, one at a time.
///
/// With --quorum: stops all servers, copies their data to this machine, and starts the ensemble again with the newest. Writes
/// that reached only the lost servers are lost, so you must type the ensemble's name. Needs the rights of create, restore, update
/// and delete.
#[derive(Args, Debug)]
#[command(group(clap::ArgGroup::new("what").required(true).args(["addresses", "quorum"])))]
pub struct RepairArgs {
    /// The ensemble
    #[arg(value_parser = parse::ensemble)]
    pub name: EnsembleName,
    /// Update addresses that differ from the Services'
    #[arg(long, conflicts_with = "confirm")]
    addresses: bool,
    /// Start an ensemble without a quorum again, from the disks that are left
    #[arg(long, conflicts_with_all = ["dry_run", "output"])]
    pub(crate) quorum: bool,
    /// With --quorum, the servers whose disks are given up unread
    #[arg(
        long,
        value_name = "N,N",
        value_delimiter = ',',
        conflicts_with = "addresses"
    )]
    lost: Vec<ServerId>,
    #[command(flatten)]
    pub(crate) replacing: Replacing,
    /// Only show the steps that would be taken, and change nothing; not with --quorum
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
    /// Output format: the status if not given; json, yaml, jsonpath=…, custom-columns=… for the steps, or name
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
    /// How long it may take
    #[arg(long, default_value = "5m", value_name = "DURATION", value_parser = duration)]
    pub(crate) timeout: Duration,
}

impl RepairArgs {
    /// Returns the change that `--quorum` announces.
    pub(crate) fn giving_up(&self) -> Aim {
        Aim {
            servers: self.lost.iter().copied().collect(),
            ..Aim::of(Verb::Quorum)
        }
    }
}

/// Runs `repair --addresses`.
pub async fn run(context: &Context<'_>, args: RepairArgs) -> Result<Exit, Error> {
    let first = ours(context, &args.name, "repair").await?;
    let announced = first.change.as_ref().map(|it| it.aim.verb);
    let next = match announced {
        Some(Verb::Repair) => addresses::next_again,
        _ => addresses::next,
    };
    let drive = Drive {
        context,
        name: &args.name,
        attempt: Attempt::members(),
        next,
        desired: &Ensemble::clone,
        making: ApplyOptions::default(),
        timeout: args.timeout,
        output: &args.output,
    };
    let aim = Aim::of(Verb::Repair);
    let (seen, plan) = drive.preview(&aim, &first).await?;
    if args.dry_run != DryRun::None {
        let steps = whole(context, &seen, plan)?;
        let what = ("repaired", args.dry_run);
        planned(context, &args.output, &seen, steps, what)?;
        return Ok(Exit::Success);
    }
    if is_idle(&seen, &plan) {
        done(context, &args.output, &Driven::nothing(seen), "repaired")?;
        return Ok(Exit::Success);
    }
    let taken = drive.take(&aim, Relied::Disks).await?;
    let work = async {
        let mut driven = drive.run(&taken).await?;
        taken.end(&mut driven.seen).await?;
        done(context, &args.output, &driven, "repaired")?;
        Ok(Exit::Success)
    };
    taken.leaving_on_error(Box::pin(work)).await
}
