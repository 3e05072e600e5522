//! Encodes atomic multi requests (`MultiOperationRecord`) and decodes their replies.

use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Acl;

/// The result types (`ZooDefs.OpCode`).
const CREATED: i32 = 1;
const DELETED: i32 = 2;
const DATA_SET: i32 = 5;
const CREATED_WITH_STAT: i32 = 15;
const REFUSED: i32 = -1;

/// The requests of a multi operation. Only create, delete and setData are supported.
#[derive(Default)]
pub struct Batch {
    encoder: Encoder,
    count: usize,
}

impl Batch {
    /// Appends a request.
    pub fn add(&mut self, request: &Request<'_>) {
        self.encoder.int(request.operation().1).bool(false).int(-1);
        request.encode(&mut self.encoder);
        self.count += 1;
    }

    pub(crate) fn create(&mut self, kind: ZnodeKind, path: &str, data: Option<&[u8]>, acl: &[Acl]) {
        let ((_, opcode), body) = kind.creation(path, data, acl);
        self.encoder
            .int(opcode)
            .bool(false)
            .int(-1)
            .raw(body.bytes());
        self.count += 1;
    }

    /// Returns the number of requests.
    pub fn count(&self) -> usize {
        self.count
    }

    /// Returns the encoded size. Servers reject requests larger than `jute.maxbuffer`, 1 MiB by
    /// default.
    pub fn size(&self) -> usize {
        self.encoder.bytes().len()
    }

    pub(crate) fn encoded(&self) -> &Encoder {
        &self.encoder
    }
}

/// Decodes a multi reply. Returns the index and error code of the failed request, or `None` if all
/// succeeded.
pub(crate) fn refused(decoder: &mut Decoder<'_>) -> Result<Option<(usize, i32)>, Malformed> {
    let mut refused = None;
    for index in 0.. {
        let (kind, is_end) = (decoder.int()?, decoder.bool()?);
        decoder.int()?;
        match kind {
            _ if is_end => break,
            CREATED => drop(reply::path(decoder)?),
            CREATED_WITH_STAT => drop((reply::path(decoder)?, reply::stat(decoder)?)),
            DELETED => {}
            DATA_SET => drop(reply::stat(decoder)?),
            REFUSED => {
                // Requests before the failed one report code 0.
                let number = decoder.int()?;
                refused = refused.or((number != 0).then_some((index, number)));
            }
            other => return Err(Malformed::Kind(other)),
        }
    }
    Ok(refused)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_failed_operation_is_identified() {
        let mut answer = Encoder::default();
        for number in [0, -110, -2] {
            answer.int(REFUSED).bool(false).int(number).int(number);
        }
        answer.int(-1).bool(true).int(-1);
        let read = refused(&mut Decoder::new(answer.bytes()));
        assert_eq!(read, Ok(Some((1, -110))));
    }

    #[test]
    fn all_are_carried_out() {
        let mut answer = Encoder::default();
        answer.int(CREATED).bool(false).int(0).ustring(Some("/a"));
        answer.int(DELETED).bool(false).int(0);
        answer.int(DATA_SET).bool(false).int(0).raw(&[0; 68]);
        answer.int(-1).bool(true).int(-1);
        assert_eq!(refused(&mut Decoder::new(answer.bytes())), Ok(None));
        for end in 0..answer.bytes().len() {
            assert!(refused(&mut Decoder::new(&answer.bytes()[..end])).is_err());
        }
    }

    #[test]
    fn written_as_servers_read_it() {
        let mut batch = Batch::default();
        let path = "/a";
        batch.add(&Request::Delete { path, version: -1 });
        let frame = Request::Multi(batch.encoded()).frame(7);
        let one = b"\0\0\0\x02\0\xff\xff\xff\xff\0\0\0\x02/a\xff\xff\xff\xff";
        let end = b"\xff\xff\xff\xff\x01\xff\xff\xff\xff";
        assert_eq!(frame[12..], [&one[..], end].concat());
    }
}
