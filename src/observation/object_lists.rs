//! The summaries of all listed objects, from which ensembles are assembled.

use std::sync::Arc;

use k8s_openapi::api::core::v1::ConfigMap;

use crate::ensemble::Permission;
use crate::ensemble::observed::Workload;
use crate::observation::object_summary;
use crate::observation::object_summary::Summary;

/// The objects in a scope: those that the plugin manages, unless noted otherwise. A forbidden list
/// is empty or `None`, and its permission is in `missing_rights`.
#[derive(Clone, Debug, Default)]
pub(crate) struct ObjectLists {
    /// All pods with the convention's label.
    pub(crate) pods: Vec<Summary<object_summary::Pod>>,
    pub(crate) config_maps: Option<Vec<Summary<ConfigMap>>>,
    pub(crate) stateful_sets: Vec<Summary<Workload>>,
    pub(crate) claims: Vec<Summary<object_summary::Claim>>,
    /// Includes unmanaged Services when searching for manually created ensembles.
    pub(crate) services: Vec<Summary<object_summary::Service>>,
    pub(crate) budgets: Option<Vec<Summary<object_summary::Budget>>>,
    /// The budgets of any owner, which all ensembles in the scope share.
    pub(crate) all_budgets: Arc<[Summary<object_summary::Budget>]>,
    /// The missing permissions, such as `list statefulsets.apps`.
    pub(crate) missing_rights: Vec<Permission>,
}
