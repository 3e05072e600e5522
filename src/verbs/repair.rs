//! `repair`: fixes a lost quorum, diverged data, or member list addresses that no longer match the
//! Services. It has the flags and the default timeout. `backup::workflow::restore::in_place`
//! repairs the quorum, `diverged_data` compares the data, and `plan::members::addresses` plans
//! addresses.

mod diverged_data;
mod stale_ephemerals;

use std::time::Duration;

use clap::Args;

use crate::backup::workflow::restore::in_place::InPlaceRestore;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::duration::duration;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::backup::ReplaceDataFlags;
use crate::flags::dry_run::StepFlags;
use crate::flags::value_parsers;
use crate::plan::members::addresses;
use crate::rights::groups::HOLD_LEASE;
use crate::rights::groups::LIST_OBJECTS;
use crate::rights::groups::PROBE_SERVERS;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::WHY_FENCE;
use crate::rights::requirement::required;
use crate::rights::verb_spec;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::text::text;
use crate::verbs::repair::diverged_data::DataRepair;
use crate::workflow::change::Change;
use crate::workflow::change::Phases;
use crate::workflow::change::Preview;
use crate::workflow::credentials::required_secrets;

/// Examples and required permissions of `repair`.
pub(crate) const VERB: verb_spec::VerbSpec = verb_spec::VerbSpec {
    name: "repair",
    group: Group::Change,
    place: 5,
    examples: &[
        (
            "Fix the address of a Service that was recreated",
            "repair zk --addresses",
        ),
        (
            "Recover after two of three disks are permanently lost",
            "repair zk --quorum --lost 2,3",
        ),
        (
            "Save and compare the trees of servers that disagree",
            "repair zk --data",
        ),
    ],
    needs: needs![
        LIST_OBJECTS,
        PROBE_SERVERS,
        HOLD_LEASE,
        &[
            required(DISKS, "patch", WHY_FENCE),
            required(
                "secrets",
                "get",
                "the superuser's password, needed to reconfigure",
            )
        ],
        RECORD_CHANGE
    ],
    formats: STEP_FORMATS,
};

/// Fix a lost quorum or inconsistent data or addresses
///
/// With --addresses: a Service that was deleted and recreated has a new address. Servers learn it only when they restart, and then their member
/// lists differ. Each such address is updated by a reconfiguration, one at a time.
///
/// With --quorum: stops all servers, copies their data to this machine, and restarts the ensemble
/// from the newest copy. Writes that reached only the lost servers are lost, so you must type the
/// ensemble's name to confirm. Requires the permissions of create, restore, update and delete.
/// If the servers of a new ensemble refuse the disks of an earlier one, it takes their UUID.
///
/// With --data: saves each server's own tree as a backup, lists the znodes that differ, and prints
/// the commands that keep one of the trees. It changes no znode, and exits with 1 if they differ.
#[derive(Args, Debug)]
#[command(group(clap::ArgGroup::new("what").required(true).args(["addresses", "quorum", "data"])))]
pub(crate) struct RepairArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(crate) name: EnsembleName,
    /// Update member addresses that differ from those of their Services
    #[arg(long, conflicts_with = "confirm")]
    addresses: bool,
    /// Recover a lost quorum from the remaining disks
    #[arg(long)]
    quorum: bool,
    /// Save and compare the servers' trees, to choose the one to keep
    #[arg(long, conflicts_with_all = ["confirm", "lost", "output"])]
    data: bool,
    /// With --quorum, the servers whose disks are discarded without being read
    #[arg(
        long,
        value_name = "N,N",
        value_delimiter = ',',
        conflicts_with = "addresses"
    )]
    lost: Vec<ServerId>,
    #[command(flatten)]
    replacing: ReplaceDataFlags,
    #[command(flatten)]
    steps: StepFlags,
    /// Maximum time for the operation
    #[arg(long, default_value = "5m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

/// Repairs the quorum, the data or the addresses.
pub(crate) async fn run(context: &Context<'_>, args: RepairArgs) -> Result<Exit, Error> {
    if args.quorum {
        Box::pin(repair_quorum(context, args)).await
    } else if args.data {
        let repair = DataRepair {
            context,
            name: &args.name,
            needs: VERB.needs,
            folder: &args.replacing.save_to,
            dry_run: args.steps.dry_run,
            timeout: args.timeout,
        };
        Box::pin(repair.run()).await
    } else {
        Box::pin(repair_addresses(context, args)).await
    }
}

async fn repair_quorum(context: &Context<'_>, args: RepairArgs) -> Result<Exit, Error> {
    let goal = ChangeGoal {
        servers: args.lost.iter().copied().collect(),
        ..ChangeGoal::of(Operation::Quorum)
    };
    let report = StepReport::new(&args.steps);
    let restore = InPlaceRestore {
        report: &report,
        context,
        name: &args.name,
        flags: &args.replacing,
        timeout: args.timeout,
        backs_up: true,
    };
    let result = restore.repair(goal).await;
    report.print(context, &args.name, "repaired", result)
}

async fn repair_addresses(context: &Context<'_>, args: RepairArgs) -> Result<Exit, Error> {
    let first = require_managed(context, &args.name, "repair").await?;
    let announced = first.change.as_ref().map(|it| it.aim.verb);
    let next = match announced {
        Some(Operation::Repair) => addresses::next_again,
        _ => addresses::next,
    };
    let drive = Drive {
        output: &args.steps.output,
        ..Drive::new(context, &args.name, Attempt::members(), args.timeout, next)
    };
    let goal = (ChangeGoal::of(Operation::Repair), FenceScope::Disks);
    let change = Change::new(drive, goal, args.steps.dry_run, "repaired");
    if let Some(result) = change.run(&AddressRepair, &first).await? {
        change.print_result(&result).await?;
    }
    Ok(Exit::Success)
}

struct AddressRepair;

impl Phases for AddressRepair {
    async fn perform(
        &self,
        change: &Change<'_>,
        lease: &ChangeLease<'_>,
        preview: &Preview,
    ) -> Result<DriveResult, Error> {
        if let Some(ensemble) = preview.seen.ensemble() {
            certify_addresses(change.drive.context, ensemble).await?;
        }
        change.drive.run(lease).await
    }
}

/// Adds the new addresses to the certificate of the client ports. The member list matters more,
/// and the Role of `repair` may not write Secrets, so a failure is only a warning.
async fn certify_addresses(context: &Context<'_>, ensemble: &Ensemble) -> Result<(), Error> {
    match required_secrets::ensure_certificates(context, ensemble).await {
        Err(why) if !matches!(why.kind, Kind::Interrupted | Kind::Terminated) => {
            let (ui, name) = (context.ui, &ensemble.name);
            ui.warning(&text!(
                "the servers' certificate may lack the new addresses: {}",
                why
            ));
            ui.hint(&command!("kubectl zk tls rotate {}", name));
            Ok(())
        }
        result => result,
    }
}
