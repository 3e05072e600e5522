//! The values with which an application's chart uses the inherited Service instead of its own
//! ZooKeeper. Source: each chart's templates, in the versions that `docs/reference/adoption.md` names.

use std::collections::BTreeSet;

use crate::ensemble::adoption::source::Source;
use crate::ensemble::object_fields::label;
use crate::ensemble::security::CLIENT;
use crate::ensemble::shell;
use crate::plan::adopt::advice::surroundings::RELEASE_LABELS;
use crate::plan::adopt::advice::surroundings::Surroundings;
use crate::plan::adopt::advice::surroundings::zookeeper_chart;

const DISABLED: &str = "zookeeper.enabled=false";

/// Each chart's name, its values, and a remark.
const CHARTS: [(&str, &[&str], &str); 7] = [
    (
        "clickhouse",
        &[
            DISABLED,
            "externalZookeeper.servers={HOST}",
            "externalZookeeper.port=PORT",
        ],
        " (for bitnami's chart)",
    ),
    ("druid", &[DISABLED, "zkHosts=HOST:PORT"], ""),
    (
        "kafka",
        &[DISABLED, "externalZookeeper.servers={HOST:PORT}"],
        " (for bitnami's chart)",
    ),
    ("nifi", &[DISABLED, "zookeeper.url=HOST"], ""),
    (
        "pinot",
        &[DISABLED, "zookeeper.urlOverride=HOST:PORT"],
        " (without a path)",
    ),
    (
        "pulsar",
        &["components.zookeeper=false"],
        " (also repeat the present metadataStoreUrl and bookkeeperMetadataServiceUri in broker.configData, and metadataServiceUri in the configData of bookkeeper, autorecovery and toolset, or they get no address)",
    ),
    (
        "solr",
        &[DISABLED],
        " (for bitnami's chart, which keeps the old pod names)",
    ),
];

/// Says which values the parent chart needs, if it is recognised beyond doubt. Those of another
/// chart would delete that chart's ZooKeeper.
pub(super) fn values(around: &Surroundings) -> Option<String> {
    let mut candidates = candidates(around);
    let parent = candidates.pop_first().filter(|_| candidates.is_empty())?;
    let path: Vec<&str> = parent
        .trim_end_matches("/charts/zookeeper")
        .split("/charts/")
        .collect();
    let (chart, values, remark) = CHARTS.iter().find(|(name, ..)| path.last() == Some(name))?;
    let (host, port) = client_address(&around.source);
    let flag = |value: &&str| {
        let value = value
            .replace("HOST", host)
            .replace("PORT", &port.to_string());
        let nested = [&path[1..], &[value.as_str()]].concat().join(".");
        format!("--set {}", shell::quote(&nested))
    };
    let flags: Vec<String> = values.iter().map(flag).collect();
    Some(format!(
        "after the adoption, every upgrade of chart {chart} needs these values{remark}: {}",
        flags.join(" ")
    ))
}

/// Returns the paths of the charts that may include the source.
fn candidates(around: &Surroundings) -> BTreeSet<&str> {
    if let Some(release) = &around.release {
        // The adoption may have removed all of ZooKeeper's objects from the manifest.
        if release
            .objects
            .iter()
            .all(|(path, _)| zookeeper_chart(path).is_none())
        {
            return [release.chart.as_str()].into();
        }
        return around.source_charts();
    }
    let old = around.old_labels();
    let releases: Vec<&str> = RELEASE_LABELS
        .iter()
        .filter_map(|key| Some(old.get(*key)?.as_str()))
        .collect();
    let siblings = around
        .objects
        .pods
        .iter()
        .map(|it| &it.metadata)
        .filter(|pod| {
            let release = RELEASE_LABELS.iter().find_map(|key| label(pod, key));
            release.is_some_and(|it| releases.contains(&it))
                && !pod
                    .name
                    .as_ref()
                    .is_some_and(|it| around.is_named_after(it))
        });
    let charts = siblings.filter_map(|pod| {
        let chart = ["helm.sh/chart", "chart", "app"]
            .iter()
            .find_map(|key| label(pod, key))?;
        Some(
            chart
                .split(|it: char| it.is_ascii_digit())
                .next()?
                .trim_end_matches('-'),
        )
    });
    charts
        .filter(|it| it.contains("zookeeper") || CHARTS.iter().any(|(name, ..)| name == it))
        .collect()
}

/// Returns an inherited Service that leads to all servers, with a cluster IP if possible, and its port.
pub(super) fn client_address(source: &Source) -> (&str, i32) {
    let ordinary = source
        .services
        .iter()
        .filter(|(_, it)| !it.is_headless && it.servers == source.ids())
        .find_map(|(name, it)| {
            let (port, _) = it.targets.iter().find(|(_, target)| **target == CLIENT.1)?;
            Some((name.as_str(), *port))
        });
    let other = source.headless_service().or(source.services.keys().next());
    ordinary.unwrap_or((other.unwrap_or(&source.name), CLIENT.1))
}
