//! Compares an ensemble with its file. It only reads.

use std::cell::RefCell;

use futures::try_join;

use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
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
use crate::error::Error;
use crate::flags::ensemble_file::EnsembleFile;
use crate::flags::ensemble_file::check_new_settings;
use crate::plan::apply::Condition;
use crate::plan::apply::Stage;
use crate::plan::apply::at_size_of;
use crate::plan::apply::stages;
use crate::plan::run_state::observation_refusal;
use crate::workflow::apply::certificates;
use crate::workflow::apply::desired;
use crate::workflow::apply::monitoring;
use crate::workflow::apply::schedule;
use crate::workflow::apply::schedule::ScheduleChanges;
use crate::workflow::apply::scripts;
use crate::workflow::apply::users;

/// All that separates an ensemble from its file.
pub(crate) struct Survey {
    /// `None` if the ensemble does not exist.
    pub(crate) seen: Option<Observed>,
    /// The intent, or else its copy on the retained disks.
    pub(crate) current: Option<Ensemble>,
    pub(crate) declaration: Declaration,
    pub(super) record: AppliedRecord,
    pub(crate) stages: Vec<Stage>,
    pub(super) users: Vec<Change>,
    pub(super) certificates: Vec<Change>,
    pub(super) schedule: ScheduleChanges,
    pub(super) monitoring: Vec<Change>,
}

/// Returns `None` if there is no intent. `create` judges whatever else has the name.
pub(crate) async fn observe(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Option<Observed>, Error> {
    let seen = Box::pin(context.cluster.observe(name, ProbeOptions::default())).await?;
    if seen
        .as_ref()
        .is_some_and(|it| observation_refusal(it).is_none())
    {
        return Ok(seen);
    }
    if context.cluster.intent(name).await?.0 == Intent::Absent {
        return Ok(None);
    }
    Ok(Some(
        Box::pin(require_intent(context, name, "configure"))
            .await?
            .0,
    ))
}

async fn retained_intent(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Option<Ensemble>, Error> {
    let retained = RefCell::new(None);
    let read = context.cluster.preflight(name, |intent| {
        if let Intent::Known(it) = intent {
            retained.replace(Some((**it).clone()));
        }
        Ensemble::new(name.clone())
    });
    Box::pin(read).await?;
    Ok(retained.into_inner())
}

impl Survey {
    pub(crate) async fn take(
        context: &Context<'_>,
        file: &EnsembleFile,
        seen: Option<Observed>,
    ) -> Result<Self, Error> {
        let observed = seen.as_ref();
        let current = match observed {
            Some(seen) => seen.ensemble().cloned(),
            None => retained_intent(context, &file.name).await?,
        };
        let stored = observed.and_then(Observed::applied_record);
        let (mut declaration, record) =
            Box::pin(desired::resolve(context, file, current.as_ref(), stored)).await?;
        check_new_settings(current.as_ref(), &declaration.ensemble)?;
        let (desired, users, certificates, schedule, monitoring) = try_join!(
            Box::pin(users::intent(context, observed, &declaration)),
            Box::pin(users::changes(context, observed, &declaration, stored)),
            Box::pin(certificates::changes(
                context,
                observed,
                &declaration,
                stored
            )),
            Box::pin(schedule::changes(context, observed, &declaration)),
            Box::pin(monitoring::changes(context, observed, &declaration, stored)),
        )?;
        let stages = stages(
            current.as_ref().unwrap_or(&desired),
            &desired,
            Condition::of(observed, &record.file),
        );
        let mut kept = None;
        if let Some((seen, current)) = observed.zip(current.as_ref())
            && stages.contains(&Stage::Update)
            && !stages.contains(&Stage::Create)
        {
            kept = Box::pin(scripts::to_keep(
                context,
                seen,
                &at_size_of(current, &desired),
            ))
            .await?;
        }
        declaration.ensemble = desired.with_kept_config(kept.as_ref());
        Ok(Self {
            seen,
            current,
            declaration,
            record,
            stages,
            users,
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

    /// Returns all changes, in order.
    pub(super) fn changes(&self, naming: Naming) -> Vec<Change> {
        let stages = self.stages.iter().map(|it| self.describe(*it, naming));
        stages.chain(self.upkeep().cloned()).collect()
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
