//! Performs one step of a plan, such as evicting a pod, growing or deleting a disk, or changing the
//! member list. An unknown outcome is reported to the driver, which observes again. It holds the
//! grace period for deleting the pod of a server that is down.

pub(crate) mod reconfig_and_write_barrier;

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::Fault;
use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::change::disk_move::mark_new_disks;
use crate::cluster::change::lease_and_fencing::check_optional_fence;
use crate::cluster::change::pod_and_claim_deletion;
use crate::cluster::change::pod_and_claim_deletion::delete_claim;
use crate::cluster::change::pod_and_claim_deletion::delete_pod;
use crate::cluster::change::pod_and_claim_deletion::mark_templates;
use crate::cluster::change::server_creation_and_removal::leftover_objects;
use crate::cluster::change::server_creation_and_removal::remove_all;
use crate::cluster::change::server_creation_and_removal::set_budget;
use crate::cluster::change::server_creation_and_removal::start_servers;
use crate::cluster::change::server_creation_and_removal::stateful_sets_of;
use crate::cluster::change::service_ip_config_map::write_addresses;
use crate::cluster::change::suspend::set_suspended;
use crate::cluster::change::update;
use crate::cluster::change::update::UpdateOutcome;
use crate::cluster::change::update::apply_changed;
use crate::cluster::change::write_desired_state::Written;
use crate::cluster::change::write_desired_state::set_intent;
use crate::cluster::change::write_desired_state::write_desired;
use crate::cluster::observe;
use crate::cluster::observe::scope_of;
use crate::engine::Context;
use crate::engine::assumptions;
use crate::engine::quorum_wait;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::client_addresses;
use crate::ensemble::intent::roles::Roles;
use crate::ensemble::membership::Role;
use crate::ensemble::membership::ServerLine;
use crate::ensemble::observed::Fact;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::members::unfinished;
use crate::plan::step::Step;
use crate::poll;
use crate::text::text;
use crate::zookeeper::message::Reconfig;

/// The grace period in seconds for a server that is down. It has nothing to finish, because
/// acknowledged writes are on its disk, and a frozen process does not handle signals.
const DOWN_GRACE_SECONDS: u32 = 10;

pub(crate) enum StepOutcome {
    Done,
    /// The step failed or its result is unknown, for the given reason. The next observation
    /// decides.
    Unconfirmed(String),
}

#[derive(Clone, Copy)]
pub(crate) struct StepOptions<'a> {
    /// The apply options, including the lease that guards the writes.
    pub(crate) apply_options: ApplyOptions<'a>,
    /// The time after which the observation is too old to base a reconfig on.
    pub(crate) deadline: Instant,
}

pub(crate) async fn perform(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    step: &Step,
    StepOptions {
        apply_options,
        deadline: by,
    }: StepOptions<'_>,
) -> Result<StepOutcome, Error> {
    let cluster = context.cluster;
    // Check the lease after reading the objects to be changed: a later command writes to those
    // first.
    if let StepOutcome::Unconfirmed(why) =
        outcome_of(check_optional_fence(cluster, apply_options.held).await)?
    {
        return Ok(StepOutcome::Unconfirmed(why));
    }
    assumptions::check_step(seen, step)?;
    match step {
        Step::Seal => quorum_wait::seal(context, seen)
            .await
            .map(|_| StepOutcome::Done),
        Step::Intend { .. } => {
            outcome_of_intent_write(set_intent(cluster, seen, desired, &seen.leaving).await)
        }
        Step::Budget { servers } => {
            outcome_of(set_budget(cluster, desired, *servers, apply_options).await)
        }
        Step::Start { servers } => {
            outcome_of(start_servers(cluster, desired, servers, apply_options).await)
        }
        Step::Reconfigure {
            join,
            leave,
            version,
            via,
        } => {
            let joining = joining_entries(seen, join)?;
            let change = new_member_list(seen, joining, leave, *version)?;
            reconfig_and_write_barrier::reconfigure(context, seen, *via, &change, by).await
        }
        Step::Restate {
            server,
            version,
            via,
        } => {
            if let StepOutcome::Unconfirmed(why) =
                outcome_of(rewrite_addresses(cluster, seen, apply_options).await)?
            {
                return Ok(StepOutcome::Unconfirmed(why));
            }
            let joining = readdressed_entry(seen, *server)?;
            let change = new_member_list(seen, joining, &BTreeSet::new(), *version)?;
            reconfig_and_write_barrier::reconfigure(context, seen, *via, &change, by).await
        }
        Step::Barrier { via } => reconfig_and_write_barrier::barrier(context, seen, *via, by).await,
        Step::Mark { servers } => match mark_for_restart(cluster, seen, servers).await {
            // The object is being deleted, which the next observation will show.
            Err(fault) if fault.is_not_found() => Ok(StepOutcome::Unconfirmed(fault.to_string())),
            marked => outcome_of(marked),
        },
        Step::Restart { server, serves, .. } => {
            outcome_of(restart(cluster, seen, *server, *serves).await)
        }
        Step::WriteIntent { desired, .. } => {
            outcome_of_intent_write(write_desired(cluster, seen, desired).await)
        }
        Step::Apply { objects, .. } => {
            let desired = &seen.with_surplus_servers(desired);
            match apply_changed(cluster, desired, objects, apply_options).await {
                Ok(UpdateOutcome::Deleting(set)) => {
                    let why = format!("{set} is deleted first, and then recreated");
                    Ok(StepOutcome::Unconfirmed(why))
                }
                applied => outcome_of(applied.map(drop)),
            }
        }
        Step::Grow { servers, size } => grow_disks(context, seen, servers, size).await,
        Step::Empty { server, force } => {
            outcome_of(delete_disk_and_pod(cluster, seen, *server, *force).await)
        }
        Step::Suspend { servers } => outcome_of(set_suspended(cluster, seen, servers, true).await),
        Step::Resume { servers } => outcome_of(set_suspended(cluster, seen, servers, false).await),
        Step::Stop { servers } => stop_servers(cluster, seen, desired, servers).await,
        Step::Remove { services, disks } => {
            remove_leftovers(cluster, seen, desired, services, disks, apply_options).await
        }
    }
}

/// A replacement goes on with a disk that cannot grow, because the old one is gone by then.
async fn grow_disks(
    context: &Context<'_>,
    seen: &Observed,
    servers: &BTreeSet<ServerId>,
    size: &str,
) -> Result<StepOutcome, Error> {
    let verb = seen.change.as_ref().map(|it| it.aim.verb);
    match outcome_of(update::grow_disks(context.cluster, &seen.name, servers, size).await) {
        Err(error) if verb == Some(Operation::Replace) => {
            context
                .ui
                .warning(&text!("the new disk cannot grow to {size}: {}", error));
            Ok(StepOutcome::Done)
        }
        outcome => outcome,
    }
}

async fn stop_servers(
    cluster: &Cluster,
    seen: &Observed,
    desired: &Ensemble,
    servers: &BTreeSet<ServerId>,
) -> Result<StepOutcome, Error> {
    let sets = match stateful_sets_of(cluster, &seen.name, servers).await {
        Ok(sets) => sets,
        Err(fault) => return outcome_of(Err(fault)),
    };
    let recorded = outcome_of_intent_write(set_intent(cluster, seen, desired, servers).await)?;
    let StepOutcome::Done = recorded else {
        return Ok(recorded);
    };
    for pod in servers
        .iter()
        .filter_map(|id| unfinished::stranded_pod(seen, *id))
    {
        // Without the permission, the pod still disappears when its node is deleted.
        if let Err(fault) = delete_pod(cluster, pod, Some(0)).await {
            let why = format!("pod {} is on a lost node: {fault}", pod.name);
            return Ok(StepOutcome::Unconfirmed(why));
        }
    }
    outcome_of(remove_all(cluster, &sets).await)
}

async fn remove_leftovers(
    cluster: &Cluster,
    seen: &Observed,
    desired: &Ensemble,
    services: &BTreeSet<ServerId>,
    disks: &BTreeSet<ServerId>,
    apply_options: ApplyOptions<'_>,
) -> Result<StepOutcome, Error> {
    // List the objects before comparing the intent, because a newer intent may need them
    // again.
    let remains = match leftover_objects(cluster, &seen.name, services, disks).await {
        Ok(remains) => remains,
        Err(fault) => return outcome_of(Err(fault)),
    };
    let same = outcome_of_intent_write(set_intent(cluster, seen, desired, &seen.leaving).await)?;
    let StepOutcome::Done = same else {
        return Ok(same);
    };
    let gone = outcome_of(remove_all(cluster, &remains).await)?;
    let StepOutcome::Done = gone else {
        return Ok(gone);
    };
    let written = outcome_of(
        write_addresses(cluster, desired, apply_options)
            .await
            .map(drop),
    )?;
    let StepOutcome::Done = written else {
        return Ok(written);
    };
    let set = set_intent(cluster, seen, desired, &[].into()).await;
    wait_for_claim_deletion(cluster, seen, disks).await;
    outcome_of_intent_write(set)
}

/// Waits briefly for deleted claims to disappear. A claim stays until a controller has seen that no
/// pod uses it. If that takes longer, the next observation finds it again.
async fn wait_for_claim_deletion(cluster: &Cluster, seen: &Observed, disks: &BTreeSet<ServerId>) {
    let gone = || async {
        let left = leftover_objects(cluster, &seen.name, &[].into(), disks).await?;
        Ok::<_, Error>(left.iter().all(|disk| !disk.going).then_some(()))
    };
    poll::within(Duration::from_secs(10), gone).await.ok();
}

/// Rewrites the address file only if it exists, because creating it needs another permission.
async fn rewrite_addresses(
    cluster: &Cluster,
    seen: &Observed,
    apply_options: ApplyOptions<'_>,
) -> Result<(), Fault> {
    match (&seen.addresses, seen.ensemble()) {
        (Fact::Known(Some(_)), Some(ensemble)) => write_addresses(cluster, ensemble, apply_options)
            .await
            .map(drop),
        _ => Ok(()),
    }
}

/// Marks the pod templates for a restart. Uses the announced mark, so that a rerun of the command
/// recognises them.
async fn mark_for_restart(
    cluster: &Cluster,
    seen: &Observed,
    servers: &BTreeSet<ServerId>,
) -> Result<(), Fault> {
    let announced = seen.change.as_ref().and_then(|change| change.mark.clone());
    let mark = announced.unwrap_or_else(|| Timestamp::now().to_string());
    mark_templates(cluster, &seen.name, servers, &mark).await
}

/// Restarts exactly the observed pod, by eviction if it is serving and ready. An unready pod
/// receives no clients and is deleted, because its disruption budget would block an eviction
/// forever.
async fn restart(
    cluster: &Cluster,
    seen: &Observed,
    id: ServerId,
    serves: bool,
) -> Result<(), Fault> {
    let Some(pod) = seen.members.get(&id).and_then(|member| member.pod.as_ref()) else {
        return Ok(());
    };
    match serves {
        true if pod.ready => pod_and_claim_deletion::evict(cluster, pod).await,
        true => delete_pod(cluster, pod, None).await,
        false => delete_pod(cluster, pod, Some(DOWN_GRACE_SECONDS)).await,
    }
}

/// Deletes the claim before the pod, so that the claim disappears with the pod and the next pod
/// gets a new one.
async fn delete_disk_and_pod(
    cluster: &Cluster,
    seen: &Observed,
    id: ServerId,
    force: bool,
) -> Result<(), Fault> {
    let Some(member) = seen.members.get(&id) else {
        return Ok(());
    };
    if seen
        .change
        .as_ref()
        .is_some_and(|it| it.aim.replaces_disks())
    {
        mark_new_disks(cluster, seen, id).await?;
    }
    if let Some(claim) = member
        .claim
        .as_ref()
        .filter(|it| it.name == seen.name.claim(id))
    {
        delete_claim(cluster, claim).await?;
    }
    let Some(pod) = &member.pod else {
        return Ok(());
    };
    match delete_pod(cluster, pod, force.then_some(0)).await {
        // The scheduler writes to a pending pod as soon as its claim is deleted.
        Err(fault) if fault.is_stale() && pod.node.is_none() => {
            let pods = observe::pods(cluster, &scope_of(cluster, &seen.name)).await?;
            let mut pods = pods.iter().map(|it| &it.fact.facts);
            let pending = pods.find(|it| it.uid == pod.uid && !it.running);
            delete_pod(cluster, pending.ok_or(fault)?, None).await
        }
        result => result,
    }
}

pub(crate) fn outcome_of(result: Result<(), Fault>) -> Result<StepOutcome, Error> {
    match result {
        Ok(()) => Ok(StepOutcome::Done),
        Err(fault) if fault.is_transient() || fault.is_stale() => {
            Ok(StepOutcome::Unconfirmed(fault.to_string()))
        }
        Err(fault) => Err(fault.into()),
    }
}

pub(crate) fn outcome_of_intent_write(
    result: Result<Written, Fault>,
) -> Result<StepOutcome, Error> {
    match result {
        Ok(Written::Stale) => {
            let why = "someone else has changed the ensemble's intent";
            Ok(StepOutcome::Unconfirmed(why.to_owned()))
        }
        result => outcome_of(result.map(|_| ())),
    }
}

/// Builds the request that replaces the committed list of this version.
pub(crate) fn new_member_list(
    seen: &Observed,
    joining: BTreeMap<ServerId, ServerLine>,
    leaving: &BTreeSet<ServerId>,
    version: u64,
) -> Result<Reconfig, Error> {
    let committed = seen.committed().filter(|it| it.version == Some(version));
    let committed = committed.ok_or_else(|| {
        let text = format!("no server reports version {version:x} of the member list");
        Error::new(Kind::Cluster, text)
    })?;
    let mut members = committed.servers.clone();
    members.retain(|id, _| !leaving.contains(id));
    members.extend(joining);
    client_addresses::restate(seen, &mut members);
    Ok(Reconfig {
        members,
        expected_version: version,
    })
}

/// Builds member list entries. A joining server gets its Service's address, and an existing member
/// keeps its entry with the new role.
pub(crate) fn joining_entries(
    seen: &Observed,
    join: &Roles,
) -> Result<BTreeMap<ServerId, ServerLine>, Error> {
    let listed = |id: &ServerId| Some(seen.committed()?.servers.get(id)?.clone());
    let line = |(id, role): (&ServerId, &Role)| {
        let line = match listed(id) {
            Some(line) => line,
            None => ServerLine::with_default_ports(address(seen, *id)?),
        };
        Ok((
            *id,
            ServerLine {
                role: *role,
                ..line
            },
        ))
    };
    join.iter().map(line).collect()
}

fn readdressed_entry(
    seen: &Observed,
    id: ServerId,
) -> Result<BTreeMap<ServerId, ServerLine>, Error> {
    let host = address(seen, id)?;
    let listed = seen.committed().and_then(|list| list.servers.get(&id));
    let line = listed
        .cloned()
        .unwrap_or_else(|| ServerLine::with_default_ports(host.clone()));
    Ok([(id, ServerLine { host, ..line })].into())
}

fn address(seen: &Observed, id: ServerId) -> Result<String, Error> {
    let member = seen.members.get(&id);
    let address = member.and_then(|member| member.address.clone());
    address.ok_or_else(|| {
        let service = seen.name.peer_service(id);
        Error::new(
            Kind::Cluster,
            format!("server {id} has no address: Service {service} has none, or is missing"),
        )
    })
}
