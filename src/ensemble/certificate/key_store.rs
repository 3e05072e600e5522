//! Decides whether a server can load a certificate and its key. The rules are those of the pods'
//! script, `secure.sh`, and of Java's parser.
//! It holds the limits on file size and chain length, and the remedy for each problem.

use rustls::pki_types::PrivateKeyDer;

use crate::ensemble::certificate::pem;
use crate::ensemble::certificate::x509::Certificate;

const MAX_FILE_BYTES: usize = 64 << 10;
/// Java's default for `jdk.tls.maxCertificateChainLength`.
pub(super) const MAX_CHAIN_LENGTH: usize = 10;

/// The reason why a server cannot load a Secret. It completes "Secret NAME …".
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum LoadProblem {
    #[error("has no certificate in tls.crt")]
    NoCertificate,
    #[error("has a damaged certificate in tls.crt")]
    Damaged,
    #[error("has binary data or UTF-16 instead of PEM text")]
    Binary,
    #[error("has more than 10 certificates in tls.crt, or a file of more than 64 KiB")]
    TooLarge,
    #[error("has a certificate with an empty {0} name, which Java cannot load")]
    EmptyName(&'static str),
    #[error(
        "has {0}, but the key must be RSA with 2048 to 8192 bits, or ECDSA with P-256 or P-384"
    )]
    KeyType(String),
    #[error("has no unencrypted RSA or ECDSA key in tls.key")]
    NoKey,
    #[error("has a key that does not belong to its certificate")]
    Mismatch,
}

impl LoadProblem {
    /// Says how to correct the Secret of that name.
    pub(crate) fn remedy(&self, secret: &str) -> String {
        match self {
            Self::EmptyName(_) => format!(
                "issue the certificate of Secret {secret} again with a subject (with cert-manager, set spec.commonName)"
            ),
            Self::KeyType(_) => {
                format!("issue the certificate of Secret {secret} again with such a key")
            }
            _ => format!(
                "store the certificate, its issuers and its unencrypted key in Secret {secret} as PEM"
            ),
        }
    }
}

/// Moves the certificate of `key` to the front of `chain`, which was parsed from `text`. Returns what
/// a pod must normalise, if anything.
pub(super) fn load(
    chain: &mut [Certificate],
    text: &[u8],
    key: &[u8],
) -> Result<Option<&'static str>, LoadProblem> {
    if text.contains(&0) || key.contains(&0) {
        return Err(LoadProblem::Binary);
    }
    if MAX_FILE_BYTES < text.len().max(key.len()) || MAX_CHAIN_LENGTH < chain.len() {
        return Err(LoadProblem::TooLarge);
    }
    let mut blocks = pem::blocks(text);
    blocks.retain(|it| it.label == "CERTIFICATE");
    if blocks.is_empty() {
        return Err(LoadProblem::NoCertificate);
    }
    let first = chain.first().ok_or(LoadProblem::Damaged)?;
    chain.iter().try_for_each(check_syntax)?;
    let block = pem::blocks(key)
        .into_iter()
        .find(|it| it.label.ends_with("PRIVATE KEY"))
        .filter(|it| ["PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY"].contains(&&*it.label))
        .ok_or(LoadProblem::NoKey)?;
    let key = block
        .der
        .and_then(|it| PrivateKeyDer::try_from(it).ok())
        .ok_or(LoadProblem::NoKey)?;
    let position = position_of(&key, chain).or_else(|why| check_key_type(first).and(Err(why)))?;
    chain[..=position].rotate_right(1);
    check_key_type(&chain[0])?;
    Ok(
        if block.label != "PRIVATE KEY" || !matches!(key, PrivateKeyDer::Pkcs8(_)) {
            Some("has a key in PKCS #1 or SEC 1 format")
        } else if position != 0 {
            Some("has an issuer before its own certificate in tls.crt")
        } else if !block.is_tidy || blocks.iter().any(|it| !it.is_tidy) {
            Some("has stray spaces or missing line breaks in its PEM text")
        } else {
            None
        },
    )
}

/// Finds the certificate with the public half of `key`.
fn position_of(key: &PrivateKeyDer<'_>, chain: &[Certificate]) -> Result<usize, LoadProblem> {
    if let Ok(loaded) = rustls::crypto::ring::sign::any_supported_type(key) {
        let public = loaded.public_key().ok_or(LoadProblem::NoKey)?;
        return chain
            .iter()
            .position(|it| it.public_key == public.as_ref())
            .ok_or(LoadProblem::Mismatch);
    }
    // ring loads RSA keys of only a few sizes, but every such key includes its modulus.
    let is_included = |modulus: Vec<u8>| {
        !modulus.is_empty()
            && key
                .secret_der()
                .windows(modulus.len())
                .any(|it| it == modulus)
    };
    chain
        .iter()
        .position(|it| it.rsa_modulus().is_some_and(is_included))
        .ok_or(LoadProblem::NoKey)
}

pub(super) fn check_syntax(certificate: &Certificate) -> Result<(), LoadProblem> {
    let parsed = certificate
        .parsed()
        .filter(|it| it.extensions_map().is_ok())
        .ok_or(LoadProblem::Damaged)?;
    let has_critical_names =
        matches!(parsed.subject_alternative_name(), Ok(Some(it)) if it.critical);
    if certificate.issuer.is_empty() {
        Err(LoadProblem::EmptyName("issuer"))
    } else if certificate.subject.is_empty() && !has_critical_names {
        Err(LoadProblem::EmptyName("subject"))
    } else {
        Ok(())
    }
}

fn check_key_type(certificate: &Certificate) -> Result<(), LoadProblem> {
    match certificate.rsa_bits() {
        Some(2048..=8192) => return Ok(()),
        Some(bits) => return Err(LoadProblem::KeyType(format!("an RSA key of {bits} bits"))),
        None => {}
    }
    let parsed = certificate.parsed().ok_or(LoadProblem::Damaged)?;
    let algorithm = &parsed.public_key().algorithm;
    let curve = algorithm
        .parameters
        .as_ref()
        .and_then(|it| it.as_oid().ok());
    let id = curve
        .as_ref()
        .unwrap_or(&algorithm.algorithm)
        .to_id_string();
    let kind = match id.as_str() {
        "1.2.840.10045.3.1.7" | "1.3.132.0.34" => return Ok(()),
        "1.3.132.0.35" => "an ECDSA key on the curve P-521",
        "1.3.132.0.33" => "an ECDSA key on the curve P-224",
        "1.3.132.0.10" => "an ECDSA key on the curve secp256k1",
        "1.2.840.10045.2.1" => "an ECDSA key with explicit curve parameters",
        "1.3.101.112" => "an Ed25519 key",
        "1.3.101.113" => "an Ed448 key",
        "1.2.840.113549.1.1.10" => "an RSA-PSS key",
        "1.2.840.10040.4.1" => "a DSA key",
        other => &format!("a key with the algorithm or curve {other}"),
    };
    Err(LoadProblem::KeyType(kind.to_owned()))
}
