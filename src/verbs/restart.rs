//! `restart`: restarts the servers one at a time, the leader last.
//! `plan::rolling::restart` plans the rolling restart, and `workflow::change` runs it.

use std::collections::BTreeSet;

use clap::Args;

use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::refusal_hints::Attempt;
use crate::engine::rolling_flags::RollingFlags;
use crate::engine::rolling_flags::warn_of_drift;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::value_parsers;
use crate::plan::guard::restarts;
use crate::plan::rolling::restart;
use crate::plan::rolling::restart::Targets;
use crate::rights::groups::AWAIT_RESTART;
use crate::rights::groups::HOLD_LEASE;
use crate::rights::groups::LIST_OBJECTS;
use crate::rights::groups::PROBE_SERVERS;
use crate::rights::groups::READ_POLICIES;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::RESTART_PODS;
use crate::rights::groups::needs;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_FENCE;
use crate::rights::requirement::required;
use crate::rights::verb_spec;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::workflow::change::Change;
use crate::workflow::change::Phases;
use crate::workflow::change::Preview;
use crate::workflow::credentials::required_secrets;

/// Examples and required permissions of `restart`.
pub(crate) const VERB: verb_spec::VerbSpec = verb_spec::VerbSpec {
    name: "restart",
    group: Group::Change,
    place: 3,
    examples: &[
        (
            "Show the steps without running them",
            "restart zk --dry-run",
        ),
        ("Restart all servers, the leader last", "restart zk"),
        ("Restart one server", "restart zk --id 2"),
    ],
    needs: needs![
        LIST_OBJECTS,
        PROBE_SERVERS,
        HOLD_LEASE,
        &[
            required("configmaps", "create", "the seal, if it is missing"),
            required(
                "secrets",
                "get",
                "the identity of the disks, if the seal is missing",
            ),
            required(DISKS, "patch", WHY_FENCE),
            required(
                STATEFUL_SETS,
                "patch",
                "marks the pod templates for a restart",
            )
        ],
        RESTART_PODS,
        AWAIT_RESTART,
        &[READ_POLICIES],
        RECORD_CHANGE
    ],
    formats: STEP_FORMATS,
};

/// Restart the servers one at a time, the leader last: no acknowledged write is lost, and client
/// disruption is minimal
///
/// Servers that are down are restarted first. A serving one is restarted only while all others are in sync. Stops at the first
/// server that does not come back; the others keep serving. If interrupted, run the same command again to continue.
#[derive(Args, Debug)]
#[command(about = "Restart the servers one at a time", long_about)]
pub(crate) struct RestartArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(crate) name: EnsembleName,
    /// Server to restart (can be repeated) [default: all]
    #[arg(long, value_name = "ID")]
    id: Vec<ServerId>,
    #[command(flatten)]
    how: RollingFlags,
}

/// Performs the rolling restart. Stops at the first server that does not come back.
pub(crate) async fn run(context: &Context<'_>, args: RestartArgs) -> Result<Exit, Error> {
    let first = require_managed(context, &args.name, "restart").await?;
    required_secrets::require_restartable(context, &first).await?;
    let ids: BTreeSet<ServerId> = args.id.iter().copied().collect();
    let goal = ChangeGoal {
        servers: ids.clone(),
        ..ChangeGoal::of(Operation::Restart)
    };
    let targets = if ids.is_empty() {
        Targets::All
    } else {
        Targets::These(ids)
    };
    let (how, attempt) = (&args.how, Attempt::rolling("restart"));
    let drive = Drive {
        output: &how.output,
        ..Drive::new(context, &args.name, attempt, how.timeout, |seen, run| {
            restart::next(&targets, seen, run)
        })
    };
    let change = Change::new(drive, (goal, FenceScope::Servers), how.dry_run, "restarted");
    let restart = Restart(targets.ids(&first));
    if let Some(result) = change.run(&restart, &first).await? {
        change.print_result(&result).await?;
    }
    Ok(Exit::Success)
}

/// The servers to restart.
struct Restart(BTreeSet<ServerId>);

impl Phases for Restart {
    /// The warning comes first, because an edit may be the reason for a refusal.
    async fn check_servers(&self, change: &Change<'_>, preview: &Preview) -> Result<(), Error> {
        warn_of_drift(change.drive.context, &preview.seen, |finding| {
            finding.servers.iter().any(|id| self.0.contains(id))
        });
        change.check_servers(preview, &restarts(&self.0)).await
    }
}
