//! Tests the rules for Kubernetes objects.

use super::*;
use crate::ensemble::observed::Probe;
use crate::ensemble::observed::Workload;
use crate::ensemble::observed::fixture;
use crate::health::checks::tests::finding_lines;

#[test]
fn an_unfinished_update_says_how_to_resume_and_undo() {
    let mut seen = fixture::ensemble(3, 3);
    seen.updating = true;
    let last = seen.members.values_mut().last().unwrap();
    last.workload = Some(Workload {
        name: "zk-server-3".to_owned(),
        replicas: 1,
        revision: Some("b".to_owned()),
        failed_create: None,
        marked: None,
        mark: None,
        ..Workload::default()
    });
    last.pod.as_mut().unwrap().revision = Some("a".to_owned());
    assert!(finding_lines(&OLD_TEMPLATE, &seen).is_empty());
    assert_eq!(
        finding_lines(&UNFINISHED_UPDATE, &seen),
        [
            "unfinished-update: an update is not finished, server 3 has not been updated yet [kubectl zk update zk -n default]"
        ]
    );
    let first = seen.members.values_mut().next().unwrap();
    first.probe = Probe::NotAsked;
    let pod = first.pod.as_mut().unwrap();
    (pod.running, pod.ready) = (false, false);
    pod.waiting = Some(("InvalidImageName".to_owned(), String::new()));
    assert_eq!(
        finding_lines(&UNFINISHED_UPDATE, &seen),
        [
            "unfinished-update: an update is not finished, server 3 has not been updated yet [kubectl zk update zk --undo -n default]"
        ]
    );
    seen.updating = false;
    assert!(finding_lines(&UNFINISHED_UPDATE, &seen).is_empty());
    assert_eq!(finding_lines(&OLD_TEMPLATE, &seen).len(), 1);
}

#[test]
fn an_unfinished_move_to_new_disks_keeps_its_flag() {
    let mut seen = fixture::ensemble(3, 3);
    seen.updating = true;
    seen.config_maps = Fact::Known([seen.name.disk_move()].into());
    assert_eq!(
        finding_lines(&UNFINISHED_UPDATE, &seen),
        [
            "unfinished-update: an update is not finished; it moves the servers to new disks, so continuing and going back both delete disks, one at a time [kubectl zk update zk --replace-disks -n default]"
        ]
    );
}

/// The finding states whether a majority survives the node's failure.
#[test]
fn servers_on_one_node() {
    let on_nodes = |nodes: &[&str]| {
        let size = u8::try_from(nodes.len()).unwrap();
        let mut seen = fixture::ensemble(size, size);
        for (member, node) in seen.members.values_mut().zip(nodes) {
            member.pod.as_mut().unwrap().node = Some((*node).to_owned());
        }
        let found = finding_lines(&CO_LOCATED, &seen);
        let lost = |it: &String| it.contains("and the others are no majority");
        found.iter().map(lost).collect::<Vec<_>>()
    };
    assert!(on_nodes(&["a", "b", "c"]).is_empty());
    assert_eq!(on_nodes(&["a", "a", "c"]), [true]);
    assert_eq!(on_nodes(&["a", "a", "a"]), [true]);
    assert_eq!(on_nodes(&["a", "a", "b", "b", "c"]), [false, false]);
    assert_eq!(on_nodes(&["a", "a", "a", "b", "c"]), [true]);
}
