//! Replaces an existing ensemble's data with a backup or the newest surviving disk. Orders the
//! confirmation, the change lease, the seeding and the restart.

use std::path::PathBuf;
use std::time::Duration;

use futures::future::LocalBoxFuture;

use crate::cluster::change::announce::Relied;
use crate::engine::Context;
use crate::engine::refused::Attempt;
use crate::engine::refused::RUN_AGAIN;
use crate::engine::target::ours;
use crate::engine::turn;
use crate::engine::turn::Taken;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Change;
use crate::ensemble::change::Verb;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::backup::Replacing;
use crate::plan::fit::Severity;
use crate::plan::seed;
use crate::plan::seed::Data;
use crate::plan::seed::Refusal;
use crate::plan::seed::only_starts;
use crate::rights::need::Need;
use crate::verbs::restore::before;
use crate::verbs::restore::fill::Fill;
use crate::verbs::restore::fill::Ownership;
use crate::verbs::restore::fit;
use crate::verbs::restore::seeding::Seeding;
use crate::verbs::restore::seeding::hand_over;
use crate::verbs::restore::whole::Unpacked;

/// The cleanup timeout. It is short because the user who interrupted the command is waiting.
const FAREWELL: Duration = Duration::from_secs(3);

type Done<'a> = LocalBoxFuture<'a, Result<Exit, Error>>;

/// Callbacks into other verbs.
pub(crate) struct Others {
    /// Backs the ensemble up to a folder.
    pub(crate) back_up:
        for<'a> fn(&'a Context<'a>, &'a EnsembleName, PathBuf, Duration) -> Done<'a>,
    /// Starts the servers. If a UUID is given, the disk must have it.
    pub(crate) start:
        for<'a> fn(&'a Context<'a>, &'a EnsembleName, Option<String>, Duration) -> Done<'a>,
    /// The permissions for filling a disk and for starting servers.
    pub(crate) needs: [&'static [Need]; 2],
}

/// An in-place restore or quorum repair.
pub(crate) struct InPlace<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) name: &'a EnsembleName,
    pub(crate) flags: &'a Replacing,
    pub(crate) timeout: Duration,
    /// Whether to back up a serving ensemble first.
    pub(crate) backs_up: bool,
    pub(crate) others: &'a Others,
}

impl InPlace<'_> {
    /// Restarts the ensemble from the newest disk that is not listed in `--lost`.
    pub(crate) async fn repair(&self, aim: Aim) -> Result<Exit, Error> {
        Box::pin(self.run(aim, None, "repair")).await
    }

    /// Replaces the ensemble's data with a backup.
    pub(super) async fn restore(&self, backup: Unpacked) -> Result<Exit, Error> {
        let aim = Aim {
            desired: Some(backup.file.sha256.clone()),
            ..Aim::of(Verb::Restore)
        };
        Box::pin(self.run(aim, Some(backup), "restore")).await
    }

    async fn run(&self, aim: Aim, backup: Option<Unpacked>, what: &str) -> Result<Exit, Error> {
        let (context, attempt) = (
            self.context,
            Attempt {
                what,
                ..Attempt::deletion()
            },
        );
        let seen = ours(context, self.name, what).await?;
        let site = context.cluster.found(self.name).await?.site();
        if let Some(uuid) = only_starts(&aim, &seen, &site) {
            context.ui.status(
                "an earlier run has replaced the data: continuing with the start of the servers",
            );
            return self.start_with_new_data(uuid).await;
        }
        turn::check(context, &seen, &aim, &attempt).await?;
        // Prompt even when resuming, because the servers may have served clients since.
        let seeded = seen
            .change
            .as_ref()
            .filter(|it| it.aim == aim)
            .and_then(|it| it.seeded.clone())
            .filter(|it| it.aim == aim);
        if seeded.is_none() {
            self.prepare(&aim, &seen, backup.as_ref(), what).await?;
        } else {
            before::may_begin(context, seed::silent(&seen), &seen, what)?;
            let cost = before::of_going_on(self.backs_up(&seen));
            self.ask_and_back_up(&aim, &seen, &cost).await?;
        }
        let taken = turn::take(context, self.name, &aim, Relied::All, &attempt).await?;
        let work = async {
            let now = ours(context, self.name, what).await?;
            if seeded.is_none() {
                before::may_begin(context, seed::refusal(&aim, &now), &now, what)?;
            }
            let is_other = seeded.is_some() && taken.change().seeded != seeded;
            if is_other || seen.leader().is_none() && now.leader().is_some() {
                let text = format!(
                    "nothing was changed: ensemble {} is not as it was when the command began",
                    self.name
                );
                return Err(Error::new(Kind::Refused, text)
                    .hint(context.in_namespace(&format!("kubectl zk status {}", self.name))));
            }
            self.seed(&taken, &now, backup).await
        };
        let uuid = taken.leaving_on_error(Box::pin(work)).await?;
        self.start_with_new_data(uuid).await
    }

    async fn seed(
        &self,
        taken: &Taken<'_>,
        seen: &Observed,
        source: Option<Unpacked>,
    ) -> Result<String, Error> {
        let epoch = seen
            .serving()
            .map(|(_, it)| it.zxid.epoch())
            .max()
            .unwrap_or(0);
        let fill = &self.fill(seen, taken)?;
        taken.begins();
        let seeded = Seeding {
            folder: &self.flags.save_to,
            fill,
            taken,
            source,
            epoch,
            data: Data::Unread,
        }
        .run()
        .await;
        let Err(error) = seeded else {
            return seeded;
        };
        let tidy_up = async {
            // A leftover helper pod would block the server's disk. If this fails, the next run
            // deletes it.
            drop(fill.delete_pod().await);
            let id = taken.id();
            self.context.cluster.has_ended(Some(taken.held(&id))).await
        };
        let is_overtaken = tokio::time::timeout(FAREWELL, tidy_up).await == Ok(true);
        Err(self.with_ways_on(error, &taken.change(), seen, is_overtaken))
    }

    fn with_ways_on(
        &self,
        mut error: Error,
        change: &Change,
        seen: &Observed,
        is_overtaken: bool,
    ) -> Error {
        error.hints.retain(|it| !RUN_AGAIN.starts_with(it));
        if error.kind != Kind::Refused {
            error = error.hint(RUN_AGAIN);
        }
        // After a preemption, `--undo` would discard the other command's work.
        if change.seeded.is_some() || is_overtaken {
            return error;
        }
        let disks = seen.disks.difference(&change.aim.servers).count();
        if change.aim.verb == Verb::Quorum && error.kind == Kind::Deadline && 1 < disks {
            error = error.hint("if a disk can never be mounted again, and another disk has the data, add its server to --lost: it is then deleted unread");
        }
        let undo = self
            .context
            .in_namespace(&format!("kubectl zk restore {} --undo", self.name));
        error.hint(format!("or start the servers with their old data: {undo}"))
    }

    /// Runs the preflight checks, prompts, and takes the safety backup.
    async fn prepare(
        &self,
        aim: &Aim,
        seen: &Observed,
        backup: Option<&Unpacked>,
        what: &str,
    ) -> Result<(), Error> {
        let (context, folder) = (self.context, &self.flags.save_to);
        before::may_begin(context, seed::refusal(aim, seen), seen, what)?;
        if let Some(backup) = backup {
            let data = &backup.profile;
            let fits = fit::require(context, data, intent(seen)?, Severity::Unusable);
            fits.map_err(|it| it.hint("or restore under another name: a new ensemble gets the settings that its data needs"))?;
            Box::pin(fit::require_free_space(context, data, seen)).await?;
            fit::warn_of_applications(context.ui, data);
        } else if let Some(update) = seen.max_buffer_fix().filter(|_| aim.servers.is_empty()) {
            let text = format!(
                "cannot repair ensemble {}: its data is larger than jute.maxbuffer allows, and not damaged",
                self.name
            );
            return Err(Error::new(Kind::Refused, text).hint(context.in_namespace(&update)));
        }
        fit::require_references(context, intent(seen)?).await?;
        before::can_finish(context, intent(seen)?, self.others.needs, folder).await?;
        let cost = match backup {
            Some(it) => before::of_backup(context, seen, &it.manifest, self.backs_up(seen)).await,
            None => before::of_quorum(context, seen, aim).await,
        };
        self.ask_and_back_up(aim, seen, &cost).await
    }

    fn backs_up(&self, seen: &Observed) -> bool {
        self.backs_up && seen.leader().is_some()
    }

    async fn ask_and_back_up(&self, aim: &Aim, seen: &Observed, cost: &str) -> Result<(), Error> {
        let (context, folder) = (self.context, &self.flags.save_to);
        before::ask(context, seen, cost, self.flags.confirm.as_deref())?;
        if self.backs_up(seen) {
            let taken =
                (self.others.back_up)(context, self.name, folder.clone(), self.timeout).await;
            let hint = match aim.verb {
                Verb::Quorum => "nothing was changed",
                _ => "nothing was changed; to go ahead without this backup, add --no-backup",
            };
            taken.map_err(|error| error.hint(hint))?;
        }
        Ok(())
    }

    /// Starts the servers with their old data.
    pub(super) async fn undo(&self) -> Result<Exit, Error> {
        let (context, name) = (self.context, self.name);
        let seen = ours(context, name, "restore").await?;
        let refused = |why: &str, hint: &str| {
            Error::new(
                Kind::Refused,
                format!("cannot undo a restore of ensemble {name}: {why}"),
            )
            .hint(context.in_namespace(hint))
        };
        // An earlier run has already handed over to `create`.
        if seen
            .change
            .as_ref()
            .is_some_and(|it| it.aim.verb == Verb::Create && it.seeded.is_none())
        {
            return Err(refused(
                "only the start of its servers is left to do",
                &format!("kubectl zk create {name}"),
            ));
        }
        let Some(change) = seen.change.clone().filter(|it| it.aim.verb.seeds()) else {
            return Err(refused(
                "none is under way",
                &format!("kubectl zk status {name}"),
            ));
        };
        if change.seeded.is_some() {
            let finish = format!(
                "finish it: {}",
                change.aim.command(name).unwrap_or_default()
            );
            return Err(refused("its data is already being replaced", &finish));
        }
        // Pin the UUID, because another restore may finish before the servers are started.
        let old = context.cluster.found(name).await?.site().uuid();
        let taken = Taken::new(context, name, change, true);
        if context.cluster.helper_pod(name).await?.is_some() {
            // The restore may still be running. Preempt its lease before deleting its pod.
            taken.becomes(taken.change()).await?;
            self.fill(&seen, &taken)?.end().await?;
        }
        hand_over(&taken).await?;
        self.start(old).await
    }

    fn fill<'a>(&'a self, seen: &'a Observed, taken: &'a Taken<'a>) -> Result<Fill<'a>, Error> {
        let ownership = Ownership::Change(taken);
        Ok(Fill::new(
            self.context,
            intent(seen)?,
            ownership,
            self.timeout,
        ))
    }

    async fn start_with_new_data(&self, uuid: String) -> Result<Exit, Error> {
        self.start(Some(uuid))
            .await
            .map_err(|error| match error.kind {
                Kind::Cluster | Kind::Deadline => {
                    error.hint("the data was replaced; only the start of the servers is left to do")
                }
                _ => error,
            })
    }

    async fn start(&self, uuid: Option<String>) -> Result<Exit, Error> {
        (self.others.start)(self.context, self.name, uuid, self.timeout).await
    }
}

fn intent(seen: &Observed) -> Result<&Ensemble, Error> {
    seen.ensemble()
        .ok_or_else(|| Error::new(Kind::Refused, Refusal::NoDisks.to_string()))
}
