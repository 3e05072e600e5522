//! `update` tries its pods against the real API server's admission.

use serde_json::json;

use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::await_until;

/// Needs three servers with less than 500Mi each, and restarts none.
#[track_caller]
pub(crate) fn a_limit_range_and_a_quota_stop_no_server(zk: &Ensemble<'_>) {
    let (namespace, before) = (zk.namespace, zk.uids());
    namespace.apply(
        &json!({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "small"},
        "spec": {"limits": [{"type": "Container", "max": {"memory": "600Mi"}}]}}),
    );
    let why = "maximum memory usage per Container is 600Mi, but limit is 700Mi";
    await_until("the dry run is refused", || {
        zk.roll("update --memory 700Mi --dry-run=server")
            .stderr
            .contains(why)
    });
    zk.roll("update --memory 700Mi")
        .exits_with(1)
        .stderr_contains(why);
    namespace.quota("limits.memory", "1500Mi");
    let fits = zk
        .roll("update --memory 500Mi --dry-run=server")
        .exits_with(0);
    assert!(!fits.stderr.contains("unknown"), "{}", fits.stderr);
    zk.roll("update --memory 501Mi")
        .exits_with(1)
        .stderr_contains("ResourceQuota tight has room for 2 of 3");
    namespace
        .kubectl(&["delete", "limitrange/small", "quota/tight"])
        .ok();
    assert_eq!(zk.uids(), before);
    assert_eq!(namespace.zk(&["diff", "zk"]).ok(), "");
}
