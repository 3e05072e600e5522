//! `znode history`: lists the logged changes in a subtree, and prints the command that undoes an
//! incident. It limits the rows to fit the screen. `archive::server_logs` reads the transaction
//! logs, and `znode::zookeeper::incidents` finds the incidents.

use crate::archive::server_logs::ServerLogs;
use crate::archive::server_logs::Start;
use crate::archive::server_logs::copy_hints;
use crate::archive::server_logs::past_moment;
use crate::archive::server_logs::unavailable;
use crate::archive::timeline::Sequence;
use crate::archive::timeline::Timeline;
use crate::archive::timeline::TimelineError;
use crate::cluster::observe::minimal_pod_observation;
use crate::engine::Context;
use crate::engine::member_lookup;
use crate::engine::plan_output::print_view;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::moment::LogPosition;
use crate::ensemble::moment::Moment;
use crate::ensemble::moment::TransactionRange;
use crate::ensemble::observed::Intent;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Exit;
use crate::ui::Format;
use crate::ui::format::json_stream;
use crate::verbs::znode::args::HistoryArgs;
use crate::znode::view::history::HistoryView;
use crate::znode::view::history::Items;
use crate::znode::workflow::owners;
use crate::znode::zookeeper::change_history::ChangeCollector;
use crate::znode::zookeeper::change_history::ChangeKind;
use crate::znode::zookeeper::change_history::Changes;
use crate::znode::zookeeper::incidents;
use crate::znode::zookeeper::incidents::Incident;
use crate::znode::zookeeper::incidents::SCRIPT_PAUSE;
use jiff::Timestamp;
use std::collections::BTreeSet;

/// The lines of a screen that are left for the header, the notes and the hints.
const RESERVED_LINES: usize = 9;

/// The usual width of a row or a hint. A narrower terminal wraps them.
const LINE_WIDTH: usize = 120;

const MIN_ROWS: usize = 5;

/// The changes that are asked for.
#[derive(Clone, Copy)]
enum Period {
    All,
    Since(Moment),
    Last(usize),
}

/// What the logs of one server show.
struct ServerHistory {
    id: ServerId,
    sequence: Sequence,
    /// The earliest moment in these logs that `backup --before` accepts.
    earliest: LogPosition,
    changes: Changes,
    /// The changes that end before this transaction are not listed.
    listed_since: i64,
    /// Nor is an undo of those offered that end before this one.
    offered_since: i64,
    /// Whether the server has earlier changes than the listed ones.
    has_more: bool,
    has_older_logs: bool,
    /// Whether no other server could add anything.
    is_complete: bool,
}

pub(super) async fn run(context: &Context<'_>, mut args: HistoryArgs) -> Result<Exit, Error> {
    member_lookup::resolve(context, &mut args.name).await?;
    let (seen, servers) = ServerLogs::find(context, &args.name).await?;
    let (ui, is_table) = (context.ui, args.output.is_human_readable());
    let period = match (args.since, ui.screen_height().filter(|_| is_table)) {
        (Some(since), _) => {
            Period::Since(past_moment(context, since, Timestamp::now(), "--since")?)
        }
        (None, Some(height)) => {
            let rows =
                (height / LINE_WIDTH.div_ceil(ui.width().max(1))).saturating_sub(RESERVED_LINES);
            Period::Last(rows.max(MIN_ROWS))
        }
        (None, None) => Period::All,
    };
    let Some(history) = longest_history(context, &servers, &args.path, period).await? else {
        return Err(unavailable(&seen, "no server has usable logs"));
    };
    let (changes, since) = (&history.changes, history.listed_since);
    let in_period = || changes.iter().filter(|it| since <= it.end.zxid);
    // One transaction can have more changes than a screen has lines.
    let skipped = match period {
        Period::Last(count) => in_period().count().saturating_sub(count),
        Period::All | Period::Since(_) => 0,
    };
    let listed = || in_period().skip(skipped);
    // Unlike `collect`, this holds no session twice.
    let mut sessions = BTreeSet::new();
    sessions.extend(listed().map(|it| it.session.cast_unsigned()));
    let clients = &owners::look_up(context, &seen, sessions).await;
    let items = Items {
        changes,
        since,
        skipped,
        clients,
    };
    let view = HistoryView::new(
        history.id,
        [history.sequence.first, history.earliest],
        items,
    );
    match &args.output {
        Format::Json => json_stream::json(ui, &view)?,
        _ if is_table => ui.lines(view.lines(ui.headers()))?,
        format => print_view(context, format, &view)?,
    }
    if listed().next().is_none() {
        let when = if args.since.is_some() {
            " in that period"
        } else {
            ""
        };
        ui.status(&format!(
            "no change at or below {} is logged{when}",
            args.path
        ));
    }
    print_extent(context, &args, &seen, &history);
    if is_table {
        let others = if matches!(period, Period::Last(_)) {
            3
        } else {
            20
        };
        print_incidents(context, &args, &history, others);
        let intent = minimal_pod_observation::intent(context.cluster, &args.name).await;
        if !matches!(intent, Ok((Intent::Known(it), _)) if it.purges_by_age()) {
            ui.status("restart no server before an undo, because its start may purge these logs");
        }
    }
    Ok(Exit::Success)
}

/// Says how far the logs reach back, or how to see more of them.
fn print_extent(
    context: &Context<'_>,
    args: &HistoryArgs,
    seen: &Observed,
    history: &ServerHistory,
) {
    let (ui, id, since, earliest) = (
        context.ui,
        history.id,
        history.sequence.first,
        history.earliest,
    );
    if history.has_older_logs {
        ui.status(&format!(
            "the logs of server {id} were read only back to {since}"
        ));
    }
    if history.has_more {
        let more = command!(
            "kubectl zk znode history {} {} --since 24h",
            args.name,
            args.path
        );
        if args.since.is_none() {
            ui.hint(&more.purpose("these are the latest changes; to see a day of them"));
        }
        return;
    }
    ui.status(&format!("the logs of server {id} reach back to {since}"));
    if since.zxid < earliest.zxid {
        ui.status(&format!(
            "its snapshots allow a recovery from {earliest} on"
        ));
    }
    if let Some(last) = history.sequence.before_gap {
        ui.warning(&format!(
            "its older logs are not listed, because they have a gap after {last}"
        ));
        for hint in copy_hints(seen, [id]) {
            ui.hint(&hint);
        }
    }
}

/// Reads further servers only if a gap or a damaged snapshot has shortened the history.
async fn longest_history(
    context: &Context<'_>,
    servers: &[ServerLogs],
    path: &ZnodePath,
    period: Period,
) -> Result<Option<ServerHistory>, Error> {
    let start = if matches!(period, Period::All) {
        Start::AllLogs
    } else {
        Start::NewestLog
    };
    let mut longest: Option<ServerHistory> = None;
    for server in servers {
        let read = server.read(context, start, |timeline| {
            read_history(timeline, server, path, period)
        });
        match read.await? {
            Some(history) if history.is_complete => return Ok(Some(history)),
            read => longest = longest.into_iter().chain(read).min_by_key(|it| it.earliest),
        }
    }
    Ok(longest)
}

/// Asks for older logs until they have the period, the start of each deletion in it, and a snapshot from
/// before the incident to undo.
fn read_history(
    timeline: &Timeline<'_>,
    server: &ServerLogs,
    path: &ZnodePath,
    period: Period,
) -> Result<ServerHistory, TimelineError> {
    if let Period::Since(moment) = period {
        timeline.reach(moment)?;
    }
    let sequence = timeline.sequence(None)?;
    let (snapshot, earliest) = timeline.earliest(&sequence)?;
    let mut collector = ChangeCollector::new(path);
    timeline.visit(&sequence, |it| collector.add(it))?;
    let changes = collector.finish();
    let first = sequence.first;
    let listed_since = match period {
        Period::All => None,
        Period::Since(moment) if moment.is_reached_by(first.zxid, first.time) => None,
        Period::Since(moment) => {
            let ends = changes.iter().map(|it| it.end);
            let ends = ends.filter(|it| moment.is_reached_by(it.zxid, it.time));
            Some(ends.min().map_or(i64::MAX, |it| it.zxid))
        }
        Period::Last(count) => changes.iter().nth_back(count).map(|it| it.start.zxid),
    };
    let offered_since = listed_since
        .filter(|_| matches!(period, Period::Since(_)))
        .unwrap_or(0);
    let is_covered = listed_since.is_some_and(|since| {
        let mut deletions = changes.iter().filter(|it| {
            since <= it.end.zxid && it.kind == ChangeKind::Deleted && it.is_restorable()
        });
        let is_whole = |it: &Incident<'_>| {
            earliest.zxid <= it.start.zxid
                && SCRIPT_PAUSE < it.start.time.saturating_sub(first.time)
                && !it
                    .sessions()
                    .any(|session| changes.may_have_begun_before(session, it.start, first))
        };
        !deletions.any(|it| changes.may_have_begun_before(it.session, it.start, first))
            && incidents::find(&changes, offered_since)
                .first()
                .is_none_or(is_whole)
    });
    if !is_covered && timeline.has_older_logs(&sequence) {
        return Err(TimelineError::NeedsOlderLogs);
    }
    Ok(ServerHistory {
        id: server.id,
        sequence,
        earliest,
        changes,
        listed_since: listed_since.unwrap_or(0),
        offered_since,
        has_more: listed_since.is_some(),
        has_older_logs: timeline.has_older_logs(&sequence),
        is_complete: is_covered || snapshot <= server.oldest_snapshot,
    })
}

/// Offers the undo of the likeliest mistake, and names up to `others` further incidents.
fn print_incidents(
    context: &Context<'_>,
    args: &HistoryArgs,
    history: &ServerHistory,
    others: usize,
) {
    let (ui, name) = (context.ui, &args.name);
    let incidents = incidents::find(&history.changes, history.offered_since);
    let restore = || command!("kubectl zk restore {}", name);
    let Some((likeliest, rest)) = incidents.split_first() else {
        let older = restore()
            .flag("--from", ["FILE"])
            .flag("--path", [&args.path]);
        if !history.has_more {
            ui.hint(&older.purpose("to undo a change that is older than the logs, use a backup"));
        }
        return;
    };
    let undo = |incident: &Incident<'_>| {
        let range = TransactionRange {
            first: incident.start.zxid,
            last: incident.end.zxid,
        };
        let spared = incident.bystanders(&history.changes);
        restore()
            .flag(
                "--from",
                (range.first < history.earliest.zxid).then_some("FILE"),
            )
            .flag("--path", [ZnodePath::from_server(incident.prefix)])
            .flag("--transactions", [range])
            .flag(
                "--except-session",
                spared.iter().map(|it| format!("{it:#x}")),
            )
    };
    // An incident may begin in a log that was not read.
    let is_whole = |it: &&Incident<'_>| {
        let follows_pause =
            SCRIPT_PAUSE < it.start.time.saturating_sub(history.sequence.first.time);
        !history.has_older_logs || follows_pause && history.earliest.zxid <= it.start.zxid
    };
    let rest = rest.iter().filter(is_whole).collect::<Vec<_>>();
    if !rest.is_empty() {
        ui.status("other incidents, with the arguments of restore that undo them:");
    }
    for incident in rest.iter().take(others) {
        let line = undo(incident).line();
        let arguments = line.strip_prefix(&restore().line()).unwrap_or(&line);
        ui.status(&format!("  {incident}:{arguments}"));
    }
    if others < rest.len() {
        ui.status(&format!(
            "  and {} more, which a narrower path can show",
            rest.len() - others
        ));
    }
    if likeliest.may_be_repair() {
        ui.warning(
            "the newest incident changed the znodes of an earlier one again; if it was the \
             repair, do not undo it",
        );
    }
    if let Some(path) = likeliest.own_work() {
        ui.warning(&format!(
            "the undo also reverts recurring work of the same session, such as that on \
             {path:?}; a narrower --path leaves it"
        ));
    }
    let source = if likeliest.start.zxid < history.earliest.zxid {
        " from a backup, because no snapshot is old enough"
    } else {
        ""
    };
    ui.hint(&undo(likeliest).purpose(format!("to undo {likeliest}{source}")));
}
