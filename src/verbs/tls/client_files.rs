//! Issues the files that a client needs.

use k8s_openapi::api::core::v1::Secret;

use crate::cluster::observe::security_state::TlsSecrets;
use crate::ensemble::Ensemble;
use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::COMBINED_KEY;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::PRIVATE_KEY;
use crate::ensemble::certificate::TRUST_KEY;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::to_pem;
use crate::error::Error;
use crate::manifest::credential_secrets::with_values;
use crate::workflow::security::certificate_issuer::Authority;

/// It has no `Debug`, because it holds a key.
pub(super) struct ClientFiles {
    trust: String,
    pub(super) certificate: String,
    key: String,
    combined: String,
}

/// Returns the client CA, if the servers' Secret trusts it.
pub(super) fn trusted_authority(
    secrets: &TlsSecrets,
    ensemble: &Ensemble,
    now: i64,
) -> Option<Authority> {
    let client = secrets.certificates(ensemble).client;
    let is_trusted = client.server?.trusted.contains(client.ca?.certificate()?);
    Authority::load(secrets, &ensemble.name, TrustDomain::Client, now).filter(|_| is_trusted)
}

impl ClientFiles {
    pub(super) fn issue(
        authority: &Authority,
        user: &str,
        days: u32,
        trusted: Vec<&Certificate>,
    ) -> Result<Self, Error> {
        let issued = authority.issue_client(user, days)?;
        Ok(Self {
            trust: to_pem(trusted),
            combined: issued.key.clone() + &issued.certificate,
            certificate: issued.certificate,
            key: issued.key,
        })
    }

    pub(super) fn by_name(&self) -> [(&str, &str); 4] {
        [
            (TRUST_KEY, &self.trust),
            (CHAIN_KEY, &self.certificate),
            (PRIVATE_KEY, &self.key),
            (COMBINED_KEY, &self.combined),
        ]
    }

    pub(super) fn stored_in(&self, secret: &Secret) -> Secret {
        with_values(secret, &self.by_name().map(|(key, text)| (key, Some(text))))
    }
}
