//! Runs credential plugins (`users[].user.exec` in a kubeconfig) within their timeouts, using the
//! `client.authentication.k8s.io` protocol (KEP-541).
//!
//! kube would run the plugin three times per client, and pass it standard input even if that is a
//! pipe with the user's data. client-go does neither.

use std::path::Path;
use std::process::ExitStatus;
use std::process::Stdio;
use std::time::Duration;

use jiff::Timestamp;
use kube::config::Cluster;
use kube::config::ExecAuthCluster;
use kube::config::ExecConfig;
use kube::config::ExecInteractiveMode;
use secrecy::SecretString;
use serde::Deserialize;
use tokio::process::Command;

use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::plugin_policy;
use crate::cluster::api_client::program_search;
use crate::cluster::fault::connection;
use crate::cluster::fault::plugin_error::BadCredentials;

/// The timeout of a non-interactive plugin. Cloud plugins take about a second, but a shorter limit
/// would break those behind a slow proxy.
const NON_INTERACTIVE_TIMEOUT: Duration = Duration::from_secs(60);

/// The timeout of an interactive plugin, which may wait for a browser login.
const INTERACTIVE_TIMEOUT: Duration = Duration::from_secs(600);

/// The credential that a plugin returned.
#[derive(Clone, Debug)]
pub(crate) struct Credential {
    /// A bearer token.
    pub(crate) token: Option<SecretString>,
    /// A certificate and its key, both PEM.
    pub(crate) certificate: Option<(String, SecretString)>,
    /// The expiry time, if the plugin reported one.
    pub(crate) expires: Option<Timestamp>,
}

/// Runs a plugin once.
pub(crate) async fn run(
    exec: &ExecConfig,
    cluster: &Cluster,
    env: &Env,
) -> Result<Credential, BadCredentials> {
    let name = exec.command.clone().unwrap_or_default();
    plugin_policy::allow(&name, env)?;
    let interactive = is_interactive(exec, env)?;
    // The file that the policy has judged must run, whatever `PATH` the kubeconfig gives the plugin.
    let program = program_search::find(&name, env)
        .ok_or_else(|| spawn_error(exec, &std::io::ErrorKind::NotFound.into()))?;
    let mut command = command(&program, exec, interactive);
    command.env(
        "KUBERNETES_EXEC_INFO",
        exec_info(exec, cluster, interactive)?,
    );
    let limit = if interactive {
        INTERACTIVE_TIMEOUT
    } else {
        NON_INTERACTIVE_TIMEOUT
    };
    // `Command::output` would capture standard error, and so hide the plugin's prompt.
    let run = async { command.spawn()?.wait_with_output().await };
    let output = match tokio::time::timeout(limit, run).await {
        Err(_) => {
            return Err(BadCredentials::TimedOut {
                command: name,
                after: limit,
            });
        }
        Ok(Err(error)) => return Err(spawn_error(exec, &error)),
        Ok(Ok(output)) => output,
    };
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        let said = if said.trim().is_empty() {
            String::new()
        } else {
            format!(": {}", said.trim())
        };
        return Err(BadCredentials::Failed {
            command: name,
            status: describe_exit(output.status),
            said,
        });
    }
    parse(&output.stdout, exec).map_err(|why| BadCredentials::Invalid { command: name, why })
}

/// As in client-go, the plugin inherits standard input only if that is a terminal.
fn is_interactive(exec: &ExecConfig, env: &Env) -> Result<bool, BadCredentials> {
    match exec.interactive_mode {
        Some(ExecInteractiveMode::Never) => Ok(false),
        Some(ExecInteractiveMode::Always) if !env.stdin_is_terminal => {
            Err(BadCredentials::NoTerminal)
        }
        _ => Ok(env.stdin_is_terminal),
    }
}

fn command(program: &Path, exec: &ExecConfig, interactive: bool) -> Command {
    let mut command = Command::new(program);
    command.args(exec.args.iter().flatten());
    for variable in exec.env.iter().flatten() {
        if let (Some(name), Some(value)) = (variable.get("name"), variable.get("value")) {
            command.env(name, value);
        }
    }
    if interactive {
        command.stdin(Stdio::inherit()).stderr(Stdio::inherit());
    } else {
        command.stdin(Stdio::null()).stderr(Stdio::piped());
    }
    command.stdout(Stdio::piped()).kill_on_drop(true);
    command
}

fn exec_info(
    exec: &ExecConfig,
    cluster: &Cluster,
    interactive: bool,
) -> Result<String, BadCredentials> {
    let mut spec = serde_json::json!({ "interactive": interactive });
    if exec.provide_cluster_info {
        let cluster = ExecAuthCluster::try_from(cluster);
        let cluster =
            cluster.map_err(|error| BadCredentials::Unusable(connection::chain(&error)))?;
        spec["cluster"] = serde_json::to_value(cluster).unwrap_or_default();
    }
    let version = exec
        .api_version
        .as_deref()
        .unwrap_or("client.authentication.k8s.io/v1beta1");
    Ok(
        serde_json::json!({ "kind": "ExecCredential", "apiVersion": version, "spec": spec })
            .to_string(),
    )
}

fn describe_exit(status: ExitStatus) -> String {
    match status.code() {
        Some(code) => format!("exit code {code}"),
        None => status.to_string(),
    }
}

fn spawn_error(exec: &ExecConfig, error: &std::io::Error) -> BadCredentials {
    let command = exec.command.clone().unwrap_or_default();
    match error.kind() {
        std::io::ErrorKind::NotFound => BadCredentials::NotFound {
            command,
            install_hint: exec.install_hint.clone(),
        },
        _ => BadCredentials::Failed {
            command,
            status: error.to_string(),
            said: String::new(),
        },
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ExecCredential {
    api_version: Option<String>,
    status: Option<ExecCredentialStatus>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ExecCredentialStatus {
    expiration_timestamp: Option<String>,
    token: Option<String>,
    client_certificate_data: Option<String>,
    client_key_data: Option<String>,
}

/// Parses a plugin's JSON or YAML output. Errors never quote the credentials in it.
fn parse(stdout: &[u8], exec: &ExecConfig) -> Result<Credential, String> {
    let Ok(printed) = serde_saphyr::from_slice::<ExecCredential>(stdout) else {
        return Err("decoding stdout: it is not an ExecCredential".to_owned());
    };
    if let (Some(wanted), Some(got)) = (&exec.api_version, &printed.api_version)
        && wanted != got
    {
        return Err(format!(
            "exec plugin is configured to use API version {wanted}, plugin returned version {got}"
        ));
    }
    let status = printed
        .status
        .ok_or("exec plugin didn't return a status field")?;
    let given = |text: Option<String>| text.filter(|it| !it.is_empty());
    let token = given(status.token).map(SecretString::from);
    let certificate = match (
        given(status.client_certificate_data),
        given(status.client_key_data),
    ) {
        (Some(certificate), Some(key)) => Some((certificate, SecretString::from(key))),
        (None, None) => None,
        _ => return Err("exec plugin returned only certificate or key, not both".to_owned()),
    };
    if token.is_none() && certificate.is_none() {
        return Err("exec plugin didn't return a token or cert/key pair".to_owned());
    }
    let expires = status
        .expiration_timestamp
        .map(|text| text.parse())
        .transpose();
    let expires = expires.map_err(|_| "its expirationTimestamp is not a time".to_owned())?;
    Ok(Credential {
        token,
        certificate,
        expires,
    })
}

#[cfg(test)]
mod tests;
