//! Servers, counts and checksums as text. Knows no ensemble.

use crate::ensemble::ServerId;

/// Ids as people read them: `1, 2 and 3`.
pub fn join(ids: impl Iterator<Item = ServerId>) -> String {
    let mut words: Vec<String> = ids.map(|id| id.to_string()).collect();
    match words.pop() {
        Some(last) if words.is_empty() => last,
        Some(last) => format!("{} and {last}", words.join(", ")),
        None => String::new(),
    }
}

/// Servers as people read them: `server 1`, `servers 1, 2 and 3`.
pub fn servers(ids: impl ExactSizeIterator<Item = ServerId>) -> String {
    let noun = if ids.len() == 1 { "server" } else { "servers" };
    format!("{noun} {}", join(ids))
}

/// `3 voters`, `5 voters and 1 observer`
pub fn counted(voters: usize, observers: usize) -> String {
    let count = |number: usize, noun: &str| match number {
        1 => format!("1 {noun}"),
        number => format!("{number} {noun}s"),
    };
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
