//! `top`: shows the current load of an ensemble by server, client or top-level znode.
//! It has the flags and the default interval. `meter` takes the samples, `interactive` handles the
//! keys, and `tools::view::top` builds the table.
//!
//! `--sort-by` takes a column's header in any case, with or without `/S`. Numbers descend, and
//! names and server ids ascend. Into a pipe, the command exits with 1 only if no server responds.

mod interactive;
mod meter;

use std::time::Duration;

use clap::Args;

use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::ensemble_lookup::servers_with_pods;
use crate::ensemble::EnsembleName;
use crate::ensemble::duration::duration;
use crate::ensemble::load_sample::Breakdown;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::poll::cancellation::interruptible;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::tools::view::top::default_sort_column;
use crate::tools::view::top::items;
use crate::ui::Format;
use crate::ui::live_table::LiveTable;
use crate::ui::render;
use crate::verbs::top::meter::LoadMeter;

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "top",
    group: Group::Look,
    place: 1,
    examples: &[
        ("Watch the load on each server", "top zk"),
        (
            "Find the pods that send the most requests",
            "top zk --by client",
        ),
        (
            "Measure the traffic of each top-level znode for ten seconds",
            "top zk --by path --interval 10s -o json",
        ),
    ],
    needs: &[
        required("pods", "list", "the servers; the names of the clients"),
        required(PORT_FORWARD, "get", WHY_PROBE),
        required(PORT_FORWARD, "create", WHY_PROBE),
        DISCOVER_UNMANAGED,
    ],
    formats: STEP_FORMATS,
};

/// Show the current load, by server, client pod or top-level znode
///
/// On a terminal, the view refreshes until you press q. Into a pipe or with -o, it prints the difference between
/// two samples once. It never resets the servers' counters.
#[derive(Args, Debug)]
#[command(about = "Show the current load", long_about)]
pub(crate) struct TopArgs {
    /// Name of the ensemble, or pod/NAME or statefulset/NAME of one of its servers [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// What the rows stand for
    #[arg(long, value_enum, default_value = "server", value_name = "KIND")]
    by: Breakdown,
    /// Time between two samples
    #[arg(long, default_value = "2s", value_name = "DURATION", value_parser = interval)]
    interval: Duration,
    /// Sort by this column, such as latency or watches [default: servers by id, and otherwise the busiest first]
    #[arg(long, value_name = "COLUMN")]
    sort_by: Option<String>,
    /// Do not print the table's headers
    #[arg(long)]
    no_headers: bool,
    /// Output format: table, json, yaml, name, jsonpath=…, custom-columns=…
    #[arg(short = 'o', long, value_name = "FORMAT")]
    output: Option<Format>,
}

fn interval(text: &str) -> Result<Duration, String> {
    Some(duration(text)?)
        .filter(|it| 1 <= it.as_secs())
        .ok_or_else(|| "the interval is at least 1s, to spare the servers".to_owned())
}

fn sort_column(args: &TopArgs) -> Result<usize, Error> {
    let Some(name) = &args.sort_by else {
        return Ok(default_sort_column(args.by));
    };
    let (columns, _) = items::columns(args.by);
    let is_named = |column: &&str| {
        [*column, column.trim_end_matches("/S")]
            .iter()
            .any(|it| it.eq_ignore_ascii_case(name))
    };
    columns.iter().position(is_named).ok_or_else(|| {
        Error::new(
            Kind::Usage,
            format!("--sort-by: there is no column {name:?}"),
        )
        .hint(format!(
            "the columns are: {}",
            columns.join(", ").to_lowercase()
        ))
    })
}

pub(crate) async fn run(context: &Context<'_>, args: TopArgs) -> Result<Exit, Error> {
    let (ui, column) = (context.ui, sort_column(&args)?);
    let Some(seen) = observe_pods(context.cluster, &args.name).await? else {
        return Err(not_found_for_verb(context, &args.name, VERB.needs).await);
    };
    servers_with_pods(&seen, &[])?;
    let mut meter = LoadMeter::new(context, seen, args.interval).await;
    if args.output.is_none() && !args.no_headers && LiveTable::is_possible(ui) {
        return interruptible(Box::pin(interactive::run(
            context, &mut meter, args.by, column,
        )))
        .await;
    }
    let mut view = interruptible(Box::pin(async {
        meter.next(args.by, column).await?;
        meter.next(args.by, column).await
    }))
    .await?;
    view.sort(column);
    for warning in &view.warnings {
        ui.warning(warning);
    }
    if !meter.has_sample() {
        return Err(Error::new(
            Kind::Cluster,
            format!("no server of ensemble {} reported its load", args.name),
        )
        .hint(command!("kubectl zk status {}", args.name)));
    }
    ui.data(&render(
        &view,
        &args.output.unwrap_or_default(),
        !args.no_headers,
        ui.table_style(),
    )?)?;
    Ok(Exit::Success)
}
