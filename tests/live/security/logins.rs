//! `user`, `--sasl` and `--require-auth sasl` on one server without TLS, as a real client sees them.

use serde_json::json;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::holding_proxy::HoldingProxy;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::security::client::AUTH_FAILED;
use crate::security::client::Client;
use crate::security::client::LOGIN_REQUIRED;
use crate::security::client::NO_AUTH;
use crate::security::fixture;
use crate::security::fixture::plugin;
use crate::security::quorum_ports;

#[live_test(tier = gate, area = users, minutes = 2)]
fn digest_sasl_and_the_superuser() {
    let namespace = Namespace::new("logins");
    // From 3.9.6, servers refuse DIGEST-MD5 by default.
    let zk = &namespace.create("zk", &["--replicas=1", "--image=zookeeper:3.9.7"]);
    quorum_ports::refuse_plaintext(zk);
    digest_user(zk);
    sasl_users(zk);
    require_sasl(zk);
    interrupted_superuser_rotation(zk);
}

#[live_test(tier = full, area = users, minutes = 3)]
fn users_whose_secrets_and_templates_others_write() {
    let namespace = Namespace::new("own-logins");
    let zk = &namespace.create("zk", &["--replicas=1", "--sasl"]);
    let template = namespace.get("statefulset", "zk-server-1")["spec"]["template"].take();
    let sync = || {
        let set = json!({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "zk-server-1"}, "spec": {"template": template}});
        let apply = [
            "apply",
            "--server-side",
            "--force-conflicts",
            "--field-manager=argocd-controller",
            "-f-",
        ];
        namespace.kubectl_with(&apply, Some(&set.to_string())).ok();
    };
    sync();
    let (own, create) = (
        Client::new(zk).digest("app", "pä${ss}wört"),
        "user create zk app --path /app",
    );
    own.create("/app", "value");
    plugin(zk, &format!("{create} --dry-run"))
        .exits_with(0)
        .stderr_contains("would be locked out");
    namespace.apply(
        &json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "zk-user-app"},
        "stringData": {"username": "app", "password": "pä${ss}wört", "note": "kept"}}),
    );
    plugin(zk, create)
        .exits_with(1)
        .stderr_contains("--force-conflicts");
    assert_eq!(users(zk), [""; 0]);
    plugin(zk, &format!("{create} --force-conflicts")).ok();
    assert_eq!(own.get("/app"), "value");
    assert_eq!(plugin(zk, "znode get zk /app --login app").ok(), "value");

    sync();
    run_hint(&fixture::await_fix(
        zk,
        "no-login",
        "the pod template of server 1",
    ));
    fixture::patch_secret(zk, "zk-user-app", &json!({"password": "second"}));
    assert_eq!(sasl_login(zk, "app").get("/app"), AUTH_FAILED);
    assert_eq!(users(zk), ["app zk-user-app digest changed"]);
    run_hint(&fixture::await_fix(
        zk,
        "no-login",
        "are locked out of znodes",
    ));
    assert_eq!(sasl_login(zk, "app").get("/app"), "value");
    assert_eq!(Client::new(zk).digest("app", "second").get("/app"), "value");
    assert_eq!(fixture::secret(zk, "zk-user-app", "note"), "kept");
    zk.await_no_findings();
}

/// The rows of `user list`, with single spaces.
#[track_caller]
fn users(zk: &Ensemble<'_>) -> Vec<String> {
    let table = plugin(zk, "user list zk").ok();
    table
        .lines()
        .skip(1)
        .map(|row| row.split_whitespace().collect::<Vec<_>>().join(" "))
        .collect()
}

/// `znode get` is refused without a login, and succeeds with each flag that its hint names.
#[track_caller]
fn assert_znode_hint_works(zk: &Ensemble<'_>, path: &str, acl: &str) {
    let get = format!("znode get zk {path}");
    let refused = plugin(zk, &get)
        .exits_with(1)
        .stderr_contains("NoAuth")
        .stderr_contains(acl);
    let hint = refused
        .stderr
        .lines()
        .find_map(|it| it.strip_prefix("hint: use "));
    let (login, superuser) = hint.unwrap().split_once(", or ").unwrap();
    for flag in [login, superuser] {
        assert_eq!(plugin(zk, &format!("{get} {flag}")).ok(), "value");
    }
}

fn digest_user(zk: &Ensemble<'_>) {
    let container = fixture::container(zk, 1);
    let login = || Client::new(zk).digest("solr", &fixture::password(zk, "solr"));
    plugin(zk, "user create zk solr --path /solr")
        .exits_with(0)
        .stderr_contains("ACLs are not inherited");
    assert_eq!(fixture::secret(zk, "zk-user-solr", "username"), "solr");
    let old = login();
    old.create("/solr/data", "value");
    assert_znode_hint_works(zk, "/solr/data", "digest:solr:x:cdrwa");
    assert_eq!(Client::new(zk).get("/solr"), NO_AUTH);
    assert_eq!(
        Client::new(zk).digest("solr", "wrong").get("/solr"),
        NO_AUTH
    );

    let changed = plugin(zk, "user passwd zk solr").exits_with(0);
    assert_eq!(users(zk), ["solr zk-user-solr digest rotating"]);
    let new = login();
    assert_eq!(old.get("/solr/data"), "value");
    assert_eq!(new.get("/solr/data"), "value");
    old.create("/solr/late", "written with the old password");
    plugin(zk, "znode get zk /solr/late --login solr").ok();

    run_hint(&changed.hinted()[0]);
    assert_eq!(users(zk), ["solr zk-user-solr digest set"]);
    assert_eq!(old.get("/solr/data"), NO_AUTH);
    assert_eq!(new.get("/solr/late"), "written with the old password");

    plugin(zk, "user delete zk solr").ok();
    assert_eq!(users(zk), [""; 0]);
    assert!(zk.namespace.get("secret", "zk-user-solr").is_null());
    assert_eq!(new.get("/solr/data"), NO_AUTH);
    assert_eq!(fixture::container(zk, 1), container);
}

fn sasl_login<'a>(zk: &'a Ensemble<'a>, user: &str) -> Client<'a> {
    Client::new(zk).sasl(user, &fixture::password(zk, user))
}

/// Users from before `--sasl` can log in, and each change of users restarts the server.
fn sasl_users(zk: &Ensemble<'_>) {
    let restarts = |line: &str| {
        let container = fixture::container(zk, 1);
        plugin(zk, line).ok();
        assert_ne!(fixture::container(zk, 1), container, "{line}");
    };
    plugin(zk, "user create zk kafka").ok();
    plugin(zk, "user create zk guest").ok();
    restarts("update zk --sasl");
    let (old, guest) = (sasl_login(zk, "kafka"), sasl_login(zk, "guest"));
    old.create("/kafka", "value");
    assert_znode_hint_works(zk, "/kafka", "sasl:kafka:cdrwa");
    assert_eq!(guest.get("/kafka"), NO_AUTH);

    restarts("user delete zk guest");
    assert_eq!(guest.get("/kafka"), AUTH_FAILED);
    assert_eq!(users(zk), ["kafka zk-user-kafka digest,sasl set"]);

    restarts("user passwd zk kafka");
    assert_eq!(old.get("/kafka"), AUTH_FAILED);
    assert_eq!(sasl_login(zk, "kafka").get("/kafka"), "value");
    // The old password still has its digest entries.
    assert_eq!(users(zk), ["kafka zk-user-kafka digest,sasl rotating"]);
    plugin(zk, "user passwd zk kafka --drop-old").ok();
}

fn require_sasl(zk: &Ensemble<'_>) {
    let (kafka, update) = (sasl_login(zk, "kafka"), "update --require-auth sasl");
    let (anonymous, _logged_in) = (Client::new(zk).hold(), kafka.hold());
    zk.roll(update)
        .exits_with(1)
        .stderr_contains(&format!("client {} has no SASL login", anonymous.address))
        .stderr_contains("1 client would be cut off");
    anonymous.close(zk);
    zk.roll(update).ok();
    assert_znode_hint_works(zk, "/kafka", "sasl:kafka:cdrwa");
    assert_eq!(kafka.get("/kafka"), "value");
    assert_eq!(Client::new(zk).get("/"), LOGIN_REQUIRED);
    assert_eq!(
        Client::new(zk).digest("any", "body").get("/"),
        LOGIN_REQUIRED
    );
}

/// The command is killed when the Secret has the new password and the server still has the old one.
fn interrupted_superuser_rotation(zk: &Ensemble<'_>) {
    let superuser =
        || sasl_login(zk, "kafka").digest("super", &fixture::secret(zk, "zk-identity", "password"));
    // Only the superuser can read the znodes of a deleted user.
    let reads = |client: &Client<'_>| client.get("/solr/data");
    let (old, line) = (superuser(), ["user", "passwd", "zk", "--superuser"]);
    plugin(
        zk,
        "znode create zk /own value --superuser --acl auth::cdrwa",
    )
    .ok();
    let proxy = HoldingProxy::holding("POST", "/eviction");
    let running = Running::start(zk.namespace.zk_command(proxy.kubeconfig(), &line));
    proxy.await_caught();
    running.kill();
    let new = superuser();
    assert_eq!([&old, &new].map(reads), ["value", NO_AUTH]);

    zk.namespace.user_for("operator", &["user"]).zk(&line).ok();
    assert_eq!([&old, &new].map(reads), [NO_AUTH, "value"]);
    assert_eq!(old.get("/own"), NO_AUTH);
    assert!(zk.namespace.get("secret", "zk-identity")["data"]["previousPassword"].is_null());
    zk.await_no_findings();
}
