//! TLS over a stream to a server.
//!
//! The handshake does not verify the server's certificate. Over a port-forward, the API server and
//! the kubelet guarantee which pod responds. Any other caller must check the presented chain.

use std::collections::BTreeSet;
use std::io;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::sync::OnceLock;

use rustls::CertificateError;
use rustls::ClientConfig;
use rustls::DigitallySignedStruct;
use rustls::Error;
use rustls::ProtocolVersion;
use rustls::SignatureScheme;
use rustls::client::ResolvesClientCert;
use rustls::client::danger::HandshakeSignatureValid;
use rustls::client::danger::ServerCertVerified;
use rustls::client::danger::ServerCertVerifier;
use rustls::crypto;
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::ServerName;
use rustls::pki_types::UnixTime;
use rustls::pki_types::pem::PemObject as _;
use rustls::sign::CertifiedKey;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::cluster::api_client::x509_v1_client_tls::identity;
use crate::cluster::server::stream::Stream;
use crate::cluster::server::stream::Unreachable;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::distinguished_name;
use crate::ensemble::observed::security_state::Handshake;
use crate::ensemble::observed::tls_client_credentials::Tls;

/// Performs the handshake. In TLS 1.3, a rejected client finds out only at the first read.
pub(super) async fn connect(stream: Box<dyn Stream>, tls: &Tls) -> io::Result<Box<dyn Stream>> {
    Ok(handshake(stream, tls, Arc::default()).await?)
}

/// Like `connect`, but also returns the server's certificate, followed by those of its issuers.
pub(super) async fn connect_with_chain(
    stream: Box<dyn Stream>,
    tls: &Tls,
) -> io::Result<(Box<dyn Stream>, Vec<Certificate>)> {
    let server = Arc::<AnyCertVerifier>::default();
    let stream = handshake(stream, tls, server.clone()).await?;
    Ok((stream, server.certificates().collect()))
}

/// Whether the server presents a certificate, even if it then rejects a client without one.
pub(crate) async fn offers_tls(stream: Box<dyn Stream>) -> bool {
    let pod = Arc::<AnyCertVerifier>::default();
    drop(handshake(stream, &Tls::default(), pod.clone()).await);
    pod.chain.get().is_some()
}

/// Returns what a server presents and trusts, even if it then rejects a client without a certificate.
pub(super) async fn inspect(stream: Box<dyn Stream>) -> io::Result<Handshake> {
    let pod = Arc::<AnyCertVerifier>::default();
    let failure = match handshake(stream, &Tls::default(), pod.clone()).await {
        Ok(mut stream) => {
            // An election port serves one connection at a time, so the server must see this one end.
            drop(stream.write_all(b"ruok").await);
            drop(stream.flush().await);
            drop(stream.read_u8().await);
            io::Error::other("its certificate cannot be read")
        }
        Err(error) if pod.trusted.get().is_none() => return Err(error),
        Err(error) => error,
    };
    let mut chain = pod.certificates();
    Ok(Handshake {
        certificate: chain.next().ok_or(failure)?,
        issuers: chain.collect(),
        trusted: pod.trusted.get().cloned().unwrap_or_default(),
    })
}

/// Succeeds if the server accepts a client certificate. In TLS 1.3, the client's handshake ends
/// before the server has judged it.
pub(super) async fn present(
    stream: Box<dyn Stream>,
    domain: TrustDomain,
    tls: &Tls,
) -> io::Result<()> {
    let mut stream = handshake(stream, tls, Arc::default()).await?;
    if domain == TrustDomain::Client {
        stream.write_all(b"srvr").await?;
        stream.flush().await?;
        return stream.read_u8().await.map(drop);
    }
    // An election port answers only members, so a session ticket or an orderly close is the proof.
    stream.get_mut().1.send_close_notify();
    stream.flush().await?;
    let closed = stream.read(&mut [0]).await;
    let session = stream.get_ref().1;
    if 0 < session.tls13_tickets_received()
        || session.protocol_version() == Some(ProtocolVersion::TLSv1_2)
    {
        return Ok(());
    }
    closed.map(drop)
}

/// Whether a failed handshake would fail for other clients too.
pub(crate) fn is_reset(why: &Unreachable, ensemble: &Ensemble) -> bool {
    let unsupported = ["ProtocolVersion", "incompatible", "Unsupported"];
    match why {
        Unreachable::Closed(text) if text.contains("HandshakeFailure") => {
            shares_cipher_suite(ensemble)
        }
        Unreachable::Closed(text) => !unsupported.iter().any(|it| text.contains(it)),
        other => *other == Unreachable::Refused,
    }
}

/// rustls has only the AEAD suites of TLS 1.3 and ECDHE, while other clients may have more.
pub(crate) fn shares_cipher_suite(ensemble: &Ensemble) -> bool {
    let is_shared = |suite: &str| {
        let is_legacy = suite.contains("_WITH_") && !suite.contains("_ECDHE_");
        !is_legacy && !suite.contains("_CBC_")
    };
    let suites = ensemble.config.get("ssl.ciphersuites");
    suites.is_none_or(|all| all.split(',').any(is_shared))
}

async fn handshake(
    stream: Box<dyn Stream>,
    tls: &Tls,
    pod: Arc<AnyCertVerifier>,
) -> io::Result<Box<TlsStream<Box<dyn Stream>>>> {
    let connector = TlsConnector::from(Arc::new(config(tls, pod).map_err(io::Error::other)?));
    let name = ServerName::from(Ipv4Addr::LOCALHOST);
    Ok(Box::new(Box::pin(connector.connect(name, stream)).await?))
}

fn config(Tls(pem): &Tls, pod: Arc<AnyCertVerifier>) -> Result<ClientConfig, Error> {
    let config = ClientConfig::builder_with_provider(crypto::ring::default_provider().into());
    let config = config.with_safe_default_protocol_versions()?.dangerous();
    let config = config.with_custom_certificate_verifier(pod.clone());
    let chain = CertificateDer::pem_slice_iter(pem)
        .map_while(Result::ok)
        .collect();
    match PrivateKeyDer::from_pem_slice(pem) {
        Ok(key) => Ok(config.with_client_cert_resolver(identity(chain, key)?)),
        Err(_) => Ok(config.with_client_cert_resolver(pod)),
    }
}

/// Accepts any certificate whose key the server holds, and records what the server sent.
#[derive(Debug, Default)]
struct AnyCertVerifier {
    chain: OnceLock<Vec<Vec<u8>>>,
    /// The CAs in the server's request for a client certificate.
    trusted: OnceLock<BTreeSet<String>>,
}

impl AnyCertVerifier {
    fn certificates(&self) -> impl Iterator<Item = Certificate> {
        let chain = self.chain.get().into_iter().flatten();
        chain.map_while(|der| Certificate::from_der(der))
    }
}

impl ResolvesClientCert for AnyCertVerifier {
    fn resolve(&self, authorities: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.trusted.get_or_init(|| {
            authorities
                .iter()
                .filter_map(|it| distinguished_name(it))
                .collect()
        });
        None
    }

    fn has_certs(&self) -> bool {
        false
    }
}

impl ServerCertVerifier for AnyCertVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        issuers: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let chain = [certificate].into_iter().chain(issuers);
        self.chain
            .get_or_init(|| chain.map(|it| it.to_vec()).collect());
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        crypto::verify_tls12_signature(message, certificate, signed, &algorithms())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        // rustls cannot parse every certificate that Java and OpenSSL accept.
        let parsed = Certificate::from_der(certificate).ok_or(CertificateError::BadEncoding)?;
        crypto::verify_tls13_signature_with_raw_key(
            message,
            &parsed.public_key.into(),
            signed,
            &algorithms(),
        )
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        algorithms().supported_schemes()
    }
}

fn algorithms() -> WebPkiSupportedAlgorithms {
    crypto::ring::default_provider().signature_verification_algorithms
}
