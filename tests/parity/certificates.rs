//! Generates two CAs and the server and client certificates with openssl, once.

use std::path::Path;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::sync::OnceLock;

use rustls::RootCertStore;
use rustls::ServerConfig;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::server::WebPkiClientVerifier;
use tempfile::TempDir;

use crate::x509_v1::AlsoV1;

/// The names of a server's certificate, and who signs it.
const SERVERS: [(&str, &str, &str); 3] = [
    (
        "https",
        "ca",
        "DNS:localhost,DNS:api.test,IP:127.0.0.1,IP:0.0.0.0",
    ),
    ("named", "ca", "DNS:named.test"),
    ("stranger", "stranger-ca", "DNS:localhost,IP:127.0.0.1"),
];

/// The names of the client certificates.
const CLIENTS: [&str; 2] = ["alice", "bob"];

/// A client whose certificate is X.509 v1.
const V1_CLIENT: &str = "vera";

const CONFIG: &str = "[req]\ndistinguished_name = none\n[none]\n[authority]\nbasicConstraints = critical, CA:TRUE\n\
    keyUsage = critical, keyCertSign\n[client]\nextendedKeyUsage = clientAuth\n";

/// A directory with `NAME.crt` and `NAME.key` of each.
pub(crate) struct Certificates(TempDir);

pub(crate) fn certificates() -> &'static Certificates {
    static MADE: OnceLock<Certificates> = OnceLock::new();
    MADE.get_or_init(make)
}

fn make() -> Certificates {
    let made = Certificates(tempfile::tempdir().unwrap());
    std::fs::write(made.file("openssl", "cnf"), CONFIG).unwrap();
    for authority in ["ca", "stranger-ca"] {
        made.issue(authority, "-extensions authority");
    }
    for (name, authority, names) in SERVERS {
        made.issue(
            name,
            &format!("-CA {authority}.crt -CAkey {authority}.key -addext subjectAltName={names}"),
        );
    }
    for name in CLIENTS {
        made.issue(name, "-CA ca.crt -CAkey ca.key -extensions client");
    }
    made.issue_expired();
    made.issue_v1();
    made
}

impl Certificates {
    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }

    /// A TLS server configuration with this certificate and optional client authentication.
    pub(crate) fn server(&self, name: &str) -> Arc<ServerConfig> {
        let mut roots = RootCertStore::empty();
        roots.add(self.read("ca")).unwrap();
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let clients = WebPkiClientVerifier::builder_with_provider(roots.into(), provider.clone());
        let clients = clients.allow_unauthenticated().build().unwrap();
        let v1_key = provider
            .key_provider
            .load_private_key(self.key(V1_CLIENT))
            .unwrap();
        let clients = Arc::new(AlsoV1 {
            others: clients,
            certificate: self.read(V1_CLIENT),
            key: v1_key.public_key().unwrap().to_vec().into(),
        });
        let key = self.key(name);
        let config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_client_cert_verifier(clients)
            .with_single_cert(vec![self.read(name)], key);
        Arc::new(config.unwrap())
    }

    /// The name of the client that owns this certificate.
    pub(crate) fn whose(&self, certificate: &CertificateDer<'_>) -> &'static str {
        let known = CLIENTS
            .iter()
            .chain([&V1_CLIENT])
            .find(|name| self.read(name).as_ref() == certificate.as_ref());
        known.copied().unwrap_or("a stranger")
    }

    /// Generates a key and its certificate.
    fn issue(&self, name: &str, how: &str) {
        self.openssl(&format!(
            "req -x509 -days 10 {} -out {name}.crt {how}",
            new_key(name)
        ));
    }

    /// Issues a certificate that expired yesterday.
    fn issue_expired(&self) {
        std::fs::write(
            self.file("expired", "cnf"),
            "subjectAltName=DNS:localhost,IP:127.0.0.1\n",
        )
        .unwrap();
        self.openssl(&format!("req -new {} -out expired.csr", new_key("expired")));
        self.openssl("x509 -req -in expired.csr -CA ca.crt -CAkey ca.key -days -1 -extfile expired.cnf -out expired.crt");
    }

    /// Before 3.2, OpenSSL issues version 1 whenever there are no extensions; since then it must be asked to.
    fn issue_v1(&self) {
        let (name, signer) = (V1_CLIENT, "-CA ca.crt -CAkey ca.key");
        self.openssl(&format!("req -new {} -out {name}.csr", new_key(name)));
        self.openssl(&format!(
            "x509 -req -in {name}.csr {signer} -days 10 -out {name}.crt"
        ));
        let is_v1 = || {
            self.openssl(&format!("x509 -in {name}.crt -noout -text"))
                .contains("Version: 1 (0x0)")
        };
        if !is_v1() {
            self.issue(name, &format!("{signer} -x509v1"));
        }
        assert!(is_v1());
    }

    fn key(&self, name: &str) -> PrivateKeyDer<'static> {
        PrivateKeyDer::from_pem_file(self.file(name, "key")).unwrap()
    }

    fn openssl(&self, words: &str) -> String {
        let output = Command::new("openssl")
            .args(words.split(' '))
            .current_dir(self.path())
            .output()
            .unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "openssl {words}: {said}");
        String::from_utf8(output.stdout).unwrap()
    }

    fn read(&self, name: &str) -> CertificateDer<'static> {
        CertificateDer::from_pem_file(self.file(name, "crt")).unwrap()
    }

    fn file(&self, name: &str, kind: &str) -> PathBuf {
        self.path().join(format!("{name}.{kind}"))
    }
}

fn new_key(name: &str) -> String {
    let curve = "-newkey ec -pkeyopt ec_paramgen_curve:P-256";
    format!("-config openssl.cnf -nodes {curve} -keyout {name}.key -subj /CN={name}")
}
