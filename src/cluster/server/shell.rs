//! Runs a shell script in a server's container, with a limit on the output that is read as text.
//! This is the only use of `pods/exec`.

use futures::StreamExt as _;
use k8s_openapi::api::core::v1;
use kube::Resource as _;
use kube::api::AttachParams;
use kube::core::Request;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::observed::Pod;

/// The channel of standard output (Kubernetes: `channel.k8s.io`).
const STDOUT: u8 = 1;

/// The limit on output that is read as text, in bytes.
const MAX_OUTPUT: usize = 1 << 20;

/// Returns a script's standard output. The caller sets the deadline.
pub(crate) async fn shell(
    cluster: &Cluster,
    pod: &Pod,
    script: &str,
    arguments: &[String],
) -> Result<String, Fault> {
    let mut output: Vec<u8> = Vec::new();
    stream_shell(cluster, pod, script, arguments, &mut |bytes| {
        output.extend(bytes);
        output.len() < MAX_OUTPUT
    })
    .await?;
    Ok(String::from_utf8_lossy(&output).into_owned())
}

/// Passes a script's standard output to `receive` until that returns false or the connection
/// ends. The output must show by itself whether it is complete.
pub(crate) async fn stream_shell(
    cluster: &Cluster,
    pod: &Pod,
    script: &str,
    arguments: &[String],
    receive: &mut (dyn FnMut(&[u8]) -> bool + Send),
) -> Result<(), Fault> {
    let command = ["sh", "-c", script, "sh"]
        .into_iter()
        .chain(arguments.iter().map(String::as_str));
    let params = AttachParams::default().container(&pod.container);
    let pods = Request::new(v1::Pod::url_path(&(), Some(&cluster.namespace)));
    let request = pods
        .exec(&pod.name, command, &params)
        .map_err(|error| Fault::Answer(error.to_string()))?;
    let mut socket = cluster.client.connect(request).await?.into_stream();
    while let Some(Ok(message)) = socket.next().await {
        if !receive(
            message
                .into_data()
                .strip_prefix(&[STDOUT])
                .unwrap_or_default(),
        ) {
            break;
        }
    }
    Ok(())
}
