//! The rule `rejected-clients`, for clients that the servers keep rejecting.
//!
//! Errors such as `NoAuth` are not reported, because servers log them only for writes, and only
//! with `audit.enable=true`.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::rejection::Limit;
use crate::ensemble::rejection::NAMED_CLIENTS;
use crate::ensemble::rejection::Persistent;
use crate::ensemble::rejection::REASONS;
use crate::ensemble::rejection::REJECTED_CONNECTIONS;
use crate::ensemble::rejection::Reason;
use crate::ensemble::rejection::Rejections;
use crate::ensemble::settings::servers::CONFIG;
use crate::health::finding::Severity;
use crate::health::resource_limits::update_advice;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::text::Text;

pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, _| true,
    unknown_reason: |_, seen| unknown_reason(seen),
};

pub(super) const REJECTED_CLIENTS: Rule = Rule {
    id: "rejected-clients",
    severity: Severity::Warning,
    fine: "the servers do not keep rejecting any client",
    sees: &[],
    check: rejected_clients,
};

fn rejected_clients(seen: &Observed) -> Vec<Case> {
    let Some(logged) = seen.inspection.rejections.as_ref() else {
        return Vec::new();
    };
    let has_connection_limit = logged
        .persistent
        .iter()
        .any(|it| matches!(it.reason.limit, Some(Limit::Connections(_))));
    let counted = REASONS.iter().filter_map(|reason| {
        let counter = reason
            .counter()
            .filter(|it| *it != REJECTED_CONNECTIONS || !has_connection_limit)?;
        let rises = |id: &ServerId| {
            seen.inspection
                .metrics
                .get(id)
                .is_some_and(|it| it.rising_counter == Some(counter))
        };
        let servers: BTreeSet<ServerId> = seen.members.keys().copied().filter(rises).collect();
        (!servers.is_empty()).then(|| Persistent {
            reason,
            servers,
            addresses: BTreeSet::new(),
            number: None,
        })
    });
    let all = logged.persistent.iter().cloned().chain(counted);
    all.map(|it| case(seen, logged, it)).collect()
}

fn case(seen: &Observed, logged: &Rejections, found: Persistent) -> Case {
    let mut named = found
        .addresses
        .iter()
        .filter_map(|it| logged.clients.get(it));
    let mut who = named.next().map_or("a client".to_owned(), String::clone);
    let others: Vec<&str> = named.take(NAMED_CLIENTS - 1).map(String::as_str).collect();
    if !others.is_empty() {
        let more = if NAMED_CLIENTS < found.addresses.len() {
            " and others"
        } else {
            ""
        };
        who = format!("{who}, as well as {}{more}", others.join(", "));
    }
    let Reason { problem, cure, .. } = found.reason;
    let fix = fix(seen, &found);
    Case::new(format!(
        "the servers keep rejecting {who}, because {problem}: {cure}"
    ))
    .about(found.servers)
    .with_fix(fix)
}

fn fix(seen: &Observed, found: &Persistent) -> Option<Text> {
    let ensemble = seen.ensemble()?;
    let change = match found.reason.limit? {
        Limit::Connections(key) => CONFIG.set_entry(key, found.number?.saturating_mul(2)),
        Limit::MaxBuffer => max_buffer_errors::raise_limit(&ensemble.jvm_flags, found.number?),
        Limit::Throttle(key) => ensemble.config.get(key).map(|_| CONFIG.remove_entry(key))?,
    };
    update_advice(seen, change)
}

fn unknown_reason(seen: &Observed) -> Option<String> {
    let Some(logged) = &seen.inspection.rejections else {
        return Some("the servers' logs were not read".to_owned());
    };
    if !logged.unread_logs.is_empty() {
        let whose = servers(logged.unread_logs.iter().copied());
        return Some(format!(
            "the log of {whose} could not be read in time (get pods/log)"
        ));
    }
    if !logged.short_logs.is_empty() {
        let whose = servers(logged.short_logs.iter().copied());
        return Some(format!("the log of {whose} was rotated too recently"));
    }
    let mut pods = seen.members.values().filter_map(|it| it.pod.as_ref());
    let setting = pods.find_map(|pod| {
        let mut lines = REASONS.iter().filter_map(Reason::line);
        lines.find_map(|line| seen.launches.setting_that_hides(&pod.name, &line))
    })?;
    Some(format!(
        "{} may keep rejections out of the servers' logs",
        setting.unscoped()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::ensemble::observed::fixture;
    use crate::ensemble::observed::server_metrics::ServerMetrics;
    use crate::ensemble::rejection;
    use crate::ensemble::rejection::Rejection;
    use crate::health::checks::tests::finding_lines;

    #[test]
    fn a_counter_is_reported_unless_the_log_explains_it() {
        let (mut seen, id) = (fixture::ensemble(3, 3), ServerId::any(1));
        let metrics = ServerMetrics {
            rising_counter: Some(REJECTED_CONNECTIONS),
            ..ServerMetrics::default()
        };
        fixture::known_mut(&mut seen.inspection.metrics).insert(id, metrics);
        seen.inspection.rejections = Some(Rejections::default());
        let [found] = finding_lines(&REJECTED_CLIENTS, &seen).try_into().unwrap();
        assert!(
            found.starts_with("rejected-clients: ") && found.contains("connection_throttle_tokens")
        );

        let line = "Too many connections 9 - max is 8";
        let logged = [0, 10, 20].map(|time| Rejection::parse(id, time, "", line).unwrap());
        seen.inspection.rejections = Some(Rejections {
            persistent: rejection::persistent(logged.to_vec(), 20),
            ..Rejections::default()
        });
        let [found] = finding_lines(&REJECTED_CLIENTS, &seen).try_into().unwrap();
        assert!(found.contains("than maxCnxns allows"), "{found}");
    }

    #[test]
    fn the_manual_has_the_evidence_of_every_reason() {
        let page = include_str!("../../../docs/findings.md");
        for reason in &REASONS {
            let text = reason
                .line()
                .map(|it| it.text)
                .or(reason.counter())
                .unwrap();
            assert!(page.contains(text.trim_matches([' ', ':'])), "{text}");
        }
    }
}
