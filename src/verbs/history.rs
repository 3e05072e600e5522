//! `history`: lists the last commands that changed an ensemble. `engine::history` records them, and
//! `view::history` renders them.

use clap::Args;

use crate::cluster::observe::history::entries;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::plan_output::print_view;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::value_parsers;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::TABLE_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::view::history::ChangeHistory;

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "history",
    group: Group::Look,
    place: 3,
    examples: &[
        ("See who changed an ensemble, and when", "history zk"),
        ("Show every step of each change", "history zk -o yaml"),
    ],
    needs: &[
        required("configmaps", "list", "the history"),
        required(
            "pods",
            "list",
            "whether an ensemble without a history exists",
        ),
        DISCOVER_UNMANAGED,
    ],
    formats: TABLE_FORMATS,
};

/// List the last 100 commands that changed an ensemble: when, who, which steps, and how each ended
///
/// The history outlasts a restore, and a `delete` that keeps the disks. For changes to znodes, see
/// `znode history`.
#[derive(Args, Debug)]
#[command(about = "List the commands that changed an ensemble", long_about)]
pub(crate) struct HistoryArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// Output format: wide, json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
}

pub(crate) async fn run(context: &Context<'_>, args: HistoryArgs) -> Result<Exit, Error> {
    let (cluster, name) = (context.cluster, &args.name);
    let entries = entries(cluster, name).await?;
    if entries.is_empty() {
        if observe_pods(cluster, name).await?.is_none() {
            return Err(not_found_for_verb(context, name, VERB.needs).await);
        }
        if args.output.is_human_readable() {
            let text = format!("ensemble/{name} has no recorded changes");
            context.ui.status(&text);
            return Ok(Exit::Success);
        }
    }
    let view = ChangeHistory::new(name, &cluster.namespace, entries, cluster.api_time());
    print_view(context, &args.output, &view)?;
    Ok(Exit::Success)
}
