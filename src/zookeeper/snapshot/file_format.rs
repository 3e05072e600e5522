//! Reads and writes the snapshot file format (`FileSnap`, `SnapStream`): a header, the tree and a
//! checksum, followed by the digest and another checksum.

use std::collections::BTreeSet;
use std::io;
use std::io::Read;
use std::io::Write;

use simd_adler32::Adler32;

use crate::ensemble::formatting::abridged;
use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::CONFIG_NODE;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::text;
use crate::zookeeper::snapshot::record_buffer::RecordBuffer;
use crate::zookeeper::snapshot::tree_records::END;
use crate::zookeeper::snapshot::tree_records::Head;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::tree_records::TreeParser;
use crate::zookeeper::snapshot::tree_records::end;
use crate::zookeeper::snapshot::znode::StatPersisted;
use crate::zookeeper::snapshot::znode::StoredZnode;
use crate::zookeeper::snapshot::znode::parent;

/// `ZKSN`
const MAGIC: i32 = 0x5a4b_534e;

/// The only format version and database ID in use.
const VERSION: i32 = 2;
const DATABASE: i64 = -1;

/// The version of the digest (`DigestCalculator.DIGEST_VERSION`).
const DIGEST_VERSION: i32 = 2;

/// The ID of the open ACL, which snapshots do not list (`ReferenceCountedACLCache`).
const OPEN_ACL_ID: i64 = -1;

const BUFFER_SIZE: usize = 64 << 10;

/// A snapshot cannot be read or written.
#[derive(Debug, thiserror::Error)]
pub enum BadSnapshot {
    /// An I/O error.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The file is damaged or is not a snapshot.
    #[error("it is damaged, or no snapshot: {0}")]
    Malformed(#[from] Malformed),
    /// The file is truncated.
    #[error("it is cut short")]
    Cut,
    /// A checksum does not match.
    #[error("it is damaged: its checksum is wrong")]
    Seal,
    /// The parent of this znode is missing.
    #[error("it is damaged: the parent of {:?} is missing", abridged(.0))]
    Orphan(String),
    /// The file has trailing data.
    #[error("it is damaged: something follows its end")]
    Behind,
}

/// A streaming snapshot writer.
pub struct Writer<W> {
    output: W,
    sum: Adler32,
    digest: u64,
    /// The buffered output.
    next: Encoder,
}

impl<W: Write> Writer<W> {
    /// Writes the header, the sessions and the ACLs.
    pub fn new(output: W, head: &Head) -> io::Result<Self> {
        let mut writer = Self {
            output,
            sum: Adler32::new(),
            digest: 0,
            next: Encoder::default(),
        };
        writer.next.int(MAGIC).int(VERSION).long(DATABASE);
        head.encode(&mut writer.next);
        writer.flush_buffer()?;
        Ok(writer)
    }

    /// Appends a znode. Its parent must already be written.
    pub fn node(&mut self, node: &StoredZnode) -> io::Result<()> {
        self.digest = self.digest.wrapping_add(node.digest());
        node.encode(&mut self.next);
        if BUFFER_SIZE <= self.next.bytes().len() {
            self.flush_buffer()?;
        }
        Ok(())
    }

    /// Finishes the file without a digest, because a server with digests disabled cannot read past
    /// one. Returns the output and the tree's digest.
    pub fn end(mut self) -> io::Result<(W, u64)> {
        end(&mut self.next);
        self.write_checksum()?;
        Ok((self.output, self.digest))
    }

    /// Finishes the file with the digest at `zxid`. Returns the output and that digest.
    pub fn end_at(mut self, zxid: i64) -> io::Result<(W, u64)> {
        end(&mut self.next);
        self.write_checksum()?;
        let digest = self.digest.cast_signed();
        self.next.long(zxid).int(DIGEST_VERSION).long(digest);
        self.write_checksum()?;
        Ok((self.output, self.digest))
    }

    /// Writes the checksum of all preceding bytes.
    fn write_checksum(&mut self) -> io::Result<()> {
        self.flush_buffer()?;
        end(self.next.long(self.sum.finish().into()));
        self.flush_buffer()?;
        self.output.flush()
    }

    fn flush_buffer(&mut self) -> io::Result<()> {
        self.sum.write(self.next.bytes());
        self.output.write_all(self.next.bytes())?;
        self.next.clear();
        Ok(())
    }
}

/// Writes the tree of a server before its first transaction (the constructor of `DataTree`).
pub(crate) fn write_initial_tree<W: Write>(output: W) -> io::Result<W> {
    const READ_ONLY: i64 = 1;
    let head = Head {
        sessions: Vec::new(),
        acls: vec![(READ_ONLY, vec![Acl::world(Acl::READ)])],
    };
    let mut writer = Writer::new(output, &head)?;
    for (path, acl, aversion) in [
        ("", OPEN_ACL_ID, 0),
        ("/zookeeper", OPEN_ACL_ID, 0),
        (CONFIG_NODE, READ_ONLY, -1),
        ("/zookeeper/quota", OPEN_ACL_ID, 0),
    ] {
        writer.node(&StoredZnode {
            path: path.to_owned(),
            data: Some(Vec::new()),
            acl,
            stat: StatPersisted {
                aversion,
                ..StatPersisted::default()
            },
        })?;
    }
    Ok(writer.end()?.0)
}

/// A streaming snapshot reader that validates its input.
pub struct Reader<R> {
    input: R,
    piece: Vec<u8>,
    incoming: RecordBuffer,
    order: TreeParser,
    /// The last znode's path. The next znode's parent must be this path or an ancestor of it.
    last: Option<String>,
    /// The known ACL IDs.
    acls: BTreeSet<i64>,
    unlisted: Option<String>,
    digest: u64,
}

/// The digest record that follows the tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Digest {
    /// The zxid at which the digest was computed.
    pub zxid: i64,
    /// The digest that the server computed.
    pub value: u64,
    /// Whether the tree in the file matches the digest. Writes during the snapshot cause a
    /// mismatch.
    pub holds: bool,
}

impl<R: Read> Reader<R> {
    /// Reads and checks the header.
    pub fn new(input: R) -> Result<Self, BadSnapshot> {
        let mut reader = Self {
            input,
            piece: vec![0; BUFFER_SIZE],
            incoming: RecordBuffer::default(),
            order: TreeParser::default(),
            last: None,
            acls: BTreeSet::from([OPEN_ACL_ID]),
            unlisted: None,
            digest: 0,
        };
        let head = reader.next(|decoder| Ok((decoder.int()?, decoder.int()?, decoder.long()?)))?;
        match head {
            Some((MAGIC, VERSION, DATABASE)) => Ok(reader),
            Some((other, ..)) => Err(Malformed::Kind(other).into()),
            None => Err(BadSnapshot::Cut),
        }
    }

    /// Returns the next record. Must not be called after `Part::End`.
    pub fn part(&mut self) -> Result<Part, BadSnapshot> {
        let order = self.order;
        let read = self.next(|decoder| order.read(decoder))?;
        let (part, next) = read.ok_or(BadSnapshot::Cut)?;
        self.order = next;
        match &part {
            Part::Acl(number, _) => drop(self.acls.insert(*number)),
            Part::Node(node) => self.check_znode(node)?,
            Part::Session(..) | Part::End => {}
        }
        Ok(part)
    }

    /// Returns the first znode so far whose ACL is missing. In a server's own snapshot this is not
    /// damage, because the log has the ACL.
    pub fn unlisted(&self) -> Option<&str> {
        self.unlisted.as_deref()
    }

    /// Verifies the trailer and returns the digest. Files from before ZooKeeper 3.6 have none.
    pub fn digest(mut self) -> Result<Option<Digest>, BadSnapshot> {
        self.verify_checksum()?;
        let read = |decoder: &mut Decoder<'_>| {
            let digest = (decoder.long()?, decoder.int()?, decoder.long()?);
            let mut seal = decoder.clone();
            seal.long().and_then(|_| text(&mut seal))?;
            Ok(digest)
        };
        let Some((zxid, _, value)) = self.next(read)? else {
            // With digests disabled, ZooKeeper 3.9 writes only the last zxid.
            if self.next(|decoder| decoder.long().map(drop))?.is_some() {
                self.verify_checksum()?;
            }
            return self.expect_eof(None);
        };
        self.verify_checksum()?;
        // ZooKeeper 3.9 appends the last zxid, which may be later than the digest's.
        if self.next(|decoder| decoder.long().map(drop))?.is_some() {
            self.verify_checksum()?;
        }
        let value = value.cast_unsigned();
        let holds = value == self.digest;
        // A server that has processed no transaction yet writes zeros: it does not know the digest.
        self.expect_eof((zxid != 0 || value != 0).then_some(Digest { zxid, value, holds }))
    }

    /// Returns the digest of the znodes that were read so far.
    pub(crate) fn computed_digest(&self) -> u64 {
        self.digest
    }

    /// Checks a znode and adds it to the digest. Servers write znodes in depth-first order.
    fn check_znode(&mut self, node: &StoredZnode) -> Result<(), BadSnapshot> {
        let path = &node.path;
        let follows = match (&self.last, parent(path)) {
            (None, None) => path.is_empty(),
            (Some(last), Some(parent)) => {
                let rest = last.strip_prefix(parent);
                rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            }
            _ => false,
        };
        if !follows {
            return Err(BadSnapshot::Orphan(path.clone()));
        }
        self.last.get_or_insert_default().clone_from(path);
        if !self.acls.contains(&node.acl) {
            self.unlisted.get_or_insert_with(|| path.clone());
        }
        self.digest = self.digest.wrapping_add(node.digest());
        Ok(())
    }

    fn verify_checksum(&mut self) -> Result<(), BadSnapshot> {
        let sum = self.incoming.checksum();
        let read = self.next(|decoder| Ok((decoder.long()?, text(decoder)?)))?;
        match read.ok_or(BadSnapshot::Cut)? {
            (sealed, end) if sealed == sum && end == END => Ok(()),
            _ => Err(BadSnapshot::Seal),
        }
    }

    fn expect_eof<T>(self, result: T) -> Result<T, BadSnapshot> {
        if self.incoming.is_empty() {
            Ok(result)
        } else {
            Err(BadSnapshot::Behind)
        }
    }

    /// Returns `None` at the end of the file.
    fn next<T>(
        &mut self,
        read: impl Fn(&mut Decoder<'_>) -> Result<T, Malformed>,
    ) -> Result<Option<T>, BadSnapshot> {
        loop {
            if let Some(record) = self.incoming.take(&read)? {
                return Ok(Some(record));
            }
            match self.input.read(&mut self.piece)? {
                0 => return Ok(None),
                count => self.incoming.push(&self.piece[..count]),
            }
        }
    }
}
