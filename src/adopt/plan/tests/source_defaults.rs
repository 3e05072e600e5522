//! Tests which settings the new ensemble takes from the source, and which it reports as left behind.

use serde_json::json;

use crate::adopt::plan::inspection::Inspection;
use crate::adopt::plan::source_defaults::SourceDefaults;
use crate::adopt::plan::source_defaults::describe_resources;
use crate::adopt::plan::source_logins::SourceLogins;
use crate::adopt::plan::tests::layout::object;
use crate::adopt::plan::tests::layout::service;
use crate::ensemble::adoption::tests::fixture::new_ensemble;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::manifest::pod::ensemble_pod_labels;

fn defaults(found: &Inspection) -> SourceDefaults {
    let record = found.record();
    let logins = SourceLogins::of(&found.leader().config, record.quorum_sasl).unwrap();
    let new_pod = ensemble_pod_labels(&new_ensemble(3));
    SourceDefaults::of("zk".parse().unwrap(), &new_pod, found, &record, &logins)
}

#[track_caller]
fn assert_left(found: &Inspection, what: &str) {
    let notes = defaults(found).not_carried_over;
    assert!(
        notes.iter().any(|it| it.contains(what)),
        "{what}: {notes:?}"
    );
}

#[test]
fn voters_and_observers_are_counted() {
    let ensemble =
        defaults(&Inspection::chart(6).with_entries("server.6=a:2888:3888:observer")).ensemble;
    assert_eq!((ensemble.replicas.get(), ensemble.observers), (5, 1));
}

#[test]
fn only_portable_settings_are_taken() {
    let mut found = Inspection::pulsar()
        .with_entries("maxClientCnxns=0\ninitLimit=10\nadmin.serverPort=9990")
        .with_entries("autopurge.purgeInterval=0\nleaderServes=no\nskipACL=yes\nunknown=1");
    let config = &mut found.servers[0].config;
    config.entries.remove("tickTime");
    config.flags = [
        "-Djute.maxbuffer=10485760",
        "-Dzookeeper.snapCount=5000",
        "-Dother=1",
    ]
    .map(str::to_owned)
    .into();
    let ensemble = defaults(&found).ensemble;
    assert_eq!(
        json!(ensemble.config),
        json!({"maxClientCnxns": "0", "snapCount": "5000", "tickTime": "3000"})
    );
    assert_eq!(ensemble.jvm_flags, "-Djute.maxbuffer=10485760");
    assert_left(
        &found,
        "settings: autopurge.purgeInterval, leaderServes, skipACL, unknown",
    );
}

#[test]
fn the_init_limit_of_the_source_is_only_a_lower_bound() {
    for (source, memory, expected) in [(5, "1Gi", 10), (5, "6Gi", 56), (300, "6Gi", 300)] {
        let entries = format!("tickTime=2000\ninitLimit={source}");
        let mut ensemble = defaults(&Inspection::chart(3).with_entries(&entries)).ensemble;
        (ensemble.memory, ensemble.heap) = (memory.parse().unwrap(), None);
        ensemble.size_init_limit();
        assert_eq!(ensemble.init_limit(), expected, "{source} {memory}");
    }
}

#[test]
fn settings_of_client_sockets_are_taken() {
    let mut found = Inspection::pulsar()
        .with_entries("clientPort=2181\nclientPortAddress=::\nclientPortListenBacklog=512");
    found.servers[0].config.flags = vec!["-Dzookeeper.clientTcpKeepAlive=true".to_owned()];
    let taken = defaults(&found);
    assert_eq!(taken.ensemble.config["clientTcpKeepAlive"], "true");
    assert_eq!(taken.ensemble.config["clientPortListenBacklog"], "512");
    assert!(!taken.not_carried_over.concat().contains("clientPort"));
}

#[test]
fn keys_without_an_effect_are_not_reported_as_lost_settings() {
    let found = Inspection::chart(3)
        .with_entries("requireClientAuthScheme=sasl\njaasLoginRenew=1\njute.maxbuffer=9");
    assert_left(&found, "keys that had no effect");
    assert_left(
        &found,
        "zoo.cfg: jaasLoginRenew, jute.maxbuffer, requireClientAuthScheme",
    );
    assert!(
        !defaults(&found)
            .not_carried_over
            .concat()
            .contains("settings:")
    );
}

#[test]
fn the_inherited_cpu_limit_and_the_new_heap_are_shown() {
    let mut found = Inspection::chart(3);
    found.leader_spec().containers[0].resources =
        object(json!({"limits": {"memory": "384Mi", "cpu": "375m"}, "requests": {"cpu": "200m"}}));
    found.servers[0].config.flags = vec!["-Xmx1024m".to_owned()];
    assert_eq!(
        describe_resources(&defaults(&found).ensemble),
        "384Mi of memory with a heap of 230Mi, a CPU request of 200m and a CPU limit of 375m"
    );
}

#[test]
fn the_heap_is_kept_if_it_fits_into_the_memory() {
    let mut found = Inspection::chart(3);
    for (kind, flag, memory, heap) in [
        ("requests", "-Xmx1200m", 2000, None),
        ("requests", "-Xmx128m", 1000, None),
        ("limits", "-Xmx800m", 1000, Some(800)),
        ("limits", "-Xmx1g", 1000, None),
    ] {
        found.leader_spec().containers[0].resources = object(json!({kind: {"memory": "1000Mi"}}));
        found.servers[0].config.flags = vec![flag.to_owned()];
        let ensemble = defaults(&found).ensemble;
        assert_eq!(
            (
                ensemble.memory.mebibytes(),
                ensemble.heap.map(|it| it.mebibytes())
            ),
            (memory, heap),
            "{flag}"
        );
    }
    assert_left(&found, "the heap of 1024Mi");
}

#[test]
fn one_disk_has_room_for_the_snapshots_and_the_log() {
    let mut found = Inspection::pulsar();
    assert_left(&found, "storage without a claim");
    let spec = json!({"storageClassName": "ssd", "resources": {"requests": {"storage": "8Gi"}}});
    found.objects.claims = ["data-old-0", "data-old-1", "log"]
        .map(|it| object(json!({"metadata": {"name": it}, "spec": spec})))
        .into();
    let pod = found.leader_spec();
    pod.volumes.as_mut().unwrap().push(object(
        json!({"name": "log", "persistentVolumeClaim": {"claimName": "log"}}),
    ));
    pod.containers[0]
        .volume_mounts
        .as_mut()
        .unwrap()
        .push(object(json!({"name": "log", "mountPath": "/log"})));
    for (entries, expected) in [("", 8192), ("dataLogDir=/log", 16384)] {
        found = found.with_entries(entries);
        let Storage::Claim { size, class } = defaults(&found).ensemble.storage else {
            panic!("no claim")
        };
        assert_eq!(
            (size.mebibytes(), class.as_deref()),
            (expected, Some("ssd"))
        );
    }
    assert_left(&found, "the separate disk");
}

#[test]
fn authentication_is_not_weakened() {
    for (entries, required, tls) in [
        ("", None, ClientTls::Off),
        ("quorum.auth.enableSasl=true", None, ClientTls::Off),
        (
            "sessionRequireClientSASLAuth=true",
            Some(AuthScheme::Sasl),
            ClientTls::Off,
        ),
        (
            "enforce.auth.enabled=true\nenforce.auth.schemes=sasl",
            Some(AuthScheme::Sasl),
            ClientTls::Off,
        ),
    ] {
        let mut found = Inspection::chart(3).with_entries(entries);
        found.servers[0].config.jaas = Some("Server { M required user_app=x; };".to_owned());
        let security = defaults(&found).ensemble.security;
        assert_eq!(
            security.sasl_users.keys().collect::<Vec<_>>(),
            ["app", "kubectl-zk"]
        );
        assert_eq!((security.require_auth, security.tls), (required, tls));
    }
}

#[test]
fn the_placement_is_taken() {
    let mut found = Inspection::chart(3);
    *found.leader_spec() = object(json!({
        "containers": [{"name": "zookeeper"}],
        "nodeSelector": {"pool": "data"},
        "tolerations": [{"key": "data"}, {"key": "unreachable", "tolerationSeconds": 300}],
        "affinity": {"podAntiAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "rack"}],
        }},
    }));
    let placement = defaults(&found).ensemble.placement;
    assert_eq!(placement.node_selector["pool"], "data");
    assert!(
        placement
            .tolerations
            .iter()
            .map(|it| it.key.as_deref())
            .eq([Some("data")])
    );
    assert_eq!(placement.anti_affinity, AntiAffinity::Required);
    assert_eq!(placement.topology_keys[0], "rack");
}

#[test]
fn objects_without_a_counterpart_are_listed() {
    let mut found = Inspection::chart(3);
    found
        .leader_spec()
        .containers
        .push(object(json!({"name": "exporter"})));
    found.objects.services = vec![
        service("old", "10.96.0.1", &json!([{"port": 2181}, {"port": 9141}])),
        service("metrics", "10.96.0.2", &json!([{"port": 9141}])),
    ];
    found.objects.policies.push(object(json!({
        "metadata": {"name": "fence"},
        "spec": {"podSelector": {"matchLabels": {"app": "old"}}, "policyTypes": ["Ingress"]},
    })));
    for what in [
        "containers: exporter",
        "old:9141",
        "port: metrics",
        ": fence",
    ] {
        assert_left(&found, what);
    }
}
