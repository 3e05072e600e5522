//! How a file is compressed: as the user chooses when it is written, and as its first bytes say when it is read. Must not know what is
//! in it.

use std::io;
use std::io::BufRead as _;
use std::io::BufReader;
use std::io::Read;
use std::io::Write;
use std::path::Path;

use clap::ValueEnum;
use flate2::bufread::GzDecoder;
use flate2::write::GzEncoder;

/// How the files begin (RFC 1952, RFC 8878).
const GZIP: &[u8] = b"\x1f\x8b";
const ZSTD: &[u8] = b"\x28\xb5\x2f\xfd";

/// A method.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Compression {
    #[default]
    Gzip,
    Zstd,
}

/// Compresses what is written to it.
pub(super) enum Compressor<W: Write> {
    Gzip(GzEncoder<W>),
    Zstd(zstd::Encoder<'static, W>),
}

impl Compression {
    /// The one that a file's name promises.
    pub(crate) fn of(path: &Path) -> Self {
        match path.extension().and_then(|it| it.to_str()) {
            Some("zst" | "tzst") => Self::Zstd,
            _ => Self::Gzip,
        }
    }

    /// How the name of such a tar archive ends.
    pub(crate) fn extension(self) -> &'static str {
        match self {
            Self::Gzip => "tgz",
            Self::Zstd => "tar.zst",
        }
    }

    /// Both at a quick level: a backup is written more often than read.
    pub(super) fn to<W: Write>(self, output: W) -> io::Result<Compressor<W>> {
        Ok(match self {
            Self::Gzip => Compressor::Gzip(GzEncoder::new(output, flate2::Compression::fast())),
            Self::Zstd => {
                let mut encoder = zstd::Encoder::new(output, zstd::DEFAULT_COMPRESSION_LEVEL)?;
                encoder.include_checksum(true)?;
                Compressor::Zstd(encoder)
            }
        })
    }
}

impl<W: Write> Compressor<W> {
    pub(super) fn finish(self) -> io::Result<W> {
        match self {
            Self::Gzip(encoder) => encoder.finish(),
            Self::Zstd(encoder) => encoder.finish(),
        }
    }

    fn inner(&mut self) -> &mut dyn Write {
        match self {
            Self::Gzip(encoder) => encoder,
            Self::Zstd(encoder) => encoder,
        }
    }
}

impl<W: Write> Write for Compressor<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.inner().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner().flush()
    }
}

/// What is in a file, whether it is compressed or not.
///
/// # Errors
/// It cannot be read.
pub(crate) fn uncompressed<'a>(file: impl Read + 'a) -> io::Result<Box<dyn Read + 'a>> {
    let mut file = BufReader::new(file);
    let begins = file.fill_buf()?;
    Ok(if begins.starts_with(GZIP) {
        Box::new(GzDecoder::new(file))
    } else if begins.starts_with(ZSTD) {
        Box::new(zstd::Decoder::with_buffer(file)?)
    } else {
        Box::new(file)
    })
}
