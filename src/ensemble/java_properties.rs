//! The syntax of Java properties files, as `java.util.Properties.load` defines it.

use std::fmt::Write as _;

/// The characters that Java treats as white space within a line.
const BLANKS: [char; 3] = [' ', '\t', '\u{c}'];

/// Joins continuation lines, and skips comments and blank lines. Each line comes with the number at which it starts.
pub(crate) fn logical_lines(text: &str) -> Vec<(usize, String)> {
    let text = text.replace("\r\n", "\n");
    let mut lines = Vec::new();
    let (mut start, mut joined) = (0, String::new());
    // The extra empty line ends a continuation at the end of the file.
    for (line, number) in text.split(['\r', '\n']).chain([""]).zip(1..) {
        let line = line.trim_start_matches(BLANKS);
        if joined.is_empty() {
            if line.is_empty() || line.starts_with(['#', '!']) {
                continue;
            }
            start = number;
        }
        joined.push_str(line);
        let backslashes = line.len() - line.trim_end_matches('\\').len();
        if backslashes % 2 == 1 {
            joined.pop();
        } else {
            lines.push((start, std::mem::take(&mut joined)));
        }
    }
    lines
}

/// Splits a logical line into its key and value, and resolves their escapes. A line that is only a key has no value.
///
/// # Errors
/// A `\u` escape is malformed.
pub(crate) fn entry(line: &str) -> Result<(String, Option<String>), &'static str> {
    let mut is_escaped = false;
    let end = line.find(|c| {
        let ends_key = !is_escaped && (c == '=' || c == ':' || BLANKS.contains(&c));
        is_escaped = !is_escaped && c == '\\';
        ends_key
    });
    let (key, rest) = line.split_at(end.unwrap_or(line.len()));
    let rest = rest.trim_start_matches(BLANKS);
    let value = rest.strip_prefix(['=', ':']).unwrap_or(rest);
    let value = unescape(value.trim_start_matches(BLANKS))?;
    Ok((unescape(key)?, (!rest.is_empty()).then_some(value)))
}

fn unescape(text: &str) -> Result<String, &'static str> {
    let mut units = Vec::with_capacity(text.len());
    let mut chars = text.chars();
    while let Some(mut c) = chars.next() {
        if c == '\\' {
            c =
                match chars.next() {
                    Some('u') => {
                        let unit = code_unit(&mut chars);
                        units.push(unit.ok_or(
                            r"\u must be followed by four hexadecimal digits, as in \u00f6",
                        )?);
                        continue;
                    }
                    Some('t') => '\t',
                    Some('n') => '\n',
                    Some('r') => '\r',
                    Some('f') => '\u{c}',
                    Some(other) => other,
                    None => break,
                };
        }
        units.extend_from_slice(c.encode_utf16(&mut [0; 2]));
    }
    String::from_utf16(&units)
        .map_err(|_| r"a \u escape is only half of a surrogate pair; write the character itself")
}

fn code_unit(chars: &mut impl Iterator<Item = char>) -> Option<u16> {
    let unit = (0..4).try_fold(0, |unit, _| Some(unit * 16 + chars.next()?.to_digit(16)?))?;
    unit.try_into().ok()
}

/// Escapes a value, so that Java reads it back in any encoding that extends ASCII.
pub(crate) fn escape(value: &str) -> String {
    let mut escaped = String::with_capacity(value.len());
    for c in value.chars() {
        match c {
            '\\' => escaped.push_str(r"\\"),
            ' '..='~' => escaped.push(c),
            _ => {
                for unit in c.encode_utf16(&mut [0; 2]) {
                    let _ = write!(escaped, "\\u{unit:04x}");
                }
            }
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Vec<String> {
        let describe = |(number, line): (usize, String)| {
            let (key, value) = entry(&line).unwrap();
            format!("{number}|{key}|{}", value.unwrap())
        };
        logical_lines(text).into_iter().map(describe).collect()
    }

    #[test]
    fn separators_continuations_and_escapes() {
        for (text, expected) in [
            ("a=1\r\nb : 2\r\tc\t3\n", &["1|a|1", "2|b|2", "3|c|3"][..]),
            ("a = = 1\nb:=2\nc=", &["1|a|= 1", "2|b|=2", "3|c|"]),
            ("# x \\\na=1\n ! y", &["2|a|1"]),
            ("a=1,\\\r\n   #2\nb=3\\", &["1|a|1,#2", "3|b|3"]),
            ("a=1\\\\\nb=2\\\n\nc=3", &["1|a|1\\", "2|b|2", "4|c|3"]),
            (r"a\:\ b=\:\q\t\u00F6\ud83d\ude00", &["1|a: b|:q\tö😀"]),
        ] {
            assert_eq!(read(text), expected, "{text:?}");
        }
        for malformed in [r"a=\u12", r"a=\u+123", r"a=C:\users", r"a=\ud83d"] {
            assert!(entry(malformed).is_err(), "{malformed}");
        }
    }

    proptest::proptest! {
        #[test]
        fn an_escaped_value_is_read_back(value in r"[^ ](?s:.|\\){0,20}") {
            let line = format!("a={}", escape(&value));
            assert!(line.is_ascii());
            assert_eq!(read(&line), [format!("1|a|{value}")]);
        }
    }
}
