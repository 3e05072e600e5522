//! Listens on this machine's loopback address, and joins a client's connection to a server's stream.
//! It holds how long a client that has finished sending can still get its answer.

use std::io;
use std::net::Ipv4Addr;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::io::BufReader;
use tokio::io::copy_buf;
use tokio::net::TcpListener;
use tokio::net::TcpStream;

use crate::cluster::server::stream::Stream;

/// How long a client that has finished sending, such as `nc`, can still get its answer. Closing the
/// port-forward at once would discard that answer, because it cannot be half-closed.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

const BUFFER_SIZE: usize = 64 << 10;

pub(crate) struct LocalPort {
    listener: TcpListener,
    pub(crate) address: SocketAddr,
}

pub(crate) struct LocalClient(TcpStream);

impl LocalPort {
    /// Port 0 stands for a free one.
    pub(crate) async fn listen(port: u16) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await?;
        let address = listener.local_addr()?;
        Ok(Self { listener, address })
    }

    pub(crate) async fn accept(&self) -> io::Result<LocalClient> {
        let (stream, _) = self.listener.accept().await?;
        // It fails if the client has left already, which the first read will show.
        drop(stream.set_nodelay(true));
        Ok(LocalClient(stream))
    }
}

impl LocalClient {
    /// Copies in both directions until either side ends.
    pub(crate) async fn join(mut self, server: Box<dyn Stream>) {
        let (from_client, mut to_client) = self.0.split();
        let (from_server, mut to_server) = tokio::io::split(server);
        let mut requests = BufReader::with_capacity(BUFFER_SIZE, from_client);
        let mut responses = BufReader::with_capacity(BUFFER_SIZE, from_server);
        let send = async {
            if copy_buf(&mut requests, &mut to_server).await.is_ok() {
                tokio::time::sleep(ANSWER_TIMEOUT).await;
            }
        };
        tokio::select! {
            () = send => {}
            _ = copy_buf(&mut responses, &mut to_client) => {}
        }
    }
}
