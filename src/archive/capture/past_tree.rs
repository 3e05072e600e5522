//! Captures the tree as it was before a moment, for `backup --before`, from the servers'
//! transaction logs or from a copy of them.

use std::time::Duration;

use crate::archive::archive_writer::Backup;
use crate::archive::capture::BackupCapture;
use crate::archive::capture::timeout_error;
use crate::archive::input_source::BackupSource;
use crate::archive::server_logs::ServerLogs;
use crate::archive::server_logs::Start;
use crate::archive::server_logs::copy_hints;
use crate::archive::server_logs::past_moment;
use crate::archive::server_logs::unavailable;
use crate::archive::timeline::Timeline;
use crate::archive::timeline::TimelineError;
use crate::ensemble::ServerId;
use crate::ensemble::moment::LogPosition;
use crate::ensemble::moment::Moment;
use crate::ensemble::moment::RequestedMoment;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;
use crate::view::backup_summary::Source;

impl BackupCapture<'_> {
    /// The result has another digest than the logged one only if no better copy exists.
    pub(crate) async fn copy_before(
        &self,
        requested: RequestedMoment,
        disk: Option<&BackupSource>,
        timeout: Duration,
    ) -> Result<Backup, Error> {
        let ui = self.context.ui;
        let (source, _) = self.source(disk.is_some()).await;
        let moment = past_moment(self.context, requested, self.now, "--before")?;
        let mut backup = match disk {
            Some(disk) => Timeline::open(ui, disk)
                .and_then(|it| it.tree_before(moment, &source, self.folder))
                .map_err(|why| self.refusal(moment, Some(disk), why))?,
            None => self.replay_any_server(moment, source, timeout).await?,
        };
        if backup.manifest.verified.is_none() {
            ui.warning("the tree is not verified, because the logs have no digest for that moment");
        }
        backup.manifest.before = Some(moment.to_string());
        Ok(backup)
    }

    async fn replay_any_server(
        &self,
        moment: Moment,
        mut source: Source<'_>,
        timeout: Duration,
    ) -> Result<Backup, Error> {
        let (seen, servers) = Box::pin(ServerLogs::find(self.context, self.name)).await?;
        let mut reached: Vec<LogPosition> = Vec::new();
        let mut with_gap: Vec<ServerId> = Vec::new();
        let mut mismatched: Option<Backup> = None;
        for server in servers {
            source.version = server.status.version.map(|it| it.to_string());
            let replayed = server.read(self.context, Start::NewestLog, |timeline| {
                match timeline.tree_before(moment, &source, self.folder) {
                    Err(why @ (TimelineError::TooEarly { .. } | TimelineError::NotYet(_))) => {
                        Ok(Err(why))
                    }
                    result => result.map(Ok),
                }
            });
            let replayed = tokio::time::timeout(timeout + self.extra_time(&server.pod), replayed);
            match replayed.await.map_err(|_| timeout_error(self.name))?? {
                Some(Ok(it)) if it.manifest.verified == Some(false) => {
                    self.context.ui.warning(&format!(
                        "the tree from the files of server {} does not have the logged digest",
                        server.id
                    ));
                    mismatched = Some(it);
                }
                Some(Ok(backup)) => return Ok(backup),
                Some(Err(TimelineError::TooEarly {
                    earliest,
                    follows_gap,
                })) => {
                    reached.push(earliest);
                    with_gap.extend(follows_gap.then_some(server.id));
                }
                Some(Err(why)) => return Err(self.refusal(moment, None, why)),
                None => {}
            }
        }
        mismatched.ok_or_else(|| match reached.into_iter().min() {
            Some(earliest) => {
                let why = TimelineError::TooEarly {
                    earliest,
                    follows_gap: !with_gap.is_empty(),
                };
                let copies = copy_hints(&seen, with_gap).into_iter();
                copies.fold(self.refusal(moment, None, why), Error::hint)
            }
            None => unavailable(&seen, "no server has usable logs"),
        })
    }

    fn refusal(&self, moment: Moment, disk: Option<&BackupSource>, why: TimelineError) -> Error {
        let path = disk.map(|it| it.path.as_path());
        let origin = disk.map_or_else(|| format!("ensemble {}", self.name), BackupSource::name);
        let text = format!("cannot recover the tree before {moment} from {origin}");
        let again = |purpose: &str, zxid: i64| {
            text!("{purpose}, repeat the command with --before {zxid:#x}")
        };
        let hints = match why {
            TimelineError::Read(why) => return why.explain(text, path.unwrap_or(self.folder)),
            TimelineError::TooEarly { earliest, .. } => {
                let restore = command!("kubectl zk restore {} --from FILE --path PATH", self.name);
                vec![
                    again("to save the earliest tree", earliest.zxid),
                    restore.purpose("for older data, use a backup").into(),
                ]
            }
            TimelineError::TooLate(last) | TimelineError::NotYet(last) => {
                vec![again(
                    "to save the tree at that point",
                    last.zxid.saturating_add(1),
                )]
            }
            _ => vec![
                "name a server's data directory, or one archive of it, with all its \
                 snapshot.* and log.* files; a backup has no logs"
                    .into(),
            ],
        };
        Error {
            hints,
            ..Error::new(Kind::Refused, text).caused_by(why)
        }
    }
}

/// Fails if a tree from the logs does not have the digest that the leader logged.
pub(crate) fn require_logged_digest(backup: &Backup) -> Result<(), Error> {
    if backup.manifest.verified != Some(false) {
        return Ok(());
    }
    let text = "the recovered tree may lack data: it does not have the logged digest";
    Err(Error::new(Kind::Cluster, text)
        .hint("prefer another moment or an older backup; restore --allow-inexact accepts this one"))
}
