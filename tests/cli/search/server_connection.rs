//! Connections to the model's servers. Four-letter words are answered at once; session requests
//! wait for the scheduler.

use std::io;
use std::pin::Pin;
use std::task::Context;
use std::task::Poll;
use std::time::Duration;

use futures::future::BoxFuture;
use kubectl_zk::testing::Dial;
use kubectl_zk::testing::Stream;
use kubectl_zk::testing::Unreachable;
use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;
use tokio::io::ReadBuf;

use crate::fake::closed_port::ClosedPort;
use crate::fake::leader_sync;
use crate::fake::request::Request;
use crate::fake::session;
use crate::fake::tls::TlsState;
use crate::search::data;
use crate::search::helper_connection::Transfer;
use crate::search::model_sync::HELPER;
use crate::search::model_sync::one;
use crate::search::request_gate::Pass;
use crate::search::request_gate::Waiting;
use crate::search::response_cache::said;
use crate::search::world::Shared;

/// Opens one actor's connections to the servers.
pub(crate) struct ModelDialer {
    pub(crate) world: Shared,
    pub(crate) actor: usize,
}

/// A connection to the server in a pod.
struct Wire {
    world: Shared,
    actor: usize,
    pod: String,
    asked: Vec<u8>,
    told: Vec<u8>,
    /// The hour in which the connection was opened.
    hour: u32,
    in_session: bool,
    closed: bool,
}

impl Dial for ModelDialer {
    fn dial<'a>(
        &'a self,
        pod: &'a str,
        ports: &'a [u16],
        _: Duration,
    ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>> {
        if let Some(error) = self.world.lock().dial_error(pod) {
            return Box::pin(async { Err(error) });
        }
        if pod == HELPER {
            let transfer = Transfer::open(&self.world, self.actor).ok_or(Unreachable::NoPod);
            return Box::pin(async { Ok(vec![Box::new(transfer?) as Box<dyn Stream>]) });
        }
        let there = self.world.lock().disks.process(pod).is_some();
        let wire = |port: &u16| -> Box<dyn Stream> {
            match port {
                // The model has no AdminServer.
                8080 => Box::new(ClosedPort),
                2888 if there => self.observer_port(pod),
                _ => Box::new(self.wire(pod)),
            }
        };
        let wires = ports.iter().map(wire).collect();
        Box::pin(async move {
            if there {
                Ok(wires)
            } else {
                Err(Unreachable::NoPod)
            }
        })
    }

    /// The model has no servers outside the cluster, and the default would open a real connection.
    fn dial_address<'a>(
        &'a self,
        _: &'a str,
        _: u16,
        _: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn Stream>, Unreachable>> {
        Box::pin(async { Err(Unreachable::NoPod) })
    }
}

impl ModelDialer {
    /// Sends the acknowledged writes to `backup`.
    fn observer_port(&self, pod: &str) -> Box<dyn Stream> {
        let world = self.world.lock();
        let (server, mut tree) = (world.disks.server(pod).unwrap(), world.tree.clone());
        tree.copied
            .push(data::last_write_znode(world.disks.acknowledged));
        let (near, far) = tokio::io::duplex(1 << 16);
        let secret = one(&world.store, "secrets", "zk-quorum-tls");
        let acceptor = secret.and_then(|it| TlsState::default().with_secret(it, None, 2888));
        tokio::spawn(async move {
            if let Ok(mut secured) = acceptor?.accept(far).await {
                let (mut plain, mut far) = tokio::io::duplex(1 << 16);
                tokio::spawn(async move { leader_sync::serve(&mut far, &server, &tree).await });
                let _ = tokio::io::copy_bidirectional(&mut secured, &mut plain).await;
            }
            Some(())
        });
        Box::new(near)
    }

    fn wire(&self, pod: &str) -> Wire {
        Wire {
            world: self.world.clone(),
            actor: self.actor,
            pod: pod.to_owned(),
            asked: Vec::new(),
            told: Vec::new(),
            hour: self.world.lock().hours,
            in_session: false,
            closed: false,
        }
    }
}

impl Wire {
    /// Responds once the request is complete.
    fn answer(&mut self, context: &Context<'_>) -> Poll<()> {
        let Some(first) = self.asked.first_chunk::<4>().copied() else {
            return Poll::Pending;
        };
        if first[0] != 0 {
            self.word(&String::from_utf8_lossy(&first));
            return Poll::Ready(());
        }
        let length = u32::from_be_bytes(first) as usize;
        let Some(body) = self.asked.get(4..4 + length).map(<[u8]>::to_vec) else {
            return Poll::Pending;
        };
        if self.in_session {
            if self.request(context, &body).is_pending() {
                return Poll::Pending;
            }
        } else if self.serves() {
            self.in_session = true;
            self.told.extend(session::framed(&session::opened()));
        } else {
            self.closed = true;
        }
        self.asked.drain(..4 + length);
        Poll::Ready(())
    }

    fn serves(&self) -> bool {
        let world = self.world.lock();
        world.disks.process(&self.pod).is_some_and(|it| it.synced)
    }

    fn word(&mut self, word: &str) {
        let shared = self.world.lock();
        if let Some(server) = shared.disks.server(&self.pod) {
            let mut text = String::from_utf8(said(&server, word)).unwrap();
            // The recorded client is outside the namespace, so the policy would not have admitted it.
            if shared.platform.is_some() {
                text = text.replace("10.99.0.1", "127.0.0.1");
            }
            self.told.extend(text.into_bytes());
        }
        self.asked.clear();
        self.closed = true;
    }

    /// Handles a session request, unless it must wait. Requests without effect are not scheduling
    /// points.
    fn request(&mut self, context: &Context<'_>, body: &[u8]) -> Poll<()> {
        let request = Request::read(body);
        let head = request.xid.to_be_bytes().to_vec();
        let mut world = self.world.lock();
        if ["auth", "close", "delete"].contains(&request.kind) {
            self.told
                .extend(session::framed(&[head, session::reply(0, &[])].concat()));
            self.closed = request.kind == "close";
            return Poll::Ready(());
        }
        // Only a walk over the ACLs relies on the expiry of a stalled command's session.
        if request.kind == "setacl" && self.hour != world.hours {
            self.closed = true;
            return Poll::Ready(());
        }
        let waiting = || Waiting::Session(self.pod.clone(), Box::new(request.clone()));
        let Poll::Ready(pass) = world.gates[self.actor].enter(context, waiting) else {
            return Poll::Pending;
        };
        let answer = match pass {
            Pass::Go => world.session(self.actor, &self.pod, &request),
            Pass::Lost => {
                world.lost(self.actor, &request.to_string());
                None
            }
        };
        match answer {
            Some(answer) => self.told.extend(session::framed(&[head, answer].concat())),
            None => self.closed = true,
        }
        Poll::Ready(())
    }
}

impl AsyncRead for Wire {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.told.is_empty() && !self.closed && self.answer(context).is_pending() {
            return Poll::Pending;
        }
        let length = self.told.len().min(buffer.remaining());
        let told: Vec<u8> = self.told.drain(..length).collect();
        buffer.put_slice(&told);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Wire {
    fn poll_write(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.asked.extend_from_slice(bytes);
        Poll::Ready(Ok(bytes.len()))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
