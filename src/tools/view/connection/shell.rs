//! Renders connection strings as shell variables: Solr's `solr.in.sh`, the JVM flags for
//! `zkCli.sh`, and the environment variables of other clients.

use crate::ensemble::ConnectString;
use crate::text::shell;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::tools::view::connection::client_security::PASSWORD_VARIABLE;
use crate::tools::view::connection::client_security::PasswordLogin;

/// The variables of `solr.in.sh`. Solr's command-line tools also read `SOLR_ZK_CREDS_AND_ACLS`.
pub(crate) fn solr(string: &ConnectString, security: &ClientSecurity) -> String {
    let host = format!("ZK_HOST=\"{}\"\n", escape(&string.to_string()));
    let digest = security.login.as_ref().map(solr_digest_flags);
    let flags: Vec<String> = security.jvm_flags().into_iter().chain(digest).collect();
    if flags.is_empty() {
        return host;
    }
    // These come first, so that they do not override the paths that the user has allowed.
    let policy = security.solr_policy_flags();
    format!(
        "{host}SOLR_ZK_CREDS_AND_ACLS=\"{}\"\nSOLR_OPTS=\"{policy}${{SOLR_OPTS:-}} $SOLR_ZK_CREDS_AND_ACLS\"\n",
        flags.join(" ")
    )
}

fn solr_digest_flags(login: &PasswordLogin) -> String {
    let package = "org.apache.solr.common.cloud";
    let reference = format!("${{{PASSWORD_VARIABLE}:?}}");
    format!(
        "-DzkACLProvider={package}.DigestZkACLProvider \
         -DzkCredentialsProvider={package}.DigestZkCredentialsProvider \
         -DzkCredentialsInjector={package}.VMParamsZkCredentialsInjector \
         -DzkDigestUsername={} -DzkDigestPassword={}",
        login.user,
        login.password().map_or(reference, escape)
    )
}

/// The string, and the JVM flags in the variable that `zkCli.sh` reads.
pub(crate) fn java(string: &ConnectString, security: &ClientSecurity) -> String {
    format!(
        "ZOOKEEPER={}\nexport CLIENT_JVMFLAGS={}\n",
        shell::quote_posix(&string.to_string()),
        shell::quote_posix(&security.jvm_flags().unwrap_or_default())
    )
}

/// Escapes text for use between double quotes.
fn escape(text: &str) -> String {
    let mut quoted = String::new();
    for c in text.chars() {
        if "\\\"$`".contains(c) {
            quoted.push('\\');
        }
        quoted.push(c);
    }
    quoted
}

/// Returns the client variables, named as in Stackable's discovery ConfigMaps. The port is included
/// only if all hosts share it.
pub(crate) fn variables(
    string: &ConnectString,
    security: &ClientSecurity,
) -> Vec<(&'static str, String)> {
    let chroot = string.chroot.path().unwrap_or("/").to_owned();
    let port = string.port().map(|port| port.to_string());
    let login = security.login.as_ref();
    let password = login.and_then(PasswordLogin::password);
    let values = [
        ("ZOOKEEPER", Some(string.to_string())),
        ("ZOOKEEPER_HOSTS", Some(string.hosts())),
        ("ZOOKEEPER_CHROOT", Some(chroot)),
        ("ZOOKEEPER_CLIENT_PORT", port),
        ("ZOOKEEPER_USERNAME", login.map(|it| it.user.clone())),
        (PASSWORD_VARIABLE, password.map(str::to_owned)),
        ("ZOOKEEPER_JVM_FLAGS", security.jvm_flags()),
    ];
    let files = [
        "ZOOKEEPER_TLS_CA",
        "ZOOKEEPER_TLS_CERT",
        "ZOOKEEPER_TLS_KEY",
    ];
    let given = values.into_iter();
    given
        .filter_map(|(key, value)| Some((key, value?)))
        .chain(security.pem_files(files))
        .collect()
}

/// Renders `KEY=VALUE` lines for `eval`, or for a file sourced after `set -a`.
pub(crate) fn env(string: &ConnectString, security: &ClientSecurity) -> String {
    let variables = variables(string, security).into_iter();
    let line = |(key, value): (&str, String)| format!("{key}={}\n", shell::quote_posix(&value));
    variables.map(line).collect()
}
