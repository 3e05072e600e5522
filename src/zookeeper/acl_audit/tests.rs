//! Tests the problems that an audit finds in one ACL.

use super::*;

fn audit(path: &str, acl: &str, parent: &str) -> String {
    let entries = |text: &str| -> Vec<Acl> {
        text.split(',')
            .map(|it| acl_text::split_entry(it).unwrap())
            .collect()
    };
    problems(
        &path.parse().unwrap(),
        &entries(acl),
        &entries(parent),
        &["x509"],
    )
    .join(" ")
}

#[test]
fn the_problems_of_a_znodes_own_acl() {
    for (acl, expected) in [
        ("world:anyone:rd,sasl:anyone:cdrwa", ""),
        ("sasl:app:r,world:anyone:w", "world-write"),
        ("world:anyone:a", "world-admin"),
        ("world:anyone:c", "world-create"),
        ("digest:app:x:r", ""),
        ("digest:app:password:r", "unsatisfiable"),
        ("x509:CN=app:r,world:anyone:", "unsatisfiable"),
        ("x509:CN=app:r,sasl:app:r", ""),
    ] {
        assert_eq!(audit("/a", acl, "world:anyone:crw"), expected, "{acl}");
    }
}

#[test]
fn the_parent_decides_about_deletion() {
    for (path, expected) in [
        ("/a", "world-delete"),
        ("/zookeeper/quota/a", "world-delete"),
        ("/zookeeper", ""),
        ("/zookeeper/config", ""),
    ] {
        assert_eq!(
            audit(path, "sasl:app:r", "world:anyone:d"),
            expected,
            "{path}"
        );
    }
}
