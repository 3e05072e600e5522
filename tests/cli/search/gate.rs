//! Where an actor's requests wait for their turn. Knows how many may pass; not what they ask for, nor whose turn comes next.

use std::task::Context;
use std::task::Poll;
use std::task::Waker;

use crate::fake::asked::Asked;

/// A request that waits at the gate.
#[derive(Clone, Debug)]
pub(crate) enum Waiting {
    /// To the API server.
    Api(Box<Asked>),
    /// To a server, in a session: the pod, and what is asked for.
    Session(String, String),
    /// To the helper pod: its uid, and the bytes.
    Upload(String, Vec<u8>),
}

/// Whether a request is carried out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pass {
    /// Now.
    Go,
    /// Later, if at all: whoever asked hears nothing of it.
    Lost,
}

/// One actor's gate.
#[derive(Debug, Default)]
pub(crate) struct Gate {
    /// How many have passed.
    pub(crate) passed: usize,
    /// How many may.
    until: usize,
    /// The one that is lost on its way.
    pub(crate) loses: Option<usize>,
    /// What was lost.
    pub(crate) lost: Option<Waiting>,
    /// The first of those that wait.
    pub(crate) waiting: Option<Waiting>,
    waits: Vec<Waker>,
    scheduler: Option<Waker>,
}

impl Gate {
    /// So many may pass.
    pub(crate) fn open(&mut self, until: usize, scheduler: &Waker) {
        self.until = until;
        self.scheduler = Some(scheduler.clone());
        if self.passed < self.until {
            self.waiting = None;
            self.waits.drain(..).for_each(Waker::wake);
        }
    }

    /// Whether a request waits for its turn.
    pub(crate) fn is_shut(&self) -> bool {
        self.waiting.is_some()
    }

    /// The next one, or not yet.
    pub(crate) fn enter(
        &mut self,
        context: &Context<'_>,
        what: impl FnOnce() -> Waiting,
    ) -> Poll<Pass> {
        if self.passed < self.until {
            self.passed += 1;
            if self.loses != Some(self.passed - 1) {
                return Poll::Ready(Pass::Go);
            }
            self.lost = Some(what());
            return Poll::Ready(Pass::Lost);
        }
        self.waiting.get_or_insert_with(what);
        self.waits.push(context.waker().clone());
        if let Some(scheduler) = &self.scheduler {
            scheduler.wake_by_ref();
        }
        Poll::Pending
    }
}
