//! The refusals and questions that precede the first write of `apply`.

use crate::engine::Context;
use crate::engine::lease::check_conflict;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::diff::Naming;
use crate::ensemble::notation::Consent;
use crate::ensemble::notation::Consent::ReplaceDisks;
use crate::ensemble::notation::Notation;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers::check_release;
use crate::plan::apply::Stage;
use crate::plan::apply::consent::Objection;
use crate::plan::apply::consent::Risks;
use crate::plan::apply::ownership::foreign_change;
use crate::plan::apply::ownership::is_own;
use crate::workflow::apply::options::ApplyFlags;
use crate::workflow::apply::survey::Survey;
use crate::workflow::create;
use crate::workflow::scale;
use crate::workflow::security::required_secrets;
use crate::workflow::update;

pub(super) fn refusal(name: &EnsembleName, why: &str) -> Error {
    Error::new(
        Kind::Refused,
        format!("cannot configure ensemble {name}: {why}"),
    )
}

/// Refuses if the unfinished change of another command is in the way.
pub(super) async fn check_other_change(
    context: &Context<'_>,
    flags: &ApplyFlags,
    seen: &Observed,
) -> Result<(), Error> {
    let attempt = Attempt {
        action: "configure",
        ..Attempt::members()
    };
    check_conflict(context, seen, &ChangeGoal::of(Operation::Update), &attempt).await?;
    let Some(change) = foreign_change(seen).filter(|_| flags.scheduled) else {
        return Ok(());
    };
    let why = format!("{change}, and a scheduled run leaves that change alone");
    let status = context.in_namespace(&command!("kubectl zk status {}", seen.name));
    Err(refusal(&seen.name, &why).hint(format!("to see how to finish it: {status}")))
}

/// Refuses the changes that lack their flag. Returns whether users or disks will be deleted.
pub(super) async fn check_flags(
    context: &Context<'_>,
    flags: &ApplyFlags,
    survey: &Survey,
) -> Result<bool, Error> {
    let (current, desired) = (survey.origin(), &survey.declaration.ensemble);
    let (cluster, seen) = (context.cluster, survey.seen.as_ref());
    let previous = if seen.is_some_and(|it| it.updating && is_own(it)) {
        cluster.previous_intent(&desired.name).await?
    } else {
        None
    };
    let moves_disks = seen.is_some_and(Observed::is_moving_disks)
        || current.storage != desired.storage
            && !Box::pin(cluster.disks_to_replace(desired))
                .await?
                .is_empty();
    let mut risks = Risks::of(
        previous.as_ref(),
        current,
        desired,
        &survey.users,
        moves_disks,
    );
    risks.weakened.extend(survey.schedule.weakening);
    let (missing, effects) = match risks.objection(flags.consent(), seen, &survey.record) {
        None => return Ok(risks.is_destructive()),
        Some(Objection::MissingFlags(missing, effects)) => (missing, effects),
        Some(Objection::ChangedDisks) => {
            let why = "its disks have changed since the file was applied, and a scheduled run does not replace them";
            return Err(refusal(&desired.name, why).hint(format!(
                "put their class and size into the file, or apply it with {ReplaceDisks} in an \
                 unscheduled run"
            )));
        }
    };
    let export = context.in_namespace(&command!("kubectl zk export {}", desired.name));
    let error = refusal(&desired.name, &format!("the file {}", effects.join(", "))).hint(format!(
        "if that is intended, add {}",
        Consent::list(&missing)
    ));
    Err(match seen {
        Some(_) => error.hint(format!("to see the file of its present state: {export}")),
        None => error,
    })
}

/// Refuses a forbidden creation. It comes first, because a lost namespace fails other checks too.
pub(super) async fn check_bootstrap(
    context: &Context<'_>,
    flags: &ApplyFlags,
    name: &EnsembleName,
    seen: Option<&Observed>,
) -> Result<(), Error> {
    if flags.bootstrap && !flags.scheduled || seen.is_some_and(|it| it.sealed.is(&true)) {
        return Ok(());
    }

    let found = context
        .cluster
        .preflight(name, |_| Ensemble::new(name.clone()))
        .await?;
    let has_data = found
        .existing
        .claims
        .values()
        .any(|it| it.founded.is_some())
        || seen.is_some_and(|it| it.leader().is_some());
    let no_bootstrap = match Notation::current() {
        Notation::Chart => "the chart value `bootstrap: false`",
        Notation::Flags | Notation::File => "--bootstrap=false",
    };
    let forbidden = format!("it has no data, and {no_bootstrap} forbids an empty ensemble");
    let (why, flag) = match (flags.scheduled && seen.is_none(), has_data) {
        (true, _) => (
            "it does not exist, and a scheduled run creates no ensemble",
            "--scheduled",
        ),
        (false, true) => return Ok(()),
        (false, false) if flags.bootstrap => (
            "it has never started, and a scheduled run creates no ensemble",
            "--scheduled",
        ),
        (false, false) => (&*forbidden, no_bootstrap),
    };
    let restore = context.in_namespace(&command!("kubectl zk create {} --from FILE", name));
    Err(refusal(name, why)
        .hint(format!(
            "if its data is lost, restore a backup first: {restore}"
        ))
        .hint(format!(
            "to create it all the same, apply the file without {flag}"
        )))
}

/// Runs the checks of each workflow, as far as the present servers allow.
pub(super) async fn check_stages(
    context: &Context<'_>,
    flags: &ApplyFlags,
    survey: &Survey,
) -> Result<(), Error> {
    let (current, desired) = (survey.current.as_ref(), &survey.declaration.ensemble);
    if current.is_none_or(|it| it.image != desired.image) {
        check_release(&desired.image)?;
    }
    for advice in desired.warnings() {
        if current.is_none_or(|it| !it.warnings().contains(&advice)) {
            context.ui.warning(&advice);
        }
    }
    let Some(seen) = survey
        .seen
        .as_ref()
        .filter(|_| !survey.stages.contains(&Stage::Create))
    else {
        Box::pin(required_secrets::check(context, desired)).await?;
        if flags.dry_run == DryRun::Server {
            Box::pin(create::converge(
                context,
                survey.origin().clone(),
                flags.for_create(false),
            ))
            .await?;
        }
        return Box::pin(create::check(context, survey.origin())).await;
    };
    let mut settings = survey.settings();
    let is_settled = seen.verify().is_ok() && seen.change.is_none();
    for (index, stage) in survey.stages.iter().enumerate() {
        match *stage {
            Stage::Scale(voters, observers) if index == 0 || is_settled => {
                let mut options = flags.for_scale(&seen.name, voters, observers);
                // The update before it may cure a finding, and the scale is checked again then.
                options.force |= 0 < index;
                Box::pin(scale::preview(context, &options, seen)).await?;
                settings = settings.scaled(voters, observers);
                // An update before it may free some of the quota.
                if let Some(current) = seen.ensemble().filter(|_| index == 0) {
                    let scaled = current.scaled(voters, observers);
                    Box::pin(scale::check_quotas(context, seen, &scaled)).await?;
                }
            }
            Stage::Update => {
                let options = flags.for_update(seen, desired);
                Box::pin(update::check(
                    context,
                    &options,
                    seen,
                    &settings,
                    index == 0,
                ))
                .await?;
            }
            Stage::Create | Stage::Scale(..) => {}
        }
    }
    Ok(())
}

/// Lists the changes, and asks once for all workflows if anything is removed.
pub(super) fn confirm(context: &Context<'_>, survey: &Survey, deletes: bool) -> Result<(), Error> {
    let Context { ui, cluster } = context;
    let (current, changes) = (survey.origin(), survey.changes(Naming::User));
    if !changes.is_empty() {
        ui.status("planned steps:");
    }
    for change in &changes {
        ui.status(&format!("  {change}"));
    }
    let servers = survey
        .seen
        .as_ref()
        .map_or(0, |it| it.serving().count())
        .max(current.roles().len());
    let shrinks = survey.stages.iter().any(|stage| {
        matches!(*stage, Stage::Scale(voters, observers) if voters < current.replicas || usize::from(voters.get() + observers) < servers)
    });
    let effect = if deletes {
        "USERS OR OLD DISKS WILL BE DELETED"
    } else {
        "The disks of removed servers are kept"
    };
    let question = format!(
        "Change ensemble {} in namespace {}, context {}, as listed above? {effect}.",
        current.name, cluster.namespace, cluster.context
    );
    if deletes || shrinks {
        context.confirm(&question, "changed")?;
    }
    Ok(())
}
