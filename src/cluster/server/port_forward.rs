//! Implements [`Dial`] with port-forwards.

use std::time::Duration;

use futures::future::BoxFuture;
use futures::future::try_join_all;
use http::Request;
use k8s_openapi::api::core::v1::Pod;
use kube::Client;
use kube::Resource as _;

use crate::cluster::fault::Fault;
use crate::cluster::server::dial::Dial;
use crate::cluster::server::multiplexing_support::Multiplexing;
use crate::cluster::server::port_forward_channels;
use crate::cluster::server::stream::Stream;
use crate::cluster::server::stream::Unreachable;

/// Dials through the API server: `pods/portforward`.
#[derive(Clone)]
pub(crate) struct PortForward {
    client: Client,
    namespace: String,
    multiplexing: Multiplexing,
}

impl PortForward {
    pub(crate) fn new(client: Client, namespace: &str, multiplexing: Multiplexing) -> Self {
        Self {
            client,
            namespace: namespace.to_owned(),
            multiplexing,
        }
    }

    /// Uses one upgrade for all streams while that works, and otherwise one for each.
    async fn open(&self, pod: &str, ports: &[u16]) -> Result<Vec<Box<dyn Stream>>, Unreachable> {
        if self.multiplexing.is_on() {
            match self.upgrade(pod, ports).await {
                // A proxy may reject a request that names a port twice.
                Err(Unreachable::Closed(_)) if 1 < ports.len() => {}
                opened => return opened,
            }
        }
        let opened = try_join_all(ports.chunks(1).map(|port| self.upgrade(pod, port))).await?;
        self.multiplexing.turn_off();
        Ok(opened.into_iter().flatten().collect())
    }

    /// Opens all streams with one upgrade. The kubelet dials each immediately, so each counts as a
    /// connection at the server.
    async fn upgrade(&self, pod: &str, ports: &[u16]) -> Result<Vec<Box<dyn Stream>>, Unreachable> {
        let request = self.request(pod, ports);
        let request = request.map_err(|error| Unreachable::Closed(error.to_string()))?;
        let connection = self.client.connect(request).await;
        let connection = connection.map_err(|error| match Fault::from(error) {
            Fault::Forbidden(denied) => {
                Unreachable::Forbidden(denied.of_upgrade("pods/portforward", &self.namespace))
            }
            fault => fault.into(),
        })?;
        let streams =
            port_forward_channels::open(connection.into_stream(), ports, &self.multiplexing);
        let boxed = |stream| Box::new(stream) as Box<dyn Stream>;
        Ok(streams.into_iter().map(boxed).collect())
    }

    fn request(&self, pod: &str, ports: &[u16]) -> http::Result<Request<Vec<u8>>> {
        let pods = Pod::url_path(&(), Some(&self.namespace));
        let ports: Vec<_> = ports.iter().map(u16::to_string).collect();
        let ports = ports.join(",");
        Request::get(format!("{pods}/{pod}/portforward?ports={ports}")).body(Vec::new())
    }
}

impl Dial for PortForward {
    fn multiplexing(&self) -> Option<&Multiplexing> {
        Some(&self.multiplexing)
    }

    fn dial<'a>(
        &'a self,
        pod: &'a str,
        ports: &'a [u16],
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>> {
        Box::pin(async move {
            let opened = tokio::time::timeout(deadline, self.open(pod, ports)).await;
            opened.unwrap_or(Err(Unreachable::TimedOut))
        })
    }
}

#[cfg(test)]
mod tests;
