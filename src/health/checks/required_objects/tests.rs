//! Tests the findings for missing and misconfigured objects.

mod suppressed;

use super::*;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::Ingress;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::fixture;
use crate::health::assess;
use crate::health::checks::drift::image::IMAGE_DIFFERS;
use crate::health::checks::tests::finding_lines;
use crate::health::verdict::Verdict;

fn id(number: u8) -> ServerId {
    ServerId::try_from(number).unwrap()
}

/// Returns a sealed ensemble of three servers with all its objects.
fn complete_ensemble() -> Observed {
    let mut seen = fixture::ensemble(3, 3);
    seen.sealed = Fact::Known(true);
    seen.config_maps = Fact::Known(["zk-config-1".to_owned()].into());
    let image = seen.ensemble().map(|ensemble| ensemble.image.clone());
    for member in seen.members.values_mut() {
        member.workload = Some(Workload {
            name: format!("zk-server-{}", member.id),
            replicas: 1,
            image: image.clone(),
            config_maps: vec!["zk-config-1".to_owned()],
            ..Workload::default()
        });
    }
    seen
}

fn all_routes(seen: &mut Observed) -> &mut BTreeMap<String, Route> {
    match &mut seen.routes {
        Fact::Known(routes) => routes,
        Fact::Unknown => panic!("they are known"),
    }
}

fn workload(seen: &mut Observed, number: u8) -> &mut Workload {
    let member = seen.members.get_mut(&id(number)).unwrap();
    member.workload.as_mut().unwrap()
}

#[track_caller]
fn check(rule: &Rule, change: impl Fn(&mut Observed), expected: &[&str]) {
    let mut seen = complete_ensemble();
    assert_eq!(finding_lines(rule, &seen), [""; 0], "nothing is wrong");
    change(&mut seen);
    assert_eq!(finding_lines(rule, &seen), expected);
    let verdict = assess(&seen).summary.verdict;
    assert_ne!(verdict, Verdict::Healthy, "healthy beside {expected:?}");
}

#[test]
fn nothing_is_missing() {
    let healthy = assess(&complete_ensemble());
    assert_eq!(healthy.summary.verdict, Verdict::Healthy);
    assert!(healthy.findings.is_empty(), "{:?}", healthy.findings);
}

#[test]
fn the_client_service() {
    check(
        &CLIENT_SERVICE,
        |seen| drop(all_routes(seen).remove("zk-client")),
        &[
            "client-service: Service zk-client, which clients connect to, is missing or does not have the ensemble's labels [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    let route = |seen: &mut Observed, change: &dyn Fn(&mut Route)| {
        change(all_routes(seen).get_mut("zk-client").unwrap());
    };
    check(
        &CLIENT_SERVICE,
        |seen| {
            route(seen, &|route| {
                route.servers.clear();
                route.selector = "name=nobody".to_owned();
            });
        },
        &[
            "client-service: Service zk-client, which clients connect to, selects no server: its selector is name=nobody [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    check(
        &CLIENT_SERVICE,
        |seen| {
            route(seen, &|route| {
                route.servers.remove(&id(3));
            });
        },
        &[
            "client-service: Service zk-client, which clients connect to, does not select server 3: its selector is name=zookeeper-pod [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    check(
        &CLIENT_SERVICE,
        |seen| route(seen, &|route| route.ports = [80].into()),
        &[
            "client-service: Service zk-client has no port 2181 that leads to the servers' port 2181: clients cannot connect [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
}

/// Clients can still connect if the Service selects some of the servers.
#[test]
fn a_client_service_that_leads_to_some() {
    let rated = |servers: &[u8]| {
        let mut seen = complete_ensemble();
        let route = all_routes(&mut seen).get_mut("zk-client").unwrap();
        route.servers = servers.iter().copied().map(id).collect();
        CLIENT_SERVICE.findings(&seen)[0].severity
    };
    assert_eq!(rated(&[1, 2]), Severity::Warning);
    assert_eq!(rated(&[]), Severity::Critical);
}

#[test]
fn the_servers_own_services() {
    check(
        &SERVER_SERVICE,
        |seen| drop(all_routes(seen).remove("zk-election-2")),
        &[
            "server-service: Service zk-election-2 is missing or does not have the ensemble's labels: the servers do without it [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    check(
        &SERVER_SERVICE,
        |seen| {
            all_routes(seen).remove("zk-election-2");
            let first = seen.members.get_mut(&id(1)).unwrap();
            first.workload.as_mut().unwrap().service_links = true;
        },
        &[
            "server-service: Service zk-election-2 is missing or does not have the ensemble's labels: a server that starts now does not find server 2 [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    check(
        &SERVER_SERVICE,
        |seen| {
            let route = all_routes(seen).get_mut("zk-peer-2").unwrap();
            route.servers = [id(1), id(2)].into();
        },
        &[
            "server-service: Service zk-peer-2 must select server 2 and no other, and its selector is name=zookeeper-pod: the other servers cannot connect to server 2 [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    check(
        &SERVER_SERVICE,
        |seen| {
            let route = all_routes(seen).get_mut("zk-peer-3").unwrap();
            route.ports = [2888, 2181].into();
        },
        &[
            "server-service: Service zk-peer-3 must have the ports 2888 and 3888, which lead to the same of the server: the other servers cannot connect to server 3 [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
}

#[test]
fn missing_config_maps_and_stateful_sets_are_reported() {
    check(
        &NO_CONFIG,
        |seen| seen.config_maps = Fact::Known(BTreeSet::new()),
        &[
            "no-config: ConfigMap zk-config-1 (the configuration of servers 1, 2 and 3) is missing or does not have the ensemble's labels: no pod can start with it [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    check(
        &NO_CONFIG,
        |seen| workload(seen, 2).config_maps = vec!["zk-config-2".to_owned()],
        &[
            "no-config: ConfigMap zk-config-2 (the configuration of server 2) is missing or does not have the ensemble's labels: no pod can start with it [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    check(
        &NO_STATEFUL_SET,
        |seen| seen.members.get_mut(&id(1)).unwrap().workload = None,
        &[
            "no-statefulset: StatefulSet zk-server-1 is missing or does not have the ensemble's labels: it is not certain that anything creates server 1's pod again [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    let mut hidden = complete_ensemble();
    hidden.members.get_mut(&id(1)).unwrap().workload = None;
    hidden.missing_rights = vec![Permission::new("list", "statefulsets.apps")];
    assert!(finding_lines(&NO_STATEFUL_SET, &hidden).is_empty());
    check(
        &NO_STATEFUL_SET,
        |seen| seen.members.clear(),
        &[
            "no-statefulset: its StatefulSets and pods are missing: no server runs [kubectl zk create zk -n default]",
        ],
    );
}

const EDIT: &str = "bad-intent: ConfigMap zk (the intent) cannot be read, and nothing can be changed until it can: EOF [kubectl edit configmap zk -n default]";

#[test]
fn the_intent() {
    let garbled = |seen: &mut Observed| seen.intent = Intent::Unreadable("EOF".to_owned());
    check(
        &BAD_INTENT,
        garbled,
        &[
            "bad-intent: ConfigMap zk (the intent) cannot be read, and nothing can be changed until it can: EOF [kubectl delete configmap zk -n default && kubectl zk create zk -n default]",
        ],
    );
    // The intent also records which servers are leaving.
    check(
        &BAD_INTENT,
        |seen| {
            garbled(seen);
            seen.leaving = [id(3)].into();
        },
        &[EDIT],
    );
    // The settings are not recorded anywhere else.
    check(
        &BAD_INTENT,
        |seen| {
            garbled(seen);
            seen.remembered = false;
        },
        &[EDIT],
    );
    let mut hidden = complete_ensemble();
    garbled(&mut hidden);
    hidden.config_maps = Fact::Unknown;
    assert!(
        finding_lines(&BAD_INTENT, &hidden).is_empty(),
        "it may not be seen"
    );
}

/// A restart would run the externally set image.
#[test]
fn an_externally_changed_image_is_reported() {
    let other = |seen: &mut Observed| {
        let workload = workload(seen, 2);
        workload.image = Some("zookeeper:9.9.9".to_owned());
        workload.revision = Some("b".to_owned());
        let pod = seen.members.get_mut(&id(2)).unwrap().pod.as_mut();
        pod.unwrap().revision = Some("a".to_owned());
    };
    check(
        &IMAGE_DIFFERS,
        other,
        &[
            "image-differs: the image of server 2 is zookeeper:9.9.9 in Kubernetes, and the ensemble's is docker.io/library/zookeeper:3.9.7: do not restart before that is changed back; to adopt it instead: kubectl zk update zk --image zookeeper:9.9.9 --force-conflicts -n default [kubectl zk update zk --force-conflicts -n default]",
        ],
    );
    // No restart is suggested even if the server hangs.
    let mut seen = complete_ensemble();
    other(&mut seen);
    let leader = seen.members.get_mut(&id(1)).unwrap();
    let monitor = fixture::response_mut(leader).monitor.as_mut();
    monitor.unwrap().synced_followers = Some(1);
    let silent = Probe::Unreachable("no answer within 3s".to_owned());
    seen.members.get_mut(&id(2)).unwrap().probe = silent;
    let hints = assess(&seen).findings.into_iter().filter_map(|it| it.fix);
    assert_eq!(
        hints.filter(|fix| fix.shown().contains("restart")).count(),
        0
    );
    seen.updating = true;
    assert!(
        finding_lines(&IMAGE_DIFFERS, &seen).is_empty(),
        "an update is on"
    );
}

#[test]
fn a_missing_policy_is_a_warning_if_it_restricted_the_clients() {
    let mut seen = complete_ensemble();
    seen.inspection.ingress = Fact::Known(Ingress::default());
    fixture::intent_mut(&mut seen).network_policy = true;
    assert!(finding_lines(&NO_POLICY, &seen).is_empty());
    fixture::intent_mut(&mut seen).allow_from = vec![ClientSource::Cidr("10.0.0.0/8".to_owned())];
    assert!(
        finding_lines(&NO_POLICY, &seen)[0].starts_with("no-policy: NetworkPolicy zk is missing")
    );
}
