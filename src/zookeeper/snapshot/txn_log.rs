//! Reads a transaction log (`FileTxnLog`), to which a server writes each transaction before
//! acknowledging it.

use std::io;
use std::io::Read;
use std::ops::ControlFlow;
use std::ops::ControlFlow::Break;
use std::ops::ControlFlow::Continue;

use simd_adler32::Adler32;
use simd_adler32::adler32;

use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::snapshot::record_buffer::MAX_RECORD_SIZE;
use crate::zookeeper::snapshot::transaction::Transaction;

/// `ZKLG`
const MAGIC: i32 = 0x5a4b_4c47;

/// The only format version in use.
const VERSION: i32 = 2;

/// The size of the file header: magic, version and database ID.
pub(crate) const HEAD: usize = 16;

/// The size of the checksum and length before each transaction.
const RECORD_HEADER_SIZE: usize = 12;

/// The bytes of a record apart from its transaction.
pub(crate) const FRAMING: usize = RECORD_HEADER_SIZE + 1;

/// The end-of-record marker.
const END: u8 = b'B';

/// The minimum space that a server preallocates after the last record (`FilePadding`). Only a
/// larger transaction can extend past it.
const MIN_PADDING: usize = 4096;

const BUFFER_SIZE: usize = 64 << 10;

/// A transaction log cannot be read.
#[derive(Debug, thiserror::Error)]
pub(crate) enum BadLog {
    /// An I/O error.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The file is not a transaction log.
    #[error("it is no transaction log")]
    Other,
    /// A transaction's checksum does not match.
    #[error("it is damaged {}: a checksum is wrong", describe_position(*.0))]
    Sum(i64),
    /// Data follows the apparent end of the log. A server would silently ignore it.
    #[error("it is damaged {}: it seems to end there, but more follows", describe_position(*.0))]
    Behind(i64),
    /// The file ends within a transaction. Servers preallocate space, so the file was truncated
    /// when it was copied.
    #[error("it is cut short {}", describe_position(*.0))]
    Cut(i64),
    /// A transaction cannot be decoded.
    #[error("it is damaged {}: {}", describe_position(*.0), .1)]
    Malformed(i64, Malformed),
}

fn describe_position(last: i64) -> String {
    match last {
        0 => "in its first transaction".to_owned(),
        _ => format!("after transaction {last:#x}"),
    }
}

/// The way a log ends. Its text follows the log's name in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Ending {
    /// Preallocated zeros follow the last transaction.
    #[error("is complete")]
    Complete,
    #[error("is empty")]
    Empty,
    #[error("is cut short in its header")]
    CutHeader,
    #[error("has only zeros")]
    Zeros,
    /// A server creates a log for a transaction that it is about to write.
    #[error("has a header but no transaction")]
    HeaderOnly,
    /// A leader can also tell a server to truncate its log.
    #[error("may be cut short, as it lacks the zeros with which a server ends a log")]
    Unpadded,
    /// The server had not acknowledged a transaction that it was still writing.
    #[error("ends with an incomplete transaction")]
    Torn,
    #[error("is cut short within a transaction")]
    Cut,
    #[error("is damaged, as more data follows what looks like its end")]
    Hole,
}

/// Reads all transactions in order. An incomplete one before the preallocated zeros is left out: it was not acknowledged.
///
/// # Errors
/// The file is damaged, or is not a log.
pub(crate) fn each(log: impl Read, mut each: impl FnMut(Transaction)) -> Result<(), BadLog> {
    let mut last = 0;
    let ending = read(log, |transaction, _| {
        last = transaction.zxid;
        each(transaction);
        Ok(())
    })?;
    ending.error(last).map_or(Ok(()), Err)
}

impl Ending {
    /// The error for an ending that no server leaves behind. `last` is the last transaction before it.
    pub(crate) fn error(self, last: i64) -> Option<BadLog> {
        match self {
            Self::Zeros => Some(BadLog::Other),
            Self::Cut => Some(BadLog::Cut(last)),
            Self::Hole => Some(BadLog::Behind(last)),
            _ => None,
        }
    }
}

/// Visits each transaction with its bytes, and returns how the log ends.
pub(crate) fn read(
    mut log: impl Read,
    mut visit: impl FnMut(Transaction, &[u8]) -> io::Result<()>,
) -> Result<Ending, BadLog> {
    match &read_at_most(&mut log, HEAD)?[..] {
        [] => return Ok(Ending::Empty),
        head if head.len() < HEAD => return Ok(Ending::CutHeader),
        head if head == [0; HEAD] && rest_is_zero(&mut log)? => return Ok(Ending::Zeros),
        head if !is_header(head) => return Err(BadLog::Other),
        _ => {}
    }
    let mut last = None;
    let ending = loop {
        let previous = last.unwrap_or(0);
        let bytes = match record(&mut log, previous)? {
            Continue(bytes) => bytes,
            Break(ending) => break ending,
        };
        let transaction =
            Transaction::decode(&bytes).map_err(|why| BadLog::Malformed(previous, why))?;
        last = Some(transaction.zxid);
        visit(transaction, &bytes)?;
    };
    Ok(match ending {
        _ if !rest_is_zero(&mut log)? => Ending::Hole,
        Ending::Complete | Ending::Unpadded if last.is_none() => Ending::HeaderOnly,
        ending => ending,
    })
}

/// Returns the zxid of the first transaction, given the first bytes of a log.
pub(crate) fn first_zxid(head: &[u8]) -> Option<i64> {
    // The session and the client's request number come before it.
    let zxid = head.get(HEAD + RECORD_HEADER_SIZE + 12..)?.first_chunk()?;
    is_header(head).then(|| i64::from_be_bytes(*zxid))
}

fn is_header(head: &[u8]) -> bool {
    head.starts_with([MAGIC, VERSION].map(i32::to_be_bytes).as_flattened())
}

/// Returns the bytes of the next transaction, whose checksum is right, or the log's ending.
fn record(log: &mut impl Read, last: i64) -> Result<ControlFlow<Ending, Vec<u8>>, BadLog> {
    let about = read_at_most(log, RECORD_HEADER_SIZE)?;
    if about.iter().all(|byte| *byte == 0) {
        // A record starts with a 32-bit checksum in 64 bits: four zeros, and sometimes five.
        return Ok(Break(if about.len() <= 5 {
            Ending::Unpadded
        } else {
            Ending::Complete
        }));
    }
    let mut decoder = Decoder::new(&about);
    let Ok((sum, length)) = decoder.long().and_then(|sum| Ok((sum, decoder.int()?))) else {
        return Ok(Break(Ending::Cut));
    };
    let length = match usize::try_from(length) {
        _ if matches!(length, -1 | 0) => return Ok(Break(Ending::Torn)),
        Ok(bytes) if bytes <= MAX_RECORD_SIZE => bytes,
        Ok(bytes) => {
            return Err(BadLog::Malformed(
                last,
                Malformed::Excess(bytes, MAX_RECORD_SIZE),
            ));
        }
        _ => return Err(BadLog::Malformed(last, Malformed::Length(length))),
    };
    let sum = u32::try_from(sum).map_err(|_| BadLog::Sum(last))?;
    let mut bytes = read_at_most(log, length + 1)?;
    if bytes.get(length) == Some(&END) {
        bytes.pop();
        return (adler32(&&bytes[..]) == sum)
            .then_some(Continue(bytes))
            .ok_or(BadLog::Sum(last));
    }
    Ok(Break(match bytes.get(length) {
        _ if contains_transaction(&bytes, sum) => Ending::Hole,
        Some(0) => Ending::Torn,
        Some(_) => Ending::Hole,
        None if MIN_PADDING < RECORD_HEADER_SIZE + length => Ending::Torn,
        None => Ending::Cut,
    }))
}

/// Whether the bytes contain a complete transaction with this checksum. If so, the record is not
/// truncated but has a wrong length.
fn contains_transaction(bytes: &[u8], sum: u32) -> bool {
    let mut counted = Adler32::new();
    bytes.iter().any(|byte| {
        let ends = *byte == END && counted.finish() == sum;
        counted.write(&[*byte]);
        ends
    })
}

/// Whether nothing but zeros follows.
fn rest_is_zero(log: &mut impl Read) -> io::Result<bool> {
    let mut bytes = vec![0; BUFFER_SIZE];
    loop {
        match log.read(&mut bytes)? {
            0 => return Ok(true),
            // Without an early exit, this loop is vectorized.
            count if bytes[..count].iter().fold(0, |all, it| all | it) != 0 => return Ok(false),
            _ => {}
        }
    }
}

fn read_at_most(log: &mut impl Read, length: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::with_capacity(length.min(BUFFER_SIZE));
    log.take(length as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::zookeeper::jute::Encoder;

    /// Returns a log record that creates session 7 at `zxid`.
    fn entry(zxid: i64) -> Vec<u8> {
        let mut bytes = Encoder::default();
        bytes.long(7).int(0).long(zxid).long(0).int(-10).int(4000);
        let mut sum = Adler32::new();
        sum.write(bytes.bytes());
        let mut entry = Encoder::default();
        entry
            .long(sum.finish().into())
            .buffer(Some(bytes.bytes()))
            .bool(false);
        let mut entry = entry.bytes().to_vec();
        *entry.last_mut().unwrap() = END;
        entry
    }

    fn log() -> Vec<u8> {
        let mut head = Encoder::default();
        head.int(MAGIC).int(VERSION).long(0);
        [head.bytes(), &entry(1), &entry(2)].concat()
    }

    fn zxids(log: &[u8]) -> Result<Vec<i64>, BadLog> {
        let mut zxids = Vec::new();
        each(log, |transaction| zxids.push(transaction.zxid))?;
        Ok(zxids)
    }

    #[test]
    fn up_to_its_end_or_to_the_room_behind_it() {
        let log = log();
        assert_eq!(zxids(&log).unwrap(), [1, 2]);
        assert_eq!(zxids(&[&log[..], &[0; 99]].concat()).unwrap(), [1, 2]);
    }

    #[test]
    fn a_truncated_record_is_never_returned() {
        let log = log();
        let first = HEAD + entry(1).len();
        for end in 0..log.len() {
            let whole = usize::from(first <= end);
            // A checksum begins with four zeros.
            let is_between = end <= HEAD + 4 || (first..=first + 4).contains(&end);
            let read = zxids(&log[..end]).ok().map(|it| it.len());
            assert_eq!(read, is_between.then_some(whole), "{end}");
            let in_room = zxids(&[&log[..end.max(HEAD)], &[0; 99]].concat());
            assert_eq!(in_room.unwrap().len(), whole, "{end}");
        }
    }

    #[test]
    fn damage_is_no_end() {
        let mut log = log();
        let at = HEAD + entry(1).len() + RECORD_HEADER_SIZE + 8;
        log[at] ^= 1;
        assert!(matches!(zxids(&log), Err(BadLog::Sum(1))));
        assert!(matches!(zxids(&[7; 99]), Err(BadLog::Other)));
    }

    #[test]
    fn no_changed_byte_hides_later_transactions() {
        let whole = [&log(), &[0; 999][..]].concat();
        let places = HEAD..HEAD + entry(1).len();
        for (at, byte) in places.flat_map(|at| (0..=255).map(move |byte| (at, byte))) {
            let mut log = whole.clone();
            log[at] = byte;
            assert!(log == whole || zxids(&log).is_err(), "{at}: {byte}");
        }
    }

    proptest::proptest! {
        #[test]
        fn no_bytes_panic(bytes: Vec<u8>) {
            let _ = zxids(&bytes);
            let _ = zxids(&[&log(), &bytes[..]].concat());
        }
    }
}
