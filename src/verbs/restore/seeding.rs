//! Performs the steps of `plan::seed` until `create` can start the servers.

use std::path::Path;
use std::time::Duration;

use crate::cluster::Fault;
use crate::cluster::change::making::ApplyOptions;
use crate::cluster::change::restore::site::Found;
use crate::cluster::server::asking::Asking;
use crate::engine::identity::new_uuid;
use crate::engine::turn::Taken;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Change;
use crate::ensemble::change::Seeded;
use crate::ensemble::change::Verb;
use crate::ensemble::text::servers;
use crate::error::Error;
use crate::plan::seed;
use crate::plan::seed::Data;
use crate::plan::seed::Next;
use crate::poll;
use crate::poll::Ended;
use crate::verbs::restore::fill::Fill;
use crate::verbs::restore::survivors::by_hand;
use crate::verbs::restore::survivors::newest;
use crate::verbs::restore::whole::Unpacked;

/// The delay before repeating an unchanged step.
const AGAIN: Duration = Duration::from_millis(500);

/// The interval at which the lease is checked for renewal.
const ALIVE: Duration = Duration::from_secs(15);

/// The state of one seeding run.
pub(super) struct Seeding<'a> {
    pub(super) fill: &'a Fill<'a>,
    pub(super) taken: &'a Taken<'a>,
    pub(super) folder: &'a Path,
    /// The backup, or the survivor's data once it is read.
    pub(super) source: Option<Unpacked>,
    /// The highest epoch that was seen.
    pub(super) epoch: u32,
    pub(super) data: Data,
}

impl Seeding<'_> {
    /// Seeds the first disk and returns the new UUID.
    pub(super) async fn run(mut self) -> Result<String, Error> {
        let (fill, taken, left) = (self.fill, self.taken, self.fill.left());
        tokio::select! {
            biased;
            ended = poll::signal() => Err(ended.into()),
            () = tokio::time::sleep(left) => Err(Ended::Deadline(Duration::from_secs(left.as_secs())).into()),
            uuid = Box::pin(self.steps()) => uuid,
            never = Box::pin(stay_alive(fill, taken)) => never,
        }
    }

    async fn steps(&mut self) -> Result<String, Error> {
        let (context, ensemble) = (self.fill.context, self.fill.ensemble);
        // Preempt any earlier run of the same command.
        self.taken.becomes(self.taken.change()).await?;
        // Seal first, so that servers with empty disks join instead of bootstrapping.
        context
            .cluster
            .seal(ensemble, ApplyOptions::default())
            .await?;
        self.fill.end().await?;
        let mut last = None;
        loop {
            let found = context.cluster.found(&ensemble.name).await?;
            self.fill.check_ownership().await?;
            let next = seed::next(&self.taken.change(), &found.site(), &self.data);
            if last.replace(next.clone()).as_ref() == Some(&next) {
                tokio::time::sleep(AGAIN).await;
            } else {
                context.ui.status(&words(&next));
            }
            self.step(&next, &found).await?;
            if let Next::Start(uuid) = next {
                return Ok(uuid);
            }
        }
    }

    async fn step(&mut self, next: &Next, found: &Found) -> Result<(), Error> {
        let (cluster, change) = (self.fill.context.cluster, self.taken.change());
        match next {
            Next::Stop => {
                self.data = Data::Unread;
                unless_stale(cluster.remove_all(&found.sets).await)?;
            }
            // The pod of an earlier run may have been created late, and would keep its disk from being deleted or mounted.
            Next::Wait(_) => self.fill.end().await?,
            Next::Read(ids) if change.aim.verb == Verb::Quorum => {
                let newest = newest(self.fill, ids, self.folder).await?;
                (self.source, self.epoch, self.data) =
                    (Some(newest.data), newest.epoch, Data::Read);
            }
            Next::Read(_) => self.data = Data::Read,
            Next::Drop(ids) => unless_stale(cluster.remove_all(&found.disks(ids)).await)?,
            Next::Make => {
                cluster.make_disk(self.fill.ensemble).await?;
                self.data = Data::Made;
            }
            Next::GiveUp => return Err(by_hand(self.fill, "the other disks may have older data")),
            Next::Send(disk) => self.data = self.send(disk.clone(), change).await?,
            Next::Commit(seeded) => {
                self.taken
                    .becomes(Change {
                        seeded: Some(seeded.clone()),
                        ..change
                    })
                    .await?;
            }
            Next::Swap(seeded) => {
                self.fill.swap(&seeded.uuid).await?;
                cluster
                    .mark_seeded(found, self.fill.ensemble, &seeded.uuid)
                    .await?;
            }
            Next::Fence(uuid) => unless_stale(cluster.renew_identity(found, uuid).await)?,
            Next::Start(_) => {
                self.fill.end().await?;
                hand_over(self.taken).await?;
            }
        }
        Ok(())
    }

    /// Sending deletes the data that an earlier run staged, so the announcement is updated first.
    async fn send(&self, disk: String, mut change: Change) -> Result<Data, Error> {
        let Some(source) = &self.source else {
            return Ok(Data::Unread);
        };
        let (aim, uuid) = (change.aim.clone(), new_uuid()?);
        change.seeded.iter_mut().for_each(|it| it.disk.clear());
        self.taken.becomes(change).await?;
        source.send(self.fill, &uuid, Some(self.epoch)).await?;
        Ok(Data::Sent(Seeded { aim, disk, uuid }))
    }
}

/// Turns the announcement into that of an unfinished `create`.
pub(super) async fn hand_over(taken: &Taken<'_>) -> Result<(), Error> {
    taken
        .becomes(Change {
            aim: Aim::of(Verb::Create),
            left: true,
            ..taken.change()
        })
        .await
}

async fn stay_alive<T>(fill: &Fill<'_>, taken: &Taken<'_>) -> T {
    loop {
        tokio::time::sleep(ALIVE).await;
        let seen = fill
            .context
            .cluster
            .observe(&fill.ensemble.name, Asking::nobody())
            .await;
        if let Some(seen) = seen.ok().flatten().filter(|seen| taken.is_in(seen)) {
            taken.is_alive(&seen).await;
        }
    }
}

/// Ignores a write conflict, because the next observation replans.
fn unless_stale(done: Result<(), Fault>) -> Result<(), Fault> {
    done.or_else(|fault| if fault.is_stale() { Ok(()) } else { Err(fault) })
}

fn words(next: &Next) -> String {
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
