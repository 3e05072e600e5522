//! Tests for terminated pods that a finalizer holds.

use super::*;

#[test]
fn a_pod_that_a_finalizer_holds() {
    let mut held = ended(143, "Error", "", 0);
    let pod = held.pod.as_mut().unwrap();
    pod.deleting = true;
    pod.due = Some(60);
    pod.finalizers = vec!["example.com/a".to_owned(), "example.com/b".to_owned()];
    let what = "its pod has ended, and the finalizer example.com/a and example.com/b holds it";
    check(&held, 60, what, false);
    let fix = |held: &Member, now| trouble(held, now).unwrap().fix.unwrap();
    assert_eq!(fix(&held, 60), "kubectl describe pod zk-server-1-0");
    let late = format!("{what}: if what set that does not run any more, take it off");
    check(&held, 73, &late, true);
    assert_eq!(
        fix(&held, 73),
        r#"kubectl patch pod zk-server-1-0 --type merge -p '{"metadata":{"finalizers":null}}'"#
    );
    held.pod.as_mut().unwrap().running = true;
    assert_eq!(trouble(&held, 60), None, "it is still ending");
}
