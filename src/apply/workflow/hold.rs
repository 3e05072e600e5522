//! Holds a manual change: `apply` leaves in place what a person has changed since an unchanged file
//! was applied. It words the error that names the held fields and the lines to commit.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use serde_json::Map;
use serde_json::Value;
use serde_json::json;

use crate::apply::flags::ensemble_file::BackupSpec;
use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::apply::flags::ensemble_file::UserSpec;
use crate::apply::workflow::desired;
use crate::apply::workflow::lookup::refusal;
use crate::apply::workflow::schedule;
use crate::apply::workflow::scripts;
use crate::apply::workflow::users;
use crate::backup::ScheduleFlags;
use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::compare;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::notation::Consent::ReplaceDisks;
use crate::ensemble::redact::REDACTED;
use crate::ensemble::settings;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::settings::servers::STORAGE_CLASS;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::plan::rolling::update::at_size_of;
use crate::plan::unattended::hold::held_settings;
use crate::plan::unattended::hold::is_unproven;
use crate::plan::unattended::hold::is_weaker;
use crate::text::Text;
use crate::text::text;
use crate::text::wording::Notation;
use crate::ui::format::serialize;

const USERS: &str = "users";
const BACKUP: &str = "backup";

const UNPROVEN: &str = "belongs to an unfinished change";
const WEAKER: &str = "weakens security";

#[derive(Default)]
pub(super) struct Held {
    /// The fields of `spec`, with their present values. Passwords are left out.
    pub(super) fields: Map<String, Value>,
    /// The fields whose values must not be committed, each with the reason.
    unadvised: BTreeMap<String, &'static str>,
}

impl Held {
    pub(super) fn is_empty(&self) -> bool {
        self.fields.is_empty()
    }
}

/// Changes `declaration` and `backup` as if the file had the held fields, and returns them.
pub(super) async fn find(
    context: &Context<'_>,
    seen: &Observed,
    file: &EnsembleFile,
    (declaration, backup): (&mut Declaration, &mut Option<ScheduleFlags>),
    is_scheduled: bool,
) -> Result<Held, Error> {
    let Some((current, record)) = seen.ensemble().zip(seen.applied_record()) else {
        return Ok(Held::default());
    };
    let (declared, desired) = (declaration.ensemble.clone(), &mut declaration.ensemble);
    Box::pin(hold_settings(
        context,
        (current, record),
        file.clone(),
        desired,
    ))
    .await;
    if record.pending.is_none() && Box::pin(may_restart(context, seen, current, desired)).await {
        desired.clone_from(current);
    }
    let (mut held, present) = (Held::default(), current.fields());
    for setting in settings::differing(&declared, desired) {
        let field = setting.name.field();
        if is_unproven(setting, seen) {
            held.unadvised.insert(field.clone(), UNPROVEN);
        } else if is_weaker(setting, &declared, current) {
            held.unadvised.insert(field.clone(), WEAKER);
        }
        let value = setting.redacted(present.get(&field).unwrap_or(&Value::Null));
        held.fields.insert(field, value);
    }
    held.fields
        .extend(hold_users(context, seen, file, declaration).await?);
    // Deleted backups do not return, so only a release may finish an interrupted change of the schedule.
    if (is_scheduled || record.pending.is_none())
        && (backup.is_some() || !record.history.keeps_backups)
        && let Some(present) = schedule::threatened(context, seen, backup.as_ref()).await?
    {
        if present.encrypt_to.is_empty()
            && backup.as_ref().is_some_and(|it| !it.encrypt_to.is_empty())
        {
            held.unadvised.insert(BACKUP.to_owned(), WEAKER);
        }
        held.fields
            .insert(BACKUP.to_owned(), json!(BackupSpec::from(&present)));
        *backup = Some(present);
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
    desired: &mut Ensemble,
) {
    let (mut held, present) = (BTreeSet::new(), current.fields());
    loop {
        let (found, count) = (held_settings(current, desired, record), held.len());
        if found.is_empty() {
            return;
        }
        for setting in found {
            let field = setting.name.field();
            file.spec.settings.remove(&field);
            file.spec
                .settings
                .extend(present.get(&field).map(|it| (field.clone(), it.clone())));
            held.insert(field);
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

/// Even the update of a harmless setting restarts a server whose StatefulSet somebody has edited.
async fn may_restart(
    context: &Context<'_>,
    seen: &Observed,
    current: &Ensemble,
    desired: &Ensemble,
) -> bool {
    let goal = at_size_of(current, desired);
    if settings::differing(current, &goal).next().is_none() {
        return false;
    }
    let Ok(kept) = Box::pin(scripts::to_keep(context, seen, &goal)).await else {
        return true;
    };
    let (goal, method) = (
        goal.with_kept_config(kept.as_ref()),
        CompareMethod::DryRun { force: false },
    );
    let compared = Box::pin(compare(context.cluster, &goal, method)).await;
    seen.members.values().any(Member::has_outdated_pod)
        || !compared.is_ok_and(|all| all.iter().all(|it| it.template.is_none()))
}

async fn hold_users(
    context: &Context<'_>,
    seen: &Observed,
    file: &EnsembleFile,
    declaration: &mut Declaration,
) -> Result<Map<String, Value>, Error> {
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
    let fields: Vec<&str> = held.fields.keys().map(String::as_str).collect();
    let why = format!(
        "the file may undo an emergency change, so this run holds these fields: {}",
        fields.join(", ")
    );
    let (mut error, mut advised) = (refusal(&seen.name, &why), held.fields.clone());
    advised.retain(|field, _| !held.unadvised.contains_key(field));
    for (field, why) in &held.unadvised {
        error = error.hint(format!(
            "do not commit the present value of {field}, which {why}"
        ));
    }
    if !advised.is_empty() {
        let which = if held.unadvised.is_empty() {
            "them"
        } else {
            "the others"
        };
        let lines = serialize::yaml(&json!({"spec": advised})).unwrap_or_default();
        error = error.hint(format!(
            "to keep {which}, commit these lines:\n{}",
            lines.trim_end()
        ));
        if lines.contains(REDACTED) {
            let export = command!("kubectl zk export {}", seen.name);
            error = error.hint(text!(
                "first replace each {REDACTED} with its value: {}",
                export
            ));
        }
    }
    if [STORAGE, STORAGE_CLASS]
        .iter()
        .any(|it| held.fields.contains_key(&it.field()))
    {
        error = error.hint(text!(
            "the disks have changed, and a repeated run does not replace them, \
             even with {}",
            ReplaceDisks
        ));
    }
    error.hint(text!("to enforce the file instead, {}", way_to_enforce()))
}

pub(super) fn way_to_enforce() -> Text {
    Text::by_notation(|notation| match notation {
        Notation::Chart => "make a new release, for example by changing job.podAnnotations",
        Notation::Flags | Notation::File => {
            "apply it without --scheduled, and with a new --release or none"
        }
    })
}
