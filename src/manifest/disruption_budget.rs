//! Builds the PodDisruptionBudget, whose `minAvailable` limits the eviction of servers.

use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::api::policy::v1::PodDisruptionBudgetSpec;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use crate::ensemble::Ensemble;
use crate::ensemble::intent::labels;

/// Builds a budget that keeps all but one of `servers` available. `maxUnavailable: 1` would count
/// only the controllers whose pod exists. If the ensemble does without a budget, the result has no
/// spec, and so selects no pod.
pub(crate) fn budget(ensemble: &Ensemble, servers: usize) -> PodDisruptionBudget {
    let kept = i32::try_from(servers).unwrap_or(i32::MAX) - 1;
    PodDisruptionBudget {
        metadata: labels::applied_metadata(
            ensemble,
            ensemble.name.intent(),
            labels::versioned(ensemble),
        ),
        spec: (!ensemble.disruption_budget_disabled).then(|| PodDisruptionBudgetSpec {
            min_available: Some(IntOrString::Int(kept)),
            selector: Some(labels::matching(labels::selector(&ensemble.name))),
            ..PodDisruptionBudgetSpec::default()
        }),
        status: None,
    }
}
