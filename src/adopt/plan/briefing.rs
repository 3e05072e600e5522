//! Words the summary and the warnings that `adopt` prints before its question: what the preflight
//! found, the method, what clients will notice, and what is left to do by hand.

use crate::adopt::plan::advice::preconditions::PolicyEffects;
use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::source_defaults::describe_resources;
use crate::ensemble::Ensemble;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::describe_ids;
use crate::ensemble::forecast::BRIEF_PAUSE;
use crate::ensemble::forecast::about;
use crate::ensemble::formatting::format_member_counts;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::redact;
use crate::health::danger::short_init_limit;
use crate::text::Text;

/// Returns the lines that precede the prompt.
pub(crate) fn lines(
    found: &Inspection,
    ensemble: &Ensemble,
    not_carried_over: &[String],
    policies: &PolicyEffects,
    next_steps: Vec<String>,
) -> Vec<String> {
    let adoption = ensemble.adoption_record();
    let (source, leader) = (&adoption.source, found.leader());
    let version = leader
        .version
        .map_or("of an unknown version".to_owned(), |it| it.to_string());
    let summary = format!(
        "ensemble {}: {}, ZooKeeper {version}, made by {}",
        source.name,
        describe_ids(&source.ids()),
        found.tool.as_deref().unwrap_or("hand")
    );
    let method = match adoption.method {
        Method::Swap => {
            "swap: one reconfiguration moves all votes to temporary servers, which the final servers then replace"
        }
        Method::Seats => {
            "seat by seat: the member list is static, so a new server replaces each old one in turn, and the ensemble tolerates one failure less meanwhile"
        }
        Method::Copy => {
            "copy: no server can join this one, so it stops, and a new server starts with a copy of its disk; that disk stays unchanged, so no backup is taken"
        }
    };
    let mut all = Vec::new();
    for (title, lines) in [
        ("found", vec![summary]),
        ("method", vec![method.to_owned()]),
        ("new ensemble", settings(ensemble, &adoption)),
        ("not carried over", not_carried_over.to_vec()),
        ("network", network(ensemble, policies)),
        ("clients", client_effects(found, &adoption)),
        ("left for you to do afterwards", next_steps),
    ] {
        all.push(format!("{title}:"));
        all.extend(lines.iter().map(|it| format!("  {it}")));
    }
    all
}

pub(crate) fn warnings(found: &Inspection, ensemble: &Ensemble) -> Vec<Text> {
    let (leader, adoption) = (found.leader(), ensemble.adoption_record());
    let mut all = Vec::new();
    if leader.config.get("skipACL") == Some("yes") {
        all.push(
            "the old servers ignore ACLs (skipACL=yes), and the new ones enforce them: a client \
             that relies on that gets NoAuth"
                .to_owned(),
        );
    }
    if adoption.quorum_sasl {
        all.push(
            "until TLS is on, the new servers accept peers without a login, so only an enforced \
             NetworkPolicy protects their quorum ports"
                .to_owned(),
        );
    }
    if let Some(name) = adoption.source.headless_service()
        && let Some(service) = found
            .objects
            .services
            .iter()
            .find(|it| it.metadata.name.as_deref() == Some(name))
        && 1 < service
            .spec
            .iter()
            .flat_map(|it| it.ip_families.iter().flatten())
            .count()
    {
        all.push(format!(
            "the pod names of Service {name} will resolve only in the cluster's primary IP family"
        ));
    }
    all.extend(short_source_limit(found, ensemble).filter(|_| adoption.method != Method::Copy));
    all.into_iter()
        .map(Text::from)
        .chain(ensemble.warnings())
        .collect()
}

/// The old servers take part in the elections of an adoption, with their own `initLimit`.
fn short_source_limit(found: &Inspection, ensemble: &Ensemble) -> Option<String> {
    let (mut source, snapshot) = (ensemble.clone(), found.forecast.snapshot);
    source.config.extend(found.leader().config.entries.clone());
    let problem = short_init_limit(snapshot, &source)?;
    Some(format!(
        "on the old servers, {problem}; first give them initLimit={}, and restart their leader last",
        source.advised_init_limit(snapshot)
    ))
}

fn network(ensemble: &Ensemble, policies: &PolicyEffects) -> Vec<String> {
    let (mode, clients) = match ensemble.network_policy_mode {
        Some(PolicyMode::Open) => ("open", "admits all clients"),
        Some(PolicyMode::Namespace) => ("namespace", "admits only the clients of this namespace"),
        Some(PolicyMode::Isolated) => (
            "isolated",
            "leaves the clients to the namespace's other policies",
        ),
        None => ("true", "admits all clients"),
    };
    let policy = match (ensemble.network_policy, ensemble.allow_from.is_empty()) {
        (false, _) => "the new ensemble has no NetworkPolicy".to_owned(),
        (true, true) => format!("the new NetworkPolicy has mode {mode}, and {clients}"),
        (true, false) => {
            format!("the new NetworkPolicy has mode {mode}, and admits the clients of --allow-from")
        }
    };
    let selector = labels::query(&labels::selector(&ensemble.name));
    let egress = format!(
        "a client's egress rules must allow the new pods, which have the labels {selector}"
    );
    let unexamined = policies
        .unexamined
        .iter()
        .map(|it| format!("not examined: {it}"));
    [policy, egress].into_iter().chain(unexamined).collect()
}

fn settings(ensemble: &Ensemble, adoption: &Adoption) -> Vec<String> {
    let members = format_member_counts(ensemble.replicas.get().into(), ensemble.observers.into());
    let mut lines = vec![format!(
        "{}: {members}, image {}, {}",
        ensemble.name,
        ensemble.image,
        describe_resources(ensemble)
    )];
    if let Storage::Claim { size, class } = &ensemble.storage {
        lines.push(format!(
            "disks of {size}, of {}",
            class
                .as_ref()
                .map_or("the default StorageClass".to_owned(), |it| format!(
                    "StorageClass {it}"
                ))
        ));
    }
    let config = ensemble
        .config
        .iter()
        .map(|(key, value)| redact::config_line(&format!("{key}={value}")));
    let config: Vec<String> = config
        .chain(
            ensemble
                .jvm_flags
                .split_whitespace()
                .filter(|it| it.starts_with("-Djute."))
                .map(str::to_owned),
        )
        .collect();
    let users: Vec<String> = ensemble
        .security
        .sasl_users
        .keys()
        .filter(|it| *it != PLUGIN_USER)
        .cloned()
        .collect();
    for (what, all) in [("settings", config), ("SASL users", users)] {
        lines.extend((!all.is_empty()).then(|| format!("{what}: {}", all.join(", "))));
    }
    lines.extend(
        adoption
            .enables_tls
            .then(|| "TLS mode both, which keeps serving plaintext clients".to_owned()),
    );
    lines
}

fn client_effects(found: &Inspection, adoption: &Adoption) -> Vec<String> {
    let source = &adoption.source;
    let names: Vec<String> = source
        .services
        .keys()
        .flat_map(|it| source.client_names(it))
        .collect();
    let grace = found
        .leader()
        .pod
        .spec
        .as_ref()
        .and_then(|it| it.termination_grace_period_seconds)
        .unwrap_or(30);
    let effect = match adoption.method {
        Method::Copy => format!(
            "they have no server while the old pod stops (at most {grace}s) and a new pod \
             attaches the disks and loads the data: expect 10s to 2m{}; a session survives only if \
             its timeout is longer than that",
            if BRIEF_PAUSE < found.forecast.snapshot {
                format!(
                    ", and {} more for a tree of this size",
                    about(found.forecast.full_sync())
                )
            } else {
                String::new()
            }
        ),
        Method::Swap | Method::Seats if BRIEF_PAUSE < found.forecast.snapshot => format!(
            "they reconnect several times; writes pause for {} at each election, and a client \
             with a shorter session timeout may give up its session",
            about(found.forecast.snapshot)
        ),
        Method::Swap | Method::Seats => {
            "they reconnect several times and keep their sessions; writes pause for a second or \
             two at each election"
                .to_owned()
        }
    };
    let old_libraries = source.headless_service().map(|_| {
        "a client that uses the pods' names and never resolves them again (ZooKeeper's Java \
         client before 3.4.13 or 3.5.5) needs a restart"
            .to_owned()
    });
    let dead_addresses = source
        .headless_service()
        .filter(|_| adoption.method != Method::Swap && adoption.pod_names.is_none())
        .map(|_| {
            "a client that uses the pods' names may wait for its connect timeout at a stopped \
             pod's address, because the old servers listen on the address that DNS gives for \
             their name; to prevent that, first set quorumListenOnAllIPs=true on them"
                .to_owned()
        });
    [
        format!("these names keep working: {}", names.join(", ")),
        effect,
    ]
    .into_iter()
    .chain(old_libraries)
    .chain(dead_addresses)
    .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_tree_pauses_longer_and_needs_a_limit_on_the_source() {
        let mut found = Inspection::chart(3).with_entries("tickTime=2000\ninitLimit=10");
        let ensemble = Ensemble::new("zk".parse().unwrap()).with_adoption(found.record());
        found.forecast.snapshot = std::time::Duration::from_secs(15);
        let said = lines(
            &found,
            &ensemble,
            &[],
            &PolicyEffects::default(),
            Vec::new(),
        )
        .concat();
        assert!(said.contains("writes pause for about 15 s"), "{said}");
        let said = Text::join(warnings(&found, &ensemble), "").shown();
        assert!(said.contains("first give them initLimit=68"), "{said}");
    }

    #[test]
    fn the_pods_of_a_dual_stack_source_keep_one_family() {
        let mut found = Inspection::chart(3);
        let ensemble = Ensemble::new("zk".parse().unwrap()).with_adoption(found.record());
        assert_eq!(warnings(&found, &ensemble), [""; 0]);
        found.objects.services[1].spec.as_mut().unwrap().ip_families =
            Some(vec!["IPv4".to_owned(), "IPv6".to_owned()]);
        assert!(
            Text::join(warnings(&found, &ensemble), "")
                .shown()
                .contains("primary IP family")
        );
    }
}
