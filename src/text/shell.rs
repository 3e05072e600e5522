//! Quotes the words of suggested commands for a POSIX shell, or for cmd and PowerShell on Windows.

use std::sync::OnceLock;

/// The characters that cmd interprets outside double quotes.
const CMD_OPERATORS: [char; 7] = ['&', '|', '<', '>', '^', '(', ')'];

/// The characters that cmd or PowerShell interprets within double quotes.
const NEVER_LITERAL: [char; 7] = ['"', '%', '$', '`', '“', '”', '„'];

const POWERSHELL_SINGLE_QUOTES: [char; 5] = ['\'', '‘', '’', '‚', '‛'];

static CURRENT: OnceLock<Shell> = OnceLock::new();

/// The shell into which a command is pasted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shell {
    /// POSIX shells and fish.
    Posix,
    GitBash,
    Cmd,
    /// PowerShell.
    Pwsh,
}

impl Shell {
    /// Recognises a shell on Windows by the variables that it exports.
    pub(crate) fn on_windows(is_set: impl Fn(&str) -> bool) -> Self {
        if is_set("MSYSTEM") {
            Self::GitBash
        } else if is_set("PROMPT") {
            Self::Cmd
        } else {
            Self::Pwsh
        }
    }

    /// Makes this the shell of the whole process. Only the first call counts.
    pub(crate) fn select(self) {
        CURRENT.get_or_init(|| self);
    }

    fn quote(self, text: &str) -> String {
        let is_special = text.contains(NEVER_LITERAL);
        match self {
            Self::Posix | Self::GitBash if text.contains(is_unprintable) => quote_bytes(text),
            Self::Posix => quote_posix(text),
            _ if is_plain(text) && !is_special => text.to_owned(),
            Self::GitBash if is_special || text.contains(['\\', '!']) => quote_posix(text),
            Self::Pwsh if is_special => {
                let doubled = text.chars().flat_map(|c| {
                    POWERSHELL_SINGLE_QUOTES
                        .contains(&c)
                        .then_some(c)
                        .into_iter()
                        .chain([c])
                });
                format!("'{}'", doubled.collect::<String>())
            }
            // An ordinary word works in all three, because a shell inherits the variables of another.
            Self::GitBash | Self::Cmd | Self::Pwsh => quote_cmd(text),
        }
    }
}

/// Quotes `text` as one word for the user's shell, if necessary.
pub(crate) fn quote(text: &str) -> String {
    CURRENT.get().unwrap_or(&Shell::Posix).quote(text)
}

/// Like `quote`, for a POSIX shell, such as the one in a pod.
pub(crate) fn quote_posix(text: &str) -> String {
    if is_plain(text) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Covers all characters that the output shows as an escape sequence.
fn is_unprintable(c: char) -> bool {
    c.escape_debug().nth(1) == Some('u')
}

pub(crate) fn is_plain(text: &str) -> bool {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_./:,@%+=".contains(c);
    // zsh expands a word that begins with `=`.
    !text.is_empty() && !text.starts_with('=') && text.chars().all(plain)
}

/// Spells out the characters that the output would escape. Not every shell has `$'…'`.
fn quote_bytes(text: &str) -> String {
    let part = |c: char| {
        if !is_unprintable(c) {
            return c.to_string().replace('\'', r"'\''");
        }
        let octal = c
            .to_string()
            .into_bytes()
            .into_iter()
            .map(|it| format!("\\{it:03o}"));
        format!("'\"$(printf '{}')\"'", octal.collect::<String>())
    };
    format!("'{}'", text.chars().map(part).collect::<String>())
}

fn quote_cmd(text: &str) -> String {
    // The program splits its own command line. Backslashes escape only if a double quote follows.
    let parts = text.split('"').map(|part| {
        let backslashes = &part[part.trim_end_matches('\\').len()..];
        format!("{part}{backslashes}")
    });
    let word = format!("\"{}\"", parts.collect::<Vec<_>>().join("\\\""));
    // For cmd, an escaped quote ends the quoted text. Within quotes, it still expands `%`.
    // The carets also keep a PowerShell that was taken for cmd from running `$(…)`.
    let quotes = text.matches('"').count();
    let exposes = quotes % 2 == 1 || 0 < quotes && text.contains(CMD_OPERATORS);
    if !exposes && !text.contains(['%', '$']) {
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
    fn an_ordinary_word_is_quoted_alike_for_cmd_and_powershell() {
        for (text, quoted) in [
            ("/a/b=c", "/a/b=c"),
            ("", r#""""#),
            (r"C:\h\.kube\config", r#""C:\h\.kube\config""#),
            (r"C:\My Files\", r#""C:\My Files\\""#),
            ("it's a&b", r#""it's a&b""#),
        ] {
            assert_eq!(
                [Shell::Cmd, Shell::Pwsh].map(|it| it.quote(text)),
                [quoted; 2]
            );
        }
    }

    #[test]
    fn neither_cmd_nor_powershell_runs_or_expands_a_word() {
        for (text, cmd, powershell) in [
            (r#"{"a":"b c"}"#, r#""{\"a\":\"b c\"}""#, r#"'{"a":"b c"}'"#),
            (r#"a\"b""#, r#""a\\\"b\"""#, r#"'a\"b"'"#),
            (r#"5" disk"#, r#"^"5\^" disk^""#, r#"'5" disk'"#),
            (r#""a&b""#, r#"^"\^"a^&b\^"^""#, r#"'"a&b"'"#),
            ("%PATH%", r#"^"^%PATH^%^""#, "'%PATH%'"),
            ("it's $(id)", r#"^"it's $^(id^)^""#, "'it''s $(id)'"),
            ("”;’", r#""”;’""#, "'”;’’'"),
        ] {
            assert_eq!(
                [Shell::Cmd, Shell::Pwsh].map(|it| it.quote(text)),
                [cmd, powershell]
            );
        }
    }

    #[test]
    fn git_bash_is_recognised_also_if_cmd_started_it() {
        let shell = |set: &[&str]| Shell::on_windows(|name| set.contains(&name));
        assert_eq!(shell(&["MSYSTEM", "PROMPT"]), Shell::GitBash);
        let quoted = ["a&b", r"C:\a", "`a`"].map(|it| Shell::GitBash.quote(it));
        assert_eq!(quoted, [r#""a&b""#, r"'C:\a'", "'`a`'"]);
        assert_eq!([shell(&["PROMPT"]), shell(&[])], [Shell::Cmd, Shell::Pwsh]);
    }
}
