//! Runs `adopt`, which takes over another tool's ensemble while its clients keep writing.
//! It asks for confirmation, takes the change lease, turns TLS on at the end, and prints the
//! result, the dry run, or the hints after a failure.

mod healing;
mod inspection;
mod login_secrets;
mod long_steps;
pub(crate) mod options;
mod preflight;
mod reconciler;
mod undo;

use std::cell::RefCell;

use futures::future::try_join_all;
use k8s_openapi::api::core::v1::Service;

use crate::adopt::cluster::surroundings::surroundings;
use crate::adopt::manifest::servers::adoption_server;
use crate::adopt::plan::advice::next_steps::next_steps;
use crate::adopt::plan::advice::preconditions::owner_deletion;
use crate::adopt::plan::simulate;
use crate::adopt::workflow::healing::Healing;
use crate::adopt::workflow::options::ADOPT_NEEDS;
use crate::adopt::workflow::options::AdoptOptions;
use crate::cluster::change::apply::create_identity;
use crate::cluster::change::apply::create_intent;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::lease_and_fencing::annotation;
use crate::cluster::change::update::remove_old_configs;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::change::write_desired_state::set_intent;
use crate::cluster::observe::access_review;
use crate::cluster::observe::adoption::adopters_of;
use crate::cluster::observe::adoption::new_servers;
use crate::cluster::observe::adoption::old_servers;
use crate::cluster::observe::adoption::owner_exists;
use crate::cluster::observe::adoption::source_workload;
use crate::cluster::observe::minimal_pod_observation;
use crate::cluster::observe::observe;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::ids_and_passwords::new_identity;
use crate::engine::lease;
use crate::engine::lease::ChangeLease;
use crate::engine::observation_for_reports;
use crate::engine::observation_for_reports::Depth;
use crate::engine::plan_output::print_view;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::engine::refusal_hints::RUN_AGAIN;
use crate::engine::rolling_flags::RollingFlags;
use crate::engine::system_acls;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::adoption::ADOPTED_BY;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::observed::AdoptionState;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::observed::Intent;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::create::EnsembleFlags;
use crate::flags::dry_run::StepFlags;
use crate::health;
use crate::manifest::config_maps;
use crate::observation::object_facts;
use crate::plan::adopt_step::AdoptStep;
use crate::plan::conflict::Resolution;
use crate::rights::requirement::IfDenied;
use crate::text::text;
use crate::ui::Format;
use crate::view::status::EnsembleStatus;
use crate::view::steps::StepsView;
use crate::workflow::change;
use crate::workflow::change::LeaseRequest;
use crate::workflow::change::Ready;
use crate::workflow::change::Release;
use crate::workflow::guard;
use crate::workflow::update;
use crate::workflow::update::options::UpdateOptions;

/// Begins or continues an adoption. For a complete one, it restores the inherited names and keeps
/// the old servers stopped.
pub(crate) async fn run(
    context: &Context<'_>,
    options: &AdoptOptions,
    flags: EnsembleFlags,
) -> Result<Exit, Error> {
    let existing = find_adopter(context, options).await?;
    require_permissions(context).await?;
    let healing = Box::pin(Healing::find(context, options, existing.as_ref())).await?;
    let existing = healing.as_ref().map(Healing::ensemble).or(existing);
    let (ensemble, logins) = match existing.as_ref().map(|it| (it, it.adoption_record())) {
        Some((existing, adoption))
            if adoption.phase != Phase::Joining || !adoption.stopped.is_empty() =>
        {
            check_resumable(context, options, existing).await?;
            let ensemble = preflight::with_flags(options, existing, flags)?;
            let holder = if adoption.involves_source() {
                &options.source
            } else {
                &existing.name
            };
            guard::check_adoption(context, holder, existing, &ensemble).await?;
            (ensemble, None)
        }
        _ => {
            let prepared = Box::pin(preflight::prepare(
                context,
                options,
                flags,
                existing.as_ref(),
            ))
            .await?;
            if let Some(error) = prepared.refusal {
                return Box::pin(refuse(context, options, &prepared.ensemble, error)).await;
            }
            (prepared.ensemble, Some(prepared.logins))
        }
    };
    let ensemble = options.remembered_in(ensemble);
    let (name, outcome) = (
        &ensemble.name,
        if options.observe_only {
            "joined"
        } else {
            "adopted"
        },
    );
    let steps: RefCell<Vec<AdoptStep>> = RefCell::default();
    let show = async {
        steps.replace(Box::pin(remaining_steps(context, options, &ensemble)).await?);
        Ok(())
    };
    let prepare = async {
        if logins.is_some() && !options.observe_only {
            confirm(context, options, &ensemble)?;
        }
        Ok(if is_enabling_tls(context, &ensemble).await? {
            Ready::Done(Box::pin(conclude(context, options, &ensemble, &steps)).await)
        } else if existing.is_some() {
            Ready::Acquire(lease_request(context, options, name))
        } else {
            Ready::Held(reserve(context, options, &ensemble).await?.into())
        })
    };
    let work = async |lease: &ChangeLease<'_>| {
        if let Some(healing) = &healing {
            Box::pin(healing.apply(context, options, lease)).await?;
        }
        save_settings(context, options, existing.as_ref(), &ensemble, lease).await?;
        if let Some(logins) = &logins {
            create_identity(
                context.cluster,
                &new_identity(&ensemble, None)?,
                ApplyOptions::default(),
            )
            .await?;
            login_secrets::store(context, logins, &ensemble).await?;
        }
        let seen = Box::pin(reconciler::drive(context, options, name, lease, &steps)).await?;
        if options.observe_only {
            Ok(())
        } else {
            Box::pin(take_ownership(context, options, &seen, lease, &steps)).await
        }
    };
    // The failure of a step is a result, which is reported with the steps before it.
    let perform = async |lease: &ChangeLease<'_>| {
        Ok(match Box::pin(work(lease)).await {
            Ok(()) => Ok(()),
            Err(error) => Err(Box::pin(after_failure(context, options, name, lease, error)).await),
        })
    };
    let done = format!("{outcome} {}", options.source);
    let is_dry_run = options.is_dry_run();
    let result = change::run(is_dry_run, show, prepare, perform, Release::Abandon);
    let Some(result) = Box::pin(result).await? else {
        return report(context, options, name, steps.take(), Ok(done));
    };
    report(context, options, name, steps.take(), result.map(|()| done))?;
    Box::pin(print_result(context, options, &ensemble)).await
}

/// Fails with the preflight's obstacles. A dry run first shows the steps that they hold up.
async fn refuse(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
    error: Error,
) -> Result<Exit, Error> {
    if options.is_dry_run()
        && let Ok(steps) = remaining_steps(context, options, ensemble).await
    {
        return report(context, options, &ensemble.name, steps, Err(error));
    }
    Err(error)
}

/// Prints the status, and what is left for the user to do.
async fn print_result(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
) -> Result<Exit, Error> {
    let name = &ensemble.name;
    if options.observe_only {
        context.ui.hint(&text!(
            "to move the votes and the clients: {}",
            options.rerun_command(name, false)
        ));
        context.ui.hint(&text!(
            "to remove the new servers: {}",
            options.command(name, "--undo")
        ));
        return Ok(Exit::Success);
    }
    if options.steps.output.is_human_readable() {
        let seen = Box::pin(observation_for_reports::observe(
            context,
            name,
            Depth::Status,
        ))
        .await?;
        print_view(
            context,
            &options.steps.output,
            &EnsembleStatus::new(&seen, &health::assess(&seen), &context.ui.wording()),
        )?;
    }
    let source = &ensemble.adoption_record().source;
    match Box::pin(surroundings(context.cluster, source)).await {
        Ok(around) => {
            for step in next_steps(&around, ensemble, &preflight::first_server(ensemble)) {
                context.ui.hint(&step);
            }
        }
        Err(fault) => {
            context.ui.warning(&format!(
                "it is unknown what you can safely remove of the source: {fault}"
            ));
            context.ui.hint(&options.command(name, ""));
        }
    }
    Ok(Exit::Success)
}

/// Runs `adopt --undo`.
pub(crate) async fn run_undo(context: &Context<'_>, options: &AdoptOptions) -> Result<Exit, Error> {
    let Some(ensemble) = find_adopter(context, options).await? else {
        return Err(Error::new(
            Kind::NotFound,
            format!(
                "no ensemble is adopting {}: there is nothing to undo",
                options.source
            ),
        )
        .hint(command!("kubectl zk status")));
    };
    let (name, adoption) = (&ensemble.name, ensemble.adoption_record());
    if !adoption.can_undo() {
        return Err(undo::too_late_error(options, &ensemble));
    }
    if !options.is_dry_run() {
        let question = format!(
            "Delete ensemble {name} with its copy of the data, and leave {} as it was?",
            options.source
        );
        context.confirm(&question, "changed")?;
        let work = async |lease: &ChangeLease<'_>| {
            context.record_step(name, "undo the adoption");
            let undone = Box::pin(undo::undo(context, options, name, lease)).await;
            undone.map_err(|error| {
                if error.kind == Kind::Refused {
                    error
                } else {
                    error.hint(RUN_AGAIN)
                }
            })
        };
        let request = lease_request(context, options, name);
        request.hold(work, Release::ByWork).await?;
        context.forget_history(name);
    }
    report(
        context,
        options,
        name,
        undo::undo_steps(&adoption),
        Ok("deleted".to_owned()),
    )
}

/// Returns the ensemble that an earlier run created. Only one adoption of a source may be in progress.
async fn find_adopter(
    context: &Context<'_>,
    options: &AdoptOptions,
) -> Result<Option<Ensemble>, Error> {
    let mut all = adopters_of(context.cluster, options.source.as_str()).await?;
    all.sort_by_key(|it| !it.adoption_record().is_in_progress());
    match (
        all.iter()
            .find(|it| options.name.as_ref().is_none_or(|name| *name == it.name)),
        all.first(),
    ) {
        (None, Some(other)) if other.adoption_record().is_in_progress() => Err(options
            .refusal(&format!("ensemble {} is adopting it", other.name))
            .hint(options.command(&other.name, ""))),
        (found, _) => Ok(found.cloned()),
    }
}

/// A permission that is missing halfway would leave the votes divided.
async fn require_permissions(context: &Context<'_>) -> Result<(), Error> {
    let needs = ADOPT_NEEDS
        .iter()
        .filter(|it| it.without == IfDenied::Fails);
    let allowed =
        try_join_all(needs.clone().map(|it| {
            access_review::may(context.cluster, it.right, it.group_and_resource(), None)
        }))
        .await?;
    let missing: Vec<String> = needs
        .zip(allowed)
        .filter(|(_, is_allowed)| !is_allowed)
        .map(|(it, _)| it.rule())
        .collect();
    if missing.is_empty() {
        return Ok(());
    }
    Err(Error::new(
        Kind::Refused,
        format!(
            "nothing was changed; these rights are missing: {}",
            missing.join(", ")
        ),
    )
    .hint(text!(
        "this Role has all that it takes: {}",
        command!("kubectl zk rbac adopt")
    )))
}

async fn check_resumable(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let (cluster, name, adoption) = (context.cluster, &ensemble.name, ensemble.adoption_record());
    if adoption.phase == Phase::Undoing || options.observe_only {
        let why = if adoption.phase == Phase::Undoing {
            "its adoption is being undone"
        } else {
            "its adoption is past the point at which --observe stops"
        };
        return Err(options
            .refusal(why)
            .hint(text!("to continue: {}", adoption.command(name))));
    }
    Box::pin(preflight::warn_of_flux(context, &adoption)).await;
    if adoption.is_in_progress() {
        return Ok(());
    }
    // An object that was created again may belong to a new ensemble, with data of its own.
    let recreated = |what: String| {
        options
            .refusal(&format!(
                "ensemble {name} adopted it, and {what} has been created again since"
            ))
            .hint(format!(
                "if that was a mistake, give it the label {ADOPTED_BY}={name} and run the same \
                 command again; to adopt it as a different ensemble, use another --name"
            ))
    };
    for workload in adoption.source.workloads() {
        if source_workload(cluster, workload)
            .await?
            .is_some_and(|it| it["metadata"]["labels"][ADOPTED_BY] != name.as_str())
        {
            return Err(recreated(workload.to_string()));
        }
    }
    for service in adoption.source.services.keys() {
        if cluster
            .get::<Service>(service)
            .await?
            .is_some_and(|it| object_facts::label(&it.metadata, ADOPTED_BY) != Some(name.as_str()))
        {
            return Err(recreated(format!("Service {service}")));
        }
    }
    Ok(())
}

async fn remaining_steps(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
) -> Result<Vec<AdoptStep>, Error> {
    let (cluster, adoption) = (context.cluster, ensemble.adoption_record());
    let new = observe(cluster, &ensemble.name, ProbeOptions::default())
        .await?
        .as_ref()
        .filter(|it| it.ensemble().is_some_and(|it| it.adoption.is_some()))
        .map(new_servers)
        .unwrap_or_default();
    let state = AdoptionState {
        old: old_servers(cluster, &adoption.source).await?,
        new,
    };
    let mut steps = simulate::remaining_steps(
        &options.goal(ensemble),
        &adoption,
        &state,
        |adoption, id| adoption_server(ensemble, adoption, id),
    );
    let enables_tls = steps.contains(&AdoptStep::Finish)
        || ensemble.security.tls_goal == Some(adoption.tls_goal());
    steps.extend(enables_tls.then_some(AdoptStep::EnableTls));
    Ok(steps)
}

fn confirm(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
) -> Result<(), Error> {
    let point = match ensemble.adoption_record().method {
        Method::Copy => "until the new server has loaded the copy",
        Method::Swap | Method::Seats => {
            "until the votes begin to move, which follows the join and the backup; --observe stops before that"
        }
    };
    let (namespace, cluster) = (&context.cluster.namespace, &context.cluster.context);
    let question = format!(
        "--undo works {point}. Adopt {} as ensemble {} in namespace {namespace}, context {cluster}?",
        options.source, ensemble.name
    );
    context.confirm(&question, "changed")
}

/// Creates the intent, which takes the name and announces the adoption.
async fn reserve<'a>(
    context: &'a Context<'a>,
    options: &AdoptOptions,
    ensemble: &'a Ensemble,
) -> Result<ChangeLease<'a>, Error> {
    let change = lease::announcement_for(
        context,
        &ChangeGoal::adoption(options.source.as_str()),
        &Resolution::Free,
        None,
    )
    .await?;
    let intent =
        config_maps::with_announcement(config_maps::intent(ensemble, None), &annotation(&change));
    create_intent(context.cluster, &intent, ApplyOptions::default()).await?;
    Ok(ChangeLease::new(context, &ensemble.name, change, true))
}

/// Any other run of the adoption stops before its next step.
fn lease_request<'a>(
    context: &'a Context<'a>,
    options: &AdoptOptions,
    name: &'a EnsembleName,
) -> LeaseRequest<'a> {
    let goal = ChangeGoal::adoption(options.source.as_str());
    LeaseRequest {
        preempts: true,
        ..LeaseRequest::new(context, name, goal, Attempt::of("change"))
    }
}

/// Stores this run's settings, unless another run has changed the intent since it was read. Two
/// runs that began under different names both stop here.
async fn save_settings(
    context: &Context<'_>,
    options: &AdoptOptions,
    existing: Option<&Ensemble>,
    desired: &Ensemble,
    lease: &ChangeLease<'_>,
) -> Result<(), Error> {
    let cluster = context.cluster;
    let adopters = adopters_of(cluster, options.source.as_str()).await?;
    if let Some(other) = adopters
        .iter()
        .find(|it| it.name != desired.name && it.adoption_record().is_in_progress())
        .filter(|_| desired.adoption_record().can_undo())
    {
        return Err(options.refusal(&format!("ensemble {} is adopting it, too", other.name)));
    }
    if existing.is_some_and(|it| it != desired) {
        let (seen, current) = require_intent(context, &desired.name, "change").await?;
        if existing != Some(&current)
            || !lease.is_held_in(&seen)
            || set_intent(cluster, &seen, desired, &seen.leaving).await? == Written::Stale
        {
            return Err(options.refusal("another command has changed its adoption"));
        }
    }
    Ok(())
}

/// Marks the disks, lets other verbs in, and concludes the adoption.
async fn take_ownership(
    context: &Context<'_>,
    options: &AdoptOptions,
    seen: &Observed,
    lease: &ChangeLease<'_>,
    steps: &RefCell<Vec<AdoptStep>>,
) -> Result<(), Error> {
    quorum_wait::seal(context, seen).await?;
    let id = lease.id();
    let Some(ensemble) = seen.ensemble() else {
        return Ok(());
    };
    if steps.borrow().contains(&AdoptStep::Finish) {
        remove_old_configs(context.cluster, ensemble, lease.fence_token(&id)).await?;
    }
    lease.release().await?;
    Box::pin(conclude(context, options, ensemble, steps)).await
}

/// Whether the last step was interrupted. It holds the lease of an update, which only an update can take over.
async fn is_enabling_tls(context: &Context<'_>, ensemble: &Ensemble) -> Result<bool, Error> {
    let adoption = ensemble.adoption_record();
    if adoption.phase != Phase::Done {
        return Ok(false);
    }
    let (seen, _) = require_intent(context, &ensemble.name, "change").await?;
    let before = seen.intent_before_update();
    Ok(seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.verb == Operation::Update)
        && before.is_none_or(|it| it.security.stage() != adoption.tls_goal()))
}

/// Turns TLS on. Fails while an operator could return.
async fn conclude(
    context: &Context<'_>,
    options: &AdoptOptions,
    ensemble: &Ensemble,
    steps: &RefCell<Vec<AdoptStep>>,
) -> Result<(), Error> {
    let (name, adoption) = (&ensemble.name, ensemble.adoption_record());
    let (seen, mut desired) = require_intent(context, name, "update").await?;
    desired.security = desired.security.at_goal();
    if seen.updating && desired.security.stage() == adoption.tls_goal() {
        Box::pin(system_acls::close(context, &seen)).await?;
        context.ui.status(&AdoptStep::EnableTls.to_string());
        let how = RollingFlags::with_timeout(options.timeout);
        Box::pin(update::run_without_output(
            context,
            &UpdateOptions::of_other_verb(name.clone(), how),
            &seen,
            &desired,
        ))
        .await?;
        steps.borrow_mut().push(AdoptStep::EnableTls);
    }
    let Some(owner) = &adoption.source.owner else {
        return Ok(());
    };
    let why = match owner_exists(context.cluster, owner).await {
        Ok(false) => return Ok(()),
        Ok(true) => format!("{owner} still exists"),
        Err(fault) => format!("it is unknown whether {owner} still exists ({fault})"),
    };
    let error = Error::new(
        Kind::Refused,
        format!(
            "ensemble {name} serves all clients, but {why}, and its operator would start the old servers again"
        ),
    );
    let [first, then] = owner_deletion(&adoption.source, owner);
    let last = "continue before you start any operator again, to see the remaining steps";
    Err(error.hint(first).hint(then).hint(last))
}

/// Adds the ways to go on. If the copy of a stopped server has failed, it starts that server again,
/// because its clients have none.
async fn after_failure(
    context: &Context<'_>,
    options: &AdoptOptions,
    name: &EnsembleName,
    lease: &ChangeLease<'_>,
    mut error: Error,
) -> Error {
    let resume = text!(
        "to continue: {}",
        options.rerun_command(name, options.observe_only)
    );
    let adoption = match tokio::time::timeout(
        context.cluster.deadline(),
        minimal_pod_observation::intent(context.cluster, name),
    )
    .await
    {
        Ok(Ok((Intent::Known(ensemble), _))) if ensemble.adoption_record().can_undo() => {
            ensemble.adoption_record()
        }
        Ok(Ok((Intent::Known(ensemble), _)))
            if ensemble.adoption_record().phase == Phase::MovingVotes =>
        {
            return error
                .hint("the votes are moving, and a server may stay down until you continue")
                .hint(resume);
        }
        _ => return error.hint(resume),
    };
    if !adoption.stopped.is_empty() {
        if !matches!(error.kind, Kind::Interrupted | Kind::Terminated) {
            match Box::pin(undo::undo(context, options, name, lease)).await {
                Ok(()) => {
                    return error.hint("the adoption was undone, and the old server serves again");
                }
                Err(why) => context
                    .ui
                    .warning(&text!("the adoption could not be undone: {}", why)),
            }
        }
        error = error.hint(
            "the old server is stopped, and its clients have no server until you continue or undo",
        );
    } else if adoption.has_pinned_names() {
        error = error.hint(
            "the old server serves, but its pod's name leads only to its client port until you \
             undo",
        );
    }
    error
        .hint(resume)
        .hint(text!("to undo: {}", options.command(name, "--undo")))
}

/// Prints the steps for `--dry-run` and `-o`. `outcome` completes "ensemble/zk OUTCOME".
fn report(
    context: &Context<'_>,
    options: &AdoptOptions,
    name: &EnsembleName,
    steps: Vec<AdoptStep>,
    outcome: Result<String, Error>,
) -> Result<Exit, Error> {
    let StepFlags { dry_run, output } = &options.steps;
    let mut view = StepsView::done(
        name,
        &context.cluster.namespace,
        steps,
        outcome.as_ref().err().map(|it| context.ui.word(it)),
    );
    view.dry_run = options.is_dry_run();
    if view.dry_run && output.is_human_readable() {
        context.ui.status("steps that the command would take:");
    }
    if outcome.is_err() && (view.dry_run || matches!(output, Format::Json | Format::Yaml)) {
        // A write error must not hide the original failure.
        drop(print_view(context, output, &view));
    }
    let outcome = outcome?;
    if view.dry_run || !output.is_human_readable() {
        print_view(context, output, &view)?;
    }
    context
        .ui
        .status(&format!("ensemble/{name} {outcome}{}", dry_run.suffix()));
    Ok(Exit::Success)
}

#[cfg(test)]
mod tests;
