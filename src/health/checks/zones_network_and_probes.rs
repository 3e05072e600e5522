//! Rules for zones (`one-zone`), NetworkPolicies (`blocked-peers`, `blocked-clients`,
//! `open-quorum-ports`, `policy-mode`) and readiness probes (`no-probe`).

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::observed::Fact;
use crate::ensemble::security::ELECTION_PORT;
use crate::ensemble::security::PEER_PORT;
use crate::ensemble::settings::access::ALLOW_FROM;
use crate::ensemble::settings::access::NETWORK_POLICY;
use crate::ensemble::suggestion::command;
use crate::health::checks::required_objects::is_settled;
use crate::health::failure_domains::Domain;
use crate::health::failure_domains::has_majority_without;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::text::Text;

pub(super) const ONE_ZONE: Rule = Rule {
    id: "one-zone",
    severity: Severity::Info,
    fine: "the quorum survives the loss of any zone",
    sees: &[Source::Members, Source::Zones],
    check: one_zone,
};

fn one_zone(seen: &Observed) -> Vec<Case> {
    let mut zones = Domain::Zone.servers(seen);
    zones.retain(|_, ids| !has_majority_without(seen, ids));
    let case = |(zone, ids): (&str, Vec<ServerId>)| {
        let existing = servers(ids.iter().copied());
        let what = format!("the loss of zone {zone}, with {existing}, would cost the quorum");
        Case::new(what).about(ids)
    };
    zones.into_iter().map(case).collect()
}

pub(super) const BLOCKED_PEERS: Rule = Rule {
    id: "blocked-peers",
    severity: Severity::Warning,
    fine: "no NetworkPolicy keeps the servers from each other",
    sees: &[Source::Intent, Source::Policies],
    check: blocked_peers,
};

/// Established connections may survive a new policy, hiding its effect until the next election.
pub(super) fn blocked_peers(seen: &Observed) -> Vec<Case> {
    let names: Vec<&str> = match &seen.inspection.barriers {
        Fact::Known(names) if !names.is_empty() && 1 < seen.members.len() => {
            names.iter().map(String::as_str).collect()
        }
        _ => return Vec::new(),
    };
    let what = format!(
        "no NetworkPolicy lets the servers reach each other at ports {PEER_PORT} and {ELECTION_PORT}: {}",
        names.join(", ")
    );
    let describe = command!("kubectl describe networkpolicy").args(names);
    vec![Case::new(what).with_fix(describe)]
}

pub(super) const BLOCKED_CLIENTS: Rule = Rule {
    id: "blocked-clients",
    severity: Severity::Warning,
    fine: "NetworkPolicies do not block every client",
    sees: &[Source::Intent, Source::Policies, Source::Settled],
    check: blocked_clients,
};

/// The plugin's own probes use port-forwards, to which no policy applies.
///
/// Egress rules and the network plugin's own kinds of policy are not evaluated.
fn blocked_clients(seen: &Observed) -> Vec<Case> {
    let (Fact::Known(ingress), Some(ensemble)) = (&seen.inspection.ingress, seen.ensemble()) else {
        return Vec::new();
    };
    if !ingress.blocks_clients || !is_settled(seen) {
        return Vec::new();
    }
    let mut names = ingress.isolating.clone();
    names.extend(ingress.has_own_policy.then(|| seen.name.intent()));
    let ports = ensemble.security.tls.client_ports().iter();
    let ports: Vec<String> = ports.map(|(_, port)| port.to_string()).collect();
    let what = format!(
        "NetworkPolicies select the servers, and none admits a client to port {}: {}",
        ports.join(" or "),
        names.join(", ")
    );
    if let Some(group) = &ingress.unread_api {
        let what = format!("{what}; policies of {group} were not read, and may admit clients");
        return vec![Case::new(what).with_severity(Severity::Info)];
    }
    let should_admit = !ensemble.allow_from.is_empty()
        || ensemble.network_policy_mode != Some(PolicyMode::Isolated);
    let update = command!("kubectl zk update {}", seen.name);
    let fix = if ingress.is_name_taken {
        command!("kubectl describe networkpolicy")
            .args(names)
            .into()
    } else if ensemble.network_policy && should_admit {
        // The ensemble's own policy was edited or deleted.
        update.args(["--force-conflicts"]).into()
    } else if ingress.isolating.is_empty() {
        seen.cure(&NETWORK_POLICY.set("auto"))
    } else {
        seen.cure(&ALLOW_FROM.set_list([&seen.namespace]))
    };
    vec![Case::new(what).with_fix(fix)]
}

pub(super) const OPEN_QUORUM_PORTS: Rule = Rule {
    id: "open-quorum-ports",
    severity: Severity::Info,
    fine: "the quorum ports require TLS, or the NetworkPolicies list only members for them",
    sees: &[Source::Intent, Source::Policies],
    check: open_quorum_ports,
};

fn open_quorum_ports(seen: &Observed) -> Vec<Case> {
    let Fact::Known(ingress) = &seen.inspection.ingress else {
        return Vec::new();
    };
    if seen.ensemble().is_some_and(Ensemble::has_quorum_tls) && !seen.updating {
        return Vec::new();
    }
    let risk = format!(
        "pods that are not members can read all data at port {PEER_PORT} or disrupt elections at port {ELECTION_PORT}"
    );
    let exposing = &ingress.exposing_quorum;
    if !exposing.is_empty() {
        let describe = command!("kubectl describe networkpolicy").args(exposing);
        vec![
            Case::new(format!(
                "{risk}, because these NetworkPolicies admit them: {}",
                exposing.join(", ")
            ))
            .with_fix(describe),
        ]
    } else if ingress.has_own_policy || !ingress.isolating.is_empty() {
        Vec::new()
    } else {
        vec![
            Case::new(format!(
                "{risk}, because no NetworkPolicy selects the servers"
            ))
            .with_fix(detect_mode_command(seen)),
        ]
    }
}

pub(super) const POLICY_MODE: Rule = Rule {
    id: "policy-mode",
    severity: Severity::Warning,
    fine: "no policy of the ensemble contradicts those of its namespace",
    sees: &[Source::Intent, Source::Policies],
    check: policy_mode,
};

/// The namespace's policies may have changed since the mode was chosen.
fn policy_mode(seen: &Observed) -> Vec<Case> {
    let (Fact::Known(ingress), Some(ensemble)) = (&seen.inspection.ingress, seen.ensemble()) else {
        return Vec::new();
    };
    let stale = ensemble.network_policy_mode.filter(|mode| {
        ingress.has_own_policy && (*mode == PolicyMode::Isolated) == ingress.isolating.is_empty()
    });
    let message = match stale {
        Some(PolicyMode::Open | PolicyMode::Namespace) => format!(
            "the ensemble's NetworkPolicy keeps ports open that these policies would close: {}",
            ingress.isolating.join(", ")
        ),
        Some(PolicyMode::Isolated) if ensemble.allow_from.is_empty() => {
            "no NetworkPolicy admits clients, because the ensemble's own is in isolated mode and \
             no other selects the servers"
                .to_owned()
        }
        _ => return Vec::new(),
    };
    vec![Case::new(message).with_fix(detect_mode_command(seen))]
}

fn detect_mode_command(seen: &Observed) -> Text {
    seen.advice(&NETWORK_POLICY.set("auto").urgent())
}

pub(super) const NO_PROBE: Rule = Rule {
    id: "no-probe",
    severity: Severity::Info,
    fine: "every server has a readiness probe",
    sees: &[],
    check: no_probe,
};

fn no_probe(seen: &Observed) -> Vec<Case> {
    let members = seen.members.values();
    let without = members.filter(|it| it.pod.as_ref().is_some_and(|pod| pod.has_no_probe));
    let ids: Vec<ServerId> = without.map(|it| it.id).collect();
    if ids.is_empty() {
        return Vec::new();
    }
    let whom = servers(ids.iter().copied());
    let what = format!(
        "there is no readiness probe for {whom}: Services, drains and rolling updates take a server that runs for one that serves"
    );
    vec![Case::new(what).about(ids)]
}

#[cfg(test)]
mod tests;
