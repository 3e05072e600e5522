//! The guard's rules about a change of the TLS mode or the SASL logins: what running servers cannot
//! do, which protection is lost, and the warnings about side effects on clients.

use crate::ensemble::Ensemble;
use crate::ensemble::intent::security_settings::JAAS_FLAG;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::intent::tls_stage::ClientTls;
use crate::ensemble::intent::tls_stage::QuorumTls;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::access::REQUIRE_AUTH;
use crate::ensemble::settings::access::SASL;
use crate::ensemble::settings::access::TLS;
use crate::health::danger::is_true;
use crate::plan::client_impact::Restriction;

/// A change that running servers cannot make.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    /// Servers without disks cannot change their client address.
    NoDisks,
    /// The servers have quorum certificates of the user's own.
    OwnQuorumTls,
}

/// The protection that a change removes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Exposure {
    /// The flags that provide it.
    pub(crate) flags: SettingChange,
    /// Whether a required login ends, or all encryption where it was required.
    pub(crate) is_grave: bool,
}

pub(super) fn obstacle(running: &Ensemble, wanted: &Ensemble) -> Option<Obstacle> {
    let (from, to) = (running.security.tls, wanted.security.tls);
    if wanted.is_ephemeral() && (from == ClientTls::Only) != (to == ClientTls::Only) {
        return Some(Obstacle::NoDisks);
    }
    let gains_quorum_tls = !running.security.stage().is_on() && wanted.security.stage().is_on();
    (gains_quorum_tls && is_true(running, "sslQuorum")).then_some(Obstacle::OwnQuorumTls)
}

/// Returns the restriction of a change that drops the owner's JAAS file. The plugin's users may take
/// over from its users, unless a login of that file was required, as it is for Kerberos.
pub(super) fn jaas_restriction(running: &Ensemble, wanted: &Ensemble) -> Option<Restriction> {
    let is_harmful = running.security.requires_own_sasl() || !wanted.security.has_sasl();
    (drops_jaas_file(running, wanted) && is_harmful).then_some(Restriction::NoSasl)
}

/// An adoption imports the users of its source's file, so that file is not needed afterwards.
pub(super) fn drops_jaas_file(running: &Ensemble, wanted: &Ensemble) -> bool {
    running.jvm_flags.contains(JAAS_FLAG)
        && !running.security.has_sasl()
        && !wanted.jvm_flags.contains(JAAS_FLAG)
}

pub(super) fn exposure(running: &SecuritySettings, wanted: &SecuritySettings) -> Option<Exposure> {
    let login = running
        .require_auth
        .filter(|_| wanted.require_auth.is_none());
    let loses_tls = running.quorum_tls == QuorumTls::Required && wanted.tls < running.tls;
    let flags = [
        loses_tls.then(|| TLS.set(running.tls.as_str())),
        (running.has_sasl() && !wanted.has_sasl()).then(|| SASL.enable("true")),
        login.map(|it| REQUIRE_AUTH.set(it.as_str())),
    ];
    let flags: SettingChange = flags.into_iter().flatten().collect();
    let is_grave = login.is_some() || running.tls == ClientTls::Only && !wanted.tls.is_on();
    (!flags.is_empty()).then_some(Exposure { flags, is_grave })
}

/// Describes the effects on clients that cannot be told from their connections.
pub(super) fn side_effects(
    running: &SecuritySettings,
    wanted: &SecuritySettings,
) -> Vec<&'static str> {
    let becomes = |stage| running.tls != stage && wanted.tls == stage;
    let (has_tls, gains_sasl) = (
        running.tls.is_on(),
        !running.has_sasl() && wanted.has_sasl(),
    );
    let all = [
        (
            becomes(ClientTls::Off),
            "without TLS, ACL entries of the x509 scheme match nobody",
        ),
        (
            running.has_sasl() && !wanted.has_sasl(),
            "without SASL, ACL entries of the sasl scheme match nobody",
        ),
        (
            has_tls && wanted.tls.is_on() && running.tls_secret != wanted.tls_secret,
            "the client port gets another certificate, and TLS clients cannot reconnect unless they trust its issuer",
        ),
        (
            gains_sasl && has_tls,
            "`connection-string --login` will print a SASL login, which does not match the ACL entries of a certificate (x509) or of the digest scheme; before a client changes to it, run `user create` with --path to add it to the user's znodes",
        ),
        (
            gains_sasl && !has_tls && 1 < wanted.sasl_users.len(),
            "a SASL login does not match ACL entries of the digest scheme; afterwards, run `user create` with --path again to add it to a user's znodes",
        ),
    ];
    let found = all.into_iter().filter(|(applies, _)| *applies);
    found.map(|(_, text)| text).collect()
}
