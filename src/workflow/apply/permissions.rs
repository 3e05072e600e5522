//! The permissions of the workflows that `apply` runs.

use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::REMOVE_FROM_ENDPOINTS;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::workflow::create::permissions::LIST_LIMIT_RANGES;
use crate::workflow::create::permissions::LIST_QUOTAS;

/// They do not depend on the file, because removing a field needs permissions too.
pub(crate) const APPLY_NEEDS: &[Need] = &[
    required("pods", "get", "the servers"),
    required("pods", "list", "the servers"),
    required("pods", "delete", "the servers"),
    required(PORT_FORWARD, "get", WHY_PROBE),
    required(PORT_FORWARD, "create", WHY_PROBE),
    required(
        "pods/eviction",
        "create",
        "to restart a server that is serving",
    ),
    required(
        "configmaps",
        "get",
        "intent, seal, configuration and the record of the file",
    ),
    required(
        "configmaps",
        "list",
        "intent, seal, configuration and the record of the file",
    ),
    required(
        "configmaps",
        "create",
        "intent, seal, configuration and the record of the file",
    ),
    required(
        "configmaps",
        "patch",
        "intent, seal, configuration and the record of the file",
    ),
    required(
        "configmaps",
        "delete",
        "intent, seal, configuration and the record of the file",
    ),
    required(STATEFUL_SETS, "get", "the servers"),
    required(STATEFUL_SETS, "list", "the servers"),
    required(STATEFUL_SETS, "create", "the servers"),
    required(STATEFUL_SETS, "patch", "the servers"),
    required(STATEFUL_SETS, "delete", "the servers"),
    required(
        "controllerrevisions.apps",
        "get",
        "which servers need no restart",
    ),
    required(DISKS, "get", "the disks"),
    required(DISKS, "list", "the disks"),
    required(DISKS, "create", "the disks"),
    required(DISKS, "patch", "the disks"),
    required(DISKS, "delete", "the disks"),
    required("services", "get", "the servers' addresses"),
    required("services", "list", "the servers' addresses"),
    required("services", "create", "the servers' addresses"),
    required("services", "patch", "the servers' addresses"),
    required("services", "delete", "the servers' addresses"),
    required(BUDGETS, "get", "the disruption budget"),
    required(BUDGETS, "list", "the disruption budget"),
    required(BUDGETS, "create", "the disruption budget"),
    required(BUDGETS, "patch", "the disruption budget"),
    required(NETWORK_POLICIES, "get", "the ensemble's policy"),
    required(NETWORK_POLICIES, "list", "the ensemble's policy"),
    required(NETWORK_POLICIES, "create", "the ensemble's policy"),
    required(NETWORK_POLICIES, "patch", "the ensemble's policy"),
    required(NETWORK_POLICIES, "delete", "the ensemble's policy"),
    required("secrets", "get", "identity, certificates and users"),
    required("secrets", "create", "identity, certificates and users"),
    required("secrets", "patch", "identity, certificates and users"),
    required("secrets", "delete", "identity, certificates and users"),
    required("cronjobs.batch", "get", "the backup schedule"),
    required("cronjobs.batch", "create", "the backup schedule"),
    required("cronjobs.batch", "patch", "the backup schedule"),
    required("cronjobs.batch", "delete", "the backup schedule"),
    required("serviceaccounts", "get", "the backup schedule"),
    required("serviceaccounts", "create", "the backup schedule"),
    required("serviceaccounts", "patch", "the backup schedule"),
    required("serviceaccounts", "delete", "the backup schedule"),
    required(
        "roles.rbac.authorization.k8s.io",
        "get",
        "the backup schedule",
    ),
    required(
        "roles.rbac.authorization.k8s.io",
        "create",
        "the backup schedule",
    ),
    required(
        "roles.rbac.authorization.k8s.io",
        "patch",
        "the backup schedule",
    ),
    required(
        "roles.rbac.authorization.k8s.io",
        "delete",
        "the backup schedule",
    ),
    required(
        "rolebindings.rbac.authorization.k8s.io",
        "get",
        "the backup schedule",
    ),
    required(
        "rolebindings.rbac.authorization.k8s.io",
        "create",
        "the backup schedule",
    ),
    required(
        "rolebindings.rbac.authorization.k8s.io",
        "patch",
        "the backup schedule",
    ),
    required(
        "rolebindings.rbac.authorization.k8s.io",
        "delete",
        "the backup schedule",
    ),
    required("podmonitors.monitoring.coreos.com", "list", "monitoring"),
    required("podmonitors.monitoring.coreos.com", "create", "monitoring"),
    required("podmonitors.monitoring.coreos.com", "patch", "monitoring"),
    required("podmonitors.monitoring.coreos.com", "delete", "monitoring"),
    required(
        "prometheusrules.monitoring.coreos.com",
        "list",
        "monitoring",
    ),
    required(
        "prometheusrules.monitoring.coreos.com",
        "create",
        "monitoring",
    ),
    required(
        "prometheusrules.monitoring.coreos.com",
        "patch",
        "monitoring",
    ),
    required(
        "prometheusrules.monitoring.coreos.com",
        "delete",
        "monitoring",
    ),
    required(
        "pods",
        "create",
        "the trials of a new pod and of a new disk",
    ),
    REMOVE_FROM_ENDPOINTS,
    LIST_LIMIT_RANGES,
    LIST_QUOTAS,
    optional("events", "list", "why a server does not come up"),
    optional(
        "pods/log",
        "get",
        "the end of the log of a server that crashed",
    ),
];

/// The permissions for comparing an ensemble with its file.
pub(crate) const SURVEY_NEEDS: &[Need] = &[
    required("pods", "get", "the servers"),
    required("pods", "list", "the servers"),
    required(PORT_FORWARD, "get", WHY_PROBE),
    required(PORT_FORWARD, "create", WHY_PROBE),
    required(
        "configmaps",
        "get",
        "intent, seal, configuration and the record of the file",
    ),
    required(
        "configmaps",
        "list",
        "intent, seal, configuration and the record of the file",
    ),
    required(STATEFUL_SETS, "get", "the servers"),
    required(STATEFUL_SETS, "list", "the servers"),
    required(DISKS, "get", "the disks"),
    required(DISKS, "list", "the disks"),
    required("services", "get", "the servers' addresses"),
    required("services", "list", "the servers' addresses"),
    required(BUDGETS, "get", "the disruption budget"),
    required(BUDGETS, "list", "the disruption budget"),
    required(NETWORK_POLICIES, "get", "the ensemble's policy"),
    required(NETWORK_POLICIES, "list", "the ensemble's policy"),
    required("secrets", "get", "identity, certificates and users"),
    required("cronjobs.batch", "get", "the backup schedule"),
    required("serviceaccounts", "get", "the backup schedule"),
    required(
        "roles.rbac.authorization.k8s.io",
        "get",
        "the backup schedule",
    ),
    required(
        "rolebindings.rbac.authorization.k8s.io",
        "get",
        "the backup schedule",
    ),
    required("podmonitors.monitoring.coreos.com", "list", "monitoring"),
    required(
        "prometheusrules.monitoring.coreos.com",
        "list",
        "monitoring",
    ),
    LIST_LIMIT_RANGES,
    LIST_QUOTAS,
];
