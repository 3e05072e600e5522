//! Wraps text to the terminal width. Prose breaks between words, and commands break so that a shell
//! parses them unchanged. Piped output is not wrapped.

use crate::ui::terminal::escape;

/// The minimum wrap width, however narrow the terminal.
const MIN_WIDTH: usize = 20;

/// Escapes and wraps prose. The first line is prefixed with `first`, the others with `next`.
pub(crate) fn prose(first: &str, next: &str, text: &str, width: Option<usize>) -> String {
    let text = escape::line(text);
    let (mut lines, mut rest, mut lead) = (String::new(), text.as_str(), first);
    while let Some(end) = overflow(rest, lead, width) {
        let spaces = rest.match_indices(' ').map(|(at, _)| at);
        let space = spaces.take_while(|at| *at <= end).last();
        let (line, after) = rest.split_at(space.filter(|at| 0 < *at).unwrap_or(end));
        lines.extend([lead, line.trim_end(), "\n"]);
        (rest, lead) = (after.trim_start(), next);
    }
    format!("{lines}{lead}{rest}\n")
}

/// The family of shells into which a command is pasted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Platform {
    /// POSIX shells and fish continue a line after a backslash.
    Unix,
    /// cmd and PowerShell have no common line continuation, so a command stays on one line.
    Windows,
}

impl Platform {
    pub(crate) const CURRENT: Self = if cfg!(unix) {
        Self::Unix
    } else {
        Self::Windows
    };
}

/// Escapes a command, and wraps it if the shells of this machine can continue a line.
pub(crate) fn command(indent: &str, text: &str, width: Option<usize>) -> String {
    command_for(Platform::CURRENT, indent, text, width)
}

/// Like `command`, for the shells of `platform`.
pub(crate) fn command_for(
    platform: Platform,
    indent: &str,
    text: &str,
    width: Option<usize>,
) -> String {
    let width = width.filter(|_| platform == Platform::Unix);
    let (mut lines, mut rest, mut lead) = (String::new(), escape::line(text), indent.to_owned());
    while overflow(&rest, &lead, width).is_some() {
        let cut = LineBreak::within(&rest, available_width(&lead, width) - 2);
        let (line, after) = rest.split_at(cut.at);
        let quote = cut.quote.map(String::from).unwrap_or_default();
        lines.extend([&lead, line, &quote, "\\\n"]);
        // Indenting the rest of a word would split it in two.
        lead = if cut.is_between_words {
            format!("{indent}  ")
        } else {
            String::new()
        };
        rest = quote + after;
    }
    format!("{lines}{lead}{rest}\n")
}

/// Wraps one line of a labelled message. If it is too long, each command in it gets its own lines:
/// a command wrapped like prose would be pasted without its last flags.
pub(crate) fn message(label: &str, line: &str, width: Option<usize>) -> String {
    if overflow(line, label, width).is_none() {
        return format!("{label}{line}\n");
    }
    let (mut lines, mut lead, mut rest) = (String::new(), label, line);
    while let Some((before, typed, after)) = first_command(rest) {
        lines += prose(lead, "  ", before, width).trim_end();
        lines += "\n";
        lines += &command("    ", typed, width);
        (lead, rest) = ("  ", after.trim_start_matches([' ', ',', ';']));
    }
    if !rest.is_empty() {
        lines += &prose(lead, "  ", rest, width);
    }
    lines
}

/// Splits a line into the text before its first command, the command, and the rest. Outside
/// parentheses or backticks, a command extends to the end of the line.
fn first_command(line: &str) -> Option<(&str, &str, &str)> {
    line.match_indices("kubectl ").find_map(|(at, _)| {
        let (before, rest) = line.split_at(at);
        let mut marks = [('`', '`'), ('(', ')')].into_iter();
        match marks.find_map(|(opens, closes)| {
            Some((before.strip_suffix(opens)?, rest.split_once(closes)?))
        }) {
            Some((before, (typed, after))) => Some((before, typed, after)),
            None => (before.is_empty() || before.ends_with(": ")).then_some((before, rest, "")),
        }
    })
}

/// A position at which a command can be wrapped.
#[derive(Clone, Copy, Default)]
struct LineBreak {
    at: usize,
    /// The quote that is open at this position.
    quote: Option<char>,
    is_between_words: bool,
}

impl LineBreak {
    /// Returns the last word boundary within `count` characters, or else the last possible
    /// position.
    fn within(command: &str, count: usize) -> Self {
        let (mut best, mut quote, mut is_escaped) = (Self::default(), None, false);
        for (at, c) in command.char_indices().take(count) {
            let is_between_words = c == ' ' && quote.is_none() && !is_escaped;
            match (c, quote) {
                _ if is_escaped => is_escaped = false,
                ('\\', None | Some('"')) => is_escaped = true,
                ('\'' | '"', None) => quote = Some(c),
                _ if quote == Some(c) => quote = None,
                _ => {}
            }
            if is_between_words || !best.is_between_words && !is_escaped {
                let at = at + c.len_utf8();
                best = Self {
                    at,
                    quote,
                    is_between_words,
                };
            }
        }
        best
    }
}

/// Returns the byte offset of the first character that does not fit after `lead`.
fn overflow(text: &str, lead: &str, width: Option<usize>) -> Option<usize> {
    let (at, _) = text.char_indices().nth(available_width(lead, width))?;
    Some(at)
}

fn available_width(lead: &str, width: Option<usize>) -> usize {
    let room = width
        .unwrap_or(usize::MAX)
        .saturating_sub(lead.chars().count());
    room.max(MIN_WIDTH)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn fits(text: &str, width: usize) -> bool {
        text.lines().all(|line| line.chars().count() <= width)
    }

    #[test]
    fn a_sentence_breaks_between_words_and_not_in_a_pipe() {
        let text = "server 3 does not answer · at all";
        let broken = "info: server 3 does not answer\n      · at all\n";
        assert_eq!(prose("info: ", "      ", text, Some(30)), broken);
        assert_eq!(prose("", "", text, None), format!("{text}\n"));
    }

    #[test]
    fn a_command_in_a_message_stays_one() {
        let text = "it is kept: `kubectl zk delete zk --delete-data -n demo` deletes it, or: kubectl zk create zk";
        let broken = "hint: it is kept:\n    kubectl zk delete zk \\\n      --delete-data -n demo\n  deletes it, or:\n    kubectl zk create zk\n";
        #[cfg(windows)]
        let broken = broken.replace("\\\n      ", "");
        assert_eq!(message("hint: ", text, Some(30)), broken);
        assert_eq!(message("hint: ", text, None), format!("hint: {text}\n"));
    }

    /// Returns the words into which a real shell splits `text`.
    #[cfg(unix)]
    fn words(text: &str) -> Vec<u8> {
        let mut shell = std::process::Command::new("sh");
        let said = shell
            .args(["-c", &format!("printf '<%s>' {text}")])
            .output()
            .unwrap();
        assert!(said.status.success(), "{text}");
        said.stdout
    }

    proptest! {
        #[test]
        fn no_letter_of_a_sentence_is_lost(text in "( ?[a-cé]{0,50}){0,9}", width in 30..90_usize) {
            let lines = prose("", "  ", &text, Some(width));
            prop_assert!(fits(&lines, width), "{lines}");
            prop_assert_eq!(lines.replace([' ', '\n'], ""), text.replace(' ', ""));
        }

        #[cfg(unix)]
        #[test]
        fn a_shell_reads_the_same(
            text in r#"a( ?([a-cé]{1,50}|'[a "\\]{0,50}'|"([a ']|\\"){0,50}"|\\['" ]a)){0,9}"#,
            width in 30..90_usize,
        ) {
            let lines = command("  ", &text, Some(width));
            prop_assert!(fits(&lines, width), "{lines}");
            prop_assert_eq!(words(&lines), words(&text), "{}", lines);
        }
    }
}
