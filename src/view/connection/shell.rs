//! Renders connection strings as shell variables.

use crate::ensemble::ConnectString;
use crate::ensemble::shell;

/// `ZK_HOST="…"`, as in `solr.in.sh`.
pub(crate) fn solr(string: &ConnectString) -> String {
    let mut quoted = String::new();
    for c in string.to_string().chars() {
        if "\\\"$`".contains(c) {
            quoted.push('\\');
        }
        quoted.push(c);
    }
    format!("ZK_HOST=\"{quoted}\"\n")
}

/// Returns the client variables, named as in Stackable's discovery ConfigMaps. The port is included
/// only if all hosts share it.
pub(crate) fn variables(string: &ConnectString) -> Vec<(&'static str, String)> {
    let chroot = string.chroot.path().unwrap_or("/").to_owned();
    let port = string.port().map(|port| port.to_string());
    let values = [
        ("ZOOKEEPER", Some(string.to_string())),
        ("ZOOKEEPER_HOSTS", Some(string.hosts())),
        ("ZOOKEEPER_CHROOT", Some(chroot)),
        ("ZOOKEEPER_CLIENT_PORT", port),
    ];
    let given = values.into_iter();
    given
        .filter_map(|(key, value)| Some((key, value?)))
        .collect()
}

/// Renders `KEY=VALUE` lines for `eval`, or for a file sourced after `set -a`.
pub(crate) fn env(string: &ConnectString) -> String {
    let variables = variables(string).into_iter();
    let line = |(key, value): (&str, String)| format!("{key}={}\n", shell::quote(&value));
    variables.map(line).collect()
}
