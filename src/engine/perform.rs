//! Does one step of a plan, as decided: no choice is made here. If the outcome is unknown, it says so, and the driver looks
//! again.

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

/// The grace period of a server that is down, in seconds: it has nothing to finish, as what it acknowledged is on its disk,
/// and if it is frozen it hears no signal.
const GRACE: u32 = 10;

/// What became of a step.
pub(crate) enum Outcome {
    /// It was done.
    Done,
    /// It is not known to be done, or was not: why. The next look decides.
    Look(String),
}

/// How steps are done.
#[derive(Clone, Copy)]
pub(crate) struct How<'a> {
    /// How objects are applied, and for which change.
    pub(crate) making: ApplyOptions<'a>,
    /// When the list is not to be changed any more by what was seen.
    pub(crate) by: Instant,
}

/// Does it. `desired` is the desired ensemble.
pub(crate) async fn perform(
    context: &Context<'_>,
    seen: &Observed,
    desired: &Ensemble,
    step: &Step,
    How { making, by }: How<'_>,
) -> Result<Outcome, Error> {
    let (cluster, name) = (context.cluster, &seen.name);
    // Read after the objects to be changed: a later command writes to those first.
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
            // Someone is deleting it: the next look shows.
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
            // The intent is compared once it is known what is to be removed: that may be wanted again.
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

/// A deleted claim stays until a controller has seen that no pod uses it. If that takes longer, the next look finds it again.
async fn released(cluster: &Cluster, seen: &Observed, disks: &BTreeSet<ServerId>) {
    let gone = || async {
        let left = cluster.remains_of(&seen.name, &[].into(), disks).await?;
        Ok::<_, Error>(left.iter().all(|disk| !disk.going).then_some(()))
    };
    poll::within(Duration::from_secs(10), gone).await.ok();
}

/// Of a file that is there: to make one takes another right.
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

/// With the mark that was announced, by which the same command run again knows them.
async fn mark(
    cluster: &Cluster,
    seen: &Observed,
    servers: &BTreeSet<ServerId>,
) -> Result<(), Fault> {
    let announced = seen.change.as_ref().and_then(|change| change.mark.clone());
    let mark = announced.unwrap_or_else(|| Timestamp::now().to_string());
    cluster.mark_templates(&seen.name, servers, &mark).await
}

/// The pod that was seen, and no other: by eviction if it serves. One that clients are not sent to anyway would be held back by
/// its budget for good.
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

/// The disk first: it is deleted once its pod is, and the next pod gets a new one.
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

/// The entries of joining servers, with their Services' addresses; of those whose role changes, their own with the new role.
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
