//! Creates an ensemble's missing Secrets from a backup, for `restore --secrets-only` and before an
//! in-place restore. It overwrites nothing and restarts nothing, so it takes no change lease, and
//! works while another change is stuck.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Secret;

use crate::backup::cluster::in_place_objects::restore_objects;
use crate::backup::workflow::restore::helper_pod::with_rerun_hint;
use crate::backup::workflow::restore::missing_secrets;
use crate::backup::workflow::restore::missing_secrets::MissingSecrets;
use crate::backup::workflow::restore::missing_secrets::Scope;
use crate::backup::workflow::restore::preflight::check_refusal;
use crate::backup::workflow::restore::preflight::check_typed_name;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::cluster::change::restore_disk::record_in_identity;
use crate::cluster::change::secret_writes::write_secret;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::lease;
use crate::engine::observation_for_reports::Depth;
use crate::engine::observation_for_reports::add_details;
use crate::engine::plan_output::print_view;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::object_fields::object_name;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::dry_run::StepFlags;
use crate::manifest::identity_secret;
use crate::plan::incident::secrets;
use crate::plan::restore;
use crate::plan::restore::Phase;
use crate::view::steps::StepView;
use crate::view::steps::StepsView;
use crate::workflow::backup_schedule;

pub(crate) struct SecretRestore<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) name: &'a EnsembleName,
    pub(crate) backup: &'a PreparedSnapshot,
    pub(crate) flags: &'a StepFlags,
}

impl SecretRestore<'_> {
    /// Fails at the end if clients depend on a Secret that is still lost.
    pub(crate) async fn run(&self) -> Result<(), Error> {
        let (context, ui) = (self.context, self.context.ui);
        let (mut seen, mut missing) = self.find(Scope::All, None).await?;
        if self.backup.secrets.is_empty() {
            ui.warning("the backup has no Secrets; only `backup --encrypt-to` saves them");
        }
        self.warn_of_unconfirmed(&missing);
        let is_dry_run = self.flags.dry_run != DryRun::None;
        if !missing.unconfirmed.is_empty() && !is_dry_run {
            if !ui.confirm("Restore those Secrets too?")? {
                missing.unconfirmed.clear();
            }
            // A user may have been deleted during the prompt.
            (seen, missing) = self.find(Scope::All, Some(&missing.unconfirmed)).await?;
        }
        for warning in &missing.warnings {
            ui.warning(warning);
        }
        if is_dry_run {
            return self.print(&missing);
        }
        self.write(&seen, &missing).await?;
        self.print(&missing)?;
        Box::pin(add_details(context, &mut seen, Depth::Health)).await;
        let is_new = |it: &(_, Secret)| object_name(&it.1.metadata) == self.name.identity();
        match secrets::lost(&seen) {
            Some(mut step) if step.alternative.is_some() => {
                step.action.description = "use a backup that has the current Secrets; a damaged \
                                           Secret must be deleted first"
                    .into();
                secrets::mention_copy(&mut step.action);
                let text = format!("not all Secrets of ensemble {} were restored", self.name);
                return Err(step
                    .hints()
                    .into_iter()
                    .fold(Error::new(Kind::Refused, text), Error::hint));
            }
            Some(step) => step.hints().iter().for_each(|it| ui.hint(it)),
            None if missing.writes.iter().any(is_new) => {
                let why = "no backup has the superuser's password, so load the new one before you \
                           next change members or users";
                let restart = command!("kubectl zk restart {}", self.name).purpose(why);
                ui.hint(&restart);
            }
            None => {}
        }
        Ok(())
    }

    /// Brings back the Secrets that the servers need, before their data is replaced. Returns
    /// whether to continue: a dry run cannot check the further steps without those Secrets.
    pub(crate) async fn run_before_data(&self, confirmed: Option<&str>) -> Result<bool, Error> {
        let (ui, name) = (self.context.ui, self.name);
        // The restore of the data has its own checks, and needs fewer permissions.
        let Ok((seen, missing)) = self.find(Scope::Required, None).await else {
            return Ok(true);
        };
        let mut needed = seen
            .ensemble()
            .map(identity_secret::required_secrets)
            .unwrap_or_default();
        needed.retain(|secret| {
            missing
                .writes
                .iter()
                .any(|it| object_name(&it.1.metadata) == *secret)
        });
        if needed.is_empty() {
            return Ok(true);
        }
        confirmed.map_or(Ok(()), |it| check_typed_name(name, it))?;
        Box::pin(self.check_restorable()).await?;
        let list = Vec::from_iter(needed.clone()).join(", ");
        ui.status(&format!(
            "these missing Secrets are restored before the data: {list}"
        ));
        self.warn_of_unconfirmed(&missing);
        if self.flags.dry_run != DryRun::None {
            if needed.is_subset(&TrustDomain::ALL.map(|it| it.ca_secret(name)).into()) {
                return Ok(true);
            }
            ui.warning(
                "the command would then stop all servers and replace all data; to preview that, \
                 run it with --secrets-only first",
            );
            return self.print(&missing).map(|()| false);
        }
        let is_foreign = !missing.is_own_backup && !missing.unconfirmed.is_empty();
        if confirmed.is_none() || is_foreign {
            let answer = ui.prompt("Restore those Secrets now? (y/N):")?;
            if !answer.is_some_and(|it| matches!(it.to_lowercase().as_str(), "y" | "yes")) {
                let error = Error::new(Kind::Refused, "nothing was changed");
                if is_foreign {
                    let first = secrets::restore_command(name).purpose(
                        "--confirm does not accept another ensemble's Secrets; restore them first",
                    );
                    return Err(error.hint(first));
                }
                return Err(error
                    .hint("to restore the Secrets and keep the data, add --secrets-only")
                    .hint(format!(
                        "to replace the data too without a question, add --confirm {name}"
                    )));
            }
            // Another change may have begun during the prompt.
            Box::pin(self.check_restorable()).await?;
        }
        let (seen, missing) = self
            .find(Scope::Required, Some(&missing.unconfirmed))
            .await?;
        self.write(&seen, &missing).await.map(|()| true)
    }

    /// Fails if another change or the state of the servers rules out a restore of the data.
    async fn check_restorable(&self) -> Result<(), Error> {
        let (context, action) = (self.context, "restore");
        let goal = ChangeGoal {
            desired: Some(self.backup.file.sha256.clone()),
            ..ChangeGoal::of(Operation::Restore)
        };
        let seen = require_managed(context, self.name, action).await?;
        let objects = restore_objects(context.cluster, self.name).await?;
        let refusal = match Phase::of(&goal, &seen, &objects.restore_state()) {
            Phase::Fresh => restore::refusal(&goal, &seen),
            Phase::Committed(_) => restore::unreachable_refusal(&seen),
            Phase::Replaced(_) => return Ok(()),
        };
        let attempt = Attempt::of(action);
        lease::check_conflict(context, &seen, &goal, &attempt).await?;
        check_refusal(refusal, &seen, action)
    }

    async fn find(
        &self,
        scope: Scope,
        accepted: Option<&BTreeSet<String>>,
    ) -> Result<(Observed, MissingSecrets), Error> {
        let Self {
            context,
            name,
            backup,
            ..
        } = *self;
        let (seen, _) = Box::pin(require_intent(context, name, "restore the Secrets of")).await?;
        if seen
            .change
            .as_ref()
            .is_some_and(|it| it.aim.verb == Operation::Delete)
        {
            let text =
                format!("cannot restore the Secrets of ensemble {name}: it is being deleted");
            let status = command!("kubectl zk status {}", name);
            return Err(Error::new(Kind::Refused, text).hint(status));
        }
        let found = Box::pin(missing_secrets::find(
            context, &seen, backup, scope, accepted,
        ))
        .await;
        Ok((seen, found.map_err(|it| it.with_other_role("tls"))?))
    }

    fn warn_of_unconfirmed(&self, missing: &MissingSecrets) {
        if !missing.unconfirmed.is_empty() {
            self.context.ui.warning(&format!(
                "the servers cannot confirm that these Secrets of the backup are current: {}; an \
                 outdated one admits its former clients, and locks out those with a newer one",
                Vec::from_iter(missing.unconfirmed.clone()).join(", ")
            ));
            if !missing.is_own_backup {
                self.context.ui.warning(&format!(
                    "those Secrets are of another or an earlier ensemble, {} in namespace {}, \
                     whose clients would gain access to this one",
                    self.backup.manifest.name, self.backup.manifest.namespace
                ));
            }
        }
    }

    async fn write(&self, seen: &Observed, missing: &MissingSecrets) -> Result<(), Error> {
        let (context, cluster) = (self.context, self.context.cluster);
        let writes = async {
            for (step, secret) in &missing.writes {
                context.record_step(self.name, step);
                context.ui.status(&step.to_string());
                write_secret(cluster, None, secret).await?;
            }
            if let Some(identity) = cluster.get::<Secret>(&self.name.identity()).await?
                && !missing
                    .records
                    .annotations_for(&identity.metadata)
                    .is_empty()
            {
                record_in_identity(cluster, self.name, &identity, &missing.records).await?;
            }
            Ok::<(), Error>(())
        };
        writes
            .await
            .map_err(|it| with_rerun_hint(it.with_other_role("tls")))?;
        if let Some(ensemble) = seen.ensemble().filter(|_| seen.has_backup_schedule()) {
            Box::pin(backup_schedule::keep_working(
                context,
                Some(ensemble),
                ensemble,
            ))
            .await;
        }
        Ok(())
    }

    fn print(&self, missing: &MissingSecrets) -> Result<(), Error> {
        let Self {
            context,
            name,
            flags,
            ..
        } = *self;
        let steps: Vec<StepView> = missing
            .writes
            .iter()
            .map(|it| it.0.clone().into())
            .collect();
        let result = if steps.is_empty() {
            "unchanged"
        } else {
            "restored"
        };
        let mut view = StepsView::done(name, &context.cluster.namespace, steps, None);
        view.dry_run = flags.dry_run != DryRun::None;
        if view.dry_run || !flags.output.is_human_readable() {
            print_view(context, &flags.output, &view)?;
        }
        context.ui.status(&format!(
            "ensemble/{name}: Secrets {result}{}",
            flags.dry_run.suffix()
        ));
        Ok(())
    }
}
