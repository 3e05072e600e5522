//! The writes of a round of `apply`: it records what it is about to do, and runs one workflow.
//! It holds the timeouts for a leader election and for recording a failed creation.

use std::time::Duration;

use crate::apply::cluster::applied_record::write_applied_record;
use crate::apply::cluster::prune_protection::protect_from_pruning;
use crate::apply::plan::Stage;
use crate::apply::plan::grown_disks;
use crate::apply::workflow::certificates;
use crate::apply::workflow::earlier_backups;
use crate::apply::workflow::lookup::observe;
use crate::apply::workflow::lookup::refusal;
use crate::apply::workflow::monitoring;
use crate::apply::workflow::outcome;
use crate::apply::workflow::repairs;
use crate::apply::workflow::rounds::Run;
use crate::apply::workflow::rounds::remaining;
use crate::apply::workflow::schedule;
use crate::apply::workflow::survey::Survey;
use crate::apply::workflow::unused_claims;
use crate::apply::workflow::users;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::change::write_desired_state::set_intent;
use crate::engine::four_letter::require_probe_permission;
use crate::ensemble::Observed;
use crate::ensemble::allowance::seconds;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Change;
use crate::ensemble::store;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::rolling::update::at_size_of;
use crate::plan::unattended::down_before;
use crate::plan::unattended::ownership;
use crate::poll;
use crate::text::text;
use crate::workflow::create;
use crate::workflow::scale;
use crate::workflow::update;

/// The time allowed for an election that the run has not caused.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(30);

/// The time for recording a failed creation. It is short because the user may have pressed Ctrl-C.
const RECORD_TIMEOUT: Duration = Duration::from_secs(3);

impl Run<'_> {
    /// Returns whether there was anything to repair.
    pub(super) async fn repair(&mut self, survey: &Survey) -> Result<bool, Error> {
        let Some(seen) = survey.seen.as_ref().filter(|_| !survey.repairs.is_empty()) else {
            return Ok(false);
        };
        let changes = survey.repairs();
        if let Some(again) = changes.iter().find(|it| self.done.contains(it)) {
            return Err(refusal(
                &seen.name,
                &format!(
                    "something else keeps deleting or changing {}",
                    again.subject
                ),
            )
            .hint(self.status_command()));
        }
        let flags = self.flags.for_values(&self.forcible);
        if repairs::apply(self.context, &flags, seen, &survey.repairs).await? {
            for change in &changes {
                self.context
                    .ui
                    .status(&format!("repaired {}", change.subject));
            }
            self.done.extend(changes);
        }
        Box::pin(protect_from_pruning(self.context.cluster, &seen.name)).await?;
        Ok(true)
    }

    /// Runs the next workflow. Returns whether the run is over.
    pub(super) async fn act(&mut self, mut survey: Survey) -> Result<bool, Error> {
        let Self { context, flags, .. } = *self;
        self.attempted = Some(remaining(&survey));
        self.carry_new_users(&mut survey.users);
        match (&survey.seen, survey.stages.first().copied()) {
            (Some(seen), _)
                if seen.leader().is_none()
                    && outcome::renew(context, flags, &seen.name, &mut self.done).await? => {}
            (Some(seen), _) if survey.has_unused_claims => {
                Box::pin(unused_claims::remove(context, seen, flags.timeout)).await?;
            }
            (Some(seen), _)
                if ownership::is_own(seen)
                    && seen.leader().is_some()
                    && seen
                        .change
                        .as_ref()
                        .is_some_and(|it| users::is_own_change(&it.aim)) =>
            {
                Box::pin(users::resume(
                    context,
                    seen,
                    &survey.declaration,
                    flags.timeout,
                ))
                .await?;
            }
            (None, _) | (_, Some(Stage::Create)) => Box::pin(self.create(&survey)).await?,
            (Some(seen), Some(stage)) => {
                // The questions of the workflows have been asked.
                context.ui.assume_yes(true);
                let result = Box::pin(self.change(&survey, seen, stage)).await;
                context.ui.assume_yes(false);
                result?;
            }
            (Some(seen), None) => return Box::pin(self.finish(&survey, seen)).await,
        }
        Ok(false)
    }

    fn carry_new_users(&mut self, changes: &mut Vec<Change>) {
        changes.retain(|it| self.new_users.iter().all(|new| new.subject != it.subject));
        changes.append(&mut self.new_users);
        self.new_users.extend(
            changes
                .iter()
                .filter(|it| it.action == Action::Create)
                .cloned(),
        );
    }

    async fn create(&mut self, survey: &Survey) -> Result<(), Error> {
        let (context, seen, pending) = (
            self.context,
            survey.seen.as_ref(),
            Some(ChangeGoal::of(Operation::Create)),
        );
        if let Some(seen) = seen
            && self.begin(survey, seen, pending.clone()).await?.is_none()
        {
            return Ok(());
        }
        if seen.is_none() {
            Box::pin(earlier_backups::check(
                context,
                self.flags,
                &survey.declaration.ensemble,
                survey.backup.as_ref(),
            ))
            .await?;
        }
        let mut ensemble = survey.origin().clone();
        let is_unused = |it: &Observed| {
            it.sealed.is(&false)
                && it.disks.is_empty()
                && it
                    .members
                    .values()
                    .all(|it| it.workload.is_none() && it.pod.is_none())
        };
        if survey.current.is_none() || seen.is_some_and(is_unused) {
            let desired = Box::pin(users::prepare(
                context,
                seen,
                &survey.declaration,
                &survey.users,
            ))
            .await?;
            ensemble = at_size_of(&ensemble, &desired);
        }
        // No server has had the stored settings, and the cluster may have rejected them.
        if let Some(seen) = seen.filter(|it| it.ensemble() != Some(&ensemble))
            && set_intent(context.cluster, seen, &ensemble, &seen.leaving).await? == Written::Stale
        {
            return Ok(());
        }
        let is_outdated = ensemble != survey.declaration.ensemble;
        if let Err(mut error) = Box::pin(create::converge(
            context,
            ensemble,
            self.flags.for_create(seen.is_some()),
        ))
        .await
        {
            // Best effort: the record lets a scheduled run continue.
            let (name, record) = (
                &self.file.name,
                AppliedRecord {
                    pending,
                    ..survey.record.clone()
                },
            );
            if error.kind != Kind::Refused {
                let _ = tokio::time::timeout(
                    RECORD_TIMEOUT,
                    write_applied_record(context.cluster, name, None, &record),
                )
                .await;
            }
            if is_outdated && seen.is_some_and(|it| it.sealed.is(&false) && !it.remembered) {
                let delete = command!("kubectl zk delete {} --delete-data", name);
                error = error.hint(text!(
                    "the creation keeps the size and settings that it began with; to start over \
                     without its data: {}",
                    delete
                ));
            }
            return Err(error);
        }
        self.known_file
            .get_or_insert_with(|| survey.record.file.clone());
        self.done.push(survey.describe(Stage::Create, self.naming));
        if survey.current.is_some() {
            // The other stages could not be checked without the servers.
            self.checked = None;
        }
        Ok(())
    }

    async fn change(
        &mut self,
        survey: &Survey,
        seen: &Observed,
        stage: Stage,
    ) -> Result<(), Error> {
        let (context, flags) = (self.context, &self.flags.for_values(&self.forcible));
        Box::pin(protect_from_pruning(context.cluster, &seen.name)).await?;
        if let Stage::Scale(voters, observers) = stage {
            let options = flags.for_scale(&seen.name, voters, observers);
            if self
                .begin(survey, seen, Some(scale::aim(options.goal)))
                .await?
                .is_none()
            {
                return Ok(());
            }
            Box::pin(scale::run_without_output(context, &options, seen)).await?;
        } else {
            let desired = Box::pin(users::prepare(
                context,
                Some(seen),
                &survey.declaration,
                &survey.users,
            ))
            .await?;
            let desired = at_size_of(survey.origin(), &desired);
            let options = flags.for_update(seen, &desired);

            if self
                .begin(survey, seen, Some(update::aim(&options, &desired)))
                .await?
                .is_none()
            {
                return Ok(());
            }
            // The backups need their new image before the settings outgrow the old one.
            if store::format(survey.origin()) < store::format(&desired) {
                Box::pin(schedule::apply(
                    context,
                    &survey.declaration.ensemble,
                    survey.backup.as_ref(),
                    &survey.schedule.changes,
                ))
                .await?;
            }
            Box::pin(update::run_without_output(
                context, &options, seen, &desired,
            ))
            .await?;
            update::follow_up::advise(context, seen, &desired);
        }
        self.done.push(survey.describe(stage, self.naming));
        Ok(())
    }

    /// Records the file and the next change. The record keeps what the last file declared, until
    /// that is removed. Returns `None` after a concurrent write.
    async fn begin(
        &mut self,
        survey: &Survey,
        seen: &Observed,
        pending: Option<ChangeGoal>,
    ) -> Result<Option<AppliedRecord>, Error> {
        let mut record = AppliedRecord {
            pending,
            ..survey.record.clone()
        };
        record
            .client_certificates
            .extend(survey.declaration.client_certificates.keys().cloned());
        for (key, value) in seen.applied_record().iter().flat_map(|it| &it.defaults) {
            record
                .defaults
                .entry(key.clone())
                .or_insert_with(|| value.clone());
        }
        record.monitoring |= survey.declaration.monitoring.is_some();
        let history = &mut record.history;
        if let Some(id) = &self.flags.release {
            history.begin_release(id);
            if let Some(objects) = &self.consented {
                history.record_consent(id, objects.clone());
            }
        }
        let listing = survey.users.iter().filter(|it| it.action != Action::Update);
        history.pending_users = listing.map(|it| it.subject.clone()).collect();
        history.pending_shares.clone_from(&survey.shares);
        if let Some(other) = seen
            .applied_record()
            .filter(|it| it.file != record.file && !self.flags.is_unattended())
        {
            history.record_displaced(&other.file);
        }
        let is_retry = self.flags.is_retry(seen, &survey.declaration.ensemble);
        history.down_before = (!survey.stages.is_empty()).then(|| down_before(seen, is_retry));
        history
            .disk_sizes
            .extend(grown_disks::size_of(survey.origin()).filter(|_| !survey.stages.is_empty()));
        if survey.schedule.is_removal() {
            history.backups_removed = Some(self.context.cluster.api_time());
        } else if survey.backup.is_some() {
            history.backups_removed = None;
        }
        let written = write_applied_record(
            self.context.cluster,
            &seen.name,
            seen.applied_record(),
            &record,
        )
        .await?;
        if written == Written::Stale {
            return Ok(None);
        }
        self.known_file = Some(record.file.clone());
        Ok(Some(record))
    }

    /// Makes the changes that follow the stages. Returns whether the result was recorded.
    async fn finish(&mut self, survey: &Survey, seen: &Observed) -> Result<bool, Error> {
        let (context, declaration) = (self.context, &survey.declaration);
        if seen.leader().is_none() {
            return self.wait_for_leader(seen).await.map(|()| false);
        }
        let pending = (!survey.users.is_empty() || !survey.schedule.changes.is_empty())
            .then(ownership::users_goal);
        let Some(begun) = self.begin(survey, seen, pending).await? else {
            return Ok(false);
        };
        let mut history = begun.history.clone();
        history.pending_users.clear();
        history.pending_shares.clear();
        if survey.upkeep().next().is_some() {
            Box::pin(self.change_users(survey)).await?;
            if let Err(error) = Box::pin(self.keep_up(survey)).await {
                // The next run must not repeat these changes, because a person may revert one.
                let record = AppliedRecord {
                    history,
                    ..begun.clone()
                };
                drop(
                    write_applied_record(context.cluster, &seen.name, Some(&begun), &record).await,
                );
                return Err(error);
            }
        }
        history.finish_release();
        let record = AppliedRecord {
            history,
            client_certificates: declaration.client_certificates.keys().cloned().collect(),
            monitoring: declaration.monitoring.is_some(),
            pending: None,
            ..survey.record.clone()
        };
        Ok(
            write_applied_record(context.cluster, &seen.name, Some(&begun), &record).await?
                == Written::Done,
        )
    }

    async fn change_users(&mut self, survey: &Survey) -> Result<(), Error> {
        if survey.users.is_empty() {
            return Ok(());
        }
        self.foreign_paths = Box::pin(users::apply(
            self.context,
            &survey.declaration,
            &survey.users,
            &survey.weakenings,
            &survey.shares,
            self.flags.timeout,
        ))
        .await?;
        self.new_users.clear();
        self.done.extend_from_slice(&survey.users);
        Ok(())
    }

    /// Each part runs even without changes of its own, because an earlier one may have caused some.
    async fn keep_up(&mut self, survey: &Survey) -> Result<(), Error> {
        let (context, declaration, timeout) =
            (self.context, &survey.declaration, self.flags.timeout);
        Box::pin(certificates::apply(
            context,
            declaration,
            &survey.certificates,
            timeout,
        ))
        .await?;
        self.done.extend_from_slice(&survey.certificates);
        if Box::pin(schedule::apply(
            context,
            &declaration.ensemble,
            survey.backup.as_ref(),
            &survey.schedule.changes,
        ))
        .await?
        {
            self.done.extend_from_slice(&survey.schedule.changes);
        }
        Box::pin(monitoring::apply(
            context,
            declaration,
            &survey.monitoring,
            timeout,
        ))
        .await?;
        self.done.extend_from_slice(&survey.monitoring);
        Ok(())
    }

    async fn wait_for_leader(&self, seen: &Observed) -> Result<(), Error> {
        let (context, name) = (self.context, &seen.name);
        require_probe_permission(context, seen).await?;
        context
            .ui
            .status(&format!("waiting for ensemble {name} to elect a leader"));
        let timeout = context.fit_timeout(self.flags.timeout, seen);
        // The servers need time to load renewed certificates.
        let patience = if self.done.is_empty() {
            timeout.min(ELECTION_TIMEOUT + seconds(seen.allowance().snapshot))
        } else {
            timeout
        };
        let elected = poll::until(patience, || async {
            Ok(observe(context, name)
                .await?
                .is_none_or(|it| it.leader().is_some())
                .then_some(()))
        });
        elected.await.map_err(|error: Error| match error.kind {
            Kind::Deadline => {
                let text = format!(
                    "ensemble {name} has the settings of its file, but no quorum: {}",
                    seen.no_quorum_reason()
                );
                Error::new(Kind::Cluster, text).hint(self.status_command())
            }
            _ => error,
        })
    }
}
