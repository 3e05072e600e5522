//! Verifies a presented chain as Java and OpenSSL do. `tests/cli/security/real_clients` compares the
//! verdicts with theirs.
//!
//! webpki answers another question: it rejects certificates that both accept, such as a self-signed
//! CA as the server's own, and ignores key usages and the dates of a root.

use std::fmt;

use crate::ensemble::certificate::key_store::MAX_CHAIN_LENGTH;
use crate::ensemble::certificate::link_rules::Libraries;
use crate::ensemble::certificate::link_rules::Link;
pub(crate) use crate::ensemble::certificate::link_rules::Purpose;
use crate::ensemble::certificate::x509::Certificate;

/// Bounds the search among CAs that have signed each other.
const MAX_PARTIAL_PATHS: usize = 100;

/// The reason why peers reject a chain. It completes "Secret NAME …".
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Rejection {
    /// Completes "the certificate …".
    pub(crate) reason: String,
    by: Libraries,
    remedy: Remedy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Remedy {
    Reissue,
    CompleteChain,
    RemoveNamesake,
    AddRoot,
}

impl Rejection {
    /// Whether no client accepts the chain. Otherwise it works for some, and deserves only a warning.
    pub(crate) fn is_fatal(&self) -> bool {
        self.by == Libraries::Both
    }

    /// Whether Java, and so ZooKeeper itself, rejects the chain.
    pub(crate) fn is_by_java(&self) -> bool {
        self.by != Libraries::OpenSsl
    }

    /// Whether clients that have the root from elsewhere accept the chain.
    pub(crate) fn lacks_only_root(&self) -> bool {
        self.remedy == Remedy::AddRoot
    }

    pub(crate) fn consequence(&self) -> &'static str {
        match self.by {
            Libraries::Both => "clients cannot connect over TLS",
            Libraries::Java => "Java clients cannot connect over TLS",
            Libraries::OpenSsl if self.lacks_only_root() => {
                "with the files of `tls client`, clients that use OpenSSL cannot connect, and Java clients can fail after a renewal"
            }
            Libraries::OpenSsl => "clients that use OpenSSL cannot connect over TLS",
        }
    }

    /// Says how to correct the Secret of that name.
    pub(crate) fn remedy(&self, secret: &str) -> String {
        match self.remedy {
            Remedy::Reissue => {
                format!("store a valid certificate and its issuers in Secret {secret}")
            }
            Remedy::CompleteChain => format!(
                "in Secret {secret}, append the intermediate CAs to tls.crt, and put their root into ca.crt"
            ),
            Remedy::RemoveNamesake => {
                format!("move that CA to the end of ca.crt in Secret {secret}")
            }
            Remedy::AddRoot => format!("add the root CA to ca.crt in Secret {secret}"),
        }
    }

    fn new(by: Libraries, remedy: Remedy, reason: String) -> Self {
        Self { reason, by, remedy }
    }
}

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "has a certificate that {}", self.reason)
    }
}

/// `chain` starts with the peer's own certificate. Without `trusted`, any root is accepted. A
/// signature that the plugin cannot check passes, so this does not authenticate the peer.
pub(crate) fn verify(
    chain: &[Certificate],
    trusted: Option<&[Certificate]>,
    purpose: Purpose,
    now: i64,
) -> Option<Rejection> {
    Verifier {
        purpose,
        now,
        is_signed: Certificate::may_be_signed_by,
    }
    .verify(chain, trusted)
}

/// Like `verify`, for a server that could be an impostor: every signature must be proven.
pub(crate) fn authenticate(
    chain: &[Certificate],
    trusted: Option<&[Certificate]>,
    now: i64,
) -> Option<Rejection> {
    Verifier {
        purpose: Purpose::Server,
        now,
        is_signed: Certificate::is_signed_by,
    }
    .verify(chain, trusted)
}

struct Verifier {
    purpose: Purpose,
    now: i64,
    is_signed: fn(&Certificate, &Certificate) -> bool,
}

impl Verifier {
    fn verify(&self, chain: &[Certificate], trusted: Option<&[Certificate]>) -> Option<Rejection> {
        let Some(own) = chain.first() else {
            return Some(Rejection::new(
                Libraries::Both,
                Remedy::Reissue,
                "cannot be read".to_owned(),
            ));
        };
        let Some(trusted) = trusted else {
            return self.verify_without_trust(own, chain);
        };
        let paths = self.paths(own, chain, trusted);
        let complete = paths.iter().filter_map(|path| {
            let anchor = path.last().filter(|it| trusted.contains(it))?;
            Some([self.flaws(path, true), anchor_flaws(anchor, trusted)].concat())
        });
        let complete: Vec<Vec<Rejection>> = complete.collect();
        if !complete.is_empty() {
            return verdict(&complete);
        }
        let top = paths.last().and_then(|it| it.last()).unwrap_or(&own);
        let reason = format!("is from {}, and has no chain to a CA in ca.crt", top.issuer);
        let untrusted = Rejection::new(Libraries::Both, Remedy::CompleteChain, reason);
        self.verify_without_trust(own, chain)
            .filter(Rejection::is_fatal)
            .or(Some(untrusted))
    }

    /// Clients may have another path above the direct issuer, so the rest of the chain is not judged.
    fn verify_without_trust(&self, own: &Certificate, chain: &[Certificate]) -> Option<Rejection> {
        let issuers = chain
            .iter()
            .filter(|it| *it != own && (self.is_signed)(own, it));
        let mut paths: Vec<_> = issuers
            .map(|it| self.flaws(&[own, it], it.is_root()))
            .collect();
        if paths.is_empty() {
            paths.push(self.flaws(&[own], own.is_root()));
        }
        verdict(&paths)
    }

    /// Returns every path from `own` through its issuers, the shortest first.
    fn paths<'a>(
        &self,
        own: &'a Certificate,
        chain: &'a [Certificate],
        trusted: &'a [Certificate],
    ) -> Vec<Vec<&'a Certificate>> {
        let mut paths = vec![vec![own]];
        for index in 0..MAX_PARTIAL_PATHS {
            let Some(path) = paths.get(index).cloned() else {
                break;
            };
            let last = path[path.len() - 1];
            let all = trusted.iter().chain(chain.iter().take(MAX_CHAIN_LENGTH));
            let issuers = all.filter(|it| !path.contains(it) && (self.is_signed)(last, it));
            paths.extend(issuers.map(|it| [&path[..], &[it]].concat()));
        }
        paths
    }

    fn flaws(&self, path: &[&Certificate], ends_in_anchor: bool) -> Vec<Rejection> {
        let mut all = Vec::new();
        for (depth, certificate) in path.iter().enumerate() {
            let link = Link {
                certificate,
                below: &path[..depth],
                is_anchor: ends_in_anchor && depth + 1 == path.len(),
            };
            for (by, flaw) in link.flaws(self.purpose, self.now) {
                let reason = match depth {
                    0 => flaw,
                    _ => format!("depends on {}, which {flaw}", certificate.subject),
                };
                all.push(Rejection::new(by, Remedy::Reissue, reason));
            }
        }
        all
    }
}

fn anchor_flaws(anchor: &Certificate, trusted: &[Certificate]) -> Vec<Rejection> {
    let mut flaws = Vec::new();
    if !anchor.is_root() {
        let reason = format!("leads to no root CA, because {} is missing", anchor.issuer);
        flaws.push(Rejection::new(Libraries::OpenSsl, Remedy::AddRoot, reason));
    }
    // ZooKeeper's `PemReader` keeps one certificate for each subject.
    if trusted.iter().rfind(|it| it.subject == anchor.subject) != Some(anchor) {
        let reason = format!(
            "depends on {}, which a later CA of the same name hides in ca.crt",
            anchor.subject
        );
        flaws.push(Rejection::new(
            Libraries::Java,
            Remedy::RemoveNamesake,
            reason,
        ));
    }
    flaws
}

/// Takes the flaws of each path. A library accepts a chain if it finds none on one of the paths.
fn verdict(paths: &[Vec<Rejection>]) -> Option<Rejection> {
    let rejection = |library: Libraries| {
        let gravest = paths.iter().map(|flaws| {
            let enforced = flaws.iter().filter(|it| it.by == library || it.is_fatal());
            enforced.min_by_key(|it| (it.by, it.remedy))
        });
        let gravest: Vec<&Rejection> = gravest.collect::<Option<_>>()?;
        gravest.into_iter().min_by_key(|it| it.remedy).cloned()
    };
    let (by, rejection) = match (rejection(Libraries::Java), rejection(Libraries::OpenSsl)) {
        (None, None) => return None,
        (Some(java), Some(other)) if !other.lacks_only_root() => (Libraries::Both, java),
        (Some(java), _) => (Libraries::Java, java),
        (None, Some(other)) => (Libraries::OpenSsl, other),
    };
    Some(Rejection { by, ..rejection })
}
