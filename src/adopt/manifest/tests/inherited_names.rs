//! Tests where the source's Services and pod names lead in each phase.

use k8s_openapi::api::core::v1::Service;
use serde_json::Value;
use serde_json::json;

use crate::adopt::manifest::inherited_names::alias_service;
use crate::adopt::manifest::inherited_names::closing_patch;
use crate::adopt::manifest::inherited_names::mixed_service_patch;
use crate::adopt::manifest::inherited_names::moved_pod_names;
use crate::adopt::manifest::inherited_names::service_patch;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::tests::fixture::new_ensemble;
use crate::ensemble::adoption::tests::fixture::record;
use crate::ensemble::intent::labels;
use crate::manifest::dns_records::endpoint_slice;

fn live() -> Service {
    serde_json::from_value(json!({
        "metadata": {"name": "old", "uid": "uid"},
        "spec": {
            "selector": {"chart": "old"},
            "ports": [{"port": 2181, "nodePort": 30181}, {"port": 2888}, {"port": 3888}],
        },
    }))
    .unwrap()
}

fn with_one_seat() -> Adoption {
    Adoption {
        phase: Phase::MovingVotes,
        stopped: [2, 3].into(),
        seats: [3].into(),
        ..record(Method::Seats, 1..=3)
    }
}

fn patched(adoption: &Adoption, service: &str) -> Option<Value> {
    service_patch(
        &new_ensemble(3).name,
        adoption,
        &adoption.source.services[service],
        &live(),
    )
    .map(|it| it["spec"].clone())
}

fn targets(spec: &Value) -> Vec<&str> {
    spec["ports"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["targetPort"].as_str().unwrap())
        .collect()
}

#[test]
fn a_shared_service_moves_only_its_client_port() {
    let mut adoption = with_one_seat();
    assert_eq!(patched(&adoption, "old"), None);
    adoption.clients_moved = true;
    let spec = patched(&adoption, "old").unwrap();
    let mut selector = json!(labels::selector(&new_ensemble(3).name));
    selector["chart"] = Value::Null;
    assert_eq!(spec["selector"], selector);
    assert_eq!(targets(&spec), ["client", "closed", "closed"]);
    assert_eq!(spec["ports"][0]["nodePort"], 30181);
    assert_eq!(spec["publishNotReadyAddresses"], false);
    assert_eq!(patched(&adoption, "old-headless"), None);
}

#[test]
fn the_service_of_one_server_follows_its_seat() {
    let mut adoption = Adoption {
        clients_moved: true,
        ..with_one_seat()
    };
    adoption.source.services.get_mut("old").unwrap().servers = [2].into();
    assert_eq!(patched(&adoption, "old"), None);
    adoption.seats.insert(2);
    let spec = patched(&adoption, "old").unwrap();
    assert_eq!(spec["selector"][labels::SERVER], "2");
    assert_eq!(targets(&spec), ["client", "peer", "election"]);
    assert_eq!(spec["publishNotReadyAddresses"], true);
    adoption.phase = Phase::StoppingSource;
    assert_eq!(
        targets(&patched(&adoption, "old").unwrap()),
        ["client", "closed", "closed"]
    );
}

#[test]
fn pod_names_lead_to_their_seats_and_then_only_to_the_client_port() {
    let (ensemble, mut adoption) = (new_ensemble(3), with_one_seat());
    let names =
        |it: &Adoption| moved_pod_names(&ensemble.name, it, &it.source.services["old-headless"]);
    let name = |index: u8, target: &str| (Some(format!("old-{index}")), target.to_owned());
    assert_eq!(names(&adoption), [name(2, "zk-peer-3")]);
    adoption.phase = Phase::StoppingSource;
    assert_eq!(
        names(&adoption),
        [0, 1, 2].map(|it| name(it, "zk-inherited"))
    );
    assert_eq!(
        patched(&adoption, "old-headless"),
        Some(json!({"selector": {"kubectl-zk/adopted-by": "zk"}}))
    );
    let alias = json!(alias_service(&ensemble));
    assert_eq!(alias["metadata"]["name"], "zk-inherited");
    assert_eq!(alias["metadata"]["labels"].get(labels::MANAGED_BY), None);
    assert_eq!(targets(&alias["spec"]), ["client"]);
}

#[test]
fn a_slice_belongs_to_its_service_in_either_address_family() {
    for (address, family) in [("10.96.0.1", "IPv4"), ("fd00::1", "IPv6")] {
        let slice = json!(endpoint_slice(
            &live(),
            &[(Some("old-0".to_owned()), address.to_owned())]
        ));
        assert_eq!(slice["addressType"], family);
        assert_eq!(
            slice["metadata"]["labels"]["kubernetes.io/service-name"],
            "old"
        );
        assert_eq!(slice["metadata"]["ownerReferences"][0]["uid"], "uid");
        assert_eq!(
            slice["endpoints"],
            json!([{"addresses": [address], "hostname": "old-0", "conditions": {"ready": true}}])
        );
    }
}

#[test]
fn a_shared_service_never_selects_the_old_pods_that_stop_first() {
    for (size, staying) in [(3, 2), (4, 2), (5, 3)] {
        let mut adoption = record(Method::Seats, 1..=size);
        assert!(adoption.old_client_backends().is_empty());
        adoption.phase = Phase::MovingVotes;
        assert_eq!(adoption.old_client_backends(), (1..=staying).collect());
        adoption.clients_moved = true;
        assert!(adoption.old_client_backends().is_empty());
    }
    let adoption = with_one_seat();
    let patch = mixed_service_patch(&adoption, &adoption.source.services["old"], &live());
    assert_eq!(
        patch["spec"]["selector"],
        json!({"chart": null, "kubectl-zk/adopting": adoption.source.name})
    );
    assert_eq!(patch["spec"]["ports"][0]["targetPort"], 2181);
    assert_eq!(patch["spec"]["ports"][1]["targetPort"], "closed");
}

#[test]
fn the_service_of_a_closed_voter_keeps_its_quorum_ports() {
    let adoption = with_one_seat();
    let closed = |id: u8| {
        let mut service = adoption.source.services["old"].clone();
        service.servers = [id].into();
        closing_patch(&new_ensemble(3).name, &adoption, &service, &live())
    };
    assert_eq!(closed(1), None);
    assert_eq!(
        closed(2).unwrap()["spec"],
        json!({"ports": [{"port": 2181, "nodePort": 30181, "targetPort": "closed"}, {"port": 2888}, {"port": 3888}]})
    );
}
