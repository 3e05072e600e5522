//! A port-forward to the helper pod. An upload is scheduled like any request, and can arrive late.

use std::io;
use std::pin::Pin;
use std::task::Context;
use std::task::Poll;
use std::task::ready;

use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;
use tokio::io::ReadBuf;

use crate::search::helper_pod::Helper;
use crate::search::request_gate::Pass;
use crate::search::request_gate::Waiting;
use crate::search::world::Shared;

pub(crate) struct Transfer {
    world: Shared,
    actor: usize,
    helper: Helper,
    to_pod: Vec<u8>,
    from_pod: Vec<u8>,
}

impl Transfer {
    /// Connects to the helper pod, if one is running.
    pub(crate) fn open(shared: &Shared, actor: usize) -> Option<Self> {
        let world = shared.lock();
        let helper = Helper::running(&world.store)?;
        Some(Self {
            world: shared.clone(),
            actor,
            to_pod: Vec::new(),
            from_pod: helper.greeting(&world.disks),
            helper,
        })
    }
}

impl AsyncRead for Transfer {
    fn poll_read(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let length = self.from_pod.len().min(buffer.remaining());
        buffer.put_slice(self.from_pod.drain(..length).as_slice());
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Transfer {
    fn poll_write(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.to_pod.extend_from_slice(bytes);
        Poll::Ready(Ok(bytes.len()))
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let mut world = this.world.lock();
        let waiting = || Waiting::Upload(this.helper.uid.clone(), this.to_pod.clone());
        if ready!(world.gates[this.actor].enter(context, waiting)) == Pass::Lost {
            world.lost(this.actor, "upload");
        } else if world.upload(this.actor, &this.helper.uid, &this.to_pod) {
            this.from_pod.extend(this.helper.uuid.bytes());
            return Poll::Ready(Ok(()));
        }
        Poll::Ready(Err(io::ErrorKind::BrokenPipe.into()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
