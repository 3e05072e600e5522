//! Checks a server's certificate as a client would: its dates, names and issuers.

use crate::ensemble::certificate::Certificate;

/// The reason why a client would reject a server's certificate.
#[derive(Debug, thiserror::Error)]
pub(super) enum Rejection {
    #[error("its certificate cannot be read")]
    Unreadable,
    #[error("its certificate {0}")]
    Dates(String),
    #[error("its certificate does not have the name {0}")]
    Name(String),
    #[error("its certificate is from {0}, which the ensemble's clients do not trust")]
    Issuer(String),
}

/// `chain` starts with the server's own certificate. Without `trusted`, any issuer is accepted.
pub(super) fn check(
    chain: &[Certificate],
    host: &str,
    trusted: Option<&[Certificate]>,
    now: i64,
) -> Result<(), Rejection> {
    let (own, issuers) = chain.split_first().ok_or(Rejection::Unreadable)?;
    if let Some(problem) = own.validity_problem(now) {
        return Err(Rejection::Dates(problem));
    }
    if trusted.is_some_and(|trusted| !is_trusted(own, issuers, trusted, now)) {
        return Err(Rejection::Issuer(own.issuer.clone()));
    }
    if !own.covers(host) {
        return Err(Rejection::Name(host.to_owned()));
    }
    Ok(())
}

fn is_trusted(
    own: &Certificate,
    issuers: &[Certificate],
    trusted: &[Certificate],
    now: i64,
) -> bool {
    let signed = |ca: &Certificate| ca.validity_problem(now).is_none() && own.is_signed_by(ca);
    trusted.contains(own)
        || trusted.iter().any(signed)
        || issuers.split_first().is_some_and(|(next, rest)| {
            next.is_ca && signed(next) && is_trusted(next, rest, trusted, now)
        })
}

#[cfg(test)]
mod tests {
    use rcgen::BasicConstraints;
    use rcgen::CertificateParams;
    use rcgen::DnType;
    use rcgen::IsCa;
    use rcgen::Issuer;
    use rcgen::KeyPair;

    use super::*;

    /// A day in 2027.
    const NOW: i64 = 1_800_000_000;

    /// Issues a chain of names and years of expiry, the root last. Names that end in `ca` are CAs.
    fn chain(links: &[(&str, i32)]) -> Vec<Certificate> {
        let mut issuer: Option<Issuer<'_, KeyPair>> = None;
        let mut chain = Vec::new();
        for &(name, year) in links.iter().rev() {
            let mut params = CertificateParams::new([name.to_owned()]).unwrap();
            params.distinguished_name.push(DnType::CommonName, name);
            params.not_after = rcgen::date_time_ymd(year, 1, 1);
            if name.ends_with("ca") {
                params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            }
            let key = KeyPair::generate().unwrap();
            let signed = match &issuer {
                Some(issuer) => params.signed_by(&key, issuer),
                None => params.self_signed(&key),
            };
            chain.insert(0, Certificate::from_der(signed.unwrap().der()).unwrap());
            issuer = Some(Issuer::new(params, key));
        }
        chain
    }

    #[test]
    fn names_and_dates_are_checked_without_a_ca() {
        let outcome = |host, year| {
            check(&chain(&[("zk", year)]), host, None, NOW).map_err(|it| it.to_string())
        };
        assert_eq!(outcome("zk", 2030), Ok(()));
        assert_eq!(
            outcome("other", 2030).unwrap_err(),
            "its certificate does not have the name other"
        );
        assert_eq!(
            outcome("zk", 2020).unwrap_err(),
            "its certificate expired on 2020-01-01"
        );
    }

    #[test]
    fn every_link_to_the_root_must_be_a_valid_ca() {
        let accepts = |chain: &[Certificate], trusted: &[Certificate]| {
            check(chain, "zk", Some(trusted), NOW).is_ok()
        };
        let through = |middle| chain(&[("zk", 2030), middle, ("ca", 2030)]);
        let good = through(("sub-ca", 2030));
        assert!(accepts(&good[..2], &good[2..]));
        assert!(!accepts(&good[..1], &good[2..]));
        assert!(!accepts(&good, &chain(&[("ca", 2030)])));
        for bad in [("sub-ca", 2020), ("client", 2030)].map(through) {
            assert!(!accepts(&bad[..2], &bad[2..]));
        }
    }
}
