//! Logins and ACLs: what a refusal says, the audit, and that no password or hash is printed.

use crate::fake::operations::digest;
use crate::fake::trace;
use crate::fake::traffic::SessionFault::Meanwhile;
use crate::znode::Fixture;

/// Only the user `app` has access to `/a/own`. Everyone may read `/a/shared`.
fn with_user() -> Fixture {
    let zk = Fixture::new(&["/a/own/child", "/a/shared", "/a/z"]);
    zk.run_verb("user create zk app", None).succeeded();
    zk.ok("acl set zk /a/own digest:app:x:cdrwa --yes");
    zk.ok("acl set zk /a/shared world:anyone:r,auth::cdrwa --login app");
    zk
}

#[test]
fn a_refusal_shows_the_acl_the_identities_and_the_flag() {
    let zk = with_user();
    zk.write_file("wrong", b"guess\n");
    zk.write_file("right", (zk.password("zk-user-app") + "\r\n").as_bytes());
    insta::assert_snapshot!(zk.transcript(&[
        "get zk /a/own",
        "create zk /a/shared/new",
        "get zk /a/own --login app --password-file DIR/wrong",
        "get zk /a/own --superuser --password-file DIR/wrong",
        "get zk /a/own --login nobody",
        "acl set zk /a digest:nobody:x:cdrwa",
    ]), @r#"
    $ get zk /a/own (exit 1)
    error: cannot read znode "/a/own": the znode's ACL does not allow it (NoAuth)
    hint: the ACL of "/a/own" is digest:app:x:cdrwa
    hint: this session is anonymous (ip:127.0.0.1)
    hint: use --login app, or --superuser
    $ create zk /a/shared/new (exit 1)
    error: cannot create znode "/a/shared/new": the znode's ACL does not allow it (NoAuth)
    hint: the ACL of "/a/shared" is world:anyone:r,digest:app:x:cdrwa
    hint: this session is anonymous (ip:127.0.0.1)
    hint: use --login app, or --superuser
    $ get zk /a/own --login app --password-file DIR/wrong (exit 1)
    error: cannot read znode "/a/own": the znode's ACL does not allow it (NoAuth)
    hint: the ACL of "/a/own" is digest:app:x:cdrwa
    hint: this session is user app (ip:127.0.0.1, digest:app)
    hint: check the password and --auth-scheme, or use --superuser
    $ get zk /a/own --superuser --password-file DIR/wrong (exit 1)
    error: cannot read znode "/a/own": the znode's ACL does not allow it (NoAuth)
    hint: the ACL of "/a/own" is digest:app:x:cdrwa
    hint: this session is user super (ip:127.0.0.1, digest:super)
    hint: the server does not accept the superuser's password, which it reads only when it starts
    $ get zk /a/own --login nobody (exit 1)
    error: cannot log in: Secret zk-user-nobody does not exist
    hint: for a login that kubectl zk does not manage, add --password-file FILE
    $ acl set zk /a digest:nobody:x:cdrwa (exit 1)
    error: the password hash of user "nobody" is unknown
    hint: replace x with the hash, or log in as that user and write auth::PERMISSIONS
    "#);
    zk.ok("get zk /a/own --login app");
    zk.ok("get zk /a/own --superuser");
    zk.world.api.deny("get secrets");
    zk.fails("get zk /a/own", "the ACL of \"/a/own\" is unknown");
    zk.ok("get zk /a/own --login app --password-file DIR/right");
}

#[test]
fn a_walk_goes_past_refused_znodes_and_counts_them() {
    let zk = Fixture::new(&["/a/b/hidden", "/a/c", "/a/z"]);
    zk.tree(|tree| {
        tree.protect("/a/b", "sasl:app:r");
        tree.protect("/a/c", "sasl:app:r");
        tree.protect("/a/z", "world:anyone:rw");
    });
    for verb in ["ls -R", "tree", "find", "du", "acl get -R", "acl audit"] {
        let outcome = zk.run(&format!("{verb} zk /a -o json"));
        let (stdout, stderr) = (&outcome.failed().stdout, &outcome.stderr);
        assert!(
            stdout.contains("\"refused\": 2")
                && stdout.contains("/a/z")
                && !stdout.contains("hidden"),
            "{outcome}"
        );
        assert!(
            stderr.contains("may not read 2 znodes") && !stderr.contains("one moment"),
            "{outcome}"
        );
        zk.fails(
            &format!("{verb} zk /a -o wide"),
            "not a picture of one moment",
        );
    }
    zk.fails("cp zk -r zk:/a DIR/a", "nothing was copied");
    zk.fails(
        "acl set zk /a world:anyone:ra -R --yes",
        "nothing was changed",
    );
    assert!(!zk.file("a").exists() && zk.requests(&["setacl"]).is_empty());
}

#[test]
fn no_output_has_a_password_or_a_hash() {
    let zk = with_user();
    let mut said = zk.transcript(&["get zk /a/own -v9", "rm zk /a -r --yes -v9"]);
    for login in ["--superuser", "--login app"] {
        for line in [
            "acl set zk /a/own digest:app:x:cdrwa,digest:super:x:r",
            "acl set zk /a/own auth::cdrwa,digest:app:x:ra",
            "stat zk /a/own",
            "get zk /a/own -o yaml",
            "du zk /a/own -o json",
            "acl get zk /a -R",
            "acl audit zk /a -o json",
        ] {
            let output = zk
                .run(&format!("{line} {login} --v=9"))
                .succeeded()
                .to_string();
            assert!(output.contains("digest:app:x:"), "{line}: {output}");
            said += &output;
        }
    }
    let mistake = zk.run("acl set zk /a digest:app:hunter2:cdrwa").stderr;
    assert!(
        mistake.contains("never the password") && !mistake.contains("hunter2"),
        "{mistake}"
    );
    said += &trace::captured();
    for (user, secret) in [("app", "zk-user-app"), ("super", "zk-identity")] {
        let password = zk.password(secret);
        let id = digest(&format!("{user}:{password}"));
        assert!(
            !said.contains(&password) && !said.contains(&id[user.len() + 1..]),
            "{said}"
        );
    }
}

#[test]
fn a_masked_hash_is_never_stored() {
    let zk = with_user();
    zk.ok("cp zk -r zk:/a/shared DIR/shared");
    for source in ["zk:/a/shared", "DIR/shared"] {
        zk.fails(
            &format!("cp zk -r {source} zk:/copy"),
            "would lock that user out",
        );
    }
    zk.ok("cp zk -r zk:/a/shared zk:/copy --superuser");
    zk.ok("set zk /copy x --login app");
    zk.fails("set zk /copy x", "NoAuth");
}

#[test]
fn an_acl_that_changed_meanwhile_is_not_replaced() {
    let zk = Fixture::new(&["/a"]);
    zk.fault(
        "setacl",
        1,
        Meanwhile(|tree| tree.znode("/a").acl_version += 1),
    );
    zk.fails("acl set zk /a world:anyone:ra", "BadVersion");
}

#[test]
fn the_audit_groups_subtrees() {
    let zk = with_user();
    zk.properties(&[]);
    zk.tree(|tree| {
        tree.protect("/a/own/safe", "world:anyone:r");
        tree.protect("/a/own/sasl", "sasl:app:rwcda");
    });
    insta::assert_snapshot!(zk.ok("acl audit zk /a --superuser"), @r"
    PATH           ZNODES   PROBLEMS                                            ACL
    /a             2        world-write,world-admin,world-create,world-delete   world:anyone:cdrwa
    /a/own         1        world-delete                                        digest:app:x:cdrwa
    /a/own/child   1        world-write,world-admin,world-create                world:anyone:cdrwa
    /a/own/sasl    1        unsatisfiable                                       sasl:app:cdrwa
    /a/shared      1        world-delete                                        world:anyone:r,digest:app:x:cdrwa
    ");
    zk.properties(&[("zookeeper.skipACL", "yes")]);
    assert!(
        zk.run("acl audit zk /a/z")
            .stderr
            .contains("runs with skipACL")
    );
}

#[test]
fn an_anonymous_session_needs_no_secret() {
    let zk = Fixture::new(&[]);
    zk.world.api.take_needed_permissions();
    zk.ok("create zk /a");
    assert_eq!(
        Vec::from_iter(zk.world.api.take_needed_permissions()),
        ["list pods"]
    );
    assert_eq!(zk.requests(&["auth"]), []);
    let role = zk.run_verb("rbac znode.anonymous", None).stdout;
    assert!(
        role.contains("pods/portforward") && !role.contains("secrets"),
        "{role}"
    );
    zk.world.api.deny("list pods");
    zk.fails("get zk /a", "kubectl zk rbac znode.anonymous --for");
}

#[test]
fn x_keeps_the_hash_of_the_current_acl() {
    let (zk, id) = (Fixture::new(&[]), digest("other:secret"));
    zk.tree(|tree| tree.protect("/a", &format!("digest:{id}:rwcda")));
    zk.ok("acl set zk /a digest:other:x:ra --superuser");
    assert_eq!(zk.tree(|tree| tree.acl("/a")), format!("digest:{id}:ra"));
}

/// A server would add the plugin's own login, which anonymous commands use too.
#[test]
fn auth_is_expanded_by_the_plugin_where_a_login_is_required() {
    let zk = Fixture::with_flags("--tls=only --require-auth x509", &[]);
    zk.run_verb("user create zk app", None).succeeded();
    zk.ok("create zk /a --acl auth::r --login app");
    let acl = zk.requests(&["create"]).pop().unwrap().acl;
    assert!(
        acl.iter()
            .all(|it| it.scheme != "auth" && it.id.contains("app")),
        "{acl:?}"
    );
    zk.ok("get zk /a --login app");
}

#[test]
fn a_session_with_the_plugins_login_is_not_called_anonymous() {
    let zk = Fixture::with_flags("--require-auth sasl", &["/a"]);
    zk.tree(|tree| tree.protect("/a", "sasl:app:r"));
    zk.fails(
        "get zk /a",
        "this session has only the plugin's own login (ip:127.0.0.1, sasl:kubectl-zk)",
    );
}
