//! Tests the relations between paths. The tests of `chroot` cover the validation.

use super::*;

fn path(text: &str) -> ZnodePath {
    text.parse().unwrap()
}

#[test]
fn the_root_has_one_form() {
    for root in [
        path("/"),
        ZnodePath::from_server("/"),
        ZnodePath::from_server(""),
        path("/a").parent().unwrap(),
    ] {
        assert_eq!((root.as_str(), root.prefix(), root.name()), ("/", "", ""));
        assert!(root.is_root() && root.parent().is_none());
        assert_eq!(root.with_ancestors().count(), 0);
    }
}

#[test]
fn a_child_is_exactly_one_level_down() {
    let child = path("/").child("ä").unwrap().child("...").unwrap();
    assert_eq!((child.name(), child.parent()), ("...", Some(path("/ä"))));
    assert!(child.with_ancestors().eq(["/ä", "/ä/..."]));
    for name in ["", ".", "..", "a/b", "/", "a\0", "\u{1f600}"] {
        assert!(child.child(name).is_err(), "{name:?}");
    }
}

#[test]
fn containment_compares_whole_names() {
    for (text, is_inside) in [
        ("/zookeeper", true),
        ("/zookeeper/a", true),
        ("/zookeeper2", false),
        ("/a/zookeeper", false),
        ("/", false),
    ] {
        assert_eq!(path(text).is_reserved(), is_inside, "{text}");
        assert_eq!(
            path(text).is_within(&path("/zookeeper")),
            is_inside,
            "{text}"
        );
        assert!(path(text).is_within(&path("/")));
    }
}
