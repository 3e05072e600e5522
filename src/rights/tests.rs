//! Tests for the generated RBAC objects and the consistency of the permission table.

use super::*;

use crate::rights::requirement::IfDenied;
use crate::rights::requirement::Need;
use crate::rights::requirement::REMOVE_FROM_ENDPOINTS;
use crate::verbs::ALL;

fn grant(names: &[&str], holder: Option<Holder>) -> Grant {
    let names: Vec<String> = names.iter().map(ToString::to_string).collect();
    Grant {
        verbs: verbs(&names, ALL).unwrap(),
        all: names.is_empty(),
        namespace: Some("team".to_owned()),
        holder,
        ensemble: None,
        name: None,
    }
}

fn binding_of(holder: Holder) -> String {
    match grant(&["exec"], Some(holder)).rbac_objects() {
        RbacObjects::Here(_, Some(binding)) => binding.metadata.name.unwrap(),
        other => panic!("{other:?}"),
    }
}

fn all_needs() -> impl Iterator<Item = (&'static str, &'static Need)> {
    let of = |verb: &'static VerbSpec| verb.needs.iter().map(|need| (verb.name, need));
    ALL.iter().copied().flat_map(of)
}

#[test]
fn each_right_is_there_once_and_known() {
    let mut seen = BTreeSet::new();
    for (verb, need) in all_needs() {
        assert!(
            seen.insert((verb, need.rule())),
            "{verb}: {} twice",
            need.rule()
        );
        assert!(ORDER.contains(&need.right), "{verb}: {}", need.rule());
        assert!(
            !need.why.is_empty() && !need.why.ends_with('.'),
            "{}",
            need.why
        );
    }
}

/// Only `adopt` needs to list Secrets, which exposes all of them, or any permission that allows
/// taking over a pod. `restore`, `clone` and `apply` create a pod, which gives no more power than the
/// StatefulSets of `create`. The exceptions are optional: the verbs that stop servers patch a
/// terminating pod's labels, `tls` patches an annotation, and RBAC cannot restrict a patch to those.
/// `update`, which creates StatefulSets too, creates a pod in a dry run.
#[test]
fn dangerous_permissions_are_limited_to_known_exceptions() {
    for (verb, need) in all_needs() {
        let rule = need.rule();
        let is_safe = verb == "adopt" || rule != "list secrets" && need.resource != "pods/exec";
        let makes = ["restore", "clone", "apply"].contains(&verb) && need.right == "create";
        let tries = verb == "update" && need.right == "create" && need.without == IfDenied::Less;
        let stops = [
            "restart", "update", "replace", "scale", "user", "adopt", "apply",
        ]
        .contains(&verb);
        let refreshes = verb == "tls" && need.right == "patch" && need.without == IfDenied::Less;
        let is_exception = tries || refreshes || stops && *need == REMOVE_FROM_ENDPOINTS;
        let is_for_pods = makes || is_exception || ["list", "get", "delete"].contains(&need.right);
        assert!(
            is_safe && (need.resource != "pods" || is_for_pods),
            "{verb}: {rule}"
        );
    }
}

#[test]
fn the_rights_of_adopt_are_granted_only_by_name() {
    for rule in ["list secrets", "create pods/exec"] {
        let gives = |names: &[&str]| {
            grant(names, None)
                .verbs
                .iter()
                .flat_map(|it| it.needs)
                .any(|it| it.rule() == rule)
        };
        assert!(gives(&["adopt"]) && !gives(&[]), "{rule}");
    }
}

#[test]
fn several_verbs_are_one_role_in_any_order() {
    let one = grant(&["status", "exec", "status"], None);
    let other = grant(&["exec", "status"], None);
    assert_eq!(rules(&one.verbs, None), rules(&other.verbs, None));
    assert_eq!(one.role_name(), "kubectl-zk-status-exec");
    assert_eq!(grant(&[], None).role_name(), "kubectl-zk");
    let [status, exec] = ["status", "exec"].map(|name| rules(&grant(&[name], None).verbs, None));
    assert_eq!(rules(&one.verbs, None), status);
    assert_eq!(exec.len(), 2, "{exec:?}");
    assert_eq!(verbs(&["exce".to_owned()], ALL), Err("exce"));
}

/// Port-forwarding gives client access to a server, so it is restricted to this ensemble. List and
/// create requests cannot be restricted by name.
#[test]
fn a_role_for_one_ensemble_names_its_resources() {
    let exec = Grant {
        ensemble: Some("zk".parse().unwrap()),
        ..grant(&["exec", "delete"], None)
    };
    assert_eq!(exec.role_name(), "kubectl-zk-exec-delete:zk");
    let rules = rules(&exec.verbs, exec.ensemble.as_ref());
    let of = |resource: &str, right: &str| {
        let gives = |rule: &PolicyRule| {
            let resources = rule.resources.as_ref().unwrap();
            resources.iter().any(|it| it == resource) && rule.verbs.iter().any(|it| it == right)
        };
        let rule = rules.iter().find(|it| gives(it)).unwrap();
        rule.resource_names.clone().unwrap_or_default()
    };
    for right in ["get", "create"] {
        let pods = of("pods/portforward", right);
        assert_eq!((pods.len(), pods[24].as_str()), (26, "zk-server-25-0"));
    }
    assert_eq!(
        of("secrets", "delete"),
        ["zk-identity", "zk-quorum-ca", "zk-quorum-tls"]
    );
    assert!(of("persistentvolumeclaims", "delete").contains(&"data-zk-server-9-0".to_owned()));
    assert!(of("pods", "list").is_empty() && of("persistentvolumeclaims", "list").is_empty());
}

/// A binding that reused another's name would revoke the other subject's grant.
#[test]
fn every_holder_has_a_binding_of_his_own() {
    let holders = [
        Holder::User("a:b".to_owned()),
        Holder::Group("a:b".to_owned()),
        Holder::ServiceAccount {
            namespace: "a".to_owned(),
            name: "b".to_owned(),
        },
        Holder::User("a/b".to_owned()),
        Holder::User("a%b".to_owned()),
        Holder::User("a-b".to_owned()),
    ];
    let names: BTreeSet<String> = holders.into_iter().map(binding_of).collect();
    assert_eq!(names.len(), 6, "{names:?}");
    assert!(
        names.contains("kubectl-zk-exec:serviceaccount:a:b"),
        "{names:?}"
    );
    assert!(names.iter().all(|name| !name.contains(['/', '%'])));
}
