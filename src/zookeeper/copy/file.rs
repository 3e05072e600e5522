//! The file of a snapshot, as servers write and load it (`FileSnap`, `SnapStream`): the tree between a head and a seal, then its
//! digest with a seal of its own. Knows bytes that are written and read one after the other, no folder and no name.

use std::collections::BTreeSet;
use std::io;
use std::io::Read;
use std::io::Write;

use simd_adler32::Adler32;

use crate::ensemble::text::abridged;
use crate::zookeeper::copy::incoming::Incoming;
use crate::zookeeper::copy::node::Node;
use crate::zookeeper::copy::node::Persisted;
use crate::zookeeper::copy::node::parent;
use crate::zookeeper::copy::tree::END;
use crate::zookeeper::copy::tree::Head;
use crate::zookeeper::copy::tree::Order;
use crate::zookeeper::copy::tree::Part;
use crate::zookeeper::copy::tree::end;
use crate::zookeeper::message::CONFIG_NODE;
use crate::zookeeper::message::record::Acl;
use crate::zookeeper::message::record::text;
use crate::zookeeper::wire::Decoder;
use crate::zookeeper::wire::Encoder;
use crate::zookeeper::wire::Malformed;

/// `ZKSN`
const MAGIC: i32 = 0x5a4b_534e;

/// Of the format, and of the database: nobody has another.
const VERSION: i32 = 2;
const DATABASE: i64 = -1;

/// The version of the digest (`DigestCalculator.DIGEST_VERSION`).
const DIGEST_VERSION: i32 = 2;

/// The number of the access list that allows everything, which no snapshot has (`ReferenceCountedACLCache`).
const OPEN: i64 = -1;

/// How much is read or written at once.
const PIECE: usize = 64 << 10;

/// The limit on the depth of a path. A server writes its snapshots recursively, and runs out of stack at about this depth.
const MAX_DEPTH: usize = 10_000;

/// Why a file is no snapshot, or no longer one.
#[derive(Debug, thiserror::Error)]
pub enum BadSnapshot {
    /// It cannot be read or written.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// It is damaged, or something else.
    #[error("it is damaged, or no snapshot: {0}")]
    Malformed(#[from] Malformed),
    /// It ends in the middle.
    #[error("it is cut short")]
    Cut,
    /// Its bytes are not those that were written.
    #[error("it is damaged: its checksum is wrong")]
    Seal,
    /// A node whose parent is not there.
    #[error("it is damaged: the parent of {:?} is missing", abridged(.0))]
    Orphan(String),
    /// Something follows its end.
    #[error("it is damaged: something follows its end")]
    Behind,
}

/// Writes one, part by part.
pub struct Writer<W> {
    output: W,
    sum: Adler32,
    digest: u64,
    /// What is not written yet.
    next: Encoder,
}

impl<W: Write> Writer<W> {
    /// Begins with what comes before the nodes.
    ///
    /// # Errors
    /// It cannot be written.
    pub fn new(output: W, head: &Head) -> io::Result<Self> {
        let mut writer = Self {
            output,
            sum: Adler32::new(),
            digest: 0,
            next: Encoder::default(),
        };
        writer.next.int(MAGIC).int(VERSION).long(DATABASE);
        head.encode(&mut writer.next);
        writer.put()?;
        Ok(writer)
    }

    /// Appends a node; its parent came before.
    ///
    /// # Errors
    /// It cannot be written.
    pub fn node(&mut self, node: &Node) -> io::Result<()> {
        self.digest = self.digest.wrapping_add(node.digest());
        node.encode(&mut self.next);
        if PIECE <= self.next.bytes().len() {
            self.put()?;
        }
        Ok(())
    }

    /// Ends it, without a digest: a server with digests switched off cannot read what is behind one. Gives its digest.
    ///
    /// # Errors
    /// It cannot be written.
    pub fn end(mut self) -> io::Result<(W, u64)> {
        end(&mut self.next);
        self.seal()?;
        Ok((self.output, self.digest))
    }

    /// Ends it: this is the tree after that transaction. Gives its digest as well.
    ///
    /// # Errors
    /// It cannot be written.
    pub fn end_at(mut self, zxid: i64) -> io::Result<(W, u64)> {
        end(&mut self.next);
        self.seal()?;
        let digest = self.digest.cast_signed();
        self.next.long(zxid).int(DIGEST_VERSION).long(digest);
        self.seal()?;
        Ok((self.output, self.digest))
    }

    /// The sum of all before it.
    fn seal(&mut self) -> io::Result<()> {
        self.put()?;
        end(self.next.long(self.sum.finish().into()));
        self.put()?;
        self.output.flush()
    }

    fn put(&mut self) -> io::Result<()> {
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
        ("", OPEN, 0),
        ("/zookeeper", OPEN, 0),
        (CONFIG_NODE, READ_ONLY, -1),
        ("/zookeeper/quota", OPEN, 0),
    ] {
        writer.node(&Node {
            path: path.to_owned(),
            data: Some(Vec::new()),
            acl,
            stat: Persisted {
                aversion,
                ..Persisted::default()
            },
        })?;
    }
    Ok(writer.end()?.0)
}

/// Reads one, part by part, and doubts everything.
pub struct Reader<R> {
    input: R,
    piece: Vec<u8>,
    incoming: Incoming,
    order: Order,
    /// The last node's path: the parent of the next is on the way to it.
    last: Option<String>,
    /// The numbers of the access lists, and the first node that has none of them.
    acls: BTreeSet<i64>,
    unlisted: Option<String>,
    digest: u64,
}

/// What a server wrote behind its tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Digest {
    /// The transaction after which it was counted.
    pub zxid: i64,
    /// The digest that the server counted.
    pub value: u64,
    /// Whether the tree in the file has it: not if clients wrote meanwhile.
    pub holds: bool,
}

impl<R: Read> Reader<R> {
    /// Begins.
    ///
    /// # Errors
    /// It is no snapshot.
    pub fn new(input: R) -> Result<Self, BadSnapshot> {
        let mut reader = Self {
            input,
            piece: vec![0; PIECE],
            incoming: Incoming::default(),
            order: Order::default(),
            last: None,
            acls: BTreeSet::from([OPEN]),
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

    /// The next part; not to be called again after its end.
    ///
    /// # Errors
    /// It is damaged or cut off.
    pub fn part(&mut self) -> Result<Part, BadSnapshot> {
        let order = self.order;
        let read = self.next(|decoder| order.read(decoder))?;
        let (part, next) = read.ok_or(BadSnapshot::Cut)?;
        self.order = next;
        match &part {
            Part::Acl(number, _) => drop(self.acls.insert(*number)),
            Part::Node(node) => self.follow(node)?,
            Part::Session(..) | Part::End => {}
        }
        Ok(part)
    }

    /// The first node so far whose access list is missing. In a server's own snapshot that is no damage: its log has the list.
    pub fn unlisted(&self) -> Option<&str> {
        self.unlisted.as_deref()
    }

    /// What follows the end of the tree; nothing in the files of servers before ZooKeeper 3.6.
    ///
    /// # Errors
    /// It is damaged or cut off.
    pub fn digest(mut self) -> Result<Option<Digest>, BadSnapshot> {
        self.seal()?;
        let read = |decoder: &mut Decoder<'_>| {
            let digest = (decoder.long()?, decoder.int()?, decoder.long()?);
            let mut seal = decoder.clone();
            seal.long().and_then(|_| text(&mut seal))?;
            Ok(digest)
        };
        let Some((zxid, _, value)) = self.next(read)? else {
            // Without digests, ZooKeeper 3.9 writes the last transaction alone.
            if self.next(|decoder| decoder.long().map(drop))?.is_some() {
                self.seal()?;
            }
            return self.over(None);
        };
        self.seal()?;
        // ZooKeeper 3.9 adds the last transaction, which may be a later one.
        if self.next(|decoder| decoder.long().map(drop))?.is_some() {
            self.seal()?;
        }
        let value = value.cast_unsigned();
        let holds = value == self.digest;
        // A server that has processed no transaction yet writes zeros: it does not know the digest.
        self.over((zxid != 0 || value != 0).then_some(Digest { zxid, value, holds }))
    }

    /// Servers write a node's descendants behind it, before its siblings.
    fn follow(&mut self, node: &Node) -> Result<(), BadSnapshot> {
        let path = &node.path;
        if 2 * MAX_DEPTH < path.len() && MAX_DEPTH < path.bytes().filter(|it| *it == b'/').count() {
            let text =
                format!("a znode's path has more than {MAX_DEPTH} levels, which is the limit");
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, text).into());
        }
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

    fn seal(&mut self) -> Result<(), BadSnapshot> {
        let sum = self.incoming.sum();
        let read = self.next(|decoder| Ok((decoder.long()?, text(decoder)?)))?;
        match read.ok_or(BadSnapshot::Cut)? {
            (sealed, end) if sealed == sum && end == END => Ok(()),
            _ => Err(BadSnapshot::Seal),
        }
    }

    fn over<T>(self, result: T) -> Result<T, BadSnapshot> {
        if self.incoming.is_empty() {
            Ok(result)
        } else {
            Err(BadSnapshot::Behind)
        }
    }

    /// None where the file has ended.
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
