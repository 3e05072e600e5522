//! TLS over a stream to a server.
//!
//! The handshake does not verify the server's certificate. Over a port-forward, the API server and
//! the kubelet guarantee which pod responds. Any other caller must check the presented chain.

use std::collections::BTreeSet;
use std::io;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::sync::OnceLock;

use rustls::ClientConfig;
use rustls::DigitallySignedStruct;
use rustls::Error;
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

use crate::cluster::api_client::x509_v1_client_tls::identity;
use crate::cluster::server::stream::Stream;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::distinguished_name;
use crate::ensemble::observed::security_state::Handshake;
use crate::ensemble::observed::tls_client_credentials::Tls;

/// Performs the handshake. In TLS 1.3, a rejected client finds out only at the first read.
pub(super) async fn connect(stream: Box<dyn Stream>, tls: &Tls) -> io::Result<Box<dyn Stream>> {
    handshake(stream, tls, Arc::default()).await
}

/// Like `connect`, but also returns the server's certificate, followed by those of its issuers.
pub(super) async fn connect_with_chain(
    stream: Box<dyn Stream>,
    tls: &Tls,
) -> io::Result<(Box<dyn Stream>, Vec<Certificate>)> {
    let server = Arc::<AnyCertVerifier>::default();
    let stream = handshake(stream, tls, server.clone()).await?;
    let chain = server.chain.get().into_iter().flatten();
    Ok((
        stream,
        chain.map_while(|der| Certificate::from_der(der)).collect(),
    ))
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
    Ok(Handshake {
        certificate: pod
            .chain
            .get()
            .and_then(|chain| Certificate::from_der(chain.first()?))
            .ok_or(failure)?,
        trusted: pod.trusted.get().cloned().unwrap_or_default(),
    })
}

async fn handshake(
    stream: Box<dyn Stream>,
    tls: &Tls,
    pod: Arc<AnyCertVerifier>,
) -> io::Result<Box<dyn Stream>> {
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
        crypto::verify_tls13_signature(message, certificate, signed, &algorithms())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        algorithms().supported_schemes()
    }
}

fn algorithms() -> WebPkiSupportedAlgorithms {
    crypto::ring::default_provider().signature_verification_algorithms
}
