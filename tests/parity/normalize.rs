//! Removes the parts of error output and credential plugin logs that vary between runs.

use serde_json::Value;

/// Extracts the error line, skipping earlier errors from discovery and credential plugins.
pub(crate) fn error(said: &str) -> String {
    let forms = ["error: ", "Error ", "Unable to connect", "The connection "];
    let lines = || {
        said.lines()
            .map(|line| line.strip_prefix("Please enter Username: ").unwrap_or(line))
    };
    let formed = lines().find(|line| forms.iter().any(|form| line.starts_with(form)));
    let line = formed
        .or(lines().next_back())
        .unwrap_or("fails without a word");
    // Times and resolver-specific text follow these markers, and the text before a timeout is
    // nondeterministic.
    for end in [" has expired", " lookup nowhere.test"] {
        if let Some((before, _)) = line.split_once(end) {
            return format!("{before}{end}");
        }
    }
    // Earlier versions of kubectl blame their rate limiter if the deadline passes before a retry.
    let timeouts = [
        "Client.Timeout exceeded",
        "context deadline exceeded",
        "Wait returned an error",
    ];
    let timed_out = timeouts.iter().any(|timeout| line.contains(timeout));
    if timed_out { "times out" } else { line }.to_owned()
}

/// Normalizes the order of the cluster information in a credential plugin's log line.
pub(crate) fn plugin_line(line: &str) -> String {
    let Some((before, info)) = line.split_once(" info=") else {
        return line.to_owned();
    };
    let info: Value = serde_json::from_str(info).unwrap();
    let interactive = &info["spec"]["interactive"];
    let cluster = info["spec"]["cluster"].as_object().map(|fields| {
        let mut fields: Vec<_> = fields
            .iter()
            .filter(|(_, value)| !value.is_null())
            .map(|(name, value)| format!("{name}={value}"))
            .collect();
        fields.sort();
        format!(" cluster: {}", fields.join(" "))
    });
    format!(
        "{before} interactive={interactive} {}{}",
        info["apiVersion"].as_str().unwrap(),
        cluster.unwrap_or_default()
    )
}
