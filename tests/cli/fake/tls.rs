//! The TLS side of the fake servers of `zk`: their stages, and real handshakes with the
//! certificates in their Secrets.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use base64::prelude::*;
use rustls::RootCertStore;
use rustls::ServerConfig;
use rustls::crypto::ring::cipher_suite::TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::server::WebPkiClientVerifier;
use serde_json::Value;
use tokio_rustls::TlsAcceptor;

#[derive(Default)]
pub(crate) struct TlsState {
    /// The stage of each server's latest pod.
    pub(crate) stages: BTreeMap<u8, String>,
    /// The same for the quorum ports alone.
    quorum_stages: BTreeMap<u8, String>,
    /// The stages that ran at the same time, although such servers cannot connect to each other.
    pub(crate) conflicts: Vec<String>,
    /// The last version of each Secret.
    pub(crate) secrets: BTreeMap<String, Value>,
    /// A server whose kubelet does not update its volumes, and the Secrets that it still has.
    pub(crate) stale: Option<(u8, BTreeMap<String, Value>)>,
    /// The Secret of `--tls-secret` that each server's latest pod mounts.
    external: BTreeMap<u8, Option<String>>,
    /// The servers that close every connection to their TLS client port. A pod's annotation
    /// `fault=handshake` adds its server, and `fault=none` removes it.
    pub(crate) resetting: BTreeSet<u8>,
    /// Whether the servers offer only a cipher suite that needs an RSA key.
    pub(crate) needs_rsa: bool,
    /// The pod of each handshake that a client began, and the stages at that time.
    pub(crate) handshakes: Vec<String>,
    /// How long a server waits before it answers a handshake.
    pub(crate) handshake_delay: Option<Duration>,
}

impl TlsState {
    /// Records a server's pod, and returns its stage.
    pub(crate) fn start<'a>(&mut self, id: u8, pod: &'a Value) -> &'a str {
        let variable = |name: &str| {
            let mut all = pod["spec"]["containers"][0]["env"].as_array()?.iter();
            all.find(|it| it["name"] == name)?["value"].as_str()
        };
        let mode = variable("ZK_TLS").unwrap_or("off");
        let stage = match variable("ZK_QUORUM_TLS").unwrap_or(mode) {
            "both" | "only" => "required",
            stage => stage,
        };
        self.stages.insert(id, mode.to_owned());
        self.quorum_stages.insert(id, stage.to_owned());
        if pod["metadata"]["annotations"]["fault"] == "handshake" {
            self.resetting.insert(id);
        } else if pod["metadata"]["annotations"]["fault"] == "none" {
            self.resetting.remove(&id);
        }
        let mut volumes = pod["spec"]["volumes"].as_array().into_iter().flatten();
        let external = volumes.find(|it| it["name"] == "kubectl-zk-external");
        let external = external.and_then(|it| it["secret"]["secretName"].as_str());
        self.external.insert(id, external.map(str::to_owned));
        let connects = |from: &str, to: &str| match from {
            "off" | "accepting" => to != "required",
            _ => to != "off",
        };
        if !self
            .quorum_stages
            .values()
            .all(|it| connects(it, stage) && connects(stage, it))
        {
            self.conflicts.push(format!("{:?}", self.quorum_stages));
        }
        mode
    }

    /// Records a handshake, and returns its delay.
    pub(crate) fn begin_handshake(&mut self, pod: &str) -> Option<Duration> {
        self.handshakes.push(format!("{pod} {:?}", self.stages));
        self.handshake_delay
    }

    /// Returns `None` unless the port has TLS and a usable certificate.
    pub(crate) fn acceptor(&self, pod: &str, port: u16) -> Option<TlsAcceptor> {
        let (ensemble, id) = pod.strip_suffix("-0")?.rsplit_once("-server-")?;
        if ensemble != "zk" {
            let secret = self.secrets.get(&format!("{ensemble}-quorum-tls"))?;
            return (port == 2888).then(|| self.with_secret(secret, None, port))?;
        }
        let id: u8 = id.parse().ok()?;
        let quorum = self.quorum_stages.get(&id).filter(|it| *it != "off")?;
        let stale = self.stale.as_ref().filter(|it| it.0 == id);
        let secrets = stale.map_or(&self.secrets, |it| &it.1);
        let secret = secrets.get(match port {
            2182 if self.stages[&id] != "off" => "zk-client-tls",
            2888 if quorum == "required" => "zk-quorum-tls",
            3888 => "zk-quorum-tls",
            _ => return None,
        })?;
        let external = self.external.get(&id).filter(|_| port == 2182);
        self.with_secret(
            secret,
            external.and_then(|it| secrets.get(it.as_ref()?)),
            port,
        )
    }

    pub(crate) fn with_secret(
        &self,
        secret: &Value,
        external: Option<&Value>,
        port: u16,
    ) -> Option<TlsAcceptor> {
        let certificates = |secret, key| {
            CertificateDer::pem_slice_iter(decoded(secret, key).as_bytes())
                .flatten()
                .collect::<Vec<_>>()
        };
        let mut provider = rustls::crypto::ring::default_provider();
        if self.needs_rsa {
            provider.cipher_suites = vec![TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256];
        }
        let provider = Arc::new(provider);
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates(secret, "ca.crt"));
        let mut verifier =
            WebPkiClientVerifier::builder_with_provider(roots.into(), provider.clone());
        if port == 2182 {
            verifier = verifier.allow_unauthenticated();
        }
        let config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_client_cert_verifier(verifier.build().ok()?);
        let load = |secret| {
            let key = PrivateKeyDer::from_pem_slice(decoded(secret, "tls.key").as_bytes()).ok()?;
            config
                .clone()
                .with_single_cert(certificates(secret, "tls.crt"), key)
                .ok()
        };
        let external = external.and_then(load);
        Some(Arc::new(external.or_else(|| load(secret))?).into())
    }
}

/// A value of a Secret, which is empty if the key is missing.
pub(crate) fn decoded(secret: &Value, key: &str) -> String {
    let encoded = secret["data"][key].as_str().unwrap_or_default();
    String::from_utf8(BASE64_STANDARD.decode(encoded).unwrap()).unwrap()
}
