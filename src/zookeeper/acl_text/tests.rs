//! Tests the parsing and formatting of ACLs.

use super::*;

const DIGEST: &str = "digest:app:qUqP5cyxm6YcTAhz05Hph5gvu9M=:cdrwa";

#[test]
fn each_letter_has_zookeepers_bit() {
    for (letters, perms) in [
        ("r", 1),
        ("w", 2),
        ("c", 4),
        ("d", 8),
        ("a", 16),
        ("arr", 17),
    ] {
        assert_eq!(
            parse(&format!("world:anyone:{letters}")),
            Ok(vec![Acl::world(perms)])
        );
    }
}

#[test]
fn ids_may_contain_colons_and_commas() {
    let entries = [
        "x509:CN=app, O=Example,C=DE:rw",
        "ip:fd00::1:r",
        "auth::a",
        DIGEST,
        "digest:app:x:r",
        "sasl:kafka/host@REALM:cd",
    ];
    for separator in [",", ", "] {
        let acl = parse(&entries.join(separator)).unwrap();
        assert_eq!(
            acl.iter().map(format_with_hash).collect::<Vec<_>>(),
            entries
        );
        assert_eq!(acl[1].id, "fd00::1");
    }
}

#[test]
fn invalid_entries() {
    for text in [
        "",
        "world:anyone",
        "world:anyone:",
        "world:anyone:rx",
        "world:anyone:r,",
        ":a:r",
        "sasl::r",
        "x509:CN=a,O=b",
    ] {
        assert_eq!(parse(text), Err(InvalidAcl::Syntax), "{text}");
    }
    assert_eq!(parse("world:all:r"), Err(InvalidAcl::World));
    for text in ["digest:app:r", "digest:app::r", "digest:app:password:r"] {
        assert_eq!(parse(text), Err(InvalidAcl::Digest), "{text}");
    }
}

#[test]
fn only_digests_are_masked() {
    let acl = parse(&format!("{DIGEST},other:a:x:r,other:a:b:r,digest:me:x:r")).unwrap();
    assert_eq!(
        format(&acl),
        "digest:app:x:cdrwa,other:a:x:r,other:a:b:r,digest:me:x:r"
    );
    assert_eq!(
        acl.iter().filter_map(masked_user).collect::<Vec<_>>(),
        ["me"]
    );
}
