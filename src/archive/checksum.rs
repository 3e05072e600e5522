//! Computes the size and SHA-256 of a file while it is read or written.

use std::io;
use std::io::BufWriter;
use std::io::Read;
use std::io::Write;
use std::panic::resume_unwind;
use std::thread;

use ring::digest;
use ring::digest::SHA256;

use crate::ensemble::formatting::hex;
use crate::view::backup_summary::FileView;

/// The capacity of a pipe.
const BUFFER_SIZE: usize = 64 << 10;

/// A reader or writer that counts and hashes the bytes passing through it.
pub(crate) struct Sha256Stream<T> {
    inner: T,
    size: u64,
    sum: digest::Context,
}

/// Lets `make` write to `file`. Hashing and writing run on another thread, because they take as
/// long as generating a snapshot.
pub(crate) fn write_hashed<W: Write + Send, T, E: From<io::Error>>(
    file: W,
    make: impl FnOnce(&mut dyn Write) -> Result<T, E>,
) -> Result<(T, Sha256Stream<W>), E> {
    let (from, mut to) = io::pipe()?;
    thread::scope(|scope| {
        let writing = thread::Builder::new().spawn_scoped(scope, || copy_hashed(from, file))?;
        let result = make(&mut to);
        drop(to);
        // Report the writer's error first: when the disk is full, `make` sees only a closed pipe.
        let file = writing.join().unwrap_or_else(|why| resume_unwind(why))?;
        Ok((result?, file))
    })
}

/// Reads `input` to its end, and returns its manifest entry.
pub(crate) fn describe(name: &str, input: impl Read) -> io::Result<FileView> {
    Ok(copy_hashed(input, io::sink())?.into_file(name.to_owned()).1)
}

fn copy_hashed<W: Write>(mut from: impl Read, to: W) -> io::Result<Sha256Stream<W>> {
    let mut to = BufWriter::with_capacity(BUFFER_SIZE, Sha256Stream::new(to));
    io::copy(&mut from, &mut to)?;
    Ok(to.into_inner()?)
}

impl<T> Sha256Stream<T> {
    pub(super) fn new(through: T) -> Self {
        Self {
            inner: through,
            size: 0,
            sum: digest::Context::new(&SHA256),
        }
    }

    /// Returns the inner stream, and a manifest entry with `name`, the size and the hash.
    pub(crate) fn into_file(self, name: String) -> (T, FileView) {
        let file = FileView {
            name,
            size: self.size,
            sha256: hex(self.sum.finish().as_ref()),
        };
        (self.inner, file)
    }

    fn update(&mut self, bytes: &[u8]) {
        self.size += bytes.len() as u64;
        self.sum.update(bytes);
    }
}

impl<R: Read> Read for Sha256Stream<R> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(bytes)?;
        self.update(&bytes[..count]);
        Ok(count)
    }
}

impl<W: Write> Write for Sha256Stream<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let count = self.inner.write(bytes)?;
        self.update(&bytes[..count]);
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The third test vector of FIPS 180-2: one million repetitions of `a`.
    fn million(output: &mut dyn Write) -> io::Result<u64> {
        io::copy(&mut io::repeat(b'a').take(1_000_000), output)
    }

    #[test]
    fn all_bytes_are_written_and_hashed() {
        let (count, output) = write_hashed(Vec::new(), million).unwrap();
        let (bytes, file) = output.into_file(String::new());
        assert_eq!([count, bytes.len() as u64, file.size], [1_000_000; 3]);
        assert_eq!(
            file.sha256,
            "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0"
        );
    }

    #[test]
    fn a_full_disk_is_reported_instead_of_a_broken_pipe() {
        for room in [0, 500_000, 999_999] {
            let failed = write_hashed(&mut vec![0; room][..], million).err();
            assert_eq!(failed.map(|it| it.kind()), Some(io::ErrorKind::WriteZero));
        }
    }

    #[test]
    fn a_producer_error_is_returned() {
        let make =
            |output: &mut dyn Write| million(output).and(Err::<(), _>(io::Error::other("cut")));
        let failed = write_hashed(Vec::new(), make).err();
        assert_eq!(failed.unwrap().to_string(), "cut");
    }
}
