//! Data outlives the Services and all pods at once.

use crate::ensemble::APART;
use crate::ensemble::Ensemble;
use crate::ensemble::Written;
use crate::ensemble::create;

/// Of an ensemble that was created with [`APART`].
#[track_caller]
pub(crate) fn all_services_deleted_and_made_again(zk: &Ensemble<'_>, written: &Written) {
    let (namespace, before) = (zk.namespace, zk.addresses());
    let services = ["peer", "election"]
        .iter()
        .flat_map(|kind| (1..=3).map(move |id| format!("service/zk-{kind}-{id}")));
    let services: Vec<String> = services.collect();
    // With it, they would be made again at the addresses that they had.
    let delete: Vec<&str> = ["delete", "configmap/zk-addresses"]
        .into_iter()
        .chain(services.iter().map(String::as_str))
        .collect();
    namespace.kubectl(&delete).ok();
    namespace
        .zk(&create("zk", &[APART, "--no-wait"]))
        .ends_with(0)
        .says("7 objects created");
    assert!(before.is_disjoint(&zk.addresses()), "the addresses are new");
    zk.delete_pods();
    let status = zk.is_in_order();
    assert_eq!(status["findings"], serde_json::json!([]));
    zk.verify(written);
}
