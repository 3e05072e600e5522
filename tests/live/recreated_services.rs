//! Data survives the deletion of all Services and of all pods at once.

use crate::harness::ensemble::APART;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Written;
use crate::harness::ensemble::create;

/// Needs an ensemble that was created with [`APART`].
#[track_caller]
pub(crate) fn all_services_deleted_and_made_again(zk: &Ensemble<'_>, written: &Written) {
    let (namespace, before) = (zk.namespace, zk.addresses());
    let services = ["peer", "election"]
        .iter()
        .flat_map(|kind| (1..=3).map(move |id| format!("service/zk-{kind}-{id}")));
    let services: Vec<String> = services.collect();
    // With this ConfigMap, the Services would get their old addresses back.
    let delete: Vec<&str> = ["delete", "configmap/zk-addresses"]
        .into_iter()
        .chain(services.iter().map(String::as_str))
        .collect();
    namespace.kubectl(&delete).ok();
    namespace
        .zk(&create("zk", &[APART, "--no-wait"]))
        .exits_with(0)
        .stderr_contains("7 objects created");
    assert!(before.is_disjoint(&zk.addresses()), "the addresses are new");
    zk.delete_pods();
    let status = zk.await_no_findings();
    assert_eq!(status["findings"], serde_json::json!([]));
    zk.verify(written);
}
