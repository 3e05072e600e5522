//! Tests how the new servers differ from ordinary ones in each phase.

use serde_json::Value;
use serde_json::json;

use crate::adopt::manifest::servers::adoption_objects;
use crate::adopt::manifest::servers::adoption_scripts;
use crate::adopt::manifest::servers::adoption_server;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::Phase;
use crate::ensemble::adoption::tests::fixture::new_ensemble;
use crate::ensemble::adoption::tests::fixture::record;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::manifest;
use crate::manifest::config_maps::START_SCRIPT;

fn pod(adoption: &Adoption, id: u8) -> Value {
    let mut ensemble = new_ensemble(3);
    ensemble.placement.anti_affinity = AntiAffinity::Required;
    json!(
        adoption_server(&ensemble, adoption, id)
            .spec
            .unwrap()
            .template
            .spec
    )
}

fn variable<'a>(pod: &'a Value, name: &str) -> &'a str {
    let mut variables = pod["containers"][0]["env"].as_array().unwrap().iter();
    variables
        .find(|it| it["name"] == name)
        .map_or("", |it| it["value"].as_str().unwrap())
}

fn with_one_seat() -> Adoption {
    Adoption {
        phase: Phase::MovingVotes,
        temporary: [91].into(),
        seats: [2].into(),
        quorum_sasl: true,
        ..record(Method::Seats, 0..=2)
    }
}

#[test]
fn the_final_objects_are_those_of_a_created_ensemble() {
    for adoption in [
        with_one_seat(),
        record(Method::Swap, 0..=4),
        record(Method::Copy, 1..=1),
    ] {
        for (voters, observers) in [(1, 0), (3, 0), (5, 2)] {
            let adoption = Adoption {
                phase: Phase::Finishing,
                ..adoption.clone()
            };
            let mut ensemble = new_ensemble(voters);
            ensemble.observers = observers;
            let (created, adopted) = (
                manifest::build(&ensemble),
                adoption_objects(&ensemble.with_adoption(adoption.clone()), &adoption),
            );
            assert_eq!(adopted.stateful_sets, created.stateful_sets);
            assert_eq!(
                (adopted.budget, adopted.config),
                (created.budget, created.config)
            );
            assert_eq!(adopted.services.len(), created.services.len());
            assert!(
                created
                    .services
                    .iter()
                    .all(|it| adopted.services.contains(it))
            );
        }
    }
}

/// `tests/start/adopt.rs` runs this variant.
#[test]
fn the_start_script_differs_only_in_accepting_id_zero() {
    let scripts = adoption_scripts(&new_ensemble(3)).data.unwrap();
    assert_eq!(
        scripts.keys().collect::<Vec<_>>(),
        ["adopt", "secure", "start"]
    );
    let usual = &crate::manifest::config_maps::embed(&[("start", START_SCRIPT)])["start"];
    assert_ne!(scripts["start"], *usual);
    assert_eq!(
        scripts["start"].replacen("an_id='^(0|", "an_id='^(", 1),
        *usual
    );
    let variant = json!([
        "bash",
        "/kubectl-zk/adoption/start",
        "bash",
        "/kubectl-zk/adoption/adopt"
    ]);
    assert_eq!(
        pod(&record(Method::Swap, 0..=2), 91)["containers"][0]["command"],
        variant
    );
    assert_ne!(
        pod(&record(Method::Swap, 1..=3), 91)["containers"][0]["command"],
        variant
    );
}

#[test]
fn the_variables_follow_the_phase() {
    for (phase, id, expected) in [
        (Phase::MovingVotes, 91, ["0 1 2", "yes", "", "use"]),
        (Phase::MovingVotes, 2, ["0 1 2", "yes", "yes", "use"]),
        (Phase::EnablingReconfig, 2, ["0 1 2", "", "", "use"]),
        (Phase::DroppingQuorumSasl, 2, ["1 2 3", "", "", "accept"]),
    ] {
        let pod = pod(
            &Adoption {
                phase,
                ..with_one_seat()
            },
            id,
        );
        assert_eq!(
            ["ZK_SERVERS", "ZK_STATIC", "ZK_SEAT", "ZK_QUORUM_SASL"].map(|it| variable(&pod, it)),
            expected,
            "{phase:?}"
        );
    }
}

#[test]
fn a_peer_service_leads_to_the_holder_of_the_seat() {
    let objects = adoption_objects(&new_ensemble(3), &with_one_seat());
    let spec = |name: &str| {
        json!(
            objects
                .services
                .iter()
                .find(|it| it.metadata.name.as_deref() == Some(name))
                .unwrap()
                .spec
        )
    };
    assert_eq!(spec("zk-peer-0")["selector"], json!({"pod": "old-0"}));
    assert!(
        spec("zk-peer-0")["ports"]
            .as_array()
            .unwrap()
            .iter()
            .all(|it| it["targetPort"] == it["port"])
    );
    assert_eq!(spec("zk-peer-2")["selector"][labels::SERVER], "2");
}

#[test]
fn no_new_server_can_be_evicted_while_the_votes_are_divided() {
    let objects = adoption_objects(&new_ensemble(3), &with_one_seat());
    assert_eq!(
        json!(objects.budget.spec)["minAvailable"],
        objects.stateful_sets.len()
    );
}

#[test]
fn temporary_servers_do_not_keep_final_ones_off_a_node() {
    for (id, operator) in [(2, "In"), (0, "NotIn"), (91, "NotIn")] {
        let rules = &pod(&with_one_seat(), id)["affinity"]["podAntiAffinity"];
        let selector = &rules["requiredDuringSchedulingIgnoredDuringExecution"][0]["labelSelector"];
        assert_eq!(
            selector["matchExpressions"],
            json!([{"key": labels::SERVER, "operator": operator, "values": ["1", "2", "3"]}])
        );
    }
}

#[test]
fn only_the_temporary_server_mounts_the_old_disks_and_cannot_write_them() {
    let claims = |pod: &Value| -> Vec<Value> {
        pod["volumes"]
            .as_array()
            .unwrap()
            .iter()
            .filter_map(|it| it.get("persistentVolumeClaim").cloned())
            .collect()
    };
    let claim = |name: &str| json!({"claimName": name, "readOnly": true});
    let mut adoption = record(Method::Copy, 1..=1);
    assert!(claims(&pod(&adoption, 1)).is_empty());
    assert_eq!(claims(&pod(&adoption, 91)), [claim("data-old-0")]);
    "logs".clone_into(&mut adoption.source.disk.as_mut().unwrap().logs.claim);
    let copier = pod(&adoption, 91);
    assert_eq!(claims(&copier), [claim("data-old-0"), claim("logs")]);
    assert_eq!(
        variable(&copier, "ZK_SOURCE_SNAPSHOTS"),
        "/kubectl-zk/old-data/data"
    );
    assert_eq!(
        variable(&copier, "ZK_SOURCE_LOGS"),
        "/kubectl-zk/old-logs/data"
    );
    assert_eq!(copier["securityContext"]["runAsUser"], 1001);
    adoption.source.disk.as_mut().unwrap().user = 0;
    assert_ne!(pod(&adoption, 91)["securityContext"]["runAsUser"], 0);
}
