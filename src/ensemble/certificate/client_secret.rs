//! The Secrets that `tls client --secret` wrote, and whether their holders can connect.
//! It holds the default and the maximum lifetime of a client certificate (`--days`).

use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::tls_secret::TlsSecret;
use crate::ensemble::certificate::verification::Purpose;
use crate::ensemble::certificate::verification::Rejection;
use crate::ensemble::certificate::verification::verify;
use crate::ensemble::certificate::x509::Certificate;
use crate::ensemble::certificate::x509::DAY_SECONDS;
use crate::ensemble::suggestion::Suggestion;

/// Annotation of a client Secret: `true` if the ensemble had no such user when `tls client` wrote it.
pub(crate) const WITHOUT_USER: &str = "kubectl-zk/client-without-user";

pub(crate) const DEFAULT_DAYS: u32 = 365;
pub(crate) const MAX_DAYS: u32 = 3650;

#[derive(Clone, Debug)]
pub(crate) struct ClientSecret {
    /// `NAME`, or `NAMESPACE/NAME` outside the ensemble's namespace.
    pub(crate) name: String,
    pub(crate) user: String,
    pub(crate) contents: TlsSecret,
    /// Whether the user may have been deleted. Earlier releases left a deleted user's Secret behind.
    pub(crate) is_orphan: bool,
}

/// The existing client Secrets of an ensemble.
#[derive(Clone, Debug, Default)]
pub(crate) struct ClientSecrets {
    pub(crate) found: Vec<ClientSecret>,
    /// The names of the Secrets that could not be read, which may be the identity that lists them.
    pub(crate) unread: Vec<String>,
}

/// Returns the `--days` of a certificate, or the default if there is none or its CA's expiry may have cut
/// it short.
pub(crate) fn issued_days(own: Option<&Certificate>, trusted: &[Certificate]) -> u32 {
    let Some(own) = own else {
        return DEFAULT_DAYS;
    };
    // Certificates are backdated by one day.
    let days = u32::try_from((own.not_after - own.not_before) / DAY_SECONDS - 1)
        .ok()
        .filter(|it| *it <= MAX_DAYS)
        .unwrap_or(0);
    if days == 0 || trusted.iter().any(|it| it.not_after == own.not_after) {
        days.max(DEFAULT_DAYS)
    } else {
        days
    }
}

impl ClientSecret {
    pub(crate) fn record(&self) -> ClientRecord {
        ClientRecord::new(&self.user, &self.name)
    }

    /// Completes "Secret NAME …" if servers that trust these CAs reject its certificate.
    pub(crate) fn login_problem(
        &self,
        trusted: Option<&[Certificate]>,
        now: i64,
    ) -> Option<String> {
        let contents = &self.contents;
        if let Some(problem) = &contents.load_problem {
            return Some(problem.to_string());
        }
        let rejection =
            verify(&contents.chain, trusted, Purpose::Client, now).filter(Rejection::is_by_java)?;
        if trusted.is_some_and(|it| !contents.is_issued_by_any(it)) {
            let issuer = &contents.certificate()?.issuer;
            return Some(format!(
                "has a certificate from {issuer}, which the servers do not trust"
            ));
        }
        Some(rejection.to_string())
    }

    /// Completes "Secret NAME …" if its `ca.crt` serves a client worse than a new one would.
    pub(crate) fn trust_problem(&self, server: &TlsSecret, now: i64) -> Option<String> {
        let own = verify(
            &server.chain,
            Some(&self.contents.trusted),
            Purpose::Server,
            now,
        )?;
        let is_outdated = server
            .rejection(now)
            .is_none_or(|it| own.is_fatal() && !it.is_fatal());
        (is_outdated && server.load_problem.is_none())
            .then(|| "has a ca.crt that does not verify the servers' certificate".to_owned())
    }

    pub(crate) fn days(&self) -> u32 {
        issued_days(self.contents.certificate(), &self.contents.trusted)
    }

    /// Whether the certificate has this lifetime, as far as its CA's expiry allows.
    pub(crate) fn lasts(&self, days: u32, ca: &Certificate) -> bool {
        self.days() == days
            || self.contents.certificate().is_some_and(|own| {
                own.not_after == ca.not_after
                    && own.not_after - own.not_before <= (i64::from(days) + 1) * DAY_SECONDS
            })
    }

    /// The command that writes the Secret again.
    pub(crate) fn renewal(&self, ensemble: &EnsembleName) -> Suggestion {
        let days = Some(self.days()).filter(|it| *it != DEFAULT_DAYS);
        self.record().command(ensemble).flag("--days", days)
    }
}

impl ClientSecrets {
    /// Explains why some client Secrets were not examined, if any were not.
    pub(crate) fn unknown_reason(&self) -> Option<String> {
        let noun = if self.unread.len() == 1 {
            "Secret"
        } else {
            "Secrets"
        };
        (!self.unread.is_empty()).then(|| {
            format!(
                "{noun} {} could not be read (get secrets)",
                self.unread.join(", ")
            )
        })
    }
}
