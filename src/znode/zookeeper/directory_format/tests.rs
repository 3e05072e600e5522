//! Tests the mapping between znodes and files.

use super::*;

fn znode(path: &str, data: Option<&str>) -> DesiredZnode {
    DesiredZnode {
        path: path.to_owned(),
        data: data.map(|it| ZnodeData::Memory(it.into())),
        acl: [Acl::world(Acl::ALL)].into(),
        is_ancestor: data.is_none(),
        ..DesiredZnode::default()
    }
}

/// Users keep such directories, so the layout must not change.
#[test]
fn the_layout() {
    let protected = DesiredZnode {
        acl: [Acl::world(Acl::WRITE)].into(),
        children: 7,
        ..znode("/a/b", Some("2"))
    };
    let znodes = vec![
        znode("", None),
        znode("/a", Some("1")),
        protected,
        znode("/A", Some("")),
    ];
    let describe = |entry: LocalEntry| {
        let content: String = match entry.content {
            LocalContent::File(data) => String::from_utf8(data.read().unwrap().into_owned())
                .unwrap()
                .split_whitespace()
                .collect(),
            other => format!("{other:?}"),
        };
        let path = entry.path.to_string_lossy().replace('\\', "/");
        format!(
            "{path}={content}{}",
            if entry.is_private { " private" } else { "" }
        )
    };
    let entries: Vec<String> = to_files(znodes)
        .unwrap()
        .into_iter()
        .map(describe)
        .collect();
    assert_eq!(
        entries,
        [
            "=Directory",
            "a=Directory",
            r#"zknode.json={"zknode.559aead08264d5795d3909718cdd05ab":{"name":"A"}} private"#,
            r#"a/zknode.json={"b":{"acl":["world:anyone:w"],"counter":7}} private"#,
            "zknode.data=Absent",
            "a/zknode.data=1",
            "a/b=2 private",
            "zknode.559aead08264d5795d3909718cdd05ab=",
        ]
    );
}

#[test]
fn every_kind_of_znode_survives_at_every_level() {
    let kinds = [None, Some(""), Some("data")]
        .map(|data| [(data, Acl::ALL, 0), (data, 0, 0), (data, Acl::ALL, 3)])
        .concat();
    for name in ["/a", "/zknode.data", "/zknode.json", "/a\\b"] {
        for levels in 1..=3 {
            for choice in 0..kinds.len().pow(levels) {
                let at = |level: u32| {
                    let (data, perms, children) =
                        kinds[choice / kinds.len().pow(level) % kinds.len()];
                    DesiredZnode {
                        acl: [Acl::world(perms)].into(),
                        children,
                        ..znode(&name.repeat(level as usize), data)
                    }
                };
                let znodes: Vec<DesiredZnode> = (0..levels).map(at).collect();
                let mut read = to_znodes(to_files(znodes.clone()).unwrap()).unwrap();
                let mut inherited = [Acl::world(Acl::ALL)].into();
                for znode in &mut read {
                    if znode.acl.is_empty() {
                        znode.acl = inherited;
                    }
                    inherited = znode.acl.clone();
                }
                assert_eq!(read, znodes);
            }
        }
    }
}

#[test]
fn safe_file_names() {
    for name in [
        "solrconfig.xml",
        ".hidden",
        "a b",
        "zknode",
        &"a".repeat(255),
    ] {
        assert!(is_safe_file_name(name), "{name}");
    }
    for name in [
        "",
        ".",
        "..",
        "a/b",
        "a\\b",
        "a\0",
        "ZKNODE.data",
        &"ä".repeat(128),
    ] {
        assert!(!is_safe_file_name(name), "{name}");
    }
}

#[test]
fn invalid_metadata_is_refused() {
    for (json, file, reason) in [
        ("{", "zknode.json", "invalid at line 1"),
        (r#"{"a": {"acls": []}}"#, "zknode.json", "invalid"),
        (r#"{"a": {"name": ".."}}"#, "a", "named .."),
        (r#"{"a": {"name": "x/y"}}"#, "a", "U+002F"),
        (r#"{"a": {"name": "b"}}"#, "b", "the same znode"),
        (r#"{"a": {"acl": ["world"]}}"#, "a", "its ACL"),
    ] {
        let mut entries = to_files(vec![
            znode("", None),
            znode("/a", Some("")),
            znode("/b", Some("")),
        ])
        .unwrap();
        entries.push(LocalEntry {
            path: METADATA_FILE.into(),
            content: LocalContent::File(ZnodeData::Memory(json.into())),
            is_private: false,
        });
        let (path, why) = to_znodes(entries).unwrap_err();
        assert!(
            path == Path::new(file) && why.contains(reason),
            "{json}: {why}"
        );
    }
}
