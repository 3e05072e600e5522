//! Recreates the missing objects of an ensemble, with the settings that it has.
//! It holds the timeout for recreated servers to join, and words what `apply` reports as lost.

use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;

use crate::apply::plan::missing::Repairs;
use crate::apply::plan::missing::admitting_all_clients;
use crate::apply::plan::missing::without_data;
use crate::apply::workflow::lookup::observe;
use crate::apply::workflow::options::ApplyFlags;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::compare::CompareMethod;
use crate::cluster::change::compare::State;
use crate::cluster::change::compare::compare;
use crate::cluster::change::update::apply_changed;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::change::write_desired_state::edit_intents;
use crate::engine::Context;
use crate::engine::lease::ChangeLease;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::allowance::seconds;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::Change;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::guard::Transition;
use crate::plan::unattended::ownership::foreign_change;
use crate::plan::unattended::ownership::repairs_goal;
use crate::poll;
use crate::text::Text;
use crate::workflow::change::LeaseRequest;
use crate::workflow::change::Release;
use crate::workflow::guard::Guard;
use crate::workflow::guard::network::policy_can_return;
use crate::workflow::guard::verdict::Route;

/// The time for recreated servers to join, after which the findings say why one has not.
const START_TIMEOUT: Duration = Duration::from_secs(300);

const ADMITS_ALL: &str =
    "it admits all clients, because its restrictions may cut off a connected one";

pub(super) fn is_policy(object: &str) -> bool {
    object.starts_with("networkpolicy")
}

/// Finds nothing during an unfinished change, whose workflow writes the objects, except for a
/// deleted policy that the workflow must not write in full.
pub(super) async fn find(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    spares_clients: bool,
) -> Result<Repairs, Error> {
    let may_shut_out = spares_clients
        && seen
            .ensemble()
            .is_some_and(|it| admitting_all_clients(it) != *it)
        && seen
            .intent_before_update()
            .is_none_or(|it| it.network_policy);
    let is_changing = seen.updating && !may_shut_out
        || seen.is_scaling()
        || foreign_change(seen).is_some()
        || seen
            .change
            .as_ref()
            .is_some_and(|it| it.aim.changes_logins());
    let Some(current) = seen
        .ensemble()
        .filter(|_| seen.sealed.is(&true) && !is_changing)
    else {
        return Ok(Repairs::default());
    };
    let compared = Box::pin(compare(context.cluster, current, CompareMethod::Reading)).await?;
    let absent = compared.into_iter().filter(|it| it.state == State::Missing);
    let mut repairs = Repairs::of(seen, current, absent.map(|it| it.object).collect());
    repairs.admits_all_clients = may_shut_out
        && repairs.missing.iter().any(|it| is_policy(it))
        && !Box::pin(policy_can_return(context, seen, current)).await;
    if seen.updating {
        let admits_all_clients = repairs.admits_all_clients;
        repairs
            .missing
            .retain(|it| admits_all_clients && is_policy(it));
        return Ok(Repairs {
            missing: repairs.missing,
            admits_all_clients,
            ..Repairs::default()
        });
    }
    // Somebody may have deleted these for the very fault that the file corrects.
    let policy = |it: &Ensemble| {
        (
            it.network_policy,
            it.network_policy_mode,
            it.allow_from.clone(),
        )
    };
    repairs.missing.retain(|it| {
        !is_policy(it) || repairs.admits_all_clients || policy(current) == policy(desired)
    });
    if !seen.other_budgets().is_empty() || desired.disruption_budget_disabled {
        repairs
            .missing
            .retain(|it| !it.starts_with("poddisruptionbudget"));
    }
    if current.service != desired.service || current.routing != desired.routing {
        repairs
            .missing
            .remove(&format!("service/{}", seen.name.client_service()));
    }
    Ok(repairs)
}

pub(crate) fn changes(repairs: &Repairs) -> Vec<Change> {
    let groups = [
        (&repairs.missing, Action::Create, ""),
        (
            &repairs.outdated,
            Action::Update,
            "its ConfigMap of another plugin version is missing, so the next update restarts the server",
        ),
        (
            &repairs.unmarked,
            Action::Update,
            "mark this new disk as holding the data",
        ),
    ];
    let all = groups.into_iter().flat_map(|(objects, action, detail)| {
        objects.iter().map(move |it| Change {
            action,
            subject: it.clone(),
            detail: if repairs.admits_all_clients && is_policy(it) {
                ADMITS_ALL
            } else {
                detail
            }
            .to_owned(),
        })
    });
    all.collect()
}

/// Returns false if the ensemble must be surveyed again first.
pub(super) async fn apply(
    context: &Context<'_>,
    flags: &ApplyFlags,
    seen: &Observed,
    repairs: &Repairs,
) -> Result<bool, Error> {
    let attempt = Attempt {
        action: "configure",
        ..Attempt::members()
    };
    let request = LeaseRequest::new(context, &seen.name, repairs_goal(), attempt);
    let work = async |lease: &ChangeLease<'_>| {
        // Another command may have run since the survey.
        let now = observe(context, &seen.name)
            .await?
            .filter(|it| it.intent == seen.intent && without_data(it) == without_data(seen));
        let Some((now, current)) = now.as_ref().zip(seen.ensemble()) else {
            return Ok(false);
        };
        let id = lease.id();
        let options = ApplyOptions {
            held: Some(lease.fence_token(&id)),
            ..ApplyOptions::default()
        };
        let (policy, others): (Vec<String>, Vec<String>) = repairs
            .missing
            .union(&repairs.outdated)
            .cloned()
            .partition(|it| is_policy(it));
        Box::pin(apply_changed(context.cluster, current, &others, options)).await?;
        if !repairs.unmarked.is_empty()
            && Repairs::of(now, current, [].into()).unmarked == repairs.unmarked
        {
            quorum_wait::seal(context, now).await?;
        }
        if repairs.admits_all_clients {
            // Once it is stored, the deletion is held like any manual change, and no update undoes it.
            let open = admitting_all_clients(current);
            let written = edit_intents(context.cluster, now, current, admitting_all_clients);
            if Box::pin(written).await? == Written::Stale {
                return Ok(false);
            }
            Box::pin(apply_changed(context.cluster, &open, &policy, options)).await?;
            context.ui.warning(&format!(
                "NetworkPolicy {} was deleted, and now closes the quorum ports again; {ADMITS_ALL}",
                now.name
            ));
        } else if !policy.is_empty() {
            let guard = Guard::new(
                context,
                "recreate the NetworkPolicy of",
                Route::Update {
                    force: flags.is_forced(),
                    undo: false,
                },
            )
            .updating_to(Some(current));
            Box::pin(guard.check(now, &Transition::between(current, current))).await?;
            Box::pin(apply_changed(context.cluster, current, &policy, options)).await?;
        }
        Ok(true)
    };
    let is_done = request.hold(work, Release::Clear).await?;
    if repairs
        .missing
        .iter()
        .any(|it| it.starts_with("statefulset"))
    {
        let start = START_TIMEOUT + seconds(seen.allowance().full_sync);
        let timeout = context.fit_timeout(flags.timeout, seen);
        wait_for_servers(context, seen, start.min(timeout)).await?;
    }
    Ok(is_done)
}

async fn wait_for_servers(
    context: &Context<'_>,
    seen: &Observed,
    timeout: Duration,
) -> Result<(), Error> {
    context.ui.status("waiting for the recreated servers");
    let have_started = |now: Observed| {
        now.members
            .values()
            .all(|it| it.workload.is_none() || it.answer().is_some() || it.is_stuck(&now))
    };
    let started = poll::until(timeout, || async {
        Ok::<_, Error>(
            observe(context, &seen.name)
                .await?
                .is_none_or(have_started)
                .then_some(()),
        )
    });
    match started.await {
        Err(error) if error.kind != Kind::Deadline => Err(error),
        _ => Ok(()),
    }
}

/// Describes what has been lost and may yet be restored, with the command that gives it up.
pub(super) async fn losses(
    context: &Context<'_>,
    seen: Option<&Observed>,
    current: &Ensemble,
) -> Result<Vec<(String, Text)>, Error> {
    let name = &current.name;
    let is_absent =
        async |secret: &str| Ok::<_, Error>(context.cluster.get::<Secret>(secret).await?.is_none());
    let create = command!("kubectl zk create {}", name);
    let mut all = Vec::new();
    if seen.is_some_and(|it| !it.sealed.is(&true) && !it.remembered) {
        return Ok(all);
    }
    for id in seen.map(without_data).unwrap_or_default() {
        let data = if current.is_ephemeral() {
            format!("the data of server {id}")
        } else {
            format!("disk {}", name.claim(id))
        };
        all.push((format!("{data} is lost"), create.clone().into()));
    }
    if is_absent(&name.identity()).await? {
        all.push((
            format!("the identity in Secret {} is lost", name.identity()),
            create.into(),
        ));
    }
    for &domain in current.security.domains() {
        // No workflow replaces a CA whose certificate running servers present.
        let ca = domain.ca_secret(name);
        if is_absent(&ca).await?
            && (seen.is_none_or(|it| it.tls_servers(domain).next().is_none())
                || is_absent(&domain.server_secret(name)).await?)
        {
            all.push((
                format!("the CA in Secret {ca} is lost"),
                command!("kubectl zk tls rotate {}", name).into(),
            ));
        }
    }
    Ok(all)
}
