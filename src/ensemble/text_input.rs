//! Reads a text input up to a size limit, and decodes it.

use std::io;
use std::io::Read;

/// Reads to the end, but never much more than the limit.
///
/// # Errors
/// The reader fails, or it has more than `mebibytes`, which is reported as `FileTooLarge`.
pub(crate) fn read_at_most(reader: impl Read, mebibytes: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let mut limited = reader.take((mebibytes << 20) + 1);
    limited.read_to_end(&mut bytes)?;
    if limited.limit() == 0 {
        let why = format!(
            "it is larger than the limit of {mebibytes} MiB; check that it is the right file"
        );
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, why));
    }
    Ok(bytes)
}

/// Decodes UTF-16 that has a byte order mark, or UTF-8. A line that is not valid UTF-8 is read as Latin-1, so a comment that
/// was added in another editor does not change the other lines.
///
/// # Errors
/// The bytes are not text in any of these encodings.
pub(crate) fn decode(bytes: &[u8]) -> io::Result<String> {
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => Some(utf8_or_latin1(rest)),
    };
    let why = "it is not text in UTF-8, Latin-1, or UTF-16 with a byte order mark; if it is the right file, save it as UTF-8";
    text.filter(|text| !text.contains('\0'))
        .map(|text| text.trim_start_matches('\u{feff}').to_owned())
        .ok_or_else(|| io::Error::new(io::ErrorKind::InvalidData, why))
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Option<String> {
    let (pairs, []) = bytes.as_chunks() else {
        return None;
    };
    char::decode_utf16(pairs.iter().copied().map(unit))
        .map(Result::ok)
        .collect()
}

fn utf8_or_latin1(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for line in bytes.split_inclusive(|byte| b"\r\n".contains(byte)) {
        match str::from_utf8(line) {
            Ok(line) => text.push_str(line),
            Err(_) => text.extend(line.iter().copied().map(char::from)),
        }
    }
    text
}
