//! Updates that lock clients out fail, and their way back works.

use crate::create_failures::run_hint;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::security::fixture::plugin;

/// The plugin's certificate has an ECDSA key.
const ONLY_RSA: &str = "--config ssl.enabledProtocols=TLSv1.2 --config ssl.ciphersuites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";

#[live_test(tier = full, area = tls, minutes = 5)]
fn a_failed_handshake_and_a_silent_server_are_undone() {
    let namespace = Namespace::new("broken-rollout");
    let zk = namespace.create(
        "zk",
        &["--replicas", "1", "--tls", "--require-auth", "sasl"],
    );
    let stopped = zk.roll(&format!("update {ONLY_RSA}")).exits_with(1);
    let stopped = stopped.stderr_contains("ensemble zk: server 1: a client's TLS handshake fails");
    let undo = format!("{} --yes", stopped.hinted().last().unwrap());
    let undone = run_hint(&undo);
    assert!(!undone.stderr.contains("continuing"), "{undone:?}");

    // The server cannot load its key with a password, and needs it for plaintext connections too.
    let before = zk.uids();
    let silenced = plugin(
        &zk,
        "update zk --config ssl.keyStore.passwordPath=/data/myid --timeout 60s",
    );
    assert_ne!(silenced.code, Some(0), "{silenced:?}");
    await_until("the new server has opened its port", || {
        let started = namespace.field("pod", &zk.pod(1), ".status.containerStatuses[0].started");
        zk.uids() != before && started == "true"
    });
    run_hint(&undo).stderr_contains("restart server 1, which is not serving");
    zk.await_healthy();
}
