//! Generates keys and certificates, and builds the Secret that each step of a rotation writes. It
//! has the validity periods of the CAs and of the servers' certificates.

use std::ops::Range;
use std::time::Duration;

use k8s_openapi::api::core::v1::Secret;
use rcgen::BasicConstraints;
use rcgen::CertificateParams;
use rcgen::DnType;
use rcgen::ExtendedKeyUsagePurpose;
use rcgen::IsCa;
use rcgen::Issuer;
use rcgen::KeyPair;
use rcgen::KeyUsagePurpose;

use crate::cluster::observe::security_state::TlsSecrets;
use crate::engine::ids_and_passwords::change_id;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::DAY_SECONDS;
use crate::ensemble::certificate::PRIVATE_KEY;
use crate::ensemble::certificate::TRUST_KEY;
use crate::ensemble::certificate::TlsSecret;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::date;
use crate::ensemble::certificate::to_pem;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::with_values;
use crate::plan::certificates::CertificateAction;
use crate::plan::certificates::CertificateStep;

/// The start of the year 9999, in Unix seconds. Only the servers see the quorum's CA and certificate,
/// and their expiry would end the quorum.
const QUORUM_EXPIRY: i64 = 253_370_764_800;
const CLIENT_CA_DAYS: u32 = 3650;
const CLIENT_PORT_DAYS: u32 = 365;

/// A new certificate and its key, in PEM format.
pub(crate) struct Issued {
    pub(crate) certificate: String,
    pub(crate) key: String,
}

/// A CA that can sign.
pub(crate) struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificates: TlsSecret,
    now: i64,
}

impl Authority {
    /// Returns `None` if the CA's Secret is missing or unusable.
    pub(crate) fn load(
        secrets: &TlsSecrets,
        name: &EnsembleName,
        domain: TrustDomain,
        now: i64,
    ) -> Option<Self> {
        let secret = secrets.by_name.get(&domain.ca_secret(name))?;
        let certificates = Some(credential_secrets::ca_certificates(secret))
            .filter(|it| it.ca_problem(now).is_none())?;
        let key = KeyPair::from_pem(credential_secrets::text(secret, PRIVATE_KEY)?).ok()?;
        let issuer =
            Issuer::from_ca_cert_der(&certificates.certificate()?.der.as_slice().into(), key)
                .ok()?;
        Some(Self {
            issuer,
            certificates,
            now,
        })
    }

    /// Issues a certificate for the identity `x509:CN=USER`. It cannot act as a server's.
    pub(crate) fn issue_client(&self, user: &str, days: u32) -> Result<Issued, Error> {
        self.issue(
            user,
            Vec::new(),
            days_after(self.now, days),
            vec![ExtendedKeyUsagePurpose::ClientAuth],
        )
        .map_err(issue_error)
    }

    fn issue(
        &self,
        subject: &str,
        names: Vec<String>,
        expiry: i64,
        usages: Vec<ExtendedKeyUsagePurpose>,
    ) -> Result<Issued, rcgen::Error> {
        let expiry = expiry.min(self.certificates.chain[0].not_after);
        let mut params = params(subject, names, self.now, expiry)?;
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = usages;
        let key = KeyPair::generate()?;
        Ok(Issued {
            certificate: params.signed_by(&key, &self.issuer)?.pem(),
            key: key.serialize_pem(),
        })
    }
}

/// Returns the name and the new contents of the Secret that `step` writes.
pub(crate) fn secret_after(
    step: CertificateStep,
    ensemble: &Ensemble,
    secrets: &TlsSecrets,
    now: i64,
) -> Result<(String, Secret), Error> {
    let CertificateStep { action, domain } = step;
    let name = match action {
        CertificateAction::CreateCa | CertificateAction::RetireOldCa => {
            domain.ca_secret(&ensemble.name)
        }
        _ => domain.server_secret(&ensemble.name),
    };
    let stored = secrets.certificates(ensemble).of(domain).clone();
    if stored
        .ca
        .as_ref()
        .and_then(TlsSecret::certificate)
        .is_some_and(|it| now < it.not_before)
    {
        let text = format!(
            "the CA in Secret {} is not valid yet on {}",
            domain.ca_secret(&ensemble.name),
            date(now)
        );
        return Err(Error::new(Kind::Refused, text)
            .hint("correct the API server's clock, or delete that Secret"));
    }
    let mut trusted = stored.server.map(|it| it.trusted).unwrap_or_default();
    trusted.retain(|it| it.validity_problem(now).is_none());
    let authority = Authority::load(secrets, &ensemble.name, domain, now);
    for ca in authority.iter().flat_map(|it| &it.certificates.trusted) {
        if !trusted.contains(ca) {
            trusted.push(ca.clone());
        }
    }
    let values: Vec<(&str, String)> = match (action, &authority) {
        (CertificateAction::CreateCa, _) => {
            // Servers list their CAs by subject, so each CA needs its own.
            let subject = format!(
                "{} {} CA {}",
                ensemble.name,
                domain.as_str(),
                &change_id()?[..8]
            );
            match domain {
                TrustDomain::Quorum => new_authority(&subject, None, &[], now..QUORUM_EXPIRY),
                TrustDomain::Client => {
                    let validity = now..days_after(now, CLIENT_CA_DAYS);
                    new_authority(&subject, authority.as_ref(), &trusted, validity)
                }
            }
            .map_err(issue_error)?
        }
        (_, None) => {
            let text = format!(
                "the CA in Secret {} cannot sign certificates",
                domain.ca_secret(&ensemble.name)
            );
            return Err(Error::new(Kind::Refused, text)
                .hint("restore or delete that Secret, and run the same command again"));
        }
        (CertificateAction::TrustCa, _) => vec![(TRUST_KEY, to_pem(&trusted))],
        (CertificateAction::IssueCertificate, Some(ca)) => {
            let expiry = match domain {
                TrustDomain::Quorum => QUORUM_EXPIRY,
                TrustDomain::Client => days_after(now, CLIENT_PORT_DAYS),
            };
            let usages = vec![
                ExtendedKeyUsagePurpose::ServerAuth,
                ExtendedKeyUsagePurpose::ClientAuth,
            ];
            // No user's name has a space, so no client certificate has this subject.
            let subject = format!("{} servers", ensemble.name);
            let issued = ca
                .issue(
                    &subject,
                    Vec::from_iter(stored.required_names),
                    expiry,
                    usages,
                )
                .map_err(issue_error)?;
            let chain = issued.certificate + &to_pem(&ca.certificates.chain[1..]);
            vec![
                (CHAIN_KEY, chain),
                (PRIVATE_KEY, issued.key),
                (TRUST_KEY, to_pem(&trusted)),
            ]
        }
        (CertificateAction::RetireOldCa, Some(ca)) => [CHAIN_KEY, TRUST_KEY]
            .map(|key| (key, to_pem(ca.certificates.certificate())))
            .into(),
        (CertificateAction::DistrustOldCa, Some(ca)) => {
            vec![(TRUST_KEY, to_pem(&ca.certificates.trusted))]
        }
    };
    let values: Vec<(&str, Option<&str>)> = values
        .iter()
        .map(|(key, value)| (*key, Some(value.as_str())))
        .collect();
    let empty = credential_secrets::empty_tls(ensemble, name.clone());
    let secret = with_values(secrets.by_name.get(&name).unwrap_or(&empty), &values);
    Ok((name, secret))
}

/// Returns the data of a new CA's Secret. `previous` signs the new CA too, so that clients which
/// trust only the previous CA accept its certificates.
fn new_authority(
    subject: &str,
    previous: Option<&Authority>,
    retained: &[Certificate],
    validity: Range<i64>,
) -> Result<Vec<(&'static str, String)>, rcgen::Error> {
    let mut params = params(subject, Vec::new(), validity.start, validity.end)?;
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    let key = KeyPair::generate()?;
    let own = params.self_signed(&key)?.pem();
    let cross = previous
        .map(|it| params.signed_by(&key, &it.issuer))
        .transpose()?;
    let chain = own.clone() + &cross.map(|it| it.pem()).unwrap_or_default();
    Ok(vec![
        (CHAIN_KEY, chain),
        (PRIVATE_KEY, key.serialize_pem()),
        (TRUST_KEY, own + &to_pem(retained)),
    ])
}

fn params(
    subject: &str,
    names: Vec<String>,
    now: i64,
    expiry: i64,
) -> Result<CertificateParams, rcgen::Error> {
    let at = |seconds: i64| {
        rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(seconds.unsigned_abs())
    };
    let mut params = CertificateParams::new(names)?;
    params.distinguished_name.push(DnType::CommonName, subject);
    // The API server's clock may be ahead of the nodes'.
    (params.not_before, params.not_after) = (at(now - DAY_SECONDS), at(expiry));
    params.use_authority_key_identifier_extension = true;
    Ok(params)
}

fn days_after(time: i64, days: u32) -> i64 {
    time + i64::from(days) * DAY_SECONDS
}

fn issue_error(why: rcgen::Error) -> Error {
    Error::new(Kind::Internal, "cannot issue a certificate").caused_by(why)
}
