//! Checks whom the peer and election ports of a single server admit.

use std::fs;
use std::path::Path;

use tempfile::NamedTempFile;

use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::run;
use crate::security::fixture;

const ANSWERED: &str = "answered answered\n";

#[track_caller]
fn greet(zk: &Ensemble<'_>, transport: &str, identity: Option<&Path>) -> String {
    let address = zk.namespace.field("pod", &zk.pod(1), ".status.podIP");
    let mut peer = fixture::python("peer.py");
    peer.args([&address, transport]).args(identity);
    run(peer, None).ok()
}

/// Returns a file with a Secret's key and certificate.
fn identity(zk: &Ensemble<'_>, secret: &str) -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    fs::write(
        &file,
        ["tls.key", "tls.crt"]
            .map(|key| fixture::secret(zk, secret, key))
            .concat(),
    )
    .unwrap();
    file
}

#[track_caller]
pub(super) fn refuse_plaintext(zk: &Ensemble<'_>) {
    assert_eq!(greet(zk, "plain", None), "refused refused\n");
    admit_the_quorum_certificate(zk);
}

#[track_caller]
pub(super) fn admit_the_quorum_certificate(zk: &Ensemble<'_>) {
    let quorum = identity(zk, "zk-quorum-tls");
    assert_eq!(greet(zk, "tls", Some(quorum.path())), ANSWERED);
}

/// `files` are those of `tls client`.
#[track_caller]
pub(super) fn admit_only_the_quorum_certificate(zk: &Ensemble<'_>, files: &Path) {
    let (client, client_port) = (
        files.join("tls-combined.pem"),
        identity(zk, "zk-client-tls"),
    );
    for (transport, identity) in [
        ("plain", None),
        ("tls", None),
        ("tls", Some(client.as_path())),
        ("tls", Some(client_port.path())),
    ] {
        assert_eq!(
            greet(zk, transport, identity),
            "refused refused\n",
            "{transport} {identity:?}"
        );
    }
    admit_the_quorum_certificate(zk);
}
