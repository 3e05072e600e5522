//! Diagnoses pods that the API server refuses to create, for example because of a ResourceQuota
//! or OpenShift's security context constraints.

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::trouble::Trouble;
use crate::ensemble::observed::trouble::error_cause_extraction;
use crate::ensemble::observed::trouble::error_patterns;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::text::text;

/// OpenShift's message for a rejected pod. The objections of each constraint follow in brackets.
const NO_CONSTRAINT: &str = "unable to validate against any security context constraint";

/// OpenShift's objection for a constraint that the pod's service account may not use.
const UNUSABLE: &str = "not usable by user or serviceaccount";

impl Workload {
    /// Diagnoses a failed pod creation from the message of the StatefulSet's last event.
    pub(super) fn diagnose_failed_create(&self, why: &str, seen: &Observed) -> Trouble {
        let reason = error_cause_extraction::pod_creation_cause(why);
        if error_cause_extraction::is_control_plane_initializing(why)
            || error_patterns::is_transient(reason)
        {
            return Trouble::transient(format!("its pod cannot be created yet: {reason}"));
        }
        let describe = command!("kubectl describe statefulset {}", self.name);
        if let Some((_, objections)) = why.split_once(NO_CONSTRAINT) {
            return diagnose_scc_rejection(objections, seen, describe);
        }
        let fix = match error_cause_extraction::quota_name(why) {
            Some(quota) => command!("kubectl describe resourcequota {}", quota),
            None if error_cause_extraction::is_limit_range_violation(why) => {
                command!("kubectl describe limitranges")
            }
            None => describe,
        };
        Trouble::lasting(format!("its pod cannot be created: {reason}"), fix)
    }
}

/// Whether OpenShift refuses a pod because of its user or group id.
pub(crate) fn is_refused_user(message: &str) -> bool {
    message.contains(NO_CONSTRAINT) && names_user(message)
}

fn names_user(objections: &str) -> bool {
    objections.contains("runAsUser") || objections.contains("fsGroup")
}

/// The user cannot be changed after creation, so the fix is to recreate the ensemble. That is not
/// offered if the ensemble may hold data.
fn diagnose_scc_rejection(objections: &str, seen: &Observed, describe: Suggestion) -> Trouble {
    let list = objections.trim_start_matches([':', ' ', '[']);
    let list = list.strip_suffix(']').unwrap_or(list);
    let list = list.strip_prefix("provider ").unwrap_or(list);
    let usable = list
        .split(", provider ")
        .filter(|it| !it.contains(UNUSABLE));
    let mut parts =
        vec!["its pod cannot be created: no security context constraint of OpenShift allows it"];
    parts.extend(usable.filter(|it| !it.is_empty()));
    let what = parts.join("; ");
    let (name, namespace) = (&seen.name, &seen.namespace);
    let has_user = seen
        .ensemble()
        .is_some_and(|it| it.placement.run_as_user.is_some());
    if !has_user || !names_user(list) {
        return Trouble::lasting(what, describe);
    }
    // An unsealed ensemble also has data once a server has run.
    let has_run = |member: &Member| member.pod.as_ref().is_some_and(|pod| !pod.never_ran());
    if seen.may_be_bootstrapped() || seen.members.values().any(has_run) {
        let grant = command!(
            "oc adm policy add-scc-to-user nonroot-v2 -z SERVICEACCOUNT -n {}",
            namespace
        )
        .as_administrator();
        let advice = text!(
            "the ensemble was not created with --run-as-user none; an administrator can allow its user: {}",
            grant
        );
        return Trouble::lasting(what, describe).with_advice(advice);
    }
    let create = command!("kubectl zk create {} --run-as-user none", name).purpose(
        "to let OpenShift choose the user, delete the ensemble and create it again, adding your \
         other flags",
    );
    Trouble::lasting(what, command!("kubectl zk delete {} --delete-data", name)).with_advice(create)
}
