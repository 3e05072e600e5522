//! `--tls-secret` with an RSA certificate of another CA.

use std::path::Path;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::client::Client;
use crate::security::fixture;
use crate::security::fixture::await_fix;

/// Runs a shell script in a directory.
#[track_caller]
pub(super) fn shell(directory: &Path, script: &str) {
    let mut shell = testbed::shell(&format!("set -eo pipefail\n{script}"));
    shell.current_dir(directory);
    run(shell, None).ok();
}

/// Stores a certificate and a new key in the Secret `company`.
#[track_caller]
fn issue(zk: &Ensemble<'_>, ca: &Path, subject: &str, key_flags: &str) {
    let (namespace, address) = (&zk.namespace.name, fixture::client_address(zk));
    shell(ca, &format!(
                "openssl genrsa {key_flags} -out tls.key 2048
            openssl req -x509 -key tls.key -CA ca.crt -CAkey ca.key -days 90 -subj /CN={subject} \
                -addext basicConstraints=CA:FALSE \
                -addext subjectAltName='DNS:*.{namespace}.svc,DNS:*.{namespace}.svc.cluster.local,IP:{address}' -out tls.crt
            kubectl create secret generic company --from-file tls.crt,tls.key,ca.crt --dry-run=client -o json |
                kubectl apply -n {namespace} -f -"));
}

pub(super) fn is_converted_renewed_and_replaced(zk: &Ensemble<'_>, files: &Path) {
    let directory = tempfile::tempdir().unwrap();
    let (ca, address) = (directory.path(), fixture::client_address(zk));
    shell(
        ca,
        "openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=company -keyout ca.key -out ca.crt",
    );
    issue(zk, ca, "first", "-traditional");
    zk.roll("update --tls-secret company").ok();
    fixture::await_served(zk, "client", "subject", "CN=first");
    fixture::await_verified(zk, ca, &address, "zk-client");

    let container = fixture::container(zk, 1);
    issue(zk, ca, "renewed", "");
    fixture::await_served(zk, "client", "subject", "CN=renewed");
    assert_eq!(
        Client::new(zk).x509(files).tls(ca).get("/app/data"),
        "value"
    );
    assert_eq!(fixture::container(zk, 1), container);
    zk.await_no_findings();

    fixture::delete_secret(zk, "company");
    run_hint(&await_fix(
        zk,
        "bad-certificate",
        "Secret company is missing",
    ));
    zk.await_no_findings();
    fixture::await_verified(zk, files, &address, "zk-client");
}
