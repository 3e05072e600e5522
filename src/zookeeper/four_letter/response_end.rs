//! Detects the end of a response from its content.
//!
//! Over a port-forward, the end of the stream arrives a second late, and a pause proves nothing.
//! Responses without a recognizable end are read until the stream ends.

use crate::zookeeper::four_letter::conf::MEMBERSHIP;
use crate::zookeeper::four_letter::conf::ends_as_standalone;
use crate::zookeeper::four_letter::line_parser::after;
use crate::zookeeper::four_letter::word::Word;

/// The response of a server without a quorum, in every version.
pub(crate) const NOT_SERVING: &str = "This ZooKeeper instance is not currently serving requests";
/// The end of the response to a word that is not whitelisted.
pub(crate) const NOT_WHITELISTED: &str = " is not executed because it is not in the whitelist.";

/// The minimum number of digits in a version from a reconfiguration or an election: an epoch of at
/// least 1, and a counter.
const FEWEST_VERSION_DIGITS: usize = 9;
/// The digits of a whole zxid.
const MOST_VERSION_DIGITS: usize = 16;

/// Whether the bytes are a complete response to `word`.
///
/// `conf` has no certain end, because it ends in a hexadecimal number without a newline.
/// [`may_grow`] detects that case.
pub(crate) fn is_complete(word: Word, bytes: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(bytes) else {
        return false;
    };
    is_refusal(word, text) || has_end(word, text)
}

/// Whether a complete response could also be the prefix of a longer one.
pub(crate) fn may_grow(word: Word, bytes: &[u8]) -> bool {
    let digits = bytes
        .rsplit(|&byte| byte == b'=')
        .next()
        .map_or(0, <[u8]>::len);
    word == Word::Conf
        && digits < MOST_VERSION_DIGITS
        && !bytes.ends_with(b"=0")
        && !is_refused(bytes)
}

/// Whether the text is a complete "not serving" or "not in the whitelist" response.
fn is_refusal(word: Word, text: &str) -> bool {
    let ended = text.ends_with('\n') || word == Word::Hash;
    ended && is_refused(text.as_bytes())
}

fn is_refused(bytes: &[u8]) -> bool {
    is_not_serving(bytes) || is_not_whitelisted(bytes)
}

pub(crate) fn is_not_serving(bytes: &[u8]) -> bool {
    bytes.starts_with(NOT_SERVING.as_bytes())
}

pub(crate) fn is_not_whitelisted(bytes: &[u8]) -> bool {
    bytes
        .get(4..)
        .is_some_and(|rest| rest.starts_with(NOT_WHITELISTED.as_bytes()))
}

fn has_end(word: Word, text: &str) -> bool {
    match word {
        Word::Ruok => text == "imok",
        Word::Isro => matches!(text, "rw" | "ro" | "null"),
        Word::Srvr | Word::Stat => ends_in_line(text, last_line_of_srvr(text)),
        Word::Conf => ends_in_version(text) || ends_as_standalone(text),
        Word::Cons => text.ends_with("\n\n"),
        Word::Dirs => ends_in_line(text, "logdir_size: "),
        Word::Wchs => ends_in_line(text, "Total watches:"),
        Word::Srst => text == "Server stats reset.\n",
        Word::Crst => text == "Connection stats reset.\n",
        Word::Mntr | Word::Envi | Word::Dump | Word::Hash | Word::Wchc | Word::Wchp => false,
    }
}

/// A leader's response has one more line. Before 3.5 it does not, so it is read until the stream
/// ends.
fn last_line_of_srvr(text: &str) -> &'static str {
    match after(text, "Mode: ") {
        Some("leader") => "Proposal sizes last/min/max: ",
        _ => "Node count: ",
    }
}

fn ends_in_line(text: &str, label: &str) -> bool {
    let line = text
        .strip_suffix('\n')
        .map(|text| text.rsplit('\n').next().unwrap_or(text));
    line.is_some_and(|line| line.starts_with(label))
}

/// Servers that cannot be reconfigured report version 0. Any other short version was set manually,
/// and is read until the stream ends.
fn ends_in_version(text: &str) -> bool {
    let Some((_, version)) = text.rsplit_once("\nversion=") else {
        return false;
    };
    let long = FEWEST_VERSION_DIGITS <= version.len() && version.len() <= MOST_VERSION_DIGITS;
    let digits = version.bytes().all(|byte| byte.is_ascii_hexdigit());
    text.contains(MEMBERSHIP) && digits && (long || version == "0")
}
