//! A link with latency between the plugin and the cluster. Concurrent and pipelined requests overlap.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use kubectl_zk::testing::Cluster;
use kubectl_zk::testing::Connected;
use kubectl_zk::testing::Dial;
use kubectl_zk::testing::Stream;
use kubectl_zk::testing::Unreachable;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::time::Instant;
use tokio::time::sleep;

use crate::fake::ensemble::FakeServers;

struct SlowLink {
    servers: FakeServers,
    round_trip: Duration,
}

pub(super) fn cluster(
    mut connected: Connected,
    servers: FakeServers,
    round_trip: Duration,
) -> Cluster {
    let near = connected.client;
    let service = tower::service_fn(move |request| {
        let near = near.clone();
        async move {
            sleep(round_trip).await;
            near.send(request).await
        }
    });
    connected.client = kube::Client::new(service, &connected.namespace);
    let link: Arc<dyn Dial> = Arc::new(SlowLink {
        servers,
        round_trip,
    });
    Cluster::with_dialer(connected, Arc::new(move |_| link.clone()))
}

impl Dial for SlowLink {
    fn dial<'a>(
        &'a self,
        pod: &'a str,
        ports: &'a [u16],
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>> {
        Box::pin(async move {
            sleep(self.round_trip).await;
            let streams = self.servers.dial(pod, ports, deadline).await?;
            Ok(streams
                .into_iter()
                .map(|it| delayed(it, self.round_trip))
                .collect())
        })
    }
}

/// Delays what is written to a stream.
fn delayed(stream: Box<dyn Stream>, delay: Duration) -> Box<dyn Stream> {
    let (responses, mut server) = tokio::io::split(stream);
    let (requests, mut written) = tokio::io::duplex(1 << 20);
    let (send, mut in_transit) = tokio::sync::mpsc::unbounded_channel();
    tokio::spawn(async move {
        let mut bytes = vec![0; 1 << 16];
        while let Ok(length @ 1..) = written.read(&mut bytes).await {
            drop(send.send((Instant::now() + delay, bytes[..length].to_vec())));
        }
    });
    tokio::spawn(async move {
        while let Some((due, bytes)) = in_transit.recv().await {
            tokio::time::sleep_until(due).await;
            drop(server.write_all(&bytes).await);
        }
    });
    Box::new(tokio::io::join(responses, requests))
}
