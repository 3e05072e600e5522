//! Compares an ensemble with its file for `apply` and `diff`, and words the changes. It only reads.

use std::cell::RefCell;

use futures::try_join;
use serde_json::json;

use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::apply::flags::ensemble_file::Spec;
use crate::apply::flags::ensemble_file::check_new_settings;
use crate::apply::plan::Condition;
use crate::apply::plan::Creation;
use crate::apply::plan::Stage;
use crate::apply::plan::consent::Risk;
use crate::apply::plan::force;
use crate::apply::plan::grown_disks;
use crate::apply::plan::grown_disks::Shrinking;
use crate::apply::plan::missing::Repairs;
use crate::apply::plan::stages;
use crate::apply::workflow::certificates;
use crate::apply::workflow::desired;
use crate::apply::workflow::hold;
use crate::apply::workflow::hold::Held;
use crate::apply::workflow::monitoring;
use crate::apply::workflow::repairs;
use crate::apply::workflow::schedule;
use crate::apply::workflow::schedule::ScheduleChanges;
use crate::apply::workflow::scripts;
use crate::apply::workflow::shared_paths::Shares;
use crate::apply::workflow::unused_claims;
use crate::apply::workflow::users;
use crate::backup::ScheduleFlags;
use crate::cluster::change::update::largest_disk;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Change;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::diff::Naming;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::observed::Intent;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::settings::servers::STORAGE;
use crate::error::Error;
use crate::plan::rolling::update::at_size_of;
use crate::text::text;

/// How a run reads the file. The default is that of `diff`.
#[derive(Clone, Copy, Default)]
pub(crate) struct Mode {
    /// Whether the run repeats an earlier one unattended, and so holds emergency changes.
    pub(super) is_repeated: bool,
    pub(super) is_scheduled: bool,
    /// Whether a deleted NetworkPolicy restricts clients again only if it admits the connected ones.
    pub(super) spares_clients: bool,
    /// Whether the backup schedule stays if the file has none.
    pub(super) keeps_backups: bool,
    pub(super) shrinking: Shrinking,
}

/// All that separates an ensemble from its file.
pub(crate) struct Survey {
    /// `None` if the ensemble does not exist.
    pub(crate) seen: Option<Observed>,
    /// The intent, or else its copy on the retained disks.
    pub(crate) current: Option<Ensemble>,
    pub(crate) declaration: Declaration,
    pub(super) backup: Option<ScheduleFlags>,
    pub(super) record: AppliedRecord,
    pub(super) held: Held,
    pub(super) repairs: Repairs,
    /// Whether the file asks for other disks, and no claim has ever had a volume.
    pub(super) has_unused_claims: bool,
    /// What needs `--weaken-security`, apart from the settings.
    pub(super) weakenings: Vec<Risk>,
    pub(crate) stages: Vec<Stage>,
    pub(super) users: Vec<Change>,
    pub(super) shares: Shares,
    /// The error for the declared paths that exist, and do not belong to their users.
    pub(super) foreign_paths: Option<Error>,
    pub(super) certificates: Vec<Change>,
    pub(super) schedule: ScheduleChanges,
    pub(super) monitoring: Vec<Change>,
}

async fn retained_intent(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Option<Ensemble>, Error> {
    let retained = RefCell::new(None);
    let desired = |intent: &Intent| {
        if let Intent::Known(it) = intent {
            retained.replace(Some((**it).clone()));
        }
        Ensemble::new(name.clone())
    };
    Box::pin(preflight(context.cluster, name, &desired)).await?;
    Ok(retained.into_inner())
}

/// Puts the present size into `file` and `desired` if the disks stay, and returns it.
async fn keep_grown_disks(
    context: &Context<'_>,
    seen: &Observed,
    file: &mut EnsembleFile,
    desired: &mut Ensemble,
    shrinking: Shrinking,
) -> Result<Option<u64>, Error> {
    if let Some((current, stored)) = seen.ensemble().zip(seen.applied_record())
        && let Some((present, asked)) = current.disk_size().zip(desired.disk_size())
        && seen.sealed.is(&true)
        && !seen.is_moving_disks()
        && grown_disks::stay(
            current,
            desired,
            (stored, &desired::hash(&file.spec)),
            shrinking,
        )
        && largest_disk(context.cluster, current)
            .await?
            .is_some_and(|it| *asked < it)
    {
        context.ui.warning(&text!(
            "the disks stay at {present}, because they cannot shrink back to {asked} in place; \
             set `{}`",
            STORAGE.set(present)
        ));
        file.spec.settings.insert(STORAGE.field(), json!(present));
        desired.storage.clone_from(&current.storage);
        return Ok(grown_disks::size_of(current));
    }
    Ok(None)
}

fn backup_risk(schedule: &ScheduleChanges, spec: &Spec) -> Option<Risk> {
    let is_accident = schedule.is_removal() && *spec == Spec::default();
    let weakening = schedule.weakening.map(|it| Risk::weakening("backup", it));
    weakening.or_else(|| is_accident.then(schedule::removal_risk))
}

impl Survey {
    pub(crate) async fn take(
        context: &Context<'_>,
        file: &EnsembleFile,
        seen: Option<Observed>,
        mode: Mode,
    ) -> Result<Self, Error> {
        let observed = seen.as_ref();
        let current = match observed {
            Some(seen) => seen.ensemble().cloned(),
            None => retained_intent(context, &file.name).await?,
        };
        let stored = observed.and_then(Observed::applied_record);
        let (mut declaration, mut record) =
            Box::pin(desired::resolve(context, file, current.as_ref(), stored)).await?;
        let mut backup = file.spec.schedule()?;
        let (mut held, mut repairs, mut has_unused_claims) = <(Held, Repairs, bool)>::default();
        if let Some((seen, current)) = observed.zip(current.as_ref()) {
            seen.take_back_implied(&mut declaration.ensemble);
            has_unused_claims = current.storage != declaration.ensemble.storage
                && !unused_claims::find(context, seen).await?.is_empty();
            let mut file = file.clone();
            record.history.kept_disk_size = keep_grown_disks(
                context,
                seen,
                &mut file,
                &mut declaration.ensemble,
                mode.shrinking,
            )
            .await?;
            if mode.is_repeated {
                let declared = (&mut declaration, &mut backup);
                let found = hold::find(context, seen, &file, declared, mode.is_scheduled);
                held = Box::pin(found).await?;
            }
            let found = repairs::find(context, seen, &declaration.ensemble, mode.spares_clients);
            repairs = Box::pin(found).await?;
        }
        if !mode.is_repeated {
            record.history.try_again(&record.file);
        }
        record.history.held = held.fields.keys().cloned().collect();
        let is_applied = stored.is_some_and(|it| it.file == record.file && it.pending.is_none());
        check_new_settings(current.as_ref(), &declaration.ensemble)?;
        let (desired, user_changes, certificates, schedule, monitoring) = try_join!(
            Box::pin(users::intent(context, observed, &declaration)),
            Box::pin(users::changes(
                context,
                observed,
                &declaration,
                is_applied,
                mode.is_repeated
            )),
            Box::pin(certificates::changes(
                context,
                observed,
                &declaration,
                stored
            )),
            Box::pin(schedule::changes(
                context,
                observed,
                &declaration.ensemble,
                backup.as_ref(),
                is_applied,
                mode.keeps_backups
            )),
            Box::pin(monitoring::changes(context, observed, &declaration, stored)),
        )?;
        record.history.keeps_backups = schedule.is_kept;
        let mut weakenings = user_changes.revivals;
        weakenings.extend(backup_risk(&schedule, &file.spec));
        let mut condition = Condition::of(observed, &record.file);
        if has_unused_claims {
            condition.creation = Creation::Partial;
        }
        let stages = stages(current.as_ref().unwrap_or(&desired), &desired, condition);
        let updates = stages.contains(&Stage::Update) && !stages.contains(&Stage::Create);
        let mut kept = None;
        if let Some((seen, current)) = observed.zip(current.as_ref()).filter(|_| updates) {
            let settings = at_size_of(current, &desired);
            kept = Box::pin(scripts::to_keep(context, seen, &settings)).await?;
        }
        declaration.ensemble = desired.with_kept_config(kept.as_ref());
        Ok(Self {
            seen,
            current,
            declaration,
            backup,
            record,
            held,
            repairs,
            has_unused_claims,
            weakenings,
            stages,
            users: user_changes.users,
            shares: user_changes.shares,
            foreign_paths: user_changes.foreign_paths,
            certificates,
            schedule,
            monitoring,
        })
    }

    /// Returns the settings from which the stages after a creation start.
    pub(crate) fn origin(&self) -> &Ensemble {
        self.current.as_ref().unwrap_or(&self.declaration.ensemble)
    }

    /// Returns the declared settings at the present size.
    pub(crate) fn settings(&self) -> Ensemble {
        at_size_of(self.origin(), &self.declaration.ensemble)
    }

    /// Returns the values that `--force` must name, including those of an unfinished change.
    pub(super) fn forcible(&self) -> Vec<String> {
        let previous = self.seen.as_ref().and_then(Observed::intent_before_update);
        let previous = previous.map(|it| at_size_of(self.origin(), it));
        let origins: Vec<&Ensemble> = previous.iter().chain([self.origin()]).collect();
        let mut also = Vec::new();
        if self.stages.iter().any(|it| matches!(it, Stage::Scale(..))) {
            also.push(REPLICAS);
        }
        if self.repairs.missing.iter().any(|it| repairs::is_policy(it)) {
            also.push(ALLOW_FROM);
        }
        Vec::from_iter(force::values(&origins, &self.declaration.ensemble, &also))
    }

    /// Returns the changes that follow the stages.
    pub(crate) fn upkeep(&self) -> impl Iterator<Item = &Change> {
        [
            &self.users,
            &self.certificates,
            &self.schedule.changes,
            &self.monitoring,
        ]
        .into_iter()
        .flatten()
    }

    /// Whether applying the file leaves both the ensemble and the record in `seen` as they are.
    pub(super) fn changes_nothing(&self, seen: &Observed) -> bool {
        self.changes(Naming::Stored).is_empty() && seen.applied_record() == Some(&self.record)
    }

    /// Returns all changes, in order.
    pub(super) fn changes(&self, naming: Naming) -> Vec<Change> {
        let stages = self.stages.iter().map(|it| self.describe(*it, naming));
        self.repairs()
            .into_iter()
            .chain(stages)
            .chain(self.upkeep().cloned())
            .collect()
    }

    /// Returns the changes that precede the stages.
    pub(crate) fn repairs(&self) -> Vec<Change> {
        repairs::changes(&self.repairs)
    }

    pub(crate) fn describe(&self, stage: Stage, naming: Naming) -> Change {
        let origin = self.origin();
        let (action, detail) = match stage {
            Stage::Create => (
                Action::Create,
                format_member_counts(origin.replicas.get().into(), origin.observers.into()),
            ),
            Stage::Scale(voters, observers) => {
                let size = format_member_counts(voters.get().into(), observers.into());
                (Action::Update, format!("scale to {size}"))
            }
            Stage::Update => match &origin.changes(&self.settings(), naming)[..] {
                [] => (Action::Update, "finish the rolling update".to_owned()),
                fields => (
                    Action::Update,
                    fields
                        .iter()
                        .map(ToString::to_string)
                        .collect::<Vec<_>>()
                        .join(", "),
                ),
            },
        };
        Change {
            action,
            subject: format!("ensemble/{}", origin.name),
            detail,
        }
    }
}
