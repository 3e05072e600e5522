//! Tests for the serialisation and validation of intents.

use super::*;

fn intent() -> Ensemble {
    Ensemble::new("zk".parse().unwrap())
}

#[test]
fn the_intent_survives_a_json_round_trip() {
    let text = serde_json::to_string(&intent()).unwrap();
    assert_eq!(serde_json::from_str::<Ensemble>(&text).unwrap(), intent());
    assert!(serde_json::from_str::<Ensemble>(&text.replace("\"zk\"", "\"-\"")).is_err());
    let openshift = Placement {
        run_as_user: None,
        ..Placement::default()
    };
    let text = serde_json::to_string(&openshift).unwrap();
    assert_eq!(
        serde_json::from_str::<Placement>(&text).unwrap(),
        openshift,
        "{text}"
    );
}

#[test]
fn the_extension_is_stored_at_the_top_level_and_unknown_fields_are_refused() {
    let mut intent = intent();
    assert_eq!(serde_json::to_value(&intent).unwrap().get("security"), None);
    intent.security.tls = tls_stage::ClientTls::Both;
    intent.security.quorum_tls = tls_stage::QuorumTls::Required;
    let stored = serde_json::to_value(&intent).unwrap();
    assert_eq!(stored["security"], serde_json::json!({"tls": "both"}));
    assert_eq!(stored["security"], serde_json::json!(intent.security));
    assert_eq!(Ensemble::deserialize(&stored).unwrap(), intent);
    for parent in ["", "/security"] {
        let mut newer = stored.clone();
        newer.pointer_mut(parent).unwrap()["later"] = true.into();
        let error = Ensemble::deserialize(&newer).unwrap_err().to_string();
        assert!(error.starts_with("unknown field `later`"), "{error}");
    }
}

#[test]
fn heap_against_memory() {
    assert_eq!(intent().heap_mebibytes(), 614);
    let desired = |heap: &str, memory: &str| Ensemble {
        heap: Some(heap.parse().unwrap()),
        memory: memory.parse().unwrap(),
        ..intent()
    };
    assert!(desired("900Mi", "1000Mi").validate().is_ok());
    assert_eq!(
        desired("901Mi", "1000Mi").validate().unwrap_err().to_text(),
        "a heap of 901Mi leaves too little of 1000Mi of memory for the JVM itself: at most 900Mi"
    );
    assert!(desired("64Mi", "127Mi").validate().is_err());
    assert!(desired("1", "1Gi").validate().is_err());
}

#[test]
fn fields_that_do_not_go_together() {
    let cpu = Ensemble {
        cpu: Some("2".parse().unwrap()),
        cpu_limit: Some("500m".parse().unwrap()),
        ..intent()
    };
    assert!(matches!(cpu.validate(), Err(InvalidIntent::Cpu { .. })));
    let mut ranges = intent();
    ranges.service.source_ranges = vec!["10.0.0.0/8".to_owned()];
    assert_eq!(ranges.validate(), Err(InvalidIntent::SourceRanges));
    let labels = Ensemble {
        pod_labels: [("server".to_owned(), "1".to_owned())].into(),
        ..intent()
    };
    assert!(matches!(labels.validate(), Err(InvalidIntent::Label(_))));
}

#[test]
fn every_stored_setting_is_exported() {
    let usual = Ensemble::new("zk".parse().unwrap());
    let changed = Ensemble {
        security: SecuritySettings {
            tls_secret: Some("own".to_owned()),
            ..SecuritySettings::default()
        },
        metrics_disabled: true,
        disruption_budget_disabled: true,
        log_level: Some("warn".to_owned()),
        routing: Routing {
            ip_family_policy: Some("SingleStack".to_owned()),
            ..Routing::default()
        },
        ..usual.clone()
    };
    for (key, value) in serde_json::json!(changed).as_object().unwrap() {
        let mut stored = serde_json::json!(usual);
        stored[key] = value.clone();
        let one: Ensemble = serde_json::from_value(stored).unwrap();
        assert_eq!(one.fields() == usual.fields(), one == usual, "{key}");
    }
}
