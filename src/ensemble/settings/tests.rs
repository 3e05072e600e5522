//! The effects that the settings declare.

use serde_json::json;

use super::*;
use crate::ensemble::settings::definition::Effect::Disrupts;
use crate::ensemble::settings::definition::Effect::WidensAccess;
use crate::ensemble::settings::definition::Secrecy;

/// Returns the default ensemble with these stored fields.
fn ensemble(stored: &Value) -> Ensemble {
    let mut intent = json!(Ensemble::new("zk".parse().unwrap()));
    intent
        .as_object_mut()
        .unwrap()
        .extend(stored.as_object().unwrap().clone());
    serde_json::from_value(intent).unwrap()
}

fn effects(old: &Value, new: &Value) -> Vec<Effect> {
    let (old, new) = (ensemble(old), ensemble(new));
    let effects = differing(&old, &new).map(|it| (it.effect)(&old, &new));
    effects.filter(|it| *it != Effect::Harmless).collect()
}

#[test]
fn a_load_balancer_widens_access_unless_its_ranges_shrink() {
    let admitting =
        |ranges: &[&str]| json!({"service": {"type": "LoadBalancer", "sourceRanges": ranges}});
    let narrow = admitting(&["10.1.0.0/16"]);
    for wide in [admitting(&[]), admitting(&["10.0.0.0/8"])] {
        assert_eq!(effects(&narrow, &wide), [WidensAccess]);
        assert_eq!(effects(&wide, &narrow), [Disrupts]);
    }
    assert_eq!(effects(&json!({}), &admitting(&[])), [WidensAccess]);
}

#[test]
fn a_confidential_setting_names_the_place_where_it_is_stored() {
    let full = ensemble(&json!({
        "jvmFlags": "-Da",
        "config": {"b": ""},
        "service": {"annotations": {"c": ""}},
        "annotations": {"d": ""},
        "podAnnotations": {"e": ""},
        "podTemplate": {"spec": {}},
    }));
    for setting in all() {
        if let Secrecy::Confidential(pointer) = setting.secrecy {
            assert_eq!(json!(full).pointer(pointer), Some(&(setting.value)(&full)));
        }
    }
}
