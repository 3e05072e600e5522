//! Probes many servers with bounded concurrency, and gives up on unresponsive nodes.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;

use crate::cluster::Dial;
use crate::cluster::observe::kept::Kept;
use crate::cluster::observe::kept::Pod;
use crate::cluster::server::asking::Asking;
use crate::cluster::server::asking::Depth;
use crate::cluster::server::probe;
use crate::ensemble::observed::Probe;

/// The maximum number of concurrent probes. Each costs the API server one to three forwarded ports,
/// and as many connections.
const AT_ONCE: usize = 64;

/// After this many timeouts on a node without any response, its other servers are skipped. Probing
/// 333 servers on a frozen node would take 18 s and reveal nothing new.
const SILENT_ENOUGH: usize = 3;

/// A server to probe.
struct Target {
    uid: String,
    pod: String,
    node: String,
    dial: Arc<dyn Dial>,
}

/// The probe outcomes on one node so far.
#[derive(Default)]
struct Node {
    answers: bool,
    silent: usize,
}

/// Probes the running pods and returns the results by pod UID.
pub(crate) async fn probe_all(
    pods: &[Kept<Pod>],
    dial: impl Fn(&str) -> Arc<dyn Dial>,
    asking: Asking,
) -> BTreeMap<String, Probe> {
    let mut waiting = targets(pods, dial, asking.depth).into_iter();
    let mut nodes = BTreeMap::<String, Node>::new();
    let (mut asked, mut probes) = (FuturesUnordered::new(), BTreeMap::new());
    loop {
        while asked.len() < AT_ONCE
            && let Some(target) = waiting.next()
        {
            match nodes
                .get(&target.node)
                .and_then(|node| node.given_up(asking))
            {
                Some(probe) => drop(probes.insert(target.uid, probe)),
                None => asked.push(ask(target, asking)),
            }
        }
        let Some((target, probe, in_time)) = asked.next().await else {
            return probes;
        };
        nodes.entry(target.node).or_default().note(in_time);
        probes.insert(target.uid, probe);
    }
}

/// Returns the running pods, interleaved by node so that one node's servers do not delay the rest.
fn targets(pods: &[Kept<Pod>], dial: impl Fn(&str) -> Arc<dyn Dial>, depth: Depth) -> Vec<Target> {
    let mut counts = BTreeMap::<String, usize>::new();
    let mut targets: Vec<(usize, Target)> = Vec::new();
    for pod in pods.iter().filter(|_| depth != Depth::Nothing) {
        let facts = &pod.fact.facts;
        if !facts.running {
            continue;
        }
        let node = facts.node.clone().unwrap_or_default();
        let count = counts.entry(node.clone()).or_default();
        *count += 1;
        let dial = dial(&pod.about.namespace);
        let (uid, pod) = (facts.uid.clone(), facts.name.clone());
        targets.push((
            *count,
            Target {
                uid,
                pod,
                node,
                dial,
            },
        ));
    }
    targets.sort_by_key(|(turn, _)| *turn);
    targets.into_iter().map(|(_, target)| target).collect()
}

/// Probes a server and reports whether it finished within the timeout, which starts now.
async fn ask(target: Target, asking: Asking) -> (Target, Probe, bool) {
    let began = Instant::now();
    let probe = probe::probe(&*target.dial, &target.pod, asking.depth, asking.deadline).await;
    (target, probe, began.elapsed() < asking.deadline)
}

impl Node {
    fn note(&mut self, in_time: bool) {
        self.answers |= in_time;
        self.silent += usize::from(!in_time);
    }

    /// Returns the result to report for skipped servers, once the node is considered unresponsive.
    fn given_up(&self, asking: Asking) -> Option<Probe> {
        let Self { answers, silent } = self;
        (!answers && SILENT_ENOUGH <= *silent).then(|| {
            let deadline = asking.deadline;
            Probe::Unreachable(format!(
                "it was not asked, because none of {silent} others on its node answered within {deadline:?}"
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
    struct Ways {
        open: Mutex<(usize, usize)>,
    }

    impl Dial for Ways {
        fn dial<'a>(
            &'a self,
            pod: &'a str,
            _: &'a [u16],
            deadline: Duration,
        ) -> BoxFuture<'a, Result<Vec<Box<dyn Stream>>, Unreachable>> {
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

    fn pods(node: &str, count: usize) -> impl Iterator<Item = Kept<Pod>> {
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

    async fn seen(pods: &[Kept<Pod>]) -> (BTreeMap<String, Probe>, usize) {
        let ways = Arc::new(Ways::default());
        let probes = probe_all(pods, |_| ways.clone(), Asking::default()).await;
        let most = ways.open.lock().unwrap().1;
        (probes, most)
    }

    #[tokio::test(start_paused = true)]
    async fn not_all_at_once() {
        let pods: Vec<Kept<Pod>> = pods("n", 1000).collect();
        let (probes, most) = seen(&pods).await;
        assert_eq!((probes.len(), most), (1000, AT_ONCE));
    }

    /// A third of all servers are on an unresponsive node.
    #[tokio::test(start_paused = true)]
    async fn a_frozen_node_costs_its_deadline_once() {
        let began = Instant::now();
        let pods: Vec<Kept<Pod>> = pods("frozen", 333)
            .chain(pods("a", 333))
            .chain(pods("b", 334))
            .collect();
        let (probes, _) = seen(&pods).await;
        assert_eq!((probes.len(), began.elapsed().as_secs()), (1000, 3));
        let said = probes.values().map(|probe| format!("{probe:?}"));
        let spared = said.filter(|said| said.contains("was not asked")).count();
        assert!((333 - AT_ONCE..333).contains(&spared), "{spared}");
    }

    /// Once one server on a node responds, its hanging servers are all still probed.
    #[test]
    fn a_node_that_answers_is_not_given_up() {
        let mut node = Node::default();
        (0..SILENT_ENOUGH).for_each(|_| node.note(false));
        assert!(node.given_up(Asking::default()).is_some());
        node.note(true);
        assert!(node.given_up(Asking::default()).is_none());
    }
}
