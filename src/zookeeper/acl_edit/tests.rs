//! Tests each edit, and that it is idempotent and leaves other users' entries alone.

use super::*;

const OTHERS: &str = "1,world,anyone 31,digest,app2:old 31,x509,CN=app2 31,sasl,app:old";

/// Parses entries of the form `PERMISSIONS,SCHEME,ID`.
fn acl(text: &str) -> Vec<Acl> {
    let entry = |text: &str| {
        let parts: Vec<&str> = text.split(',').collect();
        Acl {
            perms: parts[0].parse().unwrap(),
            scheme: parts[1].to_owned(),
            id: parts[2].to_owned(),
        }
    };
    text.split(' ').map(entry).collect()
}

#[track_caller]
fn assert_edit(edit: AclEdit<'_>, before: &str, after: &str) {
    assert_eq!(edit.apply(&acl(before)), Some(acl(after)));
    let [before, after] = [before, after].map(|it| acl(&format!("{OTHERS} {it}")));
    assert_eq!(edit.apply(&after), None);
    assert_eq!(edit.apply(&before), Some(after));
    assert_eq!(edit.apply(&acl(OTHERS)), None);
}

#[test]
fn a_new_password_gets_only_the_permissions_of_the_old_one() {
    let (old, new) = ("app:old", "app:new");
    let both = "3,digest,app:old 3,digest,app:new 31,digest,app:other";
    assert_edit(
        AclEdit::Add { old, new },
        "3,digest,app:old 31,digest,app:other",
        both,
    );
    assert_edit(
        AclEdit::Replace { old, new },
        both,
        "3,digest,app:new 31,digest,app:other",
    );
    assert_edit(
        AclEdit::Replace { old, new },
        "5,digest,app:old",
        "5,digest,app:new",
    );
}

#[test]
fn reassigning_replaces_every_password_of_the_user() {
    let identities = &[("digest", "app:new".to_owned()), ("sasl", "app".to_owned())];
    assert_edit(
        AclEdit::Reassign {
            user: "app",
            identities,
        },
        "3,digest,app:lost 3,digest,app:revoked",
        "3,digest,app:new 3,sasl,app",
    );
}

#[test]
fn revoking_never_leaves_an_empty_acl() {
    assert_edit(
        AclEdit::Revoke { user: "app" },
        "31,digest,app:old 31,digest,app:new 31,x509,CN=app 31,sasl,app",
        "31,digest,app:revoked",
    );
}
