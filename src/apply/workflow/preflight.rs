//! The refusals and questions that precede the first write of `apply`.
//! They cover missing consent flags, lost disks, outdated releases and `--bootstrap`.
//! It also warns of clients that still use a login which the file deletes.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;

use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::apply::plan::Stage;
use crate::apply::plan::consent;
use crate::apply::plan::consent::Risk;
use crate::apply::workflow::hold;
use crate::apply::workflow::hold::way_to_enforce;
use crate::apply::workflow::lookup::refusal;
use crate::apply::workflow::options::ApplyFlags;
use crate::apply::workflow::options::Bootstrap;
use crate::apply::workflow::repairs;
use crate::apply::workflow::survey::Survey;
use crate::cluster::change::disk_move::disks_to_replace;
use crate::cluster::observe::preflight::preflight;
use crate::engine::Context;
use crate::engine::lease::check_conflict;
use crate::engine::leftover_hints::retained_volume_hints;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::declaration::Action;
use crate::ensemble::diff::Naming;
use crate::ensemble::notation::Consent;
use crate::ensemble::notation::Consent::ReplaceDisks;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers::check_release;
use crate::plan::unattended::ownership::foreign_change;
use crate::security::sasl_clients;
use crate::text::Text;
use crate::text::text;
use crate::text::wording::Notation;
use crate::workflow::create;
use crate::workflow::credentials::required_secrets;
use crate::workflow::scale;
use crate::workflow::update;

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
    let status = command!("kubectl zk status {}", seen.name);
    Err(refusal(&seen.name, &why).hint(text!("to see how to finish it: {}", status)))
}

/// Refuses the changes that lack their flag. Returns those that have it.
pub(super) async fn check_flags(
    context: &Context<'_>,
    flags: &ApplyFlags,
    survey: &Survey,
) -> Result<Vec<Risk>, Error> {
    let (current, desired) = (survey.origin(), &survey.declaration.ensemble);
    let (cluster, seen) = (context.cluster, survey.seen.as_ref());
    let previous = seen.and_then(|it| consent::baseline(it, desired));
    let moves_disks = seen.is_some_and(Observed::is_moving_disks)
        || current.storage != desired.storage
            && !survey.has_unused_claims
            && !Box::pin(disks_to_replace(cluster, desired))
                .await?
                .is_empty();
    let mut risks = consent::risks(previous, current, desired, &survey.users, moves_disks);
    risks.extend_from_slice(&survey.weakenings);
    let given = flags.consent();
    let refused: Vec<&Risk> = risks
        .iter()
        .filter(|it| !given.allows(it, seen, &survey.record.file))
        .collect();
    if refused.is_empty() {
        return Ok(risks);
    }
    let mut effects: Vec<&str> = refused.iter().map(|it| it.effect.as_str()).collect();
    effects.dedup();
    let mut error = refusal(&desired.name, &format!("the file {}", effects.join(", ")));
    let (spent, missing): (Vec<&Risk>, Vec<&Risk>) = refused.iter().partition(|it| given.names(it));
    if !spent.is_empty() {
        error = error.hint(text!(
            "this release has run before, and its consent covers only what it changed then; if \
             that is intended, {}",
            way_to_enforce()
        ));
    }
    error.hints.extend(consent_hints(
        &missing,
        &risks,
        context.ui.wording().notation,
    ));
    let export = command!("kubectl zk export {}", desired.name);
    Err(match seen {
        Some(_) => error.hint(text!("to see the file of its present state: {}", export)),
        None => error,
    })
}

/// The second hint covers all risks, because it replaces the consents of the refused release.
fn consent_hints(missing: &[&Risk], all: &[Risk], notation: Notation) -> Vec<Text> {
    let mut flags: Vec<Consent> = missing.iter().map(|it| it.consent).collect();
    flags.dedup();
    let consents: BTreeSet<Consent> = all.iter().map(|it| it.consent).collect();
    let named = |consent: &Consent| {
        let risks = all.iter().filter(|it| it.consent == *consent);
        let objects: BTreeSet<&String> = risks.map(|it| &it.object).collect();
        consent.limited_to(&Vec::from_iter(objects), notation)
    };
    let lines: Vec<String> = consents.iter().map(named).collect();
    let narrow = match notation {
        Notation::Chart => Some(format!(
            "to allow nothing else, or in place of a rollback, commit these same values with \
             these lines:\n{}",
            lines.join("\n")
        )),
        _ if consents == [ReplaceDisks].into() => None,
        _ => Some(format!(
            "to allow nothing else, name the objects: {}",
            lines.join(" ")
        )),
    };
    let wide =
        (!flags.is_empty()).then(|| text!("if that is intended, add {}", Consent::list(&flags)));
    wide.into_iter().chain(narrow.map(Text::from)).collect()
}

/// Refuses a workflow that would replace a lost disk, identity or CA. A deleted ensemble starts from
/// its disks alone, so that case only warns.
pub(super) async fn check_losses(context: &Context<'_>, survey: &Survey) -> Result<(), Error> {
    let (seen, Some(current)) = (survey.seen.as_ref(), &survey.current) else {
        return Ok(());
    };
    // Removing a server replaces nothing.
    let writes = survey.stages.iter().any(|it| !matches!(*it, Stage::Scale(voters, observers) if voters <= current.replicas && observers <= current.observers));
    for (loss, command) in repairs::losses(context, seen, current).await? {
        let hint = text!("restore it, or give it up: {}", command);
        if seen.is_none() {
            context
                .ui
                .warning(&format!("{loss}, so a new one is created"));
        } else if writes {
            return Err(refusal(&current.name, &loss).hint(hint));
        } else {
            context.ui.warning(&text!("{loss}; {}", hint));
        }
    }
    Ok(())
}

/// Stops a pod of the chart that has outlived its release, as a hook does after Helm's timeout.
pub(super) async fn check_release_is_current(
    context: &Context<'_>,
    flags: &ApplyFlags,
    name: &EnsembleName,
) -> Result<(), Error> {
    if let Some(id) = flags
        .release
        .as_ref()
        .filter(|_| context.ui.wording().notation == Notation::Chart)
        && let Ok(Some(map)) = context.cluster.get::<ConfigMap>(&name.apply_job()).await
        && map.data.unwrap_or_default().get("release") != Some(id)
    {
        return Err(refusal(
            name,
            &format!("another release has replaced release {id}"),
        ));
    }
    Ok(())
}

/// Refuses an unattended run whose file is neither new nor the recorded one, if it would undo anything
/// that is held otherwise. Its release was refused, or a person has applied another file since.
pub(super) async fn check_displaced_file(
    context: &Context<'_>,
    flags: &ApplyFlags,
    file: &EnsembleFile,
    survey: &Survey,
) -> Result<(), Error> {
    let Some(mut seen) = survey.seen.clone() else {
        return Ok(());
    };
    let (hash, Some(stored)) = (&survey.record.file, &mut seen.applied) else {
        return Ok(());
    };
    if !flags.consent().repeats_displaced_file(stored, hash) {
        return Ok(());
    }
    if stored.history.failed_file.as_ref() == Some(hash) {
        return Err(
            refusal(&file.name, "a server has failed with this file before").hint(text!(
                "correct it; to try it again as it is, {}",
                way_to_enforce()
            )),
        );
    }
    // What is unfinished belongs to the other file.
    stored.pending = None;
    let held = Box::pin(hold::find(
        context,
        &seen,
        file,
        (&mut survey.declaration.clone(), &mut survey.backup.clone()),
        true,
    ))
    .await?;
    if held.is_empty() {
        Ok(())
    } else {
        Err(hold::error(&seen, &held))
    }
}

/// Refuses a forbidden creation. It comes first, because a lost namespace fails other checks too.
pub(super) async fn check_bootstrap(
    context: &Context<'_>,
    flags: &ApplyFlags,
    name: &EnsembleName,
    seen: Option<&Observed>,
) -> Result<(), Error> {
    let may_bootstrap = flags.bootstrap != Bootstrap::False;
    if may_bootstrap && !flags.scheduled || seen.is_some_and(|it| it.sealed.is(&true)) {
        return Ok(());
    }

    let has_data = has_data(context, name).await? || seen.is_some_and(|it| it.leader().is_some());
    let no_bootstrap = match context.ui.wording().notation {
        Notation::Chart => "the chart value `bootstrap: false`",
        Notation::Flags | Notation::File => "--bootstrap=false",
    };
    if seen.is_none()
        && !has_data
        && let Some(hints) = Box::pin(retained_volume_hints(context, name)).await
    {
        let error = refusal(
            name,
            "it has no claims, and this run may not create an empty ensemble",
        );
        return Err(hints.into_iter().fold(error, Error::hint));
    }
    let forbidden = format!("it has no data, and {no_bootstrap} forbids an empty ensemble");
    let (why, flag) = match (flags.scheduled && seen.is_none(), has_data) {
        (true, _) => (
            "it does not exist, and a scheduled run creates no ensemble",
            "--scheduled",
        ),
        (false, true) => return Ok(()),
        (false, false) if may_bootstrap => (
            "it has never started, and a scheduled run creates no ensemble",
            "--scheduled",
        ),
        (false, false) => (&*forbidden, no_bootstrap),
    };
    let restore = command!("kubectl zk create {} --from FILE", name);
    Err(refusal(name, why)
        .hint(text!(
            "if its data is lost, restore a backup first: {}",
            restore
        ))
        .hint(format!(
            "to create it all the same, apply the file without {flag}"
        )))
}

/// Whether a claim of the ensemble has been part of a quorum.
pub(super) async fn has_data(context: &Context<'_>, name: &EnsembleName) -> Result<bool, Error> {
    let found = preflight(context.cluster, name, &|_| Ensemble::new(name.clone())).await?;
    Ok(found
        .existing
        .claims
        .values()
        .any(|it| it.founded.is_some()))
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
    // The stages are checked once the missing objects are back.
    if !survey.repairs.is_empty() {
        return Ok(());
    }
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

/// Names the clients that still use a login which the file deletes.
pub(super) async fn warn_of_connected_users(context: &Context<'_>, survey: &Survey) {
    let Some(seen) = survey
        .seen
        .as_ref()
        .filter(|_| survey.origin().security.has_sasl())
    else {
        return;
    };
    for change in survey.users.iter().filter(|it| it.action == Action::Delete) {
        let user = change.subject.trim_start_matches("user/");
        if let Some(clients) = Box::pin(sasl_clients(context, seen, user)).await {
            context.ui.warning(&format!(
                "deleting user {user} locks out these connected clients: {clients}"
            ));
        }
    }
}

/// Lists the changes, and asks once for all workflows if anything is removed.
pub(super) fn confirm(
    context: &Context<'_>,
    flags: &ApplyFlags,
    survey: &Survey,
    risks: &[Risk],
) -> Result<(), Error> {
    let deletes = risks.iter().any(|it| it.consent != Consent::WeakenSecurity);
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
    } else if survey.schedule.is_removal() {
        "NO MORE BACKUPS WILL BE MADE"
    } else {
        "The disks of removed servers are kept"
    };
    let question = format!(
        "Change ensemble {} in namespace {}, context {}, as listed above? {effect}.",
        current.name, cluster.namespace, cluster.context
    );
    // The flag without a value may have been given for something else.
    let named = (Consent::WeakenSecurity, "backup");
    let ends_backups = survey.schedule.is_removal() && !flags.consent().consents.contains(&named);
    if deletes || shrinks || ends_backups {
        context.confirm(&question, "changed")?;
    }
    Ok(())
}
