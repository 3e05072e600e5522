//! Formats errors, labels and line prefixes in kubectl's style.

use std::error::Error;

use anstyle::AnsiColor;

/// The prefixes of messages to which kubectl adds no `error:` (`StandardErrorMessage` of
/// k8s.io/kubectl).
const STANDARD_PREFIXES: [&str; 5] = [
    "error:",
    "Error from server",
    "Error in configuration",
    "The connection to the server ",
    "Unable to connect to the server",
];

/// The colours that distinguish line prefixes.
const COLORS: [AnsiColor; 6] = [
    AnsiColor::Cyan,
    AnsiColor::Green,
    AnsiColor::Magenta,
    AnsiColor::Yellow,
    AnsiColor::Blue,
    AnsiColor::Red,
];

/// An error and its causes, `message: cause: cause`; a cause that its parent already includes is not repeated.
pub(crate) fn with_causes(mut told: String, mut source: Option<&dyn Error>) -> String {
    while let Some(cause) = source {
        let text = cause.to_string();
        if !told.contains(&text) {
            // Parentheses break up what would be a long chain of colons.
            let (before, after) = (told.matches(": ").count(), text.matches(": ").count());
            told = if before > 1 && told.ends_with(')') {
                format!("{told}; {text}")
            } else if before > 0 && before + after > 1 {
                format!("{told} ({text})")
            } else {
                format!("{told}: {text}")
            };
        }
        source = cause.source();
    }
    told
}

/// Whether a message has one of kubectl's standard forms, which are printed verbatim.
pub(crate) fn has_standard_prefix(message: &str) -> bool {
    STANDARD_PREFIXES
        .iter()
        .any(|form| message.starts_with(form))
}

/// Formats a label and a trailing space, bold and coloured like kubectl's `Warning:`.
pub(crate) fn label(label: &str, color: bool) -> String {
    let style = match label {
        "" => return String::new(),
        "error:" => AnsiColor::Red.on_default().bold(),
        "Warning:" => AnsiColor::Yellow.on_default().bold(),
        _ => AnsiColor::Cyan.on_default().bold(),
    };
    if color {
        format!("{style}{label}{style:#} ")
    } else {
        format!("{label} ")
    }
}

/// Colours a line prefix; `number` selects the colour.
pub(crate) fn colored_prefix(number: usize, whose: &str, color: bool) -> String {
    if color && !whose.is_empty() {
        let style = COLORS[number % COLORS.len()].on_default();
        format!("{style}{whose}{style:#}")
    } else {
        whose.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, thiserror::Error)]
    #[error("{0}")]
    struct Layer(&'static str, #[source] Option<Box<Self>>);

    fn layers(texts: &[&'static str]) -> Layer {
        let below = |rest: &[&'static str]| Some(Box::new(layers(rest)));
        Layer(
            texts[0],
            if texts.len() == 1 {
                None
            } else {
                below(&texts[1..])
            },
        )
    }

    #[test]
    fn repeated_causes_are_printed_once() {
        for (texts, told) in [
            (&["scaling failed"][..], "scaling failed"),
            (
                &["scaling failed", "no quorum"],
                "scaling failed: no quorum",
            ),
            (&["a: b", "b", "c"], "a: b: c"),
            (&["a: b: c", "d"], "a: b: c (d)"),
            (&["a: b", "c: d"], "a: b (c: d)"),
            (&["same", "same"], "same"),
        ] {
            let error = layers(texts);
            assert_eq!(with_causes(error.to_string(), error.source()), told);
        }
    }

    #[test]
    fn kubectls_own_forms() {
        for own in [
            "Error from server (NotFound): statefulsets.apps \"zk\" not found",
            "Unable to connect to the server: EOF",
            "The connection to the server x:1 was refused - did you specify the right host or port?",
            "error: You must be logged in to the server (Unauthorized)",
        ] {
            assert!(has_standard_prefix(own), "{own}");
        }
        assert!(!has_standard_prefix("no ensemble"));
    }

    #[test]
    fn labels_with_and_without_colour() {
        assert_eq!(label("Warning:", false), "Warning: ");
        assert_eq!(
            label("Warning:", true),
            "\u{1b}[1m\u{1b}[33mWarning:\u{1b}[0m "
        );
        assert_eq!(label("", true), "");
    }
}
