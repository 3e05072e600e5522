//! `scale`: changes the number of voters and observers by dynamic reconfiguration.
//! It has the flags and the default timeout. `plan::members::scale` plans the steps, and
//! `workflow::scale` runs them.

use std::time::Duration;

use clap::Args;

use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::file_warning::warn_if_declared;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::Size;
use crate::ensemble::duration::duration;
use crate::ensemble::intent::roles::MAX_OBSERVERS;
use crate::ensemble::intent::voter_count::InvalidSize;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::plan::members::scale::Goal;
use crate::plan::rolling::stop_and_start::is_start;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::workflow::permissions::SCALE_NEEDS;
use crate::workflow::scale;
use crate::workflow::scale::ScaleOptions;
use crate::workflow::scale::stop_and_start::StartOrStop;

/// Examples and required permissions of `scale`. Permissions are listed in request order.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "scale",
    group: Group::Change,
    place: 1,
    examples: &[
        (
            "Show the steps without running them",
            "scale zk --replicas 5 --dry-run",
        ),
        ("Scale to five voters", "scale zk --replicas 5"),
        (
            "Scale to three voters and two observers",
            "scale zk --replicas 3 --observers 2",
        ),
        (
            "Stop all servers, and keep their data",
            "scale zk --replicas 0",
        ),
    ],
    needs: needs![SCALE_NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

/// Change the number of voting servers, using dynamic reconfiguration: no acknowledged write is
/// lost, and client disruption is minimal
///
/// New servers copy the data before they vote. To scale down, the servers with the highest ids leave the ensemble and are then
/// stopped, once the others run without them. Their disks are kept unless --delete-data is given. If interrupted, run the same
/// command again to continue, or run it with the old number to go back.
///
/// --replicas 0 stops the ensemble and keeps its data. A scale to its size starts it again.
#[derive(Args, Debug)]
#[command(about = "Change the number of voting servers", long_about)]
pub(crate) struct ScaleArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(crate) name: EnsembleName,
    /// Number of voting servers, 1 to 9, preferably odd; 0 stops all servers
    #[arg(long, value_name = "N", required_unless_present = "observers", value_parser = replicas)]
    replicas: Option<Replicas>,
    /// Number of additional servers that serve clients but never vote [default: unchanged]
    #[arg(long, value_name = "K", value_parser = clap::value_parser!(u8).range(0..=i64::from(MAX_OBSERVERS)))]
    observers: Option<u8>,
    /// Precondition: the current number of voting servers must match this value
    #[arg(long, value_name = "N")]
    current_replicas: Option<Size>,
    /// Delete the disks of removed servers, including disks retained earlier; their data is lost
    /// permanently
    #[arg(long)]
    delete_data: bool,
    /// Only show the steps that would be taken: client (the default without a value) only reads,
    /// server validates new objects on the API server
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
    /// Take ownership of fields that other field managers own
    #[arg(long)]
    force_conflicts: bool,
    /// Output format: json, yaml, jsonpath=…, custom-columns=… for the steps, or name. Prints the
    /// status by default
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
    /// Maximum time for the operation
    #[arg(long, default_value = "10m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

/// The value of `--replicas`, which is `None` for 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Replicas(Option<Size>);

fn replicas(text: &str) -> Result<Replicas, InvalidSize> {
    let size = (text != "0").then(|| text.parse());
    size.transpose().map(Replicas)
}

/// Scales the ensemble. Prompts for confirmation before removing servers or disks.
pub(crate) async fn run(context: &Context<'_>, args: ScaleArgs) -> Result<Exit, Error> {
    let stops = args.replicas == Some(Replicas(None));
    if stops && (args.delete_data || args.observers.is_some() || args.current_replicas.is_some()) {
        let text = "--replicas 0 stops all servers and keeps their disks, so it takes none of --observers, --current-replicas and --delete-data";
        return Err(Error::new(Kind::Usage, text).hint("leave that flag out"));
    }
    let first = require_managed(context, &args.name, "scale").await?;
    let goal = goal(&args, &first);
    let has_size = args.current_replicas.is_none_or(|it| it == goal.voters);
    if stops || has_size && is_start(goal, &first) {
        let change = StartOrStop {
            context,
            size: (!stops).then_some(goal.voters),
            dry_run: args.dry_run,
            output: &args.output,
            timeout: args.timeout,
        };
        Box::pin(change.run(&first)).await?;
        return Ok(Exit::Success);
    }
    if let Some(advice) = goal.voters.even_size_warning() {
        context.ui.warning(&advice);
    }
    if first
        .ensemble()
        .is_some_and(|it| it.roles() != goal.roles())
    {
        warn_if_declared(context, &first);
    }
    let options = ScaleOptions {
        force: false,
        name: args.name,
        goal,
        current_replicas: args.current_replicas,
        dry_run: args.dry_run,
        force_conflicts: args.force_conflicts,
        output: args.output,
        timeout: args.timeout,
    };
    Box::pin(scale::run(context, &options, &first)).await?;
    Ok(Exit::Success)
}

/// Sizes that are not given stay as they are.
fn goal(args: &ScaleArgs, seen: &Observed) -> Goal {
    let current = seen.ensemble();
    let voters = current.map(|it| it.replicas).unwrap_or_default();
    let observers = current.map_or(0, |it| it.observers);
    Goal {
        voters: args.replicas.and_then(|it| it.0).unwrap_or(voters),
        observers: args.observers.unwrap_or(observers),
        delete_data: args.delete_data,
    }
}
