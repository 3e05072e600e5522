//! Performs the steps of `plan::seed` until `create` can start the servers.

use std::path::Path;
use std::time::Duration;

use crate::cluster::Fault;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::restore::in_place::RestoreObjects;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::identity::new_uuid;
use crate::engine::lease::ChangeLease;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::announcement::Seeded;
use crate::ensemble::formatting::servers;
use crate::error::Error;
use crate::plan::restore;
use crate::plan::restore::Data;
use crate::plan::restore::Next;
use crate::poll;
use crate::poll::Ended;
use crate::workflow::restore::helper_pod::DiskHelper;
use crate::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::workflow::restore::surviving_disks::manual_choice_error;
use crate::workflow::restore::surviving_disks::newest_survivor;

/// The delay before repeating an unchanged step.
const RETRY_DELAY: Duration = Duration::from_millis(500);

/// The interval at which the lease is checked for renewal.
const RENEW_INTERVAL: Duration = Duration::from_secs(15);

/// The state of one seeding run.
pub(super) struct Seeding<'a> {
    pub(super) helper: &'a DiskHelper<'a>,
    pub(super) lease: &'a ChangeLease<'a>,
    pub(super) folder: &'a Path,
    /// The backup, or the survivor's data once it is read.
    pub(super) source: Option<PreparedSnapshot>,
    /// The highest epoch that was seen.
    pub(super) epoch: u32,
    pub(super) data: Data,
}

impl Seeding<'_> {
    /// Seeds the first disk and returns the new UUID.
    pub(super) async fn run(mut self) -> Result<String, Error> {
        let (fill, taken, left) = (self.helper, self.lease, self.helper.time_left());
        tokio::select! {
            biased;
            ended = poll::signal() => Err(ended.into()),
            () = tokio::time::sleep(left) => Err(Ended::Deadline(Duration::from_secs(left.as_secs())).into()),
            uuid = Box::pin(self.steps()) => uuid,
            never = Box::pin(renew_forever(fill, taken)) => never,
        }
    }

    async fn steps(&mut self) -> Result<String, Error> {
        let (context, ensemble) = (self.helper.context, self.helper.ensemble);
        // Preempt any earlier run of the same command.
        self.lease.reannounce(self.lease.change()).await?;
        // Seal first, so that servers with empty disks join instead of bootstrapping.
        context
            .cluster
            .seal(ensemble, ApplyOptions::default())
            .await?;
        self.helper.delete_pod_and_wait().await?;
        let mut last = None;
        loop {
            let found = context.cluster.restore_objects(&ensemble.name).await?;
            self.helper.check_ownership().await?;
            let next = restore::next(&self.lease.change(), &found.restore_state(), &self.data);
            if last.replace(next.clone()).as_ref() == Some(&next) {
                tokio::time::sleep(RETRY_DELAY).await;
            } else {
                context.ui.status(&describe_step(&next));
            }
            self.step(&next, &found).await?;
            if let Next::Start(uuid) = next {
                return Ok(uuid);
            }
        }
    }

    async fn step(&mut self, next: &Next, found: &RestoreObjects) -> Result<(), Error> {
        let (cluster, change) = (self.helper.context.cluster, self.lease.change());
        match next {
            Next::Stop => {
                self.data = Data::Unread;
                ignore_stale(cluster.remove_all(&found.sets).await)?;
            }
            // The pod of an earlier run may have been created late, and would keep its disk from being deleted or mounted.
            Next::Wait(_) => self.helper.delete_pod_and_wait().await?,
            Next::Read(ids) if change.aim.verb == Operation::Quorum => {
                let newest = newest_survivor(self.helper, ids, self.folder).await?;
                (self.source, self.epoch, self.data) =
                    (Some(newest.data), newest.epoch, Data::Read);
            }
            Next::Read(_) => self.data = Data::Read,
            Next::Drop(ids) => ignore_stale(cluster.remove_all(&found.disks(ids)).await)?,
            Next::Make => {
                cluster.create_first_disk(self.helper.ensemble).await?;
                self.data = Data::Made;
            }
            Next::GiveUp => {
                return Err(manual_choice_error(
                    self.helper,
                    "the other disks may have older data",
                ));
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
                cluster
                    .mark_seeded(found, self.helper.ensemble, &seeded.uuid)
                    .await?;
            }
            Next::Fence(uuid) => ignore_stale(cluster.set_identity_uuid(found, uuid).await)?,
            Next::Start(_) => {
                self.helper.delete_pod_and_wait().await?;
                hand_over_to_create(self.lease).await?;
            }
        }
        Ok(())
    }

    /// Sending deletes the data that an earlier run staged, so the announcement is updated first.
    async fn send(&self, disk: String, mut change: Announcement) -> Result<Data, Error> {
        let Some(source) = &self.source else {
            return Ok(Data::Unread);
        };
        let (aim, uuid) = (change.aim.clone(), new_uuid()?);
        change.seeded.iter_mut().for_each(|it| it.disk.clear());
        self.lease.reannounce(change).await?;
        source.send(self.helper, &uuid, Some(self.epoch)).await?;
        Ok(Data::Sent(Seeded { aim, disk, uuid }))
    }
}

/// Turns the announcement into that of an unfinished `create`.
pub(super) async fn hand_over_to_create(taken: &ChangeLease<'_>) -> Result<(), Error> {
    taken
        .reannounce(Announcement {
            aim: ChangeGoal::of(Operation::Create),
            left: true,
            ..taken.change()
        })
        .await
}

async fn renew_forever<T>(fill: &DiskHelper<'_>, taken: &ChangeLease<'_>) -> T {
    loop {
        tokio::time::sleep(RENEW_INTERVAL).await;
        let seen = fill
            .context
            .cluster
            .observe(&fill.ensemble.name, ProbeOptions::nobody())
            .await;
        if let Some(seen) = seen.ok().flatten().filter(|seen| taken.is_held_in(seen)) {
            taken.renew(&seen).await;
        }
    }
}

/// Ignores a write conflict, because the next observation replans.
fn ignore_stale(done: Result<(), Fault>) -> Result<(), Fault> {
    done.or_else(|fault| if fault.is_stale() { Ok(()) } else { Err(fault) })
}

fn describe_step(next: &Next) -> String {
    match next {
        Next::GiveUp => "the disk of server 1 is gone".to_owned(),
        Next::Stop => "stop all servers".to_owned(),
        Next::Wait(what) => format!("waiting until {what} is gone"),
        Next::Read(_) => "all servers have stopped".to_owned(),
        Next::Drop(ids) => format!("delete the data of {}", servers(ids.iter().copied())),
        Next::Make => "create a disk for server 1".to_owned(),
        Next::Send(_) => "write the data to the disk of server 1".to_owned(),
        Next::Commit(_) => "the data has arrived: from now on, --undo is not possible".to_owned(),
        Next::Swap(_) => "move the old data of server 1 to /data/before".to_owned(),
        Next::Fence(_) => "give the ensemble a new UUID, so that no old disk can join".to_owned(),
        Next::Start(_) => "start server 1, and let the others join".to_owned(),
    }
}
