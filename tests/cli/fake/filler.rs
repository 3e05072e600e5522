//! A pod that writes what it is sent to a disk: it runs until it has it, and is done then.

use serde_json::Value;
use serde_json::json;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;

use crate::fake::ensemble::Zoo;

/// Takes what comes at once: the tests' backups are small.
pub(crate) async fn serve(stream: &mut DuplexStream) {
    let _ = stream.write_all(b"ready").await;
    let mut word = [0; 3];
    if stream.read_exact(&mut word).await.is_err() {
        return;
    }
    assert_eq!(&word, b"go\n", "before that, nothing is touched");
    let mut data = vec![0; 1 << 16];
    let _ = stream.read(&mut data).await;
}

/// A pod as the API server shows it.
pub(crate) fn seen(pod: &mut Value, zoo: &Zoo) -> Value {
    if pod["spec"]["containers"][0]["name"] == "restore" {
        let name = pod["metadata"]["name"].as_str().unwrap_or_default();
        let filled = zoo.times_asked(&format!("{name} filled"));
        let before = pod
            .as_object_mut()
            .unwrap()
            .entry("filledBefore")
            .or_insert(filled.into())
            .clone();
        let is_done = before != filled || !pod["spec"].to_string().contains("SHA256");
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
