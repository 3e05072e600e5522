//! Parses and formats ACLs as zkCli writes them: `SCHEME:ID:PERMISSIONS`, separated by commas.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::zookeeper::message::stat_and_acl::Acl;

const PERMISSIONS: [(char, i32); 5] = [
    ('c', Acl::CREATE),
    ('d', Acl::DELETE),
    ('r', Acl::READ),
    ('w', Acl::WRITE),
    ('a', Acl::ADMIN),
];

/// The length of SHA-1, the shortest hash that servers use for passwords.
const MIN_HASH_BYTES: usize = 20;

/// A syntax error. It never quotes the text, which may hold a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum InvalidAcl {
    #[error(
        "an ACL entry is SCHEME:ID:PERMISSIONS with permissions from cdrwa, such as world:anyone:r"
    )]
    Syntax,
    #[error("the only id of the world scheme is anyone")]
    World,
    #[error(
        "a digest entry is digest:USER:HASH:PERMISSIONS, and takes the hash in Base64 or x, never the password"
    )]
    Digest,
}

pub(crate) fn parse(text: &str) -> Result<Vec<Acl>, InvalidAcl> {
    let (mut acl, mut entry) = (Vec::new(), String::new());
    for piece in text.split(',') {
        entry += piece;
        // A distinguished name contains commas.
        if entry.trim_start().starts_with("x509:") && entry.matches(':').count() < 2 {
            entry.push(',');
        } else {
            acl.push(parse_entry(std::mem::take(&mut entry).trim())?);
        }
    }
    if entry.is_empty() {
        Ok(acl)
    } else {
        Err(InvalidAcl::Syntax)
    }
}

fn parse_entry(text: &str) -> Result<Acl, InvalidAcl> {
    let entry = split_entry(text)
        .filter(|it| {
            it.perms != 0 && !it.scheme.is_empty() && (it.scheme == "auth" || !it.id.is_empty())
        })
        .ok_or(InvalidAcl::Syntax)?;
    match entry.scheme.as_str() {
        "world" if entry.id != "anyone" => Err(InvalidAcl::World),
        _ if has_invalid_hash(&entry) => Err(InvalidAcl::Digest),
        _ => Ok(entry),
    }
}

/// The inverse of `format_with_hash`, which does not judge the entry.
pub(crate) fn split_entry(text: &str) -> Option<Acl> {
    let (scheme, rest) = text.split_once(':')?;
    let (id, letters) = rest.rsplit_once(':')?;
    let perms = letters.chars().try_fold(0, |all, letter| {
        Some(all | PERMISSIONS.iter().find(|(it, _)| *it == letter)?.1)
    })?;
    Some(Acl {
        perms,
        scheme: scheme.to_owned(),
        id: id.to_owned(),
    })
}

/// Whether this is a digest entry that no password can match.
pub(crate) fn has_invalid_hash(entry: &Acl) -> bool {
    let is_hash = |(_, hash): (&str, &str)| {
        hash == "x"
            || BASE64_STANDARD
                .decode(hash)
                .is_ok_and(|it| MIN_HASH_BYTES <= it.len())
    };
    entry.scheme == "digest" && !entry.id.split_once(':').is_some_and(is_hash)
}

/// Returns the user of a digest entry whose hash is hidden. Storing such an entry would lock that user out.
pub(crate) fn masked_user(entry: &Acl) -> Option<&str> {
    entry
        .id
        .strip_suffix(":x")
        .filter(|_| entry.scheme == "digest")
}

/// Formats an entry. Masks the password hash, as a server does for clients that may not change the ACL.
pub(crate) fn format_entry(entry: &Acl) -> String {
    match entry.id.split_once(':') {
        Some((user, _)) if entry.scheme == "digest" => format_with_hash(&Acl {
            id: format!("{user}:x"),
            ..entry.clone()
        }),
        _ => format_with_hash(entry),
    }
}

pub(crate) fn format_with_hash(entry: &Acl) -> String {
    let letters: String = PERMISSIONS
        .iter()
        .filter(|(_, bit)| entry.perms & bit != 0)
        .map(|(letter, _)| letter)
        .collect();
    format!("{}:{}:{letters}", entry.scheme, entry.id)
}

/// Formats an ACL for a message, on one line. A client can put a newline into a user name.
pub(crate) fn format(acl: &[Acl]) -> String {
    acl.iter()
        .map(format_entry)
        .collect::<Vec<String>>()
        .join(",")
        .replace('\n', "^J")
}

#[cfg(test)]
mod tests;
