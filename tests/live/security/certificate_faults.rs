//! Damages the TLS Secrets. `status` must name each fault, and the command that it prints must heal it.

use std::path::Path;

use rcgen::CertificateParams;
use rcgen::DnType;
use rcgen::Issuer;
use rcgen::KeyPair;
use serde_json::json;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::await_until;
use crate::security::client::Client;
use crate::security::fixture;
use crate::security::fixture::await_fix;
use crate::security::fixture::plugin;
use crate::security::quorum_ports;

const DOMAINS: [&str; 2] = ["quorum", "client"];

/// Stores a certificate that the ensemble's CA did not issue, and returns the fix.
#[track_caller]
fn store_wrong(zk: &Ensemble<'_>, domain: &str) -> String {
    let (key, mut params) = (KeyPair::generate().unwrap(), CertificateParams::default());
    params
        .distinguished_name
        .push(DnType::CommonName, "stranger");
    let certificate = params.self_signed(&key).unwrap();
    let name = format!("zk-{domain}-tls");
    fixture::patch_secret(
        zk,
        &name,
        &json!({"tls.crt": certificate.pem(), "tls.key": key.serialize_pem()}),
    );
    await_fix(
        zk,
        "bad-certificate",
        &format!("Secret {name} has a certificate from CN=stranger"),
    )
}

/// Stores an expired certificate of the ensemble's CA, and returns the fix.
#[track_caller]
fn store_expired(zk: &Ensemble<'_>, domain: &str) -> String {
    let [ca, ca_key] =
        ["tls.crt", "tls.key"].map(|key| fixture::secret(zk, &format!("zk-{domain}-ca"), key));
    let issuer = Issuer::from_ca_cert_pem(&ca, KeyPair::from_pem(&ca_key).unwrap()).unwrap();
    let (key, mut params) = (KeyPair::generate().unwrap(), CertificateParams::default());
    params.not_after = rcgen::date_time_ymd(2020, 1, 2);
    let certificate = params.signed_by(&key, &issuer).unwrap();
    let name = format!("zk-{domain}-tls");
    fixture::patch_secret(
        zk,
        &name,
        &json!({"tls.crt": certificate.pem(), "tls.key": key.serialize_pem()}),
    );
    await_fix(
        zk,
        "bad-certificate",
        &format!("Secret {name} has a certificate that expired on 2020-01-02"),
    )
}

/// Runs the fix for both domains. A peer, and a client with its old files, must then be admitted.
#[track_caller]
fn heal(zk: &Ensemble<'_>, files: &Path, commands: &[String; 2]) {
    assert_eq!(commands[0], commands[1]);
    run_hint(&commands[0]);
    zk.await_no_findings();
    quorum_ports::admit_the_quorum_certificate(zk);
    assert_eq!(Client::new(zk).x509(files).get("/app/data"), "value");
}

pub(super) fn wrong(zk: &Ensemble<'_>, files: &Path) {
    let commands = DOMAINS.map(|domain| store_wrong(zk, domain));
    for domain in DOMAINS {
        fixture::await_served(zk, domain, "issuer", "CN=stranger");
    }
    zk.roll("restart")
        .exits_with(1)
        .stderr_contains("Secret zk-quorum-tls has a certificate from CN=stranger");
    heal(zk, files, &commands);
}

pub(super) fn expired(zk: &Ensemble<'_>, files: &Path) {
    let commands = DOMAINS.map(|domain| store_expired(zk, domain));
    for domain in DOMAINS {
        fixture::await_served(zk, domain, "notAfter", "2020-01-02");
    }
    heal(zk, files, &commands);
}

pub(super) fn missing(zk: &Ensemble<'_>, files: &Path) {
    let commands = DOMAINS.map(|domain| {
        let name = format!("zk-{domain}-tls");
        fixture::patch_secret(zk, &name, &json!({"tls.crt": ""}));
        await_fix(
            zk,
            "bad-certificate",
            &format!("Secret {name} has no certificate"),
        )
    });
    heal(zk, files, &commands);
}

/// The server's pod is deleted too, and its successor cannot mount the Secrets.
pub(super) fn deleted_secrets(zk: &Ensemble<'_>, files: &Path) {
    let names = DOMAINS.map(|domain| format!("zk-{domain}-tls"));
    for name in &names {
        fixture::delete_secret(zk, name);
    }
    zk.delete_pods();
    let commands =
        names.map(|name| await_fix(zk, "bad-certificate", &format!("Secret {name} is missing")));
    heal(zk, files, &commands);
}

/// Renews `files`, because clients need the new CA.
pub(super) fn deleted_authorities(zk: &Ensemble<'_>, files: &Path) {
    let commands = DOMAINS.map(|domain| {
        let name = format!("zk-{domain}-ca");
        fixture::delete_secret(zk, &name);
        await_fix(zk, "no-ca", &format!("Secret {name} is missing"))
    });
    assert_eq!(commands[0], commands[1]);
    run_hint(&commands[0]).stderr_contains("clients need the new CA");
    let client = Client::new(zk).x509(files);
    assert_eq!(client.get("/app/data"), "value");

    plugin(zk, &format!("tls client zk app -o {}", files.display())).ok();
    run_hint(&format!(
        "{} --yes",
        await_fix(zk, "old-ca", "the old client CA")
    ));
    zk.await_no_findings();
    quorum_ports::admit_the_quorum_certificate(zk);
    assert_eq!(client.get("/app/data"), "value");
}

/// Of three servers, one restarts with a wrong certificate. It rejoins without another restart.
pub(super) fn follower_restarts_with_a_wrong_certificate(zk: &Ensemble<'_>) {
    let id = zk.follower();
    let fix = store_wrong(zk, "quorum");
    zk.namespace.kubectl(&["delete", "pod", &zk.pod(id)]).ok();
    zk.await_state(id, "looking");
    assert_eq!(await_fix(zk, "bad-certificate", "CN=stranger"), fix);
    await_until("the handshakes show the certificate", || {
        plugin(zk, "tls status zk -o json")
            .stdout
            .contains("is from CN=stranger, which is not trusted")
    });
    let container = fixture::container(zk, id);
    run_hint(&fix);
    zk.await_no_findings();
    assert_eq!(fixture::container(zk, id), container);
}
