//! Refuses settings that ZooKeeper accepts, but with which the servers would not start or a verb
//! would fail. It holds the table of harmful `zoo.cfg` values, and the size limit of annotations.

use crate::ensemble::Ensemble;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::intent::security_settings::JAAS_FLAG;
use crate::ensemble::intent::warnings::ineffective_login;
use crate::ensemble::settings::access::REQUIRE_AUTH;
use crate::ensemble::settings::access::TLS;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::ensemble::settings::servers::CONFIG;
use crate::text::Text;
use crate::text::text;

const ENFORCES: &str = "enforce.auth.enabled";

/// The API server allows 256 KiB, and controllers add annotations of their own.
const MAX_ANNOTATION_BYTES: usize = 250 << 10;

/// A key, the test for a harmful value, and the reason.
type Rule = (&'static str, fn(&str) -> bool, &'static str);

const RULES: [Rule; 8] = [
    (
        "leaderServes",
        |it| it == "no",
        "the leader would answer no four-letter word, so no verb could find it",
    ),
    (
        "electionAlg",
        |it| it != "3",
        "servers start only with algorithm 3",
    ),
    (
        "datadir.autocreate",
        |it| !is_true(it),
        "no server with a new disk would start",
    ),
    (
        "DigestAuthenticationProvider.enabled",
        |it| !is_true(it),
        "scale and restore --path log in with the digest scheme",
    ),
    (
        "DigestAuthenticationProvider.digestAlg",
        |it| !["SHA1", "SHA-1"].contains(&it.to_uppercase().as_str()),
        "the superuser's digest is SHA-1, and scale could not log in",
    ),
    (
        "sessionRequireClientSASLAuth",
        is_true,
        "the plugin could not log in to the servers",
    ),
    (
        "enforce.auth.schemes",
        |it| {
            !it.split(',')
                .any(|scheme| ["digest", "ip"].contains(&scheme.trim()))
        },
        "the plugin could not log in to the servers",
    ),
    (
        "preAllocSize",
        |it| it.parse().is_ok_and(|kibibytes: u64| 1 << 20 < kibibytes),
        "its unit is KiB, so every log would have more than 1Gi for repair --quorum to copy",
    ),
];

fn is_true(value: &str) -> bool {
    value.eq_ignore_ascii_case("true")
}

fn enforces_no_scheme(settings: &Ensemble) -> bool {
    settings.property(ENFORCES).is_some_and(is_true)
        && settings.property("enforce.auth.schemes").is_none()
        && !settings
            .property("sessionRequireClientSASLAuth")
            .is_some_and(is_true)
        && settings.security.require_auth.is_none()
}

/// Refuses a harmful value in `new`, unless `old` has it already.
pub(crate) fn check(old: &Ensemble, new: &Ensemble) -> Result<(), Text> {
    for (key, is_harmful, why) in RULES {
        if let Some(value) = new.property(key)
            && is_harmful(value)
            && old.property(key) != Some(value)
        {
            let instead = match key {
                "enforce.auth.schemes" if value.trim() == "x509" => {
                    text!("; use {}", REQUIRE_AUTH.set("x509"))
                }
                "sessionRequireClientSASLAuth" | "enforce.auth.schemes" => {
                    // Beside a JAAS file of the owner, the plugin logs in with a certificate.
                    let needs_tls = new.jvm_flags.contains(JAAS_FLAG) && !new.security.tls.is_on();
                    let tls = needs_tls.then(|| TLS.enable("both"));
                    text!("; use {}", REQUIRE_AUTH.set("sasl").and(tls))
                }
                _ => Text::default(),
            };
            return Err(text!("{key}={value} cannot be set: {why}{}", instead));
        }
    }
    if let Some(why) = ineffective_login(|key| new.property(key))
        && ineffective_login(|key| old.property(key)).is_none()
    {
        return Err(text!("{why}, with {}", REQUIRE_AUTH));
    }
    if enforces_no_scheme(new) && !enforces_no_scheme(old) {
        let cure = if old.config.get(ENFORCES).is_some_and(|it| is_true(it)) {
            text!("remove it too, with {}", CONFIG.remove_entry(ENFORCES))
        } else {
            text!(
                "omit it, and to require a login, use {}",
                REQUIRE_AUTH.set("sasl")
            )
        };
        return Err(text!(
            "{ENFORCES} cannot be set without a scheme: no server would start; {}",
            cure
        ));
    }
    for key in [INIT_LIMIT, "syncLimit"] {
        let time = new.time_of(key);
        if i32::try_from(time.as_millis()).is_err() && time != old.time_of(key) {
            return Err(text!(
                "{key} times tickTime cannot exceed {} ms: ZooKeeper's product would overflow, and \
                 no follower could join; both limits count ticks, not milliseconds",
                i32::MAX
            ));
        }
    }
    let size = annotation_bytes(new);
    if MAX_ANNOTATION_BYTES.max(annotation_bytes(old)) < size {
        return Err(text!(
            "the settings have {size} bytes, and a claim's annotations can hold \
             {MAX_ANNOTATION_BYTES}: put long values into a ConfigMap, and refer to it in {}",
            POD_TEMPLATE
        ));
    }
    Ok(())
}

/// Each claim has a copy of the settings, beside the user's own annotations.
fn annotation_bytes(settings: &Ensemble) -> usize {
    let own = settings
        .annotations
        .iter()
        .map(|(key, value)| key.len() + value.len());
    serde_json::to_string(settings).map_or(0, |it| it.len()) + own.sum::<usize>()
}
