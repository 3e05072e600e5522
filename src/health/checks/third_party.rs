//! Rules for third-party ensembles, created by charts and operators: a missing Service, unsafe or
//! blocked drains, unsafe rollouts, a server id that the next replica would duplicate, anonymous
//! logins, `skipACL` and an exposed AdminServer. Only `check` reports latent risks.
//!
//! A fix must not suggest a mutating verb, because those refuse third-party ensembles.

pub(super) mod member_list;

use std::collections::BTreeSet;

use crate::ensemble::Membership;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::ManagedBy;
use crate::ensemble::observed::quorum::voters;
use crate::ensemble::observed::third_party::Budget;
use crate::ensemble::observed::third_party::Properties;
use crate::ensemble::observed::third_party::Reach;
use crate::ensemble::suggestion::command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const NO_SERVICE: Rule = Rule {
    id: "no-service",
    severity: Severity::Warning,
    fine: "a Service leads clients to the servers",
    sees: &[Source::Maker, Source::TheirServices],
    check: |seen| no_service(seen).into_iter().collect(),
};

/// Not critical, because clients may connect by pod name.
fn no_service(seen: &Observed) -> Option<Case> {
    let (name, why) = match seen.maker.as_ref()?.reach.as_ref()? {
        Reach::Service => return None,
        Reach::PodsOnly => {
            let what = "no Service with an address leads to the servers' port for clients: clients need a headless Service, or the pods' names";
            return Some(
                Case::new(what)
                    .with_severity(Severity::Info)
                    .with_fix(command!("kubectl get services")),
            );
        }
        Reach::NoServer(name, selector) => {
            (name, format!("its selector {selector} matches no server"))
        }
        Reach::OtherPort(name, port) => (
            name,
            format!("its port {port} leads to no port of the servers' pods"),
        ),
    };
    let describe = command!("kubectl describe service {}", name);
    Some(
        Case::new(format!(
            "clients cannot connect through Service {name}: {why}"
        ))
        .with_fix(describe),
    )
}

pub(super) const UNSAFE_DRAIN: Rule = Rule {
    id: "unsafe-drain",
    severity: Severity::Warning,
    fine: "draining nodes leaves a quorum",
    sees: &[
        Source::Maker,
        Source::TheirBudgets,
        Source::Members,
        Source::Answers,
    ],
    check: |seen| unsafe_drain(seen).into_iter().collect(),
};

/// Reports budgets that allow more evictions than the quorum survives. No budget can protect an
/// ensemble that tolerates no failure.
fn unsafe_drain(seen: &Observed) -> Option<Case> {
    let managed_by = seen.maker.as_ref()?;
    if seen.standalone().is_some() || fault_tolerance(seen.committed()?) == 0 {
        let what = "draining one node can cost the quorum: the ensemble does not survive every single failure";
        return Some(Case::new(what).with_severity(Severity::Info));
    }
    let (budgets, list) = (managed_by.budgets.as_ref()?, seen.committed()?);
    let (evicted, survives) = (
        evictable_voters(managed_by, budgets, list),
        fault_tolerance(list),
    );
    if evicted <= survives {
        return None;
    }
    let names: Vec<&str> = budgets.iter().map(|it| it.name.as_str()).collect();
    let why = match names[..] {
        [] => "without a PodDisruptionBudget".to_owned(),
        _ => format!("with PodDisruptionBudget {}", names.join(" and ")),
    };
    let what = format!(
        "{why}, draining nodes may evict {evicted} voters at once; the ensemble survives the loss of {survives}"
    );
    Some(Case::new(what).with_fix(command!("kubectl get poddisruptionbudgets")))
}

/// Returns how many voters can be evicted at once. The API server never evicts a pod that several
/// budgets select.
fn evictable_voters(managed_by: &ManagedBy, budgets: &[Budget], list: &Membership) -> usize {
    let selected_by = |count: usize| {
        let over = |id: &ServerId| budgets.iter().filter(|it| it.servers.contains(id)).count();
        let mut voters = voters(list);
        voters.retain(|id| managed_by.labels.contains_key(id) && over(id) == count);
        voters
    };
    let guarded = |it: &Budget| it.lets_go.min((&it.servers & &selected_by(1)).len());
    selected_by(0).len() + budgets.iter().map(guarded).sum::<usize>()
}

/// Returns how many voter failures the quorum survives in the worst case.
fn fault_tolerance(list: &Membership) -> usize {
    if list.votes.is_simple_majority() {
        voters(list).len().saturating_sub(list.quorum())
    } else {
        list.votes.survive(&voters(list)).unwrap_or(0)
    }
}

pub(super) const BLOCKED_DRAIN: Rule = Rule {
    id: "blocked-drain",
    severity: Severity::Warning,
    fine: "every server can be evicted",
    sees: &[Source::Maker, Source::TheirBudgets, Source::Answers],
    check: blocked_drain,
};

/// Reports servers selected by several budgets, or by one that allows no disruption although all
/// pods exist.
fn blocked_drain(seen: &Observed) -> Vec<Case> {
    let is_whole = seen.members.values().filter(|it| it.pod.is_none()).count()
        == seen.external_members().len();
    let budgets = seen.maker.iter().flat_map(|it| &it.budgets).flatten();
    let is_held = |id: &ServerId| {
        let mut over = budgets.clone().filter(|it| it.servers.contains(id));
        over.next().is_some_and(|it| is_whole && it.lets_go == 0) || over.next().is_some()
    };
    case_for_servers(
        seen.members.keys().copied().filter(is_held).collect(),
        |servers| {
            format!("PodDisruptionBudgets never let {servers} be evicted: a drain does not end")
        },
    )
}

pub(super) const UNSAFE_ROLLOUT: Rule = Rule {
    id: "unsafe-rollout",
    severity: Severity::Info,
    fine: "no StatefulSet restarts one server after another by itself",
    sees: &[Source::Maker],
    check: unsafe_rollout,
};

/// A StatefulSet only waits for pod readiness, and most probes check no more than `ruok`.
fn unsafe_rollout(seen: &Observed) -> Vec<Case> {
    let several = seen.maker.iter().filter(|_| 1 < seen.members.len());
    let case = |set: &String| {
        Case::new(format!(
            "in a rolling update, StatefulSet {set} waits until a pod is ready, not until the leader counts its server as in sync"
        ))
    };
    several
        .flat_map(|managed_by| &managed_by.rolling)
        .map(case)
        .collect()
}

pub(super) const NEXT_ID_TAKEN: Rule = Rule {
    id: "next-id-taken",
    severity: Severity::Warning,
    fine: "no StatefulSet of several servers is about to count up to another's ids",
    sees: &[Source::Maker, Source::Answers],
    check: next_id_taken,
};

/// Reports StatefulSets whose next replica would duplicate a server id.
fn next_id_taken(seen: &Observed) -> Vec<Case> {
    let case = |(set, id): (&String, &ServerId)| {
        let pod = &seen.members.get(id)?.pod.as_ref()?.name;
        let what =
            format!("one more replica of StatefulSet {set} would get id {id}, which pod {pod} has");
        Some(Case::new(what).about([*id]))
    };
    let next = seen
        .maker
        .iter()
        .flat_map(|managed_by| &managed_by.next_ids);
    next.filter_map(case).collect()
}

pub(super) const ANONYMOUS_LOGIN: Rule = Rule {
    id: "anonymous-login",
    severity: Severity::Info,
    fine: "no pod's `env` has ALLOW_ANONYMOUS_LOGIN without ZOO_ENABLE_AUTH",
    sees: &[Source::Maker],
    check: anonymous_login,
};

fn anonymous_login(seen: &Observed) -> Vec<Case> {
    let ids = seen
        .maker
        .iter()
        .flat_map(|managed_by| &managed_by.anonymous);
    case_for_servers(ids.copied().collect(), |servers| {
        format!("ALLOW_ANONYMOUS_LOGIN is set for {servers}: clients need no password")
    })
}

pub(super) const SKIP_ACL: Rule = Rule {
    id: "skip-acl",
    severity: Severity::Warning,
    fine: "the servers enforce ACLs",
    sees: &[Source::Maker, Source::Answers, Source::Properties],
    check: skip_acl,
};

fn skip_acl(seen: &Observed) -> Vec<Case> {
    case_for_servers(running_with(seen, |it| it.skips_acl), |servers| {
        format!("skipACL is set for {servers}: ACLs do not stop any client")
    })
}

pub(super) const EXPOSED_ADMIN: Rule = Rule {
    id: "exposed-admin",
    severity: Severity::Info,
    fine: "no AdminServer listens for other pods",
    sees: &[Source::Maker, Source::Answers, Source::Properties],
    check: exposed_admin,
};

fn exposed_admin(seen: &Observed) -> Vec<Case> {
    let ids = running_with(seen, |it| it.opens_admin);
    let port = ids.first().map_or(0, |id| seen.admin_port(*id));
    case_for_servers(ids, |servers| {
        format!(
            "anyone who can reach port {port} of {servers} may ask the AdminServer about clients and settings"
        )
    })
}

fn running_with(seen: &Observed, is_set: fn(&Properties) -> bool) -> BTreeSet<ServerId> {
    let all = seen
        .maker
        .iter()
        .flat_map(|managed_by| &managed_by.properties);
    all.filter(|(_, it)| is_set(it))
        .map(|(id, _)| *id)
        .collect()
}

/// Returns a single case for `ids`, or none if `ids` is empty.
fn case_for_servers(ids: BTreeSet<ServerId>, what: impl Fn(&str) -> String) -> Vec<Case> {
    if ids.is_empty() {
        Vec::new()
    } else {
        vec![Case::new(what(&servers(ids.iter().copied()))).about(ids)]
    }
}

#[cfg(test)]
mod tests;
