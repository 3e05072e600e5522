//! Carries each local connection to a server that serves, taking the servers in turn.
//! It holds how long a connection waits for an election.

use std::convert::Infallible;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;
use tokio::time::sleep;

use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::server::access::Access;
use crate::cluster::server::local_port::LocalClient;
use crate::cluster::server::local_port::LocalPort;
use crate::cluster::server::stream::Stream;
use crate::cluster::server::stream::Unreachable;
use crate::engine::Context;
use crate::engine::ensemble_lookup::deleted_error;
use crate::engine::stale_servers;
use crate::ensemble::EnsembleName;
use crate::ensemble::Mode;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::observed::Pod;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;

/// How long a connection waits for a server, as during an election, before it is closed.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(10);

const RETRY_INTERVAL: Duration = Duration::from_millis(250);

pub(super) struct Relay<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) name: &'a EnsembleName,
    /// Whether the clients reach the TLS port. Their TLS ends at the server.
    pub(super) uses_tls: bool,
}

impl Relay<'_> {
    pub(super) async fn serve(&self, listener: LocalPort) -> Infallible {
        let (mut connections, mut turn) = (FuturesUnordered::new(), 0_usize);
        loop {
            let accept = async {
                loop {
                    match listener.accept().await {
                        Ok(client) => return client,
                        Err(why) => self.warn(&Error::new(Kind::Internal, why.to_string())),
                    }
                    // The process may have run out of file descriptors.
                    sleep(RETRY_INTERVAL).await;
                }
            };
            tokio::select! {
                client = accept => {
                    turn = turn.wrapping_add(1);
                    connections.push(self.forward(client, turn));
                }
                Some(()) = connections.next() => {}
            }
        }
    }

    async fn forward(&self, client: LocalClient, turn: usize) {
        let deadline = Instant::now() + ELECTION_TIMEOUT;
        loop {
            let connect = async {
                let seen = observe_pods(self.context.cluster, self.name).await?;
                let seen = seen.ok_or_else(|| deleted_error(self.name))?;
                self.connect(&seen, turn).await
            };
            match Box::pin(connect).await {
                Ok(server) => return client.join(server).await,
                Err(error) if deadline < Instant::now() => return self.warn(&error),
                Err(_) => sleep(RETRY_INTERVAL).await,
            }
        }
    }

    /// Opens a stream to the serving server whose turn it is. All connections arrive from its loopback
    /// address, so they share its `maxClientCnxns`.
    pub(super) async fn connect(
        &self,
        seen: &Observed,
        turn: usize,
    ) -> Result<Box<dyn Stream>, Error> {
        let (context, name) = (self.context, self.name);
        let dial = context.cluster.dial(&seen.namespace);
        let access = |pod| {
            let plain = Access::new(&*dial, pod, context.cluster.deadline());
            let server = if self.uses_tls {
                plain.at_tls_port()?
            } else {
                plain
            };
            Some(server.with_tls(None))
        };
        let members = seen.members.values();
        let pods: Vec<(ServerId, &Pod)> = members
            .filter_map(|it| Some((it.id, it.pod.as_ref()?)))
            .collect();
        let mut serving = stale_servers::modes(context, &pods).await;
        serving.retain(|_, mode| *mode != Mode::ReadOnly);
        if 1 < serving.values().filter(|it| **it == Mode::Leader).count() {
            let stale = stale_servers::observe(context, seen).await?;
            serving.retain(|id, _| !stale.contains(id));
        }
        let mut choices: Vec<&Pod> = pods
            .iter()
            .filter(|it| serving.contains_key(&it.0))
            .map(|it| it.1)
            .collect();
        let first = turn.checked_rem(choices.len()).unwrap_or_default();
        choices.rotate_left(first);
        // A server that is stopping would cost the client another connection.
        choices.sort_by_key(|it| it.deleting);
        for server in choices.into_iter().filter_map(access) {
            if let Ok(stream) = server.client().await {
                return Ok(stream);
            }
        }
        // The probes do not tell a missing permission from a server that is down.
        if let Some(server) = pods.iter().find_map(|it| access(it.1))
            && let Err(ref why @ Unreachable::Forbidden(ref denied)) = server.client().await
        {
            let text = format!("cannot reach the servers: {why}");
            return Err(Error::new(Kind::Cluster, text).lacking(denied));
        }
        let text = format!("no server of ensemble {name} serves clients");
        Err(Error::new(Kind::Cluster, text).hint(command!("kubectl zk status {}", name)))
    }

    fn warn(&self, error: &Error) {
        let text = text!("a connection is not forwarded: {}", error);
        self.context.ui.warning(&text);
    }
}
