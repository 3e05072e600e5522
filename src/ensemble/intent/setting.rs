//! Validates `zoo.cfg` settings (`--config`), and refuses keys that are fixed for data safety or
//! look misspelt. It lists the required four-letter words, and `keys` has the tables of keys.

pub(crate) mod keys;

use std::collections::BTreeMap;

use crate::ensemble::intent::setting::keys::BOOLEAN_KEYS;
use crate::ensemble::intent::setting::keys::DEFAULTS;
use crate::ensemble::intent::setting::keys::FIXED;
use crate::ensemble::intent::setting::keys::KNOWN;
use crate::ensemble::intent::setting::keys::NUMERIC_KEYS;
use crate::ensemble::intent::setting::keys::PORT_KEYS;
use crate::ensemble::intent::setting::keys::PREREQUISITES;
use crate::ensemble::intent::setting::keys::PROVIDER_PREFIXES;
use crate::ensemble::intent::setting::keys::SYSTEM_PROPERTIES;
use crate::ensemble::notation::Name;
use crate::ensemble::redact::REDACTED;
use crate::ensemble::security::CLIENT_PORT;
use crate::ensemble::security::RESERVED_PORTS;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::text::Text;
use crate::text::ToText;
use crate::text::text;
use strsim::osa_distance;

/// An error from validating a setting. The message suggests an alternative.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum InvalidSetting {
    /// Not of the form KEY=VALUE.
    Form(String),
    /// The key is fixed.
    Fixed {
        /// The key that was given.
        key: String,
        /// The reason, and the alternative.
        instead: Text,
    },
    /// The key is set twice, to different values.
    Twice(String),
    /// A password would be stored in plain text.
    Secret(String),
    /// The whitelist omits four-letter words that the plugin needs.
    Words(Vec<&'static str>),
    /// The value has a character that cannot be seen.
    Invisible(String),
    /// The value is invalid for the key.
    Value {
        /// The key.
        key: String,
        /// The given value.
        value: String,
        /// A description of the valid values.
        wanted: String,
    },
    /// The setting requires another one that is not set.
    Alone(&'static str, &'static str),
    /// Two valid settings conflict, so no server would start.
    Together(String),
    /// The key works only as a system property, not in `zoo.cfg`.
    Property(String),
    /// The key is a likely misspelling of a known key.
    Misspelt(String, &'static str),
}

impl ToText for InvalidSetting {
    fn to_text(&self) -> Text {
        match self {
            Self::Form(line) => text!("{line:?} is not a setting: KEY=VALUE, on one line"),
            Self::Fixed { key, instead } => text!("{key} cannot be set: {}", instead),
            Self::Twice(key) => text!("{key} is set twice, to different values"),
            Self::Secret(key) => text!(
                "{key} would be readable in a ConfigMap, and there is no way yet to pass a password to the servers"
            ),
            Self::Words(words) => text!(
                "4lw.commands.whitelist must include {}: without them it is unknown which servers are in sync, and nothing can be changed safely",
                words.join(", ")
            ),
            Self::Invisible(why) => text!("{why}"),
            Self::Value { key, value, wanted } => text!("{key} must be {wanted}, not {value:?}"),
            Self::Alone(key, needed) => text!("{key} needs {needed}, which is not set"),
            Self::Together(conflict) => text!("{conflict}: no server would start"),
            Self::Property(key) => text!(
                "ZooKeeper reads {key} only as a system property: use {}",
                JVM_FLAGS.set(format!("-D{key}=VALUE"))
            ),
            Self::Misspelt(key, known) => {
                text!("ZooKeeper has no setting {key}, did you mean {known}?")
            }
        }
    }
}

/// Parses and validates `KEY=VALUE` lines, and leaves out those that only repeat a fixed value.
///
/// # Errors
/// Fails on a malformed line, a fixed or misspelt key, an invalid value, or a key with two values.
pub(crate) fn parse<'a>(
    lines: impl IntoIterator<Item = &'a str>,
) -> Result<BTreeMap<String, String>, InvalidSetting> {
    let mut settings = BTreeMap::new();
    for line in lines {
        let (key, value) = parse_line(line)?;
        if is_enforced(key, value) {
            continue;
        }
        check_key(key)?;
        check_whitelist(key, value)?;
        check_value(key, value)?;
        let before = settings.insert(key.to_owned(), value.to_owned());
        if before.is_some_and(|before| before != value) {
            return Err(InvalidSetting::Twice(key.to_owned()));
        }
    }
    Ok(settings)
}

/// Whether the key is fixed at this very value.
pub(crate) fn is_enforced(key: &str, value: &str) -> bool {
    // Only paths depend on case.
    let is_same = |known: &&str| {
        *known == value.trim()
            || !known.starts_with('/') && known.eq_ignore_ascii_case(value.trim())
    };
    key == "clientPort" && value == CLIENT_PORT.to_string()
        || keys::ENFORCED
            .iter()
            .any(|(fixed, values)| *fixed == key && values.iter().any(is_same))
}

/// Returns the defaults, overridden by the user's settings.
pub(crate) fn effective(user: &BTreeMap<String, String>) -> BTreeMap<String, String> {
    let defaults = DEFAULTS
        .iter()
        .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()));
    defaults.chain(user.clone()).collect()
}

/// Whether ZooKeeper is known to support the key. ZooKeeper silently turns any other key into a
/// system property.
pub(crate) fn is_known(key: &str) -> bool {
    known_keys().any(|known| known == key)
        || PROVIDER_PREFIXES
            .iter()
            .any(|begins| key.starts_with(begins))
}

pub(super) fn known_keys() -> impl Iterator<Item = &'static str> {
    DEFAULTS
        .iter()
        .map(|(key, _)| *key)
        .chain(KNOWN.split_whitespace())
}

fn parse_line(line: &str) -> Result<(&str, &str), InvalidSetting> {
    let form = || InvalidSetting::Form(line.to_owned());
    let (key, value) = line.split_once('=').ok_or_else(form)?;
    let (key, value) = (key.trim(), value.trim());
    let odd = |c: char| c.is_whitespace() || c.is_control() || "#!:\\".contains(c);
    if key.is_empty() || key.contains(odd) || value.contains(|c: char| c.is_control() && c != '\t')
    {
        return Err(form());
    }
    Ok((key, value))
}

/// Names a space that Java does not trim, or a character without width.
pub(super) fn invisible_character(name: &str, value: &str) -> Option<String> {
    let found = value.chars().find(|c| {
        c.is_whitespace() && !c.is_ascii()
            || matches!(
                c,
                '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}'
            )
    })?;
    Some(format!(
        "{name} contains the invisible character U+{:04X}, which Java takes for part of the value; \
         type it again",
        u32::from(found)
    ))
}

/// Checks that a new setting has only characters that reach the server unchanged.
pub(crate) fn check_characters(key: &str, value: &str) -> Result<(), Text> {
    if let Some(c) = key.chars().find(|c| !c.is_ascii() || *c == '=') {
        return Err(format!(
            "the key {key:?} contains the character U+{:04X}, which no key can have; remove it, \
             or type the key again",
            u32::from(c)
        )
        .into());
    }
    if value == REDACTED {
        return Err(text!(
            "{key} has the placeholder {REDACTED}; replace it with the value, which `export` prints"
        ));
    }
    // `QuorumPeerConfig.editStaticConfig` writes values back without escapes, and fails when it next loads the file.
    if value.contains(r"\u") {
        return Err(text!(
            "the value of {key} contains \\u, which ZooKeeper misreads after it has rewritten zoo.cfg; write the character itself in place of an escape, or use {}",
            JVM_FLAGS.set("-Dzookeeper.KEY=VALUE")
        ));
    }
    Ok(())
}

/// Applies the rules for settings to the `-Dzookeeper.*` system properties in the JVM flags.
///
/// # Errors
/// Fails if a property is fixed or has an invalid value.
pub(crate) fn check_jvm_flags(flags: &str) -> Result<(), InvalidSetting> {
    for flag in flags.split_whitespace() {
        let property = flag.strip_prefix("-Dzookeeper.").unwrap_or_default();
        let (key, value) = property.split_once('=').unwrap_or((property, ""));
        if let Some((_, instead)) = find_fixed_key(key)
            && !is_enforced(key, value)
        {
            return Err(InvalidSetting::Fixed {
                key: format!("zookeeper.{key}"),
                instead: instead.into(),
            });
        }
        check_value(key, value)?;
        check_whitelist(key, value)?;
    }
    Ok(())
}

/// Checks dependencies and conflicts between settings. A system property also satisfies a
/// dependency.
pub(crate) fn check_consistency(
    user: &BTreeMap<String, String>,
    jvm_flags: &str,
) -> Result<(), InvalidSetting> {
    let is_on = |key: &str| {
        user.get(key)
            .is_some_and(|value| !value.eq_ignore_ascii_case("false"))
    };
    let has = |key: &str| {
        let flag = format!("-Dzookeeper.{key}=");
        user.contains_key(key) || jvm_flags.split_whitespace().any(|it| it.starts_with(&flag))
    };
    for (key, wanted) in PREREQUISITES.iter().filter(|(key, _)| is_on(key)) {
        if let Some(missing) = wanted.iter().find(|key| !has(key)) {
            return Err(InvalidSetting::Alone(key, missing));
        }
    }
    let all = effective(user);
    let wrong = timeout_conflict(&all).or_else(|| port_conflict(&all));
    wrong.map_or(Ok(()), |why| Err(InvalidSetting::Together(why)))
}

/// Session timeouts default to between 2 and 20 ticks (`QuorumPeerConfig`).
fn timeout_conflict(all: &BTreeMap<String, String>) -> Option<String> {
    let number = |key: &str| all.get(key)?.parse::<i64>().ok().filter(|it| *it != -1);
    let tick = number("tickTime")?;
    let least = number("minSessionTimeout").unwrap_or(2 * tick);
    let most = number("maxSessionTimeout").unwrap_or(20 * tick);
    (most < least).then(|| {
        format!(
            "minSessionTimeout is {least} and maxSessionTimeout only {most} (unless set, 2 and 20 \
             times tickTime)"
        )
    })
}

fn port_conflict(all: &BTreeMap<String, String>) -> Option<String> {
    let is_open = |key: &str| match key {
        "admin.serverPort" => all["admin.enableServer"] != "false",
        "metricsProvider.httpPort" => all["metricsProvider.className"].contains("Prometheus"),
        _ => true,
    };
    let mut taken = BTreeMap::new();
    PORT_KEYS.iter().filter(|key| is_open(key)).find_map(|key| {
        let port = all.get(*key)?;
        let other = taken.insert(port, key)?;
        Some(format!("{other} and {key} are both {port}"))
    })
}

/// Looks up a fixed key and its alternative, ignoring case.
fn find_fixed_key(key: &str) -> Option<&'static (&'static str, &'static str)> {
    let mut all = FIXED.iter();
    all.find(|(fixed, _)| fixed.eq_ignore_ascii_case(key))
}

/// The four-letter words sent before each step to find the member list, the leader and the servers
/// in sync.
const REQUIRED_COMMANDS: [&str; 3] = ["srvr", "mntr", "conf"];

pub(super) fn check_whitelist(key: &str, value: &str) -> Result<(), InvalidSetting> {
    let bare = key.strip_prefix("zookeeper.").unwrap_or(key);
    let words: Vec<&str> = value.split(',').map(str::trim_ascii).collect();
    let lacks = |word: &str| !words.contains(&word) && !words.contains(&"*");
    let missing: Vec<&'static str> = REQUIRED_COMMANDS
        .into_iter()
        .filter(|it| lacks(it))
        .collect();
    if bare != "4lw.commands.whitelist" || missing.is_empty() {
        return Ok(());
    }
    Err(invisible_character(key, value)
        .map_or(InvalidSetting::Words(missing), InvalidSetting::Invisible))
}

/// Rejects a value that would prevent startup or that the server would ignore.
fn check_value(key: &str, value: &str) -> Result<(), InvalidSetting> {
    let number: Option<i64> = value.parse().ok();
    let wrong = |wanted: String| InvalidSetting::Value {
        key: key.to_owned(),
        value: value.to_owned(),
        wanted,
    };
    let least = NUMERIC_KEYS.iter().find(|(known, _)| *known == key);
    let is_number =
        |least: i64| number.is_some_and(|it| (least..=i64::from(i32::MAX)).contains(&it));
    match least {
        Some((_, least)) if !is_number(*least) => Err(wrong(format!("a number, {least} or more"))),
        None if PORT_KEYS.contains(&key) && !number.is_some_and(is_available_port) => Err(wrong(
            "a port that the server does not use otherwise, 1 to 65535".to_owned(),
        )),
        None if BOOLEAN_KEYS.contains(&key) && !is_boolean(value) => {
            Err(wrong("true or false".to_owned()))
        }
        _ => Ok(()),
    }
}

fn is_available_port(port: i64) -> bool {
    (1..=65535).contains(&port) && !RESERVED_PORTS.contains(&port)
}

fn is_boolean(value: &str) -> bool {
    ["true", "false"]
        .iter()
        .any(|it| value.eq_ignore_ascii_case(it))
}

fn check_key(key: &str) -> Result<(), InvalidSetting> {
    let bare = key.strip_prefix("zookeeper.").unwrap_or(key);
    let fixed = find_fixed_key(bare);
    let membership = ["server.", "group.", "weight.", "peerType"]
        .iter()
        .any(|prefix| bare.starts_with(prefix));
    let instead = match fixed {
        Some((key, instead)) => Some(Text::flags_or_file(
            instead,
            keys::reason_in_file(key).unwrap_or(instead),
        )),
        None => membership.then(|| {
            text!(
                "the members are changed by reconfiguration; see {}",
                Name::of("replicas")
            )
        }),
    };
    if let Some(instead) = instead {
        return Err(InvalidSetting::Fixed {
            key: key.to_owned(),
            instead,
        });
    }
    if key.to_ascii_lowercase().ends_with("password") {
        return Err(InvalidSetting::Secret(key.to_owned()));
    }
    if SYSTEM_PROPERTIES.contains(&key) {
        return Err(InvalidSetting::Property(key.to_owned()));
    }
    match suggest_key(key) {
        Some(known) => Err(InvalidSetting::Misspelt(key.to_owned(), known)),
        None => Ok(()),
    }
}

/// Returns the known key of which an unknown key is a likely misspelling.
fn suggest_key(key: &str) -> Option<&'static str> {
    if is_known(key) {
        return None;
    }
    let fixed = FIXED.iter().map(|(key, _)| *key);
    let mut all = known_keys()
        .chain(fixed)
        .filter(|known| known.len().abs_diff(key.len()) <= 2);
    all.find(|known| known.eq_ignore_ascii_case(key) || osa_distance(known, key) <= 2)
}

#[cfg(test)]
mod tests;
