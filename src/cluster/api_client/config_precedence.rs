//! Resolves the API server's address and the credentials from kubeconfig, flags and environment,
//! with the precedence of client-go's `DirectClientConfig`. Opens no connection and runs no plugin.

use std::path::PathBuf;

use http::HeaderValue;
use http::Uri;
use kube::config::AuthInfo;
use kube::config::Kubeconfig;
use secrecy::ExposeSecret;
use secrecy::SecretString;

use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::flags::Connection;
use crate::cluster::api_client::in_cluster;
use crate::cluster::api_client::kubeconfig;
use crate::cluster::api_client::kubeconfig::Chosen;
use crate::cluster::api_client::kubeconfig_validation;
use crate::cluster::api_client::local_config_files;
use crate::cluster::api_client::overrides;
use crate::cluster::api_client::proxy;
use crate::cluster::api_client::settings::Settings;
use crate::cluster::fault::config_error::BadConfig;
use crate::ensemble::intent::labels::is_namespace;

/// Combines kubeconfig, flags and environment.
///
/// 1. The base is the kubeconfig context, or the service account in a pod without a kubeconfig.
/// 2. Flags override the base.
/// 3. The namespace comes from `-n`, the context or the pod, and is otherwise `default`.
pub(crate) fn settings(connection: &Connection, env: &Env) -> Result<Settings, BadConfig> {
    let mut chosen = select_context(connection, env)?;
    overrides::cluster(&mut chosen.cluster, connection);
    overrides::user(&mut chosen.user, connection);
    kubeconfig_validation::check(&chosen)?;
    let server = server(&chosen)?;
    if server.scheme_str() != Some("https") {
        chosen.user = kubeconfig_validation::without_credentials(chosen.user);
    }
    kubeconfig_validation::reject_auth_provider(&chosen.user)?;
    kubeconfig_validation::apply_defaults(&mut chosen.user);
    read_token(&mut chosen.user)?;
    check_token(&chosen.user)?;
    let proxy = proxy::choose(&server, &chosen, env)?;
    let namespace = connection
        .namespace
        .clone()
        .filter(|namespace| !namespace.is_empty())
        .or(chosen.namespace)
        .or_else(|| in_cluster::namespace(env))
        .unwrap_or_else(|| "default".to_owned());
    if !is_namespace(&namespace) {
        return Err(BadConfig::InvalidNamespace(namespace));
    }
    Ok(Settings {
        context: chosen.context,
        namespace,
        cluster_name: chosen.cluster_name,
        user_name: chosen.user_name,
        server,
        cluster: chosen.cluster,
        user: chosen.user,
        proxy,
        request_timeout: connection.request_timeout,
    })
}

/// Returns the namespace for commands that need no cluster: that of `-n`, that of the context, or
/// `default`. With `-n`, no file is read.
pub(crate) fn namespace(connection: &Connection, env: &Env) -> Result<String, BadConfig> {
    let said = connection.namespace.clone();
    match said.filter(|namespace| !namespace.is_empty()) {
        Some(namespace) => Ok(namespace),
        None => Ok(select_context(connection, env)?
            .namespace
            .unwrap_or_else(|| "default".to_owned())),
    }
}

fn select_context(connection: &Connection, env: &Env) -> Result<Chosen, BadConfig> {
    let loaded = kubeconfig::load(connection, env)?;
    let loaded = loaded.filter(|it| !it.clusters.is_empty() || !it.contexts.is_empty());
    match loaded {
        Some(kubeconfig) => kubeconfig::choose(&kubeconfig, connection),
        None => match in_cluster::service_account_context(connection, env) {
            Some(chosen) => Ok(chosen),
            None => kubeconfig::choose(&Kubeconfig::default(), connection),
        },
    }
}

/// A token file takes precedence over an inline token, which is the fallback if the file is
/// unreadable.
///
/// A file that ends in a newline is read here, because kube would put the newline into the header.
/// Any other file, such as a pod's, is left to kube, which rereads it when it changes.
fn read_token(user: &mut AuthInfo) -> Result<(), BadConfig> {
    let Some(path) = user.token_file.clone().map(PathBuf::from) else {
        return Ok(());
    };
    match local_config_files::bytes(&path).and_then(|bytes| std::io::read_to_string(&*bytes)) {
        Ok(read) if read.trim().is_empty() => {
            let path = path.display();
            return Err(BadConfig::Refused(format!("tokenFile {path} is empty")));
        }
        Ok(read) if read.trim() == read => user.token = None,
        Ok(read) => {
            (user.token, user.token_file) = (Some(SecretString::from(read.trim())), None);
        }
        Err(_) if user.token.is_some() => user.token_file = None,
        Err(error) => {
            return Err(BadConfig::Refused(
                kubeconfig_validation::describe_open_error(&path, &error),
            ));
        }
    }
    Ok(())
}

/// Rejects a token that is not a valid header value, on which kube would panic.
fn check_token(user: &AuthInfo) -> Result<(), BadConfig> {
    let token = user.token.as_ref().map(ExposeSecret::expose_secret);
    match token.map(HeaderValue::from_str) {
        Some(Err(_)) => Err(BadConfig::Unusable(
            "the token contains characters that a token cannot have".to_owned(),
        )),
        _ => Ok(()),
    }
}

/// Parses the server URL. The default scheme is http regardless of TLS settings, because client-go
/// checks the scheme first.
fn server(chosen: &Chosen) -> Result<Uri, BadConfig> {
    let Some(server) = chosen
        .cluster
        .server
        .as_deref()
        .filter(|server| !server.is_empty())
    else {
        return Err(BadConfig::NoServer(match chosen.context.as_str() {
            "" => "there is no kubeconfig, or its current-context is not set",
            _ => "the context's cluster has no server",
        }));
    };
    let url = if server.contains("://") {
        server.to_owned()
    } else {
        format!("http://{server}")
    };
    let uri = url
        .parse::<Uri>()
        .ok()
        .filter(|uri| uri.host().is_some_and(|host| !host.is_empty()))
        .filter(|uri| matches!(uri.scheme_str(), Some("http" | "https")));
    uri.ok_or_else(|| BadConfig::InvalidServer(server.to_owned()))
}

#[cfg(test)]
pub(crate) mod tests;
