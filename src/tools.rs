//! The tools for an ensemble's clients and operators: `connection-string`, `monitoring`, `top` and `exec`.

pub(crate) mod cluster;
pub(crate) mod view;
pub(crate) mod workflow;

pub(crate) use crate::tools::cluster::monitoring_objects::Lookup;
pub(crate) use crate::tools::cluster::monitoring_objects::apply_monitoring_object;
pub(crate) use crate::tools::cluster::monitoring_objects::delete_monitoring_object;
pub(crate) use crate::tools::cluster::monitoring_objects::monitoring_object;
pub(crate) use crate::tools::view::monitoring::objects::monitoring_documents;
pub(crate) use crate::tools::view::monitoring::objects::object_labels;
pub(crate) use crate::tools::workflow::monitoring::alert_target;
pub(crate) use crate::tools::workflow::monitoring::certificate_expiry;
pub(crate) use crate::tools::workflow::monitoring::warn_of_obstacles;
