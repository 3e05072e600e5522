//! `restore --path`: restores a znode and its descendants into a running ensemble.
//! It also serves `--to` and `--transactions`, and asks the question of `--overwrite`. It holds the
//! request timeout, and the limit on the gap that is filled in a sequential znode's counter.

use std::time::Duration;

use crate::archive::input_source::BackupSource;
use crate::archive::manifest::Manifest;
use crate::archive::read_error::ReadError;
use crate::archive::reader;
use crate::archive::reader::Dataset;
use crate::backup::workflow::restore::helper_pod::with_rerun_hint;
use crate::backup::workflow::restore::logged_changes;
use crate::backup::workflow::restore::origin;
use crate::backup::workflow::restore::permissions::RESTORE_NEEDS;
use crate::backup::workflow::restore::settings_for_data;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::backup::workflow::restore::subtree_access::SubtreeAccess;
use crate::backup::workflow::restore::subtree_access::require_no_conflict;
use crate::backup::workflow::restore::subtree_report::SubtreeReport;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::LoginPolicy;
use crate::cluster::server::logins::superuser_login;
use crate::engine::Context;
use crate::engine::client_session;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::ensemble::Chroot;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::formatting;
use crate::ensemble::moment::TransactionRange;
use crate::ensemble::observed::Intent;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::ZnodePath;
use crate::ensemble::znode_path::is_below;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::health::danger::Severity;
use crate::poll;
use crate::text::text;
use crate::workflow::batched_writes;
use crate::workflow::batched_writes::BatchError;
use crate::workflow::batched_writes::MAX_BATCH_BYTES;
use crate::workflow::existing_znodes;
use crate::workflow::write_limits;
use crate::zookeeper::acl_audit::allows_anyone;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::data_profiler::Profiler;
use crate::zookeeper::snapshot::data_versions;
use crate::zookeeper::snapshot::subtree_comparison::Difference;
use crate::zookeeper::snapshot::subtree_comparison::Policy;
use crate::zookeeper::snapshot::subtree_comparison::Verdict;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::Op;
use crate::zookeeper::snapshot::subtree_requests::SubtreeSelector;
use crate::zookeeper::snapshot::subtree_requests::ZnodeState;
use crate::zookeeper::snapshot::subtree_requests::plan_ops;
use crate::zookeeper::snapshot::undo::Undo;
use crate::zookeeper::snapshot::znode::parent;
use crate::zookeeper::walk::WalkedZnode;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The largest gap in a sequential znode counter that is filled. A larger one takes minutes and
/// uses space on the servers' disks.
const MAX_SEQUENCE_GAP: u32 = 1_000_000;

/// The question after the warnings about sequence counters that cannot be kept.
pub(crate) const WITHOUT_COUNTERS: &str = "Continue, although sequence numbers may then repeat?";

const REFUSED: &str = "cannot restore znodes to";
const OVERTAKEN: &str = "another change may have missed or discarded the restored znodes of";

pub(crate) struct SubtreeOptions {
    pub(crate) name: EnsembleName,
    /// The destination path, if it differs from the path in the backup.
    pub(crate) to: Option<Chroot>,
    pub(crate) overwrite: bool,
    /// The transactions to undo, and the sessions whose changes in them stay.
    pub(crate) undo: Option<(TransactionRange, Vec<i64>)>,
    pub(crate) allow_inexact: bool,
    pub(crate) timeout: Duration,
}

/// The znodes to restore, mapped to their destination paths.
struct Selection {
    wanted: Vec<DesiredZnode>,
    manifest: Option<Manifest>,
    undo: Option<Undo>,
}

pub(crate) async fn run(
    context: &Context<'_>,
    options: &SubtreeOptions,
    backup: Option<&BackupSource>,
    from: &Chroot,
    report: &StepReport,
) -> Result<Exit, Error> {
    let paths = [from, options.to.as_ref().unwrap_or(from)];
    let Selection {
        mut wanted,
        manifest,
        undo,
    } = Box::pin(select(context, options, backup, paths)).await?;
    let policy = match &undo {
        Some(undo) => Policy::Undo(undo),
        None if options.overwrite => Policy::OverwriteData,
        None => Policy::Keep,
    };
    require_no_conflict(context, &options.name, REFUSED).await?;
    let (mut session, seen, is_superuser) = open(context, options).await?;
    let found = compare(context, options, &mut session, &wanted, policy).await?;
    let (verdicts, absent) = policy.complete(&mut wanted, found);
    let source = |path: &str| source_path(path, paths);
    let repair = SubtreeAccess::repair(
        context,
        &seen,
        manifest.as_ref(),
        &mut wanted,
        &verdicts,
        source,
    );
    let access = Box::pin(repair).await?;
    let states = verdicts.iter().map(|it| it.state).collect::<Vec<_>>();
    let ops = plan_ops(&wanted, &states);
    let planned = ops.len();
    let mut ops = skip_large_sequence_gaps(context, ops);
    let loses_counters = ops.len() < planned;
    let versions = wanted
        .iter()
        .zip(&verdicts)
        .filter_map(|(znode, it)| Some((znode, it.version?)));
    let stays_writable = |it: &DesiredZnode| is_superuser || allows_anyone(&it.acl, Acl::WRITE);
    let lower = versions.filter(|(znode, it)| *it < znode.version);
    let (open_znodes, closed): (Vec<_>, Vec<_>) = lower.partition(|it| stays_writable(it.0));
    let behind = data_versions::raise(&mut ops, open_znodes).into_iter();
    let behind = behind.chain(closed.iter().map(|it| it.0.name())).collect();
    write_limits::require_room(context, &options.name, &mut session, &ops).await?;
    // The session would expire while the user considers the prompt.
    let _ = session.close().await;
    let outcome = SubtreeReport::new(&wanted, &verdicts, &absent, &behind);
    if let Some(path) = outcome
        .first(Difference::Ephemeral)
        .filter(|_| options.overwrite)
    {
        let text = format!(
            "nothing was restored: znode {path} is now ephemeral, so the restored data would not persist"
        );
        return Err(Error::new(Kind::Refused, text).hint("stop that client first, or use --to"));
    }
    require_settings(context, options, &ops).await?;
    outcome.print_differences(context.ui, undo.as_ref());
    if report.is_dry_run() {
        report.record(outcome.steps(&ops));
        return Ok(Exit::Success);
    }
    if loses_counters {
        context.confirm(WITHOUT_COUNTERS, "restored")?;
    }
    confirm_overwrite(context, options, &outcome)?;
    let work = async {
        require_no_conflict(context, &options.name, REFUSED).await?;
        access.require_current(&options.name).await?;
        let (mut session, seen, _) = open(context, options).await?;
        let acls = wanted
            .iter()
            .zip(&verdicts)
            .filter_map(|(znode, it)| Some((znode, it.acl_version?)));
        let (opening, closing): (Vec<_>, Vec<_>) = acls.partition(|it| stays_writable(it.0));
        for step in outcome.steps(&ops) {
            context.record_step(&options.name, step);
        }
        write_acls(&mut session, &opening).await?;
        batched_writes::apply(context.ui, &mut session, &ops)
            .await?
            .map_err(write_error)?;
        write_acls(&mut session, &closing).await?;
        // A failure to close the session does not affect the result.
        let _ = session.close().await;
        let undisturbed = require_no_conflict(context, &options.name, OVERTAKEN).await;
        let caught_up = access.catch_up(&seen).await;
        undisturbed.and(caught_up)
    };
    let done = tokio::select! {
        done = tokio::time::timeout(options.timeout, work) => done,
        ended = poll::signal() => return Err(with_rerun_hint(ended.into())),
    };
    let late = |_| Error::new(Kind::Deadline, "could not restore all znodes in time");
    done.map_err(late).map_err(with_rerun_hint)??;
    report.record(outcome.steps(&ops));
    context
        .ui
        .status(&format!("ensemble/{}: {}", options.name, outcome.summary()));
    Ok(Exit::Success)
}

/// Without a backup, the earlier znodes come from the servers' files.
async fn select(
    context: &Context<'_>,
    options: &SubtreeOptions,
    backup: Option<&BackupSource>,
    paths: [&Chroot; 2],
) -> Result<Selection, Error> {
    let (ui, name) = (context.ui, &options.name);
    let [from, to] = paths.map(|it| it.path().unwrap_or_default());
    if from != to && format!("{to}/").starts_with("/zookeeper/") {
        let text = format!("{to} is ZooKeeper's own: nothing is restored there");
        return Err(Error::new(Kind::Refused, text));
    }
    let node = ZnodePath::from_server(from);
    let history = command!("kubectl zk znode history {} {}", name, node)
        .purpose("to undo a recent change from the servers' logs");
    let (ops, later) = match &options.undo {
        Some((range, _)) => Box::pin(logged_changes::read(context, name, from, *range)).await?,
        None => Default::default(),
    };
    let (mut picker, mut profiler) = (SubtreeSelector::new(from, to), Profiler::default());
    let visit = |part| {
        profiler.add(&part);
        picker.part(part);
    };
    let summary = match (backup, &options.undo) {
        (Some(backup), _) => reader::scan(ui, backup, visit)?,
        (None, Some((range, _))) => {
            let tree = Box::pin(logged_changes::tree_before(
                context,
                name,
                *range,
                options.timeout,
            ))
            .await?;
            let unreadable = |why: ReadError| {
                why.explain("cannot read the earlier tree".to_owned(), "".as_ref())
            };
            Dataset::of_backup(ui, tree)
                .scan(visit)
                .map_err(unreadable)?
        }
        (None, None) => {
            return Err(
                Error::new(Kind::Usage, "--path needs a backup, which --from names").hint(history),
            );
        }
    };
    summary.require_restorable(ui, options.allow_inexact)?;
    if let Some((backup, (range, _))) = backup.zip(options.undo.as_ref()) {
        let (backup, last) = (backup.name(), summary.zxid);
        if range.first <= last {
            let text = format!(
                "{backup} already has the transactions up to {last:#x}, so it cannot undo {range}"
            );
            return Err(Error::new(Kind::Refused, text).hint("name an older backup"));
        }
        ui.warning(&format!(
            "the znodes return to their state at {last:#x}, without what was written between \
             the backup and the incident"
        ));
    }
    let undo = options.undo.as_ref().map(|(_, spared)| Undo {
        later,
        ..Undo::select(&mut picker.nodes, ops, spared)
    });
    if picker.nodes.iter().all(|node| node.is_ancestor) {
        let below = if from.is_empty() { "below " } else { "" };
        let text = match (backup, &options.undo) {
            (Some(backup), None) => {
                format!("{} has no znode {below}{node} to restore", backup.name())
            }
            _ => format!(
                "these transactions deleted or changed no znode at or below {node} that can be restored"
            ),
        };
        return Err(Error::new(Kind::NotFound, text)
            .hint("ephemeral znodes and ZooKeeper's own znodes are never restored")
            .hint(history));
    }
    if 0 < picker.ephemerals && undo.is_none() {
        ui.status(&format!("ephemeral znodes skipped: {}", picker.ephemerals));
    }
    if from.is_empty() && picker.has_quotas && undo.is_none() {
        ui.warning("the quotas below /zookeeper/quota are not restored with --path");
    }
    for application in profiler.finish().applications {
        let root = application.path().trim_end_matches('/');
        if let Some(text) = application
            .partial_restore_warning()
            .filter(|_| is_below(to, root) || is_below(root, to))
        {
            ui.warning(&text);
        }
    }
    if let Some(manifest) = summary.manifest.as_ref().filter(|_| backup.is_some()) {
        Box::pin(origin::print(context, name, manifest)).await;
    }
    Ok(Selection {
        wanted: picker.nodes,
        manifest: summary.manifest,
        undo,
    })
}

/// Returns the verdict of each znode that exists.
async fn compare(
    context: &Context<'_>,
    options: &SubtreeOptions,
    session: &mut ServerSession,
    wanted: &[DesiredZnode],
    policy: Policy<'_>,
) -> Result<Vec<Option<Verdict>>, Error> {
    let mut found = vec![None; wanted.len()];
    let mut judge = |index: usize, znode: &WalkedZnode| {
        found[index] = Some(policy.judge(&wanted[index], znode));
    };
    let existing = existing_znodes::scan(context.ui, session, wanted, Some(&mut judge))
        .await
        .map_err(scan_error)?;
    let has_unreadable = || {
        found
            .iter()
            .flatten()
            .any(|it| it.difference == Some(Difference::Unreadable))
    };
    if existing.refused.is_some() || !matches!(policy, Policy::Keep) && has_unreadable() {
        return Err(scan_error(Code::NoAuth.into()));
    }
    require_parent(options, session, &wanted[0], existing.states[0]).await?;
    Ok(found)
}

/// A batch cannot hold these requests.
async fn write_acls(
    session: &mut ServerSession,
    changed: &[(&DesiredZnode, i32)],
) -> Result<(), Error> {
    let requests = changed.iter().map(|&(znode, version)| Request::SetAcl {
        path: znode.name(),
        acl: &znode.acl,
        version,
    });
    let replies = session.call_all(requests, reply::stat).await;
    let replies = replies.map_err(|cause| {
        write_error(BatchError {
            path: String::new(),
            is_alone: false,
            cause,
        })
    })?;
    changed
        .iter()
        .zip(replies)
        .try_for_each(|((znode, _), reply)| {
            reply
                .map(drop)
                .map_err(|code| rejected_znode_error(znode.name(), code))
        })
}

/// Returns the path that a restored znode has in the backup.
fn source_path(path: &str, paths: [&Chroot; 2]) -> String {
    let [from, to] = paths.map(|it| it.path().unwrap_or_default());
    path.strip_prefix(to)
        .map_or_else(|| path.to_owned(), |rest| format!("{from}{rest}"))
}

/// Refuses before the first write if a request would exceed `jute.maxbuffer`, or needs TTLs. That is known
/// only for the plugin's own ensembles.
async fn require_settings(
    context: &Context<'_>,
    options: &SubtreeOptions,
    ops: &[Op<'_>],
) -> Result<(), Error> {
    let largest = ops
        .iter()
        .max_by_key(|it| it.size())
        .filter(|it| MAX_BATCH_BYTES < it.size());
    let has_ttl =
        |op: &&Op<'_>| matches!(op, Op::Create(it) if matches!(it.kind, ZnodeKind::Ttl { .. }));
    let data = DataProfile {
        largest_znode: largest
            .map(|it| (it.size() as u64, formatting::abridged(it.path())))
            .unwrap_or_default(),
        ttl_znodes: ops.iter().filter(has_ttl).count() as u64,
        ..DataProfile::default()
    };
    if largest.is_none() && data.ttl_znodes == 0 {
        return Ok(());
    }
    let Ok((Intent::Known(ensemble), _)) =
        minimal_pod_observation::intent(context.cluster, &options.name).await
    else {
        return Ok(());
    };
    settings_for_data::require_settings(context, &data, &ensemble, Severity::Unusable)
}

/// Opens a session, as the superuser if the password is readable, because ACLs may exclude everyone
/// else. Also returns whether it is.
async fn open(
    context: &Context<'_>,
    options: &SubtreeOptions,
) -> Result<(ServerSession, Observed, bool), Error> {
    let seen = observe_pods(context.cluster, &options.name).await?;
    let Some(seen) = seen else {
        return Err(not_found_for_verb(context, &options.name, RESTORE_NEEDS).await);
    };
    let login = superuser_login(context.cluster, &options.name, LoginPolicy::IfAccessible).await?;
    // Only the plugin's own ensembles have that password, and their servers never run standalone.
    let is_superuser = !login.superuser.is_empty() && seen.maker.is_none();
    if !is_superuser {
        let action = format!("restore znodes to ensemble {}", options.name);
        client_session::refuse_standalone(context, &seen, &action).await?;
    }
    let session = client_session::open_any_session(context, &seen, &login, REQUEST_TIMEOUT).await?;
    Ok((session, seen, is_superuser))
}

/// With `--to`, the parent znode must already exist, because the backup does not define it.
async fn require_parent(
    options: &SubtreeOptions,
    session: &mut ServerSession,
    first: &DesiredZnode,
    existing: ZnodeState,
) -> Result<(), Error> {
    let above = parent(&first.path).unwrap_or_default();
    if existing != ZnodeState::Missing || above.is_empty() {
        return Ok(());
    }
    if session.exists(above).await.map_err(scan_error)?.is_some() {
        return Ok(());
    }
    let create = command!(
        "kubectl zk connection-string {} --chroot {} --create-chroot",
        options.name,
        above
    );
    let error = Error::new(Kind::NotFound, format!("the znode {above} does not exist"));
    Err(error.hint(text!("create it: {}", create)))
}

fn confirm_overwrite(
    context: &Context<'_>,
    options: &SubtreeOptions,
    outcome: &SubtreeReport<'_>,
) -> Result<(), Error> {
    let parts = [
        ("the data", outcome.overwritten),
        ("the ACLs", outcome.acls),
    ];
    let parts = parts
        .iter()
        .filter(|it| 0 < it.1)
        .map(|(what, number)| format!("{what} of {}", formatting::count(number, "znode")));
    let what = parts.collect::<Vec<_>>().join(" and ");
    if what.is_empty() {
        return Ok(());
    }
    let question = format!(
        "Overwrite {what} of ensemble {} in namespace {}, context {}, with the earlier state?",
        options.name, context.cluster.namespace, context.cluster.context
    );
    context.confirm(&question, "restored")
}

/// Drops, with a warning, the sequence counter adjustments that would take too long.
pub(crate) fn skip_large_sequence_gaps<'a>(
    context: &Context<'_>,
    mut ops: Vec<Op<'a>>,
) -> Vec<Op<'a>> {
    ops.retain(|op| {
        let times = op.times();
        if MAX_SEQUENCE_GAP < times {
            let above = parent(op.path()).filter(|above| !above.is_empty());
            context.ui.warning(&format!(
                "the numbers of sequential znodes below {} begin again: {times} are missing, \
                 which would take too long",
                above.unwrap_or("/")
            ));
        }
        times <= MAX_SEQUENCE_GAP
    });
    ops
}

fn write_error(error: BatchError) -> Error {
    match error.cause {
        SessionError::Server(code) => rejected_znode_error(&error.path, code),
        why => {
            let text = "not all znodes were restored; those that were stay";
            let failed = with_rerun_hint(
                Error::new(Kind::Cluster, text)
                    .caused_by(client_session::describe_session_error(why)),
            );
            if error.is_alone {
                failed.hint(format!(
                    "znode {} is large: do the servers have the jute.maxbuffer that the others \
                     had?",
                    error.path
                ))
            } else {
                failed
            }
        }
    }
}

/// Builds the error for a rejected znode, which fails its whole batch.
fn rejected_znode_error(path: &str, code: Code) -> Error {
    let text = format!("cannot restore znode {path}; what was restored before stays");
    let error = Error::new(Kind::Cluster, text).caused_by(SessionError::from(code));
    match code {
        Code::NodeExists | Code::NoNode | Code::BadVersion => {
            error.hint("someone changed it meanwhile: run the same command again")
        }
        Code::NoAuth => error.hint(
            "the superuser may write it: its password is read with the right to get secrets, and \
             servers learn a new one when they restart",
        ),
        Code::Unimplemented => {
            error.hint("TTL znodes need the setting extendedTypesEnabled=true on these servers")
        }
        Code::InvalidAcl => error.hint(
            "these servers do not know a scheme of its ACL, such as sasl: give them the same \
             logins as the source, and run the same command again",
        ),
        _ => error,
    }
}

fn scan_error(why: SessionError) -> Error {
    let text = "cannot see which znodes exist; nothing was changed";
    Error::new(Kind::Cluster, text).caused_by(client_session::describe_session_error(why))
}
