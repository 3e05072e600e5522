//! How full a server's volumes are, by `df` and `du` in its container: the only use of `pods/exec`. Must not run anything that
//! writes.

use futures::StreamExt as _;
use k8s_openapi::api::core::v1;
use kube::Resource as _;
use kube::api::AttachParams;
use kube::core::Request;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::inspection::Volume;
use crate::ensemble::observed::inspection::Volumes;

/// Three lines a path, as POSIX has them. `du` fails at `lost+found`, and still prints its sum.
const SCRIPT: &str = r#"for path; do df -Pk "$path" && du -skx "$path"; done"#;

/// The channel of standard output (Kubernetes: `channel.k8s.io`).
const STDOUT: u8 = 1;

/// How much of it is read.
const LONGEST: usize = 16 << 10;

impl Cluster {
    /// Measures them. Starting a process takes a node longer than a server takes to answer.
    pub(crate) async fn volumes(&self, pod: &Pod) -> Volumes {
        match tokio::time::timeout(self.deadline() * 3, self.df(pod)).await {
            Ok(Ok(said)) => read(&pod.mounts, &said)
                .ok_or_else(|| "sh, df or du failed in its container".to_owned()),
            Ok(Err(fault)) if fault.is_forbidden() => {
                Err("this right is missing: get and create pods/exec".to_owned())
            }
            Ok(Err(fault)) => Err(fault.to_string()),
            Err(_) => Err("no answer in time".to_owned()),
        }
    }

    async fn df(&self, pod: &Pod) -> Result<String, Fault> {
        let command = ["sh", "-c", SCRIPT, "df"]
            .into_iter()
            .chain(pod.mounts.iter().map(String::as_str));
        let params = AttachParams::default().container(&pod.container);
        let pods = Request::new(v1::Pod::url_path(&(), Some(&self.namespace)));
        let request = pods
            .exec(&pod.name, command, &params)
            .map_err(|error| Fault::Answer(error.to_string()))?;
        let (mut socket, mut said) = (
            self.client.connect(request).await?.into_stream(),
            Vec::new(),
        );
        while said.len() < LONGEST
            && let Some(Ok(message)) = socket.next().await
        {
            said.extend(
                message
                    .into_data()
                    .strip_prefix(&[STDOUT])
                    .unwrap_or_default(),
            );
        }
        Ok(String::from_utf8_lossy(&said).into_owned())
    }
}

/// The names of file systems and paths may have spaces: the numbers stand before the percentage.
fn read(paths: &[String], said: &str) -> Option<Vec<Volume>> {
    let bytes = |word: &str| word.parse::<u64>().ok()?.checked_mul(1024);
    let mut lines = said.lines();
    let volume = |path: &String| {
        let (before, _) = lines.nth(1)?.split_once("% ")?;
        let mut numbers = before.split_whitespace().rev().skip(1);
        Some(Volume {
            path: path.clone(),
            available: bytes(numbers.next()?)?,
            used: bytes(numbers.next()?)?,
            files: bytes(lines.next()?.split_whitespace().next()?)?,
        })
    };
    paths.iter().map(volume).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_of_it_or_nothing() {
        let said = "Filesystem 1024-blocks Used Available Capacity Mounted on\nnfs:/a b  100 60 35  64% /my data\n7\t/my data\n";
        let paths = ["/my data", "/log"].map(str::to_owned);
        let one = read(&paths[..1], said).unwrap().remove(0);
        assert_eq!(
            [one.used, one.available, one.files],
            [60 << 10, 35 << 10, 7 << 10]
        );
        assert_eq!(read(&paths, said), None);
        assert_eq!(read(&paths, &said.repeat(2)).unwrap().len(), 2);
    }
}
