//! Captures an ensemble's data for `backup` and builds its manifest. The data comes from the leader
//! (`observer`), from an AdminServer as a fallback (`admin_server`), or from a server's disk.
//! This file holds the limit on retries after a change of leader, and the timeout for the election.

mod admin_server;
mod find_leader;
mod joined_server;
mod observer;
mod own_tree;
pub(crate) mod past_tree;

use std::path::Path;
use std::time::Duration;

use jiff::Timestamp;
use tokio::time::Instant;
use tokio::time::timeout_at;

use crate::archive::archive_writer;
use crate::archive::archive_writer::Backup;
use crate::archive::capture::find_leader::Leader;
use crate::archive::capture::find_leader::find_leader;
use crate::archive::capture::observer::ReceiveError;
use crate::archive::capture::observer::ReceivedData;
use crate::archive::capture::observer::receive;
use crate::archive::disk_command::data_directories;
use crate::archive::disk_command::disk_command;
use crate::archive::input_source::BackupSource;
use crate::archive::input_source::Metered;
use crate::archive::manifest::Manifest;
use crate::archive::read_error::ReadError;
use crate::archive::reader::Dataset;
use crate::archive::reader::Form;
use crate::archive::reader::Summary;
use crate::cluster::observe::access_review;
use crate::cluster::observe::adoption;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::observe::third_party::admin_port::admin_port_of;
use crate::cluster::server::access::Access;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::quorum_certificate;
use crate::cluster::server::logins::with_required_login;
use crate::engine::Context;
use crate::engine::client_session::credentials_error;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Membership;
use crate::ensemble::Permission;
use crate::ensemble::Size;
use crate::ensemble::allowance::seconds;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Pod;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::poll;
use crate::rights::requirement::Need;
use crate::text::text;
use crate::view::backup_summary::FileView;
use crate::view::backup_summary::Source;
use crate::zookeeper::snapshot::exact_from_fuzzy::SnapshotSummary;

/// The maximum number of attempts when the leader changes during a capture.
const TRIES: u32 = 3;

/// The time to wait for a new leader.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(60);

/// The parameters of a capture.
pub(crate) struct BackupCapture<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) name: &'a EnsembleName,
    /// The permissions of the verb that requested the capture.
    pub(crate) needs: &'a [Need],
    /// Whether the manifest records the ensemble's settings.
    pub(crate) with_settings: bool,
    /// A directory with space for twice the data.
    pub(crate) folder: &'a Path,
    /// The start time of the capture.
    pub(crate) now: Timestamp,
}

impl BackupCapture<'_> {
    /// Captures the data of a serving ensemble from its leader.
    pub(crate) async fn copy_leader(&self, timeout: Duration) -> Result<Backup, Error> {
        // Read the settings before the transfer, so that a missing permission is reported at once.
        let (mut source, adopted) = self.source(false).await;
        let joined = match &adopted {
            Some(name) => adoption::joined_server(self.context.cluster, name).await?,
            None => None,
        };
        // With only the Role of `backup`, the source is backed up as it was before the adoption.
        if let Some(pod) = joined
            && (source.ensemble.is_some()
                || access_review::may(self.context.cluster, "create", ("", "pods/exec"), None)
                    .await?)
        {
            let timeout = timeout + self.extra_time(&pod);
            let copied =
                tokio::time::timeout(timeout, Box::pin(self.copy_joined_server(&pod, source)))
                    .await;
            return copied.unwrap_or_else(|_| Err(timeout_error(self.name)));
        }
        let deadline = Instant::now() + timeout;
        let leader = timeout_at(deadline, Box::pin(self.leader())).await;
        let leader = leader.unwrap_or_else(|_| Err(timeout_error(self.name)))?;
        let deadline = deadline + self.extra_time(&leader.pod);
        let received = timeout_at(deadline, Box::pin(self.receive_with_retries(leader))).await;
        let (leader, received) = received.unwrap_or_else(|_| Err(timeout_error(self.name)))?;
        source.version = leader.version.map(|it| it.to_string());
        source.uid = source.uid.or(leader.uid);
        let mut backup = self.build_backup(source, received)?;
        if let Some(settings) = at_committed_size(&backup).filter(|_| adopted.is_none()) {
            backup.manifest.ensemble = Some(settings);
        }
        Ok(backup)
    }

    fn extra_time(&self, pod: &Pod) -> Duration {
        let allowance = seconds(pod.allowance().full_sync);
        self.context.cluster.extra_time(allowance)
    }

    /// Finds the leader, and returns the manifest of an exact backup without any data.
    pub(crate) async fn predict(&self) -> Result<Manifest, Error> {
        let (mut source, adopted) = self.source(false).await;
        let joined = match &adopted {
            Some(name) => adoption::joined_server(self.context.cluster, name).await?,
            None => None,
        };
        if joined.is_none() {
            source.uid = source.uid.or(self.leader().await?.uid);
        }
        Ok(Manifest::new(
            source,
            &SnapshotSummary::default(),
            None,
            FileView::default(),
        ))
    }

    /// The server keeps writing its files, so a copy may be torn, and is then taken again.
    async fn copy_joined_server(&self, pod: &Pod, source: Source<'_>) -> Result<Backup, Error> {
        let failure = format!("cannot take an exact copy of the disk of pod {}", pod.name);
        let mut error = Error::new(Kind::Cluster, &failure);
        for _ in 0..TRIES {
            let (disk, zxid) = joined_server::download(self.context, pod, self.folder).await?;
            error = match Dataset::open(self.context.ui, &disk)
                .and_then(|it| it.to_backup(source.clone(), self.folder))
            {
                Ok((backup, summary))
                    if zxid <= summary.zxid
                        && backup.manifest.exact
                        && backup.manifest.verified != Some(false) =>
                {
                    return Ok(backup);
                }
                Ok((_, summary)) => Error::new(Kind::Cluster, &failure).caused_by(
                    summary
                        .diagnosis
                        .flaws
                        .first()
                        .map_or("it lacks the latest writes".to_owned(), ToString::to_string),
                ),
                Err(why) => why.explain(failure.clone(), &disk.path),
            };
        }
        Err(error)
    }

    /// Builds a backup from a copy of a server's disk.
    pub(crate) async fn copy_disk(&self, disk: &BackupSource) -> Result<(Backup, Summary), Error> {
        let (source, _) = self.source(true).await;
        let failed = |why: ReadError| {
            why.explain(
                format!("cannot read the data of a server from {}", disk.name()),
                &disk.path,
            )
        };
        let dataset = Dataset::open(self.context.ui, disk).map_err(failed)?;
        // An existing backup would wrongly get today's date and this ensemble's settings.
        if dataset.form == Form::Backup {
            let text = format!("{} is a backup already, not a server's data", disk.name());
            return Err(
                Error::new(Kind::Usage, text).hint("restore and create --from take it as it is")
            );
        }
        dataset.to_backup(source, self.folder).map_err(failed)
    }

    fn build_backup(
        &self,
        source: Source<'_>,
        mut received: ReceivedData,
    ) -> Result<Backup, Error> {
        let since = &received.since;
        let made = archive_writer::replay(
            source,
            &mut Metered::new(self.context.ui, &mut received.tree),
            since,
            since.digest(),
            self.folder,
        );
        let mut backup = made.map_err(|why| {
            why.explain(
                format!("cannot copy the data of ensemble {}", self.name),
                self.folder,
            )
        })?;
        if let Some(holds) = received.is_exact {
            (backup.manifest.exact, backup.manifest.verified) = (holds, holds.then_some(true));
        }
        Ok(backup)
    }

    /// Receives the data, and starts over with the next leader if the leader is lost. Falls back to
    /// the AdminServer if the server is standalone or refuses an observer twice in a row.
    async fn receive_with_retries(
        &self,
        mut leader: Leader,
    ) -> Result<(Leader, ReceivedData), Error> {
        let (context, mut refused, mut tries) = (self.context, None, 0);
        let dial = context.cluster.dial(&context.cluster.namespace);
        loop {
            let snapshot_time = seconds(leader.pod.allowance().snapshot);
            let (cluster, security) = (context.cluster, &leader.pod.security);
            let (login, certificate) = futures::try_join!(
                with_required_login(cluster, Login::default(), &cluster.namespace, security),
                quorum_certificate(cluster, security)
            )
            .map_err(|fault| match security.require_auth {
                None if fault.is_forbidden() => Error::from(fault).with_other_role("backup"),
                _ => credentials_error(fault),
            })?;
            let server = Access::new(&*dial, &leader.pod, cluster.deadline()).with_login(&login);
            let why = match receive(
                context.ui,
                server,
                certificate.as_ref(),
                &leader,
                self.folder,
            )
            .await
            {
                Ok(received) => return Ok((leader, received)),
                Err(why) => why,
            };
            let before = std::mem::replace(&mut refused, why.is_refusal().then_some(leader.id));
            if leader.is_standalone || refused.is_some() && refused == before {
                let port = Box::pin(admin_port_of(cluster, &cluster.namespace, &leader.pod)).await;
                let server = server.with_admin_port(port);
                let says = "the server takes no observer: asking its AdminServer for a snapshot";
                context.ui.status(says);
                let snapshot =
                    admin_server::snapshot(context, self.name, server, snapshot_time, self.folder)
                        .await;
                let error = match snapshot {
                    Ok(received) => return Ok((leader, received)),
                    Err(also) if also.is_rate_limited() => {
                        return Err(admin_server::rate_limit_error(&leader));
                    }
                    Err(also) => {
                        let intent =
                            Box::pin(minimal_pod_observation::intent(cluster, self.name)).await;
                        let is_managed = matches!(intent, Ok((Intent::Known(_), _)));
                        let port = server.admin_port();
                        admin_server::fallback_error(&leader, is_managed, port, &why, also)
                    }
                };
                return Err(self.with_disk_hint(&leader, error).await);
            }
            let error = transfer_error(&leader, why);
            tries += 1;
            if error.kind != Kind::Cluster {
                return Err(error);
            }
            if tries == TRIES {
                return Err(self.with_disk_hint(&leader, error).await);
            }
            // The retry after a first refusal is silent.
            if refused.is_none() || before.is_some() {
                context.ui.status(&text!("{}: beginning again", error));
            }
            let leads = || async { Ok::<_, Error>(self.leader().await.ok()) };
            leader = match poll::within(ELECTION_TIMEOUT + snapshot_time, leads).await {
                Ok(leader) => leader,
                Err(_) => self.leader().await?,
            };
        }
    }

    async fn with_disk_hint(&self, leader: &Leader, error: Error) -> Error {
        // A verb that only reads the tree may discard the error, and so executes nothing in the pod.
        let directories = if self.with_settings {
            data_directories(self.context, &leader.pod).await
        } else {
            None
        };
        let command = disk_command(self.name, &leader.pod, directories);
        error.hint(text!(
            "back up the server's files instead, and add any flags such as -o \
             or --encrypt-to: {}",
            command
        ))
    }

    async fn leader(&self) -> Result<Leader, Error> {
        match observe_pods(self.context.cluster, self.name).await? {
            Some(seen) => find_leader(self.context, &seen).await,
            None => Err(not_found_for_verb(self.context, self.name, self.needs).await),
        }
    }

    /// Also returns the name of the ensemble that may be the source of an adoption: this one, or the one that it adopts.
    async fn source(&self, from_disk: bool) -> (Source<'_>, Option<String>) {
        let (ensemble, uid) = if self.with_settings {
            self.settings(from_disk).await
        } else {
            (None, None)
        };
        let adopted = match &ensemble {
            Some(it) => it
                .adoption
                .as_ref()
                .filter(|it| it.involves_source())
                .map(|it| it.source.name.clone()),
            None => Some(self.name.to_string()),
        };
        // A restored ensemble inherits no names.
        let ensemble = ensemble.and_then(|it| {
            serde_json::to_value(Ensemble {
                adoption: None,
                ..it
            })
            .ok()
        });
        let source = Source {
            name: self.name.as_str(),
            namespace: &self.context.cluster.namespace,
            uid,
            taken_at: self.now.strftime("%Y-%m-%dT%H:%M:%SZ").to_string(),
            version: None,
            ensemble,
        };
        (source, adopted)
    }

    /// Returns the desired state and the UID of the intent ConfigMap, or nothing if the ensemble
    /// was manually created or its intent cannot be read. With `from_disk`, the ensemble may no
    /// longer exist.
    async fn settings(&self, from_disk: bool) -> (Option<Ensemble>, Option<String>) {
        let (cluster, name) = (self.context.cluster, self.name);
        let why = match minimal_pod_observation::intent(cluster, name).await {
            Ok((Intent::Known(it), uid)) => return (Some(*it), uid),
            Ok((Intent::Absent, _)) if !from_disk => return (None, None),
            Ok((Intent::Absent, _)) => {
                format!(
                    "namespace {} has no ensemble {name} that kubectl zk created",
                    cluster.namespace
                )
            }
            Ok((Intent::Unreadable(why), _)) => why,
            Err(fault) if fault.is_forbidden() => {
                missing_permissions_hint(vec![Permission::new("get", "configmaps")])
            }
            Err(fault) => fault.to_string(),
        };
        let text = format!("the ensemble's settings are not in the backup: {why}");
        self.context.ui.warning(&text);
        (None, None)
    }
}

/// Returns the backup's settings with the size of its member list, if that differs. The goal of an
/// unfinished scale may not fit the cluster.
fn at_committed_size(backup: &Backup) -> Option<serde_json::Value> {
    let settings = backup.manifest.settings()?;
    let list: Membership = backup.manifest.members.join("\n").parse().ok()?;
    let voters = Size::try_from(list.voters().map(|(id, _)| id.get()).max()?).ok()?;
    let committed = settings.scaled(voters, list.observers().count().try_into().ok()?);
    serde_json::to_value(&committed)
        .ok()
        .filter(|_| committed.roles() != settings.roles())
}

/// Fails if a copy from the leader does not have the leader's digest.
pub(crate) fn require_leaders_digest(backup: &Backup) -> Result<(), Error> {
    if backup.manifest.verified == Some(false) {
        let text = "the copy differs from the leader's data: their digests are not the same";
        let Manifest { name, .. } = &backup.manifest;
        let next = match backup.manifest.ensemble {
            Some(_) => command!("kubectl zk repair {} --data", name)
                .purpose("save and compare the tree of each server"),
            None => command!("kubectl zk check {}", name)
                .purpose("see whether the other servers differ from it"),
        };
        return Err(Error::new(Kind::Cluster, text)
            .hint(
                "the leader's tree may be damaged; do not restart a server, which may have the \
                 only intact one",
            )
            .hint(next));
    }
    Ok(())
}

fn transfer_error(leader: &Leader, why: ReceiveError) -> Error {
    let text = format!("cannot copy the data of server {}, which leads", leader.id);
    let kind = match why {
        ReceiveError::Disk(..) => Kind::Usage,
        _ => Kind::Cluster,
    };
    Error::new(kind, text).caused_by(why)
}

fn timeout_error(name: &EnsembleName) -> Error {
    let text = format!("could not copy the data of ensemble {name} in time");
    Error::new(Kind::Deadline, text)
        .hint("give it more time with --timeout, or run it closer to the cluster")
}

/// Fails for a backup that was saved but is not from a single point in time.
pub(crate) fn require_exact(backup: &Backup) -> Result<(), Error> {
    if backup.manifest.exact {
        return Ok(());
    }
    let error = Error::new(
        Kind::Cluster,
        "the backup is kept, but an exact one is needed",
    );
    Err(error.hint("run the same command again"))
}
