//! Captures the tree of one server, which may differ from the leader's.

use std::time::Duration;

use crate::archive::archive_writer::Backup;
use crate::archive::capture::BackupCapture;
use crate::archive::capture::admin_server;
use crate::archive::capture::find_leader::Leader;
use crate::archive::capture::joined_server;
use crate::archive::capture::observer::receive;
use crate::archive::capture::timeout_error;
use crate::archive::reader::Dataset;
use crate::cluster::observe::data_comparison::znode_count;
use crate::cluster::observe::third_party::admin_port::admin_port_of;
use crate::cluster::server::access::Access;
use crate::cluster::server::logins::Login;
use crate::cluster::server::logins::quorum_certificate;
use crate::cluster::server::logins::with_required_login;
use crate::ensemble::ServerId;
use crate::ensemble::allowance::seconds;
use crate::ensemble::observed::Pod;
use crate::error::Error;
use crate::view::backup_summary::Source;

impl BackupCapture<'_> {
    /// Captures the tree in a serving server's memory or, if it cannot send that, on its disk.
    pub(crate) async fn copy_server(&self, pod: &Pod, timeout: Duration) -> Result<Backup, Error> {
        let timeout = timeout + self.extra_time(pod);
        let copied = tokio::time::timeout(timeout, Box::pin(self.copy_memory(pod))).await;
        copied.unwrap_or_else(|_| Err(timeout_error(self.name)))
    }

    /// Captures the tree of one of several leaders. Unlike `copy_leader`, it never turns to another.
    pub(crate) async fn copy_rival(
        &self,
        id: ServerId,
        pod: &Pod,
        timeout: Duration,
    ) -> Result<Backup, Error> {
        let observed = Box::pin(self.copy_as_observer(id, pod));
        match tokio::time::timeout(timeout + self.extra_time(pod), observed).await {
            Ok(Some(backup)) => Ok(backup),
            Ok(None) => self.copy_server(pod, timeout).await,
            Err(_) => Err(timeout_error(self.name)),
        }
    }

    async fn copy_as_observer(&self, id: ServerId, pod: &Pod) -> Option<Backup> {
        let (ui, cluster) = (self.context.ui, self.context.cluster);
        let (source, _) = self.source(false).await;
        let (login, certificate) = futures::try_join!(
            with_required_login(cluster, Login::default(), &cluster.namespace, &pod.security),
            quorum_certificate(cluster, &pod.security)
        )
        .ok()?;
        let dial = cluster.dial(&cluster.namespace);
        let server = Access::new(&*dial, pod, cluster.deadline()).with_login(&login);
        let leader = Leader {
            id,
            pod: pod.clone(),
            version: None,
            is_standalone: false,
            uid: None,
        };
        let received = receive(ui, server, certificate.as_ref(), &leader, self.folder).await;
        self.build_backup(source, received.ok()?).ok()
    }

    async fn copy_memory(&self, pod: &Pod) -> Result<Backup, Error> {
        let (context, cluster) = (self.context, self.context.cluster);
        let (source, _) = self.source(false).await;
        let dial = cluster.dial(&cluster.namespace);
        let port = Box::pin(admin_port_of(cluster, &cluster.namespace, pod)).await;
        let server = Access::new(&*dial, pod, cluster.deadline()).with_admin_port(port);
        let allowance = seconds(pod.allowance().snapshot);
        let snapshot = admin_server::snapshot(context, self.name, server, allowance, self.folder);
        let mut received = match snapshot.await {
            Ok(received) => received,
            Err(why) => {
                context.ui.warning(&format!(
                    "pod {} sends no snapshot, so its disk is copied, which can differ from \
                         what it serves: {why}",
                    pod.name
                ));
                return self.copy_files(pod, source).await;
            }
        };
        // A damaged tree does not match its digest, but its copy is exact if nothing was written.
        if received.is_exact == Some(false)
            && let Ok(stream) = server.client().await
            && let Some(after) = znode_count(stream, server.deadline()).await
            && after.zxid.0.cast_signed() == received.since.zxid
        {
            received.is_exact = None;
        }
        self.build_backup(source, received)
    }

    async fn copy_files(&self, pod: &Pod, source: Source<'_>) -> Result<Backup, Error> {
        let (disk, _) = joined_server::download(self.context, pod, self.folder).await?;
        let failure = format!("cannot read the disk of pod {}", pod.name);
        let (backup, _) = Dataset::open(self.context.ui, &disk)
            .and_then(|it| it.to_backup(source, self.folder))
            .map_err(|why| why.explain(failure, &disk.path))?;
        Ok(backup)
    }
}
