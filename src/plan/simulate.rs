//! A simulated ensemble in which every step succeeds. `--dry-run` runs the real planners against
//! it.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Membership;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Zxid;
use crate::ensemble::client_addresses;
use crate::ensemble::intent::voter_count::Size;
use crate::ensemble::membership::Role;
use crate::ensemble::membership::ServerLine;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Monitor;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::ProbeResponse;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::security_state::ServerSecurity;
use crate::plan::members::scale::PERSIST_DELAY;
use crate::plan::refusal::Refusal;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;

/// An upper bound on the steps and waits of any plan.
const MAX_ITERATIONS: usize = 200;

/// The result of a dry run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Plan {
    /// The steps, in order.
    pub(crate) steps: Vec<Step>,
    /// The wait that the simulation could not get past. Without a quorum, the later steps are
    /// unknown.
    pub(crate) waits: Option<Reason>,
}

/// Simulates the planner `next` until it is done, and returns its steps.
///
/// # Errors
/// Returns the planner's refusal.
pub(crate) fn plan(
    mut seen: Observed,
    mut run: Run,
    next: impl Fn(&Observed, &Run) -> Next,
) -> Result<Plan, Refusal> {
    let (mut steps, mut waits, mut list) = (Vec::new(), None, None);
    for _ in 0..MAX_ITERATIONS {
        list = committed(&seen).or(list);
        run.look(&seen, run.elapsed);
        let decided = next(&seen, &run);
        waits = None;
        match decided {
            Next::Done => break,
            Next::Refuse(refusal) => return Err(refusal),
            Next::Wait(reason) => {
                waits = Some(reason);
                match &list {
                    Some(list) => settle_by(&mut seen, list),
                    None => start_without_quorum(&mut seen),
                }
                run.elapsed += PERSIST_DELAY;
            }
            Next::Do(step) => {
                perform(&mut seen, &step);
                run.did(&step);
                steps.push(step);
            }
        }
    }
    Ok(Plan { steps, waits })
}

/// Performs the steps, and lets the servers settle after each.
pub(crate) fn complete(seen: &mut Observed, steps: &[Step]) {
    for step in steps {
        let before = committed(seen);
        perform(seen, step);
        if let Some(list) = committed(seen).or(before) {
            settle_by(seen, &list);
        }
    }
}

/// Applies the immediate effect of a step.
pub(crate) fn perform(seen: &mut Observed, step: &Step) {
    match step {
        Step::Seal => {
            seen.sealed = Fact::Known(true);
            let claims = seen.members.values_mut().filter_map(|it| it.claim.as_mut());
            claims.for_each(|claim| claim.marked = true);
        }
        Step::Intend { voters, observers } => intend(seen, *voters, *observers),
        Step::Budget { servers } => {
            let kept = i32::try_from(*servers).unwrap_or(i32::MAX) - 1;
            seen.budget = Fact::Known(Some(kept));
        }
        Step::Start { servers } => servers.iter().for_each(|id| start(seen, *id)),
        Step::Reconfigure { join, leave, .. } => {
            let before = seen.clone();
            change_list(seen, |list, addresses| {
                list.servers.retain(|id, _| !leave.contains(id));
                for (id, role) in join {
                    let line = list.servers.entry(*id);
                    line.or_insert_with(|| ServerLine::with_default_ports(addresses(*id)))
                        .role = *role;
                }
                client_addresses::restate(&before, &mut list.servers);
            });
        }
        Step::Restate { server, .. } => change_list(seen, |list, addresses| {
            if let Some(line) = list.servers.get_mut(server) {
                line.host = addresses(*server);
            }
        }),
        Step::Barrier { .. } | Step::Grow { .. } => {}
        Step::WriteIntent { desired, .. } => {
            seen.intent = Intent::Known(desired.clone());
            seen.update_progress = None;
        }
        Step::Mark { servers } => bump_revision(seen, servers),
        Step::Apply { servers, same, .. } => {
            bump_revision(seen, servers);
            let members = seen.members.values_mut();
            let back = members.filter(|member| same.contains(&member.id));
            back.for_each(revert_template);
            let (tls, has_static_port) = seen
                .ensemble()
                .map(|it| (it.security.stage(), it.has_safeguards()))
                .unwrap_or_default();
            for workload in seen
                .members
                .values_mut()
                .filter_map(|it| it.workload.as_mut())
            {
                workload.tls = tls;
                workload.has_static_port = has_static_port;
            }
        }
        Step::Restart { server, .. } | Step::Empty { server, .. } => {
            let Some(member) = seen.members.get_mut(server) else {
                return;
            };
            recreate_pod(member);
            let emptied = matches!(step, Step::Empty { .. });
            if let Some(claim) = member.claim.as_mut().filter(|it| emptied || !it.lasts()) {
                (claim.marked, claim.deleting) = (false, false);
                claim.uid.push('+');
                "Bound".clone_into(&mut claim.phase);
            }
        }
        Step::Stop { servers } => {
            seen.leaving.clone_from(servers);
            let members = seen.members.values_mut();
            let stopped = members.filter(|member| servers.contains(&member.id));
            for member in stopped {
                // The second stop of a server force-deletes its pod.
                if member.workload.take().is_none() {
                    member.pod = None;
                }
            }
        }
        Step::Suspend { servers } | Step::Resume { servers } => {
            let is_suspended = matches!(step, Step::Suspend { .. });
            for member in seen
                .members
                .values_mut()
                .filter(|it| servers.contains(&it.id))
            {
                (member.pod, member.probe) = (None, Probe::NotAsked);
                if let Some(set) = &mut member.workload {
                    (set.replicas, set.is_suspended) = ((!is_suspended).into(), is_suspended);
                }
            }
        }
        Step::Remove { services, disks } => {
            seen.leaving.clear();
            seen.services.retain(|id| !services.contains(id));
            seen.disks.retain(|id| !disks.contains(id));
        }
    }
}

/// Gives the servers a new template revision. Clears pod creation failures, which the new template
/// may fix.
fn bump_revision(seen: &mut Observed, servers: &BTreeSet<ServerId>) {
    let members = seen.members.values_mut();
    let renewed = members.filter(|member| servers.contains(&member.id));
    for workload in renewed.filter_map(|member| member.workload.as_mut()) {
        let before = workload.revision.take().unwrap_or_default();
        workload.revision = Some(before + "+");
        workload.failed_create = None;
    }
}

/// Reverts the template to the revision of the server's pod.
fn revert_template(member: &mut Member) {
    let revision = member.pod.as_ref().and_then(|pod| pod.revision.clone());
    if let Some(workload) = &mut member.workload {
        workload.revision = revision;
    }
}

/// Replaces the pod with one that has the latest template and is not serving yet.
fn recreate_pod(member: &mut Member) {
    let revision = member.workload.as_ref().and_then(|it| it.revision.clone());
    member.probe = Probe::NotAsked;
    if let Some(pod) = &mut member.pod {
        // The new pod inherits none of the faults of the old one.
        *pod = Pod {
            name: pod.name.clone(),
            uid: pod.uid.clone(),
            image: pod.image.clone(),
            node: pod.node.clone(),
            node_trouble: pod.node_trouble.clone(),
            has_no_disk: pod.has_no_disk,
            security: pod.security.clone(),
            revision,
            ..Pod::default()
        };
        if let Some(workload) = &member.workload {
            pod.security.set_stage(workload.tls);
            pod.security.has_static_port = workload.has_static_port;
        }
    }
}

/// Starts new pods when no member list is known. They run and look for a quorum.
fn start_without_quorum(seen: &mut Observed) {
    let new = |member: &Member| matches!(member.probe, Probe::NotAsked);
    for member in seen.members.values_mut().filter(|it| new(it)) {
        member.probe = Probe::NotServing;
    }
}

fn committed(seen: &Observed) -> Option<Membership> {
    seen.committed().cloned()
}

fn intend(seen: &mut Observed, voters: usize, observers: usize) {
    let voters = u8::try_from(voters)
        .ok()
        .and_then(|number| Size::try_from(number).ok());
    let observers = u8::try_from(observers).unwrap_or_default();
    if let (Some(voters), Intent::Known(current)) = (voters, &seen.intent) {
        seen.intent = Intent::Known(Box::new(current.scaled(voters, observers)));
    }
}

fn start(seen: &mut Observed, id: ServerId) {
    let name = seen.name.stateful_set(id);
    let member = seen.members.entry(id).or_insert_with(|| Member::new(id));
    member.workload = Some(Workload {
        name,
        replicas: 1,
        revision: None,
        failed_create: None,
        marked: None,
        mark: None,
        ..Workload::default()
    });
    member
        .address
        .get_or_insert_with(|| format!("address-of-{id}"));
    seen.services.insert(id);
    seen.disks.insert(id);
}

/// Changes the leader's member list. The other servers adopt it at the next wait.
fn change_list(
    seen: &mut Observed,
    change: impl FnOnce(&mut Membership, &dyn Fn(ServerId) -> String),
) {
    let Some(mut list) = committed(seen) else {
        return;
    };
    let address = |id: ServerId| {
        let member = seen.members.get(&id);
        member
            .and_then(|member| member.address.clone())
            .unwrap_or_default()
    };
    change(&mut list, &address);
    list.version = list.version.map(|version| version + 1);
    let leads = seen.leader().map(|(leader, _)| leader.id);
    let leader = leads.and_then(|id| seen.members.get_mut(&id));
    if let Some(Probe::Answered(answer)) = leader.map(|member| &mut member.probe) {
        answer.config = Some(list);
    }
}

/// Makes every server with a StatefulSet serve in sync in its role, and removes the others' pods.
#[cfg(test)]
pub(crate) fn settle(seen: &mut Observed) {
    if let Some(list) = seen.committed().cloned() {
        settle_by(seen, &list);
    }
}

/// Like `settle`, with a given member list. An ensemble of one reports none while its server
/// restarts.
fn settle_by(seen: &mut Observed, list: &Membership) {
    seen.members.retain(|id, member| {
        if member.workload.is_none() {
            (member.pod, member.probe) = (None, Probe::NotAsked);
        }
        member.workload.is_some() || list.servers.contains_key(id)
    });
    let leader = leader(seen, list);
    let wanted = seen.ensemble().map(Ensemble::roles).unwrap_or_default();
    // No plan waits for a surplus server, unless it has recreated the pod, which then has no phase.
    let starts = |it: &Member| {
        let runs = |pod: &Pod| pod.running || pod.phase.is_empty();
        wanted.contains_key(&it.id)
            || list.servers.contains_key(&it.id)
            || it.pod.as_ref().is_some_and(runs)
    };
    let members = seen.members.values_mut();
    for member in members.filter(|it| it.workload.is_some() && starts(it)) {
        let mode = mode(list, member.id, leader);
        // A Service that had no pod to select gets the new one.
        if let (None, Fact::Known(routes)) = (&member.pod, &mut seen.routes)
            && let Some(route) = routes.get_mut(&seen.name.peer_service(member.id))
        {
            route.servers.insert(member.id);
        }
        member.pod = Some(running_pod(member));
        member.probe = Probe::Answered(Box::new(answer(list, mode)));
    }
    count_followers(seen, list, leader);
}

/// Keeps the current leader if it is still a running voter, or else picks the first one.
fn leader(seen: &Observed, list: &Membership) -> Option<ServerId> {
    let runs = |id: &ServerId| seen.members.get(id).is_some_and(|it| it.workload.is_some());
    let before = seen.leader().map(|(leader, _)| leader.id);
    let voters = list.voters().map(|(id, _)| id).filter(runs);
    voters.min_by_key(|id| Some(*id) != before)
}

fn mode(list: &Membership, id: ServerId, leader: Option<ServerId>) -> Mode {
    match list.servers.get(&id).map(|line| line.role) {
        _ if leader == Some(id) => Mode::Leader,
        Some(Role::Observer) => Mode::Observer,
        _ => Mode::Follower,
    }
}

fn running_pod(member: &Member) -> Pod {
    let tls = member
        .workload
        .as_ref()
        .map(|it| it.tls)
        .unwrap_or_default();
    let mut security = ServerSecurity::default();
    security.set_stage(tls);
    Pod {
        running: true,
        ready: true,
        was_started: true,
        waiting: None,
        unschedulable: None,
        last_end: None,
        ..member.pod.clone().unwrap_or(Pod {
            security,
            ..Pod::default()
        })
    }
}

fn answer(list: &Membership, mode: Mode) -> ProbeResponse {
    ProbeResponse {
        id: None,
        mode,
        version: None,
        zxid: Zxid(list.version.unwrap_or_default()),
        latency: 0.0,
        connections: 0,
        outstanding: 0,
        needs_sasl: false,
        znodes: 0,
        config: Some(list.clone()),
        monitor: None,
    }
}

fn count_followers(seen: &mut Observed, list: &Membership, leader: Option<ServerId>) {
    let follow = |voting: bool| {
        let followers = seen
            .serving()
            .filter(|(_, answer)| answer.mode == Mode::Follower);
        let counted =
            followers.filter(|(member, _)| list.servers.contains_key(&member.id) == voting);
        counted.count() as u64
    };
    let (voting, others) = (follow(true), follow(false));
    let monitor = Monitor {
        synced_followers: Some(voting + others),
        synced_non_voting_followers: Some(others),
        ..Monitor::default()
    };
    let member = leader.and_then(|id| seen.members.get_mut(&id));
    if let Some(Probe::Answered(answer)) = member.map(|member| &mut member.probe) {
        answer.monitor = Some(monitor);
    }
}

#[cfg(test)]
mod tests;
