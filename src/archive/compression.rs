//! Compresses backups, and decompresses any file according to its first bytes.
//! It lists the methods, such as gzip and zstd, with their file extensions and memory limits.

use std::io;
use std::io::BufRead;
use std::io::BufReader;
use std::io::Cursor;
use std::io::Read;
use std::io::Write;
use std::path::Path;

use bzip2::bufread::MultiBzDecoder;
use clap::ValueEnum;
use flate2::bufread::GzDecoder;
use flate2::write::GzEncoder;
use lzma_rust2::XzReader;

use crate::archive::format_detection;
use crate::archive::format_detection::Format;
use crate::archive::read_error::ReadError;
use crate::archive::snappy::SnappyDecoder;

/// A file may be compressed again on its way, by a web server for example.
const MAX_LAYERS: usize = 3;

/// The default of the library, and of `zstd -d`.
const MAX_ZSTD_WINDOW_MIB: u32 = 128;

/// `xz -9` needs 65 MiB to decompress.
const MAX_XZ_MEMORY_KIB: u32 = 256 << 10;

/// A method.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Compression {
    #[default]
    Gzip,
    Zstd,
}

/// A writer that compresses its input.
pub(super) enum Compressor<W: Write> {
    Gzip(GzEncoder<W>),
    Zstd(zstd::Encoder<'static, W>),
}

impl Compression {
    /// Returns the method that the file extension implies.
    pub(crate) fn from_path(path: &Path) -> Self {
        match path.extension().and_then(|it| it.to_str()) {
            Some("age") => Self::from_path(&path.with_extension("")),
            Some("zst" | "tzst") => Self::Zstd,
            _ => Self::Gzip,
        }
    }

    /// Returns the file extension of a tar archive with this compression.
    pub(crate) fn extension(self) -> &'static str {
        match self {
            Self::Gzip => "tgz",
            Self::Zstd => "tar.zst",
        }
    }

    /// Wraps `output` in an encoder. Both methods use a fast level, because backups are written
    /// more often than read.
    pub(super) fn compressor<W: Write>(self, output: W) -> io::Result<Compressor<W>> {
        Ok(match self {
            Self::Gzip => Compressor::Gzip(GzEncoder::new(output, flate2::Compression::fast())),
            Self::Zstd => {
                let mut encoder = zstd::Encoder::new(output, 1)?;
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

/// Removes every layer of compression, and returns the format and the bytes of the content.
pub(crate) fn decompress<'a>(
    input: impl Read + 'a,
) -> Result<(Format, Box<dyn Read + 'a>), ReadError> {
    let mut content: Box<dyn Read + 'a> = Box::new(input);
    for _ in 0..=MAX_LAYERS {
        let head = format_detection::head(&mut content)?;
        let format = Format::of(&head);
        let input = BufReader::with_capacity(64 << 10, Cursor::new(head).chain(content));
        let decoder: Box<dyn Read + 'a> = match format {
            Format::Gzip => Box::new(GzipMembers(Some(GzDecoder::new(input)))),
            Format::Zstd => Box::new(zstd::Decoder::with_buffer(input)?),
            Format::Snappy => Box::new(SnappyDecoder::new(input)),
            Format::Xz => Box::new(XzReader::new_mem_limit(input, true, MAX_XZ_MEMORY_KIB)),
            Format::Bzip2 => Box::new(MultiBzDecoder::new(input)),
            _ => return Ok((format, Box::new(input))),
        };
        content = Box::new(Decoded(format, decoder));
    }
    Err(ReadError::Limit(format!(
        "it is compressed more than {MAX_LAYERS} times, which is the limit"
    )))
}

/// Reports a decoder's errors as [`ReadError`]s.
pub(super) struct Decoded<R>(pub(super) Format, pub(super) R);

impl<R: Read> Read for Decoded<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if buffer.is_empty() {
            return Ok(0);
        }
        let explain = |why: io::Error| match self.0 {
            Format::Xz if why.kind() == io::ErrorKind::OutOfMemory => {
                ReadError::Window(self.0, MAX_XZ_MEMORY_KIB >> 10)
            }
            // The library has no kind for this error.
            Format::Zstd if why.to_string().contains("requires too much memory") => {
                ReadError::Window(self.0, MAX_ZSTD_WINDOW_MIB)
            }
            _ => ReadError::decoding(self.0, why),
        };
        self.1.read(buffer).map_err(|why| explain(why).into())
    }
}

/// Reads all members of a gzip file. Like gzip and unlike `MultiGzDecoder`, it ignores what follows them: bsdtar pads its output
/// with zeros, and `kubectl run --rm` appends a line. The content has an end marker of its own, so no lost member goes unnoticed.
struct GzipMembers<R>(Option<GzDecoder<R>>);

impl<R: BufRead> Read for GzipMembers<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while let Some(member) = &mut self.0 {
            let count = member.read(buffer)?;
            if 0 < count || !member.get_mut().fill_buf()?.starts_with(b"\x1f") {
                return Ok(count);
            }
            self.0 = self.0.take().map(|it| GzDecoder::new(it.into_inner()));
        }
        Ok(0)
    }
}
