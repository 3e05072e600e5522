//! A TCP proxy to the API server with an interceptor that can hold requests, as a slow network
//! might.

use std::io;
use std::io::BufRead as _;
use std::io::BufReader;
use std::io::Read as _;
use std::io::Write as _;
use std::net::Shutdown;
use std::net::TcpListener;
use std::net::TcpStream;
use std::process::Child;
use std::process::ChildStdout;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering;
use std::thread;

use tempfile::NamedTempFile;

use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::terminate;
use crate::harness::testbed;

/// The proxy's maximum lifetime in seconds: a day.
const LIFETIME: &str = "86400";

/// Inspects the proxied traffic.
pub(crate) trait Interceptor: Send + Sync + 'static {
    /// Inspects request bytes, and may block. Returns whether it held them.
    fn asked(&self, bytes: &[u8]) -> bool;

    /// Receives the start of the response to a held request.
    fn answered(&self, _bytes: &[u8]) {}
}

/// The proxy, which stops on drop. It forwards to a `kubectl proxy` that runs as the administrator.
pub(crate) struct ApiProxy {
    proxy: Child,
    kubeconfig: NamedTempFile,
}

impl ApiProxy {
    pub(crate) fn open(keeper: Arc<impl Interceptor>) -> Self {
        let mut proxy = testbed::admin("kubectl");
        proxy.args(["proxy", "--port=0"]);
        let mut proxy = killed_after(LIFETIME, &proxy);
        let mut proxy = proxy.stderr(Stdio::null()).spawn().unwrap();
        let behind = address(proxy.stdout.take().unwrap());
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let kubeconfig = kubeconfig(listener.local_addr().unwrap().port());
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let (behind, keeper) = (behind.clone(), keeper.clone());
                thread::spawn(move || through(&client, &behind, &*keeper));
            }
        });
        Self { proxy, kubeconfig }
    }

    /// A kubeconfig that points at the proxy.
    pub(crate) fn kubeconfig(&self) -> &str {
        self.kubeconfig.path().to_str().unwrap()
    }
}

impl Drop for ApiProxy {
    fn drop(&mut self) {
        terminate(&self.proxy);
        let _ = self.proxy.wait();
    }
}

/// The last word of `Starting to serve on 127.0.0.1:40123`.
fn address(said: ChildStdout) -> String {
    let mut line = String::new();
    let read = BufReader::new(said).read_line(&mut line);
    assert!(0 < read.unwrap(), "kubectl proxy said nothing");
    let (_, address) = line.trim().rsplit_once(' ').unwrap();
    address.to_owned()
}

fn kubeconfig(port: u16) -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    let text = serde_json::json!({
        "apiVersion": "v1", "kind": "Config", "current-context": "door",
        "clusters": [{"name": "door", "cluster": {"server": format!("http://127.0.0.1:{port}")}}],
        "contexts": [{"name": "door", "context": {"cluster": "door", "user": "nobody"}}],
        "users": [{"name": "nobody", "user": {}}],
    });
    std::fs::write(file.path(), text.to_string()).unwrap();
    file
}

/// Copies bytes in both directions. A held request is delivered even if the client has
/// disconnected.
fn through(client: &TcpStream, behind: &str, keeper: &impl Interceptor) -> io::Result<()> {
    let server = TcpStream::connect(behind)?;
    let ways = Relay::default();
    thread::scope(|scope| {
        scope.spawn(|| ways.back(&server, client, keeper));
        ways.forth(client, &server, keeper)
    })
}

/// The state that both directions of a connection share.
#[derive(Default)]
struct Relay {
    /// The response to a held request is pending.
    awaited: AtomicBool,
    /// The client has stopped sending.
    gone: AtomicBool,
}

impl Relay {
    fn forth(
        &self,
        mut client: &TcpStream,
        mut server: &TcpStream,
        keeper: &impl Interceptor,
    ) -> io::Result<()> {
        let mut bytes = [0; 1 << 14];
        while let Ok(length @ 1..) = client.read(&mut bytes) {
            if keeper.asked(&bytes[..length]) {
                self.awaited.store(true, Ordering::SeqCst);
            }
            server.write_all(&bytes[..length])?;
        }
        self.gone.store(true, Ordering::SeqCst);
        if self.awaited.load(Ordering::SeqCst) {
            Ok(())
        } else {
            server.shutdown(Shutdown::Both)
        }
    }

    fn back(&self, mut server: &TcpStream, mut client: &TcpStream, keeper: &impl Interceptor) {
        let mut bytes = [0; 1 << 14];
        while let Ok(length @ 1..) = server.read(&mut bytes) {
            if self.awaited.swap(false, Ordering::SeqCst) {
                keeper.answered(&bytes[..length]);
            }
            let _ = client.write_all(&bytes[..length]);
            if self.gone.load(Ordering::SeqCst) {
                break;
            }
        }
        let _ = server.shutdown(Shutdown::Both);
        let _ = client.shutdown(Shutdown::Both);
    }
}
