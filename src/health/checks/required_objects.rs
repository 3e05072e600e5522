//! Rules for the objects that clients and restarting servers depend on: Services (`client-service`,
//! `server-service`), StatefulSets (`no-statefulset`), the configuration (`no-config`) and the
//! intent (`bad-intent`). Running servers keep working for a while without them. `no-policy`
//! reports a missing NetworkPolicy.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Membership;
use crate::ensemble::Observed;
use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::Route;
use crate::ensemble::observed::service_routing::PORTS;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::suggestion::command;
use crate::health::declaration::Change;
use crate::health::finding::Severity;
use crate::health::finding::recreate_command;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;
use crate::text::text;

/// Objects are listed by label, so these two cases are indistinguishable.
const MISSING: &str = "is missing or does not have the ensemble's labels";

pub(crate) const CLIENT_SERVICE: Rule = Rule {
    id: "client-service",
    severity: Severity::Critical,
    fine: "the client Service leads to the servers",
    sees: &[Source::Settled, Source::Services, Source::Intent],
    check: client_service,
};

/// Reports a client Service that is missing or does not route to the servers.
fn client_service(seen: &Observed) -> Vec<Case> {
    // An update may have yet to change its ports.
    let Some(routes) = routes(seen).filter(|_| !seen.updating) else {
        return Vec::new();
    };
    let name = seen.name.client_service();
    let Some(route) = routes.get(&name) else {
        let what = format!("Service {name}, which clients connect to, {MISSING}");
        return vec![Case::new(what).with_fix(reconcile_command(seen))];
    };
    let ports = seen
        .ensemble()
        .map(|it| it.security.tls)
        .unwrap_or_default()
        .client_ports();
    if let Some((_, port)) = ports.iter().find(|(_, port)| !route.ports.contains(port)) {
        let what = format!(
            "Service {name} has no port {port} that leads to the servers' port {port}: clients cannot connect"
        );
        return vec![Case::new(what).with_fix(reconcile_command(seen))];
    }
    unselected_servers(seen, &name, route).into_iter().collect()
}

/// Reports the servers that the client Service does not select.
fn unselected_servers(seen: &Observed, name: &str, route: &Route) -> Option<Case> {
    let all: BTreeSet<ServerId> = active_members(seen).map(|member| member.id).collect();
    let missed: Vec<ServerId> = all.difference(&route.servers).copied().collect();
    let (what, severity) = match missed.len() {
        0 => return None,
        every if every == all.len() => ("selects no server".to_owned(), Severity::Critical),
        _ => (
            format!("does not select {}", servers(missed.iter().copied())),
            Severity::Warning,
        ),
    };
    let (why, fix) = why_unselected(seen, route, &missed);
    let what = format!("Service {name}, which clients connect to, {what}: {why}");
    let case = Case::new(what).about(missed).with_fix(fix);
    Some(case.with_severity(severity))
}

/// Blames the labels of the pods if they all have lost the same ones, and otherwise the selector.
fn why_unselected(seen: &Observed, route: &Route, ids: &[ServerId]) -> (String, Text) {
    let members = ids.iter().filter_map(|id| seen.members.get(id));
    let mut lost: BTreeSet<Labels> = members.map(|it| seen.lost_pod_labels(it)).collect();
    match lost
        .pop_first()
        .filter(|it| !it.is_empty() && lost.is_empty())
    {
        Some(lost) => (
            format!("the pod lacks {}", labels::query(&lost)),
            seen.label_pods_command(ids, &lost).into(),
        ),
        None => (
            format!("its selector is {}", route.selector),
            reconcile_command(seen),
        ),
    }
}

pub(super) const SERVER_SERVICE: Rule = Rule {
    id: "server-service",
    severity: Severity::Critical,
    fine: "each server's Services lead to it",
    sees: &[Source::Settled, Source::Services, Source::Intent],
    check: server_services,
};

/// Reports peer and election Services that are missing or misconfigured.
fn server_services(seen: &Observed) -> Vec<Case> {
    let Some(routes) = routes(seen) else {
        return Vec::new();
    };
    let case = |member: &Member| {
        [
            peer(seen, member.id, routes),
            election(seen, member.id, routes),
        ]
    };
    active_members(seen).flat_map(case).flatten().collect()
}

/// Checks the peer Service, whose address is in the member list.
fn peer(seen: &Observed, id: ServerId, routes: &BTreeMap<String, Route>) -> Option<Case> {
    let name = seen.name.peer_service(id);
    let only: BTreeSet<ServerId> = [id].into();
    let (mut when, mut fix) = ("", reconcile_command(seen));
    let how = match routes.get(&name) {
        None => MISSING.to_owned(),
        Some(route) if route.servers != only => {
            let why;
            (why, fix) = why_unselected(seen, route, &[id]);
            format!("must select server {id} and no other, and {why}")
        }
        Some(route) if !route.has_quorum_ports() => {
            format!(
                "must have the ports {} and {}, which lead to the same of the server",
                PORTS[0], PORTS[1]
            )
        }
        Some(route) if route.needs_ready => {
            when = " while it looks for a quorum";
            "must have publishNotReadyAddresses".to_owned()
        }
        Some(_) => return None,
    };
    let what =
        format!("Service {name} {how}: the other servers cannot connect to server {id}{when}");
    Some(Case::new(what).about([id]).with_fix(fix))
}

/// Checks the election Service, from which containers of earlier releases get the election port.
fn election(seen: &Observed, id: ServerId, routes: &BTreeMap<String, Route>) -> Option<Case> {
    let name = seen.name.election_service(id);
    if routes.contains_key(&name) {
        return None;
    }
    let mut sets = seen.members.values().filter_map(|it| it.workload.as_ref());
    let (what, severity) = if sets.any(|it| it.service_links) {
        let what = format!("a server that starts now does not find server {id}");
        (what, Severity::Critical)
    } else {
        ("the servers do without it".to_owned(), Severity::Warning)
    };
    let case = Case::new(format!("Service {name} {MISSING}: {what}")).about([id]);
    Some(
        case.with_fix(reconcile_command(seen))
            .with_severity(severity),
    )
}

pub(super) const NO_CONFIG: Rule = Rule {
    id: "no-config",
    severity: Severity::Critical,
    fine: "the configuration that the servers start with is there",
    sees: &[Source::Settled, Source::Intent],
    check: no_config,
};

/// Reports missing configuration ConfigMaps, without which pods cannot start. Ignores other
/// ConfigMaps, which may be the user's.
fn no_config(seen: &Observed) -> Vec<Case> {
    let current = match &seen.config_maps {
        Fact::Known(current) if is_idle(seen) => current,
        _ => return Vec::new(),
    };
    let ours = seen.name.config_prefix();
    let mut missing: BTreeMap<&String, Vec<ServerId>> = BTreeMap::new();
    for member in seen.members.values() {
        let needed = member.workload.iter().flat_map(|it| &it.config_maps);
        let needed = needed.filter(|name| name.starts_with(&ours));
        for name in needed.filter(|name| !current.contains(*name)) {
            missing.entry(name).or_default().push(member.id);
        }
    }
    let case = |(name, ids): (&String, Vec<ServerId>)| {
        let whose = servers(ids.iter().copied());
        let what = format!(
            "ConfigMap {name} (the configuration of {whose}) {MISSING}: no pod can start with it"
        );
        Case::new(what).about(ids).with_fix(reconcile_command(seen))
    };
    missing.into_iter().map(case).collect()
}

pub(super) fn harm_without_config(seen: &Observed, change: &Change<'_>) -> Vec<Case> {
    let mut cases = no_config(seen);
    cases.retain(|case| change.uses_template_of(&case.servers));
    cases
}

pub(super) const NO_STATEFUL_SET: Rule = Rule {
    id: "no-statefulset",
    severity: Severity::Critical,
    fine: "every server has its StatefulSet",
    sees: &[Source::Settled, Source::Sets],
    check: no_stateful_set,
};

/// Reports pods without a StatefulSet to recreate them, or an ensemble with no servers.
fn no_stateful_set(seen: &Observed) -> Vec<Case> {
    let unseen = Permission::new("list", "statefulsets.apps");
    if !is_settled(seen) || seen.missing_rights.contains(&unseen) {
        return Vec::new();
    }
    if seen.members.is_empty() && seen.ensemble().is_some() {
        let what = "its StatefulSets and pods are missing: no server runs";
        return vec![Case::new(what).with_fix(recreate_command(seen))];
    }
    let orphans = active_members(seen).filter(|member| member.workload.is_none());
    let case = |member: &Member| {
        let (name, id) = (seen.name.stateful_set(member.id), member.id);
        let what = format!(
            "StatefulSet {name} {MISSING}: it is not certain that anything creates server {id}'s pod again"
        );
        Case::new(what)
            .about([id])
            .with_fix(reconcile_command(seen))
    };
    orphans.map(case).collect()
}

pub(super) const BAD_INTENT: Rule = Rule {
    id: "bad-intent",
    severity: Severity::Critical,
    fine: "the intent can be read",
    sees: &[Source::Intent],
    check: bad_intent,
};

/// Reports an unreadable intent. `create` can rebuild a deleted intent from the settings recorded
/// on the claims. Deletion is suggested only if those exist and the intent records no pending
/// change.
fn bad_intent(seen: &Observed) -> Vec<Case> {
    let Intent::Unreadable(why) = &seen.intent else {
        return Vec::new();
    };
    if seen.config_maps == Fact::Unknown {
        return Vec::new();
    }
    let name = &seen.name;
    let what = format!(
        "ConfigMap {name} (the intent) cannot be read, and nothing can be changed until it can: {why}"
    );
    let edit = command!("kubectl edit configmap {}", name);
    let delete = command!("kubectl delete configmap {}", name);
    let quiet = seen.change.is_none() && seen.leaving.is_empty() && !seen.updating;
    let fix = if quiet && seen.remembered {
        text!("{} && {}", delete, recreate_command(seen))
    } else {
        edit.into()
    };
    vec![Case::new(what).with_fix(fix)]
}

/// Returns the Services of an idle, managed ensemble, if they could be listed.
fn routes(seen: &Observed) -> Option<&BTreeMap<String, Route>> {
    match &seen.routes {
        Fact::Known(routes) if is_idle(seen) && !seen.members.is_empty() => Some(routes),
        _ => None,
    }
}

/// Returns whether `create` has completed and no change is in progress, so that a missing object is
/// not a transient state.
pub(crate) fn is_settled(seen: &Observed) -> bool {
    is_idle(seen) && !seen.updating
}

/// Like `is_settled`, but allows an interrupted update, whose restarts a fault would block too.
pub(super) fn is_idle(seen: &Observed) -> bool {
    let change = seen.change.as_ref();
    let driven =
        change.is_some_and(|it| it.is_lease_held(seen.now) || it.aim.verb == Operation::Delete);
    // The seal may have been deleted, but marked disks also prove that there was a quorum.
    let mut claims = seen.members.values().filter_map(|it| it.claim.as_ref());
    let founded = seen.sealed.is(&true) || claims.any(|claim| claim.marked);
    seen.is_managed() && founded && !driven
}

/// Returns the current or desired members that are not leaving and have a non-terminating pod.
pub(super) fn active_members(seen: &Observed) -> impl Iterator<Item = &Member> {
    let wanted = seen.ensemble().map(Ensemble::roles).unwrap_or_default();
    let listed = seen.committed().map(Membership::roles).unwrap_or_default();
    let stays = move |member: &Member| {
        let (id, pod) = (&member.id, member.pod.as_ref());
        let belongs = wanted.contains_key(id) || listed.contains_key(id);
        belongs && !seen.leaving.contains(id) && pod.is_some_and(|pod| !pod.deleting)
    };
    seen.members.values().filter(move |it| stays(it))
}

/// Returns the command that recreates missing objects and reverts external edits.
pub(super) fn reconcile_command(seen: &Observed) -> Text {
    command!("kubectl zk update {} --force-conflicts", seen.name).into()
}

pub(super) const NO_POLICY: Rule = Rule {
    id: "no-policy",
    severity: Severity::Warning,
    fine: "the NetworkPolicy that restricts the clients is there",
    sees: &[Source::Settled, Source::Intent, Source::Policies],
    check: no_policy,
};

pub(super) const POLICY_PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| restricts_clients(seen),
    unknown_reason: |_, _| None,
};

fn restricts_clients(seen: &Observed) -> bool {
    seen.ensemble()
        .is_some_and(|it| it.network_policy && !it.allow_from.is_empty())
}

fn no_policy(seen: &Observed) -> Vec<Case> {
    let is_missing = matches!(&seen.inspection.ingress, Fact::Known(it) if !it.has_own_policy);
    Vec::from_iter(
        (is_missing && is_settled(seen) && restricts_clients(seen)).then(|| {
            Case::new(text!(
                "NetworkPolicy {} {MISSING}: {} has no effect",
                seen.name,
                ALLOW_FROM
            ))
            .with_fix(reconcile_command(seen))
        }),
    )
}
#[cfg(test)]
mod tests;
