//! Pods that the API server refuses.

use super::*;
use crate::ensemble::observed::Fact;

const OPENSHIFT: &str = "create Pod zk-server-1-0 in StatefulSet zk-server-1 failed error: pods \"zk-server-1-0\" is forbidden: unable to validate against any security context constraint: [provider \"anyuid\": Forbidden: not usable by user or serviceaccount, provider restricted-v2: .containers[0].runAsUser: Invalid value: 1000: must be in the ranges: [1000650000, 1000659999], provider \"privileged\": Forbidden: not usable by user or serviceaccount]";

fn refused(why: &str, seen: &Observed) -> Trouble {
    let workload = Workload {
        name: "zk-server-1".to_owned(),
        ..Workload::default()
    };
    workload.diagnose_failed_create(why, seen)
}

#[test]
fn a_user_that_openshift_does_not_allow() {
    let mut seen = fixture::ensemble(3, 0);
    seen.members.values_mut().for_each(|it| it.pod = None);
    let trouble = refused(OPENSHIFT, &seen);
    let what = "its pod cannot be created: no security context constraint of OpenShift allows it; restricted-v2: .containers[0].runAsUser: Invalid value: 1000: must be in the ranges: [1000650000, 1000659999]; to let OpenShift choose the user, delete the ensemble and create it again, adding your other flags: kubectl zk create zk --run-as-user none -n default";
    assert_eq!(
        (&*trouble.description().shown(), trouble.lasting),
        (what, true)
    );
    assert_eq!(trouble.fix.unwrap(), "kubectl zk delete zk --delete-data");

    let describe = "kubectl describe statefulset zk-server-1";
    let of_volume = OPENSHIFT.replace("runAsUser", "volumes");
    assert_eq!(refused(&of_volume, &seen).fix.unwrap(), describe);

    let mut unsealed = seen.clone();
    unsealed.members.values_mut().next().unwrap().pod = Some(Pod {
        running: true,
        ..Pod::default()
    });
    assert_eq!(refused(OPENSHIFT, &unsealed).fix.unwrap(), describe);

    seen.sealed = Fact::Known(true);
    let with_data = refused(OPENSHIFT, &seen);
    assert!(
        with_data.description().shown().contains("add-scc-to-user"),
        "{with_data:?}"
    );
    assert_eq!(with_data.fix.unwrap(), describe, "no data is given up");
}

#[test]
fn a_webhook_that_does_not_answer_is_no_refusal() {
    let seen = fixture::ensemble(3, 0);
    for (why, is_final) in [
        (
            "Internal error occurred: failed calling webhook \"mesh\": no endpoints available",
            false,
        ),
        (
            "pods \"p\" is forbidden: status unknown for quota: tight",
            false,
        ),
        (
            "admission webhook \"policy\" denied the request: the probe's timeout is too long",
            true,
        ),
    ] {
        assert_eq!(refused(why, &seen).lasting, is_final, "{why}");
    }
}
