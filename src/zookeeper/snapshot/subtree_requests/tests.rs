//! Tests subtree selection and the planned operations.

use super::*;
use crate::zookeeper::snapshot::znode::StatPersisted;

/// Returns a znode with the sequence counter `children` and its path as data.
fn node(path: &str, children: i32) -> Part {
    Part::Node(StoredZnode {
        path: path.to_owned(),
        data: Some(path.as_bytes().to_vec()),
        acl: -1,
        stat: StatPersisted {
            cversion: children,
            ..StatPersisted::new(1, 1, 0)
        },
    })
}

fn picked(from: &str, to: &str) -> Vec<DesiredZnode> {
    let mut picker = SubtreeSelector::new(from, to);
    let locked = Acl::world(Acl::READ);
    picker.part(Part::Acl(1, vec![locked]));
    for (path, children) in [
        ("", 4),
        ("/a", 7),
        ("/a/b", 0),
        ("/a/b/c", 0),
        ("/ab", 0),
        ("/zookeeper", 2),
        ("/zookeeper/quota", 0),
    ] {
        picker.part(node(path, children));
    }
    picker.nodes
}

fn paths(nodes: &[DesiredZnode]) -> Vec<&str> {
    nodes.iter().map(|node| node.path.as_str()).collect()
}

#[test]
fn a_node_and_all_below_it_is_picked() {
    assert_eq!(paths(&picked("/a", "/a")), ["/a", "/a/b", "/a/b/c"]);
    assert_eq!(paths(&picked("/a/b", "/x/y")), ["/x/y", "/x/y/c"]);
    assert_eq!(paths(&picked("", "")), ["", "/a", "/a/b", "/a/b/c", "/ab"]);
    assert_eq!(
        paths(&picked("", "/old")),
        ["/old", "/old/a", "/old/a/b", "/old/a/b/c", "/old/ab"]
    );
    let nodes = picked("/a/b", "/a/b");
    assert_eq!(paths(&nodes), ["/a", "/a/b", "/a/b/c"]);
    let above: Vec<bool> = nodes.iter().map(|node| node.is_ancestor).collect();
    assert_eq!(above, [true, false, false]);
    assert!(picked("/b", "/b").is_empty());
}

#[test]
fn ephemerals_are_omitted_and_acls_are_kept() {
    let mut picker = SubtreeSelector::new("/a", "/a");
    let locked = vec![Acl::world(Acl::READ)];
    picker.part(Part::Acl(1, locked.clone()));
    for (path, acl, owner) in [("/a", 1, 0), ("/a/b", 1, 99)] {
        let (path, data) = (path.to_owned(), None);
        let stat = StatPersisted::new(1, 1, owner);
        picker.part(Part::Node(StoredZnode {
            path,
            data,
            acl,
            stat,
        }));
    }
    assert_eq!(paths(&picker.nodes), ["/a"]);
    assert_eq!(picker.ephemerals, 1);
    assert_eq!(picker.nodes[0].acl[..], locked[..]);
}

/// Sequence numbers continue where they were: the parent had 7 children, and one is restored.
#[test]
fn parents_count_on_from_where_they_were() {
    let nodes = picked("/a", "/a");
    let count = |times| Op::AdvanceCounter("/a/kubectl-zk".to_owned(), times);
    let [a, b, c] = [0, 1, 2].map(|index| &nodes[index]);
    let [create_b, create_c] = [b, c].map(Op::Create);
    let nothing = [ZnodeState::Missing; 3];
    let all = [Op::Create(a), count(6), create_b.clone(), create_c.clone()];
    assert_eq!(plan_ops(&nodes, &nothing), all);
    let some = [
        ZnodeState::Differs(3, 9),
        ZnodeState::Missing,
        ZnodeState::Missing,
    ];
    let rest = [Op::SetData(a, 9), count(3), create_b, create_c];
    assert_eq!(plan_ops(&nodes, &some), rest);
    let unchanged = [
        ZnodeState::Exists(7),
        ZnodeState::Exists(0),
        ZnodeState::Exists(0),
    ];
    assert_eq!(plan_ops(&nodes, &unchanged), []);
}

/// Slow counter updates run after all znodes exist.
#[test]
fn large_numbers_come_last() {
    let mut nodes = picked("/a", "/a");
    nodes[0].children = 1_000_000;
    let all = plan_ops(&nodes, &[ZnodeState::Missing; 3]);
    assert!(matches!(&all[3], Op::AdvanceCounter(_, 999_999)), "{all:?}");
}

#[test]
fn the_sequence_counter_is_derived_from_cversion() {
    let told = |cversion, num_children| {
        children(&Stat {
            cversion,
            num_children,
            ..Stat::default()
        })
    };
    // 7 children were created and 5 deleted, so 2 remain.
    assert_eq!((told(12, 2), told(-4, 2)), (7, i32::MAX));
    // A new root has the child `/zookeeper`, which no client created.
    assert_eq!(told(-1, 1), 0);
}
