//! Refuses TLS and SASL settings that contradict each other, `--config` or `--jvm-flags`, and
//! validates the names of users.

use crate::ensemble::Ensemble;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::JAAS_FLAG;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::intent::security_settings::SASL_PROVIDER;
use crate::ensemble::intent::setting::keys::PORT_KEYS;
use crate::ensemble::security::SUPERUSER;
use crate::ensemble::security::TLS_CLIENT_PORT;
use crate::ensemble::settings::access::REQUIRE_AUTH;
use crate::ensemble::settings::access::SASL;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::settings::access::TLS_NAMES;
use crate::ensemble::settings::access::TLS_SECRET;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::text::text;

/// Adds the protections that every new ensemble has. Fails if `--config` contradicts them.
pub(crate) fn protect(ensemble: Ensemble) -> Result<Ensemble, Error> {
    let protected = ensemble.protected();
    check_security(&protected).map(|()| protected)
}

/// Checks the security settings against each other and against `--config` and `--jvm-flags`.
pub(crate) fn check_security(desired: &Ensemble) -> Result<(), Error> {
    let security = &desired.security;
    let fail = |text: Text, hint: Text| Err(Error::new(Kind::Usage, text).hint(hint));
    let (has_tls, has_own_jaas) = (security.tls.is_on(), desired.jvm_flags.contains(JAAS_FLAG));
    match (&security.tls_secret, security.tls_names.is_empty()) {
        (Some(_), _) | (_, false) if !has_tls => {
            return fail(
                text!("{} and {} need TLS", TLS_SECRET, TLS_NAMES),
                text!("add {}", TLS.enable("both")),
            );
        }
        (Some(_), false) => {
            return fail(
                text!(
                    "{} cannot add a name to the certificate of {}",
                    TLS_NAMES,
                    TLS_SECRET
                ),
                Text::flags_or_file(
                    "leave out one of them; with update, add --unset tls-name or --unset tls-secret",
                    "leave out one of them",
                ),
            );
        }
        (Some(name), _) if TrustDomain::all_secrets(&desired.name).any(|it| it == *name) => {
            return fail(
                text!("the plugin keeps a certificate of its own in Secret {name}"),
                text!("give the Secret of {} another name", TLS_SECRET),
            );
        }
        _ => {}
    }
    check_required_login(desired)?;
    if security.has_sasl() && has_own_jaas {
        return fail(
            text!(
                "{} would replace the JAAS file that {JAAS_FLAG} names",
                SASL
            ),
            text!(
                "leave out {} to keep your file, or remove that flag from {}",
                SASL,
                JVM_FLAGS
            ),
        );
    }
    let is_overridden = |(key, value): &(String, String)| {
        let is_same = |it: &str| {
            it == value || value.parse::<bool>().is_ok() && it.eq_ignore_ascii_case(value)
        };
        desired.property(key).is_some_and(|it| !is_same(it))
    };
    if let Some((key, value)) = security.fixed_keys().into_iter().find(is_overridden) {
        return fail(
            text!("the servers' TLS and logins need {key}={value}, but it is set to another value"),
            text!(
                "remove it from {} and {}{}",
                CONFIG,
                JVM_FLAGS,
                CONFIG.remove_entry(&key).for_update()
            ),
        );
    }
    let takes_tls_port = |key: &str| {
        has_tls
            && key != "secureClientPort"
            && desired.property(key) == Some(&TLS_CLIENT_PORT.to_string())
    };
    match PORT_KEYS.iter().find(|it| takes_tls_port(it)) {
        Some(key) => fail(
            text!("{} needs port {TLS_CLIENT_PORT}, which {key} uses", TLS),
            text!("choose another port with {}", CONFIG.set_entry(key, "PORT")),
        ),
        None => Ok(()),
    }
}

fn check_required_login(desired: &Ensemble) -> Result<(), Error> {
    let security = &desired.security;
    let fail = |text: Text, hint: Text| Err(Error::new(Kind::Usage, text).hint(hint));
    let (has_tls, has_own_jaas) = (security.tls.is_on(), desired.jvm_flags.contains(JAAS_FLAG));
    match security.require_auth {
        Some(AuthScheme::X509) if !has_tls => fail(
            text!("{} needs TLS", REQUIRE_AUTH.set("x509")),
            text!(
                "use {}, or {}",
                TLS.enable("both"),
                REQUIRE_AUTH.set("none")
            ),
        ),
        Some(AuthScheme::Sasl) if security.requires_own_sasl() && has_own_jaas && !has_tls => fail(
            text!(
                "with your own JAAS file, {} needs TLS, because the plugin then logs in with a certificate",
                REQUIRE_AUTH.set("sasl")
            ),
            text!(
                "add {}, which also serves plaintext clients",
                TLS.enable("both")
            ),
        ),
        // The owner names it, so that the ACLs keep working when the login is no longer required.
        Some(AuthScheme::Sasl)
            if security.requires_own_sasl() && has_own_jaas && !has_sasl_provider(desired) =>
        {
            fail(
                text!(
                    "with your own JAAS file, {} needs ZooKeeper's SASL provider",
                    REQUIRE_AUTH.set("sasl")
                ),
                text!(
                    "add {}",
                    CONFIG.set_entry("authProvider.sasl", SASL_PROVIDER)
                ),
            )
        }
        Some(AuthScheme::Sasl) if !security.has_sasl() && !has_own_jaas => fail(
            text!("{} needs SASL", REQUIRE_AUTH.set("sasl")),
            text!(
                "use {}, or {}",
                SASL.enable("true"),
                REQUIRE_AUTH.set("none")
            ),
        ),
        _ => Ok(()),
    }
}

fn has_sasl_provider(settings: &Ensemble) -> bool {
    settings.jvm_flags.contains(SASL_PROVIDER)
        || settings.config.values().any(|it| it == SASL_PROVIDER)
}

/// Parses the name of a user, which becomes part of a Secret's name and of the JAAS file.
pub(crate) fn user_name(text: &str) -> Result<String, &'static str> {
    match text {
        SUPERUSER => Err("that name is reserved for the superuser"),
        PLUGIN_USER => Err("that name is reserved for the plugin"),
        _ if labels::is_namespace(text) => Ok(text.to_owned()),
        _ => Err(
            "a user's name has up to 63 lower-case letters, digits and '-', and starts and ends with a letter or digit",
        ),
    }
}

/// Parses the name of an existing user. One that was adopted may also have upper-case letters, `_` and `.`.
pub(crate) fn existing_user_name(text: &str) -> Result<String, &'static str> {
    if labels::is_label_value(text) && !labels::is_namespace(text) {
        Ok(text.to_owned())
    } else {
        user_name(text)
    }
}
