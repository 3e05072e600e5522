//! The observer's side of the quorum protocol (`LearnerHandler`, `Learner.syncWithLeader`). It
//! receives the leader's tree, and then every committed transaction.
//!
//! This observer has no vote, ID or session and writes nothing. The leader forgets it when the
//! stream ends. Only the leader listens on the quorum port.

use std::collections::VecDeque;
use std::io;
use std::time::Duration;

use tokio::io::AsyncRead;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWrite;
use tokio::io::AsyncWriteExt as _;

use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::stat_and_acl::text;
use crate::zookeeper::snapshot::record_buffer::RecordBuffer;
use crate::zookeeper::snapshot::transaction::Transaction;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::tree_records::TreeParser;

/// The kinds of packets (`org.apache.zookeeper.server.quorum.Leader`).
mod kind {
    pub(super) const PROPOSAL: i32 = 2;
    pub(super) const ACK: i32 = 3;
    pub(super) const COMMIT: i32 = 4;
    pub(super) const PING: i32 = 5;
    pub(super) const INFORM: i32 = 8;
    pub(super) const COMMIT_AND_ACTIVATE: i32 = 9;
    pub(super) const NEW_LEADER: i32 = 10;
    pub(super) const UP_TO_DATE: i32 = 12;
    pub(super) const SNAP: i32 = 15;
    pub(super) const OBSERVER_INFO: i32 = 16;
    pub(super) const LEADER_INFO: i32 = 17;
    pub(super) const ACK_EPOCH: i32 = 18;
    pub(super) const INFORM_AND_ACTIVATE: i32 = 19;
}

/// The version of this protocol since ZooKeeper 3.4.
const PROTOCOL: i32 = 0x10000;

/// The marker that a leader sends after its tree.
const SIGNATURE: &str = "BenWasHere";

const BUFFER_SIZE: usize = 64 << 10;

/// A passive observer.
pub(crate) struct Learner<S> {
    stream: S,
    piece: Vec<u8>,
    incoming: RecordBuffer,
    order: TreeParser,
    proposed: VecDeque<Vec<u8>>,
    last: i64,
    idle_timeout: Duration,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum LearnerError {
    /// The stream ended or failed. The leader may have changed, or may require TLS or
    /// authentication.
    #[error("the leader closed the connection")]
    ConnectionLost(#[source] io::Error),
    /// The idle timeout expired.
    #[error("the leader sent nothing for {0:?}")]
    TimedOut(Duration),
    #[error("what the leader sent cannot be read")]
    Malformed(#[from] Malformed),
    /// An unexpected packet.
    #[error("the leader sent a packet of kind {0} instead of {1}")]
    Packet(i32, &'static str),
    /// A transaction is missing after this zxid.
    #[error("the leader left out transactions after 0x{0:x}")]
    Gap(i64),
}

struct Packet {
    kind: i32,
    zxid: i64,
    data: Vec<u8>,
}

impl<S: AsyncRead + AsyncWrite + Unpin> Learner<S> {
    /// Joins a leader and requests its tree. `silence` is the timeout of each read.
    pub(crate) async fn join(stream: S, silence: Duration) -> Result<Self, LearnerError> {
        let mut learner = Self {
            stream,
            piece: vec![0; BUFFER_SIZE],
            incoming: RecordBuffer::default(),
            order: TreeParser::default(),
            proposed: VecDeque::new(),
            last: 0,
            idle_timeout: silence,
        };
        let mut about = Encoder::default();
        about.long(-1).int(PROTOCOL).long(0);
        learner
            .send(kind::OBSERVER_INFO, 0, Some(about.bytes()))
            .await?;
        learner.expect(kind::LEADER_INFO, "its epoch").await?;
        // Send a zxid that no server has. Otherwise the leader sends only the transactions after
        // it.
        let epoch = (-1_i32).to_be_bytes();
        learner.send(kind::ACK_EPOCH, -1, Some(&epoch)).await?;
        learner.last = learner.expect(kind::SNAP, "its tree").await?.zxid;
        Ok(learner)
    }

    /// Returns the next record of the tree. Must not be called after `Part::End`.
    pub(crate) async fn part(&mut self) -> Result<Part, LearnerError> {
        let order = self.order;
        let (part, next) = self.next(|decoder| order.read(decoder)).await?;
        self.order = next;
        if part == Part::End && self.next(text).await? != SIGNATURE {
            return Err(Malformed::Text.into());
        }
        Ok(part)
    }

    /// Returns the last zxid received, or the zxid at which the snapshot began.
    pub(crate) fn last(&self) -> i64 {
        self.last
    }

    /// Returns the next transaction that the tree may lack. This also answers pings, so the leader
    /// closes the connection if it is not called for a few seconds.
    pub(crate) async fn transaction(&mut self) -> Result<Transaction, LearnerError> {
        loop {
            let Some(bytes) = self.committed().await? else {
                continue;
            };
            let transaction = Transaction::decode(&bytes)?;
            let (last, zxid) = (self.last, transaction.zxid);
            if zxid <= last {
                continue;
            }
            if zxid >> 32 == last >> 32 && zxid != last + 1 {
                return Err(LearnerError::Gap(last));
            }
            self.last = zxid;
            return Ok(transaction);
        }
    }

    /// Handles one packet, and returns the transaction that it commits, if any.
    async fn committed(&mut self) -> Result<Option<Vec<u8>>, LearnerError> {
        let Packet { kind, zxid, data } = self.packet().await?;
        match kind {
            kind::INFORM => return Ok(Some(data)),
            // The transaction follows the ID of the designated leader.
            kind::INFORM_AND_ACTIVATE => return Ok(data.get(8..).map(<[u8]>::to_vec)),
            kind::PROPOSAL => self.proposed.push_back(data),
            kind::COMMIT | kind::COMMIT_AND_ACTIVATE => return Ok(self.proposed.pop_front()),
            kind::NEW_LEADER => self.send(kind::ACK, zxid, None).await?,
            kind::PING => self.send(kind::PING, zxid, Some(&[])).await?,
            kind::UP_TO_DATE => {}
            other => return Err(LearnerError::Packet(other, "a transaction")),
        }
        Ok(None)
    }

    async fn expect(&mut self, kind: i32, what: &'static str) -> Result<Packet, LearnerError> {
        let packet = self.packet().await?;
        if packet.kind == kind {
            Ok(packet)
        } else {
            Err(LearnerError::Packet(packet.kind, what))
        }
    }

    async fn packet(&mut self) -> Result<Packet, LearnerError> {
        let read = |decoder: &mut Decoder<'_>| {
            let packet = Packet {
                kind: decoder.int()?,
                zxid: decoder.long()?,
                data: decoder.buffer()?.unwrap_or_default().to_vec(),
            };
            decoder.vector(|decoder| Ok((text(decoder)?, text(decoder)?)))?;
            Ok(packet)
        };
        self.next(read).await
    }

    async fn next<T>(
        &mut self,
        read: impl Fn(&mut Decoder<'_>) -> Result<T, Malformed>,
    ) -> Result<T, LearnerError> {
        loop {
            if let Some(record) = self.incoming.take(&read)? {
                return Ok(record);
            }
            let reading =
                tokio::time::timeout(self.idle_timeout, self.stream.read(&mut self.piece));
            let silent = |_| LearnerError::TimedOut(self.idle_timeout);
            match reading
                .await
                .map_err(silent)?
                .map_err(LearnerError::ConnectionLost)?
            {
                0 => {
                    return Err(LearnerError::ConnectionLost(
                        io::ErrorKind::UnexpectedEof.into(),
                    ));
                }
                count => self.incoming.push(&self.piece[..count]),
            }
        }
    }

    /// Sends a packet, which has no length prefix and no authentication info.
    async fn send(
        &mut self,
        kind: i32,
        zxid: i64,
        data: Option<&[u8]>,
    ) -> Result<(), LearnerError> {
        let mut packet = Encoder::default();
        packet.int(kind).long(zxid).buffer(data).int(-1);
        let sending = async {
            self.stream.write_all(packet.bytes()).await?;
            self.stream.flush().await
        };
        sending.await.map_err(LearnerError::ConnectionLost)
    }
}

#[cfg(test)]
mod tests;
