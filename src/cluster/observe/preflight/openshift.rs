//! Detects whether OpenShift assigns the user ids of a namespace's pods.
//! Lists the namespaces that are exempt from security context constraints.

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;

/// The API group of security context constraints.
const SECURITY_GROUP: &str = "security.openshift.io";

/// The namespaces in which OpenShift applies no security context constraints, and so assigns no user id.
const EXEMPT: [&str; 6] = [
    "default",
    "kube-public",
    "kube-system",
    "openshift",
    "openshift-infra",
    "openshift-node",
];

/// Uses API discovery, which every authenticated user may read.
pub(crate) async fn assigns_user_ids(cluster: &Cluster) -> Result<bool, Fault> {
    if EXEMPT.contains(&cluster.namespace.as_str()) {
        return Ok(false);
    }
    let groups = cluster.client.list_api_groups().await?.groups;
    Ok(groups.iter().any(|group| group.name == SECURITY_GROUP))
}
