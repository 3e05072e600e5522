//! Redacts values whose names suggest a secret from text and JSON.

use std::sync::LazyLock;

use regex::Match;
use regex::Regex;
use serde_json::Value;

/// The placeholder for a redacted value.
pub(super) const REDACTED: &str = "(left out)";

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

/// Like `text`, for flags that are split at white space, so that a secret ends there.
pub(crate) fn flags(flags: &str) -> String {
    let redact = |flag: &str| match flag.split_once('=') {
        // A property such as `passwordPath` only says where the secret is.
        Some((key, path))
            if path.starts_with('/') && (key.ends_with("Path") || key.ends_with("File")) =>
        {
            flag.to_owned()
        }
        _ => text(flag),
    };
    flags.split(' ').map(redact).collect::<Vec<_>>().join(" ")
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
