//! The start of `create`: reads the existing objects, consults the planner, and reserves the name.
//! It also validates a custom pod template, and refuses a TLS mode that retained disks do not have.

use std::cell::RefCell;

use crate::cluster::change::admission_dry_run::admit_client_service;
use crate::cluster::change::apply;
use crate::cluster::change::apply::apply_servers;
use crate::cluster::change::apply::create_intent;
use crate::cluster::change::apply::options::AppliedObject;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing;
use crate::cluster::change::lease_and_fencing::FenceScope;
use crate::cluster::change::lease_and_fencing::annotation;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::observe::preflight;
use crate::cluster::observe::preflight::Preflight;
use crate::engine::Context;
use crate::engine::cluster_defaults::with_existing_defaults;
use crate::engine::lease::ChangeLease;
use crate::engine::lease::announcement_for;
use crate::engine::refusal_hints::create::create_refusal_error;
use crate::engine::relabelled_error;
use crate::ensemble::Ensemble;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::diff::Naming;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::change_state::ChangeState;
use crate::ensemble::suggestion::command;
use crate::ensemble::suggestion::scale_command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::security::check_security;
use crate::manifest::config_maps;
use crate::plan::conflict::Resolution;
use crate::plan::conflict::resolve;
use crate::plan::create::start_resume_or_refuse;
use crate::plan::create::start_resume_or_refuse::Begin;
use crate::plan::create::start_resume_or_refuse::Refusal;
use crate::poll;
use crate::text::text;
use crate::workflow::create::admission::check_admission;
use crate::workflow::create::discard_data;
use crate::workflow::create::options::CreateOptions;
use crate::workflow::create::released_volumes;
use crate::workflow::create::restored_disk_checks::require_restored_disk;
use crate::workflow::create::restored_disk_checks::require_restored_settings;
use crate::workflow::create::resume_checks::require_not_deleted;
use crate::workflow::create::retained_settings;

/// A creation that has passed its checks.
pub(super) struct Checked {
    /// The planner's decision.
    pub(super) begin: Begin,
    /// The existing and the desired objects.
    pub(super) found: Preflight,
    resolution: Resolution,
}

/// Observes and plans. Returns `None` after discarding data, so that the caller starts over.
pub(super) async fn check(
    context: &Context<'_>,
    desired: &Ensemble,
    options: &CreateOptions,
) -> Result<Option<Checked>, Error> {
    let found = preflight(context, desired, options).await?;
    let ensemble = &found.ensemble;
    require_not_deleted(context, &found, options).await?;
    if options.discard_data
        && discard_data::discard(context, &ensemble.name, &found.existing, options.dry_run).await?
    {
        return Ok(None);
    }
    let begin = plan_creation(context, &found).await?;
    if found.is_suspended && exists(&found) && !options.force_conflicts {
        let text = format!("ensemble {} exists, and is stopped", ensemble.name);
        let start = scale_command(&ensemble.name, ensemble.replicas, 0);
        return Err(Error::new(Kind::Refused, text).hint(start.purpose("to start it")));
    }
    let resolution = check_create_conflict(context, desired, &found)?;
    report_disk_reuse(context, &begin);
    let exists = exists(&found);
    if !exists
        && found.existing.claims.is_empty()
        && !options.discard_data
        && !ensemble.is_ephemeral()
    {
        Box::pin(released_volumes::check(context, ensemble, options.dry_run)).await?;
    }
    if !exists {
        Box::pin(admit_client_service(context.cluster, ensemble)).await?;
    }
    Ok(Some(Checked {
        begin,
        found,
        resolution,
    }))
}

/// The dry run of `reserve`. Returns the intent if it would be created.
pub(super) async fn rehearse(
    context: &Context<'_>,
    found: &Preflight,
    apply_options: ApplyOptions<'_>,
) -> Result<Vec<AppliedObject>, Error> {
    if exists(found) {
        return Ok(Vec::new());
    }
    let intent = &found.objects.intent;
    let made = create_intent(context.cluster, intent, apply_options).await?;
    check_admission(context, found).await?;
    Ok(vec![made])
}

/// Announces the creation, and also returns the intent if that is new. Returns `None` after losing
/// a race.
pub(super) async fn reserve(
    context: &Context<'_>,
    checked: &Checked,
    apply_options: ApplyOptions<'_>,
) -> Result<Option<(Announcement, Vec<AppliedObject>)>, Error> {
    let (found, goal) = (&checked.found, ChangeGoal::of(Operation::Create));
    // With an intent, a rerun would no longer conclude from a replaced disk that it must seal.
    if checked.begin.seal_first && !found.existing.is_bootstrapped() {
        apply::seal(context.cluster, &found.ensemble, apply_options).await?;
    }
    let announced = found.existing.change.as_ref();
    let change = announcement_for(context, &goal, &checked.resolution, announced).await?;
    let made = announce(context, found, &change, apply_options).await?;
    Ok(made.map(|made| (change, made)))
}

pub(super) fn exists(found: &Preflight) -> bool {
    !matches!(found.existing.intent, Intent::Absent)
}

pub(super) async fn plan_creation(
    context: &Context<'_>,
    found: &Preflight,
) -> Result<Begin, Error> {
    let plan = if found.is_deployed {
        start_resume_or_refuse::resume(&found.ensemble, &found.existing, found.has_replaced_disk)
    } else {
        start_resume_or_refuse::begin(&found.ensemble, &found.existing)
    };
    let refusal = match plan {
        Ok(begin) => return Ok(begin),
        Err(refusal) => refusal,
    };
    if !found.existing.strangers.is_empty() {
        relabelled_error::refuse_relabelled(context, &found.ensemble.name, "create").await?;
    }
    let refusal = match (refusal, &found.existing.intent) {
        (Refusal::Different(_), Intent::Known(current)) => {
            let mut changes = current.changes(&found.ensemble, Naming::User);
            // The default only follows from the heap or the tick, which are listed.
            let is_default = |it: &Ensemble| !it.config.contains_key(INIT_LIMIT);
            if is_default(current) && is_default(&found.ensemble) {
                changes.retain(|it| !it.field.ends_with(INIT_LIMIT));
            }
            Refusal::Different(changes)
        }
        (other, _) => other,
    };
    Err(create_refusal_error(
        &found.ensemble,
        exists(found),
        refusal,
    ))
}

/// Fails if the announced change conflicts with `create`.
pub(super) fn check_create_conflict(
    context: &Context<'_>,
    desired: &Ensemble,
    found: &Preflight,
) -> Result<Resolution, Error> {
    let now = context.cluster.now();
    let state = |change: &Announcement| {
        if change.is_lease_held(now) {
            ChangeState::Driven
        } else {
            ChangeState::Left
        }
    };
    let announced = found.existing.change.as_ref();
    let resolution = resolve(&ChangeGoal::of(Operation::Create), announced, state);
    match (&resolution, announced) {
        (Resolution::Refused(why), Some(change)) => {
            let name = &desired.name;
            let told = change.describe(now);
            let error = Error::new(
                Kind::Refused,
                format!("cannot create ensemble {name}: {told}: {why}"),
            );
            let finish = change.aim.suggestion(name);
            Err(finish.into_iter().fold(error, |error, command| {
                error.hint(text!("finish that first: {}", command))
            }))
        }
        _ => Ok(resolution),
    }
}

/// Announces the change in a new or the existing intent. Returns `None` after losing a race.
async fn announce(
    context: &Context<'_>,
    found: &Preflight,
    change: &Announcement,
    apply_options: ApplyOptions<'_>,
) -> Result<Option<Vec<AppliedObject>>, Error> {
    let (cluster, name) = (context.cluster, &found.ensemble.name);
    if exists(found) {
        let announced = found.existing.change.as_ref();
        return match lease_and_fencing::announce(cluster, name, announced, Some(change)).await {
            Ok(Written::Done) => Ok(Some(Vec::new())),
            Ok(Written::Stale) => Ok(None),
            Err(fault) if fault.is_not_found() => Ok(None),
            Err(fault) => Err(fault.into()),
        };
    }
    validate_pod_template(context, found, apply_options).await?;
    let intent = config_maps::with_announcement(found.objects.intent.clone(), &annotation(change));
    match create_intent(cluster, &intent, apply_options).await {
        Ok(made) => Ok(Some(vec![made])),
        Err(fault) if fault.is_already_exists() => Ok(None),
        Err(fault) => Err(fault.into()),
    }
}

/// Validates a custom pod template with a server-side dry run before anything is created. Only the
/// API server can validate it.
async fn validate_pod_template(
    context: &Context<'_>,
    found: &Preflight,
    apply_options: ApplyOptions<'_>,
) -> Result<(), Error> {
    if found.ensemble.pod_template.is_none() {
        return Ok(());
    }
    let dry = ApplyOptions {
        dry_run: true,
        ..apply_options
    };
    let (objects, versions) = (&found.objects, &found.versions);
    match apply_servers(context.cluster, objects, versions, dry).await {
        Err(fault) if !fault.is_transient() => Err(fault.into()),
        _ => Ok(()),
    }
}

/// Fences the existing objects if another change may be unfinished or has left disks, then observes
/// again, because decisions must rest on the state after the fence. Returns `None` if the first
/// decision stands.
pub(super) async fn fence_and_replan(
    context: &Context<'_>,
    lease: &ChangeLease<'_>,
    found: &Preflight,
    desired: &Ensemble,
    options: &CreateOptions,
) -> Result<Option<(Begin, Preflight)>, Error> {
    let (existed, disks) = (exists(found), &found.existing.claims);
    if existed && found.existing.change.is_some() || !disks.is_empty() && !existed {
        lease.fence(FenceScope::All).await?;
    }
    if !existed && disks.is_empty() {
        return Ok(None);
    }
    let again = preflight(context, desired, options).await?;
    if existed {
        return Ok(Some((plan_creation(context, &again).await?, again)));
    }
    if again.existing.claims == *disks {
        Ok(None)
    } else {
        Err(Error::new(
            Kind::Refused,
            format!("the disks of ensemble {} keep changing", desired.name),
        )
        .hint("run the same command again"))
    }
}

/// Reads the existing objects, waiting until none of them is terminating.
async fn preflight(
    context: &Context<'_>,
    desired: &Ensemble,
    options: &CreateOptions,
) -> Result<Preflight, Error> {
    let going = RefCell::new(Vec::new());
    let look = || async {
        let remembered = RefCell::new(Intent::Absent);
        let meant = |existing: &Intent| {
            remembered.replace(existing.clone());
            let desired = with_existing_defaults(desired, options.omitted, existing);
            start_resume_or_refuse::effective_ensemble(&desired, options.name_only, existing)
        };
        let mut found = preflight::preflight(context.cluster, &desired.name, &meant).await?;
        if *remembered.borrow() == Intent::Absent {
            found = Box::pin(with_running_quorum_tls(context, found)).await?;
        }
        if found.terminating.is_empty() {
            require_restored_disk(&found, options)?;
            require_retained_tls_mode(&found, options, &remembered.borrow())?;
            require_restored_settings(&found, options, &remembered.borrow())?;
            if options.discard_data {
                retained_settings::warn_of_discarded(context, &found, desired);
            } else if let Some(flags) = &options.flags {
                let remembered = remembered.into_inner();
                let kept = retained_settings::keep(context, found, flags, &remembered);
                return Box::pin(kept).await.map(Some);
            }
            return Ok(Some(found));
        }
        if going.replace(found.terminating.clone()) != found.terminating {
            let text = format!("waiting for deletion: {}", found.terminating.join(", "));
            context.ui.status(&text);
        }
        Ok(None)
    };
    // Not `until`: the user cannot be prompted once signal handlers are installed.
    let result = poll::within(options.timeout, look).await;
    result.map_err(|error: Error| match (error.kind, going.borrow().first()) {
        (Kind::Deadline, Some(thing)) => {
            Error::new(Kind::Deadline, format!("{thing} is still being deleted"))
                .caused_by(error)
                .hint(command!("kubectl get {} -o yaml", thing))
        }
        _ => error,
    })
}

/// Servers that have lost all records of their settings keep the TLS stage of their quorum ports,
/// because a restarted one could not join the others with another.
async fn with_running_quorum_tls(
    context: &Context<'_>,
    found: Preflight,
) -> Result<Preflight, Error> {
    if !found
        .versions
        .keys()
        .any(|it| it.starts_with("statefulset"))
    {
        return Ok(found);
    }
    let (cluster, name) = (context.cluster, &found.ensemble.name);
    let seen = observe_pods(cluster, name).await?;
    let members = seen.iter().flat_map(|it| it.members.values());
    let running = members
        .filter_map(|it| Some(it.pod.as_ref()?.security.quorum_tls))
        .min();
    let mut ensemble = found.ensemble.clone();
    match running {
        Some(stage) if stage != ensemble.security.quorum_tls && !ensemble.security.tls.is_on() => {
            ensemble.security.quorum_tls = stage;
            Ok(preflight::preflight(cluster, name, &|_| ensemble.clone()).await?)
        }
        _ => Ok(found),
    }
}

/// Retained disks have the member list of their TLS mode, which only `update` can change.
fn require_retained_tls_mode(
    found: &Preflight,
    options: &CreateOptions,
    remembered: &Intent,
) -> Result<(), Error> {
    let (Intent::Known(retained), false) = (remembered, exists(found)) else {
        return Ok(());
    };
    let (name, mode) = (&retained.name, retained.security.tls);
    let has_member_list =
        !options.discard_data && !found.existing.claims.values().any(|disk| disk.restored);
    if has_member_list && mode != found.ensemble.security.tls {
        let text = format!(
            "cannot create ensemble {name}: its retained disks belong to TLS mode {}",
            mode.as_str()
        );
        return Err(Error::new(Kind::Refused, text).hint(
            command!("kubectl zk create {}", name)
                .purpose("start it as it was, and then change the mode with update"),
        ));
    }
    // The retained JAAS file is merged into the flags later, and the result is checked then.
    if found.ensemble.security.requires_own_sasl()
        && options.flags.is_some()
        && !options.discard_data
    {
        return Ok(());
    }
    check_security(&found.ensemble)
}

fn report_disk_reuse(context: &Context<'_>, begin: &Begin) {
    if !begin.taken_back.is_empty() {
        context.ui.status(&format!(
            "reusing the data on the {} of {}",
            if begin.taken_back.len() == 1 {
                "disk"
            } else {
                "disks"
            },
            servers(begin.taken_back.iter().copied())
        ));
    }
    if !begin.lost.is_empty() {
        context.ui.warning(&format!(
            "the disks of {} are gone: their new disks are filled from the other servers",
            servers(begin.lost.iter().copied())
        ));
    }
}
