//! Performs one step of a plan. An unknown outcome is reported to the driver, which observes again.

mod superuser;

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::cluster::Fault;
use crate::cluster::change::intent::Written;
use crate::cluster::change::making::ApplyOptions;
use crate::cluster::change::objects::Applied;
use crate::engine::Context;
use crate::engine::quorum;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::intent::roles::Roles;
use crate::ensemble::membership::Role;
use crate::ensemble::membership::ServerLine;
use crate::ensemble::observed::Fact;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::step::Step;
use crate::poll;
use crate::zookeeper::message::Change;
use crate::zookeeper::message::Reconfig;

/// The grace period in seconds for a server that is down. It has nothing to finish, because
/// acknowledged writes are on its disk, and a frozen process does not handle signals.
const GRACE: u32 = 10;

pub(crate) enum Outcome {
    Done,
    /// The step failed or its result is unknown, for the given reason. The next observation
    /// decides.
    Look(String),
}

#[derive(Clone, Copy)]
pub(crate) struct How<'a> {
    /// The apply options, including the lease that guards the writes.
    pub(crate) making: ApplyOptions<'a>,
    /// The time after which the observation is too old to base a reconfig on.
    pub(crate) by: Instant,
}

pub(crate) async fn perform(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    step: &Step,
    How { making, by }: How<'_>,
) -> Result<Outcome, Error> {
    let (cluster, name) = (context.cluster, &seen.name);
    // Check the lease after reading the objects to be changed: a later command writes to those
    // first.
    if let Outcome::Look(why) = of(cluster.hold_if(making.held).await)? {
        return Ok(Outcome::Look(why));
    }
    match step {
        Step::Seal => quorum::seal(context, seen).await.map(|_| Outcome::Done),
        Step::Intend { .. } => of_set(cluster.set_intent(seen, desired, &seen.leaving).await),
        Step::Budget { servers } => of(cluster.set_budget(desired, *servers, making).await),
        Step::Start { servers } => of(cluster.start_servers(desired, servers, making).await),
        Step::Reconfigure {
            join,
            leave,
            version,
            via,
        } => {
            let joining = lines(seen, join)?;
            let leaving = leave.iter().copied().collect();
            let change = incremental(joining, leaving, *version);
            superuser::reconfigure(context, seen, *via, &change, by).await
        }
        Step::Restate {
            server,
            version,
            via,
        } => {
            if let Outcome::Look(why) = of(rewrite_addresses(cluster, seen, making).await)? {
                return Ok(Outcome::Look(why));
            }
            let joining = restated(seen, *server)?;
            let change = incremental(joining, Vec::new(), *version);
            superuser::reconfigure(context, seen, *via, &change, by).await
        }
        Step::Barrier { via } => superuser::barrier(context, seen, *via, by).await,
        Step::Mark { servers } => match mark(cluster, seen, servers).await {
            // The object is being deleted, which the next observation will show.
            Err(fault) if fault.is_not_found() => Ok(Outcome::Look(fault.to_string())),
            marked => of(marked),
        },
        Step::Restart { server, serves, .. } => of(restart(cluster, seen, *server, *serves).await),
        Step::WriteIntent { desired, .. } => of_set(cluster.write_desired(seen, desired).await),
        Step::Apply { objects, .. } => {
            match cluster.apply_changed(desired, objects, making).await {
                Ok(Applied::Deleting(sets)) => {
                    let why = format!("{} is deleted first, and then recreated", sets.join(", "));
                    Ok(Outcome::Look(why))
                }
                applied => of(applied.map(drop)),
            }
        }
        Step::Grow { servers, size } => of(cluster.grow_disks(name, servers, size).await),
        Step::Empty { server, force } => of(empty(cluster, seen, *server, *force).await),
        Step::Stop { servers } => {
            let sets = match cluster.sets_of(name, servers).await {
                Ok(sets) => sets,
                Err(fault) => return of(Err(fault)),
            };
            let set = cluster.set_intent(seen, desired, servers).await;
            match of_set(set)? {
                Outcome::Done => of(cluster.remove_all(&sets).await),
                stale @ Outcome::Look(_) => Ok(stale),
            }
        }
        Step::Remove { services, disks } => {
            // List the objects before comparing the intent, because a newer intent may need them
            // again.
            let remains = match cluster.remains_of(name, services, disks).await {
                Ok(remains) => remains,
                Err(fault) => return of(Err(fault)),
            };
            let same = of_set(cluster.set_intent(seen, desired, &seen.leaving).await)?;
            let Outcome::Done = same else {
                return Ok(same);
            };
            let gone = of(cluster.remove_all(&remains).await)?;
            let Outcome::Done = gone else {
                return Ok(gone);
            };
            let written = of(cluster.write_addresses(desired, making).await.map(drop))?;
            let Outcome::Done = written else {
                return Ok(written);
            };
            let set = cluster.set_intent(seen, desired, &[].into()).await;
            released(cluster, seen, disks).await;
            of_set(set)
        }
    }
}

/// Waits briefly for deleted claims to disappear. A claim stays until a controller has seen that no
/// pod uses it. If that takes longer, the next observation finds it again.
async fn released(cluster: &Cluster, seen: &Observed, disks: &BTreeSet<ServerId>) {
    let gone = || async {
        let left = cluster.remains_of(&seen.name, &[].into(), disks).await?;
        Ok::<_, Error>(left.iter().all(|disk| !disk.going).then_some(()))
    };
    poll::within(Duration::from_secs(10), gone).await.ok();
}

/// Rewrites the address file only if it exists, because creating it needs another permission.
async fn rewrite_addresses(
    cluster: &Cluster,
    seen: &Observed,
    making: ApplyOptions<'_>,
) -> Result<(), Fault> {
    match (&seen.addresses, seen.ensemble()) {
        (Fact::Known(Some(_)), Some(ensemble)) => {
            cluster.write_addresses(ensemble, making).await.map(drop)
        }
        _ => Ok(()),
    }
}

/// Marks the pod templates for a restart. Uses the announced mark, so that a rerun of the command
/// recognises them.
async fn mark(
    cluster: &Cluster,
    seen: &Observed,
    servers: &BTreeSet<ServerId>,
) -> Result<(), Fault> {
    let announced = seen.change.as_ref().and_then(|change| change.mark.clone());
    let mark = announced.unwrap_or_else(|| Timestamp::now().to_string());
    cluster.mark_templates(&seen.name, servers, &mark).await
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
        true if pod.ready => cluster.evict(pod).await,
        true => cluster.delete_pod(pod, None).await,
        false => cluster.delete_pod(pod, Some(GRACE)).await,
    }
}

/// Deletes the claim before the pod, so that the claim disappears with the pod and the next pod
/// gets a new one.
async fn empty(cluster: &Cluster, seen: &Observed, id: ServerId, force: bool) -> Result<(), Fault> {
    let Some(member) = seen.members.get(&id) else {
        return Ok(());
    };
    if let Some(claim) = &member.claim {
        cluster.delete_claim(claim).await?;
    }
    match &member.pod {
        Some(pod) => cluster.delete_pod(pod, force.then_some(0)).await,
        None => Ok(()),
    }
}

fn of(result: Result<(), Fault>) -> Result<Outcome, Error> {
    match result {
        Ok(()) => Ok(Outcome::Done),
        Err(fault) if fault.may_pass() || fault.is_stale() => Ok(Outcome::Look(fault.to_string())),
        Err(fault) => Err(fault.into()),
    }
}

fn of_set(result: Result<Written, Fault>) -> Result<Outcome, Error> {
    match result {
        Ok(Written::Stale) => {
            let why = "someone else has changed the ensemble's intent: looking again";
            Ok(Outcome::Look(why.to_owned()))
        }
        result => of(result.map(|_| ())),
    }
}

fn incremental(
    joining: BTreeMap<ServerId, ServerLine>,
    leaving: Vec<ServerId>,
    version: u64,
) -> Reconfig {
    Reconfig {
        change: Change::Incremental { joining, leaving },
        expected_version: Some(version),
    }
}

/// Builds member list entries. A joining server gets its Service's address, and an existing member
/// keeps its entry with the new role.
fn lines(seen: &Observed, join: &Roles) -> Result<BTreeMap<ServerId, ServerLine>, Error> {
    let listed = |id: &ServerId| Some(seen.committed()?.servers.get(id)?.clone());
    let line = |(id, role): (&ServerId, &Role)| {
        let line = match listed(id) {
            Some(line) => line,
            None => ServerLine::of_convention(address(seen, *id)?),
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

fn restated(seen: &Observed, id: ServerId) -> Result<BTreeMap<ServerId, ServerLine>, Error> {
    let host = address(seen, id)?;
    let listed = seen.committed().and_then(|list| list.servers.get(&id));
    let line = listed
        .cloned()
        .unwrap_or_else(|| ServerLine::of_convention(host.clone()));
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
