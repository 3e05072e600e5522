//! Performs the first handshake at the TLS client port of each server that restarts during a wait.
//!
//! A JVM's first handshake takes about ten times the CPU time of a later one. In a rolling restart,
//! the clients of the next server to stop would otherwise wait for it, possibly during an election.

use std::cell::RefCell;
use std::collections::BTreeMap;

use futures::future::join_all;

use crate::cluster::Cluster;
use crate::cluster::server::access::Access;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::Probe;

/// For each server, the UID of the pod that needs no handshake: the first that was observed, or the
/// last that had one.
#[derive(Default)]
pub(super) struct TlsWarmUp(RefCell<BTreeMap<ServerId, String>>);

impl TlsWarmUp {
    /// Returns whether any handshake was attempted. A failure only costs a client time, so it is
    /// neither reported nor retried.
    pub(super) async fn run(&self, cluster: &Cluster, seen: &Observed) -> bool {
        let handshakes = self.take_restarted(seen).into_iter().map(|pod| async move {
            let dial = cluster.dial(&seen.namespace);
            let server = Access::new(&*dial, pod, cluster.deadline());
            if let Err(why) = server.handshake(TrustDomain::Client).await {
                tracing::debug!("the first handshake with pod {} failed: {why}", pod.name);
            }
        });
        !join_all(handshakes).await.is_empty()
    }

    /// Returns each replacement pod that has TLS once, as soon as its server is serving.
    fn take_restarted<'a>(&self, seen: &'a Observed) -> Vec<&'a Pod> {
        let (mut known, mut restarted) = (self.0.borrow_mut(), Vec::new());
        for member in seen.members.values() {
            let Some(pod) = &member.pod else { continue };
            let uid = known.entry(member.id).or_insert_with(|| pod.uid.clone());
            let is_serving = matches!(member.probe, Probe::Answered(_));
            if *uid != pod.uid && is_serving && pod.security.tls.is_on() {
                uid.clone_from(&pod.uid);
                restarted.push(pod);
            }
        }
        restarted
    }
}
