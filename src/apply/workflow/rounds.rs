//! Applies one file in rounds. Each waits for the lease, compares anew and runs one workflow, so
//! that a killed or an overlapping run needs no special case.
//! It limits the rounds and the retries after a conflict, and holds the timeout for a missing
//! Secret or claim. `steps` makes the writes.

mod steps;

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::OptionFuture;
use tokio::time::Instant;

use crate::apply::cluster::prune_protection::protect_from_pruning;
use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::apply::plan::Stage;
use crate::apply::plan::grown_disks::Shrinking;
use crate::apply::workflow::desired;
use crate::apply::workflow::hold;
use crate::apply::workflow::lookup::observe;
use crate::apply::workflow::lookup::refusal;
use crate::apply::workflow::options::ApplyFlags;
use crate::apply::workflow::outcome;
use crate::apply::workflow::preflight;
use crate::apply::workflow::revert;
use crate::apply::workflow::schedule;
use crate::apply::workflow::survey::Mode;
use crate::apply::workflow::survey::Survey;
use crate::cluster;
use crate::cluster::Fault;
use crate::cluster::LeaseMode;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::incident_hints::require_started;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Change;
use crate::ensemble::diff::Naming;
use crate::ensemble::notation::Consent;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::flags::dry_run::DryRun;
use crate::poll;
use crate::text::Text;
use crate::text::text;

/// A run needs up to five rounds, and more for each step of another run that it waits for.
const MAX_ROUNDS: usize = 100;

/// The number of conflicting writes that a run attributes to another run.
const MAX_COLLISIONS: usize = 5;

/// The time for which a release waits for a Secret or a claim that a controller creates.
const DEPENDENCY_TIMEOUT: Duration = Duration::from_secs(600);

/// Returns the changes that were made, or planned in a dry run, and how the run ended.
pub(crate) async fn run(
    context: &Context<'_>,
    file: &EnsembleFile,
    flags: &ApplyFlags,
    naming: Naming,
) -> (Vec<Change>, Result<(), Error>) {
    let cluster = &context
        .cluster
        .clone()
        .with_lease_mode(LeaseMode::Exclusive);
    let mut run = Run {
        context: &Context {
            cluster,
            ..*context
        },
        file,
        flags,
        naming,
        done: Vec::new(),
        new_users: Vec::new(),
        known_file: None,
        checked: None,
        confirmed: None,
        attempted: None,
        collisions: 0,
        is_repeated: None,
        is_cancelled: false,
        consented: None,
        forcible: Vec::new(),
        held: None,
        foreign_paths: None,
        health: None,
        began: Instant::now(),
    };
    let mut result = run.converge().await;
    if flags.is_dry_run() || run.is_cancelled || result.as_ref().is_err_and(is_stopped) {
        return (run.done, result);
    }
    if run.attempted.is_some() {
        let protected = Box::pin(protect_from_pruning(context.cluster, &file.name)).await;
        result = result.and(protected.map_err(Error::from));
    }
    if result.is_ok() {
        result = Box::pin(run.conclude()).await;
    }
    if let Some(error) = result.as_ref().err().filter(|it| !is_stopped(it))
        && preflight::check_release_is_current(context, flags, &file.name)
            .await
            .is_ok()
    {
        let has_begun = !run.done.is_empty() || run.attempted.is_some_and(|it| it != (None, 0));
        Box::pin(outcome::after_failure(
            context,
            flags,
            &file.name,
            error,
            has_begun,
            &mut run.done,
        ))
        .await;
    }
    (run.done, result)
}

fn is_stopped(error: &Error) -> bool {
    matches!(error.kind, Kind::Interrupted | Kind::Terminated)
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
    /// The stages that have been checked.
    checked: Option<Vec<Stage>>,
    /// The stages about which the user was last asked.
    confirmed: Option<Vec<Stage>>,
    /// What remained when the last round began to write.
    attempted: Option<(Option<Stage>, usize)>,
    collisions: usize,
    /// Whether a scheduled run found its file applied when it first looked.
    is_repeated: Option<bool>,
    /// Whether the user, a later release or a stopped ensemble has called the run off, so that it
    /// writes nothing more.
    is_cancelled: bool,
    /// The objects for which this round uses its consent.
    consented: Option<BTreeSet<String>>,
    /// The values that `--force` must name in this round.
    forcible: Vec<String>,
    /// The failure to report after the upkeep.
    held: Option<Error>,
    /// The failure to report once all else is applied and healthy.
    foreign_paths: Option<Error>,
    /// The observation for the final health check, if this round has found nothing to change.
    health: Option<Observed>,
    began: Instant,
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
                Err(error) if self.awaits_dependency(&error) => {
                    self.context.ui.warning(&text!("{}; waiting for it", error));
                    poll::pause(Duration::from_secs(10)).await?;
                }
                Err(error) if !Box::pin(self.goes_on_after(&error)).await => return Err(error),
                _ => {}
            }
        }
        Err(refusal(&self.file.name, "something else keeps changing it")
            .hint(self.status_command()))
    }

    async fn conclude(&mut self) -> Result<(), Error> {
        let recent = self.health.take();
        let health = outcome::check_health(self.context, self.flags, &self.file.name, recent).await;
        if let Some(held) = self.held.take() {
            return Err(health.err().filter(is_stopped).unwrap_or(held));
        }
        let seen = health?;
        // The record tells `update` that the chart has this version. Only an unattended run is
        // certain to record its failure afterwards.
        if self.foreign_paths.is_none() || self.flags.is_unattended() {
            outcome::record_success(self.context, self.flags, &seen, !self.done.is_empty()).await;
        }
        self.foreign_paths.take().map_or(Ok(()), Err)
    }

    /// Returns whether another round follows a failure, to try again or to revert. A run that has
    /// only waited for another leaves that decision to it, unless a server has failed.
    async fn goes_on_after(&mut self, error: &Error) -> bool {
        if let Some(Setback::StuckServer | Setback::RefusedClients) = error.find_cause() {
            return self.gives_up(error).await || self.has_lost_race(error).await;
        }
        let may_revert = self.attempted.is_some() && !self.is_cancelled && !is_stopped(error);
        self.has_lost_race(error).await || may_revert && self.gives_up(error).await
    }

    async fn gives_up(&mut self, error: &Error) -> bool {
        let known_file = self.known_file.as_deref();
        let decided = revert::decide(self.context, self.flags, self.file, known_file, error);
        let reverts = Box::pin(decided).await.unwrap_or(false);
        if reverts {
            self.is_repeated = Some(true);
        }
        reverts
    }

    fn awaits_dependency(&self, error: &Error) -> bool {
        error.find_cause() == Some(&Setback::MissingDependency)
            && self.flags.release.is_some()
            && !self.flags.is_dry_run()
            && self.began.elapsed() < DEPENDENCY_TIMEOUT.min(self.flags.timeout)
    }

    fn mode(&self, seen: Option<&Observed>) -> Mode {
        let flags = self.flags;
        let stored = seen
            .and_then(Observed::applied_record)
            .filter(|it| it.file == desired::hash(&self.file.spec));
        let has_begun = flags.release.is_some()
            && stored.is_some_and(|it| it.history.current_release() == flags.release.as_deref());
        let is_repeated =
            has_begun || flags.scheduled && stored.is_some() && self.is_repeated != Some(false);
        let shrinking =
            if is_repeated || stored.is_some() && self.attempted.is_some_and(|it| it.0.is_some()) {
                Shrinking::AsRecorded
            } else if flags.replace_disks && flags.consent().spent(seen).is_none() {
                Shrinking::Allowed
            } else {
                Shrinking::UnlessReturning
            };
        let is_displaced = seen.and_then(Observed::applied_record).is_some_and(|it| {
            flags
                .consent()
                .repeats_displaced_file(it, &desired::hash(&self.file.spec))
        });
        Mode {
            is_repeated,
            is_scheduled: flags.scheduled,
            keeps_backups: flags.is_unattended()
                && !flags.consent().covers(&schedule::removal_risk(), seen),
            spares_clients: (is_repeated || is_displaced) && !flags.is_forced(),
            shrinking,
        }
    }

    /// Whether another run may have caused the failure, by taking the lease or doing the same work,
    /// or whether a stuck server has started since.
    async fn has_lost_race(&mut self, error: &Error) -> bool {
        if !matches!(error.kind, Kind::Refused | Kind::Cluster | Kind::NotFound)
            || error.lacks.is_some()
            || self.flags.is_dry_run()
            || self.is_cancelled
        {
            return false;
        }
        if error.find_cause() == Some(&Setback::OtherRun) {
            return true;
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
        // Two runs that fail for the same reason must not take turns for ever.
        let has_recovered = self.flags.is_unattended()
            && error.find_cause() == Some(&Setback::StuckServer)
            && seen.serving().count() == seen.members.len();
        if is_held(&seen) || has_recovered {
            self.collisions += 1;
            return self.collisions <= MAX_COLLISIONS;
        }
        let Some(before) = self.attempted else {
            return false;
        };
        let mode = self.mode(Some(&seen));
        let Ok(survey) = Survey::take(self.context, self.file, Some(seen), mode).await else {
            return false;
        };
        *self.attempted.insert(remaining(&survey)) != before
    }

    /// Returns whether the run is over.
    async fn round(&mut self) -> Result<bool, Error> {
        self.context.ui.reword(|it| it.limited_force = None);
        let Self {
            context,
            file,
            flags,
            ..
        } = *self;
        self.health = None;
        let seen = observe(context, &file.name).await?;
        let stored = seen.as_ref().and_then(Observed::applied_record);
        self.known_file = self
            .known_file
            .take()
            .or_else(|| stored.map(|it| it.file.clone()));
        if let Some(seen) = seen.as_ref().filter(|it| is_held(it)) {
            return Box::pin(self.wait_for_step(seen)).await.map(|()| false);
        }
        preflight::check_release_is_current(context, flags, &file.name)
            .await
            .inspect_err(|_| self.is_cancelled = true)?;
        let mode = self.mode(seen.as_ref());
        self.is_repeated.get_or_insert(mode.is_repeated);
        if flags.scheduled && seen.as_ref().is_some_and(Observed::is_suspended) {
            let text = format!("ensemble/{} is stopped, and is left as it is", file.name);
            context.ui.status(&text);
            self.is_cancelled = true;
            return Ok(true);
        }
        if let Some(seen) = &seen {
            if mode.is_repeated
                && revert::is_unfinished(seen)
                && !flags.is_dry_run()
                && let Some(current) = seen.ensemble()
            {
                let is_reverted = Box::pin(revert::run(context, flags, seen, current)).await?;
                return revert::error(seen)
                    .filter(|_| is_reverted)
                    .map_or(Ok(false), Err);
            }
            preflight::check_other_change(context, flags, seen).await?;
            if !flags.force_conflicts {
                require_started(seen, "configure")?;
            }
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
        // A file that was applied before most likely changes nothing.
        let is_known = self.known_file == Some(desired::hash(&file.spec));
        let health = (is_known && self.checked.is_none() && !flags.is_dry_run())
            .then(|| outcome::observe_health(context, &file.name));
        let (survey, health) = futures::join!(
            Box::pin(Survey::take(context, file, seen, mode)),
            OptionFuture::from(health)
        );
        let survey = survey?;
        self.health = health
            .and_then(Result::ok)
            .filter(|it| survey.changes_nothing(it));
        self.check_superseded(&survey)?;
        self.forcible = survey.forcible();
        // Only the flags of an unattended run stay in Git.
        let is_limited = flags.is_unattended() && !self.forcible.is_empty();
        context.ui.reword(|it| {
            it.limited_force =
                is_limited.then(|| Consent::limited_force(&self.forcible, it.notation));
        });
        self.proceed(survey, mode).await
    }

    /// Repairs, checks and acts. Returns whether the run is over.
    async fn proceed(&mut self, mut survey: Survey, mode: Mode) -> Result<bool, Error> {
        let flags = self.flags;
        self.foreign_paths = survey.foreign_paths.take();
        // Nobody is asked, so a refused file does not keep the missing objects away.
        if flags.is_unattended() && !flags.is_dry_run() && Box::pin(self.repair(&survey)).await? {
            return Ok(false);
        }
        if let Some(seen) = survey.seen.as_ref().filter(|_| mode.is_repeated) {
            let held = (!survey.held.is_empty()).then(|| hold::error(seen, &survey.held));
            let reverted =
                revert::error(seen).filter(|_| held.is_some() || !survey.stages.is_empty());
            // A reverted change of the SASL users leaves no field to hold.
            let can_go_on = flags.scheduled && !flags.is_dry_run() && held.is_some();
            self.held = reverted.or(held);
            if let Some(error) = self.held.take_if(|_| !can_go_on) {
                return Err(error);
            }
        }
        Box::pin(self.check(&survey)).await?;
        if flags.is_dry_run() {
            if survey.seen.is_none() && survey.backup.is_some() {
                self.context.ui.status(
                    "a dry run does not look for backups, beside which no empty ensemble is \
                     created",
                );
            }
            self.done = survey.changes(self.naming);
            return Ok(true);
        }
        if Box::pin(self.repair(&survey)).await? {
            return Ok(false);
        }
        Box::pin(self.act(survey)).await
    }

    /// Refuses or asks before the round writes.
    async fn check(&mut self, survey: &Survey) -> Result<(), Error> {
        let Self { context, flags, .. } = *self;
        let risks = Box::pin(preflight::check_flags(context, flags, survey)).await?;
        self.consented = flags.consent().used_for(&risks);
        if self
            .checked
            .as_ref()
            .is_some_and(|it| it.ends_with(&survey.stages))
        {
            return Ok(());
        }
        Box::pin(preflight::check_displaced_file(
            context, flags, self.file, survey,
        ))
        .await?;
        preflight::warn_of_connected_users(context, survey).await;
        preflight::check_losses(context, survey).await?;
        let forced = flags.for_values(&self.forcible);
        Box::pin(preflight::check_stages(context, &forced, survey)).await?;
        if !survey.schedule.changes.is_empty()
            && flags.dry_run != DryRun::Client
            && let Some(backup) = &survey.backup
        {
            let ensemble = &survey.declaration.ensemble;
            Box::pin(schedule::check_admission(context, ensemble, backup)).await?;
        }
        if !flags.is_dry_run() && self.confirmed.as_ref() != Some(&survey.stages) {
            preflight::confirm(context, flags, survey, &risks)
                .inspect_err(|_| self.is_cancelled = context.ui.stderr_is_terminal())?;
            self.confirmed = Some(survey.stages.clone());
        }
        self.checked = Some(survey.stages.clone()).filter(|_| survey.repairs.is_empty());
        Ok(())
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
                it.ensemble().map(|it| it.security.stage()),
            )
        };
        let free = poll::until(context.fit_timeout(self.flags.timeout, seen), || async {
            match Box::pin(cluster::observe::observe(
                context.cluster,
                name,
                ProbeOptions::nobody(),
            ))
            .await
            {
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

    fn status_command(&self) -> Text {
        command!("kubectl zk status {}", self.file.name).into()
    }
}
