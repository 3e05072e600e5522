//! Redacts text and JSON. A system property or an environment variable is shown only if it is known
//! to be harmless. In free text, such as a log or an annotation, only a name can suggest a secret.
//! It holds the placeholder, the list of harmless properties and the patterns that find passwords.

use std::sync::LazyLock;

use regex::Match;
use regex::Regex;
use serde_json::Value;

use crate::ensemble::intent::setting::keys;

/// The placeholder for a redacted value.
pub(crate) const REDACTED: &str = "(left out)";

/// The harmless system properties that are not in the tables of `zoo.cfg` keys.
const HARMLESS_PROPERTIES: &str = "
    com.sun.management.jmxremote.authenticate com.sun.management.jmxremote.port
    com.sun.management.jmxremote.ssl file.encoding io.netty.maxDirectMemory java.io.tmpdir
    java.net.preferIPv4Stack java.net.preferIPv6Addresses java.security.auth.login.config
    java.security.krb5.conf javax.net.debug networkaddress.cache.ttl
    sun.net.inetaddr.negative.ttl sun.net.inetaddr.ttl user.timezone
";

/// The name and value of a system property or of an agent's options. Quotes may enclose the whole
/// flag or parts of its value.
static JAVA_OPTION: LazyLock<Regex> = LazyLock::new(|| {
    let name = r"(-(?:D|XX:On|Xrun|javaagent:|agentlib:|agentpath:)[^\s=]+)=";
    let value = r#"(?:\(left out\)|"[^"\n]*"|'[^'\n]*'|\S)+"#;
    let text = format!(r#""{name}([^"\n]+)"|'{name}([^'\n]+)'|\B{name}({value})"#);
    Regex::new(&text).expect("a regular expression")
});

/// The pattern for names that suggest a secret.
const NAMES: &str = "passw|secret|token|credential|superdigest|apikey|api_key|private_?key";

/// `-Dzookeeper.ssl.keyStore.password=…`, `"ssl.keyStore.password": "…"`.
static SECRET_ASSIGNMENT: LazyLock<Regex> = LazyLock::new(|| {
    // An unquoted value may contain spaces, so it extends to the end of the line.
    let value = r#""(?:[^"\\]|\\.)*"|'[^']*'|[^\n]+"#;
    let text = format!(r#"(?i)(?:{NAMES})[\w.-]*\\?["']?[ \t]*[=:][ \t]*({value})"#);
    Regex::new(&text).expect("a regular expression")
});

/// `postgres://user:…@host`, `--password …`.
static POSITIONAL_SECRET: LazyLock<Regex> = LazyLock::new(|| {
    let text = format!(r"(?i)://[^\s/:@]*:(\S+)@|(?:^|\s)-[\w.-]*(?:{NAMES})[\w.-]*[ \t]+([^\n]+)");
    Regex::new(&text).expect("a regular expression")
});

/// The prefixes of the environment variables of ZooKeeper images, Java and the start script. Any
/// other variable may hold a secret.
const KNOWN_ENV_PREFIXES: [&str; 6] = ["ZK_", "ZOO", "JVM", "JMX", "JAVA_", "SERVER_JVM"];

static SECRET_NAME: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(&format!("(?i){NAMES}")).expect("a regular expression"));

/// Returns `text` with secret values redacted.
pub(crate) fn text(text: &str) -> String {
    let found = SECRET_ASSIGNMENT
        .captures_iter(text)
        .chain(POSITIONAL_SECRET.captures_iter(text));
    let mut values: Vec<_> = found.filter_map(|it| it.get(1).or(it.get(2))).collect();
    let mut start = 0;
    while let Some(option) = JAVA_OPTION.captures_at(text, start)
        && let [_, name, value] = option.iter().flatten().collect::<Vec<_>>()[..]
    {
        values.extend((!is_harmless_flag(name.as_str())).then_some(value));
        // The quotes around a harmless flag may enclose further flags.
        start = value.start();
    }
    values.sort_by_key(Match::start);
    let (mut clean, mut end) = (String::new(), 0);
    for value in values {
        // Matches may overlap.
        if let Some(before) = text.get(end..value.start()) {
            clean.extend([before, REDACTED]);
        }
        end = end.max(value.end());
    }
    clean + &text[end..]
}

/// Redacts JVM flags, which are split at white space.
pub(crate) fn flags(flags: &str) -> String {
    let words: Vec<String> = flags.split_ascii_whitespace().map(flag).collect();
    if words.iter().eq(flags.split_ascii_whitespace()) {
        flags.to_owned()
    } else {
        words.join(" ")
    }
}

fn flag(word: &str) -> String {
    match word.split_once('=') {
        Some((name, _)) if !is_harmless_flag(name) => format!("{name}={REDACTED}"),
        Some((name, value)) => format!("{name}={}", text(value)),
        None => word.to_owned(),
    }
}

/// Takes the part before `=`, whose hyphen may be mistyped. `-XX:OnError` holds a command, and `-Xrun`
/// the options of an agent.
fn is_harmless_flag(name: &str) -> bool {
    let name = name.trim_start_matches(|it: char| !it.is_alphanumeric());
    match name.strip_prefix('D') {
        Some(key) => is_harmless_property(key.trim_start_matches("zookeeper.")),
        None => {
            name.starts_with('X') && !name.starts_with("XX:On") && !name.starts_with("Xrun")
                || name.starts_with("add-")
        }
    }
}

/// Takes a name without `zookeeper.`, which a server adds to the keys of `zoo.cfg` that it does not know.
pub(super) fn is_harmless_property(key: &str) -> bool {
    let tables = keys::DEFAULTS.iter().chain(keys::FIXED).map(|it| it.0);
    let mut known = tables
        .chain(keys::SYSTEM_PROPERTIES.iter().copied())
        .chain(keys::KNOWN.split_whitespace())
        .chain(HARMLESS_PROPERTIES.split_whitespace());
    let is_secret = [".password", ".superPassword", ".superDigest"]
        .iter()
        .any(|it| key.ends_with(it));
    !is_secret && (key.starts_with("authProvider.") || known.any(|it| it == key))
}

/// Redacts the entries of `zoo.cfg`.
pub(crate) fn config(entries: &mut Value) {
    for (key, value) in entries.as_object_mut().into_iter().flatten() {
        if is_harmless_property(key) {
            object(value);
        } else {
            *value = REDACTED.into();
        }
    }
}

pub(crate) fn config_line(line: &str) -> String {
    match line.split_once('=') {
        Some((key, _)) if !is_harmless_property(key) => format!("{key}={REDACTED}"),
        Some((key, value)) => format!("{key}={}", text(value)),
        None => line.to_owned(),
    }
}

/// Redacts an object's secret values, and drops `managedFields` and the last applied configuration.
pub(crate) fn object(value: &mut Value) {
    match value {
        Value::String(own) => *own = document(own).unwrap_or_else(|| text(own)),
        Value::Array(items) => list(items),
        Value::Object(fields) => {
            fields.retain(|key, _| {
                key != "managedFields" && !key.ends_with("/last-applied-configuration")
            });
            let name = fields.get("name").and_then(Value::as_str);
            let is_secret = name.is_some_and(|name| {
                SECRET_NAME.is_match(name)
                    || !KNOWN_ENV_PREFIXES.iter().any(|it| name.starts_with(it))
            });
            for (key, value) in fields.iter_mut() {
                // Keys such as `secretName` only refer to a secret.
                let own = SECRET_NAME.is_match(key) && !key.ends_with("Name");
                match value {
                    Value::String(text) if own || is_secret && key == "value" => {
                        REDACTED.clone_into(text);
                    }
                    Value::Object(_) if key == "config" => config(value),
                    Value::String(text) if key == "zoo.cfg" => {
                        *text = text
                            .split('\n')
                            .map(config_line)
                            .collect::<Vec<_>>()
                            .join("\n");
                    }
                    value => object(value),
                }
            }
        }
        _ => {}
    }
}

/// Redacts a string that holds a JSON object, such as the intent in its ConfigMap and on the
/// claims.
fn document(text: &str) -> Option<String> {
    let mut value = serde_json::from_str(text).ok().filter(Value::is_object)?;
    object(&mut value);
    redact_by_key(&mut value);
    serde_json::to_string_pretty(&value).ok()
}

/// Redacts values of any type, because a secret in an arbitrary document may be a number or a list.
fn redact_by_key(value: &mut Value) {
    value
        .as_array_mut()
        .into_iter()
        .flatten()
        .for_each(redact_by_key);
    for (key, value) in value.as_object_mut().into_iter().flatten() {
        if SECRET_NAME.is_match(key) {
            *value = REDACTED.into();
        } else {
            redact_by_key(value);
        }
    }
}

/// In a container's `args`, a value follows its flag.
fn list(items: &mut [Value]) {
    let is_flag = |it: &str| it.starts_with('-') && !it.contains('=') && SECRET_NAME.is_match(it);
    let mut is_secret = false;
    for item in items {
        if std::mem::replace(&mut is_secret, item.as_str().is_some_and(is_flag)) {
            *item = REDACTED.into();
        } else if let Some(word) = item.as_str().filter(|it| it.starts_with("-D")) {
            *item = text(&flag(word)).into();
        } else {
            object(item);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn of_texts() {
        for (given, wanted) in [
            (
                "tickTime=2000\nssl.keyStore.password=a b",
                "tickTime=2000\nssl.keyStore.password=(left out)",
            ),
            (
                r#"{"ssl.trustStore.password": "a \" b", "x": 1}"#,
                r#"{"ssl.trustStore.password": (left out), "x": 1}"#,
            ),
            (
                "-DsuperDigest=super:abc= -Xmx1g",
                "-DsuperDigest=(left out)",
            ),
            (
                "A='-Duser.timezone=UTC -Da=b -Xss1m'",
                "A='-Duser.timezone=UTC -Da=(left out) -Xss1m'",
            ),
            ("-Da=(left out) x-Day=1", "-Da=(left out) x-Day=1"),
            (
                "server 1: the password is wrong",
                "server 1: the password is wrong",
            ),
        ] {
            assert_eq!(text(given), wanted);
        }
    }

    #[test]
    fn of_a_pod_template_wherever_it_is_kept() {
        let container = json!({
            "env": [{"name": "DB_PASSWORD", "value": "canary"}, {"name": "DSN", "value": "canary"}],
            "args": ["--token", "canary", "postgres://u:canary@db/d", "run --password canary", "stays"],
            "more": ["sql://db:1433;password=P@canary", "x://u:canary.token=1@h", r#"{"tokens": ["canary"]}"#],
        });
        let mut both = json!({"container": container, "ensemble.json": format!("{container:#}")});
        object(&mut both);
        let both = both.to_string();
        assert!(!both.contains("canary"), "{both}");
        assert_eq!(
            ["stays", "@db/d"].map(|it| both.matches(it).count()),
            [2, 2]
        );
    }

    #[test]
    fn of_objects() {
        let mut pod = json!({
            "metadata": {"managedFields": [1], "annotations": {"kubectl.kubernetes.io/last-applied-configuration": "{}"}},
            "spec": {
                "env": [{"name": "DB_PASSWORD", "value": "a"}, {"name": "ZK_SERVER_ID", "value": "1"}],
                "volumes": [{"name": "token", "secret": {"secretName": "zk-identity"}}],
                "token": "b",
            },
        });
        object(&mut pod);
        let wanted = json!({
            "metadata": {"annotations": {}},
            "spec": {
                "env": [{"name": "DB_PASSWORD", "value": "(left out)"}, {"name": "ZK_SERVER_ID", "value": "1"}],
                "volumes": [{"name": "token", "secret": {"secretName": "zk-identity"}}],
                "token": "(left out)",
            },
        });
        assert_eq!(pod, wanted);
    }
}
