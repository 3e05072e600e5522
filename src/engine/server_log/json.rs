//! Parses JSON log lines in the Logback, Log4j and ECS layouts.

use serde_json::Value;

/// Known names of the level field.
const LEVEL: [&str; 7] = [
    "level",
    "log.level",
    "severity",
    "@level",
    "loglevel",
    "log_level",
    "levelname",
];

/// Known names of the message field.
const MESSAGE: [&str; 4] = ["message", "msg", "formattedMessage", "@message"];

/// Returns the line's level, normalised to ZooKeeper's upper-case names.
pub(super) fn level(line: &str) -> Option<String> {
    let level = field(line, &LEVEL)?.trim().to_uppercase();
    Some(match level.as_str() {
        "WARNING" => "WARN".to_owned(),
        "FATAL" | "SEVERE" | "CRITICAL" => "ERROR".to_owned(),
        _ => level,
    })
}

pub(super) fn message(line: &str) -> Option<String> {
    field(line, &MESSAGE)
}

/// A pattern that imitates JSON does not escape quotes or line breaks in a message: such a line is searched as text.
fn field(line: &str, names: &[&str]) -> Option<String> {
    if !line.starts_with('{') {
        return None;
    }
    let parsed = serde_json::from_str::<Value>(line).ok();
    let text = |name: &&str| {
        if let Some(object) = &parsed {
            let nested = || name.split('.').try_fold(object, |it, key| it.get(key));
            return object.get(name).or_else(nested)?.as_str();
        }
        let (_, rest) = line.split_once(&format!("\"{name}\""))?;
        let value = rest.trim_start().strip_prefix(':')?.trim_start();
        let value = value.strip_prefix('"')?;
        value.split("\",").next()?.split("\"}").next()
    };
    names.iter().find_map(text).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_level_and_the_message_of_each_layout() {
        for line in [
            r#"{"@timestamp":"t","log.level": "WARN","message":"an ERROR here"}"#,
            r#"{"mdc":{"level":"INFO"},"level":"warn","formattedMessage":"an ERROR here"}"#,
            r#"{"log":{"level":"WARN"},"msg":"an ERROR here"}"#,
            r#"{"severity":"WARNING","message":"an ERROR here"}"#,
            r#"{"log.level" : "WARN ","message":"an ERROR here"#,
        ] {
            assert_eq!(level(line).as_deref(), Some("WARN"), "{line}");
            assert_eq!(message(line).as_deref(), Some("an ERROR here"), "{line}");
        }
        let unescaped = r#"{"level":"FATAL","message":"no "myid" file","logger":"x"}"#;
        assert_eq!(level(unescaped).as_deref(), Some("ERROR"));
        assert_eq!(message(unescaped).as_deref(), Some(r#"no "myid" file"#));
        for line in [r#"{"level":3}"#, "{", r#"got {"level":"WARN"}"#] {
            assert_eq!(level(line), None, "{line}");
        }
    }
}
