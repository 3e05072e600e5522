//! The plugin's verdicts on certificates hold for a real client, and its hints heal.

use std::fs;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::security::client::Client;
use crate::security::external_certificate::shell;
use crate::security::fixture;
use crate::security::fixture::await_fix;
use crate::security::fixture::plugin;

/// Reads the user's znode with the files in its Secret.
#[track_caller]
fn assert_client_works(zk: &Ensemble<'_>) {
    let files = tempfile::tempdir().unwrap();
    for key in ["ca.crt", "tls.crt", "tls.key"] {
        fs::write(
            files.path().join(key),
            fixture::secret(zk, "zk-tls-app", key),
        )
        .unwrap();
    }
    assert_eq!(Client::new(zk).x509(files.path()).get("/app"), "value");
    plugin(zk, "connection-string zk --for java --login app --verify")
        .exits_with(0)
        .stderr_contains("with the certificate in the client's Secret");
    zk.await_no_findings();
}

fn logs_in_with_a_secret_of_another_namespace(zk: &Ensemble<'_>) {
    let application = zk.namespace.beside("application");
    let name = &application.name;
    let line = format!("tls client zk web --secret-name certs --secret-namespace {name}");
    for mode in ["server", "none", "none"] {
        plugin(zk, &format!("{line} --dry-run={mode}")).ok();
    }
    assert_eq!(
        application.get("secret", "certs")["type"],
        "kubernetes.io/tls"
    );
    plugin(
        zk,
        "znode create zk /web value --acl x509:CN=web:cdrwa --login web",
    )
    .ok();
    assert!(
        plugin(zk, "znode get zk /web --login web")
            .ok()
            .contains("value")
    );
    plugin(zk, "znode rm zk /web --login web").ok();
    assert!(
        plugin(zk, "tls status zk -o json")
            .ok()
            .contains(&format!("{name}/certs"))
    );
    application.kubectl(&["delete", "secret", "certs"]).ok();
}

#[live_test(tier = full, area = tls, minutes = 2)]
fn a_client_secret_follows_new_cas_and_a_companys_chain() {
    let namespace = Namespace::new("client-view");
    let zk = &namespace.create("zk", &["--replicas=1", "--tls=only", "--require-auth=x509"]);
    for line in [
        "user create zk app --path /app",
        "tls client zk app --secret",
        "znode set zk /app value --login app",
        "tls rotate zk --ca",
        "tls rotate zk --drop-old-ca",
    ] {
        plugin(zk, line).ok();
    }
    assert_client_works(zk);
    logs_in_with_a_secret_of_another_namespace(zk);

    let directory = tempfile::tempdir().unwrap();
    let (files, name) = (directory.path(), &namespace.name);
    shell(files, &format!(
        "issue() {{ openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=$1 -keyout $1.key -out $1.crt \"${{@:2}}\"; }}
        issue ca
        issue middle -CA ca.crt -CAkey ca.key
        issue tls -CA middle.crt -CAkey middle.key -addext 'subjectAltName=DNS:*.{name}.svc'"
    ));
    let update = "update --tls-secret company";
    shell(files, &zk.roll(update).exits_with(1).hinted()[0]);
    let refused = zk
        .roll(update)
        .exits_with(1)
        .stderr_contains("append the intermediate CAs");
    shell(
        files,
        &format!("cat middle.crt >>tls.crt\n{}", refused.hinted()[0]),
    );
    zk.roll(update).ok();
    run_hint(&await_fix(
        zk,
        "client-secret",
        "has a ca.crt that does not verify",
    ));
    assert_client_works(zk);
}
