//! Builds the script that packs a server's files, and the commands with which a user runs it.

use crate::cluster::observe::access_review;
use crate::cluster::server::running_config::running_config;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::observed::Pod;
use crate::ensemble::suggestion::command;
use crate::text::Text;
use crate::text::shell::quote;
use crate::text::shell::quote_posix;
use crate::text::text;

/// Lists the files of a server whose directories are unknown. `backup --from` refuses the result if
/// it mixes the data of several servers.
const FIND_FILES: &str = r#"$(for f in snapshot log; do find . -path ./proc -prune -o -path "*/version-2/$f.*" -print 2>/dev/null; done)"#;

/// Returns the directories of the snapshots and of the logs, if the user may read them in the pod.
pub(super) async fn data_directories(context: &Context<'_>, pod: &Pod) -> Option<[String; 2]> {
    let cluster = context.cluster;
    if !access_review::may(cluster, "create", ("", "pods/exec"), None)
        .await
        .ok()?
    {
        return None;
    }
    let config = Box::pin(running_config(cluster, pod)).await.ok()?;
    Some(config.data_directories())
}

/// Returns a pipeline from `kubectl exec` to `backup --from`.
pub(super) fn disk_command(
    name: &EnsembleName,
    pod: &Pod,
    directories: Option<[String; 2]>,
) -> Text {
    let backup = command!("kubectl zk backup {} --from -", name);
    text!("{} | {}", exec_command(pod, directories), backup)
}

/// Returns a `kubectl exec` that writes an archive of the files to standard output.
pub(super) fn exec_command(pod: &Pod, directories: Option<[String; 2]>) -> Text {
    let exec = command!("kubectl exec {} -c {}", pod.name, pod.container);
    text!("{} -- sh -c {}", exec, quote(&pack_script(directories)))
}

/// Packs the snapshots before the logs, so that the logs have every transaction that a snapshot has.
/// tar fails whenever a client writes, so its exit code is dropped and the reader judges the copy.
fn pack_script(directories: Option<[String; 2]>) -> String {
    let files = directories.map_or(FIND_FILES.to_owned(), |all| {
        let [snapshots, logs] = all.map(|it| quote_posix(&format!(".{it}/version-2")));
        format!("{snapshots}/snapshot.* {logs}/log.*")
    });
    pack(&files)
}

/// Packs the snapshots and logs of these names.
pub(super) fn pack_files_script([snapshots, logs]: &[String; 2], names: &[String]) -> String {
    let path = |name: &String| {
        let directory = if name.starts_with("log.") {
            logs
        } else {
            snapshots
        };
        quote_posix(&format!(".{directory}/version-2/{name}"))
    };
    // This file keeps the archive from being empty if the others have been purged.
    let epoch = "currentEpoch".to_owned();
    pack(
        &names
            .iter()
            .chain([&epoch])
            .map(path)
            .collect::<Vec<_>>()
            .join(" "),
    )
}

fn pack(files: &str) -> String {
    format!("cd / && tar -chf - {files} | gzip -1")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directories_are_quoted_and_snapshots_come_first() {
        assert_eq!(
            pack_script(Some(["/zk data/$a", "/log"].map(str::to_owned))),
            "cd / && tar -chf - './zk data/$a/version-2'/snapshot.* ./log/version-2/log.* | gzip -1"
        );
    }
}
