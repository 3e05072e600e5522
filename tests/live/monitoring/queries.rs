//! Runs the queries of the printed rules and dashboard against a real scrape.

use std::collections::BTreeSet;

use regex::Regex;

use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::PATIENCE;
use crate::harness::subprocess::poll_until;
use crate::monitoring::prometheus::Prometheus;
use crate::monitoring::prometheus::printed;

/// The prefixes of the metrics of the kubelet and of kube-state-metrics, which `docs/monitoring.md` names as sources.
const OTHER_SOURCES: [&str; 2] = ["kubelet_volume_stats_", "kube_cronjob_"];

/// Returns the queries of the panels and then of the variables, with variables replaced as in Grafana.
fn dashboard_queries(zk: &Ensemble<'_>) -> Vec<String> {
    let dashboard = printed(zk, "grafana");
    let panels = dashboard["panels"].as_array().unwrap().iter();
    let targets = panels.filter_map(|it| it["targets"].as_array()).flatten();
    let variables = dashboard["templating"]["list"].as_array().unwrap().iter();
    let variables = variables.filter_map(|it| {
        let arguments = it["query"].as_str()?.strip_prefix("label_values(")?;
        Some(arguments.rsplit_once(',')?.0)
    });
    let queries = targets
        .map(|it| it["expr"].as_str().unwrap())
        .chain(variables);
    queries
        .map(|it| {
            it.replace("${namespace}", &zk.namespace.name)
                .replace("${ensemble}", zk.name)
                .replace("$__rate_interval", "2m")
        })
        .collect()
}

/// Returns each selector of the rules, and each expression that is compared with a threshold.
fn rule_queries(zk: &Ensemble<'_>) -> BTreeSet<String> {
    let selector = Regex::new(r"\w*\{[^}]*\}").unwrap();
    let compared = Regex::new(r"^([^<>]*) >=? [\d /]+$").unwrap();
    let file = printed(zk, "prometheus-rules");
    let mut queries = BTreeSet::new();
    for rule in file["groups"][0]["rules"].as_array().unwrap() {
        let condition = rule["expr"].as_str().unwrap();
        queries.extend(
            selector
                .find_iter(condition)
                .map(|it| it.as_str().to_owned()),
        );
        queries.extend(compared.captures(condition).map(|it| it[1].to_owned()));
    }
    queries
}

/// Reads and writes until every query has returned a number. Those of other sources only have to be valid.
#[track_caller]
pub(super) fn await_data_for_every_query(prometheus: &Prometheus, zk: &Ensemble<'_>) {
    let (of_others, mut empty): (Vec<String>, Vec<String>) = dashboard_queries(zk)
        .into_iter()
        .chain(rule_queries(zk))
        // These series exist only with a quota, which `capacity` sets.
        .filter(|query| !query.contains("quota_"))
        .partition(|query| OTHER_SOURCES.iter().any(|it| query.contains(it)));
    let count = empty.len();
    assert!(count >= 45, "{empty:#?}");
    prometheus.values(&of_others);
    zk.namespace
        .zk(&["znode", "create", zk.name, "/app", "a"])
        .ok();
    prometheus.await_values("group(quorum_size)", &["1"]);
    poll_until(PATIENCE, || {
        zk.namespace.zk(&["znode", "set", zk.name, "/app", "b"]);
        zk.namespace.zk(&["znode", "get", zk.name, "/app"]);
        let mut values = prometheus.values(&empty).into_iter();
        let is_number = |it: &String| it.parse().is_ok_and(f64::is_finite);
        empty.retain(|_| !values.next().unwrap().iter().any(is_number));
        empty.is_empty()
    });
    assert!(empty.is_empty(), "these have no data: {empty:#?}");
    println!(
        "{count} queries have data, and {} need another source",
        of_others.len()
    );
    prometheus.await_values("write_per_namespace or read_per_namespace_count", &[]);
    prometheus.await_values(r#"up{server=""} or up{pod_uid=""}"#, &[]);
}

/// Waits for the values of the quorum, the leader, the voters in sync and the voters that may fail. An empty text is no value.
#[track_caller]
pub(super) fn await_first_row(prometheus: &Prometheus, zk: &Ensemble<'_>, expected: [&str; 4]) {
    let queries = dashboard_queries(zk);
    let mut shown: Vec<String> = Vec::new();
    poll_until(PATIENCE, || {
        shown = prometheus
            .values(&queries[..4])
            .iter()
            .map(|it| it.join(" "))
            .collect();
        shown == expected
    });
    assert_eq!(shown, expected);
}
