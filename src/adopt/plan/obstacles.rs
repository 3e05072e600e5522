//! Finds and words every reason why `adopt` cannot take over a source while that serves. The
//! reasons concern its settings (such as TLS), pods, member list, Services and disruption budgets.

use std::collections::BTreeSet;

use crate::adopt::plan::inspection::InspectedServer;
use crate::adopt::plan::inspection::Inspection;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::adoption::ADOPTING;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::FIRST_TEMPORARY_ID;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::describe_ids;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::membership::WILDCARD_HOST;
use crate::ensemble::object_fields;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::ELECTION_PORT;
use crate::ensemble::security::PEER_PORT;
use crate::ensemble::selectors;
use crate::ensemble::service_address_drift::is_loopback;
use crate::ensemble::service_address_drift::is_same_host;

/// Returns the reasons, each as a clause.
pub(crate) fn obstacles(found: &Inspection, adoption: &Adoption) -> Vec<String> {
    let mut reasons: Vec<String> = Vec::new();
    let of_servers = found.servers.iter().flat_map(|it| {
        [
            of_settings(it),
            of_pod(found, adoption, it),
            of_member_list(found, adoption, it),
        ]
    });
    for reason in of_servers
        .chain([
            of_method(found, adoption),
            of_services(found, adoption),
            of_budgets(found, adoption),
        ])
        .flatten()
    {
        if !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }
    reasons
}

fn those_that_hold<const N: usize>(cases: [(bool, &str); N]) -> Vec<String> {
    cases
        .into_iter()
        .filter(|(holds, _)| *holds)
        .map(|(_, reason)| reason.to_owned())
        .collect()
}

fn of_settings(server: &InspectedServer) -> Vec<String> {
    let config = &server.config;
    let is_custom = |(key, class): (&&str, &&str)| {
        key.starts_with("authProvider.") && !class.starts_with("org.apache.zookeeper.server.auth.")
    };
    let port = server.facts.client_port.unwrap_or(CLIENT_PORT);
    those_that_hold([
        (
            server.labels().contains_key("strimzi.io/cluster"),
            "Strimzi configures its Kafka brokers and resets its member list",
        ),
        (
            config.has_true_entry("sslQuorum") && !server.is_standalone,
            "its servers use TLS among themselves, and would refuse the new ones",
        ),
        (
            config.get("secureClientPort").is_some() || config.is_true("client.portUnification"),
            "it serves clients over TLS, and the new servers cannot present its certificates",
        ),
        (
            port != CLIENT_PORT,
            &format!("its client port is {port}, and that of the new servers is {CLIENT_PORT}"),
        ),
        (
            config.settings().iter().any(is_custom),
            "it has an authentication provider that is not part of ZooKeeper",
        ),
        (
            config
                .get("DigestAuthenticationProvider.digestAlg")
                .is_some_and(|it| !["SHA1", "SHA-1"].contains(&it)),
            "its ACLs use another digest algorithm than SHA1",
        ),
        (
            config.get("oraclePath").is_some(),
            "an oracle takes part in its elections",
        ),
    ])
}

fn of_pod(found: &Inspection, adoption: &Adoption, server: &InspectedServer) -> Vec<String> {
    let (source, pod) = (&adoption.source, &server.facts.name);
    let Some(recorded) = server.id().and_then(|id| source.servers.get(&id)) else {
        return vec![format!(
            "the file myid in pod {pod} has no id from 0 to 255"
        )];
    };
    let siblings = source
        .servers
        .values()
        .filter(|it| it.workload == recorded.workload)
        .count();
    let replicas = server
        .workload
        .as_ref()
        .and_then(|(_, it)| it["spec"]["replicas"].as_u64());
    let is_unknown_kind = server.workload.is_none() && server.facts.owner.is_some();
    those_that_hold([
        (
            is_unknown_kind,
            &format!(
                "its pods belong to {}, which the plugin cannot stop",
                server.facts.owner.as_deref().unwrap_or_default()
            ),
        ),
        (
            replicas.is_some_and(|it| it != siblings as u64),
            "a workload has replicas that are not among its servers",
        ),
        (
            server
                .pod
                .spec
                .as_ref()
                .is_some_and(|it| it.host_network == Some(true)),
            "its pods use the addresses of their nodes",
        ),
        (source.labels.is_empty(), "its pods have no label in common"),
        (
            selected_pods(found, &recorded.selector).any(|it| it != pod),
            &format!("no labels tell pod {pod} from other pods"),
        ),
    ])
}

fn of_member_list(
    found: &Inspection,
    adoption: &Adoption,
    server: &InspectedServer,
) -> Vec<String> {
    if server.is_standalone {
        return those_that_hold([(
            1 < found.servers.len(),
            "it has standalone servers, each with data of its own",
        )]);
    }
    let members = match server.config.members() {
        Ok(members) => members,
        Err(why) => return vec![format!("its member list cannot be read: {why}")],
    };
    let ids: BTreeSet<u8> = members.servers.keys().map(|it| it.get()).collect();
    let is_own = |id: &ServerId| server.id() == Some(id.get());
    let immovable = members
        .servers
        .iter()
        .find(|(id, line)| !is_own(id) && !can_move(found, adoption, id.get(), &line.host));
    let (is_swap, is_seats) = (
        adoption.method == Method::Swap,
        adoption.method == Method::Seats,
    );
    let has_version = server
        .config
        .entries
        .get("dynamicConfigFile")
        .and_then(|it| u64::from_str_radix(it.rsplit('.').next()?, 16).ok())
        .is_some_and(|it| 0 < it);
    those_that_hold([
        (
            server
                .config
                .entries
                .keys()
                .any(|it| it.starts_with("group.") || it.starts_with("weight.")),
            "it has a weighted quorum",
        ),
        (
            ids != adoption.source.ids() || ids.len() != found.servers.len(),
            &format!(
                "its member list has {}, but its pods in this namespace are {}",
                describe_ids(&ids),
                describe_ids(&adoption.source.ids())
            ),
        ),
        (
            ids.last() >= Some(&FIRST_TEMPORARY_ID),
            &format!(
                "it has server ids of {FIRST_TEMPORARY_ID} or more, which the temporary servers need"
            ),
        ),
        (
            members.servers.values().any(|it| {
                (it.peer_port, it.election_port) != (PEER_PORT, ELECTION_PORT)
                    || it.host.contains('|')
            }),
            &format!(
                "its servers do not each use one address with the ports {PEER_PORT} and {ELECTION_PORT}"
            ),
        ),
        (
            server.config.has_true_entry("reconfigEnabled") != is_swap,
            "only some of its servers have reconfigEnabled=true",
        ),
        (
            is_swap
                && members
                    .servers
                    .values()
                    .any(|it| it.host == WILDCARD_HOST || is_loopback(&it.host)),
            "its dynamic member list has an address at which no other server can reach a member",
        ),
        (
            is_seats && has_version,
            "it has a dynamic member list, but not reconfigEnabled=true",
        ),
        (
            is_seats && immovable.is_some(),
            &format!(
                "its static member list names {}, which is not an address that a Service gives to that server",
                immovable.map_or("", |(_, it)| &it.host)
            ),
        ),
    ])
}

/// Whether a host in a static member list can be made to lead to a new server.
fn can_move(found: &Inspection, adoption: &Adoption, id: u8, host: &str) -> bool {
    let source = &adoption.source;
    let hostname = source
        .servers
        .get(&id)
        .and_then(|it| it.hostname.as_deref());
    let is_name = |name: &str| format!("{host}.").starts_with(&format!("{name}."));
    source
        .services
        .iter()
        .filter(|(_, it)| it.servers.contains(&id))
        .any(|(name, service)| {
            let address = found
                .objects
                .services
                .iter()
                .find(|it| it.metadata.name.as_ref() == Some(name))
                .and_then(object_fields::cluster_ip);
            service.is_headless && hostname.is_some_and(|it| is_name(&format!("{it}.{name}")))
                || service.only_server().is_some()
                    && (is_name(name) || address.is_some_and(|it| is_same_host(&it, host)))
        })
}

fn of_method(found: &Inspection, adoption: &Adoption) -> Vec<String> {
    let source = &adoption.source;
    let is_outdated = |server: &InspectedServer| {
        let revision = server
            .workload
            .as_ref()
            .and_then(|(_, it)| it["status"]["updateRevision"].as_str());
        revision.is_some() && revision != server.facts.revision.as_deref()
    };
    let (is_seats, is_copy) = (
        adoption.method == Method::Seats,
        adoption.method == Method::Copy,
    );
    those_that_hold([
        (
            found.servers.iter().any(is_outdated),
            "its StatefulSet has not finished its rollout",
        ),
        (
            usize::from(Size::MOST.get()) < source.voters().len(),
            "it has more than nine voters",
        ),
        (
            is_seats && source.voters().len() < 3,
            "without reconfigEnabled=true it needs three voters, to keep its quorum while one is replaced",
        ),
        (
            is_seats && source.voters() != source.ids(),
            "its static member list has observers",
        ),
        (
            is_copy && source.disk.is_none(),
            "its only server does not keep its data on a PersistentVolumeClaim",
        ),
        (
            is_copy && source.workloads().is_empty(),
            "its only server is a bare pod, which could not be started again",
        ),
    ])
}

fn of_services(found: &Inspection, adoption: &Adoption) -> Vec<String> {
    let shared = found.objects.services.iter().filter_map(|service| {
        let name = service
            .metadata
            .name
            .as_ref()
            .filter(|it| adoption.source.services.contains_key(*it))?;
        let other = selected_pods(found, service.spec.as_ref()?.selector.as_ref()?)
            .find(|pod| is_unrelated(found, pod))?;
        Some(format!("Service {name} also selects pod {other}"))
    });
    let unreachable = adoption
        .source
        .services
        .is_empty()
        .then(|| "no Service selects its pods, so its clients cannot be moved".to_owned());
    shared.chain(unreachable).collect()
}

/// A budget that also selects the new servers is deleted, so it must protect nothing else.
fn of_budgets(found: &Inspection, adoption: &Adoption) -> Vec<String> {
    let overlapping = adoption.source.overlapping_budgets.iter();
    let shared = overlapping.filter(|it| is_general_budget(found, it));
    let shared = shared.map(|name| {
        format!(
            "PodDisruptionBudget {name} is not only for its pods and would select the new ones, \
             and a pod with two budgets cannot be evicted (to rely on that budget alone, add \
             --disruption-budget=false)"
        )
    });
    shared.collect()
}

/// Keeps the budget on which an ensemble without its own relies: a general one, else the source's.
pub(crate) fn spare_budget(found: &Inspection, adoption: &mut Adoption) {
    let deleted = &mut adoption.source.overlapping_budgets;
    let has_general = deleted.iter().any(|it| is_general_budget(found, it));
    deleted.retain(|it| has_general && !is_general_budget(found, it));
}

fn is_general_budget(found: &Inspection, name: &String) -> bool {
    let mut budgets = found.objects.budgets.iter();
    let budget = budgets.find(|it| it.metadata.name.as_ref() == Some(name));
    let selector = budget.and_then(|it| it.spec.as_ref()?.selector.as_ref());
    let selected =
        found.objects.pods.iter().filter(|it| {
            selectors::selects(selector, &it.metadata.labels.clone().unwrap_or_default())
        });
    let mut names = selected.filter_map(|it| it.metadata.name.as_ref());
    selectors::selects(selector, &Labels::new()) || names.any(|it| is_unrelated(found, it))
}

/// Whether a pod is neither an old server nor a new one that has joined.
fn is_unrelated(found: &Inspection, pod: &String) -> bool {
    let mut joined = found
        .objects
        .pods
        .iter()
        .filter(|it| object_fields::label(&it.metadata, ADOPTING) == Some(&found.name));
    found.servers.iter().all(|it| it.facts.name != *pod)
        && joined.all(|it| it.metadata.name.as_ref() != Some(pod))
}

fn selected_pods<'a>(
    found: &'a Inspection,
    selector: &'a Labels,
) -> impl Iterator<Item = &'a String> {
    let selected = found.objects.pods.iter().filter(|it| {
        it.metadata
            .labels
            .as_ref()
            .is_some_and(|labels| selectors::service_selects(selector, labels))
    });
    selected
        .filter(|it| {
            let phase = it.status.as_ref().and_then(|it| it.phase.as_deref());
            !matches!(phase, Some("Succeeded" | "Failed"))
        })
        .filter_map(|it| it.metadata.name.as_ref())
}
