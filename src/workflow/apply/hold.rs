//! Leaves in place what a person has changed since an unchanged file was applied.

use std::collections::BTreeSet;

use serde_json::Map;
use serde_json::Value;
use serde_json::json;

use crate::engine::Context;
use crate::engine::observation_for_reports::observe_load;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::notation::Consent::ReplaceDisks;
use crate::ensemble::notation::Notation;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::settings::servers::STORAGE_CLASS;
use crate::error::Error;
use crate::flags::ensemble_file::BackupSpec;
use crate::flags::ensemble_file::EnsembleFile;
use crate::flags::ensemble_file::UserSpec;
use crate::plan::apply::hold::held_settings;
use crate::plan::apply::hold::unneeded_fields;
use crate::ui::format::serialize;
use crate::workflow::apply::desired;
use crate::workflow::apply::lookup::refusal;
use crate::workflow::apply::schedule;
use crate::workflow::apply::users;

const USERS: &str = "users";
const BACKUP: &str = "backup";

/// The fields of `spec` that are held, with their present values. Passwords are left out.
pub(super) type Held = Map<String, Value>;

/// Changes `declaration` as if the file had the held fields, and returns them.
pub(super) async fn find(
    context: &Context<'_>,
    seen: &Observed,
    file: &EnsembleFile,
    declaration: &mut Declaration,
    is_scheduled: bool,
) -> Result<Held, Error> {
    let Some((current, record)) = seen.ensemble().zip(seen.applied_record()) else {
        return Ok(Held::new());
    };
    let unneeded = if record.pending.is_none() {
        Box::pin(unneeded(context, seen, current, &declaration.ensemble)).await
    } else {
        BTreeSet::new()
    };
    let mut held = Box::pin(hold_settings(
        context,
        (current, record),
        file.clone(),
        &unneeded,
        &mut declaration.ensemble,
    ))
    .await;
    held.extend(hold_users(context, seen, file, declaration).await?);
    // Deleted backups do not return, so only a release may finish an interrupted change of the schedule.
    if (is_scheduled || record.pending.is_none())
        && let Some(present) = schedule::threatened(context, seen, declaration).await?
    {
        held.insert(
            BACKUP.to_owned(),
            json!(BackupSpec::from_arguments(&present)?),
        );
        declaration.backup = Some(present);
    }
    // TLS may be among the settings that were undone.
    if !held.is_empty() && !declaration.ensemble.security.tls.is_on() {
        declaration.client_certificates.clear();
    }
    Ok(held)
}

/// Repeats until nothing is added, because holding one setting can give another an effect.
async fn hold_settings(
    context: &Context<'_>,
    (current, record): (&Ensemble, &AppliedRecord),
    mut file: EnsembleFile,
    unneeded: &BTreeSet<String>,
    desired: &mut Ensemble,
) -> Held {
    let (mut held, present) = (Held::new(), current.fields());
    loop {
        let (found, count) = (
            held_settings(current, desired, record, unneeded),
            held.len(),
        );
        if found.is_empty() {
            return held;
        }
        for setting in found {
            let field = setting.name.field();
            file.spec.settings.remove(&field);
            file.spec
                .settings
                .extend(present.get(&field).map(|it| (field.clone(), it.clone())));
            let value = setting.redacted(present.get(&field).unwrap_or(&Value::Null));
            held.insert(field, value);
        }
        *desired = match Box::pin(desired::resolve(
            context,
            &file,
            Some(current),
            Some(record),
        ))
        .await
        {
            Ok((mixed, _)) if count < held.len() => mixed.ensemble,
            // The rest of the file does not go with these values.
            _ => current.clone(),
        };
    }
}

async fn unneeded(
    context: &Context<'_>,
    seen: &Observed,
    current: &Ensemble,
    desired: &Ensemble,
) -> BTreeSet<String> {
    if seen.verify().is_err() {
        return BTreeSet::new();
    }
    let mut load = None;
    if desired.memory < current.memory || desired.heap_mebibytes() < current.heap_mebibytes() {
        load = Box::pin(observe_load(context, &seen.name)).await;
    }
    let mut is_idle = true;
    let removed = seen
        .members
        .values()
        .filter(|it| !desired.roles().contains_key(&it.id));
    for pod in removed.filter_map(|it| it.pod.as_ref()) {
        let clients = context.cluster.client_connections(pod).await;
        is_idle &= clients.is_ok_and(|all| all.iter().all(|it| it.address.is_loopback()));
    }
    unneeded_fields(current, desired, load.as_ref(), is_idle)
}

async fn hold_users(
    context: &Context<'_>,
    seen: &Observed,
    file: &EnsembleFile,
    declaration: &mut Declaration,
) -> Result<Held, Error> {
    let (mut existing, mut deleted) = users::existing_and_deleted(context, seen).await?;
    let is_manual = |user: &String| {
        seen.apply_history()
            .is_some_and(|it| !it.pending_users.contains(&users::subject(user)))
    };
    existing.retain(is_manual);
    deleted.retain(|it| is_manual(it) && declaration.users.contains_key(it));
    let mut spec = file.spec.clone();
    spec.users.retain(|it| !deleted.contains(&it.name));
    spec.client_certificates
        .retain(|it| !deleted.contains(&it.name));
    declaration.users.retain(|it, _| !deleted.contains(it));
    declaration
        .client_certificates
        .retain(|it, _| !deleted.contains(it));
    existing.retain(|it| !declaration.users.contains_key(it));
    if !existing.is_empty() {
        let all = Box::pin(users::current(context, seen)).await?;
        for name in existing {
            let paths = all
                .get(&name)
                .into_iter()
                .flatten()
                .map(ToString::to_string)
                .collect();
            // The run leaves the ACLs of such a user alone.
            declaration.users.insert(name.clone(), Vec::new());
            spec.users.push(UserSpec { name, paths });
        }
    }
    let (before, after) = (json!(file.spec), json!(spec));
    let changed = [USERS, "clientCertificates"]
        .into_iter()
        .filter(|it| before[it] != after[it]);
    Ok(changed
        .map(|it| (it.to_owned(), after[it].clone()))
        .collect())
}

/// Returns the error with the lines to commit.
pub(super) fn error(seen: &Observed, held: &Held) -> Error {
    let fields: Vec<&str> = held.keys().map(String::as_str).collect();
    let why = format!(
        "the file may undo an emergency change, so this run holds these fields: {}",
        fields.join(", ")
    );
    let lines = serialize::yaml(&json!({"spec": held})).unwrap_or_default();
    let mut error = refusal(&seen.name, &why).hint(format!(
        "to keep them, commit these lines:\n{}",
        lines.trim_end()
    ));
    if [STORAGE, STORAGE_CLASS]
        .iter()
        .any(|it| held.contains_key(&it.field()))
    {
        error = error.hint(format!(
            "the disks have changed, and a repeated run does not replace them, even with \
             {ReplaceDisks}"
        ));
    }
    error.hint(format!("to enforce the file instead, {}", way_to_enforce()))
}

pub(super) fn way_to_enforce() -> &'static str {
    match Notation::current() {
        Notation::Chart => "make a new release, for example by changing job.podAnnotations",
        Notation::Flags | Notation::File => {
            "apply it without --scheduled, and with a new --release or none"
        }
    }
}
