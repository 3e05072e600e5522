//! The drill for a lost namespace, and a restore that is older than a revocation.

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::security::client::Client;
use crate::security::client::NO_AUTH;
use crate::security::fixture;
use crate::security::fixture::plugin;
use crate::transcripts::lines_below;

#[live_test(tier = full, area = backup, minutes = 2)]
fn the_old_client_logs_in_after_the_namespace_is_lost() {
    let namespace = Namespace::new("recovery");
    let zk = &namespace.create("zk", &["--replicas=1", "--tls=only", "--require-auth=sasl"]);
    plugin(zk, "user create zk app --path /app").ok();
    plugin(zk, "tls client zk app --secret").ok();
    for (name, id) in [("password", "sasl:app"), ("certificate", "x509:CN=app")] {
        plugin(
            zk,
            &format!("znode create zk /app/{name} by-{name} --acl {id}:r --superuser"),
        )
        .ok();
    }
    let client = java_client(zk);

    let folder = tempfile::tempdir().unwrap();
    let lines = lines_below("docs/recovery.md", "## The namespace is lost");
    assert_eq!(lines.len(), 5, "{lines:?}");
    for line in lines {
        let line = match line.strip_suffix(" drill") {
            Some(start) => format!("{start} {}", namespace.name),
            None => line,
        };
        run_hint(&format!("cd {} && {line}", folder.path().display()));
    }

    // A node routes a new Service after a delay, and `zkCli.sh` does not repeat a read.
    await_until("the client Service accepts connections", || {
        let connect = ["bash", "-c", ": </dev/tcp/zk-client/2182"];
        zk.in_pod(1, &connect).code == Some(0)
    });
    let shell = ["exec", "-i", &zk.pod(1), "--", "bash"];
    let read = namespace.kubectl_with(&shell, Some(&client)).ok();
    for value in ["by-password", "by-certificate"] {
        assert!(read.lines().any(|it| it == value), "DATA LOSS: {read}");
    }
    plugin(zk, "status zk --exit-code").ok();
    plugin(zk, "znode get zk /app/certificate --login app").ok();
}

/// Returns a script that runs `zkCli.sh` with the password, certificate and CA that `app` has now.
fn java_client(zk: &Ensemble<'_>) -> String {
    let [ca, key, certificate] =
        ["ca.crt", "tls.key", "tls.crt"].map(|it| fixture::secret(zk, "zk-tls-app", it));
    let (password, namespace) = (fixture::password(zk, "app"), &zk.namespace.name);
    format!(
        r#"set -e
cd "$(mktemp -d)"
echo '{ca}' >ca.pem
echo '{key}{certificate}' >client.pem
echo 'Client {{ org.apache.zookeeper.server.auth.DigestLoginModule required
  username="app" password="{password}"; }};' >jaas.conf
export JVMFLAGS="-Xmx48m -XX:TieredStopAtLevel=1 -Djava.security.auth.login.config=jaas.conf
  -Dzookeeper.fips-mode=false -Dzookeeper.client.secure=true
  -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
  -Dzookeeper.ssl.trustStore.location=ca.pem -Dzookeeper.ssl.keyStore.location=client.pem"
for name in password certificate; do
  zkCli.sh -server zk-client.{namespace}.svc:2182 get /app/$name </dev/null
done
"#
    )
}

#[live_test(tier = full, area = backup, minutes = 2)]
fn an_older_backup_revives_no_password() {
    let namespace = Namespace::new("revoked");
    let zk = &namespace.create("zk", &["--replicas=1"]);
    let login = |user| Client::new(zk).digest(user, &fixture::password(zk, user));
    let [old, gone] = ["app", "gone"].map(|user| {
        plugin(zk, &format!("user create zk {user} --path /{user}")).ok();
        login(user).create(&format!("/{user}/data"), "value");
        login(user)
    });
    let other = Client::new(zk).digest("solr", "its own");
    other.create("/solr", "value");
    // Two ACLs of the backup become equal: one with both passwords, and one with the new one.
    plugin(zk, "user passwd zk app").ok();
    let new = login("app");
    new.create("/app/late", "value");
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("zk.tgz").display().to_string();
    plugin(zk, &format!("backup zk -o {file}")).ok();
    plugin(zk, "user passwd zk app --drop-old").ok();
    plugin(zk, "user delete zk gone").ok();
    let assert_current = || {
        assert_eq!([old.get("/app/data"), gone.get("/gone/data")], [NO_AUTH; 2]);
        assert_eq!(
            [
                new.get("/app/data"),
                new.get("/app/late"),
                other.get("/solr")
            ],
            ["value"; 3]
        );
    };

    plugin(
        zk,
        &format!("restore zk --from {file} --confirm zk --no-backup"),
    )
    .ok();
    assert_current();

    plugin(zk, "znode rm zk /app/late --superuser").ok();
    plugin(zk, "znode rm zk /gone -r --superuser").ok();
    plugin(zk, &format!("restore zk --from {file} --path /")).ok();
    assert_current();

    let secrets = namespace.kubectl(&["get", "secrets", "-o=yaml"]).ok();
    plugin(zk, "delete zk --delete-data").ok();
    namespace
        .kubectl_with(&["create", "-f", "-"], Some(&secrets))
        .ok();
    plugin(zk, &format!("create zk --from {file}")).ok();
    assert_current();
    plugin(zk, "status zk --exit-code").ok();
}
