//! The public contents of a TLS Secret, judged for each of its uses.

use crate::ensemble::certificate::key_store;
use crate::ensemble::certificate::key_store::LoadProblem;
use crate::ensemble::certificate::verification::Purpose;
use crate::ensemble::certificate::verification::Rejection;
use crate::ensemble::certificate::verification::verify;
use crate::ensemble::certificate::x509::Certificate;

/// A TLS Secret without its private key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TlsSecret {
    /// The Secret's own certificate, followed by those of its issuers.
    pub(crate) chain: Vec<Certificate>,
    pub(crate) trusted: Vec<Certificate>,
    pub(crate) load_problem: Option<LoadProblem>,
    /// Completes "Secret NAME …" if a pod must normalise it, which those of earlier releases do not.
    pub(crate) untidiness: Option<&'static str>,
}

impl TlsSecret {
    pub(crate) fn parse(text: &[u8], key: &[u8], trusted: &[u8]) -> Self {
        let mut chain = Certificate::all_from_pem(text);
        let loaded = key_store::load(&mut chain, text, key);
        Self {
            chain,
            trusted: Certificate::all_from_pem(trusted),
            untidiness: loaded.clone().ok().flatten(),
            load_problem: loaded.err(),
        }
    }

    pub(crate) fn certificate(&self) -> Option<&Certificate> {
        self.chain.first()
    }

    /// Returns the certificate and its issuers, in order, as far as the Secret has them.
    pub(crate) fn path(&self) -> Vec<&Certificate> {
        let mut path = Vec::from_iter(self.certificate());
        while let Some(last) = path.last().filter(|it| !it.is_root()) {
            let all = self.chain.iter().chain(&self.trusted);
            let issuers = all.filter(|it| !path.contains(it) && last.may_be_signed_by(it));
            let Some(issuer) = issuers.max_by_key(|it| it.not_after) else {
                break;
            };
            path.push(issuer);
        }
        path
    }

    /// Returns what the server's clients must trust: `ca.crt`, or else the top of the chain.
    pub(crate) fn anchors(&self) -> &[Certificate] {
        if self.trusted.is_empty() {
            self.path().pop().map_or(&[], std::slice::from_ref)
        } else {
            &self.trusted
        }
    }

    /// Whether the clients that trust this Secret's anchors also trust the issuer of `next`. That is
    /// unknown if they reject this Secret, or if both chains lead to a CA that it lacks.
    pub(crate) fn vouches_for(&self, next: &Self, now: i64) -> Option<bool> {
        let (own, other) = (self.path(), next.path());
        let mut trusted = self.anchors().iter().chain(own.iter().copied());
        if trusted.any(|ca| other.iter().any(|it| *it == ca || it.may_be_signed_by(ca))) {
            return Some(true);
        }
        let (top, other_top) = (own.last()?, other.last()?);
        let may_share_root = !top.is_root() && top.issuer == other_top.issuer;
        let works =
            self.load_problem.is_none() && self.rejection(now).is_none_or(|it| !it.is_fatal());
        (works && !may_share_root).then_some(false)
    }

    /// Returns why clients that trust the anchors reject a server that presents this Secret.
    pub(crate) fn rejection(&self, now: i64) -> Option<Rejection> {
        verify(&self.chain, Some(self.anchors()), Purpose::Server, now)
    }

    /// Completes "Secret NAME …" if a Secret that the plugin wrote cannot be loaded as it is.
    pub(crate) fn damage(&self) -> Option<String> {
        let is_loadable = |it| key_store::check_syntax(it).is_ok();
        if let Some(problem) = &self.load_problem {
            Some(problem.to_string())
        } else if self.trusted.is_empty() || !self.trusted.iter().all(is_loadable) {
            Some("has a missing or damaged ca.crt".to_owned())
        } else {
            self.untidiness.map(str::to_owned)
        }
    }

    /// Completes "Secret NAME …" unless its holders accept each other as servers and as clients. It
    /// judges only what a new certificate would correct.
    pub(crate) fn mutual_problem(&self, now: i64) -> Option<String> {
        self.damage().or_else(|| {
            let own = self.chain.get(..1)?;
            let rejection = |purpose| verify(own, None, purpose, now).filter(Rejection::is_by_java);
            if let Some(why) = rejection(Purpose::Server).or_else(|| rejection(Purpose::Client)) {
                return Some(why.to_string());
            }
            (!self.is_issued_by_any(&self.trusted)).then(|| {
                format!(
                    "has a certificate from {}, which its ca.crt does not trust",
                    own[0].issuer
                )
            })
        })
    }

    /// Completes "Secret NAME …" unless it has a CA that can issue certificates.
    pub(crate) fn ca_problem(&self, now: i64) -> Option<String> {
        self.damage().or_else(|| {
            let certificate = self.certificate()?;
            if let Some(why) = certificate.validity_problem(now) {
                return Some(format!("has a certificate that {why}"));
            }
            (!certificate.is_ca || !self.trusted.contains(certificate))
                .then(|| "has no CA certificate that is also in its ca.crt".to_owned())
        })
    }

    pub(crate) fn is_issued_by_any(&self, issuers: &[Certificate]) -> bool {
        self.certificate()
            .is_some_and(|own| issuers.iter().any(|it| own.is_signed_by(it)))
    }
}
