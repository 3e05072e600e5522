//! Sends only the requests that `status` needs for a healthy ensemble. It parses only the pods,
//! assesses nothing, sends all four-letter words at once, and knows the leader in advance.

use futures::SinkExt as _;
use futures::StreamExt as _;
use futures::future::join_all;
use http::Request;
use kube::Client;
use tokio_tungstenite::tungstenite::Message;

/// The resources that `status` lists, besides pods and the Secret.
const LISTS: [(&str, &str); 5] = [
    ("api/v1", "configmaps"),
    ("apis/apps/v1", "statefulsets"),
    ("api/v1", "persistentvolumeclaims"),
    ("api/v1", "services"),
    ("apis/policy/v1", "poddisruptionbudgets"),
];

/// Each four-letter word, with the text to wait for in its response. Only the leader gets the last.
const WORDS: [(&str, &str); 3] = [
    ("srvr", "Node count: "),
    ("conf", "\nversion="),
    ("mntr", "zk_synced_followers"),
];

/// Fetches the objects, over one connection.
pub(crate) async fn objects(client: &Client, namespace: &str) {
    for (group, kind) in LISTS {
        let ours = "labelSelector=app.kubernetes.io/managed-by%3Dkubectl-zk";
        let list = get(&format!("/{group}/namespaces/{namespace}/{kind}?{ours}"));
        client.request_text(list).await.unwrap();
    }
}

/// Probes the servers in these pods, each over one port-forward.
pub(crate) async fn servers(client: &Client, namespace: &str, pods: &[String], leader: &str) {
    assert!(pods.iter().any(|pod| pod == leader), "no pod {leader}");
    let words = |pod: &str| &WORDS[..2 + usize::from(pod == leader)];
    join_all(
        pods.iter()
            .map(|pod| ask(client, namespace, pod, words(pod))),
    )
    .await;
}

/// The first byte of a message is its channel: `2i` for the bytes of port `i`.
async fn ask(client: &Client, namespace: &str, pod: &str, words: &[(&str, &str)]) {
    let ports = vec!["2181"; words.len()].join(",");
    let path = format!("/api/v1/namespaces/{namespace}/pods/{pod}/portforward?ports={ports}");
    let mut socket = client.connect(get(&path)).await.unwrap().into_stream();
    for (channel, (word, _)) in [0, 2, 4].into_iter().zip(words) {
        let message = Message::binary([&[channel], word.as_bytes()].concat());
        socket.feed(message).await.unwrap();
    }
    socket.flush().await.unwrap();
    let mut responses = vec![String::new(); words.len()];
    while !responses
        .iter()
        .zip(words)
        .all(|(response, (_, end))| response.contains(end))
    {
        let message = socket.next().await.unwrap().unwrap().into_data();
        responses[usize::from(message[0] / 2)] += &String::from_utf8_lossy(&message[1..]);
    }
}

fn get(path: &str) -> Request<Vec<u8>> {
    Request::get(path).body(Vec::new()).unwrap()
}
