//! A fake helper pod, which either writes an upload to a disk and exits, or sends a disk's content.

use std::collections::BTreeMap;

use serde_json::Value;
use serde_json::json;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;

use crate::fake::ensemble::Behaviour;
use crate::fake::ensemble::FakeServers;

/// How the plugin learns that the helper pod has finished.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Ending {
    /// The connection is lost, and then Kubernetes reports the exit.
    #[default]
    Reported,
    /// The pod sends its UUID, and Kubernetes reports nothing.
    Said,
    /// The same, but the connection leads to the pod of another run.
    OfAnother,
}

/// The state of the most recent helper pod.
#[derive(Clone, Default)]
pub(crate) struct FakeHelperPod {
    pub(crate) ending: Ending,
    /// The content of each server's disk, as a gzipped tar archive.
    pub(crate) disks: BTreeMap<u8, Vec<u8>>,
    /// The uploaded bytes.
    pub(crate) sent: Vec<u8>,
    /// The server whose disk the pod reads, if any.
    reads: Option<u8>,
    uuid: String,
}

/// Serves one connection. The upload is read in one go, as the tests' backups are small.
pub(crate) async fn serve(stream: &mut DuplexStream, zoo: &FakeServers) {
    let _ = stream.write_all(b"ready").await;
    if let Some(disk) = zoo.helper_pod(|it| it.disks.get(&it.reads?).cloned()) {
        let size = format!("{:020}", disk.len());
        let _ = stream.write_all(&[size.as_bytes(), &disk].concat()).await;
        return;
    }
    let mut word = [0; 3];
    if stream.read_exact(&mut word).await.is_err() {
        return;
    }
    assert_eq!(&word, b"go\n", "before that, nothing is touched");
    let mut data = vec![0; 1 << 16];
    let count = stream.read(&mut data).await.unwrap_or(0);
    zoo.helper_pod(|it| it.sent = data[..count].to_vec());
    let FakeHelperPod {
        ending,
        uuid,
        disks,
        ..
    } = zoo.helper_pod(|it| it.clone());
    // The restored data gives the servers a quorum again.
    for id in disks.into_keys() {
        zoo.set_behaviour(id, Behaviour::Serves);
    }
    let last = match ending {
        Ending::Reported => return,
        Ending::Said => uuid,
        Ending::OfAnother => "0".repeat(uuid.len()),
    };
    let _ = stream.write_all(last.as_bytes()).await;
}

/// A pod as the API server shows it. A pod that a test has given a phase keeps its status.
pub(crate) fn seen(pod: &mut Value, zoo: &FakeServers) -> Value {
    if pod["spec"]["containers"][0]["name"] == "restore" && pod["status"]["phase"].is_null() {
        let name = pod["metadata"]["name"].as_str().unwrap_or_default();
        let filled = zoo.query_count(&format!("{name} filled"));
        let before = pod
            .as_object_mut()
            .unwrap()
            .entry("filledBefore")
            .or_insert(filled.into())
            .clone();
        let mut variables = pod["spec"]["containers"][0]["env"]
            .as_array()
            .unwrap()
            .iter();
        let uuid = &variables.find(|it| it["name"] == "ENSEMBLE").unwrap()["value"];
        let spec = pod["spec"].to_string();
        let reads =
            (1..=9).find(|id| spec.contains("pack()") && spec.contains(&format!("-server-{id}-0")));
        let ending = zoo.helper_pod(|it| {
            it.reads = reads;
            uuid.as_str().unwrap().clone_into(&mut it.uuid);
            it.ending
        });
        let is_reported = before != filled && ending == Ending::Reported;
        let is_done = reads.is_none() && (is_reported || !spec.contains("SHA256"));
        let state = if is_done {
            json!({"terminated": {"exitCode": 0}})
        } else {
            json!({"running": {}})
        };
        pod["status"] = json!({"containerStatuses": [{
            "name": "restore", "image": "", "imageID": "", "ready": true, "restartCount": 0, "state": state,
        }]});
    }
    pod.clone()
}
