//! Finds the servers that are in sync, and downloads the snapshots and transaction logs of one. It
//! serves `znode history`, `backup --before` and `restore --transactions`, and holds their RBAC
//! permissions, the timeout for a stalled download and the limit on its files.

use jiff::SignedDuration;
use jiff::Timestamp;
use std::collections::BTreeSet;
use std::io::Write as _;
use std::time::Duration;

use futures::future::join_all;
use tokio::sync::Notify;
use tokio::time::timeout;

use crate::archive::container::file_listing::Role;
use crate::archive::disk_command::exec_command;
use crate::archive::disk_command::pack_files_script;
use crate::archive::input_source::BackupSource;
use crate::archive::read_error::ReadError;
use crate::archive::temp_file::TempFile;
use crate::archive::timeline::Timeline;
use crate::archive::timeline::TimelineError;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::server::access::Access;
use crate::cluster::server::running_config::running_config;
use crate::cluster::server::shell::shell;
use crate::cluster::server::shell::stream_shell;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::ensemble_lookup::servers_with_pods;
use crate::engine::four_letter::FourLetterClient;
use crate::engine::stale_servers;
use crate::ensemble::EnsembleName;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::moment::Moment;
use crate::ensemble::moment::RequestedMoment;
use crate::ensemble::observed::Pod;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::rights::groups::PROBE_SERVERS;
use crate::rights::groups::each;
use crate::rights::groups::needs;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::Need;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::text::Text;
use crate::text::text;
use crate::ui::Progress;
use crate::ui::format::units;
use crate::ui::terminal::messages::with_causes;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::word::Word;

/// `znode history` and `backup --before` are used together, so the Role of either allows both.
pub(crate) const READ_LOGS_NEEDS: &[Need] = needs![
    &[required("pods", "list", "the servers"), DISCOVER_UNMANAGED],
    PROBE_SERVERS,
    &each("pods/exec", ["get", "create"], "reads a server's files"),
    &[optional("configmaps", "get", "the ensemble's settings")],
];

/// The time without output after which a command in a pod is abandoned.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);

/// The most files in one download, whose names must fit into a command line.
const MAX_FILES: usize = 500;

/// The logs that are downloaded before the reader asks for more.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Start {
    NewestLog,
    AllLogs,
}

/// The files of a server that is in sync.
pub(crate) struct ServerLogs {
    pub(crate) id: ServerId,
    pub(super) pod: Pod,
    pub(super) status: Srvr,
    /// The last transaction that is known to be committed.
    committed: i64,
    /// The directories of the snapshots and of the logs.
    directories: [String; 2],
    names: BTreeSet<String>,
    /// The zxid in the name of the oldest snapshot.
    pub(crate) oldest_snapshot: i64,
    /// Whether it has snapshots but no log, as before the first client connects.
    is_unused: bool,
}

impl ServerLogs {
    /// Returns the servers in sync, with the longest history first. Among equals, the leader is last.
    pub(crate) async fn find(
        context: &Context<'_>,
        name: &EnsembleName,
    ) -> Result<(Observed, Vec<Self>), Error> {
        let Some(seen) = observe_pods(context.cluster, name).await? else {
            return Err(not_found_for_verb(context, name, READ_LOGS_NEEDS).await);
        };
        let ids = servers_with_pods(&seen, &[])?;
        let responses = join_all(ids.iter().map(|id| Box::pin(status(context, &seen, *id)))).await;
        let mut serving: Vec<(ServerId, Srvr)> = Vec::new();
        for (id, response) in ids.into_iter().zip(responses) {
            serving.extend(skip_failure(context, id, response)?.map(|it| (id, it)));
        }
        // A server that did not answer may lead too.
        let followers = serving.iter().filter(|it| !leads(&it.1)).count();
        if followers + 1 < seen.members.len() {
            let stale = Box::pin(stale_servers::observe(context, &seen)).await?;
            serving.retain(|(id, _)| !stale.contains(id));
        }
        let leaders: Vec<&Srvr> = serving
            .iter()
            .map(|it| &it.1)
            .filter(|it| leads(it))
            .collect();
        let leader = match leaders[..] {
            [leader] => leader.zxid.unwrap_or_default(),
            [] => {
                return Err(unavailable(&seen, "no server responds as its leader"));
            }
            _ => return Err(unavailable(&seen, "it has more than one leader")),
        };
        let in_sync = serving.into_iter().filter_map(|(id, status)| {
            let committed = committed(leader, &status)?;
            let listed = Box::pin(Self::list(context, &seen, id, status, committed));
            Some(async move { (id, listed.await) })
        });
        let mut servers: Vec<Self> = Vec::new();
        for (id, listed) in join_all(in_sync).await {
            servers.extend(skip_failure(context, id, listed)?);
        }
        if !servers.is_empty() && servers.iter().all(|it| it.is_unused) {
            let text = format!(
                "ensemble {name} has logged no transaction since it was created or restored"
            );
            let backup = command!("kubectl zk backup {}", name).purpose("to save its present data");
            return Err(Error::new(Kind::NotFound, text).hint(backup));
        }
        servers.sort_by_key(|it| (it.oldest_snapshot, leads(&it.status)));
        Ok((seen, servers))
    }

    async fn list(
        context: &Context<'_>,
        seen: &Observed,
        id: ServerId,
        status: Srvr,
        committed: Zxid,
    ) -> Result<Self, Error> {
        let pod = seen.members[&id].pod.clone().unwrap_or_default();
        let directories = match own_directories(seen, id) {
            Some(directories) => directories,
            None => running_config(context.cluster, &pod)
                .await?
                .data_directories(),
        };
        let names = shell(
            context.cluster,
            &pod,
            r#"ls "$1/version-2" "$2/version-2""#,
            &directories,
        );
        let names = timeout(STALL_TIMEOUT, names)
            .await
            .map_err(|_| stalled())??;
        let snapshots = names.lines().filter_map(|name| match Role::of(name) {
            Role::Snapshot(zxid) => Some(zxid),
            _ => None,
        });
        Ok(Self {
            id,
            pod,
            status,
            committed: committed.0.cast_signed(),
            directories,
            names: names.lines().map(str::to_owned).collect(),
            is_unused: names.contains("snapshot.")
                && !names.lines().any(|it| matches!(Role::of(it), Role::Log(_))),
            oldest_snapshot: snapshots.min().unwrap_or(0),
        })
    }

    /// Passes the files to `read`, and downloads more whenever it asks for them. Returns `None`, after
    /// a warning, for a failure that another server may not have.
    pub(crate) async fn read<T>(
        &self,
        context: &Context<'_>,
        start: Start,
        mut read: impl FnMut(&Timeline<'_>) -> Result<T, TimelineError>,
    ) -> Result<Option<T>, Error> {
        let mut timeline = Timeline::of_server(context.ui, &self.names, self.committed);
        let mut count = if start == Start::AllLogs {
            usize::MAX
        } else {
            1
        };
        let mut names = timeline.next_logs(count);
        if start == Start::AllLogs {
            let is_oldest = |it: &&String| Role::of(it) == Role::Snapshot(self.oldest_snapshot);
            names.splice(..0, self.names.iter().filter(is_oldest).cloned());
        }
        let result = async {
            loop {
                for names in names.chunks(MAX_FILES) {
                    let files = Box::pin(self.download(context, names)).await?;
                    timeline
                        .add(names, &files)
                        .map_err(|why| read_error(why.into()))?;
                }
                names = match read(&timeline) {
                    Err(TimelineError::NeedsSnapshot(name)) => vec![name],
                    Err(TimelineError::NeedsOlderLogs) => {
                        let older = timeline.next_logs(count);
                        count = count.saturating_mul(2);
                        older
                    }
                    result => return result.map_err(read_error),
                };
            }
        };
        skip_failure(context, self.id, result.await)
    }

    async fn download(
        &self,
        context: &Context<'_>,
        names: &[String],
    ) -> Result<BackupSource, Error> {
        let local_error = |why: std::io::Error| read_error(why.into());
        let mut file = TempFile::new().map_err(local_error)?;
        let (mut written, mut received, activity) = (Ok(()), 0_u64, Notify::new());
        let (mut progress, label) = (
            Progress::transient(context.ui),
            format!("server {}", self.id),
        );
        let mut receive = |bytes: &[u8]| {
            (written, received) = (file.write_all(bytes), received + bytes.len() as u64);
            progress.count(&label, || format!("received {}", units::bytes(received)));
            activity.notify_one();
            written.is_ok()
        };
        let script = pack_files_script(&self.directories, names);
        let silence = async { while timeout(STALL_TIMEOUT, activity.notified()).await.is_ok() {} };
        tokio::select! {
            sent = stream_shell(context.cluster, &self.pod, &script, &[], &mut receive) => sent?,
            () = silence => return Err(stalled()),
        }
        let file = written.and_then(|()| file.finish()).map_err(local_error)?;
        Ok(BackupSource::from_file(&self.pod.name, file))
    }
}

/// Resolves the value of a flag, and refuses a time in the future.
pub(crate) fn past_moment(
    context: &Context<'_>,
    requested: RequestedMoment,
    now: Timestamp,
    flag: &str,
) -> Result<Moment, Error> {
    // The leader dates the transactions, and the API server's clock is the closest to its own.
    let offset = SignedDuration::from_secs(context.cluster.clock_offset());
    let now = now.checked_add(offset).unwrap_or(now);
    let moment = requested.resolve(now);
    if matches!(moment, Moment::Time(time) if now < time) {
        let text = format!("{moment} is in the future: it is now {now:.0}");
        let hint = format!("check the time zone, or give an age such as {flag} 10m");
        return Err(Error::new(Kind::Usage, text).hint(hint));
    }
    Ok(moment)
}

async fn status(context: &Context<'_>, seen: &Observed, id: ServerId) -> Result<Srvr, Error> {
    let pod = seen.members[&id].pod.clone().unwrap_or_default();
    let dial = context.cluster.dial(&seen.namespace);
    let client = FourLetterClient {
        context,
        seen,
        server: Access::new(&*dial, &pod, context.cluster.deadline()),
        id,
    };
    let response = client.query(Word::Srvr).await?;
    Ok(Srvr::parse(&String::from_utf8_lossy(&response)))
}

fn leads(server: &Srvr) -> bool {
    matches!(server.mode, Some(Mode::Leader | Mode::Standalone))
}

/// Returns the last committed transaction that a server must have logged, or `None` if it is not
/// in sync. Until the first write of an epoch, only the leader reports that epoch.
fn committed(leader: Zxid, server: &Srvr) -> Option<Zxid> {
    match (server.mode?, server.zxid?) {
        (Mode::ReadOnly, _) => None,
        (_, own) if leader.counter() == 0 => Some(own),
        (_, own) => (own.epoch() == leader.epoch()).then_some(leader),
    }
}

/// Returns the directories of a server that the plugin created.
fn own_directories(seen: &Observed, id: ServerId) -> Option<[String; 2]> {
    let is_own =
        !seen.is_third_party() && seen.members[&id].pod.as_ref()?.name == seen.name.pod(id);
    is_own.then(|| ["/data"; 2].map(str::to_owned))
}

/// Turns the failure of one server into a warning. A missing permission or a full local disk would
/// be the same for every server.
fn skip_failure<T>(
    context: &Context<'_>,
    id: ServerId,
    result: Result<T, Error>,
) -> Result<Option<T>, Error> {
    match result {
        Err(error) if error.lacks.is_none() && error.kind != Kind::Usage => {
            let why = with_causes(context.ui.word(&error), error.cause());
            context.ui.warning(&format!("skipping server {id}: {why}"));
            Ok(None)
        }
        result => result.map(Some),
    }
}

fn read_error(why: TimelineError) -> Error {
    match why {
        TimelineError::Read(why @ ReadError::TempFolder(..)) => {
            why.explain(String::new(), "".as_ref())
        }
        TimelineError::Read(why) => {
            let text = "cannot read the archive that tar and gzip in its pod sent";
            Error::new(Kind::Cluster, text).caused_by(why)
        }
        why => Error::new(Kind::Cluster, why.to_string()),
    }
}

fn stalled() -> Error {
    let text = format!("its pod has sent nothing for {STALL_TIMEOUT:?}");
    Error::new(Kind::Cluster, text)
}

/// Builds the error for an ensemble of which no server's logs can be used. Its cure may restart
/// servers, so the first hint saves the files.
pub(crate) fn unavailable(seen: &Observed, why: &str) -> Error {
    let name = &seen.name;
    let text = format!("cannot read the committed transactions of ensemble {name}: {why}");
    let status = command!("kubectl zk status {}", name).purpose("to see the state of the servers");
    copy_hints(seen, seen.members.keys().copied())
        .into_iter()
        .chain([status.into()])
        .fold(Error::new(Kind::Refused, text), Error::hint)
}

/// Returns the commands that recover a tree from logs that are not known to be committed.
pub(crate) fn copy_hints(seen: &Observed, ids: impl IntoIterator<Item = ServerId>) -> Vec<Text> {
    let copy = |id: ServerId| {
        let pod = seen.members[&id].pod.as_ref().filter(|it| it.running)?;
        let exec = exec_command(pod, own_directories(seen, id));
        Some(text!(
            "save all logs of server {id} before it purges them: {} >server-{id}-{}.tgz",
            exec,
            seen.now
        ))
    };
    let mut hints: Vec<Text> = ids.into_iter().filter_map(copy).collect();
    if !hints.is_empty() {
        let recover = command!("kubectl zk backup {} --from FILE --before TIME", seen.name)
            .purpose("then recover from a copy, which may have writes that were never committed");
        hints.push(recover.into());
    }
    hints
}
