//! `status`: prints the health of one or all ensembles. It has the flags, the interval of `--watch`
//! and the default timeout of `--wait`. `health` assesses them, and `view::status` and
//! `view::status_list` render the output.

mod wait;

use std::time::Duration;

use clap::Args;
use jiff::Timestamp;

use crate::cluster::observe::access_review::missing_list_permissions;
use crate::cluster::observe::history;
use crate::cluster::observe::lists::CHUNK;
use crate::cluster::observe::lists::Scope;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::observation_for_reports::Depth;
use crate::engine::observation_for_reports::observe;
use crate::engine::observation_for_reports::observe_all;
use crate::engine::server_log::down_server_warnings;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::duration::duration;
use crate::ensemble::observed::Fact;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::fail_on::ExitCodeFlags;
use crate::flags::selector::selector;
use crate::flags::value_parsers;
use crate::flags::value_parsers::count;
use crate::health;
use crate::health::Health;
use crate::poll;
use crate::rights::requirement::HEALTH_NEEDS;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::ui::SortBy;
use crate::ui::format::wrap;
use crate::ui::render;
use crate::verbs::status::wait::Goal;
use crate::verbs::status::wait::wait;
use crate::view::history::recent_change;
use crate::view::status::EnsembleStatus;
use crate::view::status_list::EnsembleList;

/// Examples and required permissions of `status`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "status",
    group: Group::Look,
    place: 0,
    examples: &[
        ("Show each server of one ensemble", "status zk"),
        ("List ensembles in all namespaces", "status -A"),
        (
            "Print only the verdict, for a script",
            "status zk -o jsonpath='{.verdict}'",
        ),
        (
            "Wait until the ensemble has a quorum",
            "status zk --wait=quorum --timeout 60s",
        ),
    ],
    needs: HEALTH_NEEDS,
    formats: &[
        "table",
        "wide",
        "json",
        "yaml",
        "name",
        "jsonpath=",
        "jsonpath-file=",
        "custom-columns=",
        "custom-columns-file=",
    ],
};

const WATCH_INTERVAL: Duration = Duration::from_secs(2);

/// Show the health of ensembles: the verdict, the servers, the problems and how to fix them
///
/// Without NAME, prints a row for every ensemble in the namespace.
#[derive(Args, Debug)]
#[command(about = "Show the health of ensembles", long_about)]
pub(crate) struct StatusArgs {
    /// Name of the ensemble [default: all in the namespace]
    #[arg(value_parser = value_parsers::ensemble_or_member)]
    pub(crate) name: Option<EnsembleName>,
    /// List ensembles in all namespaces
    #[arg(short = 'A', long, conflicts_with = "name")]
    pub(crate) all_namespaces: bool,
    /// Only ensembles whose objects match this label selector
    #[arg(short = 'l', long, value_name = "LABELS", conflicts_with = "name", value_parser = selector)]
    pub(crate) selector: Option<String>,
    /// Sort by the field at this path, such as .ageSeconds [default: by namespace and name]
    #[arg(long, value_name = "PATH", conflicts_with = "name")]
    pub(crate) sort_by: Option<SortBy>,
    /// Number of objects to request from the API server at once; 0 for all
    #[arg(long, value_name = "N", default_value_t = CHUNK, conflicts_with = "name", value_parser = count)]
    pub(crate) chunk_size: u32,
    /// Output format: table, wide, json, yaml, name, jsonpath=…, jsonpath-file=…, custom-columns=…,
    /// custom-columns-file=…
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    pub(crate) output: Format,
    /// Do not print the table's headers
    #[arg(long)]
    pub(crate) no_headers: bool,
    /// Do not print the last log lines of servers that are not serving
    #[arg(long, requires = "name")]
    pub(crate) no_logs: bool,
    /// Refresh every two seconds until Ctrl-C
    #[arg(short = 'w', long)]
    pub(crate) watch: bool,
    #[command(flatten)]
    fails: ExitCodeFlags,
    /// Wait until the ensemble is healthy, has a quorum, or has all voters in sync
    #[arg(
        long,
        value_name = "GOAL",
        requires = "name",
        conflicts_with = "watch",
        num_args = 0..=1,
        require_equals = true,
        default_missing_value = "healthy"
    )]
    pub(crate) wait: Option<Goal>,
    /// Maximum time to wait
    #[arg(long, default_value = "5m", value_name = "DURATION", value_parser = duration, requires = "wait")]
    pub(crate) timeout: Duration,
}

/// Prints the status once, or repeatedly with `--watch`.
///
/// # Errors
/// The pods cannot be listed, the ensemble does not exist, or `--wait` times out.
pub(crate) async fn run(context: &Context<'_>, args: StatusArgs) -> Result<Exit, Error> {
    if let (Some(name), Some(goal)) = (&args.name, args.wait) {
        wait(context, name, goal, ProbeOptions::default(), args.timeout).await?;
    }
    if !args.watch {
        return show(context, &args).await;
    }
    let watch = async {
        // A failure of the first refresh is fatal. Later ones may be transient.
        show(context, &args).await?;
        loop {
            tokio::time::sleep(WATCH_INTERVAL).await;
            match context.ui.stdout_is_terminal() {
                true => context.ui.data("\x1b[H\x1b[2J")?,
                false if args.output.is_human_readable() => context.ui.data("\n")?,
                false => {}
            }
            match show(context, &args).await {
                Err(error) if error.kind == Kind::BrokenPipe => return Err(error),
                Err(error) => error.print(context.ui),
                Ok(_) => {}
            }
        }
    };
    tokio::select! {
        ended = poll::signal() => Ok(Error::from(ended).exit()),
        result = watch => result,
    }
}

async fn show(context: &Context<'_>, args: &StatusArgs) -> Result<Exit, Error> {
    let depth = depth(&args.output);
    let (text, judged) = match &args.name {
        Some(name) => render_one(context, args, name, depth).await?,
        None => render_all(context, args, depth).await?,
    };
    context.print_api_warnings();
    context.ui.data(&text)?;
    Ok(if judged.iter().any(|it| args.fails.fails_health(it)) {
        Exit::Unhealthy
    } else {
        Exit::Success
    })
}

async fn render_one(
    context: &Context<'_>,
    args: &StatusArgs,
    name: &EnsembleName,
    depth: Depth,
) -> Result<(String, Vec<Health>), Error> {
    let history = history::entries(context.cluster, name);
    let (seen, history) = futures::join!(observe(context, name, depth), history);
    let seen = seen?;
    warn_of_unread_schedule(context, &seen);
    let (mut view, health) = assess_status(context, &seen);
    view.last_change = recent_change(&history.unwrap_or_default(), context.cluster.api_time());
    let view = if args.no_logs || !args.output.is_human_readable() || !view.needs_log() {
        view
    } else {
        view.with_log(&down_server_warnings(context, &seen, &health.findings).await)
    };
    let text = render(
        &view,
        &args.output,
        !args.no_headers,
        context.ui.table_style(),
    )?;
    Ok((header_line(context, args, &seen) + &text, vec![health]))
}

/// Returns a header with the ensemble's location and the time, for terminals and `--watch`.
fn header_line(context: &Context<'_>, args: &StatusArgs, seen: &Observed) -> String {
    let looks = args.watch || context.ui.stdout_is_terminal();
    if !looks || args.no_headers || !args.output.is_human_readable() {
        return String::new();
    }
    let now = Timestamp::from_second(seen.now).unwrap_or_default();
    let now = now.strftime("%H:%M:%S UTC");
    let (name, namespace, cluster) = (&seen.name, &seen.namespace, &context.cluster.context);
    let head = format!("{name} · namespace {namespace} · context {cluster} · {now}");
    wrap::prose("", "  ", &head, context.ui.table_style().width)
}

async fn render_all(
    context: &Context<'_>,
    args: &StatusArgs,
    depth: Depth,
) -> Result<(String, Vec<Health>), Error> {
    let namespace = (!args.all_namespaces).then(|| context.cluster.namespace.clone());
    let scope = Scope {
        namespace,
        instance: None,
        selector: args.selector.clone().filter(|text| !text.is_empty()),
        chunk: args.chunk_size,
    };
    let seen = observe_all(context, &scope, depth).await?;
    warn_of_missing_permissions(context, args, &scope, &seen).await?;
    for seen in seen.iter().filter(|it| it.is_managed()) {
        warn_of_unread_schedule(context, seen);
    }
    let (views, judged): (Vec<_>, Vec<_>) = seen
        .into_iter()
        .map(|seen| assess_status(context, &seen))
        .unzip();
    if views.is_empty() && args.output.is_human_readable() {
        let place = if args.all_namespaces {
            String::new()
        } else {
            format!(" in {} namespace.", context.cluster.namespace)
        };
        context.ui.status(&format!("No resources found{place}"));
        return Ok((String::new(), judged));
    }
    let views = match &args.sort_by {
        Some(field) => field.sort(views)?,
        None => views,
    };
    let list = EnsembleList::new(views, args.all_namespaces);
    Ok((
        render(
            &list,
            &args.output,
            !args.no_headers,
            context.ui.table_style(),
        )?,
        judged,
    ))
}

/// Warns that missing permissions may hide ensembles or facts, which the table does not show.
async fn warn_of_missing_permissions(
    context: &Context<'_>,
    args: &StatusArgs,
    scope: &Scope,
    seen: &[Observed],
) -> Result<(), Error> {
    if !args.output.is_human_readable() {
        return Ok(());
    }
    let conventional: Vec<&Observed> = seen.iter().filter(|it| !it.is_third_party()).collect();
    let missing = match conventional.as_slice() {
        [] => missing_list_permissions(context.cluster, scope).await?,
        seen => seen
            .iter()
            .flat_map(|seen| seen.missing_rights.clone())
            .collect(),
    };
    if !missing.is_empty() {
        context.ui.warning(&missing_permissions_hint(missing));
    }
    Ok(())
}

/// Without this warning, failing backups would look healthy.
fn warn_of_unread_schedule(context: &Context<'_>, seen: &Observed) {
    if seen.has_backup_schedule() && seen.inspection.backups == Fact::Unknown {
        context.ui.warning(&format!(
            "it is not known whether scheduled backups are made: CronJob {} in namespace {} could \
             not be looked at (get cronjobs)",
            seen.name.backup_job(),
            seen.namespace
        ));
    }
}

fn assess_status(context: &Context<'_>, seen: &Observed) -> (EnsembleStatus, Health) {
    let health = health::assess(seen);
    (
        EnsembleStatus::new(seen, &health, &context.ui.wording()),
        health,
    )
}

/// A list queries `mntr` only for formats that show its data.
fn depth(format: &Format) -> Depth {
    match format {
        Format::Table | Format::Name => Depth::Status,
        _ => Depth::Metrics,
    }
}
