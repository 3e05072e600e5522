//! Reads the fields of Kubernetes objects that both observations and plans need.

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;

pub(crate) fn label<'a>(metadata: &'a ObjectMeta, key: &str) -> Option<&'a str> {
    metadata.labels.as_ref()?.get(key).map(String::as_str)
}

/// Whether the plugin manages the object as part of this ensemble.
pub(crate) fn is_ours(metadata: &ObjectMeta, name: &EnsembleName) -> bool {
    label(metadata, labels::INSTANCE) == Some(name.as_str())
        && label(metadata, labels::MANAGED_BY) == Some(labels::MANAGER)
}

/// Returns the cluster IP, unless the Service is headless or has none.
pub(crate) fn cluster_ip(service: &Service) -> Option<String> {
    let address = service.spec.as_ref()?.cluster_ip.clone()?;
    (!address.is_empty() && address != "None").then_some(address)
}
