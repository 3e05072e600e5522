//! Applies one file in rounds. Each waits for the lease, compares anew and runs one workflow, so
//! that a killed or an overlapping run needs no special case.

use std::time::Duration;

use crate::cluster::Fault;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::four_letter::require_probe_permission;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Change;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::diff::Naming;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::ensemble_file::EnsembleFile;
use crate::plan::apply::Stage;
use crate::plan::apply::at_size_of;
use crate::plan::apply::ownership;
use crate::plan::conflict::Resolution;
use crate::plan::conflict::resolve_observed;
use crate::poll;
use crate::workflow::apply::certificates;
use crate::workflow::apply::monitoring;
use crate::workflow::apply::options::ApplyFlags;
use crate::workflow::apply::preflight;
use crate::workflow::apply::preflight::refusal;
use crate::workflow::apply::schedule;
use crate::workflow::apply::survey::Survey;
use crate::workflow::apply::survey::observe;
use crate::workflow::apply::users;
use crate::workflow::create;
use crate::workflow::scale;
use crate::workflow::update;

/// A run needs up to five rounds, and more for each step of another run that it waits for.
const MAX_ROUNDS: usize = 100;

/// The number of conflicting writes that a run attributes to another run.
const MAX_COLLISIONS: usize = 5;

/// The time allowed for an election that the run has not caused.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(30);

/// The time for recording a failed creation. It is short because the user may have pressed Ctrl-C.
const RECORD_TIMEOUT: Duration = Duration::from_secs(3);

/// Returns the changes that were made, or planned in a dry run, and how the run ended.
pub(crate) async fn run(
    context: &Context<'_>,
    file: &EnsembleFile,
    flags: &ApplyFlags,
    naming: Naming,
) -> (Vec<Change>, Result<(), Error>) {
    let mut run = Run {
        context,
        file,
        flags,
        naming,
        done: Vec::new(),
        new_users: Vec::new(),
        known_file: None,
        checked: None,
        attempted: None,
        collisions: 0,
    };
    let mut result = Box::pin(run.converge()).await;
    let is_stopped = result
        .as_ref()
        .is_err_and(|it| matches!(it.kind, Kind::Interrupted | Kind::Terminated));
    if flags.is_dry_run() || is_stopped {
        return (run.done, result);
    }
    if result.is_err()
        && flags.scheduled
        && let Err(error) = Box::pin(run.renew()).await
    {
        context
            .ui
            .warning(&format!("no certificate was renewed: {error}"));
    }
    if run.attempted.is_some() {
        let protected = Box::pin(context.cluster.protect_from_pruning(&file.name)).await;
        result = result.and(protected.map_err(Error::from));
    }
    (run.done, result)
}

struct Run<'a> {
    context: &'a Context<'a>,
    file: &'a EnsembleFile,
    flags: &'a ApplyFlags,
    naming: Naming,
    done: Vec<Change>,
    /// The users to create. A rollout makes them look complete before their logins are tried.
    new_users: Vec<Change>,
    /// The hash of the file that managed the ensemble when this run last looked.
    known_file: Option<String>,
    /// The stages that have been checked and confirmed.
    checked: Option<Vec<Stage>>,
    /// What remained when the last round began to write.
    attempted: Option<(Option<Stage>, usize)>,
    collisions: usize,
}

fn remaining(survey: &Survey) -> (Option<Stage>, usize) {
    match survey.stages.first() {
        Some(stage) => (Some(*stage), 0),
        None => (None, survey.upkeep().count()),
    }
}

fn is_held(seen: &Observed) -> bool {
    seen.change
        .as_ref()
        .is_some_and(|it| it.is_lease_held(seen.now))
}

impl Run<'_> {
    async fn converge(&mut self) -> Result<(), Error> {
        for _ in 0..MAX_ROUNDS {
            match Box::pin(self.round()).await {
                Ok(true) => return Ok(()),
                Err(error) if !Box::pin(self.has_lost_race(&error)).await => return Err(error),
                _ => {}
            }
        }
        Err(refusal(&self.file.name, "something else keeps changing it")
            .hint(self.status_command()))
    }

    /// Whether another run may have caused the failure, by taking the lease or doing the same work.
    async fn has_lost_race(&mut self, error: &Error) -> bool {
        if !matches!(error.kind, Kind::Refused | Kind::Cluster | Kind::NotFound)
            || error.lacks.is_some()
            || self.flags.is_dry_run()
        {
            return false;
        }
        // Secrets and the objects of backups and monitoring are written without the lease.
        if self.collisions < MAX_COLLISIONS
            && error
                .find_cause()
                .is_some_and(|it: &Fault| it.is_conflict() || it.is_already_exists())
        {
            self.collisions += 1;
            tokio::time::sleep(Duration::from_secs(1)).await;
            return true;
        }
        let Ok(Some(seen)) = observe(self.context, &self.file.name).await else {
            return false;
        };
        if is_held(&seen) {
            return true;
        }
        let Some(before) = self.attempted else {
            return false;
        };
        let Ok(survey) = Survey::take(self.context, self.file, Some(seen)).await else {
            return false;
        };
        *self.attempted.insert(remaining(&survey)) != before
    }

    /// Returns whether the run is over.
    async fn round(&mut self) -> Result<bool, Error> {
        let Self {
            context,
            file,
            flags,
            ..
        } = *self;
        let seen = observe(context, &file.name).await?;
        let stored = seen.as_ref().and_then(Observed::applied_record);
        self.known_file = self
            .known_file
            .take()
            .or_else(|| stored.map(|it| it.file.clone()));
        if let Some(seen) = seen.as_ref().filter(|it| is_held(it)) {
            return Box::pin(self.wait_for_step(seen)).await.map(|()| false);
        }
        if let Some(seen) = &seen {
            preflight::check_other_change(context, flags, seen).await?;
        } else if self.known_file.is_some() {
            return Err(refusal(&file.name, "it was deleted meanwhile").hint(self.status_command()));
        }
        Box::pin(preflight::check_bootstrap(
            context,
            flags,
            &file.name,
            seen.as_ref(),
        ))
        .await?;
        let mut survey = Box::pin(Survey::take(context, file, seen)).await?;
        self.check_superseded(&survey)?;
        let deletes = Box::pin(preflight::check_flags(context, flags, &survey)).await?;
        if !self
            .checked
            .as_ref()
            .is_some_and(|it| it.ends_with(&survey.stages))
        {
            Box::pin(preflight::check_stages(context, flags, &survey)).await?;
            if flags.is_dry_run() {
                self.done = survey.changes(self.naming);
                return Ok(true);
            }
            preflight::confirm(context, &survey, deletes)?;
            self.checked = Some(survey.stages.clone());
        }
        self.attempted = Some(remaining(&survey));
        self.carry_new_users(&mut survey.users);
        match (&survey.seen, survey.stages.first().copied()) {
            (Some(seen), _) if seen.leader().is_none() && self.renew().await? => {}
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

    /// Waits until the holder of the lease has finished its step. As for the holder, each rolling
    /// restart of a TLS migration has its own deadline.
    async fn wait_for_step(&self, seen: &Observed) -> Result<(), Error> {
        let (context, name) = (self.context, &seen.name);
        let change = seen
            .change
            .as_ref()
            .map(|it| it.describe(seen.now))
            .unwrap_or_default();
        context.ui.status(&format!(
            "waiting for another change of ensemble {name}: {change}"
        ));
        let step = |it: &Observed| {
            (
                it.change
                    .as_ref()
                    .map(|it| (it.aim.verb, it.aim.changes_logins())),
                it.ensemble().map(|it| it.security.tls),
            )
        };
        let free = poll::until(self.flags.timeout, || async {
            match Box::pin(context.cluster.observe(name, ProbeOptions::nobody())).await {
                Err(fault) if fault.is_transient() => Ok(None),
                now => Ok(now?
                    .is_none_or(|it| !is_held(&it) || step(&it) != step(seen))
                    .then_some(())),
            }
        });
        free.await.map_err(|error: Error| match error.kind {
            Kind::Deadline => Error::new(
                Kind::Deadline,
                format!("could not configure ensemble {name} in time: {change}"),
            )
            .hint(self.status_command())
            .hint(RUN_AGAIN),
            _ => error,
        })
    }

    /// Of two files that are applied at once, the one that is recorded later wins.
    fn check_superseded(&self, survey: &Survey) -> Result<(), Error> {
        let stored = survey.seen.as_ref().and_then(Observed::applied_record);
        match stored.zip(self.known_file.as_ref()) {
            Some((stored, known)) if stored.file != *known && stored.file != survey.record.file => {
                Err(
                    refusal(&self.file.name, "a different file was applied meanwhile")
                        .hint(format!("if this file is the right one, {RUN_AGAIN}")),
                )
            }
            _ => Ok(()),
        }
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
            && context
                .cluster
                .set_intent(seen, &ensemble, &seen.leaving)
                .await?
                == Written::Stale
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
                    context.cluster.write_applied_record(name, None, &record),
                )
                .await;
            }
            if is_outdated && seen.is_some_and(|it| it.sealed.is(&false) && !it.remembered) {
                let delete =
                    context.in_namespace(&command!("kubectl zk delete {} --delete-data", name));
                error = error.hint(format!(
                    "the creation keeps the size and settings that it began with; to start over \
                     without its data: {delete}"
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
        let Self { context, flags, .. } = *self;
        Box::pin(context.cluster.protect_from_pruning(&seen.name)).await?;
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
        let written = self
            .context
            .cluster
            .write_applied_record(&seen.name, seen.applied_record(), &record)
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
        let pending = (!survey.users.is_empty()).then(ownership::users_goal);
        let Some(begun) = self.begin(survey, seen, pending).await? else {
            return Ok(false);
        };
        if survey.upkeep().next().is_some() {
            Box::pin(self.keep_up(survey)).await?;
        }
        if let Some(problem) =
            ownership::foreign_change(seen).or_else(|| seen.verify().err().map(|it| it.to_string()))
        {
            context.ui.warning(&format!(
                "ensemble {} has a quorum, but {problem}: {}",
                seen.name,
                self.status_command()
            ));
        }
        let record = AppliedRecord {
            client_certificates: declaration.client_certificates.keys().cloned().collect(),
            monitoring: declaration.monitoring.is_some(),
            pending: None,
            ..survey.record.clone()
        };
        Ok(context
            .cluster
            .write_applied_record(&seen.name, Some(&begun), &record)
            .await?
            == Written::Done)
    }

    /// Each part runs even without changes of its own, because an earlier one may have caused some.
    async fn keep_up(&mut self, survey: &Survey) -> Result<(), Error> {
        let (context, declaration, timeout) =
            (self.context, &survey.declaration, self.flags.timeout);
        Box::pin(users::apply(context, declaration, &survey.users, timeout)).await?;
        self.new_users.clear();
        self.done.extend_from_slice(&survey.users);
        Box::pin(certificates::apply(
            context,
            declaration,
            &survey.certificates,
            timeout,
        ))
        .await?;
        self.done.extend_from_slice(&survey.certificates);
        Box::pin(schedule::apply(
            context,
            declaration,
            &survey.schedule.changes,
            timeout,
        ))
        .await?;
        self.done.extend_from_slice(&survey.schedule.changes);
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
        // The servers need time to load renewed certificates.
        let patience = if self.done.is_empty() {
            ELECTION_TIMEOUT.min(self.flags.timeout)
        } else {
            self.flags.timeout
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

    /// Renews the certificates of the ensemble as it is, whatever the file says. Returns whether any
    /// were due.
    async fn renew(&mut self) -> Result<bool, Error> {
        let context = self.context;
        let is_free = |it: &Observed| {
            !matches!(
                resolve_observed(&ownership::users_goal(), it),
                Resolution::Refused(_)
            )
        };
        let seen = observe(context, &self.file.name)
            .await?
            .filter(|it| is_free(it) && it.sealed.is(&true));
        let Some((seen, current)) = seen.as_ref().and_then(|it| Some((it, it.ensemble()?))) else {
            return Ok(false);
        };
        let present = Declaration {
            ensemble: current.clone(),
            users: [].into(),
            client_certificates: [].into(),
            backup: None,
            monitoring: None,
        };

        let mut due = Box::pin(certificates::changes(context, Some(seen), &present, None)).await?;
        due.retain(|it| it.action == Action::Renew && !self.done.contains(it));
        Box::pin(certificates::apply(
            context,
            &present,
            &due,
            self.flags.timeout,
        ))
        .await?;
        self.done.extend_from_slice(&due);
        Ok(!due.is_empty())
    }

    fn status_command(&self) -> String {
        self.context
            .in_namespace(&command!("kubectl zk status {}", self.file.name))
    }
}
