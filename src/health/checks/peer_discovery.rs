//! Rules for peer discovery at startup: `stale-addresses` and `service-links`. Servers read their
//! peers' Service addresses from a ConfigMap. Those created by earlier releases use the namespace's
//! service links instead.

use std::collections::BTreeMap;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting::servers;
use crate::ensemble::observed::Fact;
use crate::ensemble::service_address_drift::is_same_host;
use crate::ensemble::suggestion::command;
use crate::health::checks::required_objects::active_members;
use crate::health::checks::required_objects::is_settled;
use crate::health::checks::required_objects::reconcile_command;
use crate::health::finding::Severity;
use crate::health::rule::Case;
use crate::health::rule::Rule;
use crate::health::rule::Source;

pub(super) const STALE_ADDRESSES: Rule = Rule {
    id: "stale-addresses",
    severity: Severity::Warning,
    fine: "servers that start find the others without DNS",
    sees: &[Source::Settled, Source::Intent, Source::Services],
    check: stale_addresses,
};

/// Reports an address ConfigMap that is missing or does not match the Services.
fn stale_addresses(seen: &Observed) -> Vec<Case> {
    let Fact::Known(written) = &seen.addresses else {
        return Vec::new();
    };
    let reads = |member: &Member| member.workload.as_ref().is_some_and(|it| !it.service_links);
    let readers: Vec<&Member> = seen.members.values().filter(|it| reads(it)).collect();
    // The fix would erase what shows that the ensemble is a copy, so the other objects come first.
    let has_leftovers = seen.inspection.leftovers.known_items().next().is_some();
    if !is_settled(seen) || readers.is_empty() || has_leftovers {
        return Vec::new();
    }
    let map = seen.name.addresses();
    let how = match written {
        None => "is missing or does not have the ensemble's labels".to_owned(),
        Some(written) => match stale_servers(seen, written) {
            wrong if wrong.is_empty() => return Vec::new(),
            wrong => format!(
                "has a missing or outdated address for {}",
                servers(wrong.into_iter())
            ),
        },
    };
    let what = format!("ConfigMap {map} {how}: a server that starts finds the others by DNS alone");
    vec![Case::new(what).with_fix(reconcile_command(seen))]
}

/// Returns the servers whose Service address differs from the recorded one. Skips those whose
/// member list entry differs too: that repair comes first, and also records the addresses.
fn stale_servers(seen: &Observed, written: &BTreeMap<ServerId, String>) -> Vec<ServerId> {
    let listed = |id: ServerId| Some(&seen.committed()?.servers.get(&id)?.host);
    let differs = |member: &Member| {
        let is_own = |host: Option<&String>| {
            host.zip(member.address.as_ref())
                .is_some_and(|(host, own)| is_same_host(host, own))
        };
        is_own(listed(member.id)) && !is_own(written.get(&member.id))
    };
    active_members(seen)
        .filter(|it| differs(it))
        .map(|it| it.id)
        .collect()
}

pub(super) const SERVICE_LINKS: Rule = Rule {
    id: "service-links",
    severity: Severity::Info,
    fine: "no server gets variables of other Services",
    sees: &[Source::Settled, Source::Sets],
    check: service_links,
};

/// Reports servers that still use service links, as created by earlier releases.
fn service_links(seen: &Observed) -> Vec<Case> {
    let has_them = |member: &Member| member.workload.as_ref().is_some_and(|it| it.service_links);
    let ids: Vec<ServerId> = seen
        .members
        .values()
        .filter(|it| has_them(it))
        .map(|it| it.id)
        .collect();
    if !is_settled(seen) || ids.is_empty() {
        return Vec::new();
    }
    let what = format!(
        "{} get variables of every Service in the namespace, which slow their probes down and can take the place of their own: an update gives them a file instead, and restarts them one by one",
        servers(ids.iter().copied())
    );
    let update = command!("kubectl zk update {}", seen.name);
    vec![Case::new(what).about(ids).with_fix(update)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::Probe;
    use crate::ensemble::observed::fixture;
    use crate::health::assess;
    use crate::health::checks::tests::finding_lines;
    use crate::health::verdict::Verdict;

    fn settled() -> Observed {
        let mut seen = fixture::ensemble(3, 3);
        seen.sealed = Fact::Known(true);
        seen
    }

    fn id(number: u8) -> ServerId {
        ServerId::try_from(number).unwrap()
    }

    #[test]
    fn the_file_says_what_the_services_have() {
        let mut seen = settled();
        assert!(finding_lines(&STALE_ADDRESSES, &seen).is_empty());
        let says = |how: &str| {
            format!(
                "stale-addresses: ConfigMap zk-addresses {how}: a server that starts finds the others by DNS alone [kubectl zk update zk --force-conflicts -n default]"
            )
        };
        let mut written: BTreeMap<ServerId, String> =
            (1..=3).map(|n| (id(n), format!("10.0.0.{n}"))).collect();
        written.insert(id(1), "10.0.0.9".to_owned());
        written.remove(&id(3));
        seen.addresses = Fact::Known(Some(written));
        let other = "has a missing or outdated address for servers 1 and 3";
        assert_eq!(finding_lines(&STALE_ADDRESSES, &seen), [says(other)]);
        seen.addresses = Fact::Known(None);
        let missing = "is missing or does not have the ensemble's labels";
        assert_eq!(finding_lines(&STALE_ADDRESSES, &seen), [says(missing)]);
        assert_eq!(assess(&seen).summary.verdict, Verdict::Degraded);
        seen.addresses = Fact::Unknown;
        assert!(finding_lines(&STALE_ADDRESSES, &seen).is_empty());
    }

    #[test]
    fn java_and_kubernetes_spell_an_ipv6_address_differently() {
        let mut seen = settled();
        for member in seen.members.values_mut() {
            member.address = Some("fd77::1".to_owned());
            if let Probe::Answered(answer) = &mut member.probe
                && let Some(config) = &mut answer.config
            {
                config.servers.get_mut(&id(1)).unwrap().host = "fd77:0:0:0:0:0:0:1".to_owned();
            }
        }
        let stale = |written: &str| stale_servers(&seen, &[(id(1), written.to_owned())].into());
        assert_eq!([stale("fd77::9"), stale("fd77::1")], [vec![id(1)], vec![]]);
    }

    #[test]
    fn servers_of_an_earlier_version_read_no_file() {
        let mut seen = settled();
        seen.addresses = Fact::Known(None);
        for member in seen.members.values_mut() {
            member.workload.as_mut().unwrap().service_links = true;
        }
        assert!(finding_lines(&STALE_ADDRESSES, &seen).is_empty());
        let [told] = finding_lines(&SERVICE_LINKS, &seen).try_into().unwrap();
        assert!(
            told.starts_with("service-links: servers 1, 2 and 3 get variables"),
            "{told}"
        );
        assert!(
            told.ends_with("[kubectl zk update zk -n default]"),
            "{told}"
        );
        assert_eq!(assess(&seen).summary.verdict, Verdict::Healthy);
    }
}
