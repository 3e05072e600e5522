//! Tests of probing a server that counts, limits or ignores connections.

use super::*;

use std::sync::Arc;
use std::sync::Mutex;

use futures::future::BoxFuture;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;

use crate::cluster::Dial;
use crate::cluster::server::access::Destination;

const DEADLINE: Duration = Duration::from_secs(3);

/// A fake server with a connection limit. It is the leader by default.
#[derive(Clone)]
struct Server(Arc<Mutex<State>>);

struct State {
    free: usize,
    open: usize,
    /// The peak number of open connections.
    most: usize,
    /// A word that gets no response once: `conf` hangs, and any other closes the connection.
    mute: &'static [u8],
    follows: bool,
    /// Whether `mntr` and `dirs` always hang.
    has_slow_metrics: bool,
    /// The log size that the AdminServer reports, if enabled. The data size is 5 bytes.
    admin: Option<u8>,
    /// Each word received, with the number of connections open at the time.
    asked: Vec<String>,
}

impl Server {
    fn new(free: usize, mute: &'static [u8]) -> Self {
        Self(Arc::new(Mutex::new(State {
            free,
            open: 0,
            most: 0,
            mute,
            follows: false,
            has_slow_metrics: false,
            admin: None,
            asked: Vec::new(),
        })))
    }

    fn following(self) -> Self {
        self.0.lock().unwrap().follows = true;
        self
    }

    fn with_admin(self, logs: u8) -> Self {
        self.0.lock().unwrap().admin = Some(logs);
        self
    }

    /// Accepts a connection if the limit allows it.
    fn takes(&self) -> bool {
        let mut state = self.0.lock().unwrap();
        let takes = state.open < state.free;
        state.open += usize::from(takes);
        state.most = state.most.max(state.open);
        takes
    }

    async fn serve(self, mut stream: DuplexStream) {
        let mut word = [0; 4];
        let asked = stream.read_exact(&mut word).await.is_ok();
        let silent = asked && self.note(word);
        let is_slow = self.0.lock().unwrap().has_slow_metrics && matches!(&word, b"mntr" | b"dirs");
        if is_slow || silent && &word == b"conf" {
            // Wait until the client gives up.
            let _ = stream.read(&mut word).await;
        }
        self.0.lock().unwrap().open -= 1;
        if asked && !silent {
            let follows = self.0.lock().unwrap().follows;
            let _ = stream.write_all(answer(word, follows)).await;
        }
    }

    /// Serves `dirs`, the only command of the fake AdminServer.
    async fn administer(self, logs: u8, mut stream: DuplexStream) {
        let mut request = [0; 17];
        stream.read_exact(&mut request).await.unwrap();
        assert_eq!(&request, b"GET /commands/dir");
        self.0
            .lock()
            .unwrap()
            .asked
            .push("dirs of the AdminServer".to_owned());
        let body = format!(r#"{{"datadir_size":5,"logdir_size":{logs},"command":"dirs"}}"#);
        let answer = format!(
            "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        );
        stream.write_all(answer.as_bytes()).await.unwrap();
    }

    /// Records a word and returns whether to ignore it.
    fn note(&self, word: [u8; 4]) -> bool {
        let mut state = self.0.lock().unwrap();
        let line = format!("{} of {}", String::from_utf8_lossy(&word), state.open);
        state.asked.push(line);
        let silent = word == state.mute;
        if silent {
            state.mute = b"";
        }
        silent
    }

    async fn probed(&self, depth: Depth) -> Box<ProbeResponse> {
        let pod = Destination::PodPort("zk-server-1-0", 2181);
        match probe_at(Access::new(self, pod, DEADLINE), depth).await {
            Probe::Answered(answer) => answer,
            other => panic!("{other:?}"),
        }
    }

    fn asked(&self) -> String {
        self.0.lock().unwrap().asked.join(", ")
    }
}

fn answer(word: [u8; 4], follows: bool) -> &'static [u8] {
    match &word {
        b"srvr" if follows => include_bytes!("../../../../tests/wire/3.9.5/srvr-follower.bin"),
        b"ruok" => b"imok",
        b"srvr" => include_bytes!("../../../../tests/wire/3.9.5/srvr-leader.bin"),
        b"conf" => include_bytes!("../../../../tests/wire/3.9.5/conf-leader.bin"),
        b"mntr" => include_bytes!("../../../../tests/wire/3.9.5/mntr-leader.bin"),
        b"dirs" => include_bytes!("../../../../tests/wire/3.9.5/dirs-leader.bin"),
        _ => b"",
    }
}

impl Dial for Server {
    fn dial<'a>(
        &'a self,
        _: &'a str,
        ports: &'a [u16],
        _: Duration,
    ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>> {
        let opened = ports.iter().map(|&port| {
            let (near, far) = tokio::io::duplex(1 << 16);
            let admin = self.0.lock().unwrap().admin;
            if let (8080, Some(logs)) = (port, admin) {
                tokio::spawn(self.clone().administer(logs, far));
            } else if port == 2181 && self.takes() {
                tokio::spawn(self.clone().serve(far));
            }
            Box::new(near) as Box<dyn Stream>
        });
        let opened = opened.collect();
        Box::pin(async move { Ok(opened) })
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_is_asked_all_over_one_upgrade() {
    let server = Server::new(9, b"");
    let answer = server.probed(Depth::Brief).await;
    assert_eq!(server.asked(), "conf of 3, srvr of 2, mntr of 1");
    assert!(answer.config.is_some() && answer.monitor.is_some());
}

/// Two of the counted connections are ours: the one for `srvr` and the spare.
#[tokio::test(start_paused = true)]
async fn a_follower_closes_no_connection_unasked() {
    let server = Server::new(9, b"").following();
    let answer = server.probed(Depth::Brief).await;
    assert_eq!(server.asked(), "conf of 3, srvr of 2, ruok of 1");
    assert!(answer.config.is_some() && answer.monitor.is_none());
    let told = Srvr::parse(&String::from_utf8_lossy(answer_of_follower())).connections;
    assert_eq!(
        answer.connections,
        u64::try_from(told.unwrap()).unwrap().saturating_sub(2)
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_with_slow_metrics_still_serves() {
    let server = Server::new(9, b"").following();
    server.0.lock().unwrap().has_slow_metrics = true;
    let answer = server.probed(Depth::Full).await;
    assert!(answer.config.is_some() && answer.monitor.is_none());
}

fn answer_of_follower() -> &'static [u8] {
    answer(*b"srvr", true)
}

#[tokio::test(start_paused = true)]
async fn the_whole_takes_no_fourth_connection() {
    let server = Server::new(9, b"").with_admin(2);
    let answer = server.probed(Depth::Full).await;
    assert!(!server.asked().contains("dirs of 1"), "{}", server.asked());
    assert_eq!(server.0.lock().unwrap().most, 3);
    assert_eq!(answer.monitor.unwrap().disk, Some(7));
}

/// `dataLogDir` defaults to `dataDir`.
#[tokio::test(start_paused = true)]
async fn one_directory_is_counted_once() {
    let server = Server::new(9, b"").with_admin(5);
    let answer = server.probed(Depth::Full).await;
    assert_eq!(answer.monitor.unwrap().disk, Some(5));
}

#[tokio::test(start_paused = true)]
async fn without_an_admin_server_dirs_is_asked_alone() {
    let server = Server::new(9, b"");
    let answer = server.probed(Depth::Full).await;
    assert!(server.asked().starts_with("conf of 3, srvr of 2, "));
    assert!(server.asked().contains("dirs of "), "{}", server.asked());
    assert_eq!(server.0.lock().unwrap().most, 3);
    assert!(answer.monitor.unwrap().disk.is_some());
}

#[tokio::test(start_paused = true)]
async fn one_connection_is_enough() {
    for depth in [Depth::Brief, Depth::Full] {
        let server = Server::new(1, b"");
        let answer = server.probed(depth).await;
        assert!(
            server.asked().starts_with("srvr of 1, "),
            "{}",
            server.asked()
        );
        assert!(answer.config.is_some() && answer.monitor.is_some());
    }
}

#[tokio::test(start_paused = true)]
async fn two_connections_are_enough() {
    let server = Server::new(2, b"");
    let answer = server.probed(Depth::Brief).await;
    assert_eq!(server.asked(), "conf of 2, srvr of 1, mntr of 1");
    assert!(answer.config.is_some() && answer.monitor.is_some());
}

#[tokio::test(start_paused = true)]
async fn an_unanswered_parallel_query_is_retried_alone() {
    let server = Server::new(9, b"conf");
    let answer = server.probed(Depth::Brief).await;
    assert!(server.asked().starts_with("conf of 3, srvr of 3, "));
    assert!(answer.config.is_some() && answer.monitor.is_some());
}

/// The server rejects the connection meant for `srvr`.
#[tokio::test(start_paused = true)]
async fn a_lost_srvr_is_asked_over_the_spare_one() {
    let server = Server::new(9, b"srvr");
    let answer = server.probed(Depth::Brief).await;
    assert_eq!(server.asked(), "conf of 3, srvr of 2, srvr of 1, mntr of 1");
    assert!(answer.monitor.is_some());
}

#[tokio::test(start_paused = true)]
async fn a_lost_mntr_is_asked_alone() {
    let server = Server::new(9, b"mntr");
    let answer = server.probed(Depth::Brief).await;
    assert_eq!(server.asked(), "conf of 3, srvr of 2, mntr of 1, mntr of 1");
    assert!(answer.monitor.is_some());
}
