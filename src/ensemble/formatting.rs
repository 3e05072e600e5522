//! Formats server ids, counts with their plurals, and checksums for messages, and shortens texts.

use std::fmt::Display;

use crate::ensemble::ServerId;

/// Formats ids as `1, 2 and 3`.
pub(crate) fn join(ids: impl Iterator<Item = ServerId>) -> String {
    let mut words: Vec<String> = ids.map(|id| id.to_string()).collect();
    match words.pop() {
        Some(last) if words.is_empty() => last,
        Some(last) => format!("{} and {last}", words.join(", ")),
        None => String::new(),
    }
}

/// Formats ids as `server 1` or `servers 1, 2 and 3`.
pub(crate) fn servers(ids: impl ExactSizeIterator<Item = ServerId>) -> String {
    let noun = if ids.len() == 1 { "server" } else { "servers" };
    format!("{noun} {}", join(ids))
}

/// `1 node`, `3 nodes`
pub(crate) fn count(number: impl Display, noun: &str) -> String {
    let number = number.to_string();
    let plural = if number == "1" { "" } else { "s" };
    format!("{number} {noun}{plural}")
}

/// `3 voters`, `5 voters and 1 observer`
pub(crate) fn format_member_counts(voters: usize, observers: usize) -> String {
    match observers {
        0 => count(voters, "voter"),
        some => format!("{} and {}", count(voters, "voter"), count(some, "observer")),
    }
}

/// Bytes in hexadecimal.
pub(crate) fn hex(bytes: &[u8]) -> String {
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits
        .filter_map(|digit| char::from_digit(digit.into(), 16))
        .collect()
}

/// Shortens a text of any length for a message.
pub(crate) fn abridged(text: &str) -> String {
    match text.char_indices().nth(200) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
