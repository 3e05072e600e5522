//! Blocks an actor's requests until the scheduler admits them.

use std::task::Context;
use std::task::Poll;
use std::task::Waker;

use crate::fake::api_request::ApiRequest;
use crate::fake::request::Request;

/// A request that waits at the gate.
#[derive(Clone, Debug)]
pub(crate) enum Waiting {
    /// To the API server.
    Api(Box<ApiRequest>),
    /// To a server, in a session: the pod and the request.
    Session(String, Box<Request>),
    /// To the helper pod: its uid, and the bytes.
    Upload(String, Vec<u8>),
}

/// Whether a request is carried out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pass {
    /// Now.
    Go,
    /// Later, if at all. The sender gets no response.
    Lost,
}

/// One actor's gate.
#[derive(Debug, Default)]
pub(crate) struct Gate {
    /// The number of requests admitted so far.
    pub(crate) passed: usize,
    /// The number of requests to admit.
    until: usize,
    /// The number of the request to lose in transit.
    pub(crate) loses: Option<usize>,
    /// The lost request.
    pub(crate) lost: Option<Waiting>,
    /// The first blocked request.
    pub(crate) waiting: Option<Waiting>,
    waits: Vec<Waker>,
    scheduler: Option<Waker>,
}

impl Gate {
    /// Admits requests up to this count.
    pub(crate) fn open(&mut self, until: usize, scheduler: &Waker) {
        self.until = until;
        self.scheduler = Some(scheduler.clone());
        if self.passed < self.until {
            self.waiting = None;
            self.waits.drain(..).for_each(Waker::wake);
        }
    }

    /// Whether a request is blocked.
    pub(crate) fn is_shut(&self) -> bool {
        self.waiting.is_some()
    }

    /// Admits the next request, or blocks it.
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
