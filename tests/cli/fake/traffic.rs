//! What the fake's sessions have requested, their watches, and the faults to inject into them.

use std::time::Duration;

use kubectl_zk::testing::Encoder;
use tokio::sync::mpsc::UnboundedSender;
use tokio::time::Instant;

use crate::fake::operations::Client;
use crate::fake::request::Request;
use crate::fake::tree::CHILDREN_CHANGED;
use crate::fake::tree::Tree;

/// Sends a frame's body to a session's client. `None` closes the connection.
pub(crate) type Outbox = UnboundedSender<Option<Vec<u8>>>;

#[derive(Clone, Copy)]
pub(crate) enum SessionFault {
    /// Another client changes the tree first.
    Meanwhile(fn(&mut Tree)),
    /// The connection breaks after the request was carried out.
    DropResponse,
}

#[derive(Default)]
pub(crate) struct Traffic {
    pub(crate) requests: Vec<(Instant, Request)>,
    /// How long requests gather before the server reads them.
    pub(crate) latency: Option<Duration>,
    /// How long a client may be silent.
    pub(crate) idle_limit: Option<Duration>,
    pub(crate) most_in_flight: usize,
    /// The number of connections that have asked for an existing session.
    pub(crate) resumed: usize,
    /// Whether such a connection is told that its session has expired.
    pub(crate) has_lost_sessions: bool,
    /// Each applies once, to the request with this prefix and this number, counted from 1.
    pub(crate) faults: Vec<(&'static str, usize, SessionFault)>,
    watches: Vec<(Request, Outbox)>,
}

impl Traffic {
    /// Records and executes a request. Returns `None` if the response is to be lost.
    pub(crate) fn answer(
        &mut self,
        tree: &mut Tree,
        client: &mut Client,
        request: &Request,
        outbox: &Outbox,
    ) -> Option<Vec<u8>> {
        self.requests.push((Instant::now(), request.clone()));
        let mut is_answered = true;
        self.faults.retain_mut(|(prefix, left, fault)| {
            *left -= usize::from(request.to_string().starts_with(*prefix));
            match fault {
                _ if 0 < *left => return true,
                SessionFault::Meanwhile(change) => change(tree),
                SessionFault::DropResponse => is_answered = false,
            }
            false
        });
        let answer = client.answer(tree, request);
        self.deliver(tree);
        if request.kind == "watch" {
            self.watches.push((request.clone(), outbox.clone()));
        }
        is_answered.then_some(answer)
    }

    /// Sends the tree's changes to the persistent watches.
    pub(crate) fn deliver(&mut self, tree: &mut Tree) {
        for (kind, path) in tree.events.drain(..) {
            for (watch, outbox) in &self.watches {
                let below = format!("{}/", watch.path.trim_end_matches('/'));
                let matches = match watch.mode {
                    0 => path == watch.path,
                    _ => kind != CHILDREN_CHANGED && format!("{path}/").starts_with(&below),
                };
                if matches {
                    let mut event = Encoder::default();
                    event
                        .int(-1)
                        .long(-1)
                        .int(0)
                        .int(kind)
                        .int(3)
                        .ustring(Some(&path));
                    // The session may have ended.
                    let _ = outbox.send(Some(event.bytes().to_vec()));
                }
            }
        }
    }

    pub(crate) fn disconnect_watchers(&mut self) {
        for (_, outbox) in self.watches.drain(..) {
            let _ = outbox.send(None);
        }
    }
}
