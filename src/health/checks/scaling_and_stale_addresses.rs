//! Rules for unfinished membership changes (`unfinished-scale`) and stale addresses in the
//! member list (`address-differs`).

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Operation;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::roles::Roles;
use crate::ensemble::membership::Role;
use crate::ensemble::observed::Fact;
use crate::ensemble::service_address_drift::address_repair_command;
use crate::ensemble::service_address_drift::is_same_host;
use crate::ensemble::suggestion;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(super) const UNFINISHED_SCALE: Rule = Rule {
    id: "unfinished-scale",
    severity: Severity::Warning,
    fine: "no `scale` is unfinished",
    sees: &[Source::Answers, Source::Intent],
    check: unfinished,
};

/// Detects an interrupted `scale` by comparing the desired state with the committed member list.
fn unfinished(seen: &Observed) -> Vec<Case> {
    let Some((goal, current)) = desired_and_committed(seen) else {
        return Vec::new();
    };
    let wanted = goal.roles();
    let parts = [
        (
            missing(&wanted, &current),
            ["is not a member yet", "are not members yet"],
        ),
        (
            changing(&wanted, &current, Role::Participant),
            ["does not vote yet", "do not vote yet"],
        ),
        (
            changing(&wanted, &current, Role::Observer),
            ["is to become an observer", "are to become observers"],
        ),
        (missing(&current, &wanted), ["is to leave", "are to leave"]),
        (
            leftover_servers(seen, &wanted, &current),
            [
                "is not a member and must be removed",
                "are not members and must be removed",
            ],
        ),
    ];
    let some = parts.iter().filter(|(ids, _)| !ids.is_empty());
    let told = some.map(|(ids, [one, many])| {
        let verb = if ids.len() == 1 { one } else { many };
        format!("{} {verb}", servers(ids.iter().copied()))
    });
    let mut clauses: Vec<String> = told.collect();
    // Without a scale in progress, a wrong budget is an external edit.
    if !clauses.is_empty() || is_announced(seen) {
        clauses.extend(budget(seen, &wanted, &current));
    }
    if clauses.is_empty() {
        return Vec::new();
    }
    let size = format_member_counts(goal.replicas.get().into(), goal.observers.into());
    let what = format!("scaling to {size} is not finished: {}", clauses.join(", "));
    let ids: BTreeSet<ServerId> = parts.into_iter().flat_map(|(ids, _)| ids).collect();
    vec![
        Case::new(what)
            .about(ids)
            .with_fix(scale_command(seen, goal)),
    ]
}

/// Returns whether the desired and the committed members are known. If so, `unfinished-scale`
/// reports any extra servers.
pub(super) fn knows_desired_members(seen: &Observed) -> bool {
    desired_and_committed(seen).is_some()
}

pub(super) const ADDRESS_DIFFERS: Rule = Rule {
    id: "address-differs",
    severity: Severity::Warning,
    fine: "the member list has the addresses of the Services",
    sees: &[Source::Answers, Source::Services, Source::Intent],
    check: addresses,
};

/// Reports member list entries whose address differs from their Service's.
fn addresses(seen: &Observed) -> Vec<Case> {
    let Some(list) = seen.committed().filter(|_| seen.is_managed()) else {
        return Vec::new();
    };
    let moved = list.servers.iter().filter_map(|(id, line)| {
        let address = seen.members.get(id)?.address.as_ref()?;
        let literal = line.host.parse::<std::net::IpAddr>().is_ok();
        (literal && !is_same_host(address, &line.host)).then_some((*id, &line.host, address))
    });
    let case = |(id, host, address): (ServerId, &String, &String)| {
        let service = seen.name.peer_service(id);
        let what = format!(
            "server {id} is at {address} (Service {service}), but the member list says {host}: the others cannot reach it there"
        );
        Case::new(what)
            .about([id])
            .with_fix(address_repair_command(seen))
    };
    moved.map(case).collect()
}

/// Returns the desired state and the committed roles, or `None` during bootstrap.
fn desired_and_committed(seen: &Observed) -> Option<(&Ensemble, Roles)> {
    let sealed = seen.sealed == Fact::Known(true);
    let list = seen.committed().filter(|_| sealed)?;
    Some((seen.ensemble()?, list.roles()))
}

/// Returns the servers in `one` that are not in `other`.
fn missing(one: &Roles, other: &Roles) -> BTreeSet<ServerId> {
    let lacks = |id: &ServerId| !other.contains_key(id);
    one.keys().filter(|it| lacks(it)).copied().collect()
}

fn changing(wanted: &Roles, current: &Roles, role: Role) -> BTreeSet<ServerId> {
    let changes = |(id, wants): &(&ServerId, &Role)| {
        **wants == role && current.get(id).is_some_and(|has| *has != role)
    };
    wanted.iter().filter(changes).map(|(id, _)| *id).collect()
}

/// Returns the servers in neither list that still need cleanup. A retained disk does not count.
fn leftover_servers(seen: &Observed, wanted: &Roles, current: &Roles) -> BTreeSet<ServerId> {
    let runs = seen
        .members
        .values()
        .filter(|member| member.workload.is_some() || member.pod.is_some());
    let existing = runs
        .map(|member| member.id)
        .chain(seen.services.iter().copied());
    let all = existing.chain(seen.leaving.iter().copied());
    all.filter(|id| !wanted.contains_key(id) && !current.contains_key(id))
        .collect()
}

/// Returns whether a `scale` was announced and has not finished.
fn is_announced(seen: &Observed) -> bool {
    let change = seen.change.as_ref();
    change.is_some_and(|change| change.aim.verb == Operation::Scale)
}

/// A disruption budget that still counts removed servers blocks all evictions.
fn budget(seen: &Observed, wanted: &Roles, current: &Roles) -> Option<String> {
    let Fact::Known(Some(kept)) = seen.budget else {
        return None;
    };
    let listed = wanted.keys().chain(current.keys()).copied();
    let servers: BTreeSet<ServerId> = listed
        .chain(leftover_servers(seen, wanted, current))
        .collect();
    let none_may_go = usize::try_from(kept).is_ok_and(|kept| servers.len() <= kept);
    let count = servers.len();
    none_may_go.then(|| format!("the disruption budget requires {kept} of {count} pods"))
}

fn scale_command(seen: &Observed, goal: &Ensemble) -> Text {
    suggestion::scale_command(&seen.name, goal.replicas, goal.observers.into()).into()
}
