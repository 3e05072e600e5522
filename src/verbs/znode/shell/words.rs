//! Splits a line of the shell into words as zkCli does: only a quote that begins a word is special.
//! So data such as `{"a":"b"}`, `#ff0000` or `C:\temp` is stored as it was typed.

const QUOTES: [char; 2] = ['\'', '"'];

/// A line that begins with `#` is a comment.
pub(super) fn split(line: &str) -> Result<Vec<&str>, &'static str> {
    let (mut words, mut rest) = (Vec::new(), line.trim_ascii_start());
    while let Some(first) = rest.chars().next() {
        let (word, after) = match first {
            '#' if words.is_empty() => break,
            _ if QUOTES.contains(&first) => rest[1..]
                .split_once(first)
                .filter(|(_, after)| after.is_empty() || after.starts_with(is_space))
                .ok_or("a word that begins with a quote must end at the next such quote")?,
            _ => rest.split_once(is_space).unwrap_or((rest, "")),
        };
        words.push(word);
        rest = after.trim_ascii_start();
    }
    Ok(words)
}

/// Returns the text that `split` reads as this word of its own.
pub(super) fn quote(word: &str) -> String {
    if !word.is_empty() && !word.starts_with(QUOTES) && !word.contains(is_space) {
        return word.to_owned();
    }
    let quote = if word.contains('\'') { '"' } else { '\'' };
    format!("{quote}{word}{quote}")
}

fn is_space(character: char) -> bool {
    character.is_ascii_whitespace()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_stays_as_it_was_typed() {
        let line = r#"set {"a":"b"} #ff0000 C:\temp\new it's 'a "b" c' "it's so" ''"#;
        let words = [
            "set",
            r#"{"a":"b"}"#,
            "#ff0000",
            r"C:\temp\new",
            "it's",
            r#"a "b" c"#,
            "it's so",
            "",
        ];
        assert_eq!(split(line).unwrap(), words);
        assert_eq!(words.map(quote).join(" "), line);
        assert_eq!(split(" # it's a comment"), Ok(Vec::new()));
        assert!(split("get 'a").is_err() && split(r#"set a "b"c"#).is_err());
    }
}
