//! Fake ZooKeeper servers that share one state and serve their ports over in-memory streams.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::future::Ready;
use std::future::ready;
use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::future::try_join_all;
use kubectl_zk::testing::Denied;
use kubectl_zk::testing::Dial;
use kubectl_zk::testing::Stream;
use kubectl_zk::testing::Unreachable;
use serde_json::Value;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;
use tokio_rustls::TlsAcceptor;

use crate::fake::closed_port::ClosedPort;
use crate::fake::helper_pod;
use crate::fake::helper_pod::FakeHelperPod;
use crate::fake::leader_sync;
use crate::fake::members::Members;
use crate::fake::notifier::Notifier;
use crate::fake::objects::Key;
use crate::fake::operations;
use crate::fake::operations::Client;
use crate::fake::request::Request;
use crate::fake::sasl::SaslState;
use crate::fake::server::Server;
use crate::fake::server::Writes;
use crate::fake::server::id;
use crate::fake::server_responses;
use crate::fake::session;
use crate::fake::tls::TlsState;
use crate::fake::traffic::Outbox;
use crate::fake::traffic::Traffic;
use crate::fake::tree::Tree;

/// How a server reacts to connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Behaviour {
    /// It responds normally.
    Serves,
    /// It is in leader election for this many probes, then serves.
    Electing(usize),
    /// It is in leader election until enough voters are up.
    LacksQuorum,
    /// Nothing listens.
    Refuses,
    /// It accepts and never responds.
    Hangs,
    /// It closes the connection without a response.
    Closes,
    /// The caller lacks permission to reach it.
    Forbidden,
    /// It follows the leader, but cannot be probed because its kubelet is down.
    KubeletDown,
}

/// The fake servers, by pod. Clones share their state. By default a pod belongs to a healthy
/// ensemble of three led by server 2.
#[derive(Clone, Default)]
pub(crate) struct FakeServers(Arc<Mutex<Inner>>);

#[derive(Default)]
struct Inner {
    servers: BTreeMap<String, Server>,
    /// Addresses outside the cluster at which a server answers.
    outside: BTreeSet<String>,
    tree: Tree,
    traffic: Traffic,
    tls: TlsState,
    sasl: SaslState,
    /// The member list, if reconfiguration is simulated.
    members: Option<Members>,
    has_static_port: BTreeMap<u8, bool>,
    /// The running servers, if `members` is set.
    running: BTreeSet<u8>,
    filler: FakeHelperPod,
    /// The latency of every response.
    delay: Option<Duration>,
    /// The replacements in the responses to four-letter words.
    replacements: BTreeMap<&'static str, String>,
    asked: Vec<String>,
    bell: Notifier,
}

impl Inner {
    fn note(&mut self, asked: String) {
        self.asked.push(asked);
        self.bell.notify();
    }

    /// How many voters do not follow.
    fn late(&self, members: &Members) -> usize {
        let follows = |mood| {
            matches!(
                mood,
                Behaviour::Serves | Behaviour::Forbidden | Behaviour::KubeletDown
            )
        };
        let voters = members.votes.iter().filter(|(_, votes)| **votes);
        let others = voters.filter(|(id, _)| **id != members.leader);
        let servers = others.map(|(id, _)| self.servers.get(&format!("zk-server-{id}-0")));
        let late = servers.filter(|server| server.is_some_and(|it| !follows(it.behaviour)));
        late.count()
    }
}

impl FakeServers {
    /// Gives access to the helper pod's state.
    pub(crate) fn helper_pod<T>(&self, change: impl FnOnce(&mut FakeHelperPod) -> T) -> T {
        change(&mut self.0.lock().unwrap().filler)
    }

    /// Gives access to the TLS state.
    pub(crate) fn tls(&self, change: impl FnOnce(&mut TlsState)) {
        change(&mut self.0.lock().unwrap().tls);
    }

    /// Passes a new or changed Secret or pod on to the servers.
    pub(crate) fn notice(&self, (resource, _, name): &Key, object: &Value) {
        let inner = &mut *self.0.lock().unwrap();
        if resource == "pods" {
            inner.sasl.start(name, object, &inner.tls.secrets);
        }
        match (resource.as_str(), id(name).parse()) {
            ("secrets", _) => drop(inner.tls.secrets.insert(name.clone(), object.clone())),
            ("pods", Ok(id)) if name.starts_with("zk-server-") => {
                let stage = inner.tls.start(id, object);
                let has_static_port = object["spec"].to_string().contains("ZK_STATIC_CLIENT_PORT");
                let is_first = inner.has_static_port.insert(id, has_static_port).is_none();
                // A server that a test has changed has a copy of the list.
                let copies = inner
                    .servers
                    .values_mut()
                    .filter_map(|it| it.lines.as_mut());
                for lines in copies.filter(|_| is_first && has_static_port) {
                    *lines = lines.replace(";2181", "");
                }
                if let Some(members) = &mut inner.members {
                    members.start(id, has_static_port);
                    members.listens_on_loopback.insert(id, stage == "only");
                }
            }
            _ => {}
        }
    }

    /// Replaces a text of the recorded responses, on all servers.
    pub(crate) fn respond_with(&self, recorded: &'static str, text: String) {
        self.0.lock().unwrap().replacements.insert(recorded, text);
    }

    /// Delays every response.
    pub(crate) fn delay(&self, time: Duration) {
        self.0.lock().unwrap().delay = Some(time);
    }

    /// Changes the server in a pod.
    pub(crate) fn change(&self, pod: &str, change: impl FnOnce(&mut Server)) {
        let mut server = self.server(pod);
        change(&mut server);
        let mut inner = self.0.lock().unwrap();
        inner.servers.insert(pod.to_owned(), server);
    }

    /// Resets the server of a recreated pod.
    pub(crate) fn reset_server(&self, pod: &str, runs: bool) {
        let mut inner = self.0.lock().unwrap();
        let listed = inner.members.is_some();
        match inner.servers.get_mut(pod) {
            _ if runs && listed => drop(inner.servers.remove(pod)),
            Some(server) if runs => server.behaviour = Behaviour::Serves,
            None if runs => {}
            _ => {
                drop(inner);
                self.change(pod, |server| server.behaviour = Behaviour::Refuses);
            }
        }
    }

    /// Sets the behaviour of server `id` of `zk`.
    pub(crate) fn set_behaviour(&self, id: u8, mood: Behaviour) {
        self.change(&format!("zk-server-{id}-0"), |server| {
            server.behaviour = mood;
        });
    }

    /// Gives `zk` this many voters, all serving, led by server 1.
    pub(crate) fn size(&self, voters: u8) {
        for id in 1..=voters {
            self.change(&format!("zk-server-{id}-0"), |server| {
                *server = Server::new(id == 1, voters);
            });
        }
    }

    /// Returns the member list of server 1.
    pub(crate) fn member_list(&self) -> String {
        self.server("zk-server-1-0").lines.unwrap()
    }

    /// Sets the member list and enables reconfiguration.
    pub(crate) fn set_members(&self, mut members: Members) {
        let inner = &mut *self.0.lock().unwrap();
        for (id, has_static_port) in &inner.has_static_port {
            members.start(*id, *has_static_port);
        }
        inner.members = Some(members);
    }

    /// Gives access to the member list.
    pub(crate) fn members<T>(&self, change: impl FnOnce(&mut Members) -> T) -> T {
        change(self.0.lock().unwrap().members.as_mut().unwrap())
    }

    /// Makes a server reachable at this external address.
    pub(crate) fn answers_at(&self, address: &str) {
        self.0.lock().unwrap().outside.insert(address.to_owned());
    }

    /// Gives access to the shared znode tree.
    pub(crate) fn tree<T>(&self, change: impl FnOnce(&mut Tree) -> T) -> T {
        let inner = &mut *self.0.lock().unwrap();
        let result = change(&mut inner.tree);
        inner.traffic.deliver(&mut inner.tree);
        result
    }

    /// Gives access to the sessions' requests and faults.
    pub(crate) fn traffic<T>(&self, change: impl FnOnce(&mut Traffic) -> T) -> T {
        change(&mut self.0.lock().unwrap().traffic)
    }

    /// The queries so far, each as `POD WORD`.
    pub(crate) fn queries(&self) -> Vec<String> {
        self.0.lock().unwrap().asked.clone()
    }

    /// Waits until the query `POD WORD` has arrived this many times in total.
    pub(crate) async fn await_queries(&self, question: &str, times: usize) {
        let bell = self.0.lock().unwrap().bell.clone();
        bell.until(|| times <= self.query_count(question)).await;
    }

    /// Counts the queries `POD WORD`.
    pub(crate) fn query_count(&self, question: &str) -> usize {
        let asked = self.queries();
        asked.iter().filter(|asked| *asked == question).count()
    }

    fn server(&self, pod: &str) -> Server {
        let mut inner = self.0.lock().unwrap();
        if let Some(server) = inner.servers.get(pod) {
            return server.clone();
        }
        match (inner.members.clone(), id(pod).parse()) {
            (Some(members), Ok(id)) => {
                inner.running.insert(id);
                let mut server = members.server(id, inner.running.len());
                server.late = inner.late(&members);
                if members.needs_quorum && usize::from(server.voters) <= 2 * server.late {
                    server.behaviour = Behaviour::LacksQuorum;
                }
                server
            }
            _ => Server::of(pod),
        }
    }

    /// Records a query and returns the server's state for it. Advances a server that is in
    /// election.
    fn question(&self, pod: &str, word: &str) -> Server {
        self.0.lock().unwrap().note(format!("{pod} {word}"));
        let mut server = self.server(pod);
        server.has_static_port = self.0.lock().unwrap().has_static_port.clone();
        if let (Behaviour::Electing(left), "srvr") = (server.behaviour, word) {
            let next = match left {
                0 | 1 => Behaviour::Serves,
                left => Behaviour::Electing(left - 1),
            };
            self.change(pod, |server| server.behaviour = next);
        }
        server
    }

    async fn talk_tls(self, pod: String, port: u16, acceptor: TlsAcceptor, stream: DuplexStream) {
        let delay = self.0.lock().unwrap().tls.begin_handshake(&pod);
        if let Some(delay) = delay {
            tokio::time::sleep(delay).await;
        }
        if let Ok(mut secured) = acceptor.accept(stream).await {
            let (mut near, far) = tokio::io::duplex(1 << 20);
            tokio::spawn(self.talk(pod, if port == 2888 { port } else { 2181 }, far));
            let _ = tokio::io::copy_bidirectional(&mut secured, &mut near).await;
        }
    }

    async fn talk(self, pod: String, port: u16, mut stream: DuplexStream) {
        if self.server(&pod).behaviour == Behaviour::Hangs {
            return std::future::pending().await;
        }
        let delay = self.0.lock().unwrap().delay;
        if let Some(delay) = delay {
            tokio::time::sleep(delay).await;
        }
        if port == 2888 {
            let copied = self.tree(|it| it.clone());
            return leader_sync::serve(&mut stream, &self.question(&pod, "copy"), &copied).await;
        }
        if port == 9000 {
            helper_pod::serve(&mut stream, &self).await;
            return self.0.lock().unwrap().note(format!("{pod} filled"));
        }
        if let Some(load) = self.server(&pod).load {
            self.question(&pod, "connect");
            return load.serve(&mut stream, |it| self.question(&pod, it)).await;
        }
        let mut question = vec![0; if port == 8080 { 512 } else { 4 }];
        let length = stream.read(&mut question).await.unwrap();
        if length == 0 {
            return;
        }
        // A session starts with a length prefix, whose first byte is 0.
        if let Ok(first) = <[u8; 4]>::try_from(&question[..length])
            && first[0] == 0
        {
            return self.session(&pod, first, &mut stream).await;
        }
        let question = String::from_utf8_lossy(&question[..length]).into_owned();
        let drips = self.server(&pod).byte_delay;
        let mut answer = match port {
            8080 => server_responses::admin(&self.question(&pod, "admin"), &question),
            _ => server_responses::answer(&self.question(&pod, &question), &question),
        };
        for (recorded, text) in &self.0.lock().unwrap().replacements {
            answer = String::from_utf8_lossy(&answer)
                .replace(recorded, text)
                .into();
        }
        for part in answer.chunks(drips.map_or(usize::MAX, |_| 1)) {
            // The client may have closed the connection already.
            if let (Ok(()), Some(pause)) = (stream.write_all(part).await, drips) {
                tokio::time::sleep(pause).await;
            }
        }
    }
}

impl FakeServers {
    async fn session(self, pod: &str, first: [u8; 4], stream: &mut DuplexStream) {
        let server = self.question(pod, "session");
        if let (count, more @ 1..) = server.mismatches {
            self.change(pod, |it| it.mismatches.0 = count + more);
        }
        if let Writes::Stuck(waiting) = server.writes {
            self.change(pod, |it| it.writes = Writes::Stuck(waiting + 1));
        }
        if matches!(server.writes, Writes::Stuck(_) | Writes::Unheard) {
            return std::future::pending().await;
        }
        if server.behaviour != Behaviour::Serves {
            return;
        }
        let mut client = Client::default();
        let heard = |request: &Request, outbox: &Outbox| {
            let inner = &mut *self.0.lock().unwrap();
            inner.note(format!("{pod} {request}"));
            match (request.kind, &mut inner.members) {
                ("reconfig", Some(members)) => operations::reconfigured(members, &request.path),
                ("sasl", _) => {
                    let (answer, user) = inner.sasl.answer(pod, &request.text());
                    client.sasl = user;
                    Some(answer)
                }
                _ => inner
                    .traffic
                    .answer(&mut inner.tree, &mut client, request, outbox),
            }
        };
        session::serve(first, stream, &self, heard).await;
    }
}

impl Dial for FakeServers {
    fn dial_address<'a>(
        &'a self,
        host: &'a str,
        port: u16,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn Stream>, Unreachable>> {
        let address = format!("{host}:{port}");
        let answers = self.0.lock().unwrap().outside.contains(&address);
        Box::pin(async move {
            if answers {
                let mut opened = self.dial(&address, &[port], deadline).await?;
                Ok(opened.remove(0))
            } else {
                Err(Unreachable::TimedOut)
            }
        })
    }

    fn dial<'a>(
        &'a self,
        pod: &'a str,
        ports: &'a [u16],
        _: Duration,
    ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>> {
        Box::pin(try_join_all(
            ports.iter().map(move |&port| self.stream(pod, port)),
        ))
    }
}

impl FakeServers {
    fn stream(&self, pod: &str, port: u16) -> Ready<Result<Box<dyn Stream>, Unreachable>> {
        let server = self.server(pod);
        let port = match server.ports {
            Some([clients, _]) if port == clients => 2181,
            Some([_, admin]) if port == admin => 8080,
            Some(_) if port != 2888 => return ready(Ok(Box::new(ClosedPort))),
            _ => port,
        };
        ready(match server.behaviour {
            Behaviour::Forbidden => Err(Unreachable::Forbidden(Denied::parse(&format!(
                "pods \"{pod}\" is forbidden: User \"dev\" cannot create resource \"pods/portforward\" in API group \"\" in the namespace \"default\""
            )))),
            Behaviour::Refuses => Ok(Box::new(ClosedPort)),
            Behaviour::KubeletDown => Err(Unreachable::TimedOut),
            _ if port == 8080 && !server.admin => Ok(Box::new(ClosedPort)),
            _ if port == 2888
                && (!server.leads || server.sends != leader_sync::SnapshotSupport::Stream) =>
            {
                Ok(Box::new(ClosedPort))
            }
            _ => {
                let (near, far) = tokio::io::duplex(1 << 20);
                let acceptor = self.0.lock().unwrap().tls.acceptor(pod, port);
                let resets = |id| self.0.lock().unwrap().tls.resetting.contains(&id);
                if port == 2182 && id(pod).parse().is_ok_and(resets) {
                    return ready(Ok(Box::new(near)));
                }
                match acceptor {
                    Some(tls) => {
                        tokio::spawn(self.clone().talk_tls(pod.to_owned(), port, tls, far))
                    }
                    None => tokio::spawn(self.clone().talk(pod.to_owned(), port, far)),
                };
                Ok(Box::new(near))
            }
        })
    }
}
