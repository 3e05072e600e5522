//! TLS with any client certificate that Go accepts. rustls parses a client's own certificate to compare it with the key, and
//! its parser refuses X.509 v1, which `openssl x509 -req` and some distributions issue. Only the server has to understand that certificate.

use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use hyper_rustls::FixedServerNameResolver;
use hyper_rustls::HttpsConnector;
use hyper_rustls::HttpsConnectorBuilder;
use kube::Config;
use kube::client::ConfigExt as _;
use kube::client::RustlsTlsError;
use kube::config::AuthInfo;
use rustls::CertificateError;
use rustls::ClientConfig;
use rustls::Error;
use rustls::InconsistentKeys;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::ServerName;
use rustls::pki_types::pem::PemObject as _;
use rustls::sign::CertifiedKey;
use rustls::sign::SingleCertAndKey;
use secrecy::ExposeSecret as _;
use secrecy::SecretString;

/// Wraps a connector in TLS as configured.
pub(super) fn connector<C>(config: &Config, inner: C) -> Result<HttpsConnector<C>, kube::Error> {
    let builder = HttpsConnectorBuilder::new().with_tls_config(client_config(config)?);
    let mut builder = builder.https_or_http();
    if let Some(name) = config.tls_server_name.clone() {
        let name = ServerName::try_from(name).map_err(RustlsTlsError::InvalidServerName);
        let name = name.map_err(kube::Error::RustlsTls)?;
        builder = builder.with_server_name_resolver(FixedServerNameResolver::new(name));
    }
    Ok(builder.enable_http1().wrap_connector(inner))
}

/// Builds kube's TLS configuration. If rustls cannot parse the client certificate, builds an
/// anonymous configuration and adds the certificate afterwards.
fn client_config(config: &Config) -> Result<ClientConfig, kube::Error> {
    let refusal = match config.rustls_client_config() {
        Err(kube::Error::RustlsTls(RustlsTlsError::InvalidPrivateKey(why)))
            if is_unparsed(&why) =>
        {
            why
        }
        other => return other,
    };
    let identity = read(&config.auth_info).ok_or(refusal);
    let identity = identity.and_then(|(chain, key)| self::identity(chain, key));
    let identity = identity.map_err(RustlsTlsError::InvalidPrivateKey);
    let mut anonymous = config.clone();
    anonymous.auth_info = AuthInfo::default();
    let mut tls = anonymous.rustls_client_config()?;
    tls.client_auth_cert_resolver = identity.map_err(kube::Error::RustlsTls)?;
    Ok(tls)
}

/// The user's certificates and key, each from the kubeconfig itself or from a file.
fn read(user: &AuthInfo) -> Option<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>)> {
    let pem = |data: Option<&str>, file: Option<&String>| match data {
        Some(data) => BASE64_STANDARD.decode(data).ok(),
        None => std::fs::read(file?).ok(),
    };
    let chain = user.client_certificate_data.as_deref();
    let chain = pem(chain, user.client_certificate.as_ref())?;
    let chain = CertificateDer::pem_slice_iter(&chain).collect::<Result<_, _>>();
    let key = user.client_key_data.as_ref();
    let key = pem(
        key.map(SecretString::expose_secret),
        user.client_key.as_ref(),
    )?;
    Some((chain.ok()?, PrivateKeyDer::from_pem_slice(&key).ok()?))
}

/// Builds a client identity from a certificate of any X.509 version. Fails if the key is unusable
/// or does not match the first certificate.
pub(crate) fn identity(
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<Arc<SingleCertAndKey>, Error> {
    let provider = rustls::crypto::ring::default_provider();
    let pair = CertifiedKey::new(chain, provider.key_provider.load_private_key(key)?);
    match pair.keys_match() {
        Err(why) if is_unparsed(&why) => contains_public_key(&pair)?,
        other => other?,
    }
    Ok(Arc::new(pair.into()))
}

/// rustls has no error of its own for an unsupported version or extension.
fn is_unparsed(error: &Error) -> bool {
    matches!(error, Error::InvalidCertificate(CertificateError::Other(_)))
}

/// A certificate of any version contains the DER encoding of its subject's public key.
fn contains_public_key(pair: &CertifiedKey) -> Result<(), Error> {
    let key = pair.key.public_key().ok_or(InconsistentKeys::Unknown)?;
    let mut parts = pair.end_entity_cert()?.windows(key.len());
    let is_there = parts.any(|part| part == key.as_ref());
    is_there
        .then_some(())
        .ok_or(InconsistentKeys::KeyMismatch.into())
}
