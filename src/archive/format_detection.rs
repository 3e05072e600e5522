//! Recognises a file's format by its first bytes.
//! It holds the table of signatures, and the name of each format in error messages.

use std::fmt;
use std::io;
use std::io::Read;

/// The number of bytes that identify every format: one tar header.
const HEAD: usize = 512;

/// The signature of the stream format of snappy-java, in which ZooKeeper compresses snapshots.
pub(super) const SNAPPY: &[u8] = b"\x82SNAPPY\0";

/// The first line of an armored age file, which may follow empty lines.
const AGE_ARMOR: &[u8] = b"-----BEGIN AGE ENCRYPTED FILE-----";

const SIGNATURES: [(&[u8], Format); 14] = [
    (b"ZKSN", Format::Snapshot),
    (b"ZKLG", Format::Log),
    (b"\x1f\x8b", Format::Gzip),
    (b"\x28\xb5\x2f\xfd", Format::Zstd),
    // pzstd starts with a skippable frame.
    (b"\x50\x2a\x4d\x18", Format::Zstd),
    (SNAPPY, Format::Snappy),
    (b"\xfd7zXZ\0", Format::Xz),
    (b"BZh", Format::Bzip2),
    (b"PK\x03\x04", Format::Zip),
    (b"7z\xbc\xaf", Format::Foreign("a 7z archive")),
    (b"Rar!", Format::Foreign("a RAR archive")),
    (b"\x04\x22\x4d\x18", Format::Foreign("compressed with LZ4")),
    (b"age-encryption", Format::Age),
    (b"Salted__", Format::Foreign("encrypted with OpenSSL")),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    Snapshot,
    Log,
    Tar,
    Zip,
    Gzip,
    Zstd,
    Snappy,
    Xz,
    Bzip2,
    Age,
    /// A format that another program must unpack or decrypt.
    Foreign(&'static str),
    /// Windows PowerShell converts whatever is redirected with `>` to this.
    Utf16,
    Text,
    Zeros,
    Empty,
    Unknown,
}

/// Reads as many bytes as [`Format::of`] needs. A pipe may deliver them in several pieces.
pub(crate) fn head(input: impl Read) -> io::Result<Vec<u8>> {
    let mut head = Vec::with_capacity(HEAD);
    input.take(HEAD as u64).read_to_end(&mut head)?;
    Ok(head)
}

impl Format {
    pub(crate) fn of(head: &[u8]) -> Self {
        let is_text = |byte: &u8| byte.is_ascii_graphic() || byte.is_ascii_whitespace();
        match SIGNATURES.iter().find(|(it, _)| head.starts_with(it)) {
            // A tar archive starts with a file name, which may look like any signature.
            _ if is_tar_header(head) => Self::Tar,
            Some((_, format)) => *format,
            None if head.get(257..262) == Some(b"ustar") => Self::Tar,
            None if head.trim_ascii_start().starts_with(AGE_ARMOR) => Self::Age,
            None if head.is_empty() => Self::Empty,
            None if head.starts_with(b"\xff\xfe") => Self::Utf16,
            None if head.iter().all(|byte| *byte == 0) => Self::Zeros,
            None if head.iter().all(is_text) => Self::Text,
            None => Self::Unknown,
        }
    }

    pub(crate) fn is_compressed(self) -> bool {
        matches!(
            self,
            Self::Gzip | Self::Zstd | Self::Snappy | Self::Xz | Self::Bzip2
        )
    }

    /// Whether a file of this format may hold ZooKeeper data.
    pub(crate) fn is_readable(self) -> bool {
        self.is_compressed()
            || matches!(
                self,
                Self::Snapshot | Self::Log | Self::Tar | Self::Zip | Self::Age
            )
    }
}

/// The oldest tar format has no signature, but every header has a checksum.
fn is_tar_header(head: &[u8]) -> bool {
    head.len() == HEAD && {
        let mut header = tar::Header::from_byte_slice(head).clone();
        let stored = header.cksum().ok();
        header.set_cksum();
        stored == header.cksum().ok()
    }
}

/// Completes the sentence "it is …".
impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Snapshot => "a snapshot",
            Self::Log => "a transaction log",
            Self::Tar => "a tar archive",
            Self::Zip => "a zip archive",
            Self::Gzip => "a gzip file",
            Self::Zstd => "a zstd file",
            Self::Snappy => "a snappy file",
            Self::Xz => "an xz file",
            Self::Bzip2 => "a bzip2 file",
            Self::Age => "an encrypted file",
            Self::Foreign(description) => description,
            Self::Utf16 => "UTF-16 text",
            Self::Text => "text",
            Self::Zeros => "a file that starts with zeros",
            Self::Empty => "empty",
            Self::Unknown => "in an unknown format",
        })
    }
}
