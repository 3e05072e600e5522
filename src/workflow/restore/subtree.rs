//! `restore --path`: restores a znode and its descendants into a running ensemble.

use std::time::Duration;

use crate::backup::input_source::BackupSource;
use crate::backup::manifest::Manifest;
use crate::backup::reader;
use crate::cluster::server::access::ServerSession;
use crate::cluster::server::logins::LoginPolicy;
use crate::engine::Context;
use crate::engine::client_session;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::ensemble::Chroot;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::data_profile::DataProfile;
use crate::ensemble::formatting;
use crate::ensemble::observed::Intent;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::is_below;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::health::danger::Severity;
use crate::plan::restore::step::RestoreStep;
use crate::poll;
use crate::workflow::restore::batched_writes;
use crate::workflow::restore::batched_writes::BatchError;
use crate::workflow::restore::batched_writes::MAX_BATCH_BYTES;
use crate::workflow::restore::existing_znodes;
use crate::workflow::restore::existing_znodes::ExistingZnodes;
use crate::workflow::restore::helper_pod::with_rerun_hint;
use crate::workflow::restore::origin;
use crate::workflow::restore::permissions::RESTORE_NEEDS;
use crate::workflow::restore::settings_for_data;
use crate::workflow::restore::step_report::StepReport;
use crate::workflow::restore::subtree_access::SubtreeAccess;
use crate::workflow::restore::subtree_access::require_no_conflict;
use crate::workflow::write_limits;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::snapshot::data_profiler::Profiler;
use crate::zookeeper::snapshot::subtree_requests::DesiredZnode;
use crate::zookeeper::snapshot::subtree_requests::Op;
use crate::zookeeper::snapshot::subtree_requests::SubtreeSelector;
use crate::zookeeper::snapshot::subtree_requests::ZnodeState;
use crate::zookeeper::snapshot::subtree_requests::plan_ops;
use crate::zookeeper::snapshot::znode::parent;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The largest gap in a sequential znode counter that is filled. A larger one takes minutes and
/// uses space on the servers' disks.
const MAX_SEQUENCE_GAP: u32 = 1_000_000;

const REFUSED: &str = "cannot restore znodes to";
const OVERTAKEN: &str = "another change may have missed or discarded the restored znodes of";

pub(crate) struct SubtreeOptions {
    pub(crate) name: EnsembleName,
    /// The destination path, if it differs from the path in the backup.
    pub(crate) to: Option<Chroot>,
    pub(crate) overwrite: bool,
    pub(crate) allow_inexact: bool,
    pub(crate) timeout: Duration,
}

pub(crate) async fn run(
    context: &Context<'_>,
    options: &SubtreeOptions,
    backup: &BackupSource,
    from: &Chroot,
    report: &StepReport,
) -> Result<Exit, Error> {
    let to = options.to.as_ref().unwrap_or(from);
    let (mut wanted, manifest) = read_desired_znodes(context, options, backup, [from, to])?;
    if let Some(manifest) = &manifest {
        Box::pin(origin::print(context, &options.name, manifest)).await;
    }
    require_no_conflict(context, &options.name, REFUSED).await?;
    let (mut session, seen) = open(context, options).await?;
    let ExistingZnodes {
        states: existing,
        ephemeral,
        refused,
    } = existing_znodes::scan(context.ui, &mut session, &wanted, options.overwrite)
        .await
        .map_err(scan_error)?;
    if refused.is_some() {
        return Err(scan_error(Code::NoAuth.into()));
    }
    require_parent(context, options, &mut session, &wanted[0], existing[0]).await?;
    let source = |path: &str| source_path(path, [from, to]);
    let repair = SubtreeAccess::repair(
        context,
        &seen,
        manifest.as_ref(),
        &mut wanted,
        &existing,
        source,
    );
    let access = Box::pin(repair).await?;
    let ops = skip_large_sequence_gaps(context, plan_ops(&wanted, &existing));
    write_limits::require_room(context, &options.name, &mut session, &ops).await?;
    // The session would expire while the user considers the prompt.
    let _ = session.close().await;
    if let Some(path) = ephemeral {
        let text = format!(
            "nothing was restored: znode {path} is now ephemeral, so the restored data would not persist"
        );
        return Err(Error::new(Kind::Refused, text).hint("stop that client first, or use --to"));
    }
    let others = count(&existing, |it| matches!(it, ZnodeState::Differs(..)));
    require_max_buffer(context, options, &ops).await?;
    let created = count(&existing, |it| *it == ZnodeState::Missing);
    let skipped: u64 = ops
        .iter()
        .filter(|it| matches!(it, Op::AdvanceCounter(..)))
        .map(|it| u64::from(it.times()))
        .sum();
    let steps = [
        (0 < created).then_some(RestoreStep::CreateZnodes { znodes: created }),
        (0 < others).then_some(RestoreStep::OverwriteZnodes { znodes: others }),
        (0 < skipped).then_some(RestoreStep::AdvanceCounters { skipped }),
    ]
    .into_iter()
    .flatten();
    if report.is_dry_run() {
        report.record(steps);
        return Ok(Exit::Success);
    }
    confirm_overwrite(context, options, others)?;
    let work = async {
        require_no_conflict(context, &options.name, REFUSED).await?;
        access.require_current(&options.name).await?;
        let (mut session, seen) = open(context, options).await?;
        batched_writes::apply(context.ui, &mut session, &ops)
            .await?
            .map_err(write_error)?;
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
    report.record(steps);

    let is_root = usize::from(wanted[0].path.is_empty());
    let rest = existing.len() - created - others - is_root;
    context.ui.status(&format!(
        "ensemble/{}: znodes created: {created}, overwritten: {others}, unchanged \
         (including parents): {rest}",
        options.name
    ));
    Ok(Exit::Success)
}

/// Returns the path that a restored znode has in the backup.
fn source_path(path: &str, paths: [&Chroot; 2]) -> String {
    let [from, to] = paths.map(|it| it.path().unwrap_or_default());
    path.strip_prefix(to)
        .map_or_else(|| path.to_owned(), |rest| format!("{from}{rest}"))
}

fn count(existing: &[ZnodeState], is: impl Fn(&ZnodeState) -> bool) -> usize {
    existing.iter().filter(|it| is(it)).count()
}

/// Reads the znodes to restore from the backup, mapped to their destination paths.
fn read_desired_znodes(
    context: &Context<'_>,
    options: &SubtreeOptions,
    backup: &BackupSource,
    paths: [&Chroot; 2],
) -> Result<(Vec<DesiredZnode>, Option<Manifest>), Error> {
    let [from, to] = paths.map(|it| it.path().unwrap_or_default());
    if from != to && format!("{to}/").starts_with("/zookeeper/") {
        let text = format!("{to} is ZooKeeper's own: nothing is restored there");
        return Err(Error::new(Kind::Refused, text));
    }
    let mut picker = SubtreeSelector::new(from, to);
    let mut profiler = Profiler::default();
    let summary = reader::scan(context.ui, backup, |part| {
        profiler.add(&part);
        picker.part(part);
    })?;
    summary.require_restorable(context.ui, options.allow_inexact)?;
    let name = backup.name();
    if picker.nodes.iter().all(|node| node.is_ancestor) {
        let node = if from.is_empty() { "/" } else { from };
        let has_root = picker.nodes.iter().any(|node| node.path.is_empty());
        let below = if has_root { "below " } else { "" };
        let text = format!("{name} has no znode {below}{node} to restore");
        return Err(Error::new(Kind::NotFound, text)
            .hint("ephemeral znodes and ZooKeeper's own znodes are never restored"));
    }
    if 0 < picker.ephemerals {
        let count = picker.ephemerals;
        context
            .ui
            .status(&format!("ephemeral znodes skipped: {count}"));
    }
    if from.is_empty() && picker.has_quotas {
        context
            .ui
            .warning("the quotas below /zookeeper/quota are not restored with --path");
    }
    for application in profiler.finish().applications {
        let root = application.path().trim_end_matches('/');
        if let Some(text) = application
            .partial_restore_warning()
            .filter(|_| is_below(to, root) || is_below(root, to))
        {
            context.ui.warning(&text);
        }
    }
    Ok((picker.nodes, summary.manifest))
}

/// Refuses before the first write if a request would exceed `jute.maxbuffer`. That is known only for the plugin's own ensembles.
async fn require_max_buffer(
    context: &Context<'_>,
    options: &SubtreeOptions,
    ops: &[Op<'_>],
) -> Result<(), Error> {
    let Some(largest) = ops
        .iter()
        .max_by_key(|it| it.size())
        .filter(|it| MAX_BATCH_BYTES < it.size())
    else {
        return Ok(());
    };
    let Ok((Intent::Known(ensemble), _)) = context.cluster.intent(&options.name).await else {
        return Ok(());
    };
    let data = DataProfile {
        largest_znode: (largest.size() as u64, formatting::abridged(largest.path())),
        ..DataProfile::default()
    };
    settings_for_data::require_settings(context, &data, &ensemble, Severity::Unusable)
}

/// Opens a session, as the superuser if the password is readable, because ACLs may exclude everyone
/// else.
async fn open(
    context: &Context<'_>,
    options: &SubtreeOptions,
) -> Result<(ServerSession, Observed), Error> {
    let seen = context.cluster.observe_pods(&options.name).await?;
    let Some(seen) = seen else {
        return Err(not_found_for_verb(context, &options.name, RESTORE_NEEDS).await);
    };
    let login = context
        .cluster
        .superuser_login(&options.name, LoginPolicy::IfAccessible)
        .await?;
    // Only the plugin's own ensembles have that password, and their servers never run standalone.
    if login.superuser.is_empty() || seen.maker.is_some() {
        let action = format!("restore znodes to ensemble {}", options.name);
        client_session::refuse_standalone(context, &seen, &action).await?;
    }
    let session = client_session::open_any_session(context, &seen, &login, REQUEST_TIMEOUT).await?;
    Ok((session, seen))
}

/// With `--to`, the parent znode must already exist, because the backup does not define it.
async fn require_parent(
    context: &Context<'_>,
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
    Err(error.hint(format!("create it: {}", context.in_namespace(&create))))
}

fn confirm_overwrite(
    context: &Context<'_>,
    options: &SubtreeOptions,
    others: usize,
) -> Result<(), Error> {
    if others == 0 {
        return Ok(());
    }
    let question = format!(
        "Overwrite the data of {} of ensemble {} in namespace {}, context {}, with older data? ACLs stay.",
        formatting::count(others, "znode"),
        options.name,
        context.cluster.namespace,
        context.cluster.context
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
