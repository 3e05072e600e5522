//! Replaces an existing ensemble's data with a backup or the newest surviving disk, and starts
//! its servers again. It also runs `restore --undo`. The prompt of a restore is in `preflight`.

use std::cell::Cell;
use std::time::Duration;

use crate::backup::cluster::in_place_objects::restore_objects;
use crate::backup::plan::simulate::predict_steps;
use crate::backup::workflow::restore::current_access::CurrentAccess;
use crate::backup::workflow::restore::earlier_uuid;
use crate::backup::workflow::restore::executor::RestoreReconciler;
use crate::backup::workflow::restore::executor::hand_over_to_create;
use crate::backup::workflow::restore::helper_pod::DiskHelper;
use crate::backup::workflow::restore::helper_pod::Ownership;
use crate::backup::workflow::restore::helper_pod::RERUN_HINT;
use crate::backup::workflow::restore::newest_disk_selection::stale_disks_error;
use crate::backup::workflow::restore::preflight;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::safety_backup;
use crate::backup::workflow::restore::settings_for_data;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::cluster::change::lease_and_fencing::has_change_ended;
use crate::cluster::change::restore_disk::helper_pod;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::incident_hints;
use crate::engine::lease;
use crate::engine::lease::ChangeLease;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::backup::ReplaceDataFlags;
use crate::health::danger::Severity;
use crate::plan::conflict;
use crate::plan::durable_majority_checks::retention_refusal;
use crate::plan::restore;
use crate::plan::restore::Data;
use crate::plan::restore::Phase;
use crate::plan::restore::Refusal;
use crate::plan::restore::RestoreState;
use crate::plan::restore::UndoRefusal;
use crate::plan::restore::earlier_uuid::EarlierUuid;
use crate::plan::restore::step::RestoreStep;
use crate::text::text;
use crate::workflow::admission::next_pods;
use crate::workflow::change;
use crate::workflow::change::LeaseRequest;
use crate::workflow::change::Ready;
use crate::workflow::change::Release;
use crate::workflow::create::converge;
use crate::workflow::create::options::CreateOptions;
use crate::workflow::credentials::required_secrets;
use crate::workflow::guard;
use crate::zookeeper::snapshot::acl_repair::AclRepair;

/// The cleanup timeout. It is short because the user who interrupted the command is waiting.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(3);

/// An in-place restore or quorum repair.
pub(crate) struct InPlaceRestore<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) name: &'a EnsembleName,
    pub(crate) flags: &'a ReplaceDataFlags,
    pub(crate) timeout: Duration,
    pub(crate) report: &'a StepReport,
    /// Whether to back up a serving ensemble first.
    pub(crate) backs_up: bool,
}

impl InPlaceRestore<'_> {
    /// Restarts the ensemble from the newest disk that is not listed in `--lost`.
    pub(crate) async fn repair(&self, goal: ChangeGoal) -> Result<Exit, Error> {
        Box::pin(self.run(goal, None, "repair")).await
    }

    /// Replaces the ensemble's data with a backup.
    pub(crate) async fn restore(&self, backup: PreparedSnapshot) -> Result<Exit, Error> {
        let goal = ChangeGoal {
            desired: Some(backup.file.sha256.clone()),
            ..ChangeGoal::of(Operation::Restore)
        };
        Box::pin(self.run(goal, Some(backup), "restore")).await
    }

    async fn run(
        &self,
        goal: ChangeGoal,
        mut backup: Option<PreparedSnapshot>,
        what: &str,
    ) -> Result<Exit, Error> {
        let context = self.context;
        let attempt = Attempt::of(what);
        let seen = require_managed(context, self.name, what).await?;
        let objects = restore_objects(context.cluster, self.name).await?;
        let sets = objects.sets.iter().map(ToString::to_string);
        self.report.stateful_sets.replace(sets.collect());
        let state = objects.restore_state();
        let phase = Phase::of(&goal, &seen, &state);
        if let Phase::Replaced(uuid) = phase {
            context.ui.status(
                "an earlier run has replaced the data: continuing with the start of the servers",
            );
            return self.start_with_new_data(uuid).await;
        }
        lease::check_conflict(context, &seen, &goal, &attempt).await?;
        if goal == ChangeGoal::of(Operation::Quorum)
            && let Some(earlier) = EarlierUuid::of(&seen)
        {
            return Box::pin(self.take_uuid(&seen, &earlier, attempt)).await;
        }
        let consequences = if phase == Phase::Fresh {
            self.preflight(&goal, &seen, backup.as_ref(), what).await?
        } else {
            preflight::check_refusal(restore::unreachable_refusal(&seen), &seen, what)?;
            preflight::resume_warning(self.backs_up(&seen))
        };
        let mut confirmed = AclRepair::default();
        if let Some(backup) = &backup {
            let access = Box::pin(self.compare_users(&seen, backup)).await?;
            access.print_missing(intent(&seen)?);
            access.print();
            confirmed = access.repair();
        }
        let show = self.preview(&goal, &seen, state, &consequences);
        let prepare = async {
            // Prompt even when resuming, because the servers may have served clients since.
            Box::pin(self.confirm_and_back_up(&goal, &seen, &consequences)).await?;
            let request = LeaseRequest::new(context, self.name, goal.clone(), attempt);
            Ok(Ready::Acquire(request))
        };
        let perform = async |lease: &ChangeLease<'_>| {
            let now = require_managed(context, self.name, what).await?;
            if phase == Phase::Fresh {
                preflight::check_refusal(self.refusal(&goal, &seen, &now), &now, what)?;
            }
            if !phase.still_holds(&lease.change(), &seen, &now) {
                let text = format!(
                    "nothing was changed: ensemble {} is not as it was when the command began",
                    self.name
                );
                return Err(Error::new(Kind::Refused, text)
                    .hint(command!("kubectl zk status {}", self.name)));
            }
            if let Some(backup) = &mut backup {
                self.write_users(&now, backup, &confirmed).await?;
                backup.repair_acls(&confirmed)?;
            }
            self.seed(lease, &now, backup).await
        };
        let is_dry_run = self.report.is_dry_run();
        match Box::pin(change::run(
            is_dry_run,
            show,
            prepare,
            perform,
            Release::ByWork,
        ))
        .await?
        {
            Some(uuid) => self.start_with_new_data(uuid).await,
            None => Ok(Exit::Success),
        }
    }

    async fn take_uuid(
        &self,
        seen: &Observed,
        earlier: &EarlierUuid,
        attempt: Attempt<'_>,
    ) -> Result<Exit, Error> {
        let (context, ensemble) = (self.context, intent(seen)?);
        preflight::check_can_finish(context, ensemble, &self.flags.save_to).await?;
        let consequences = earlier_uuid::consequences(ensemble, earlier);
        let show = async {
            preflight::warn(context, seen, "would replace", &consequences);
            Ok(())
        };
        let prepare = async {
            let typed = self.flags.confirm.as_deref();
            preflight::confirm_by_name(context, seen, &consequences, typed)?;
            let goal = ChangeGoal::of(Operation::Create);
            let request = LeaseRequest::new(context, self.name, goal, attempt);
            Ok(Ready::Acquire(request))
        };
        let perform = async |lease: &ChangeLease<'_>| {
            earlier_uuid::take(context, ensemble, earlier, lease, self.timeout).await
        };
        let is_dry_run = self.report.is_dry_run();
        change::run(is_dry_run, show, prepare, perform, Release::ByWork).await?;
        self.report.record(earlier_uuid::steps(earlier));
        self.start(None, RestoreStep::StartWithOldData).await
    }

    async fn compare_users<'a>(
        &'a self,
        seen: &'a Observed,
        backup: &'a PreparedSnapshot,
    ) -> Result<CurrentAccess<'a>, Error> {
        let mut access =
            CurrentAccess::of_backup(self.context, seen, &backup.acls, Some(&backup.manifest))
                .await?;
        access.add_missing(intent(seen)?, &backup.secrets).await?;
        Ok(access)
    }

    /// The users may have changed during the prompt, but cannot under the lease.
    async fn write_users(
        &self,
        now: &Observed,
        backup: &PreparedSnapshot,
        confirmed: &AclRepair,
    ) -> Result<(), Error> {
        let access = Box::pin(self.compare_users(now, backup)).await?;
        if access.repair() != *confirmed {
            let text = format!(
                "nothing was restored: the users of ensemble {} have just changed",
                self.name
            );
            return Err(Error::new(Kind::Refused, text).hint(RERUN_HINT));
        }
        access.write_missing(intent(now)?).await
    }

    /// Records the steps that a real run would take under the announcement that it would make.
    async fn preview(
        &self,
        goal: &ChangeGoal,
        seen: &Observed,
        state: RestoreState,
        consequences: &str,
    ) -> Result<(), Error> {
        let context = self.context;
        if let Some(typed) = &self.flags.confirm {
            preflight::check_typed_name(self.name, typed)?;
        }
        let resolution = conflict::resolve_observed(goal, seen);
        let change =
            lease::announcement_for(context, goal, &resolution, seen.change.as_ref()).await?;
        let steps = predict_steps(change, state).ok_or_else(|| stale_disks_error(self.name))?;
        preflight::warn(context, seen, "would replace", consequences);
        self.report
            .record(self.backs_up(seen).then(|| self.backup_step()));
        self.report.record(steps);
        Ok(())
    }

    fn backup_step(&self) -> RestoreStep {
        RestoreStep::BackUp {
            folder: self.flags.save_to.display().to_string(),
        }
    }

    async fn seed(
        &self,
        lease: &ChangeLease<'_>,
        seen: &Observed,
        source: Option<PreparedSnapshot>,
    ) -> Result<String, Error> {
        let epoch = seen
            .serving()
            .map(|(_, it)| it.zxid.epoch())
            .max()
            .unwrap_or(0);
        let fill = &self.disk_helper(seen, lease)?;
        lease.mark_begun();
        let seeded = RestoreReconciler {
            folder: &self.flags.save_to,
            helper: fill,
            lease,
            source,
            epoch,
            data: Data::Unread,
            report: self.report,
            is_prepared: false,
            finished: None,
        }
        .run(self.timeout)
        .await;
        let Err(error) = seeded else {
            return seeded;
        };
        // A blocked helper pod stays, so that `status` can name the cause too.
        if let Some(step) = fill.blocked.take() {
            return Err(incident_hints::with_step(error, Some(step)));
        }
        let tidy_up = async {
            // A leftover helper pod would block the server's disk. If this fails, the next run
            // deletes it.
            drop(fill.delete_pod(false).await);
            let id = lease.id();
            has_change_ended(self.context.cluster, Some(lease.fence_token(&id))).await
        };
        let is_overtaken = tokio::time::timeout(CLEANUP_TIMEOUT, tidy_up).await == Ok(true);
        Err(self.with_recovery_hints(error, &lease.change(), seen, is_overtaken))
    }

    fn with_recovery_hints(
        &self,
        mut error: Error,
        change: &Announcement,
        seen: &Observed,
        is_overtaken: bool,
    ) -> Error {
        error.hints.retain(|it| it.unscoped() != RERUN_HINT);
        if error.kind != Kind::Refused {
            error = error.hint(RUN_AGAIN);
        }
        // After a preemption, `--undo` would discard the other command's work.
        if change.seeded.is_some() || is_overtaken {
            return error;
        }
        let disks = seen.disks.difference(&change.aim.servers).count();
        if change.aim.verb == Operation::Quorum && error.kind == Kind::Deadline && 1 < disks {
            error = error.hint(
                "if a disk can never be mounted again, and another disk has the data, add its \
                 server to --lost: it is then deleted unread",
            );
        }
        if change.aim.verb == Operation::Restore && retention_refusal(seen).is_some() {
            return error;
        }
        let undo = command!("kubectl zk restore {} --undo", self.name);
        error.hint(text!("or start the servers with their old data: {}", undo))
    }

    /// Runs the preflight checks, and returns a description of the consequences.
    async fn preflight(
        &self,
        goal: &ChangeGoal,
        seen: &Observed,
        backup: Option<&PreparedSnapshot>,
        what: &str,
    ) -> Result<String, Error> {
        let (context, folder) = (self.context, &self.flags.save_to);
        preflight::check_refusal(self.refusal(goal, seen, seen), seen, what)?;
        if let Some(backup) = backup {
            let data = &backup.profile;
            let fits = settings_for_data::require_settings(
                context,
                data,
                intent(seen)?,
                Severity::Unusable,
            );
            fits.map_err(|it| {
                it.hint(
                    "or restore under another name: a new ensemble gets the settings that its \
                     data needs",
                )
            })?;
            Box::pin(settings_for_data::require_free_space(context, data, seen)).await?;
            settings_for_data::warn_of_applications(context.ui, data);
        } else if let Some(update) = seen.max_buffer_fix().filter(|_| goal.servers.is_empty()) {
            let text = format!(
                "cannot repair ensemble {}: its data is larger than jute.maxbuffer allows, and not damaged",
                self.name
            );
            return Err(Error::new(Kind::Refused, text).hint(update));
        }
        settings_for_data::require_references(context, intent(seen)?).await?;
        Box::pin(next_pods::require_new_disk(context, seen)).await?;
        required_secrets::require_restartable(context, seen).await?;
        guard::check_restore(context, seen, goal, what).await?;
        preflight::check_can_finish(context, intent(seen)?, folder).await?;
        Ok(match backup {
            Some(it) => {
                preflight::restore_warning(context, seen, &it.manifest, self.backs_up(seen)).await
            }
            None => preflight::repair_warning(context, seen, goal).await,
        })
    }

    /// Whether there is a safety backup depends on the state that the user `confirmed`.
    fn refusal(&self, goal: &ChangeGoal, confirmed: &Observed, now: &Observed) -> Option<Refusal> {
        let lacks_backup =
            goal.verb == Operation::Restore && self.backs_up && !self.backs_up(confirmed);
        restore::refusal(goal, now)
            .or_else(|| restore::unsaved_disk_refusal(now).filter(|_| lacks_backup))
    }

    fn backs_up(&self, seen: &Observed) -> bool {
        self.backs_up && (seen.leader().is_some() || seen.is_split())
    }

    async fn confirm_and_back_up(
        &self,
        goal: &ChangeGoal,
        seen: &Observed,
        consequences: &str,
    ) -> Result<(), Error> {
        let (context, folder) = (self.context, &self.flags.save_to);
        preflight::confirm_by_name(context, seen, consequences, self.flags.confirm.as_deref())?;
        if self.backs_up(seen) {
            let backup = if seen.is_split() {
                Box::pin(safety_backup::take_of_each_leader(
                    context,
                    seen,
                    folder,
                    self.timeout,
                ))
                .await
            } else {
                Box::pin(safety_backup::take_safety_backup(
                    context,
                    self.name,
                    folder,
                    "-before-restore",
                    self.timeout,
                ))
                .await
            };
            let hint = match goal.verb {
                Operation::Quorum => "nothing was changed",
                _ => "nothing was changed; to go ahead without this backup, add --no-backup",
            };
            backup.map_err(|error| error.hint(hint))?;
            self.report.record([self.backup_step()]);
        }
        Ok(())
    }

    /// Starts the servers with their old data.
    pub(crate) async fn undo(&self) -> Result<Exit, Error> {
        let (context, name) = (self.context, self.name);
        let seen = require_managed(context, name, "restore").await?;
        let change = restore::undoable(seen.change.as_ref()).map_err(|why| {
            let status = command!("kubectl zk status {}", name);
            let hint = match &why {
                UndoRefusal::Starting => command!("kubectl zk create {}", name),
                UndoRefusal::NoRestore => status,
                UndoRefusal::Committed(goal) => goal
                    .suggestion(name)
                    .map_or(status, |it| it.purpose("finish it")),
            };
            let text = format!("cannot undo a restore of ensemble {name}: {why}");
            Error::new(Kind::Refused, text).hint(hint)
        })?;
        let old_uuid = Cell::new(None);
        let prepare = async {
            let objects = restore_objects(context.cluster, name).await?;
            let state = objects.restore_state();
            // Pin the UUID, because another restore may finish before the servers are started.
            old_uuid.set(state.uuid());
            if let Some((id, _)) = state.disks.iter().find(|(_, it)| it.going) {
                let question = format!(
                    "The claim of server {id} is being deleted. Unless its volume is retained, ITS \
                     DATA WILL BE LOST with the helper pod. Undo the restore of ensemble {name}?"
                );
                context.confirm(&question, "changed")?;
            }
            // The restore may still be running. Preempt its lease before deleting its pod.
            let lease = ChangeLease::new(context, name, change.clone(), true);
            lease.reannounce(lease.change()).await?;
            Ok(Ready::Held(lease.into()))
        };
        let perform = async |lease: &ChangeLease<'_>| {
            if helper_pod(context.cluster, name).await?.is_some() {
                let helper = self.disk_helper(&seen, lease)?;
                helper.delete_pod_and_wait().await?;
            }
            hand_over_to_create(lease).await
        };
        // `start` records the only step, also in a dry run.
        let (is_dry_run, show) = (self.report.is_dry_run(), async { Ok(()) });
        change::run(is_dry_run, show, prepare, perform, Release::ByWork).await?;
        self.start(old_uuid.take(), RestoreStep::StartWithOldData)
            .await
    }

    fn disk_helper<'a>(
        &'a self,
        seen: &'a Observed,
        lease: &'a ChangeLease<'a>,
    ) -> Result<DiskHelper<'a>, Error> {
        let ownership = Ownership::Change(lease);
        // The driver's deadline passes first, so that the error names the user's timeout.
        let timeout = self.timeout + Duration::from_secs(1);
        Ok(DiskHelper::new(
            self.context,
            intent(seen)?,
            ownership,
            timeout,
        ))
    }

    async fn start_with_new_data(&self, uuid: String) -> Result<Exit, Error> {
        self.start(Some(uuid), RestoreStep::StartWithNewData)
            .await
            .map_err(|error| match error.kind {
                Kind::Cluster | Kind::Deadline => {
                    error.hint("the data was replaced; only the start of the servers is left to do")
                }
                _ => error,
            })
    }

    async fn start(&self, uuid: Option<String>, step: RestoreStep) -> Result<Exit, Error> {
        if !self.report.is_dry_run() {
            let options =
                CreateOptions::for_resume(uuid, self.report.status_format(), self.timeout);
            Box::pin(converge(
                self.context,
                Ensemble::new(self.name.clone()),
                options,
            ))
            .await?;
        }
        self.report.record([step]);
        Ok(Exit::Success)
    }
}

fn intent(seen: &Observed) -> Result<&Ensemble, Error> {
    seen.ensemble()
        .ok_or_else(|| Error::new(Kind::Refused, Refusal::NoDisks.to_string()))
}
