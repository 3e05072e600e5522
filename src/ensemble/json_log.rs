//! Parses JSON log lines in the Logback, Log4j and ECS layouts, and lists the level's field names.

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

/// Known names of the field with an exception and its stack trace as one text.
const STACK_TRACE: [&str; 2] = ["stack_trace", "error.stack_trace"];

/// Returns the line's level, normalised to ZooKeeper's upper-case names.
pub(crate) fn level(line: &str) -> Option<String> {
    let level = field(line, &LEVEL)?.trim().to_uppercase();
    Some(match level.as_str() {
        "WARNING" => "WARN".to_owned(),
        "FATAL" | "SEVERE" | "CRITICAL" => "ERROR".to_owned(),
        _ => level,
    })
}

/// Logback's own encoder keeps the arguments of a message apart from its text.
pub(crate) fn message(line: &str) -> Option<String> {
    let text = field(line, &MESSAGE)?;
    let event: Value = serde_json::from_str(line).unwrap_or_default();
    let arguments = event["arguments"].as_array().into_iter().flatten();
    let mut arguments = arguments.filter_map(Value::as_str);
    let filled = text
        .split_inclusive("{}")
        .map(|part| match part.strip_suffix("{}") {
            Some(before) => format!("{before}{}", arguments.next().unwrap_or("{}")),
            None => part.to_owned(),
        });
    Some(filled.collect())
}

/// Returns the lines that a text log would have for a JSON line: the message, and its exception with
/// the stack trace. Any other line stays as it is.
pub(crate) fn as_text(line: String) -> String {
    let Some(message) = message(&line) else {
        return line;
    };
    let event: Value = serde_json::from_str(&line).unwrap_or_default();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let mut lines = vec![message];
    lines.extend(field(&line, &STACK_TRACE));
    if let Some(thrown) = event.get("throwable") {
        lines.push(format!(
            "{}: {}",
            text(&thrown["className"]),
            text(&thrown["message"])
        ));
        let frames = thrown["stepArray"].as_array().into_iter().flatten();
        lines.extend(frames.map(|it| {
            format!(
                "\tat {}.{}()",
                text(&it["className"]),
                text(&it["methodName"])
            )
        }));
    }
    lines.join("\n")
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

    #[test]
    fn the_arguments_and_the_exception_become_text() {
        let line = r#"{"message":"Client {} failed: {}","arguments":["a{}"],"throwable":{"className":"a.Failure","message":"no","stepArray":[{"className":"a.B","methodName":"c"}]}}"#;
        assert_eq!(
            as_text(line.to_owned()),
            "Client a{} failed: {}\na.Failure: no\n\tat a.B.c()"
        );
        assert_eq!(as_text("INFO - {}".to_owned()), "INFO - {}");
    }
}
