//! Runs the helper pod of a restore, which fills a disk, reads it, or swaps its data.
//! It uploads and downloads the data, and holds the minimum timeout for connecting to the pod.
//!
//! All runs use the same name for that pod, and any run may stall while another takes over. A run
//! therefore deletes a pod only by its uid, and only if it created the pod or still owned the disks
//! after it saw the pod.

use std::cell::RefCell;
use std::fs::File;
use std::io;
use std::io::Read as _;
use std::io::Seek as _;
use std::io::Write as _;
use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::time::Instant;

use crate::cluster::Unreachable;
use crate::cluster::change::lease_and_fencing::check_fence;
use crate::cluster::change::restore_disk::delete_helper_pod;
use crate::cluster::change::restore_disk::helper_pod;
use crate::cluster::change::restore_disk::owns_restore_claim;
use crate::cluster::observe::failure_causes::missing_storage_class;
use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::cluster::server::stream::Stream;
use crate::engine::Context;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::preempted_error;
use crate::ensemble::Ensemble;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::DisksRead;
use crate::ensemble::announcement::NO_USABLE_DISK;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::disks_and_rescue_hints::PERMISSION_DENIED;
use crate::ensemble::observed::trouble::root_cause::OVERDUE_SECONDS;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::restore_pods_and_claims;
use crate::manifest::restore_pods_and_claims::FillParams;
use crate::observation::temporary_pod::PodState;
use crate::observation::temporary_pod::Stage;
use crate::plan::incident::next_step::NextStep;
use crate::poll;
use crate::text::text;
use crate::ui::Line;
use crate::ui::Progress;
use crate::ui::format::units::bytes;
use crate::workflow::temporary_pod::TemporaryPod;

/// The scheduler's message for a pod with an unbound claim, including one whose StorageClass does
/// not exist.
const UNBOUND: &str = "unbound immediate PersistentVolumeClaims";

pub(super) const RERUN_HINT: &str = "run the same command again";

const CHUNK_BYTES: usize = 64 << 10;

/// The minimum timeout for connecting to the pod. Abandoning a connection costs more than waiting
/// for it.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(15);

/// The number of bytes between progress updates.
const PROGRESS_BYTES: u64 = 16 << 20;

/// The basis on which a run owns the disks.
#[derive(Clone, Copy)]
pub(super) enum Ownership<'a> {
    /// The ensemble exists, and the run holds its change lease.
    Change(&'a ChangeLease<'a>),
    /// The ensemble does not exist yet, and its first claim is marked with this UUID.
    Claim(&'a str),
}

/// Runs helper pods on an ensemble's disks.
pub(super) struct DiskHelper<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) ensemble: &'a Ensemble,
    deadline: Instant,
    ownership: Ownership<'a>,
    /// The last pod that this run created.
    pod: TemporaryPod<'a>,
    /// The next step, for as long as a node blocks the work.
    pub(super) blocked: RefCell<Option<NextStep>>,
}

impl<'a> DiskHelper<'a> {
    pub(super) fn new(
        context: &'a Context<'a>,
        ensemble: &'a Ensemble,
        ownership: Ownership<'a>,
        timeout: Duration,
    ) -> Self {
        Self {
            context,
            ensemble,
            deadline: Instant::now()
                + timeout
                + context.cluster.extra_time(ensemble.timeout_allowance()),
            ownership,
            pod: TemporaryPod::new(context, &ensemble.name),
            blocked: RefCell::default(),
        }
    }

    /// Fails if another command has taken over. This run's pod is then deleted, because it would
    /// block that command's access to a disk.
    pub(super) async fn check_ownership(&self) -> Result<(), Error> {
        let (cluster, name) = (self.context.cluster, &self.ensemble.name);
        let error = match self.ownership {
            Ownership::Change(taken) => {
                match check_fence(cluster, taken.fence_token(&taken.id())).await {
                    Err(fault) if fault.is_stale() => {
                        let is_repair = taken.change().aim.verb == Operation::Quorum;
                        let what = if is_repair { "repair" } else { "restore" };
                        preempted_error(self.context, name, what).await
                    }
                    held => return Ok(held?),
                }
            }
            Ownership::Claim(uuid) => {
                let claim = name.claim(ServerId::any(1));
                if owns_restore_claim(cluster, &claim, uuid).await? {
                    return Ok(());
                }
                claim_lost_error(&claim)
            }
        };
        drop(Box::pin(self.pod.remove()).await);
        Err(error)
    }

    /// Records that repeating the quorum repair cannot help, so that `status` names the copies.
    pub(super) async fn give_up(&self, error: Error, read: DisksRead) -> Error {
        if let Ownership::Change(lease) = self.ownership {
            let mut change = lease.change();
            change.aim.desired = Some(NO_USABLE_DISK.to_owned());
            change.read = Some(Box::new(read));
            // The error has its own hints, so a failure here must not hide it.
            drop(lease.reannounce(change).await);
        }
        error
    }

    /// Fills the first disk. The pod touches nothing until the data is sent, so it does no harm if it was created late.
    pub(super) async fn upload(
        &self,
        params: &FillParams<'_>,
        mut data: &File,
    ) -> Result<(), Error> {
        self.create_pod(restore_pods_and_claims::pod(self.ensemble, params))
            .await?;
        let say = self.progress_reporter(ServerId::any(1));
        let mut stream = self.open(ServerId::any(1), &say).await?;
        let sent = async {
            data.rewind()?;
            stream.write_all(restore_pods_and_claims::GO).await?;
            let mut sent = 0;
            let mut piece = vec![0; CHUNK_BYTES];
            loop {
                let count = data.read(&mut piece)?;
                if count == 0 {
                    return stream.flush().await;
                }
                stream.write_all(&piece[..count]).await?;
                if sent / PROGRESS_BYTES != (sent + count as u64) / PROGRESS_BYTES {
                    say(format!("{} of {}", bytes(sent), bytes(params.size)));
                }
                sent += count as u64;
            }
        };
        let sent = tokio::select! {
            sent = tokio::time::timeout_at(self.deadline, sent) => sent,
            ended = poll::signal() => return Err(with_rerun_hint(ended.into())),
        };
        // Discard the send error, because the pod reports a more specific cause.
        let broken = !matches!(sent, Ok(Ok(())));
        tokio::select! {
            biased;
            true = read_marker(&mut stream, params.uuid.as_bytes()) => {}
            ended = self.wait_for_success(broken, &say) => ended?,
        }
        drop(stream);
        self.delete_finished_pod().await
    }

    /// Replaces the old data with the staged data of this UUID.
    pub(super) async fn swap(&self, uuid: &str) -> Result<(), Error> {
        self.create_pod(restore_pods_and_claims::swap_pod(self.ensemble, uuid))
            .await?;
        self.wait_for_success(false, &self.progress_reporter(ServerId::any(1)))
            .await?;
        self.delete_finished_pod().await
    }

    /// Downloads a server's data as a gzipped tar archive, provided that it has this UUID.
    pub(super) async fn download(
        &self,
        id: ServerId,
        uuid: &str,
        copy: &mut File,
    ) -> Result<(), Error> {
        self.create_pod(restore_pods_and_claims::reader_pod(self.ensemble, id, uuid))
            .await?;
        let mut stream = self.open(id, &self.progress_reporter(id)).await?;
        receive_file(&mut stream, copy)
            .await
            .map_err(|why| self.failed(&why.to_string()))?;
        self.delete_pod_and_wait().await
    }

    /// Deletes any leftover helper pod, and creates a new one.
    async fn create_pod(&self, pod: Option<Pod>) -> Result<(), Error> {
        let (cluster, name) = (self.context.cluster, &self.ensemble.name);
        let pod = pod.ok_or_else(|| self.failed("the ensemble has no server"))?;
        let made = loop {
            self.delete_pod_and_wait().await?;
            match self.pod.start_alone(&pod).await {
                // Another run created its pod in between. The run that owns the disks continues.
                Err(fault)
                    if fault.is_already_exists() && helper_pod(cluster, name).await?.is_some() => {}
                made => break made,
            }
        };
        made.map_err(|fault| {
            if fault.is_user_rejected() {
                let hint = "to let OpenShift choose the user, use create --from or clone with \
                    --run-as-user none";
                Error::from(fault).hint(hint)
            } else {
                fault.into()
            }
        })
    }

    fn progress_reporter(&self, id: ServerId) -> impl Fn(String) {
        let progress = RefCell::new(Progress::new(self.context.ui));
        move |state| {
            let label = format!("the disk of server {id}");
            progress.borrow_mut().update(&[Line {
                label,
                state,
                ..Line::default()
            }]);
        }
    }

    /// Waits until the pod listens. A port-forward addresses a pod by name, so ownership is checked
    /// once the connection is open.
    async fn open(&self, id: ServerId, say: &dyn Fn(String)) -> Result<Box<dyn Stream>, Error> {
        let listens = async |(stage, why): PodState| match stage {
            Stage::Runs => self.try_connect().await,
            Stage::Done => Err(self.failed("it ended too early")),
            _ => {
                self.check_ownership().await?;
                if why.contains(UNBOUND) {
                    Box::pin(self.require_storage_class(id)).await?;
                }
                say(format!("waiting for the helper pod ({why})"));
                Ok(None)
            }
        };
        let stream = self.wait(listens).await?;
        self.check_ownership().await?;
        Ok(stream)
    }

    /// Fails if the claim's StorageClass does not exist, because no volume would be provisioned.
    async fn require_storage_class(&self, id: ServerId) -> Result<(), Error> {
        let claim = self.ensemble.name.claim(id);
        let Some(why) = missing_storage_class(self.context.cluster, &claim).await else {
            return Ok(());
        };
        let text = format!("the disk {claim} is not available: {why}");
        let pod = self.ensemble.name.restore_pod();
        let delete = command!("kubectl delete pod/{} pvc/{}", pod, claim);
        Err(Error::new(Kind::Refused, text)
            .hint("create the StorageClass, and run the same command again")
            .hint(text!(
                "to use another StorageClass, first delete the empty claim: {}",
                delete
            )))
    }

    async fn wait_for_success(&self, broken: bool, say: &dyn Fn(String)) -> Result<(), Error> {
        let end = async |(stage, why): PodState| match stage {
            Stage::Done => Ok(Some(())),
            _ if broken => Err(self.failed("the connection to it was lost")),
            Stage::Runs => Ok(None),
            _ => {
                self.check_ownership().await?;
                say(format!("waiting for the helper pod ({why})"));
                Ok(None)
            }
        };
        self.wait(end).await
    }

    /// Fails if the pod does, and otherwise asks `judge`.
    async fn wait<T>(
        &self,
        judge: impl AsyncFn(PodState) -> Result<Option<T>, Error>,
    ) -> Result<T, Error> {
        let waited = self
            .pod
            .wait(self.time_left(), async |(stage, why)| match stage {
                Stage::Failed | Stage::Stopped => Err(self.failed(&why)),
                Stage::Gone => {
                    Err(self.failed("someone deleted it, or restores to this disk, too"))
                }
                _ => judge((stage, why)).await,
            });
        waited.await.map_err(with_rerun_hint)
    }

    /// Deletes a finished pod without a grace period.
    async fn delete_finished_pod(&self) -> Result<(), Error> {
        let (cluster, name) = (self.context.cluster, &self.ensemble.name);
        let removed = || async {
            delete_helper_pod(cluster, name, &self.pod.uid(), true).await?;
            Ok(Some(()))
        };
        poll::until(self.time_left(), removed)
            .await
            .map_err(with_rerun_hint)
    }

    /// Deletes the helper pod and waits until it is gone, so that another pod can mount the disk.
    pub(super) async fn delete_pod_and_wait(&self) -> Result<(), Error> {
        let began = Instant::now();
        let gone = || async {
            // On a failed node, the pod would hold its claim forever. If it still runs, it writes
            // only under the disk's lock.
            let is_overdue = OVERDUE_SECONDS.unsigned_abs() < began.elapsed().as_secs();
            let gone = self.delete_pod(is_overdue).await?;
            Ok(gone.then_some(()))
        };
        poll::until(self.time_left(), gone)
            .await
            .map_err(with_rerun_hint)
    }

    /// Deletes the pod of this run, or one that an earlier run left, without waiting. Returns true if there was none.
    pub(super) async fn delete_pod(&self, at_once: bool) -> Result<bool, Error> {
        let (cluster, name) = (self.context.cluster, &self.ensemble.name);
        let Some(pod) = helper_pod(cluster, name).await? else {
            return Ok(true);
        };
        // A later run takes ownership before it creates a pod, so a pod that was seen before this check is not that run's.
        if self.pod.uid() != pod.uid {
            self.check_ownership().await?;
        }
        if !pod.is_terminating || at_once {
            delete_helper_pod(cluster, name, &pod.uid, at_once).await?;
        }
        Ok(false)
    }

    pub(super) fn time_left(&self) -> Duration {
        self.deadline.saturating_duration_since(Instant::now())
    }

    /// Connects to the helper pod. Returns `None` if it is not listening yet.
    async fn try_connect(&self) -> Result<Option<Box<dyn Stream>>, Error> {
        let cluster = self.context.cluster;
        let dial = cluster.dial(&cluster.namespace);
        let deadline = cluster.deadline().max(CONNECT_TIMEOUT);
        let pod = restore_pods_and_claims::pod_name(&self.ensemble.name);
        let server = Access::new(
            &*dial,
            Destination::PodPort(&pod, restore_pods_and_claims::PORT),
            deadline,
        );
        let mut stream = match server.client().await {
            Ok(stream) => stream,
            Err(why @ Unreachable::Forbidden(_)) => return Err(self.forbidden(&why)),
            Err(_) => return Ok(None),
        };
        let listens = tokio::time::timeout(
            deadline,
            read_marker(&mut stream, restore_pods_and_claims::READY),
        )
        .await;
        Ok((listens == Ok(true)).then_some(stream))
    }

    fn failed(&self, why: &str) -> Error {
        let pod = restore_pods_and_claims::pod_name(&self.ensemble.name);
        let text = format!(
            "pod {pod} did not finish its work on the disk: {}",
            why.trim()
        );
        let cure = why.contains(PERMISSION_DENIED).then_some(
            "the volume belongs to another user: have its owner changed, or give the ensemble a \
             pod template with an init container that runs chown on the volume named data",
        );
        cure.into_iter()
            .fold(Error::new(Kind::Cluster, text), Error::hint)
    }

    fn forbidden(&self, why: &Unreachable) -> Error {
        let error = self.failed(&why.to_string());
        match why {
            Unreachable::Forbidden(denied) => error.lacking(denied),
            _ => error,
        }
    }
}

/// Returns true if the next bytes on the stream are `word`.
async fn read_marker(stream: &mut Box<dyn Stream>, word: &[u8]) -> bool {
    let mut heard = vec![0; word.len()];
    stream.read_exact(&mut heard).await.is_ok() && heard == word
}

/// Receives a file, framed as a 20-digit length followed by the content.
async fn receive_file(stream: &mut Box<dyn Stream>, copy: &mut File) -> io::Result<()> {
    let (mut size, mut piece) = ([0; 20], vec![0; CHUNK_BYTES]);
    stream.read_exact(&mut size).await?;
    let mut left: usize = String::from_utf8_lossy(&size)
        .parse()
        .map_err(io::Error::other)?;
    while 0 < left {
        let piece = &mut piece[..left.min(CHUNK_BYTES)];
        left -= stream.read_exact(piece).await?;
        copy.write_all(piece)?;
    }
    copy.sync_all()
}

/// Builds the error for a claim that another run has taken over or that is being deleted.
pub(super) fn claim_lost_error(claim: &str) -> Error {
    let text = format!("disk {claim} is not restored: someone restores to it again, or deletes it");
    Error::new(Kind::Refused, text)
}

/// Suggests a rerun, which resumes the work. An error for a missing permission gets its own hint.
pub(super) fn with_rerun_hint(error: Error) -> Error {
    match error.lacks {
        Some(_) => error,
        None => error.hint(RERUN_HINT),
    }
}
