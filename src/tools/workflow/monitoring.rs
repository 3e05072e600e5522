//! Gathers what an ensemble's alerts depend on, and warns of settings that hide its metrics.

use crate::cluster::Fault;
use crate::cluster::observe::security_state;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::max_buffer_errors;
use crate::ensemble::security::METRICS;
use crate::ensemble::security::METRICS_PORT_TEXT;
use crate::ensemble::service_address_drift::is_loopback;
use crate::ensemble::settings::access;
use crate::manifest::credential_secrets;
use crate::text::text;
use crate::tools::view::monitoring::alerts::AlertTarget;

pub(crate) fn alert_target<'a>(
    namespace: &'a str,
    ensemble: &'a Ensemble,
    certificate_expiry: Option<i64>,
) -> AlertTarget<'a> {
    AlertTarget {
        namespace,
        name: ensemble.name.as_str(),
        certificate_expiry,
        init_timeout: ensemble.init_timeout(),
        max_buffer: max_buffer_errors::request_limit(&ensemble.jvm_flags),
    }
}

/// Returns the earliest expiry of the servers' certificates and their CAs. ZooKeeper has no metric for it.
pub(crate) async fn certificate_expiry(
    context: &Context<'_>,
    name: &EnsembleName,
) -> Result<Option<i64>, Fault> {
    let cluster = context.cluster;
    let secrets =
        security_state::secrets(cluster, &cluster.namespace, TrustDomain::all_secrets(name))
            .await?;
    let contents = secrets.values().map(credential_secrets::certificates);
    Ok(contents
        .filter_map(|it| Some(it.certificate()?.not_after))
        .min())
}

pub(crate) async fn warn_of_obstacles(context: &Context<'_>, ensemble: &Ensemble) {
    let (ui, name, port) = (context.ui, &ensemble.name, METRICS.1);
    if ensemble.has_metrics_disabled() {
        ui.warning(&text!(
            "ensemble {name} has {}, so Prometheus has nothing to scrape",
            access::METRICS.set(false)
        ));
    }
    if ensemble.network_policy && ensemble.network_policy_mode == Some(PolicyMode::Isolated) {
        ui.warning(&format!(
            "the ensemble's NetworkPolicy is isolated, so another policy must admit Prometheus to \
             port {port}"
        ));
    }
    let is_obstacle = |key: &str, value: &str| match key {
        "metricsProvider.className" => !value.contains("Prometheus"),
        "metricsProvider.httpPort" => value != METRICS_PORT_TEXT,
        "metricsProvider.httpHost" => is_loopback(value),
        "metricsProvider.exportJvmInfo" => !value.eq_ignore_ascii_case("true"),
        _ => false,
    };
    for (key, value) in ensemble
        .config
        .iter()
        .filter(|(key, value)| is_obstacle(key, value))
    {
        ui.warning(&format!(
            "with {key}={value}, Prometheus does not get all metrics from port {port}"
        ));
    }
    if !ensemble.exports_metrics() {
        let update = context
            .look_up_advice(name, &access::METRICS.set(true))
            .await;
        ui.hint(&text!("to turn the metrics on: {}", update));
    }
}
