//! ACLs beside other writers, ACLs that lock the session out, and ACLs that disagree with the Secrets.

use crate::fake::Outcome;
use crate::fake::operations::digest;
use crate::fake::traffic::SessionFault::Meanwhile;
use crate::znode::Fixture;

fn with_user(flags: &str) -> Fixture {
    let zk = Fixture::with_flags(flags, &["/a/b"]);
    zk.run_verb("user create zk app", None).succeeded();
    zk
}

/// Another client creates an open znode before each of the first changes of an ACL.
fn beside_a_writer(znodes: usize) -> Fixture {
    let zk = with_user("");
    for number in 1..=znodes {
        zk.fault(
            "setacl",
            number,
            Meanwhile(|tree| tree.add([format!("/a/{}", tree.nodes.len())])),
        );
    }
    zk
}

/// The ACLs have an earlier password of the user, after these other entries.
fn with_stale_hash(others: &str) -> Fixture {
    let zk = with_user("");
    zk.tree(|tree| {
        tree.protect("/", "world:anyone:r");
        for path in ["/a", "/a/b"] {
            tree.protect(path, &format!("{others}digest:{}:rwcda", digest("app:old")));
        }
    });
    zk
}

#[track_caller]
fn assert_says(outcome: &Outcome, text: &str) {
    assert!(outcome.stderr.contains(text), "{outcome}");
}

#[test]
fn a_recursive_change_includes_new_znodes() {
    for acl in [
        "digest:app:x:cdrwa --superuser",
        "auth::cdrwa --login app",
        "digest:app:x:r --login app",
    ] {
        let zk = beside_a_writer(5);
        assert_eq!(
            zk.ok(&format!("acl set zk /a {acl} -R --yes")),
            "7 ACLs changed at /a\n"
        );
        assert!(!zk.ok("acl get zk /a -R --superuser").contains("world"));
    }
}

#[test]
fn a_recursive_change_fails_if_znodes_stay_open() {
    let line = "acl set zk /a digest:app:x:cdrwa -R --yes";
    beside_a_writer(100).fails(&format!("{line} --superuser"), "left 2 znodes");
    assert_says(with_user("").run(line).succeeded(), "not listed again");
    let zk = beside_a_writer(1);
    zk.fails(line, "may no longer list them");
    assert_eq!(
        zk.ok(&format!("{line} --superuser")),
        "1 ACL changed at /a\n"
    );
}

#[test]
fn only_the_sessions_credentials_avert_a_lock_out() {
    let zk = with_user("--tls");
    for id in [
        "x509:CN=app",
        "sasl:app",
        &format!("digest:{}", digest("app:other")),
    ] {
        let outcome = zk.answering("n", &format!("acl set zk /a {id}:cdrwa --login app"));
        assert_says(outcome.failed(), "this session will lose");
    }
    zk.ok("create zk /c/d -p --acl digest:app:x:cdrwa --login app");
    zk.run_verb("tls client zk app --secret", None).succeeded();
    zk.ok("acl set zk /a x509:CN=app:cdrwa --login app");
}

#[test]
fn the_id_of_an_auth_entry_is_not_dropped_silently() {
    let zk = with_user("");
    for verb in [
        "create zk /c --acl",
        "cp zk zk:/c zk:/d --acl",
        "acl set zk /a",
    ] {
        let outcome = zk.run(&format!("{verb} auth:bob:hunter2:cdrwa --login app"));
        assert_eq!(outcome.exit.code(), 2, "{outcome}");
        assert_says(&outcome, "digest:USER:x");
        assert!(!outcome.to_string().contains("hunter2"));
        zk.ok(&format!("{verb} auth:app:hunter2:cdrwa --login app"));
    }
    assert_eq!(zk.run("create zk /e --acl auth::r --login app").stderr, "");
}

#[test]
fn a_refusal_explains_a_stale_hash_and_its_hint_repairs_it() {
    for others in ["", "world:anyone:r,"] {
        let zk = with_stale_hash(others);
        let refused = zk.run("set zk /a x --login app");
        assert_says(refused.failed(), "not in the Secret of user app");
        zk.type_hint(&refused.stderr);
        zk.ok("set zk /a/b x --login app");
    }
}

#[test]
fn x_replaces_a_stale_hash_after_a_question() {
    let (zk, line) = (with_stale_hash(""), "acl set zk /a digest:app:x:cdrwa");
    zk.write_file("old", b"old");
    let kept = zk.run(&format!("{line} --login app --password-file DIR/old"));
    assert_says(kept.succeeded(), "x keeps that hash");
    assert_says(
        zk.answering("n", &format!("{line} --superuser")).failed(),
        "lose access",
    );
    assert_eq!(
        zk.ok(&format!("{line} --superuser -R --yes")),
        "2 ACLs changed at /a\n"
    );
    zk.ok("set zk /a/b x --login app");
}

#[test]
fn the_audit_compares_entries_with_the_secrets() {
    let zk = with_stale_hash("world:anyone:r,");
    for line in ["user create zk gone", "user delete zk gone --yes"] {
        zk.run_verb(line, None).succeeded();
    }
    for user in ["gone", "solr"] {
        let acl = format!("world:anyone:r,digest:{}:w", digest(&format!("{user}:old")));
        zk.tree(|tree| tree.protect(&format!("/a/{user}"), &acl));
    }
    let line = "acl audit zk /a --superuser -o jsonpath={.items[*].problems[*]}";
    assert_eq!(zk.ok(line), "stale-password deleted-user unknown-user");
    zk.type_hint(&zk.run(line).stderr);
    assert_eq!(zk.ok(line), "deleted-user unknown-user");
    assert_says(
        zk.run("acl audit zk /a").succeeded(),
        "hid some password hashes",
    );
    zk.world.api.deny("get secrets");
    assert_says(
        zk.run("acl audit zk /a").succeeded(),
        "may not get Secret zk-identity",
    );
}
