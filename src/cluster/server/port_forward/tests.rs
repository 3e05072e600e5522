//! Tests of probes over real upgrades, against an in-memory kubelet and proxies.

use super::*;

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::Mutex;
use std::task::Context;
use std::task::Poll;

use futures::SinkExt as _;
use futures::StreamExt as _;
use hyper_util::client::legacy;
use hyper_util::rt::TokioExecutor;
use hyper_util::rt::TokioIo;
use kube::client::Body;
use tokio::io::AsyncRead;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWrite;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;
use tokio::io::ReadBuf;
use tokio::time::Instant;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::Role;
use tower::ServiceExt as _;

use crate::cluster::server::access::Access;
use crate::cluster::server::access::Destination;
use crate::cluster::server::probe::probe_at;
use crate::cluster::server::probe_options::Depth;
use crate::ensemble::observed::Probe;

const DEADLINE: Duration = Duration::from_secs(3);

/// The latency of an upgrade. Such proxies are usually remote.
const LATENCY: Duration = Duration::from_millis(600);

/// What happens to an upgrade that names a port more than once.
#[derive(Clone, Copy, Debug)]
enum Proxy {
    /// Every stream works.
    Kubelet,
    /// Only the stream with this index, if any, reaches the server. The runtime may report an error
    /// on one stream's error channel; the other streams hang.
    Teleport {
        served: usize,
        complains: Option<(u8, &'static str)>,
    },
    /// The upgrade is answered with HTTP 400.
    Rejects,
    /// The streams work, and the server never answers.
    FrozenServer,
}

/// The `ports` of each upgrade so far.
type Upgrades = Arc<Mutex<Vec<String>>>;

fn through(proxy: Proxy) -> (PortForward, Upgrades) {
    let upgrades = Upgrades::default();
    let noted = upgrades.clone();
    let connect = tower::service_fn(move |_: http::Uri| {
        let (near, far) = tokio::io::duplex(1 << 20);
        tokio::spawn(serve(proxy, far, noted.clone()));
        std::future::ready(Ok::<_, io::Error>(TokioIo::new(Pipe(near))))
    });
    let http = legacy::Client::builder(TokioExecutor::new())
        .pool_max_idle_per_host(0)
        .build(connect);
    let service = http.map_request(|mut request: Request<Body>| {
        *request.uri_mut() = format!("http://api{}", request.uri()).parse().unwrap();
        request
    });
    let client = Client::new(service, "default");
    let forward = PortForward::new(client, "n", Multiplexing::default());
    (forward, upgrades)
}

async fn serve(proxy: Proxy, mut connection: DuplexStream, upgrades: Upgrades) -> Option<()> {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        head.push(connection.read_u8().await.ok()?.into());
    }
    let after = |key: &str| head.split_once(key)?.1.split_whitespace().next();
    let ports = after("?ports=")?;
    upgrades.lock().unwrap().push(ports.to_owned());
    let count = u8::try_from(ports.split(',').count()).unwrap();
    tokio::time::sleep(LATENCY).await;
    if matches!(proxy, Proxy::Rejects) && 1 < count {
        let refusal = b"HTTP/1.1 400 Bad Request\r\nContent-Length: 14\r\n\r\nduplicate port";
        return connection.write_all(refusal).await.ok();
    }
    let accepted = format!(
        "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
         Sec-WebSocket-Protocol: v4.channel.k8s.io\r\nSec-WebSocket-Accept: {}\r\n\r\n",
        derive_accept_key(after("sec-websocket-key:")?.as_bytes())
    );
    connection.write_all(accepted.as_bytes()).await.ok()?;
    let mut socket = WebSocketStream::from_raw_socket(connection, Role::Server, None).await;
    let message = |channel: u8, bytes: &[u8]| Message::binary([&[channel], bytes].concat());
    for channel in 0..2 * count {
        let port = message(channel, &2181_u16.to_le_bytes());
        socket.send(port).await.ok()?;
    }
    if let Proxy::Teleport {
        complains: Some((stream, text)),
        ..
    } = proxy
        && 1 < count
    {
        let complaint = message(2 * stream + 1, text.as_bytes());
        socket.send(complaint).await.ok()?;
    }
    loop {
        let asked = socket.next().await?.ok()?.into_data();
        let (&channel, word) = asked.split_first()?;
        let arrives = match proxy {
            Proxy::Teleport { served, .. } => count == 1 || usize::from(channel / 2) == served,
            Proxy::FrozenServer => false,
            Proxy::Kubelet | Proxy::Rejects => true,
        };
        if arrives {
            socket.send(message(channel, answer(word))).await.ok()?;
        }
    }
}

fn answer(word: &[u8]) -> &'static [u8] {
    match word {
        b"srvr" => include_bytes!("../../../../tests/wire/3.9.5/srvr-leader.bin"),
        b"conf" => include_bytes!("../../../../tests/wire/3.9.5/conf-leader.bin"),
        b"mntr" => include_bytes!("../../../../tests/wire/3.9.5/mntr-leader.bin"),
        _ => b"imok",
    }
}

/// Probes the leader, whose answer must be complete. Returns the upgrades that it took.
async fn probed(forward: &PortForward, upgrades: &Upgrades, proxy: Proxy) -> Vec<String> {
    let server = Access::new(forward, Destination::PodPort("zk-0", 2181), DEADLINE);
    let said = probe_at(server, Depth::Brief).await;
    let is_complete =
        matches!(&said, Probe::Answered(it) if it.config.is_some() && it.monitor.is_some());
    assert!(is_complete, "{proxy:?}: {said:?}");
    std::mem::take(&mut upgrades.lock().unwrap())
}

#[tokio::test(start_paused = true)]
async fn a_kubelet_needs_one_upgrade_for_each_probe() {
    let (forward, upgrades) = through(Proxy::Kubelet);
    for _ in 0..2 {
        let needed = probed(&forward, &upgrades, Proxy::Kubelet).await;
        assert_eq!(needed, ["2181,2181,2181"]);
    }
}

/// This holds whichever stream wins the race and whichever receives the error.
#[tokio::test(start_paused = true)]
async fn a_proxy_that_opens_a_port_once_gets_one_upgrade_for_each_stream() {
    let assigned = "error processing stream for request 2181: error stream already assigned";
    let complaints = (0..3).flat_map(|stream| [(stream, assigned), (stream, "stream reset")]);
    let mut proxies = vec![Proxy::Rejects];
    for complains in complaints.map(Some).chain([None]) {
        proxies.extend((0..4).map(|served| Proxy::Teleport { served, complains }));
    }
    for proxy in proxies {
        let (forward, upgrades) = through(proxy);
        probed(&forward, &upgrades, proxy).await;
        let began = Instant::now();
        let needed = probed(&forward, &upgrades, proxy).await;
        assert_eq!(needed, ["2181"; 3], "{proxy:?}");
        assert!(began.elapsed() < 2 * LATENCY, "{proxy:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_runtimes_complaint_ends_the_waiting_at_once() {
    let proxy = Proxy::Teleport {
        served: 0,
        complains: Some((2, "data stream already assigned")),
    };
    let (forward, _) = through(proxy);
    let mut streams = forward.dial("zk-0", &[2181; 3], DEADLINE).await.unwrap();
    let read = tokio::time::timeout(LATENCY, streams[1].read_u8()).await;
    assert!(read.unwrap().is_err());
    assert!(!forward.multiplexing.is_on());
}

#[tokio::test(start_paused = true)]
async fn a_silent_server_costs_one_deadline_and_is_not_blamed_on_a_proxy() {
    let ((forward, upgrades), began) = (through(Proxy::FrozenServer), Instant::now());
    let server = Access::new(&forward, Destination::PodPort("zk-0", 2181), DEADLINE);
    let said = probe_at(server, Depth::Brief).await;
    assert_eq!(said.failure_reason(), Some("no answer within 3s"));
    assert_eq!(began.elapsed(), DEADLINE);
    assert_eq!(*upgrades.lock().unwrap(), ["2181,2181,2181", "2181"]);
    assert!(forward.multiplexing.is_on());
}

#[tokio::test(start_paused = true)]
async fn dialling_ends_at_its_deadline() {
    let hangs = tower::service_fn(|_: Request<Body>| {
        std::future::pending::<Result<http::Response<Body>, tower::BoxError>>()
    });
    let client = Client::new(hangs, "default");
    let forward = PortForward::new(client, "n", Multiplexing::default());
    let dialled = forward.dial("zk-0", &[2181], DEADLINE).await;
    assert_eq!(dialled.err(), Some(Unreachable::TimedOut));
}

/// A connection in memory, in the form that hyper's client takes.
struct Pipe(DuplexStream);

impl legacy::connect::Connection for Pipe {
    fn connected(&self) -> legacy::connect::Connected {
        legacy::connect::Connected::new()
    }
}

impl AsyncRead for Pipe {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_read(cx, buf)
    }
}

impl AsyncWrite for Pipe {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx)
    }
}
