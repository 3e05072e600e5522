//! Checks a server's TLS certificate for `connection-string --verify` as a client would: its dates,
//! names and issuers.

use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::verification;
use crate::ensemble::certificate::verification::Purpose;

/// The reason why a client would reject a server's certificate.
#[derive(Debug, thiserror::Error)]
pub(super) enum Rejection {
    #[error("its certificate {}", .0.reason)]
    Chain(verification::Rejection),
    #[error("its certificate does not have the name {0}")]
    Name(String),
    #[error("its certificate is the plugin's own instead of that of --tls-secret")]
    Fallback,
}

/// Checks a chain that a port-forward or a Secret vouches for. Without `trusted`, any root is accepted.
pub(super) fn check_known(
    chain: &[Certificate],
    host: &str,
    trusted: Option<&[Certificate]>,
    now: i64,
) -> Result<(), Rejection> {
    conclude(
        verification::verify(chain, trusted, Purpose::Server, now),
        chain,
        host,
    )
}

/// Like `check_known`, for a server that could be an impostor.
pub(super) fn check(
    chain: &[Certificate],
    host: &str,
    trusted: Option<&[Certificate]>,
    now: i64,
) -> Result<(), Rejection> {
    conclude(verification::authenticate(chain, trusted, now), chain, host)
}

fn conclude(
    rejection: Option<verification::Rejection>,
    chain: &[Certificate],
    host: &str,
) -> Result<(), Rejection> {
    match rejection {
        Some(why) if why.is_fatal() => Err(Rejection::Chain(why)),
        _ if chain.first().is_some_and(|it| it.covers(host)) => Ok(()),
        _ => Err(Rejection::Name(host.to_owned())),
    }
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
