//! The planner that issues, repairs and rotates certificates.
//!
//! A CA's Secret states the goal, and the servers' Secret follows it in three steps: trust the new
//! CA, present its certificate, and stop trusting the old CA. The second and third steps wait until
//! every running server has loaded the one before. Each write is conditional on the version that
//! was verified, so concurrent runs need no change lease, and certificates can be repaired while
//! another change is stuck.

use std::collections::BTreeSet;
use std::fmt;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::observed::security_state::StoredCertificates;

/// A write to one of an ensemble's TLS Secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[schemars(inline)]
pub(crate) struct CertificateStep {
    pub(crate) action: CertificateAction,
    /// The ports whose certificate or CA changes.
    pub(crate) domain: TrustDomain,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(inline)]
pub(crate) enum CertificateAction {
    /// Create a CA, or replace the current one.
    CreateCa,
    /// Add the CA to those that the servers trust.
    TrustCa,
    /// Issue the servers' certificate.
    IssueCertificate,
    /// Record that clients no longer need the previous CA.
    RetireOldCa,
    /// Remove other CAs from those that the servers trust.
    DistrustOldCa,
}

impl fmt::Display for CertificateStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let domain = self.domain.as_str();
        match self.action {
            CertificateAction::CreateCa => write!(f, "create a {domain} CA"),
            CertificateAction::TrustCa => write!(f, "make the servers trust the {domain} CA"),
            CertificateAction::IssueCertificate => {
                write!(f, "issue the certificate of the {domain} ports")
            }
            CertificateAction::RetireOldCa => write!(f, "retire the old {domain} CA"),
            CertificateAction::DistrustOldCa => {
                write!(f, "make the servers reject the old {domain} CA")
            }
        }
    }
}

/// A write to a named Secret.
#[derive(Clone, Debug, PartialEq, Eq, JsonSchema, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
#[schemars(inline)]
pub(crate) enum ClientStep {
    /// Issue a new key and certificate for a client.
    RenewClientSecret {
        /// The Secret's name.
        secret: String,
    },
    /// Create a missing Secret from its copy in a backup.
    #[serde(rename = "restoreSecret")]
    Restore {
        /// The Secret's name.
        secret: String,
    },
    /// Create a missing Secret that no backup contains.
    #[serde(rename = "generateSecret")]
    Generate {
        /// The Secret's name.
        secret: String,
    },
}

impl fmt::Display for ClientStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::RenewClientSecret { secret } => {
                write!(f, "renew the client certificate in Secret {secret}")
            }
            Self::Restore { secret } => write!(f, "restore Secret {secret} from the backup"),
            Self::Generate { secret } => write!(f, "generate Secret {secret}"),
        }
    }
}

/// What to replace although it is still valid.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Rotation {
    #[default]
    Nothing,
    /// The certificates that are due. It runs unattended, so it never replaces a CA.
    Due,
    Certificates,
    Authorities,
    DropOldCa,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum CertificateDecision {
    Do(CertificateStep),
    /// Wait until the servers have loaded the Secret of this domain.
    Wait(TrustDomain),
    Done,
}

pub(crate) struct CertificatePlanner<'a> {
    pub(crate) stored: &'a StoredCertificates,
    /// The domains whose Secret every running server has loaded.
    pub(crate) loaded: BTreeSet<TrustDomain>,
    pub(crate) rotation: Rotation,
    /// The steps that this run has performed.
    pub(crate) done: &'a [CertificateStep],
    pub(crate) now: i64,
}

impl CertificatePlanner<'_> {
    /// The domains are independent, so one proceeds while the other waits.
    pub(crate) fn next(&self) -> CertificateDecision {
        let step = |domain| {
            Some(CertificateStep {
                action: self.next_action(domain)?,
                domain,
            })
        };
        if let Some(step) = self.stored.domains().find_map(step) {
            return CertificateDecision::Do(step);
        }
        let pending = self.stored.domains().find(|it| !self.loaded.contains(it));
        pending.map_or(CertificateDecision::Done, CertificateDecision::Wait)
    }

    fn next_action(&self, domain: TrustDomain) -> Option<CertificateAction> {
        let (secrets, now) = (self.stored.of(domain), self.now);
        let has_done = |action| self.done.contains(&CertificateStep { action, domain });
        let once_loaded = |action| self.loaded.contains(&domain).then_some(action);
        let Some(ca) = secrets
            .ca
            .as_ref()
            .filter(|it| it.ca_problem(now).is_none())
        else {
            // The lost CA may yet be restored, so other verbs replace it only if no server depends on it.
            return match self.rotation {
                Rotation::Nothing => once_loaded(CertificateAction::CreateCa),
                Rotation::Due => None,
                _ => Some(CertificateAction::CreateCa),
            };
        };
        if self.rotation == Rotation::DropOldCa && secrets.retains_old_ca() {
            return Some(CertificateAction::RetireOldCa);
        }
        // An unusable certificate protects no connection, so it is replaced without waiting.
        let Some(server) = secrets
            .server
            .as_ref()
            .filter(|it| it.mutual_problem(now).is_none())
        else {
            return Some(CertificateAction::IssueCertificate);
        };
        if !ca.trusted.iter().all(|it| server.trusted.contains(it)) {
            return Some(CertificateAction::TrustCa);
        }
        if !server.is_issued_by_any(&ca.chain[..1]) {
            let awaits_clients =
                secrets.lacks_cross_certificate() && server.is_issued_by_any(&ca.trusted);
            return once_loaded(CertificateAction::IssueCertificate).filter(|_| !awaits_clients);
        }
        let has_old_trust = !server.trusted.iter().all(|it| ca.trusted.contains(it));
        // A run that completes an earlier rotation starts no other.
        let is_rotated = secrets.retains_old_ca()
            || has_done(CertificateAction::CreateCa)
            || has_done(CertificateAction::DistrustOldCa);
        if self.rotation == Rotation::Authorities && !is_rotated && !has_old_trust {
            return once_loaded(CertificateAction::CreateCa);
        }
        let is_due = matches!(
            self.rotation,
            Rotation::Certificates | Rotation::Authorities
        ) || server.chain[0].expires_soon(now) && !ca.chain[0].expires_soon(now)
            || self.rotation == Rotation::Due && server.chain[0].is_due(&ca.chain[0], now);
        let is_outdated = server.chain[1..] != ca.chain[1..] || !secrets.missing_names().is_empty();
        if is_outdated || is_due && !has_done(CertificateAction::IssueCertificate) {
            return Some(CertificateAction::IssueCertificate);
        }
        once_loaded(CertificateAction::DistrustOldCa).filter(|_| has_old_trust)
    }
}
