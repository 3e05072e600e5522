//! Performs the steps of `plan::restore` until `create` can start the servers.
//! It drives an in-place restore, and holds the interval at which it checks the change lease.

use std::path::Path;
use std::time::Duration;

use crate::backup::cluster::in_place_objects::RestoreObjects;
use crate::backup::cluster::in_place_objects::create_first_disk;
use crate::backup::cluster::in_place_objects::mark_seeded;
use crate::backup::cluster::in_place_objects::restore_objects;
use crate::backup::cluster::in_place_objects::set_identity_uuid;
use crate::backup::workflow::restore::current_access::CurrentAccess;
use crate::backup::workflow::restore::helper_pod::DiskHelper;
use crate::backup::workflow::restore::newest_disk_selection::newest_survivor;
use crate::backup::workflow::restore::newest_disk_selection::stale_disks_error;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::cluster::Fault;
use crate::cluster::change::apply;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::server_creation_and_removal::remove_all;
use crate::cluster::observe::node_candidates::add_node_candidates;
use crate::cluster::observe::observe;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::driver::control_loop::Decision;
use crate::engine::driver::control_loop::Reconciler;
use crate::engine::driver::control_loop::reconcile;
use crate::engine::executor::StepOutcome;
use crate::engine::ids_and_passwords::new_uuid;
use crate::engine::lease::ChangeLease;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::announcement::Seeded;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::incident;
use crate::plan::incident::exclusive_changes;
use crate::plan::restore;
use crate::plan::restore::Data;
use crate::plan::restore::Next;
use crate::poll;
use crate::poll::Pace;

/// The interval at which the lease is checked for renewal.
const RENEW_INTERVAL: Duration = Duration::from_secs(15);

/// The state of one in-place restore.
pub(super) struct RestoreReconciler<'a> {
    pub(super) helper: &'a DiskHelper<'a>,
    pub(super) lease: &'a ChangeLease<'a>,
    pub(super) report: &'a StepReport,
    pub(super) folder: &'a Path,
    /// The backup, or the survivor's data once it is read.
    pub(super) source: Option<PreparedSnapshot>,
    /// The highest epoch that was seen.
    pub(super) epoch: u32,
    pub(super) data: Data,
    /// Whether earlier runs have been preempted and the ensemble is sealed.
    pub(super) is_prepared: bool,
    /// The new UUID, once the change has been handed over to `create`.
    pub(super) finished: Option<String>,
}

impl RestoreReconciler<'_> {
    /// Replaces the data and returns the new UUID.
    pub(super) async fn run(self, timeout: Duration) -> Result<String, Error> {
        let Self { helper, lease, .. } = self;
        let pace = Pace::default();
        let allowance = helper.ensemble.timeout_allowance();
        pace.allow(helper.context.cluster.extra_time(allowance));

        // A transfer can outlast the lease, so it is renewed beside the steps.
        tokio::select! {
            biased;
            uuid = Box::pin(reconcile(helper.context, &helper.ensemble.name, Some(lease), &pace, timeout, self)) => uuid,
            error = Box::pin(renew_until_stuck(helper, lease)) => Err(error),
        }
    }

    async fn prepare(&mut self) -> Result<(), Error> {
        // Preempt any earlier run of the same command.
        self.lease.reannounce(self.lease.change()).await?;
        // Seal first, so that servers with empty disks join instead of bootstrapping.
        let cluster = self.helper.context.cluster;
        apply::seal(cluster, self.helper.ensemble, ApplyOptions::default()).await?;
        self.helper.delete_pod_and_wait().await?;
        self.is_prepared = true;
        Ok(())
    }

    async fn step(&mut self, next: &Next, found: &RestoreObjects) -> Result<(), Error> {
        let (cluster, change) = (self.helper.context.cluster, self.lease.change());
        match next {
            Next::Stop => {
                self.data = Data::Unread;
                ignore_stale(remove_all(cluster, &found.sets).await)?;
            }
            // The pod of an earlier run may have been created late, and would keep its disk from being deleted or mounted.
            Next::Wait(_) => self.helper.delete_pod_and_wait().await?,
            Next::Read(ids) if change.aim.verb == Operation::Quorum => {
                let mut newest =
                    Box::pin(newest_survivor(self.helper, found, ids, self.folder)).await?;
                let repair = {
                    let (context, name) = (self.helper.context, &self.helper.ensemble.name);
                    let access =
                        CurrentAccess::of_survivor(context, name, &newest.data.acls).await?;
                    access.print();
                    access.repair()
                };
                newest.data.repair_acls(&repair)?;
                (self.source, self.epoch, self.data) =
                    (Some(newest.data), newest.epoch, Data::Read);
            }
            Next::Read(_) => self.data = Data::Read,
            Next::Drop(ids) => ignore_stale(remove_all(cluster, &found.disks(ids)).await)?,
            Next::Make => {
                create_first_disk(cluster, self.helper.ensemble).await?;
                self.data = Data::Made;
            }
            Next::GiveUp => {
                return Err(stale_disks_error(&self.helper.ensemble.name));
            }
            Next::Send(disk) => self.data = self.send(disk.clone(), change).await?,
            Next::Commit(seeded) => {
                self.lease
                    .reannounce(Announcement {
                        seeded: Some(seeded.clone()),
                        ..change
                    })
                    .await?;
            }
            Next::Swap(seeded) => {
                self.helper.swap(&seeded.uuid).await?;
                self.mark(found, seeded).await?;
            }
            Next::Fence(uuid) => ignore_stale(set_identity_uuid(cluster, found, uuid).await)?,
            Next::Start(_) => {
                self.helper.delete_pod_and_wait().await?;
                hand_over_to_create(self.lease).await?;
            }
        }
        Ok(())
    }

    /// From Kubernetes 1.37, a claim's status changes whenever a pod begins or ceases to use it. Another
    /// swap would therefore outdate every observation, so only the claim is read again.
    async fn mark(&self, found: &RestoreObjects, seeded: &Seeded) -> Result<(), Error> {
        let (cluster, ensemble) = (self.helper.context.cluster, self.helper.ensemble);
        if mark_seeded(cluster, found, ensemble, seeded).await? {
            return Ok(());
        }
        let again = || async {
            let now = restore_objects(cluster, &ensemble.name).await?;
            self.helper.check_ownership().await?;
            Ok(mark_seeded(cluster, &now, ensemble, seeded)
                .await?
                .then_some(()))
        };
        poll::until(self.helper.time_left(), again).await
    }

    /// Sending deletes the data that an earlier run staged, so the announcement is updated first.
    async fn send(&self, disk: String, mut change: Announcement) -> Result<Data, Error> {
        let Some(source) = &self.source else {
            return Ok(Data::Unread);
        };
        let (goal, uuid) = (change.aim.clone(), new_uuid()?);
        change.seeded.iter_mut().for_each(|it| it.disk.clear());
        self.lease.reannounce(change).await?;
        source.send(self.helper, &uuid, Some(self.epoch)).await?;
        Ok(Data::Sent(Seeded {
            aim: goal,
            disk,
            uuid,
        }))
    }
}

impl Reconciler for RestoreReconciler<'_> {
    type Observation = RestoreObjects;
    type Step = Next;
    type Output = String;

    async fn decide(&mut self) -> Result<Decision<Self>, Error> {
        if let Some(uuid) = self.finished.take() {
            return Ok(Decision::Done(uuid));
        }
        if !self.is_prepared {
            self.prepare().await?;
        }
        let cluster = self.helper.context.cluster;
        let objects = restore_objects(cluster, &self.helper.ensemble.name).await?;
        self.helper.check_ownership().await?;
        let next = restore::next(&self.lease.change(), &objects.restore_state(), &self.data);
        Ok(Decision::Do(next, objects))
    }

    fn is_immediate(_: &Next) -> bool {
        true
    }

    async fn perform(&mut self, next: Next, objects: RestoreObjects) -> Result<StepOutcome, Error> {
        Box::pin(self.step(&next, &objects)).await?;
        if !matches!(next, Next::Wait(_)) {
            self.helper.blocked.take();
        }
        match next {
            // This step is recorded once the servers have started.
            Next::Start(uuid) => self.finished = Some(uuid),
            next => self.report.record(next.step(self.lease.change().aim.verb)),
        }
        Ok(StepOutcome::Done)
    }
}

/// Turns the announcement into that of an unfinished `create`.
pub(super) async fn hand_over_to_create(lease: &ChangeLease<'_>) -> Result<(), Error> {
    lease
        .reannounce(Announcement {
            aim: ChangeGoal::of(Operation::Create),
            left: true,
            ..lease.change()
        })
        .await
}

async fn renew_until_stuck(helper: &DiskHelper<'_>, lease: &ChangeLease<'_>) -> Error {
    let (cluster, name) = (helper.context.cluster, &helper.ensemble.name);
    loop {
        tokio::time::sleep(RENEW_INTERVAL).await;
        let seen = observe(cluster, name, ProbeOptions::nobody()).await;
        if let Some(mut seen) = seen.ok().flatten().filter(|seen| lease.is_held_in(seen)) {
            lease.renew(&seen).await;
            add_node_candidates(cluster, &mut seen).await;
            let step = exclusive_changes::is_blocked(&seen).then(|| incident::cure(&seen));
            helper.blocked.replace(step.flatten());
            if incident::restores_in_vain(&seen) {
                let text = format!(
                    "the data of ensemble {name} cannot be replaced, because a node has failed"
                );
                return Error::new(Kind::Refused, text);
            }
        }
    }
}

/// Ignores a write conflict, because the next observation replans.
pub(super) fn ignore_stale(done: Result<(), Fault>) -> Result<(), Fault> {
    done.or_else(|fault| if fault.is_stale() { Ok(()) } else { Err(fault) })
}
