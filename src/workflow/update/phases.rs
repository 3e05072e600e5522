//! What an update does in each phase of the runner. It performs its steps in one or more passes.

use std::cell::RefCell;

use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::lease_and_fencing::has_change_ended;
use crate::cluster::change::update;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::driver::DriveResult;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::preempted_error;
use crate::engine::plan_output::naming;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::GO_BACK;
use crate::engine::refusal_hints::refusal_error;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::error::Error;
use crate::error::Kind;
use crate::error::Setback;
use crate::manifest;
use crate::plan::guard::restarts;
use crate::plan::rolling::move_disks;
use crate::plan::rolling::move_disks::OldDisks;
use crate::plan::rolling::update::Changes;
use crate::plan::rolling::update::Pass;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::plan::simulate::Plan;
use crate::plan::step::Next;
use crate::plan::step::Step;
use crate::plan::tls_migration;
use crate::plan::tls_migration::next_pass;
use crate::plan::unattended::WaitLimits;
use crate::plan::unattended::has_recovered;
use crate::plan::unattended::limit_wait;
use crate::plan::unattended::ownership::is_own;
use crate::text::Text;
use crate::text::text;
use crate::workflow::admission::restarted_pods;
use crate::workflow::admission::restarted_pods::PodChange;
use crate::workflow::admission::restarted_pods::Templates;
use crate::workflow::backup_schedule;
use crate::workflow::change::Change;
use crate::workflow::change::Phases;
use crate::workflow::change::Preview;
use crate::workflow::credentials::required_secrets;
use crate::workflow::guard::Guard;
use crate::workflow::update::completion_record;
use crate::workflow::update::differences;
use crate::workflow::update::differences::changes;
use crate::workflow::update::disk_move::DiskMove;
use crate::workflow::update::disk_trial::Trial;
use crate::workflow::update::image_trial;
use crate::workflow::update::options::UpdateOptions;
use crate::workflow::update::options::result_word;
use crate::workflow::update::options::resume_command;
use crate::workflow::update::options::resume_hint;
use crate::workflow::update::preflight;
use crate::workflow::update::upgrade;

pub(super) struct Update<'a> {
    context: &'a Context<'a>,
    options: &'a UpdateOptions,
    first: &'a Observed,
    desired: &'a Ensemble,
    /// The desired state of the first pass.
    pass: Ensemble,
    templates: Templates,
    /// The planner's input, which each pass replaces.
    planned: RefCell<Pass>,
    pub(super) disks: DiskMove<'a>,
    old_disks: OldDisks,
    disk_trial: RefCell<Option<Trial>>,
}

impl<'a> Update<'a> {
    pub(super) async fn new(
        context: &'a Context<'a>,
        options: &'a UpdateOptions,
        (first, desired): (&'a Observed, &'a Ensemble),
        pass: Ensemble,
        disks: DiskMove<'a>,
        old_disks: OldDisks,
    ) -> Result<Self, Error> {
        let (found, templates) = changes(context, options, first, &pass, &old_disks).await?;
        let planned = Pass::new(found, first, |id| options.limits.was_down(first, id))
            .forced(is_forced(options, first, &pass));
        Ok(Self {
            context,
            options,
            first,
            desired,
            pass,
            templates,
            planned: RefCell::new(planned),
            disks,
            old_disks,
            disk_trial: RefCell::default(),
        })
    }

    pub(super) fn change<'b>(&'b self, goal: ChangeGoal, guard: Guard<'b>) -> Change<'b> {
        let (options, drive) = (self.options, self.drive(self.first.updating));
        let (dry_run, done) = (options.how.dry_run, result_word(options));
        Change {
            guard,
            held: options.held.clone(),
            ..Change::new(drive, (goal, FenceScope::All), dry_run, done)
        }
    }

    fn drive(&self, has_way_back: bool) -> Drive<'_> {
        let Self {
            context, options, ..
        } = *self;
        let attempt = attempt(options, has_way_back);
        let next = move |seen: &Observed, run: &Run| {
            let planned = self.planned.borrow();
            next(&planned, &self.old_disks, &options.limits, seen, run)
        };
        Drive {
            apply_options: ApplyOptions {
                force: options.force_conflicts,
                ..ApplyOptions::default()
            },
            output: &options.how.output,
            ..Drive::new(context, &options.name, attempt, options.how.timeout, next)
        }
    }

    /// Adds the steps that a plan omits if it ends at a wait, or if they belong to a later pass.
    fn foreseen(&self, preview: &Preview) -> Vec<Step> {
        let moves = self.old_disks.keys().map(|&server| Step::Empty {
            server,
            force: false,
        });
        let restarts = restarts(&self.planned.borrow().changes.templates);
        let planned = preview.plan.steps.iter().cloned();
        planned.chain(restarts).chain(moves).collect()
    }

    /// Drives one pass after another.
    async fn run_passes(
        &self,
        guard: &Guard<'_>,
        lease: &ChangeLease<'_>,
    ) -> Result<DriveResult, Error> {
        let Self {
            context,
            options,
            first,
            desired,
            ref planned,
            ref old_disks,
            ..
        } = *self;
        // Until a changed setting is stored, `--undo` would revert the previous update.
        let has_way_back = first.updating || !planned.borrow().changes.intent.is_empty();
        let drive = Drive {
            desired: &|stored| stored.with_kept_config(desired.kept_config()),
            ..self.drive(has_way_back)
        };
        let mut pass = self.pass.clone();
        let (mut have, mut steps) = (first.ensemble().cloned(), Vec::new());
        let track = |seen: &Observed, run: &Run| {
            if options.undo && is_own(seen) && has_recovered(seen) {
                let error = Error::new(
                    Kind::Refused,
                    "a server serves with the new settings after all",
                );
                return Err(error.caused_by(Setback::RecoveredServer));
            }
            Ok(planned.borrow().progress(seen, run))
        };
        loop {
            // `have` is from before this observation, so that a concurrent change is detected.
            let seen = require_managed(context, &options.name, "update").await?;
            let (fresh, _) = Box::pin(changes(context, options, &seen, &pass, old_disks)).await?;
            let stage = pass.security.stage();
            if let Some(before) = have
                .as_ref()
                .map(|it| it.security.stage())
                .filter(|it| *it != stage)
            {
                context
                    .ui
                    .status(&format!("TLS: {}", tls_migration::describe(before, stage)));
            }
            let changes = Changes {
                have: have.map(Box::new),
                ..fresh
            };
            let was_down = |id| steps.is_empty() && options.limits.was_down(first, id);
            planned.replace(
                Pass::new(changes, &seen, was_down).forced(is_forced(options, first, &pass)),
            );
            let result = Box::pin(guard.run_tracked(&drive, lease, &track)).await?;
            steps.extend(result.steps);
            if pass == *desired {
                return Ok(DriveResult {
                    seen: result.seen,
                    steps,
                });
            }
            have = Some(std::mem::replace(
                &mut pass,
                next_pass(&result.seen, desired),
            ));
            if have.as_ref() == Some(&pass) {
                return Err(completion_record::external_edit_error(options));
            }
            // Clients may have connected since the first check.
            let transition = preflight::transition(options, &result.seen, &pass);
            Box::pin(guard.check(&result.seen, &transition)).await?;
        }
    }

    /// Appends the steps of the remaining passes to the plan of the first.
    async fn with_later_passes(&self, mut seen: Observed, mut plan: Plan) -> Result<Plan, Error> {
        let Self {
            context,
            options,
            desired,
            ref old_disks,
            ..
        } = *self;
        let (mut pass, mut performed) = (next_pass(&seen, desired), 0);
        // Without a quorum, no member list shows what follows the restarts that are to restore it.
        let restarts = plan
            .steps
            .iter()
            .any(|it| matches!(it, Step::Restart { .. }));
        if restarts && seen.committed().is_none() && plan.waits.take().is_some() {
            if 1 < seen.members.len() || pass != *desired {
                context
                    .ui
                    .status("further steps may follow once the ensemble has a quorum again");
            }
            return Ok(plan);
        }
        while pass != *desired && plan.waits.is_none() {
            simulate::complete(&mut seen, &plan.steps[performed..]);
            performed = plan.steps.len();
            if std::mem::replace(&mut pass, next_pass(&seen, desired)) == pass {
                return Err(completion_record::external_edit_error(options));
            }
            let objects = manifest::build(&pass);
            let before = manifest::build(seen.ensemble().unwrap_or(desired));
            let changes = Changes {
                have: seen.ensemble().cloned().map(Box::new),
                desired: Some(Box::new(pass.clone())),
                intent: seen
                    .ensemble()
                    .iter()
                    .flat_map(|it| it.changes(&pass, naming(&options.how.output)))
                    .map(|it| it.to_string())
                    .collect(),
                objects: differences::changed_objects(&before, &objects),
                templates: seen.members.keys().copied().collect(),
                ..Changes::default()
            };
            let later = Pass::new(changes, &seen, |_| false);
            match simulate::plan(seen.clone(), Run::default(), |seen, run| {
                next(&later, old_disks, &options.limits, seen, run)
            }) {
                Ok(later) => {
                    plan.steps.extend(later.steps);
                    plan.waits = later.waits;
                }
                Err(refusal) => {
                    return Err(
                        refusal_error(context, &seen, &refusal, &attempt(options, false)).await,
                    );
                }
            }
        }
        Ok(plan)
    }
}

impl Phases for Update<'_> {
    /// `preflight` has judged the new settings, which the pod templates do not have yet.
    async fn check_servers(&self, change: &Change<'_>, preview: &Preview) -> Result<(), Error> {
        let (Preview { seen, plan }, options) = (preview, self.options);
        let steps = self.foreseen(preview);
        change
            .guard
            .check_findings(seen, &steps, &change.goal)
            .await?;
        let may_repair = options.undo || seen.members.values().any(|it| it.answer().is_none());
        let is_serving = |id: &ServerId| seen.response_of(*id).is_some();
        let pods = PodChange {
            seen,
            steps: &plan.steps,
            desired: &self.pass,
            templates: &self.templates,
            is_corrective: may_repair && !self.old_disks.keys().any(is_serving),
            follows_changes: options.follows_changes,
            missing_rights: options.missing_rights,
            may_ask: !options.force && !options.how.is_dry_run(),
        };
        restarted_pods::check(self.context, &pods, &steps).await
    }

    async fn check(&self, Preview { seen, plan }: &Preview) -> Result<(), Error> {
        let trial = self.disks.check(seen, &plan.steps).await?;
        self.disk_trial.replace(trial);
        Ok(())
    }

    async fn dry_run(
        &self,
        change: &Change<'_>,
        Preview { seen, plan }: Preview,
    ) -> Result<(), Error> {
        let plan = self.with_later_passes(seen.clone(), plan).await?;
        change.print_plan(Preview { seen, plan })
    }

    async fn prepare(&self, preview: &Preview) -> Result<(), Error> {
        let (context, first, pass) = (self.context, self.first, &self.pass);
        if self.options.upgrades {
            Box::pin(upgrade::protect_znodes(context, first, pass)).await?;
        }
        Box::pin(required_secrets::ensure(context, pass, false)).await?;
        let changes_security = first
            .ensemble()
            .is_none_or(|it| it.security != pass.security);
        if first.has_backup_schedule() || changes_security {
            backup_schedule::keep_working(context, first.ensemble(), pass).await;
        }
        if !self.templates.is_empty() || pass != self.desired || may_start_pods(&preview.plan) {
            required_secrets::require_mountable(context, Some(pass)).await?;
        }
        Ok(())
    }

    fn has_other_work(&self, seen: &Observed) -> bool {
        self.pass != *self.desired || !seen.disk_move_leftovers().is_empty()
    }

    /// Ends by recording the intent on the disks, and removing configurations that no server runs.
    async fn perform(
        &self,
        change: &Change<'_>,
        lease: &ChangeLease<'_>,
        Preview { seen, .. }: &Preview,
    ) -> Result<DriveResult, Error> {
        let (context, options, desired) = (self.context, self.options, self.desired);
        let trial = self.disk_trial.take();
        Box::pin(image_trial::run(context, options, lease, seen, desired)).await?;
        Box::pin(self.disks.begin(lease, seen, trial.as_ref())).await?;
        let DriveResult { mut seen, steps } =
            Box::pin(self.run_passes(&change.guard, lease)).await?;
        // A missing record does not prove that a concurrent run has applied the new templates.
        let has_templates = !self.planned.borrow().changes.templates.is_empty();
        if self.disks.is_complete(&seen).await? && (seen.updating || has_templates) {
            completion_record::record_completion(context, options, desired, &mut seen).await?;
        }
        if options.replace_disks {
            self.disks.remove_record(lease).await?;
        }
        // A Service may have a new address.
        required_secrets::ensure_certificates(context, desired).await?;
        let seen = quorum_wait::seal(context, &seen).await?;
        for gone in remove_old_configs(context, desired, lease).await? {
            context
                .ui
                .status(&format!("{gone} deleted: no server runs it any more"));
        }
        Ok(DriveResult { seen, steps })
    }
}

fn may_start_pods(plan: &Plan) -> bool {
    let starts = |step: &Step| matches!(step, Step::Restart { .. } | Step::Empty { .. });
    plan.waits.is_some() || plan.steps.iter().any(starts)
}

/// `--force` has other reasons too, so it shortens only a trial that an earlier run has begun.
fn is_forced(options: &UpdateOptions, first: &Observed, pass: &Ensemble) -> bool {
    let stage = first.ensemble().map(|it| it.security.stage());
    options.force && first.is_updating_to(pass) && stage == Some(pass.security.stage())
}

/// Decides the next step of a pass. The disks stay until the TLS mode has reached its goal.
fn next(
    pass: &Pass,
    old_disks: &OldDisks,
    limits: &WaitLimits,
    seen: &Observed,
    run: &Run,
) -> Next {
    let next = match &pass.changes.desired {
        Some(desired) if desired.security.tls_goal.is_some() => pass.next(seen, run),
        _ => move_disks::next(pass, old_disks, seen, run),
    };
    // The stored progress lags behind this run, and a dry run stores none.
    let mut seen = seen.clone();
    seen.update_progress = pass.progress(&seen, run);
    limit_wait(next, &seen, run, limits)
}

fn attempt(options: &UpdateOptions, has_way_back: bool) -> Attempt<'static> {
    let stuck_hint =
        if options.held.is_some() || !options.undo && (options.goes_back || !has_way_back) {
            text!("once the cause is fixed, {}", resume_hint(options))
        } else if options.undo {
            text!("once the cause is fixed: {}", resume_command(options))
        } else {
            Text::flags_or_file(
                options.command().args(["--undo"]).purpose(GO_BACK),
                "correct or revert the file, and apply it again",
            )
        };
    Attempt {
        action: "update",
        stuck_hint,
        resume_hint: resume_hint(options),
    }
}

/// Returns the deleted ConfigMaps, or none if a concurrent run of the same update has finished and
/// deleted them.
async fn remove_old_configs(
    context: &Context<'_>,
    desired: &Ensemble,
    lease: &ChangeLease<'_>,
) -> Result<Vec<String>, Error> {
    let (cluster, id) = (context.cluster, lease.id());
    let held = lease.fence_token(&id);
    match update::remove_old_configs(cluster, desired, held).await {
        Err(fault) if fault.is_stale() && has_change_ended(cluster, Some(held)).await => {}
        removed => return Ok(removed?),
    }
    match lease_and_fencing::announced(cluster, &desired.name).await {
        Ok(None) => Ok(Vec::new()),
        _ => Err(preempted_error(context, &desired.name, "update").await),
    }
}
