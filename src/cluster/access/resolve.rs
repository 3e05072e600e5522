//! The API server's address and our identity to it: from kubeconfig, flags and environment together.
//!
//! Knows client-go's precedence (`DirectClientConfig`); it opens no connection
//! and runs no plugin.

use std::path::PathBuf;

use http::HeaderValue;
use http::Uri;
use kube::config::AuthInfo;
use kube::config::Kubeconfig;
use secrecy::ExposeSecret;
use secrecy::SecretString;

use crate::cluster::access::env::Env;
use crate::cluster::access::file;
use crate::cluster::access::flags::Connection;
use crate::cluster::access::in_cluster;
use crate::cluster::access::kubeconfig;
use crate::cluster::access::kubeconfig::Chosen;
use crate::cluster::access::overrides;
use crate::cluster::access::proxy;
use crate::cluster::access::settings::Settings;
use crate::cluster::access::validate;
use crate::cluster::fault::config_error::BadConfig;
use crate::ensemble::intent::labels::is_namespace;

/// Puts together kubeconfig, flags and environment.
///
/// 1. The kubeconfig's context, or in a pod without a kubeconfig its service account.
/// 2. Flags override it.
/// 3. Namespace: `-n`, the context's, the pod's own, `default`.
pub fn settings(connection: &Connection, env: &Env) -> Result<Settings, BadConfig> {
    let mut chosen = chosen(connection, env)?;
    overrides::cluster(&mut chosen.cluster, connection);
    overrides::user(&mut chosen.user, connection);
    validate::check(&chosen)?;
    let server = server(&chosen)?;
    if server.scheme_str() != Some("https") {
        chosen.user = validate::without_credentials(chosen.user);
    }
    validate::provider(&chosen.user)?;
    validate::complete(&mut chosen.user);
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

/// The namespace to work in, as [`settings`] finds it, for what needs no cluster. Where `-n` says it no file is read.
///
/// # Errors
/// The kubeconfig, or what the flags name of it.
pub fn namespace(connection: &Connection, env: &Env) -> Result<String, BadConfig> {
    let said = connection.namespace.clone();
    match said.filter(|namespace| !namespace.is_empty()) {
        Some(namespace) => Ok(namespace),
        None => Ok(chosen(connection, env)?
            .namespace
            .unwrap_or_else(|| "default".to_owned())),
    }
}

fn chosen(connection: &Connection, env: &Env) -> Result<Chosen, BadConfig> {
    let loaded = kubeconfig::load(connection, env)?;
    let loaded = loaded.filter(|it| !it.clusters.is_empty() || !it.contexts.is_empty());
    match loaded {
        Some(kubeconfig) => kubeconfig::choose(&kubeconfig, connection),
        None => match in_cluster::chosen(connection, env) {
            Some(chosen) => Ok(chosen),
            None => kubeconfig::choose(&Kubeconfig::default(), connection),
        },
    }
}

/// A token's file beats the token itself, which is there for when it cannot be read.
///
/// One that ends in a newline is read here: kube would put that into its header. Any other (a pod's own) stays a file, and
/// is read again when it changes.
fn read_token(user: &mut AuthInfo) -> Result<(), BadConfig> {
    let Some(path) = user.token_file.clone().map(PathBuf::from) else {
        return Ok(());
    };
    match file::bytes(&path).and_then(|bytes| std::io::read_to_string(&*bytes)) {
        Ok(read) if read.trim().is_empty() => {
            let path = path.display();
            return Err(BadConfig::Refused(format!("tokenFile {path} is empty")));
        }
        Ok(read) if read.trim() == read => user.token = None,
        Ok(read) => {
            (user.token, user.token_file) = (Some(SecretString::from(read.trim())), None);
        }
        Err(_) if user.token.is_some() => user.token_file = None,
        Err(error) => return Err(BadConfig::Refused(validate::words(&path, &error))),
    }
    Ok(())
}

/// Whether the token can stand in a header: kube panics where it cannot.
fn check_token(user: &AuthInfo) -> Result<(), BadConfig> {
    let token = user.token.as_ref().map(ExposeSecret::expose_secret);
    match token.map(HeaderValue::from_str) {
        Some(Err(_)) => Err(BadConfig::Unusable(
            "the token contains characters that a token cannot have".to_owned(),
        )),
        _ => Ok(()),
    }
}

/// The server as a URL; without a scheme it is http, whatever is said about TLS (client-go looks at the scheme first).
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
