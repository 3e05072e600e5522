//! The abstraction for opening byte streams to a pod's ports.
//!
//! Production uses port-forwards; tests use in-memory streams. Callers must detect the end of a
//! response from its content, because EOF arrives a second late (containerd).

use std::time::Duration;

use futures::future::BoxFuture;

use crate::cluster::server::multiplexing_support::Multiplexing;
use crate::cluster::server::stream::Stream;
use crate::cluster::server::stream::Unreachable;
use crate::cluster::server::tcp;

/// Opens streams to the pods of one namespace.
pub trait Dial: Send + Sync {
    /// Opens one stream per port, in the order given, within `deadline`. A port may be repeated.
    /// Over a port-forward, several streams cost little more than one.
    ///
    /// A closed port is detected only at the first read, as an `io::Error` that
    /// [`Unreachable::from`] turns into [`Unreachable::Refused`].
    fn dial<'a>(
        &'a self,
        pod: &'a str,
        ports: &'a [u16],
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>>;

    /// Returns the multiplexing state, if the streams of one call can share a connection.
    fn multiplexing(&self) -> Option<&Multiplexing> {
        None
    }

    /// Opens a stream from this machine to an address outside the cluster, within `deadline`.
    fn dial_address<'a>(
        &'a self,
        host: &'a str,
        port: u16,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn Stream>, Unreachable>> {
        Box::pin(tcp::connect(host, port, deadline))
    }
}
