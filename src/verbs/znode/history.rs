//! `znode history`: lists the logged changes in a subtree, and prints the commands that undo one.

use crate::backup::file_name::past_stem;
use crate::backup::server_logs::ServerLogs;
use crate::backup::server_logs::Start;
use crate::backup::server_logs::copy_hints;
use crate::backup::server_logs::past_moment;
use crate::backup::server_logs::unavailable;
use crate::backup::timeline::Sequence;
use crate::backup::timeline::Timeline;
use crate::backup::timeline::TimelineError;
use crate::engine::Context;
use crate::engine::member_lookup;
use crate::engine::plan_output::print_view;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::count;
use crate::ensemble::moment::LogPosition;
use crate::ensemble::moment::Moment;
use crate::ensemble::observed::Intent;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Exit;
use crate::ui::Format;
use crate::ui::format::json_stream;
use crate::verbs::znode::args::HistoryArgs;
use crate::view::znode::history::HistoryView;
use crate::view::znode::history::Items;
use crate::workflow::znode::owners;
use crate::zookeeper::snapshot::change_history::ChangeCollector;
use crate::zookeeper::snapshot::change_history::ChangeKind;
use crate::zookeeper::snapshot::change_history::Changes;
use crate::zookeeper::snapshot::change_history::LoggedChange;
use crate::zookeeper::snapshot::likely_mistake::EARLIER_ATTEMPTS;
use crate::zookeeper::snapshot::likely_mistake::LikelyMistake;
use jiff::Timestamp;
use std::collections::BTreeSet;

/// The lines of a screen that are left for the header, the notes and the hints.
const RESERVED_LINES: usize = 10;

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
            Period::Last(height.saturating_sub(RESERVED_LINES).max(RESERVED_LINES))
        }
        (None, None) => Period::All,
    };
    let Some(history) = longest_history(context, &servers, &args.path, period).await? else {
        return Err(unavailable(context, &seen, "no server has usable logs"));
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
        print_next_commands(context, &args, &history);
        let intent = context.cluster.intent(&args.name).await;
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
            ui.hint(
                &context.in_namespace(
                    &more.purpose("these are the latest changes; to see a day of them"),
                ),
            );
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
        for hint in copy_hints(context, seen, [id]) {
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
/// before the change to undo.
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
        let mistake = LikelyMistake::find(&changes, offered_since);
        let offered = mistake
            .iter()
            .flat_map(|it| [Some(it.change), it.earlier_deletions])
            .flatten();
        let mut shown = changes
            .iter()
            .filter(|it| since <= it.end.zxid)
            .chain(offered.clone());
        // Without a period, the earlier attempts of a deletion are looked for too.
        let lacks_attempts = |it: &LoggedChange<'_>| {
            matches!(period, Period::Last(_))
                && it.kind == ChangeKind::Deleted
                && it.start.time.saturating_sub(first.time) <= EARLIER_ATTEMPTS
        };
        !shown.any(|it| changes.may_have_begun_before(&it, first))
            && offered
                .clone()
                .all(|it| earliest.zxid <= it.start.zxid && !lacks_attempts(&it))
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

fn print_next_commands(context: &Context<'_>, args: &HistoryArgs, history: &ServerHistory) {
    let (ui, name, path) = (context.ui, &args.name, &args.path);
    // The last write of a busy subtree is no likely mistake, unless the user has named the period.
    let is_likely = |it: &LikelyMistake<'_>| {
        it.change.kind == ChangeKind::Deleted || args.since.is_some() || !history.has_older_logs
    };
    let Some(mistake) =
        LikelyMistake::find(&history.changes, history.offered_since).filter(is_likely)
    else {
        if history.has_more {
            return;
        }
        let restore = command!("kubectl zk restore {} --from FILE --path {}", name, path);
        let restore =
            restore.purpose("to undo a deletion that is older than the logs, use a backup");
        return ui.hint(&context.in_namespace(&restore));
    };
    let recover = |goal: String, change: &LoggedChange<'_>, before: i64| {
        for line in recovery_commands(
            name,
            &goal,
            change,
            (history.earliest.zxid <= before).then_some(before),
        ) {
            ui.hint(&context.in_namespace(&line));
        }
    };
    let change = &mistake.change;
    if 0 < mistake.later_creations && change.kind == ChangeKind::Deleted {
        ui.warning(&format!(
            "a client or a restore has created {} there since the deletion; only restore \
             --overwrite replaces existing data",
            count(mistake.later_creations, "znode")
        ));
    }
    if 0 < mistake.later_deletions {
        let later = count(mistake.later_deletions, "later deletion");
        ui.warning(&format!(
            "a restore of {} can also undo {later}",
            change.path()
        ));
    }
    recover(
        format!("to undo {}", describe(change)),
        change,
        change.start.zxid,
    );
    if let [write, others @ ..] = &mistake.concurrent_writes[..] {
        let goal = "to recover a write that was made during the deletion".to_owned();
        recover(goal, write, write.start.zxid.saturating_add(1));
        if !others.is_empty() {
            ui.warning(&format!(
                "the list has {} during the deletion; recover each from the tree before the next \
                 transaction",
                count(others.len(), "further write")
            ));
        }
    }
    if let Some(earlier) = &mistake.earlier_deletions {
        recover(
            format!("if {} was a mistake too", describe(earlier)),
            earlier,
            earlier.start.zxid,
        );
    }
}

fn describe(change: &LoggedChange<'_>) -> String {
    let what = match change.kind {
        ChangeKind::Deleted => format!("the deletion of {}", count(change.znodes, "znode")),
        _ => "the change of data".to_owned(),
    };
    format!("{what} at {}", change.start.formatted_time())
}

/// Returns the commands that restore the path of a change from the tree before a transaction or, if
/// the snapshots are too new for that, from a backup.
fn recovery_commands(
    name: &EnsembleName,
    goal: &str,
    change: &LoggedChange<'_>,
    before: Option<i64>,
) -> Vec<Suggestion> {
    let restore = |file: &str| {
        command!(
            "kubectl zk restore {} --from {} --path {}",
            name,
            file,
            change.path()
        )
        .arg_if(change.kind != ChangeKind::Deleted, "--overwrite")
    };
    let Some(zxid) = before else {
        return vec![restore("FILE").purpose(format!(
            "{goal}, use a backup, because no snapshot is old enough"
        ))];
    };
    let file = past_stem(name.as_str(), Moment::Transaction(zxid)) + ".tgz";
    let backup = command!(
        "kubectl zk backup {} --before {} -o {}",
        name,
        format!("{zxid:#x}"),
        file
    );
    vec![
        backup.purpose(format!("{goal}, save the earlier tree")),
        restore(&file).purpose("then restore the subtree"),
    ]
}
