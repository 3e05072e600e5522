//! The scheduling constraints of the pods: anti-affinity, topology spread and tolerations.

use k8s_openapi::api::core::v1::Affinity;
use k8s_openapi::api::core::v1::PodAffinityTerm;
use k8s_openapi::api::core::v1::PodAntiAffinity;
use k8s_openapi::api::core::v1::Toleration;
use k8s_openapi::api::core::v1::TopologySpreadConstraint;
use k8s_openapi::api::core::v1::WeightedPodAffinityTerm;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::placement;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::intent::placement::Placement;

/// Builds the anti-affinity between servers for every topology key. The first key has the highest
/// weight.
pub(crate) fn affinity(ensemble: &Ensemble) -> Option<Affinity> {
    let keys = &ensemble.placement.topology_keys;
    let term = |key: &String| PodAffinityTerm {
        label_selector: Some(labels::matching(labels::selector(&ensemble.name))),
        topology_key: key.clone(),
        ..PodAffinityTerm::default()
    };
    let weighted = |(place, key): (usize, &String)| WeightedPodAffinityTerm {
        weight: if place == 0 { 100 } else { 50 },
        pod_affinity_term: term(key),
    };
    let anti = match ensemble.placement.anti_affinity {
        AntiAffinity::None => return None,
        AntiAffinity::Preferred => PodAntiAffinity {
            preferred_during_scheduling_ignored_during_execution: Some(
                keys.iter().enumerate().map(weighted).collect(),
            ),
            ..PodAntiAffinity::default()
        },
        // Only the first key is required, because not every cluster has three zones.
        AntiAffinity::Required => PodAntiAffinity {
            required_during_scheduling_ignored_during_execution: Some(
                keys.iter().take(1).map(term).collect(),
            ),
            preferred_during_scheduling_ignored_during_execution: Some(
                keys.iter().enumerate().skip(1).map(weighted).collect(),
            ),
        },
    };
    Some(Affinity {
        pod_anti_affinity: Some(anti),
        ..Affinity::default()
    })
}

/// Builds the constraint that spreads the ensemble's pods evenly over a topology key.
pub(crate) fn spread(ensemble: &Ensemble) -> Option<Vec<TopologySpreadConstraint>> {
    let key = ensemble.placement.topology_spread.clone()?;
    Some(vec![TopologySpreadConstraint {
        max_skew: 1,
        topology_key: key,
        when_unsatisfiable: "DoNotSchedule".to_owned(),
        label_selector: Some(labels::matching(labels::selector(&ensemble.name))),
        ..TopologySpreadConstraint::default()
    }])
}

pub(crate) fn tolerations(placement: &Placement) -> Option<Vec<Toleration>> {
    let toleration = |desired: &placement::Toleration| Toleration {
        key: desired.key.clone(),
        operator: Some(
            if desired.value.is_some() {
                "Equal"
            } else {
                "Exists"
            }
            .to_owned(),
        ),
        value: desired.value.clone(),
        effect: desired.effect.clone(),
        toleration_seconds: None,
    };
    Some(placement.tolerations.iter().map(toleration).collect())
        .filter(|list: &Vec<_>| !list.is_empty())
}
