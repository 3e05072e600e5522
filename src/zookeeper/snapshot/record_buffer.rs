//! Buffers input that arrives in arbitrary chunks until a whole record can be decoded.
//! It holds the size limit of a record, such as a znode with its data.

use simd_adler32::Adler32;

use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Malformed;

/// The size limit of a record, such as a znode with its data. It covers the largest
/// `jute.maxbuffer` that the plugin advises, with its extra size.
pub(crate) const MAX_RECORD_SIZE: usize = 1 << 30;

/// Received bytes that are not yet decoded.
pub(crate) struct RecordBuffer {
    bytes: Vec<u8>,
    at: usize,
    /// The checksum of all input before `bytes`.
    checksum: Adler32,
}

impl Default for RecordBuffer {
    fn default() -> Self {
        Self {
            bytes: Vec::new(),
            at: 0,
            checksum: Adler32::new(),
        }
    }
}

impl RecordBuffer {
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        self.checksum.write(&self.bytes[..self.at]);
        self.bytes.drain(..self.at);
        self.at = 0;
        self.bytes.extend_from_slice(bytes);
    }

    /// Decodes the next record. If it is incomplete, consumes nothing and returns `None`. Fails
    /// only if more input cannot make it valid.
    pub(crate) fn take<T>(
        &mut self,
        read: impl FnOnce(&mut Decoder<'_>) -> Result<T, Malformed>,
    ) -> Result<Option<T>, Malformed> {
        let rest = &self.bytes[self.at..];
        let mut decoder = Decoder::new(rest);
        match read(&mut decoder) {
            Ok(record) => {
                let taken = rest.len() - decoder.left();
                self.at += taken;
                Ok(Some(record))
            }
            Err(Malformed::Truncated { needed, .. })
                if needed.max(rest.len()) <= MAX_RECORD_SIZE =>
            {
                Ok(None)
            }
            Err(Malformed::Truncated { needed, .. }) => {
                Err(Malformed::Excess(needed.max(rest.len()), MAX_RECORD_SIZE))
            }
            Err(malformed) => Err(malformed),
        }
    }

    /// Returns the Adler-32 of all consumed bytes.
    pub(crate) fn checksum(&self) -> i64 {
        let mut sum = self.checksum.clone();
        sum.write(&self.bytes[..self.at]);
        sum.finish().into()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.at == self.bytes.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_is_taken_when_all_of_it_has_come() {
        let mut incoming = RecordBuffer::default();
        incoming.push(&[0, 0, 0]);
        assert_eq!(incoming.take(|it| it.int().map(i64::from)), Ok(None));
        assert_eq!(incoming.checksum(), 1, "nothing was taken");
        incoming.push(&[7, 0, 0, 0, 1]);
        assert_eq!(incoming.take(|it| it.int().map(i64::from)), Ok(Some(7)));
        assert!(!incoming.is_empty());
        assert_eq!(incoming.take(|it| it.int().map(i64::from)), Ok(Some(1)));
        assert!(incoming.is_empty());
        // Adler-32 of 0 0 0 7 0 0 0 1: a is 1 + 7 + 1, and b is the sum of all values of a.
        assert_eq!(incoming.checksum(), ((3 + 8 * 4 + 9) << 16) | 9);
    }

    #[test]
    fn a_length_beyond_all_nodes_is_no_record() {
        let mut incoming = RecordBuffer::default();
        incoming.push(&i32::MAX.to_be_bytes());
        let read = incoming.take(|decoder| decoder.buffer().map(|_| ()));
        assert!(matches!(read, Err(Malformed::Excess(..))), "{read:?}");
    }
}
