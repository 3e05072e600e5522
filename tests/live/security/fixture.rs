//! Helpers of the security tests: commands, Secrets, findings and handshakes.

use std::path::Path;
use std::process::Command;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use serde_json::json;
use tempfile::TempDir;

use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// Runs `kubectl zk LINE --yes`, with enough time for a rolling restart.
pub(crate) fn plugin(zk: &Ensemble<'_>, line: &str) -> Run {
    let args: Vec<&str> = line.split(' ').chain(["--yes"]).collect();
    run(
        killed_after(
            "540",
            &zk.namespace.zk_command(testbed::kubeconfig(), &args),
        ),
        None,
    )
}

/// A script of this directory, in the cluster's network. Debian's Python has kazoo.
pub(super) fn python(script: &str) -> Command {
    let mut python = testbed::inside("/usr/bin/python3");
    python.arg(format!(
        "{}/tests/live/security/{script}",
        env!("CARGO_MANIFEST_DIR")
    ));
    python
}

#[track_caller]
pub(crate) fn secret(zk: &Ensemble<'_>, name: &str, key: &str) -> String {
    let secret = zk.namespace.get("secret", name);
    let Some(encoded) = secret["data"][key].as_str() else {
        panic!("Secret {name} has no {key}")
    };
    String::from_utf8(STANDARD.decode(encoded).unwrap()).unwrap()
}

#[track_caller]
pub(crate) fn password(zk: &Ensemble<'_>, user: &str) -> String {
    secret(zk, &format!("{}-user-{user}", zk.name), "password")
}

#[track_caller]
pub(super) fn patch_secret(zk: &Ensemble<'_>, name: &str, values: &Value) {
    let patch = json!({"stringData": values}).to_string();
    zk.namespace
        .kubectl(&["patch", "secret", name, "--patch", &patch])
        .ok();
}

#[track_caller]
pub(super) fn delete_secret(zk: &Ensemble<'_>, name: &str) {
    zk.namespace.kubectl(&["delete", "secret", name]).ok();
}

/// Returns a directory with the files of `tls client` for the user `app`.
#[track_caller]
pub(super) fn client_files(zk: &Ensemble<'_>) -> TempDir {
    let files = tempfile::tempdir().unwrap();
    plugin(
        zk,
        &format!("tls client {} app -o {}", zk.name, files.path().display()),
    )
    .ok();
    files
}

#[track_caller]
pub(super) fn client_address(zk: &Ensemble<'_>) -> String {
    zk.namespace
        .field("service", &format!("{}-client", zk.name), ".spec.clusterIP")
}

/// The id of a server's container, which changes with every kind of restart.
#[track_caller]
pub(super) fn container(zk: &Ensemble<'_>, id: u8) -> String {
    zk.namespace.field(
        "pod",
        &zk.pod(id),
        ".status.containerStatuses[0].containerID",
    )
}

/// Waits until `status` has a finding with this id and text, and returns the command that it prints.
#[track_caller]
pub(super) fn await_fix(zk: &Ensemble<'_>, id: &str, text: &str) -> String {
    await_some(&format!("status reports {id}: {text}"), || {
        let status = zk.status();
        let mut findings = status["findings"].as_array()?.iter();
        let finding =
            findings.find(|it| it["id"] == id && it["message"].to_string().contains(text))?;
        finding["fix"].as_str().map(str::to_owned)
    })
}

/// Waits until server 1 presents a certificate at this port, `quorum` or `client`, whose field in
/// `tls status` starts with `value`.
#[track_caller]
pub(super) fn await_served(zk: &Ensemble<'_>, port: &str, field: &str, value: &str) {
    let line = format!(
        "tls status {} -o=jsonpath={{.items[?(@.port==\"{port}\")].certificate.{field}}}",
        zk.name
    );
    await_until(&format!("the {port} port presents {field} {value}"), || {
        plugin(zk, &line).stdout.starts_with(value)
    });
}

/// Waits until OpenSSL, with the `ca.crt` in `files`, accepts the certificate at this IP address,
/// both for the address and for the DNS name of `service`.
#[track_caller]
pub(super) fn await_verified(zk: &Ensemble<'_>, files: &Path, address: &str, service: &str) {
    let host = format!("{service}.{}.svc", zk.namespace.name);
    await_until(
        &format!("the certificate is valid for {address} and {host}"),
        || {
            let mut openssl = killed_after("30", &testbed::inside("openssl"));
            openssl.args([
                "s_client",
                "-verify_return_error",
                "-connect",
                &format!("{address}:2182"),
            ]);
            openssl
                .args(["-verify_ip", address, "-verify_hostname", &host, "-CAfile"])
                .arg(files.join("ca.crt"));
            run(openssl, None).code == Some(0)
        },
    );
}
