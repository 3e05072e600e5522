//! `logs`: prints the servers' logs, merged by time and filtered by level and pattern. It has the
//! delay by which `--follow` holds a line back to keep that order. `server_stream` reads each log,
//! and `merge` orders the lines.
//!
//! A crashed server that has not restarted needs no `--previous`. A stack trace stays with its
//! message.

mod merge;
mod server_stream;

use std::cell::RefCell;
use std::time::Duration;

use clap::Args;
use futures::StreamExt as _;
use futures::future::join_all;
use regex::Regex;

use crate::cluster::Fault;
use crate::cluster::observe::logs::LogOptions;
use crate::cluster::observe::logs::Since;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::ensemble_lookup::servers_with_pods;
use crate::engine::server_log::Level;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::duration::duration;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::value_parsers;
use crate::flags::value_parsers::count;
use crate::poll;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::ui::format::serialize;
use crate::verbs::logs::merge::LogMerger;
use crate::verbs::logs::server_stream::Line;
use crate::verbs::logs::server_stream::ServerLog;
use crate::view::log_json_and_excerpts::LogLine;

/// With `--follow`, how long a line is held back in case another server has an older one.
const MERGE_WINDOW: Duration = Duration::from_millis(200);

/// Examples and required permissions of `logs`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "logs",
    group: Group::Look,
    place: 1,
    examples: &[
        (
            "Print the last ten minutes of all servers' logs",
            "logs zk --since 10m",
        ),
        (
            "Stream warnings and errors",
            "logs zk -f --tail 20 --level warn",
        ),
        (
            "Find out why server 2 restarted",
            "logs zk --id 2 --previous --tail 50",
        ),
    ],
    needs: &[
        required("pods", "list", "the servers"),
        required("pods/log", "get", "their logs"),
        DISCOVER_UNMANAGED,
    ],
    formats: &["json"],
};

/// Print the logs of all servers, merged by time
///
/// Each line is prefixed with its server. With --follow, streaming resumes after a server restarts.
#[derive(Args, Debug)]
#[command(about = "Print the logs of all servers", long_about)]
pub(crate) struct LogsArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// Only the server with this id (can be repeated)
    #[arg(long = "id", value_name = "N", value_delimiter = ',')]
    ids: Vec<ServerId>,
    /// Keep printing new lines until Ctrl-C
    #[arg(short = 'f', long)]
    follow: bool,
    /// Only lines newer than this, such as 10m
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    since: Option<Duration>,
    /// Number of recent lines to print per server [default: all]
    #[arg(long, value_name = "LINES", value_parser = count)]
    tail: Option<u32>,
    /// Only lines that match this regular expression
    #[arg(long, value_name = "REGEX")]
    grep: Option<Regex>,
    /// Only lines of this level or a more severe one
    #[arg(long, value_name = "LEVEL")]
    level: Option<Level>,
    /// Print the logs of the previous containers
    #[arg(short = 'p', long, conflicts_with = "follow")]
    previous: bool,
    /// Output format: json, with one object per line
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
}

/// Prints the merged logs.
///
/// # Errors
/// The ensemble or server does not exist. If a log cannot be read, the others are still printed.
pub(crate) async fn run(context: &Context<'_>, args: LogsArgs) -> Result<Exit, Error> {
    if !matches!(args.output, Format::Table | Format::Json) {
        return Err(args.output.unsupported_error("json").into());
    }
    let Some(seen) = observe_pods(context.cluster, &args.name).await? else {
        return Err(not_found_for_verb(context, &args.name, VERB.needs).await);
    };
    let ids = servers_with_pods(&seen, &args.ids)?;
    let faults = RefCell::new(Vec::new());
    let source =
        |id: &ServerId| ServerLog::new(context, &seen, *id, log_options(&args)).open_eagerly();
    let sources = join_all(ids.iter().map(source)).await;
    let logs = sources
        .into_iter()
        .map(|it| it.lines(&faults).boxed_local());
    let mut merged = LogMerger::new(logs, args.follow.then_some(MERGE_WINDOW));
    let print = async {
        while let Some(line) = merged.next().await {
            if matches_filters(&args, &line) {
                show(context, &args, &line, 1 < ids.len())?;
            }
        }
        Ok::<_, Error>(())
    };
    tokio::select! {
        ended = poll::signal() => return Ok(Error::from(ended).exit()),
        printed = print => printed?,
    }
    drop(merged);
    if args.follow {
        return Ok(Exit::Failure);
    }
    report_failures(context, &args, faults.into_inner(), ids.len())
}

fn log_options(args: &LogsArgs) -> LogOptions {
    LogOptions {
        follow: args.follow,
        previous: args.previous,
        tail: args.tail.map(i64::from),
        since: args.since.map(Since::Ago),
    }
}

/// Lines without a level pass any level filter.
fn matches_filters(args: &LogsArgs, line: &Line) -> bool {
    let severe = |level| line.level.is_none_or(|own| own <= level);
    args.level.is_none_or(severe) && args.grep.as_ref().is_none_or(|it| it.is_match(&line.text))
}

fn show(context: &Context<'_>, args: &LogsArgs, line: &Line, of_many: bool) -> Result<(), Error> {
    let Line { server, text, .. } = line;
    if matches!(args.output, Format::Json) {
        let level = line.level.map(Level::as_str);
        let view = LogLine::new(*server, line.time.to_string(), level, text);
        context.ui.data(&serialize::json_line(&view)?)?;
        return Ok(());
    }
    let whose = if of_many {
        format!("server {server} | ")
    } else {
        String::new()
    };
    context
        .ui
        .prefixed_line(usize::from(server.get()), &whose, text)?;
    Ok(())
}

/// Prints the read failures, except for the last, which is returned as the command's error. It is
/// not an error if only some servers have a previous container.
fn report_failures(
    context: &Context<'_>,
    args: &LogsArgs,
    mut faults: Vec<(ServerId, Fault)>,
    servers: usize,
) -> Result<Exit, Error> {
    let has_none =
        |(_, fault): &(ServerId, Fault)| matches!(fault, Fault::Server { code: 400, .. });
    if args.previous && faults.len() < servers && faults.iter().all(has_none) {
        return Ok(Exit::Success);
    }
    let Some((_, last)) = faults.pop() else {
        return Ok(Exit::Success);
    };
    for (_, fault) in faults {
        let error = Error::from(fault);
        error.print(context.ui);
    }
    Err(last.into())
}
