//! What Java and OpenSSL require of each certificate on a path to a trust anchor. OpenSSL's rules are
//! those of security level 2, the default of Python, Debian and Ubuntu.
//! The rules cover dates, key sizes, digests, key usages and extensions.

use x509_parser::prelude::ParsedExtension;
use x509_parser::prelude::X509Certificate;
use x509_parser::prelude::X509Version;

use crate::ensemble::certificate::name_constraints::forbidden_name;
use crate::ensemble::certificate::x509::Certificate;

/// The end of a connection that presents a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    Server,
    Client,
}

/// The TLS libraries that enforce a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Libraries {
    Both,
    Java,
    OpenSsl,
}

/// A broken rule. The text completes "a certificate that …".
pub(super) type Flaw = (Libraries, String);

/// One certificate on a path.
pub(super) struct Link<'a> {
    pub(super) certificate: &'a Certificate,
    /// The certificates that depend on this one, starting with the peer's own.
    pub(super) below: &'a [&'a Certificate],
    pub(super) is_anchor: bool,
}

impl Link<'_> {
    pub(super) fn flaws(&self, purpose: Purpose, now: i64) -> Vec<Flaw> {
        let Some(parsed) = &self.certificate.parsed() else {
            return vec![(Libraries::Both, "cannot be read".to_owned())];
        };
        let common = [
            self.dates(now),
            self.extended_usage(parsed, purpose),
            self.key_size(),
            self.digest(parsed),
            self.critical_extensions(parsed),
        ];
        let specific = if self.below.is_empty() {
            vec![self.key_usage(parsed), self.netscape_type(parsed, purpose)]
        } else {
            vec![
                self.authority(parsed),
                self.path_length(parsed),
                self.names(parsed),
                self.key_id(parsed),
                self.policy(parsed),
            ]
        };
        common.into_iter().chain(specific).flatten().collect()
    }

    /// Java exempts a trust anchor from most rules.
    fn enforcers(&self) -> Libraries {
        if self.is_anchor {
            Libraries::OpenSsl
        } else {
            Libraries::Both
        }
    }

    fn dates(&self, now: i64) -> Option<Flaw> {
        let by = if self.below.is_empty() {
            Libraries::Both
        } else {
            self.enforcers()
        };
        Some((by, self.certificate.validity_problem(now)?))
    }

    fn extended_usage(&self, parsed: &X509Certificate<'_>, purpose: Purpose) -> Option<Flaw> {
        let usage = parsed.extended_key_usage().ok()??.value;
        let (is_listed, name) = match purpose {
            Purpose::Server => (usage.server_auth, "server auth"),
            Purpose::Client => (usage.client_auth, "client auth"),
        };
        let by = if self.below.is_empty() && !usage.any {
            Libraries::Both
        } else {
            Libraries::OpenSsl
        };
        (!is_listed).then(|| (by, format!("lacks the usage `{name}`")))
    }

    fn key_size(&self) -> Option<Flaw> {
        let bits = self.certificate.rsa_bits().filter(|it| *it < 2048)?;
        let by = if bits < 1024 {
            Libraries::Both
        } else {
            Libraries::OpenSsl
        };
        Some((by, format!("has an RSA key of only {bits} bits")))
    }

    fn digest(&self, parsed: &X509Certificate<'_>) -> Option<Flaw> {
        let (by, name) = match &*parsed.signature_algorithm.algorithm.to_id_string() {
            "1.2.840.113549.1.1.2" => (Libraries::Both, "MD2"),
            "1.2.840.113549.1.1.4" => (Libraries::Both, "MD5"),
            "1.2.840.113549.1.1.5"
            | "1.3.14.3.2.29"
            | "1.2.840.10045.4.1"
            | "1.2.840.10040.4.3" => (Libraries::OpenSsl, "SHA-1"),
            _ => return None,
        };
        (!self.is_anchor).then(|| (by, format!("is signed with {name}")))
    }

    fn critical_extensions(&self, parsed: &X509Certificate<'_>) -> Option<Flaw> {
        let mut critical = parsed.extensions().iter().filter(|it| it.critical);
        let unknown = critical.find(|it| {
            !matches!(
                it.parsed_extension(),
                ParsedExtension::BasicConstraints(_)
                    | ParsedExtension::KeyUsage(_)
                    | ParsedExtension::ExtendedKeyUsage(_)
                    | ParsedExtension::SubjectAlternativeName(_)
                    | ParsedExtension::NameConstraints(_)
                    | ParsedExtension::CertificatePolicies(_)
                    | ParsedExtension::PolicyConstraints(_)
                    | ParsedExtension::PolicyMappings(_)
                    | ParsedExtension::InhibitAnyPolicy(_)
                    | ParsedExtension::NSCertType(_)
            )
        })?;
        let by = match unknown.parsed_extension() {
            ParsedExtension::CRLDistributionPoints(_) => Libraries::Java,
            _ => self.enforcers(),
        };
        Some((
            by,
            format!("has the unsupported critical extension {}", unknown.oid),
        ))
    }

    fn key_usage(&self, parsed: &X509Certificate<'_>) -> Option<Flaw> {
        let usage = parsed.key_usage().ok()??.value;
        let suits_openssl = usage.key_encipherment() || usage.key_agreement();
        if usage.digital_signature() || suits_openssl && self.is_anchor {
            return None;
        }
        let by = if suits_openssl {
            Libraries::Java
        } else {
            self.enforcers()
        };
        Some((by, "lacks the usage `digital signature`".to_owned()))
    }

    fn netscape_type(&self, parsed: &X509Certificate<'_>, purpose: Purpose) -> Option<Flaw> {
        let is_other =
            parsed
                .extensions()
                .iter()
                .any(|it| match (it.parsed_extension(), purpose) {
                    (ParsedExtension::NSCertType(kind), Purpose::Server) => !kind.ssl_server(),
                    (ParsedExtension::NSCertType(kind), Purpose::Client) => !kind.ssl_client(),
                    _ => false,
                });
        is_other.then(|| {
            (
                self.enforcers(),
                "has an nsCertType for another purpose".to_owned(),
            )
        })
    }

    fn authority(&self, parsed: &X509Certificate<'_>) -> Option<Flaw> {
        let predates_extensions = self.is_anchor && parsed.version() == X509Version::V1;
        if !self.certificate.is_ca && !predates_extensions {
            return Some((Libraries::Both, "is not a CA".to_owned()));
        }
        let may_sign = parsed.key_usage().ok()??.value.key_cert_sign();
        (!may_sign).then(|| (Libraries::Both, "lacks the usage `cert sign`".to_owned()))
    }

    fn path_length(&self, parsed: &X509Certificate<'_>) -> Option<Flaw> {
        let limit = parsed
            .basic_constraints()
            .ok()??
            .value
            .path_len_constraint?;
        let intermediates = self
            .below
            .iter()
            .skip(1)
            .filter(|it| it.subject != it.issuer);
        ((limit as usize) < intermediates.count()).then(|| {
            (
                self.enforcers(),
                format!("limits the number of CAs below it to {limit}"),
            )
        })
    }

    fn names(&self, parsed: &X509Certificate<'_>) -> Option<Flaw> {
        let name = self
            .below
            .iter()
            .find_map(|it| forbidden_name(parsed, &it.parsed()?))?;
        Some((self.enforcers(), format!("may not certify {name}")))
    }

    fn key_id(&self, parsed: &X509Certificate<'_>) -> Option<Flaw> {
        let issued = self.below.last()?.parsed()?;
        let wanted = issued
            .extensions()
            .iter()
            .find_map(|it| match it.parsed_extension() {
                ParsedExtension::AuthorityKeyIdentifier(id) => id.key_identifier.as_ref(),
                _ => None,
            })?;
        let differs = parsed.extensions().iter().any(|it| {
            matches!(it.parsed_extension(), ParsedExtension::SubjectKeyIdentifier(id) if id.0 != wanted.0)
        });
        differs.then(|| {
            (
                Libraries::OpenSsl,
                "has another key identifier than its certificates name".to_owned(),
            )
        })
    }

    fn policy(&self, parsed: &X509Certificate<'_>) -> Option<Flaw> {
        let exempt = parsed
            .policy_constraints()
            .ok()??
            .value
            .require_explicit_policy?;
        let has_policy = |it: X509Certificate<'_>| {
            it.extensions().iter().any(|it| {
                matches!(
                    it.parsed_extension(),
                    ParsedExtension::CertificatePolicies(_)
                )
            })
        };
        let mut all = self.below.iter().chain([&self.certificate]);
        let applies = !self.is_anchor && exempt as usize <= self.below.len();
        (applies && !all.all(|it| it.parsed().is_some_and(has_policy))).then(|| {
            (
                Libraries::Java,
                "requires a certificate policy that the chain lacks".to_owned(),
            )
        })
    }
}
