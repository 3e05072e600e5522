//! Shell quoting for suggested commands.

/// Quotes `text` as one shell word, if necessary.
pub(crate) fn quote(text: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_./:,@%+=".contains(c);
    // zsh expands a word that begins with `=`.
    if !text.is_empty() && !text.starts_with('=') && text.chars().all(plain) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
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
            assert_eq!(quote(text), quoted);
        }
    }
}
