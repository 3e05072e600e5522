//! Runs `df` and `du` in a server's container to measure disk usage, and deletes old data left by a
//! restore, each within a timeout. It must not touch the server's live data.

use std::time::Duration;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::server::shell::shell;
use crate::ensemble::observed::Pod;
use crate::ensemble::observed::inspection::Volume;
use crate::ensemble::observed::inspection::Volumes;

/// Prints three lines per path, in POSIX format. `du` fails on `lost+found`, but still prints its
/// total.
const SCRIPT: &str = r#"for path; do df -Pk "$path" && du -skx "$path"; done"#;

/// Measures, and optionally deletes, the directories of `swap.sh` and `fill.sh`. `du` prints a
/// total even if none exists.
const OLD_DATA_SCRIPT: &str = r#"cd /data || exit; [ "$1" != true ] || rm -rf before seed seed.*; LC_ALL=C du -sck before seed seed.*"#;

const OLD_DATA_TIMEOUT: Duration = Duration::from_secs(120);

/// Measures a pod's volumes. The timeout is tripled, because starting a process takes longer
/// than a query.
pub(crate) async fn volumes(cluster: &Cluster, pod: &Pod) -> Volumes {
    match tokio::time::timeout(
        cluster.deadline() * 3,
        shell(cluster, pod, SCRIPT, &pod.mounts),
    )
    .await
    {
        Ok(Ok(said)) => parse_volumes(&pod.mounts, &said)
            .ok_or_else(|| "sh, df or du failed in its container".to_owned()),
        Ok(Err(fault)) if fault.is_forbidden() => {
            Err("this right is missing: get and create pods/exec".to_owned())
        }
        Ok(Err(fault)) => Err(fault.to_string()),
        Err(_) => Err("no answer in time".to_owned()),
    }
}

/// Returns the size in bytes of the old data that a restore left on the pod's disk.
pub(crate) async fn old_data_size(cluster: &Cluster, pod: &Pod) -> Result<u64, Fault> {
    run_old_data_script(cluster, pod, false).await
}

/// Deletes that data, and returns the number of bytes that remain.
pub(crate) async fn delete_old_data(cluster: &Cluster, pod: &Pod) -> Result<u64, Fault> {
    run_old_data_script(cluster, pod, true).await
}

async fn run_old_data_script(cluster: &Cluster, pod: &Pod, deletes: bool) -> Result<u64, Fault> {
    let flag = [deletes.to_string()];
    let said = tokio::time::timeout(
        OLD_DATA_TIMEOUT,
        shell(cluster, pod, OLD_DATA_SCRIPT, &flag),
    )
    .await;
    let said = said.unwrap_or(Ok(String::new()))?;
    let total = said.lines().last().and_then(|it| it.strip_suffix("total"));
    let bytes = total.and_then(|it| it.trim().parse::<u64>().ok()?.checked_mul(1024));
    bytes.ok_or_else(|| Fault::Answer(format!("du did not answer in pod {}", pod.name)))
}

/// File system names and paths may contain spaces, so the numbers are read backwards from the
/// percentage.
fn parse_volumes(paths: &[String], message: &str) -> Option<Vec<Volume>> {
    let bytes = |word: &str| word.parse::<u64>().ok()?.checked_mul(1024);
    let mut lines = message.lines();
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
    fn incomplete_output_is_rejected() {
        let said = "Filesystem 1024-blocks Used Available Capacity Mounted on\nnfs:/a b  100 60 35  64% /my data\n7\t/my data\n";
        let paths = ["/my data", "/log"].map(str::to_owned);
        let one = parse_volumes(&paths[..1], said).unwrap().remove(0);
        assert_eq!(
            [one.used, one.available, one.files],
            [60 << 10, 35 << 10, 7 << 10]
        );
        assert_eq!(parse_volumes(&paths, said), None);
        assert_eq!(parse_volumes(&paths, &said.repeat(2)).unwrap().len(), 2);
    }
}
