//! Lists the RBAC permissions that `apply` needs for its workflows, and for comparing with a file.

use crate::backup::BACKUP_NEEDS;
use crate::rights::groups::LIST_OBJECTS;
use crate::rights::groups::PROBE_SERVERS;
use crate::rights::groups::each;
use crate::rights::groups::needs;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::STATEFUL_SETS;
use crate::workflow::create::permissions::CREATE_NEEDS;
use crate::workflow::create::permissions::LIST_LIMIT_RANGES;
use crate::workflow::create::permissions::LIST_QUOTAS;
use crate::workflow::permissions::SCALE_NEEDS;
use crate::workflow::permissions::TLS_NEEDS;
use crate::workflow::permissions::UPDATE_NEEDS;
use crate::workflow::permissions::USER_NEEDS;
use crate::workflow::update::disk_move::DISK_MOVE_NEEDS;

const WRITE: [&str; 3] = ["create", "patch", "delete"];
const WHY_CONFIG: &str = "intent, seal, configuration and the record of the file";
const WHY_SCHEDULE: &str = "the backup schedule";
const WHY_SECRETS: &str = "identity, certificates and users";
const ROLES: &str = "roles.rbac.authorization.k8s.io";
const ROLE_BINDINGS: &str = "rolebindings.rbac.authorization.k8s.io";
const POD_MONITORS: &str = "podmonitors.monitoring.coreos.com";
const ALERT_RULES: &str = "prometheusrules.monitoring.coreos.com";

/// They do not depend on the file, because removing a field needs permissions too.
pub(crate) const APPLY_NEEDS: &[Need] = needs![
    SURVEY_NEEDS,
    CREATE_NEEDS,
    SCALE_NEEDS,
    UPDATE_NEEDS,
    DISK_MOVE_NEEDS,
    USER_NEEDS,
    TLS_NEEDS,
    // Kubernetes lets nobody write a Role with permissions that they lack.
    BACKUP_NEEDS,
    &each("cronjobs.batch", WRITE, WHY_SCHEDULE),
    &each("serviceaccounts", WRITE, WHY_SCHEDULE),
    &each(ROLES, WRITE, WHY_SCHEDULE),
    &each(ROLE_BINDINGS, WRITE, WHY_SCHEDULE),
    &each(POD_MONITORS, WRITE, "monitoring"),
    &each(ALERT_RULES, WRITE, "monitoring"),
];

/// The permissions for comparing an ensemble with its file.
pub(crate) const SURVEY_NEEDS: &[Need] = needs![
    &each("pods", ["get"], "the servers"),
    LIST_OBJECTS,
    PROBE_SERVERS,
    &each("configmaps", ["get"], WHY_CONFIG),
    &each(STATEFUL_SETS, ["get"], "the servers"),
    &each(DISKS, ["get"], "the disks"),
    &each("services", ["get"], "the servers' addresses"),
    &each(BUDGETS, ["get"], "the disruption budget"),
    &each(NETWORK_POLICIES, ["get", "list"], "the ensemble's policy"),
    &each("secrets", ["get"], WHY_SECRETS),
    &each("cronjobs.batch", ["get"], WHY_SCHEDULE),
    &each("serviceaccounts", ["get"], WHY_SCHEDULE),
    &each(ROLES, ["get"], WHY_SCHEDULE),
    &each(ROLE_BINDINGS, ["get"], WHY_SCHEDULE),
    &each(POD_MONITORS, ["list"], "monitoring"),
    &each(ALERT_RULES, ["list"], "monitoring"),
    &[LIST_LIMIT_RANGES, LIST_QUOTAS],
];
