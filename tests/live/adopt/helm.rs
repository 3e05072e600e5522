//! Runs real Helm on release `bn` of the chart in `chart/`.

use crate::adopt::source::Source;
use crate::adopt::source::await_serving;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::run;
use crate::harness::testbed;

pub(crate) const CHART: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/live/adopt/chart");

/// Installs the release with values such as `reconfig=true`, and waits until it serves.
#[track_caller]
pub(crate) fn install<'a>(namespace: &'a Namespace, replicas: u8, values: &[&str]) -> Source<'a> {
    let values = format!("--set=replicas={replicas},{}", values.join(","));
    helm(
        namespace,
        &["install", "bn", CHART, values.trim_end_matches(',')],
    )
    .ok();
    let source = Source::stateful_set(
        namespace,
        "bn-zookeeper",
        ["bn-zookeeper", "bn-zookeeper-headless"],
        replicas,
    );
    await_serving(&source.ensemble(), replicas.into());
    source
}

pub(super) fn upgrade(namespace: &Namespace, value: &str) -> Run {
    helm(
        namespace,
        &["upgrade", "bn", CHART, "--reuse-values", "--set", value],
    )
}

pub(super) fn helm(namespace: &Namespace, args: &[&str]) -> Run {
    let (mut helm, home) = (
        testbed::admin(&testbed::helm()),
        tempfile::tempdir().unwrap(),
    );
    helm.args(args)
        .args(["-n", &namespace.name])
        .env("HOME", home.path());
    run(helm, None)
}
