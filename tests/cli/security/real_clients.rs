//! Compares the plugin's verdict on a `--tls-secret` with real handshakes of Java and OpenSSL.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::preflight;
use crate::security::put_secret;

const HERE: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/tests/cli/security/real_clients"
);

/// The cases in which the plugin differs from a bare JVM on purpose, with its verdict.
const EXCEPTIONS: [(&str, &str); 4] = [
    // The pods do not load these keys.
    ("leaf-p521", ""),
    ("leaf-rsa1024", ""),
    // The pods reorder the chain.
    ("reversed", "java openssl"),
    // Java ignores the dates of a certificate that is itself trusted.
    ("self-signed-expired", ""),
];

#[track_caller]
pub(super) fn run(directory: &Path, program: &str, args: &[&str]) -> String {
    let output = Command::new(program)
        .args(args)
        .current_dir(directory)
        .output();
    let output = output.unwrap_or_else(|why| panic!("{program}: {why}; hack/packages installs it"));
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the clients that can connect according to the plugin, and its messages.
async fn verdict(directory: &Path) -> (&'static str, String) {
    let world = preflight::world(3);
    let files = ["tls.crt", "tls.key", "ca.crt"]
        .map(|it| (it, fs::read_to_string(directory.join(it)).unwrap()));
    put_secret(
        &world,
        "own",
        &files.each_ref().map(|(key, text)| (*key, &**text)),
    );
    let outcome = world
        .zk("create zk --tls --tls-secret own --dry-run=server")
        .await;
    let clients = if outcome.stderr.contains("error: Secret own") {
        ""
    } else if outcome
        .succeeded()
        .stderr
        .contains("OpenSSL cannot connect")
    {
        "java"
    } else if outcome.stderr.contains("Java clients cannot connect") {
        "openssl"
    } else {
        "java openssl"
    };
    (clients, outcome.stderr)
}

#[tokio::test(start_paused = true)]
async fn the_plugin_knows_which_clients_accept_a_certificate() {
    let directory = tempfile::tempdir().unwrap();
    let directory = directory.path();
    run(directory, "bash", &[&format!("{HERE}/generate.sh")]);
    let results = run(
        directory,
        "java",
        &[
            "-XX:TieredStopAtLevel=1",
            &format!("{HERE}/Handshakes.java"),
        ],
    );
    assert!(100 < results.lines().count(), "{results}");
    let mut differences = Vec::new();
    for line in results.lines() {
        let (case, real) = line.split_once(' ').unwrap_or((line, ""));
        let expected = EXCEPTIONS
            .iter()
            .find(|it| it.0 == case)
            .map_or(real, |it| it.1);
        let (clients, said) = verdict(&directory.join("cases").join(case)).await;
        if clients != expected {
            differences.push(format!(
                "{case}: [{clients}] instead of [{expected}]\n{said}"
            ));
        }
    }
    assert!(differences.is_empty(), "{}", differences.concat());
}
