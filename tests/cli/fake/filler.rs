//! A pod that writes what it is sent to a disk: it runs until it has it, and is done then.

use serde_json::Value;
use serde_json::json;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;

use crate::fake::ensemble::Zoo;

/// How the end of its work becomes known.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Ending {
    /// Kubernetes reports it; the connection is lost before.
    #[default]
    Reported,
    /// It says its UUID, and Kubernetes reports nothing.
    Said,
    /// The same, but the connection leads to the pod of another run.
    OfAnother,
}

/// The last of these pods.
#[derive(Clone, Default)]
pub(crate) struct Filler {
    pub(crate) ending: Ending,
    uuid: String,
}

/// Takes what comes at once: the tests' backups are small.
pub(crate) async fn serve(stream: &mut DuplexStream, zoo: &Zoo) {
    let _ = stream.write_all(b"ready").await;
    let mut word = [0; 3];
    if stream.read_exact(&mut word).await.is_err() {
        return;
    }
    assert_eq!(&word, b"go\n", "before that, nothing is touched");
    let mut data = vec![0; 1 << 16];
    let _ = stream.read(&mut data).await;
    let Filler { ending, uuid } = zoo.filler(|it| it.clone());
    let last = match ending {
        Ending::Reported => return,
        Ending::Said => uuid,
        Ending::OfAnother => "0".repeat(uuid.len()),
    };
    let _ = stream.write_all(last.as_bytes()).await;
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
        let mut variables = pod["spec"]["containers"][0]["env"]
            .as_array()
            .unwrap()
            .iter();
        let uuid = &variables.find(|it| it["name"] == "ENSEMBLE").unwrap()["value"];
        let ending = zoo.filler(|it| {
            uuid.as_str().unwrap().clone_into(&mut it.uuid);
            it.ending
        });
        let is_reported = before != filled && ending == Ending::Reported;
        let is_done = is_reported || !pod["spec"].to_string().contains("SHA256");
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
