//! Reads the configuration of a server of any layout from its process and the files that it names.
//! Also checks whether a name resolves in a pod, and whether a disk's member list gives it a vote.

use std::time::Duration;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::server::shell::shell;
use crate::ensemble::adoption::server_config::ServerConfig;
use crate::ensemble::observed::Pod;

/// Prints the server's working directory, user id, configuration file and JVM flags, one per line.
const PROCESS_SCRIPT: &str = r#"for process in /proc/[0-9]*; do
  arguments() { tr '\0' '\n' <"$process/cmdline"; }
  case $(arguments | head -n 1) in java | */java) ;; *) continue ;; esac
  config=$(arguments | sed -nE '/^[A-Za-z0-9_.]*\.(QuorumPeerMain|ZooKeeperServerMain|ZooKeeperStarter)$/{n;p;}')
  [ -n "$config" ] || continue
  readlink "$process/cwd" || pwd
  grep '^Uid:' "$process/status" | cut -f 3
  printf '%s\n' "$config"
  options() { tr '\0' '\n' <"$process/environ" | sed -n "s/^$1=//p" | tr ' ' '\n'; }
  { options JAVA_TOOL_OPTIONS; options JDK_JAVA_OPTIONS; arguments; options _JAVA_OPTIONS; } |
    grep -E '^(-[DX]|-javaagent|-agent|@)'
  exec printf '\0'
done"#;

const FILE_SCRIPT: &str = r#"cat "$1" && printf '\0'"#;

const JAAS_PROPERTY: &str = "java.security.auth.login.config";

const SCRIPT_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) async fn running_config(cluster: &Cluster, pod: &Pod) -> Result<ServerConfig, Fault> {
    let unreadable =
        |what: &str| Fault::Answer(format!("sh in pod {} cannot read {what}", pod.name));
    let read = async |path: String| {
        complete_output(cluster, pod, FILE_SCRIPT, &path)
            .await?
            .ok_or_else(|| unreadable(&path))
    };
    let process = complete_output(cluster, pod, PROCESS_SCRIPT, "")
        .await?
        .unwrap_or_default();
    let [directory, user, file, ref flags @ ..] = process.lines().collect::<Vec<&str>>()[..] else {
        return Err(unreadable("the command line of a ZooKeeper server"));
    };
    let mut config = ServerConfig {
        user: user.parse().unwrap_or(0),
        working_directory: directory.to_owned(),
        flags: flags.iter().map(ToString::to_string).collect(),
        ..ServerConfig::default()
    };
    config.add_entries(&read(config.absolute(file)).await?);
    if let Some(path) = config.entries.get("dynamicConfigFile") {
        config.add_entries(&read(config.absolute(path)).await?);
    }
    if let Some(path) = config
        .system_properties()
        .get(JAAS_PROPERTY)
        .map(|it| config.absolute(it.trim_start_matches('=')))
    {
        config.jaas = Some(read(path).await?);
    }
    let [data, _] = config.data_directories();
    let id = complete_output(cluster, pod, FILE_SCRIPT, &format!("{data}/myid")).await?;
    config.id = id.and_then(|it| it.lines().next()?.trim().parse().ok());
    Ok(config)
}

/// Returns whether a name resolves in a pod, or `None` if the pod has no `getent`.
pub(crate) async fn resolves(
    cluster: &Cluster,
    pod: &Pod,
    host: &str,
) -> Result<Option<bool>, Fault> {
    let code = complete_output(
        cluster,
        pod,
        r#"getent ahosts "$1" >/dev/null; printf '%s\0' $?"#,
        host,
    )
    .await?;
    Ok((code.as_deref() != Some("127")).then(|| code.as_deref() == Some("0")))
}

/// Returns whether any member list on the disk of one of the plugin's servers makes it a voter,
/// or `None` if the lists cannot be read.
pub(crate) async fn has_vote_on_disk(cluster: &Cluster, pod: &Pod, id: u8) -> Option<bool> {
    let script = r#"grep -h '' "$1"* && printf '\0'"#;
    let lists = complete_output(cluster, pod, script, "/data/conf/zoo.cfg.dynamic")
        .await
        .ok()??;
    let own = format!("server.{id}=");
    Some(
        lists
            .lines()
            .any(|it| it.starts_with(&own) && !it.contains(":observer")),
    )
}

/// Returns a script's output if it ends with the NUL that marks success.
async fn complete_output(
    cluster: &Cluster,
    pod: &Pod,
    script: &str,
    argument: &str,
) -> Result<Option<String>, Fault> {
    let output = tokio::time::timeout(
        SCRIPT_TIMEOUT,
        shell(cluster, pod, script, &[argument.to_owned()]),
    )
    .await;
    let output = output
        .map_err(|_| Fault::Answer(format!("sh in pod {} did not finish in time", pod.name)))??;
    Ok(output.strip_suffix('\0').map(str::to_owned))
}
