//! Tests which changes restrict clients, and whom each restriction affects.

use super::*;

#[test]
fn only_new_restrictions_count() {
    let at = |tls| SecuritySettings {
        tls,
        ..SecuritySettings::default()
    };
    let [off, both, only] = ClientTls::ALL.map(at);
    let strict = SecuritySettings {
        sasl_users: [("app".to_owned(), 1)].into(),
        require_auth: Some(AuthScheme::Sasl),
        ..only.clone()
    };
    let x509 = SecuritySettings {
        require_auth: Some(AuthScheme::X509),
        ..strict.clone()
    };
    for (current, desired, expected) in [
        (&off, &off, &[][..]),
        (&off, &both, &[]),
        (&only, &both, &[]),
        (&strict, &strict, &[]),
        (&both, &only, &[Restriction::NoPlaintext]),
        (&both, &off, &[Restriction::NoTls]),
        (
            &off,
            &strict,
            &[
                Restriction::NoPlaintext,
                Restriction::Require(AuthScheme::Sasl),
            ],
        ),
        (&strict, &off, &[Restriction::NoTls, Restriction::NoSasl]),
        (&strict, &x509, &[Restriction::Require(AuthScheme::X509)]),
    ] {
        assert_eq!(
            Restriction::added(current, desired),
            expected,
            "{current:?} to {desired:?}"
        );
    }
}

/// Each row has the plaintext port and the TLS port, each with a SASL login, without one, and with
/// an unreadable log. `x` is cut off, `?` is unknown and `-` is unaffected.
#[test]
fn every_restriction_and_client() {
    for (restriction, expected, reads_logs) in [
        (Restriction::NoPlaintext, ["xxx", "---"], false),
        (Restriction::NoTls, ["---", "xxx"], false),
        (
            Restriction::Require(AuthScheme::X509),
            ["xxx", "???"],
            false,
        ),
        (Restriction::NoSasl, ["x??", "x??"], true),
        (Restriction::Require(AuthScheme::Sasl), ["-x?", "-x?"], true),
    ] {
        let row = [false, true].map(|uses_tls_port| {
            let mark = |has_sasl_login| match restriction.impact(ClientFacts {
                uses_tls_port,
                has_sasl_login,
                lacks_certificate: false,

                trusts_next_issuer: None,
            }) {
                Some(Impact::CutOff(_)) => "x",
                Some(Impact::Unknown(_) | Impact::Possible(_)) => "?",
                None => "-",
            };
            [Some(true), Some(false), None].map(mark).concat()
        });
        assert_eq!(row, expected, "{restriction:?}");
        assert_eq!(restriction.depends_on_sasl(), reads_logs, "{restriction:?}");
    }
}

#[test]
fn one_certificate_vouches_for_one_connection() {
    let sessions = [(1000, 1), (1001, 2), (60_000, 3)].into();
    assert_eq!(
        without_certificate(&sessions, &[5, 1050, 60_020]),
        [2].into()
    );
    assert_eq!(
        without_certificate(&sessions, &[1050, 1050, 1060]),
        [3].into()
    );
}
