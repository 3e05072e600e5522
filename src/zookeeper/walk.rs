//! Reads a subtree with pipelined requests, parents first and siblings sorted by name.
//!
//! The walk reads ahead in bounded rounds. No request is in flight between two znodes, so the caller may
//! use the session or replace it. The result is not a picture of one moment.

use std::collections::VecDeque;

use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;

use crate::ensemble::znode_path::ZnodePath;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::jute::Decoder;
use crate::zookeeper::jute::Malformed;
use crate::zookeeper::message::Request;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::session::Session;

/// The limits of one round. A single znode may be larger.
const ROUND_ZNODES: usize = 1024;
const ROUND_BYTES: u64 = 4 << 20;

/// The assumed size of a name in a child list.
const NAME_BYTES: u64 = 128;

/// A znode with the parts that were requested.
#[derive(Clone, Debug, Default)]
pub(crate) struct WalkedZnode {
    pub(crate) path: ZnodePath,
    /// The distance from the root of the walk.
    pub(crate) depth: usize,
    /// Whether its name was the last in its parent's list.
    pub(crate) is_last: bool,
    /// `None` if it was refused or not requested.
    pub(crate) stat: Option<Stat>,
    pub(crate) data: Option<Vec<u8>>,
    pub(crate) acl: Option<Vec<Acl>>,
    /// Whether the ACL denied one of the reads.
    pub(crate) is_refused: bool,
}

/// The parts of a znode to read after its `Stat`.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Reads {
    pub(crate) children: bool,
    pub(crate) data: bool,
    pub(crate) acl: bool,
}

/// Decides what a walk reads. Each method is called at most once for a znode, before the requests are sent.
pub(crate) trait Selection {
    /// Whether to read the znode at all. Otherwise the walk yields only its path.
    fn inspects(&self, _: &WalkedZnode) -> bool {
        true
    }

    fn reads(&self, znode: &WalkedZnode, stat: &Stat) -> Reads;
}

impl Selection for Reads {
    fn reads(&self, _: &WalkedZnode, _: &Stat) -> Reads {
        *self
    }
}

pub(crate) struct Walk<'a> {
    selection: &'a dyn Selection,
    queue: VecDeque<Queued>,
}

enum Queued {
    Znode(Box<Pending>),
    Children {
        parent: ZnodePath,
        depth: usize,
        names: std::vec::IntoIter<String>,
    },
}

struct Pending {
    znode: WalkedZnode,
    state: State,
    names: Vec<String>,
}

#[derive(Clone, Copy)]
enum State {
    NeedsStat,
    Needs(Reads),
    Complete,
    Deleted,
}

impl<'a> Walk<'a> {
    pub(crate) fn new(
        roots: impl IntoIterator<Item = ZnodePath>,
        selection: &'a dyn Selection,
    ) -> Self {
        let root = |path| Queued::Znode(Box::new(Pending::new(path, 0, true, selection)));
        Self {
            selection,
            queue: roots.into_iter().map(root).collect(),
        }
    }

    /// Returns the next znode, skipping those that do not exist any more. After an error, the walk cannot continue.
    pub(crate) async fn next<S: AsyncRead + AsyncWrite + Unpin>(
        &mut self,
        session: &mut Session<S>,
    ) -> Result<Option<WalkedZnode>, SessionError> {
        loop {
            match self.queue.pop_front() {
                None => return Ok(None),
                Some(Queued::Znode(it)) if matches!(it.state, State::Complete) => {
                    return Ok(Some(it.znode));
                }
                Some(other) => self.queue.push_front(other),
            }
            let mut round = self.take_round();
            read_stats(session, &mut round, self.selection).await?;
            read_parts(session, &mut round).await?;
            self.put_back(round);
        }
    }

    fn take_round(&mut self) -> Vec<Pending> {
        let mut round: Vec<Pending> = Vec::new();
        while round.len() < ROUND_ZNODES
            && let Some(queued) = self.queue.pop_front()
        {
            match queued {
                Queued::Znode(pending) => round.push(*pending),
                Queued::Children {
                    parent,
                    depth,
                    mut names,
                } => {
                    if let Some(name) = names.next() {
                        let path = ZnodePath::from_server(format!("{}/{name}", parent.prefix()));
                        round.push(Pending::new(path, depth, names.len() == 0, self.selection));
                        self.queue.push_front(Queued::Children {
                            parent,
                            depth,
                            names,
                        });
                    }
                }
            }
        }
        round
    }

    fn put_back(&mut self, round: Vec<Pending>) {
        for mut pending in round
            .into_iter()
            .rev()
            .filter(|it| !matches!(it.state, State::Deleted))
        {
            let mut names = std::mem::take(&mut pending.names);
            if !names.is_empty() {
                names.sort_unstable();
                self.queue.push_front(Queued::Children {
                    parent: pending.znode.path.clone(),
                    depth: pending.znode.depth + 1,
                    names: names.into_iter(),
                });
            }
            self.queue.push_front(Queued::Znode(Box::new(pending)));
        }
    }
}

impl Pending {
    fn new(path: ZnodePath, depth: usize, is_last: bool, selection: &dyn Selection) -> Self {
        let znode = WalkedZnode {
            path,
            depth,
            is_last,
            ..WalkedZnode::default()
        };
        let state = if selection.inspects(&znode) {
            State::NeedsStat
        } else {
            State::Complete
        };
        Self {
            znode,
            state,
            names: Vec::new(),
        }
    }

    /// Returns the parts that are still missing.
    fn reads(&self) -> Reads {
        match self.state {
            State::Needs(reads) => reads,
            _ => Reads::default(),
        }
    }

    /// Estimates the memory that the znode needs once it is complete.
    fn size(&self) -> u64 {
        let (stat, reads) = (self.znode.stat.unwrap_or_default(), self.reads());
        u64::from(reads.data || self.znode.data.is_some()) * stat.size()
            + u64::from(reads.children) * stat.children() * NAME_BYTES
    }
}

async fn read_stats<S: AsyncRead + AsyncWrite + Unpin>(
    session: &mut Session<S>,
    round: &mut [Pending],
    selection: &dyn Selection,
) -> Result<(), SessionError> {
    let unread = round
        .iter_mut()
        .filter(|it| matches!(it.state, State::NeedsStat));
    for (pending, stat) in request(
        session,
        unread.collect(),
        |path| Request::Exists { path },
        reply::stat,
    )
    .await?
    {
        let mut reads = selection.reads(&pending.znode, &stat);
        reads.children &= 0 < stat.num_children;
        (pending.state, pending.znode.stat) = (State::Needs(reads), Some(stat));
    }
    Ok(())
}

/// Completes the first znodes of a round, as many as fit into `ROUND_BYTES`.
async fn read_parts<S: AsyncRead + AsyncWrite + Unpin>(
    session: &mut Session<S>,
    round: &mut [Pending],
) -> Result<(), SessionError> {
    let mut total: u64 = 0;
    let too_many = round.iter().position(|it| {
        total += it.size();
        ROUND_BYTES < total
    });
    let end = too_many.map_or(round.len(), |it| it.max(1));
    let round = &mut round[..end];
    for (pending, (acl, stat)) in request(
        session,
        needing(round, |it| it.acl),
        |path| Request::GetAcl { path },
        reply::acl,
    )
    .await?
    {
        (pending.znode.acl, pending.znode.stat) = (Some(acl), Some(stat));
    }
    for (pending, (data, stat)) in request(
        session,
        needing(round, |it| it.data),
        |path| Request::GetData { path },
        reply::data_or_null,
    )
    .await?
    {
        (pending.znode.data, pending.znode.stat) = (data, Some(stat));
    }
    for (pending, (names, _)) in request(
        session,
        needing(round, |it| it.children),
        |path| Request::GetChildren2 { path },
        reply::children,
    )
    .await?
    {
        pending.names = names;
    }
    for pending in round
        .iter_mut()
        .filter(|it| matches!(it.state, State::Needs(_)))
    {
        pending.state = State::Complete;
    }
    Ok(())
}

fn needing(round: &mut [Pending], part: fn(Reads) -> bool) -> Vec<&mut Pending> {
    round.iter_mut().filter(|it| part(it.reads())).collect()
}

/// Sends one request for each znode. Marks those that are refused or deleted, and returns the others with their replies.
async fn request<'p, S: AsyncRead + AsyncWrite + Unpin, T>(
    session: &mut Session<S>,
    znodes: Vec<&'p mut Pending>,
    build: fn(&str) -> Request<'_>,
    read: fn(&mut Decoder<'_>) -> Result<T, Malformed>,
) -> Result<Vec<(&'p mut Pending, T)>, SessionError> {
    let replies = session
        .call_all(znodes.iter().map(|it| build(it.znode.path.as_str())), read)
        .await?;
    let mut answered: Vec<(&mut Pending, T)> = Vec::new();
    for (pending, reply) in znodes.into_iter().zip(replies) {
        match reply {
            Ok(value) => answered.push((pending, value)),
            Err(Code::NoNode) => pending.state = State::Deleted,
            Err(Code::NoAuth) => {
                (pending.state, pending.znode.is_refused) = (State::Complete, true);
            }
            Err(code) => return Err(code.into()),
        }
    }
    Ok(answered)
}
