//! Decodes the stream format of snappy-java: a header, then raw snappy blocks that each follow their length. The `snap` crate
//! decodes the blocks, but does not know this framing. The format has no checksum; the snapshot inside it has one.

use std::io;
use std::io::BufRead;
use std::io::Cursor;
use std::io::Read;

use crate::archive::format_detection::SNAPPY;

/// snappy-java writes blocks of 32 KiB.
const MAX_BLOCK: usize = 16 << 20;

pub(super) struct SnappyDecoder<R> {
    input: R,
    block: Cursor<Vec<u8>>,
}

impl<R: BufRead> SnappyDecoder<R> {
    pub(super) fn new(input: R) -> Self {
        Self {
            input,
            block: Cursor::default(),
        }
    }

    fn next_block(&mut self) -> io::Result<()> {
        let mut length = [0; 4];
        self.input.read_exact(&mut length)?;
        if SNAPPY.starts_with(&length) {
            // The rest of the signature and two version numbers.
            return self.input.read_exact(&mut [0; 12]);
        }
        let mut compressed = vec![0; bounded(u32::from_be_bytes(length) as usize)?];
        self.input.read_exact(&mut compressed)?;
        bounded(snap::raw::decompress_len(&compressed)?)?;
        self.block = Cursor::new(snap::raw::Decoder::new().decompress_vec(&compressed)?);
        Ok(())
    }
}

fn bounded(length: usize) -> io::Result<usize> {
    (length <= MAX_BLOCK)
        .then_some(length)
        .ok_or_else(|| io::ErrorKind::InvalidData.into())
}

impl<R: BufRead> Read for SnappyDecoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.block.fill_buf()?.is_empty() && !self.input.fill_buf()?.is_empty() {
            self.next_block()?;
        }
        self.block.read(buffer)
    }
}
