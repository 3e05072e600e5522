//! Escapes control characters, so that text from the cluster cannot control the terminal.
//!
//! ESC and CR are shown as kubectl shows them (cli-runtime's `terminal.go`), and the other C0
//! controls in the same caret notation. DEL, C1 and the bidirectional overrides ("trojan source")
//! become `\u` and four hexadecimal digits.

/// Escapes every control character except newline and tab.
pub(crate) fn text(raw: &str) -> String {
    let mut shown = String::with_capacity(raw.len());
    for c in raw.chars() {
        match c {
            '\n' | '\t' => shown.push(c),
            _ => push_visible(&mut shown, c),
        }
    }
    shown
}

/// Like [`text`], but replaces newlines and tabs with spaces.
pub(crate) fn line(raw: &str) -> String {
    text(raw.trim_end()).replace(['\n', '\t'], " ")
}

/// Escapes every control character in a name, so that different names never look the same.
pub(crate) fn name(raw: &str) -> String {
    let mut shown = String::with_capacity(raw.len());
    raw.chars().for_each(|c| push_visible(&mut shown, c));
    shown
}

/// Escapes a table cell. As in kubectl's table printer, text after the first line break becomes
/// `...`.
pub(crate) fn cell(raw: &str) -> String {
    let raw = raw.trim();
    match raw.split_once(['\n', '\r', '\u{c}']) {
        Some((first, _)) => line(first) + "...",
        None => line(raw),
    }
}

/// Escapes as `\u` the characters that JSON allows raw (DEL, C1, bidirectional overrides). The
/// result is still valid JSON.
pub(crate) fn json(document: &str) -> String {
    let mut shown = String::with_capacity(document.len());
    for c in document.chars() {
        match c {
            '\n' => shown.push(c),
            _ => push_visible(&mut shown, c),
        }
    }
    shown
}

/// Escapes deceptive characters as `\u`, in a document that has them only inside double quotes.
pub(crate) fn quoted(document: &str) -> String {
    let mut shown = String::with_capacity(document.len());
    for c in document.chars() {
        if is_deceptive(c) {
            push_visible(&mut shown, c);
        } else {
            shown.push(c);
        }
    }
    shown
}

/// Whether the text is free of characters that reorder or break lines.
pub(crate) fn is_harmless(text: &str) -> bool {
    !text.contains(is_deceptive)
}

fn push_visible(shown: &mut String, c: char) {
    match c {
        '\r' => shown.push_str("\\r"),
        '\0'..='\u{1f}' => {
            shown.push('^');
            shown.push(char::from(c as u8 + b'@'));
        }
        _ if is_deceptive(c) => shown.extend(["\\u", &format!("{:04x}", u32::from(c))]),
        _ => shown.push(c),
    }
}

/// Matches DEL, C1, and characters that reorder or break lines (Unicode's `Bidi_Control`, the line
/// and paragraph separators).
fn is_deceptive(c: char) -> bool {
    matches!(c,
        '\u{7f}'..='\u{9f}'
        | '\u{61c}' | '\u{200e}' | '\u{200f}'
        | '\u{2028}'..='\u{202e}'
        | '\u{2066}'..='\u{2069}')
}

/// Like [`text`], and shows bytes that are not UTF-8 as `\xff`.
pub(crate) fn binary(raw: &[u8]) -> String {
    raw.utf8_chunks()
        .map(|it| text(it.valid()) + &it.invalid().escape_ascii().to_string())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_that_moves_a_cursor_gets_through() {
        for number in 0..0x1_0000_u32 {
            let Some(c) = char::from_u32(number) else {
                continue;
            };
            let shown = text(&c.to_string());
            let kept = matches!(c, '\n' | '\t');
            assert!(kept || !shown.chars().any(char::is_control), "{number:x}");
            assert!(
                !cell(&format!("a{c}b")).contains(char::is_control),
                "{number:x}"
            );
        }
    }

    #[test]
    fn as_kubectl_shows_it() {
        assert_eq!(text("\u{1b}[31mred\r\n\tend"), "^[[31mred\\r\n\tend");
        assert_eq!(
            text("\0\u{7}\u{7f}\u{9b}\u{202e}é"),
            "^@^G\\u007f\\u009b\\u202eé"
        );
        assert_eq!(line("one\ntwo\n"), "one two");
        assert_eq!(cell("first\nsecond"), "first...");
        assert_eq!(cell(" a\tb "), "a b");
    }

    #[test]
    fn json_means_the_same() {
        let value = serde_json::json!({"a": "\u{1b}\u{9b}\u{202e}\r\n\u{7f}"});
        let shown = json(&serde_json::to_string_pretty(&value).unwrap());
        assert!(!shown.contains(|c: char| c.is_control() && c != '\n' || is_deceptive(c)));
        assert_eq!(
            serde_json::from_str::<serde_json::Value>(&shown).unwrap(),
            value
        );
    }
}
