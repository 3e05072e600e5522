//! Probes many servers with bounded concurrency, and gives up on unresponsive nodes.
//! Holds the concurrency limit, and the number of timeouts after which a node is skipped.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;

use crate::cluster::Dial;
use crate::cluster::server::access::Access;
use crate::cluster::server::probe::probe_at;
use crate::cluster::server::probe_options::Depth;
use crate::cluster::server::probe_options::ProbeOptions;
use crate::ensemble::observed;
use crate::ensemble::observed::Probe;
use crate::observation::object_summary::Pod;
use crate::observation::object_summary::Summary;

/// The maximum number of concurrent probes. Each costs the API server one to three forwarded ports,
/// and as many connections.
const CONCURRENCY: usize = 64;

/// After this many timeouts on a node without any response, its other servers are skipped. Probing
/// 333 servers on a frozen node would take 18 s and reveal nothing new.
const MAX_NODE_TIMEOUTS: usize = 3;

/// A server to probe.
struct Target<'a> {
    pod: &'a observed::Pod,
    node: String,
    dial: Arc<dyn Dial>,
}

/// The probe outcomes on one node so far.
#[derive(Default)]
struct NodeStats {
    answers: bool,
    timeouts: usize,
}

/// Probes the running pods and returns the results by pod UID.
pub(crate) async fn probe_all(
    pods: &[Summary<Pod>],
    dial: impl Fn(&str) -> Arc<dyn Dial>,
    probe_options: ProbeOptions,
) -> BTreeMap<String, Probe> {
    let mut waiting = targets(pods, dial, probe_options.depth).into_iter();
    let mut nodes = BTreeMap::<String, NodeStats>::new();
    let (mut asked, mut probes) = (FuturesUnordered::new(), BTreeMap::new());
    loop {
        while asked.len() < CONCURRENCY
            && let Some(target) = waiting.next()
        {
            match nodes
                .get(&target.node)
                .and_then(|node| node.skipped_result(probe_options))
            {
                Some(probe) => drop(probes.insert(target.pod.uid.clone(), probe)),
                None => asked.push(probe_target(target, probe_options)),
            }
        }
        let Some((target, probe, in_time)) = asked.next().await else {
            return probes;
        };
        nodes.entry(target.node).or_default().record(in_time);
        probes.insert(target.pod.uid.clone(), probe);
    }
}

/// Returns the running pods, interleaved by node so that one node's servers do not delay the rest.
fn targets(
    pods: &[Summary<Pod>],
    dial: impl Fn(&str) -> Arc<dyn Dial>,
    depth: Depth,
) -> Vec<Target<'_>> {
    let mut counts = BTreeMap::<String, usize>::new();
    let mut targets: Vec<(usize, Target<'_>)> = Vec::new();
    for pod in pods.iter().filter(|_| depth != Depth::Nothing) {
        let facts = &pod.fact.facts;
        if !facts.running {
            continue;
        }
        let node = facts.node.clone().unwrap_or_default();
        let count = counts.entry(node.clone()).or_default();
        *count += 1;
        let dial = dial(&pod.meta.namespace);
        targets.push((
            *count,
            Target {
                pod: facts,
                node,
                dial,
            },
        ));
    }
    targets.sort_by_key(|(turn, _)| *turn);
    targets.into_iter().map(|(_, target)| target).collect()
}

/// Probes a server and reports whether it finished within the timeout, which starts now.
async fn probe_target(
    target: Target<'_>,
    probe_options: ProbeOptions,
) -> (Target<'_>, Probe, bool) {
    let began = Instant::now();
    let server = Access::new(&*target.dial, target.pod, probe_options.deadline);
    let probe = probe_at(server, probe_options.depth).await;
    (target, probe, began.elapsed() < probe_options.deadline)
}

impl NodeStats {
    fn record(&mut self, in_time: bool) {
        self.answers |= in_time;
        self.timeouts += usize::from(!in_time);
    }

    /// Returns the result to report for skipped servers, once the node is considered unresponsive.
    fn skipped_result(&self, probe_options: ProbeOptions) -> Option<Probe> {
        let Self {
            answers,
            timeouts: silent,
        } = self;
        (!answers && MAX_NODE_TIMEOUTS <= *silent).then(|| {
            let deadline = probe_options.deadline;
            Probe::Unreachable(format!(
                "it was not asked, because none of {silent} others on its node answered within \
                 {deadline:?}"
            ))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use std::sync::Mutex;
    use std::time::Duration;

    use futures::future::BoxFuture;
    use serde_json::json;

    use crate::cluster::Unreachable;
    use crate::cluster::server::stream::Stream;

    /// Refuses connections immediately, except for pods on node `frozen`, which hang.
    #[derive(Default)]
    struct FakeDialer {
        open: Mutex<(usize, usize)>,
        ports: Mutex<Vec<u16>>,
    }

    impl Dial for FakeDialer {
        fn dial<'a>(
            &'a self,
            pod: &'a str,
            ports: &'a [u16],
            deadline: Duration,
        ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>> {
            self.ports.lock().unwrap().extend(ports);
            Box::pin(async move {
                {
                    let mut open = self.open.lock().unwrap();
                    *open = (open.0 + 1, open.1.max(open.0 + 1));
                }
                if pod.starts_with("frozen") {
                    tokio::time::sleep(deadline).await;
                } else {
                    tokio::time::sleep(Duration::from_millis(1)).await;
                }
                self.open.lock().unwrap().0 -= 1;
                Err(Unreachable::Refused)
            })
        }
    }

    fn pods(node: &str, count: usize) -> impl Iterator<Item = Summary<Pod>> {
        let pod = move |number| {
            let name = format!("{node}-{number}");
            let container = json!({"name": "zookeeper-server-1", "image": "", "imageID": "", "ready": true, "restartCount": 0, "state": {"running": {}}});
            let pod = json!({
                "metadata": {"name": name, "uid": name},
                "spec": {"nodeName": node, "containers": [{"name": "zookeeper-server-1"}]},
                "status": {"containerStatuses": [container]},
            });
            serde_json::from_value(pod).unwrap()
        };
        (0..count).map(pod)
    }

    async fn seen(pods: &[Summary<Pod>]) -> (BTreeMap<String, Probe>, usize) {
        let ways = Arc::new(FakeDialer::default());
        let probes = probe_all(pods, |_| ways.clone(), ProbeOptions::default()).await;
        let most = ways.open.lock().unwrap().1;
        (probes, most)
    }

    #[tokio::test(start_paused = true)]
    async fn not_all_at_once() {
        let pods: Vec<Summary<Pod>> = pods("n", 1000).collect();
        let (probes, most) = seen(&pods).await;
        assert_eq!((probes.len(), most), (1000, CONCURRENCY));
    }

    /// A third of all servers are on an unresponsive node.
    #[tokio::test(start_paused = true)]
    async fn a_frozen_node_costs_its_deadline_once() {
        let began = Instant::now();
        let pods: Vec<Summary<Pod>> = pods("frozen", 333)
            .chain(pods("a", 333))
            .chain(pods("b", 334))
            .collect();
        let (probes, _) = seen(&pods).await;
        assert_eq!((probes.len(), began.elapsed().as_secs()), (1000, 3));
        let said = probes.values().map(|probe| format!("{probe:?}"));
        let spared = said.filter(|said| said.contains("was not asked")).count();
        assert!((333 - CONCURRENCY..333).contains(&spared), "{spared}");
    }

    /// Once one server on a node responds, its hanging servers are all still probed.
    #[test]
    fn a_node_that_answers_is_not_given_up() {
        let mut node = NodeStats::default();
        (0..MAX_NODE_TIMEOUTS).for_each(|_| node.record(false));
        assert!(node.skipped_result(ProbeOptions::default()).is_some());
        node.record(true);
        assert!(node.skipped_result(ProbeOptions::default()).is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn a_full_probe_uses_the_given_admin_port() {
        for (given, expected) in [(None, 8080), (Some(9990), 9990)] {
            let mut pods: Vec<Summary<Pod>> = pods("n", 1).collect();
            pods[0].fact.facts.admin_port = given;
            let dialer = Arc::new(FakeDialer::default());
            let options = ProbeOptions {
                depth: Depth::Full,
                ..ProbeOptions::default()
            };
            probe_all(&pods, |_| dialer.clone(), options).await;
            assert_eq!(*dialer.ports.lock().unwrap(), [2181, 2181, 2181, expected]);
        }
    }
}
