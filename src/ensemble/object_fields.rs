//! Reads the fields of Kubernetes objects that both observations and plans need.

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;

/// Returns the name, or its prefix if the API server has yet to generate it.
pub(crate) fn object_name(metadata: &ObjectMeta) -> String {
    let name = metadata.name.as_ref().or(metadata.generate_name.as_ref());
    name.cloned().unwrap_or_default()
}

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
