//! A server keeps serving whatever another tool writes into the Secrets that it has mounted.

use std::path::Path;

use serde_json::json;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::client::Client;
use crate::security::fixture;

const PASSWORD: &str = "k7${Qx}p2 ${user.name}${{a}}${/}\"\\&пароль\r\n";

/// Issues a certificate, runs `commands` on it, and stores the result in the Secret `pub`. An
/// annotation makes the kubelet update the volume at once.
#[track_caller]
fn store(namespace: &Namespace, directory: &Path, commands: &str) {
    let name = &namespace.name;
    let mut shell = testbed::shell(&format!(
        r#"set -eo pipefail
        ec='-newkey ec -pkeyopt ec_paramgen_curve:P-256'
        [ -e ca.crt ] || openssl req -x509 $ec -nodes -days 99 -subj /CN=company -keyout ca.key -out ca.crt
        ca='-CA ca.crt -CAkey ca.key'
        new() {{ openssl req -x509 -nodes -days 90 -keyout tls.key -out tls.crt -addext basicConstraints=CA:FALSE \
            -addext 'subjectAltName=DNS:*.{name}.svc,DNS:*.{name}.svc.cluster.local' "$@"; }}
        traditional() {{ openssl pkey -traditional -in tls.key -out key; mv key tls.key; }}
        {commands}
        kubectl create secret generic pub --from-file=tls.key,tls.crt,ca.crt --dry-run=client -o json | kubectl apply -n {name} -f -
        kubectl annotate pods --all -n {name} --overwrite stored="$(date +%s%N)""#
    ));
    shell.current_dir(directory);
    run(shell, None).ok();
}

#[track_caller]
fn await_logged(zk: &Ensemble<'_>, text: &str) {
    await_until(&format!("the pod logs: {text}"), || {
        let log = zk.namespace.kubectl(&["logs", &zk.pod(1)]).stdout;
        assert!(
            !log.contains("property Qx"),
            "the log has a part of the password"
        );
        log.lines()
            .any(|it| it.starts_with("kubectl-zk: ") && it.contains(text))
    });
}

#[live_test(tier = full, area = tls, minutes = 3)]
fn take_no_server_down() {
    let (namespace, directory) = (Namespace::new("unusable"), tempfile::tempdir().unwrap());
    let store = |commands: &str| store(&namespace, directory.path(), commands);
    store("new $ec $ca -subj /CN=first");
    let zk = &namespace.create(
        "zk",
        &["--replicas=1", "--tls", "--tls-secret=pub", "--sasl"],
    );
    let container = fixture::container(zk, 1);

    store("new -newkey rsa:2048 $ca -subj /CN=pkcs1; traditional");
    fixture::await_served(zk, "client", "subject", "CN=pkcs1");
    store(
        r"new $ec $ca -subj /CN=untidy; traditional; cat ca.crt tls.crt | tr -d '\n' >chain; mv chain tls.crt; sed -i 's/$/ \r/' tls.*",
    );
    fixture::await_served(zk, "client", "subject", "CN=untidy");

    for (commands, reason) in [
        ("new $ec -subj /", "empty issuer"),
        ("new -newkey ed25519 $ca -subj /CN=other", "not an RSA key"),
        ("new $ec $ca -subj /", "neither a subject"),
        // Only Java can tell that the rest are unusable.
        (
            r"new $ec $ca -subj /CN=damaged; traditional; sed -Ei '2s/^(.{20}).{8}/\1AAAAAAAA/' tls.key",
            "SSLHandshakeException",
        ),
        (
            "new $ec $ca -subj /CN=large -addext nsComment=$(printf %033000d 0)",
            "SSLProtocolException",
        ),
    ] {
        store(commands);
        await_logged(zk, reason);
        fixture::await_served(zk, "client", "subject", "CN=untidy");
    }
    fixture::await_fix(zk, "rejected-secret", "Secret pub: Java cannot use it");
    zk.roll("restart")
        .exits_with(1)
        .stderr_contains("did not load Secret pub");
    assert_eq!(fixture::container(zk, 1), container);

    fixture::delete_secret(zk, "pub");
    fixture::patch_secret(zk, "zk-user-kubectl-zk", &json!({"password": PASSWORD}));
    zk.delete_pods();
    await_logged(zk, "Secret pub is not loaded: it does not exist");
    zk.await_state(1, "serving");
    fixture::await_served(zk, "client", "subject", "CN=zk servers");
    Client::new(zk)
        .sasl("kubectl-zk", PASSWORD)
        .create("/app", "value");
    store("new $ec $ca -subj /CN=again");
    fixture::await_served(zk, "client", "subject", "CN=again");
}
