//! Shell quoting for suggested commands.

/// The characters that cmd interprets outside double quotes.
const CMD_OPERATORS: [char; 7] = ['&', '|', '<', '>', '^', '(', ')'];

/// The family of shells into which a command is pasted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Platform {
    /// POSIX shells and fish.
    Unix,
    /// cmd and, as far as it agrees with cmd, PowerShell.
    Windows,
}

impl Platform {
    /// The unit tests expect the same messages on every system.
    pub(crate) const CURRENT: Self = if cfg!(all(windows, not(test))) {
        Self::Windows
    } else {
        Self::Unix
    };
}

/// Quotes `text` as one word for the shells of this machine, if necessary.
pub(crate) fn quote(text: &str) -> String {
    match Platform::CURRENT {
        Platform::Unix => quote_posix(text),
        Platform::Windows => quote_windows(text),
    }
}

/// Like `quote`, for a POSIX shell, such as the one in a pod.
pub(crate) fn quote_posix(text: &str) -> String {
    if is_plain(text) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

pub(crate) fn is_plain(text: &str) -> bool {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_./:,@%+=".contains(c);
    // zsh expands a word that begins with `=`.
    !text.is_empty() && !text.starts_with('=') && text.chars().all(plain)
}

fn quote_windows(text: &str) -> String {
    if is_plain(text) && !text.contains('%') {
        return text.to_owned();
    }
    // The program splits its own command line. Backslashes escape only if a double quote follows.
    let parts = text.split('"').map(|part| {
        let backslashes = &part[part.trim_end_matches('\\').len()..];
        format!("{part}{backslashes}")
    });
    let word = format!("\"{}\"", Vec::from_iter(parts).join("\\\""));
    // For cmd, an escaped quote ends the quoted text. Within quotes, cmd still expands `%`, and
    // PowerShell `$` and the backtick.
    let quotes = text.matches('"').count();
    let exposes = quotes % 2 == 1 || 0 < quotes && text.contains(CMD_OPERATORS);
    if !exposes && !text.contains(['%', '$', '`']) {
        return word;
    }
    let escaped = word.chars().flat_map(|c| {
        let is_special = CMD_OPERATORS.contains(&c) || c == '"' || c == '%';
        is_special.then_some('^').into_iter().chain([c])
    });
    escaped.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FOR_WINDOWS: [(&str, &str); 11] = [
        ("/a/b=c", "/a/b=c"),
        ("", r#""""#),
        (r"C:\h\.kube\config", r#""C:\h\.kube\config""#),
        (r"C:\My Files\", r#""C:\My Files\\""#),
        ("it's a&b", r#""it's a&b""#),
        (r#"{"a":"b c"}"#, r#""{\"a\":\"b c\"}""#),
        (r#"a\"b""#, r#""a\\\"b\"""#),
        (r#"5" disk"#, r#"^"5\^" disk^""#),
        (r#""a&b""#, r#"^"\^"a^&b\^"^""#),
        ("%PATH%", r#"^"^%PATH^%^""#),
        ("/$(id)", r#"^"/$^(id^)^""#),
    ];

    #[test]
    fn only_plain_words_are_left_unquoted() {
        for (text, quoted) in [
            ("/a/b=c", "/a/b=c"),
            ("", "''"),
            ("=ls", "'=ls'"),
            ("[::1]/zk", "'[::1]/zk'"),
            ("it's $(id)", r"'it'\''s $(id)'"),
        ] {
            assert_eq!(quote_posix(text), quoted);
        }
    }

    #[test]
    fn windows_gets_double_quotes() {
        for (text, quoted) in FOR_WINDOWS {
            assert_eq!(quote_windows(text), quoted);
        }
    }
}
