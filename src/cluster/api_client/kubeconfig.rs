//! Loads and merges kubeconfig files like client-go's `ClientConfigLoadingRules`.
//!
//! kube's own loader differs: it fails if a listed file is missing, and lets an empty
//! `current-context` win.

use std::collections::BTreeSet;
use std::path::MAIN_SEPARATOR;
use std::path::Path;
use std::path::PathBuf;

use kube::config::AuthInfo;
use kube::config::Cluster;
use kube::config::Context;
use kube::config::Kubeconfig;

use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::flags::Connection;
use crate::cluster::api_client::go_yaml;
use crate::cluster::api_client::local_config_files;
use crate::cluster::fault::config_error::BadConfig;
use crate::cluster::fault::connection;
use crate::manifest::yaml_input;

/// Returns the merged kubeconfig, or `None` if no file exists. In order of precedence:
///
/// 1. `--kubeconfig`: only this file, which must exist.
/// 2. `KUBECONFIG`: a list. Missing files are skipped, and the first file to set a value wins.
/// 3. `~/.kube/config`.
pub(crate) fn load(connection: &Connection, env: &Env) -> Result<Option<Kubeconfig>, BadConfig> {
    if let Some(path) = &connection.kubeconfig {
        return read(path)?
            .map(Some)
            .ok_or_else(|| BadConfig::NoFile(path.clone()));
    }
    let mut merged: Option<Kubeconfig> = None;
    for path in files(env) {
        let Some(next) = read(&path)? else { continue };
        merged = Some(match merged {
            None => next,
            Some(first) => first
                .merge(next)
                .map_err(|error| BadConfig::Unusable(connection::chain(&error)))?,
        });
    }
    Ok(merged)
}

/// The selected context, cluster and user of a kubeconfig, before flag overrides.
#[derive(Clone, Debug, Default)]
pub(crate) struct Chosen {
    /// The context name, or empty.
    pub(crate) context: String,
    /// The context's namespace.
    pub(crate) namespace: Option<String>,
    /// The cluster name, or empty.
    pub(crate) cluster_name: String,
    /// The API server's address and TLS settings.
    pub(crate) cluster: Cluster,
    /// The user name, or empty.
    pub(crate) user_name: String,
    /// The user's credentials.
    pub(crate) user: AuthInfo,
}

/// Selects the entries named by `--context`, `--cluster` and `--user`, each of which must exist.
///
/// The defaults are `current-context` and its cluster and user. As in client-go, a context's user
/// that is missing from the file is anonymous.
pub(crate) fn choose(
    kubeconfig: &Kubeconfig,
    connection: &Connection,
) -> Result<Chosen, BadConfig> {
    let current = kubeconfig
        .current_context
        .clone()
        .filter(|name| !name.is_empty());
    let name = connection.context.clone().or(current).unwrap_or_default();
    let context = context(kubeconfig, &name)?;
    let cluster = match &connection.cluster {
        Some(name) => cluster(kubeconfig, name)?,
        None if context.cluster.is_empty() => Cluster::default(),
        None => cluster(kubeconfig, &context.cluster)?,
    };
    let user = match &connection.user {
        Some(name) => user(kubeconfig, name)?,
        None => user(kubeconfig, context.user.as_deref().unwrap_or_default()).unwrap_or_default(),
    };
    let namespace = context.namespace.filter(|namespace| !namespace.is_empty());
    Ok(Chosen {
        context: name,
        namespace,
        cluster_name: connection.cluster.clone().unwrap_or(context.cluster),
        cluster,
        user_name: (connection.user.clone().or(context.user)).unwrap_or_default(),
        user,
    })
}

fn files(env: &Env) -> Vec<PathBuf> {
    match env.os("KUBECONFIG") {
        Some(list) => std::env::split_paths(list)
            .filter(|path| !path.as_os_str().is_empty())
            .collect(),
        None => env.default_kubeconfig().into_iter().collect(),
    }
}

/// Reads one file, or returns `None` if it does not exist.
fn read(path: &Path) -> Result<Option<Kubeconfig>, BadConfig> {
    // An inaccessible file must not give way to the cluster of the next one.
    if path.try_exists().is_ok_and(|exists| !exists) {
        return Ok(None);
    }
    let unreadable = |why| BadConfig::Unreadable {
        path: path.to_owned(),
        why,
    };
    // The file is read only once, because it may be a pipe.
    let text = local_config_files::text(path).map_err(|error| unreadable(error.to_string()))?;
    // An error must refer to the lines of the original text.
    let mut read = match go_yaml::normalize(&text).map(|normalized| parse(&normalized)) {
        Some(Ok(read)) => read,
        _ => parse(&text).map_err(unreadable)?,
    };
    if let Some(why) = validation_error(&read) {
        return Err(unreadable(why));
    }
    resolve_paths(&mut read, path.parent().unwrap_or(Path::new("")));
    read.current_context = read.current_context.filter(|name| !name.is_empty());
    Ok(Some(read))
}

/// Parses and merges the documents of one file.
fn parse(text: &str) -> Result<Kubeconfig, String> {
    let documents: Vec<Kubeconfig> =
        serde_saphyr::from_str_multiple(text).map_err(|error| yaml_input::explain(&error))?;
    let mut documents = documents.into_iter();
    let first = documents.next().unwrap_or_default();
    documents
        .try_fold(first, Kubeconfig::merge)
        .map_err(|error| connection::chain(&error))
}

/// Resolves relative paths against the kubeconfig's directory. A command counts as a path only if it has a separator
/// (client-go: `GetAuthInfoFileReferences`).
fn resolve_paths(config: &mut Kubeconfig, dir: &Path) {
    let resolve = |path: Option<&mut String>| {
        if let Some(path) = path.filter(|path| !path.is_empty()) {
            *path = dir.join(&*path).display().to_string();
        }
    };
    for cluster in config.clusters.iter_mut().flat_map(|it| &mut it.cluster) {
        resolve(cluster.certificate_authority.as_mut());
    }
    for user in config
        .auth_infos
        .iter_mut()
        .flat_map(|it| &mut it.auth_info)
    {
        resolve(user.client_certificate.as_mut());
        resolve(user.client_key.as_mut());
        resolve(user.token_file.as_mut());
        let command = user.exec.as_mut().and_then(|it| it.command.as_mut());
        resolve(command.filter(|it| it.contains(MAIN_SEPARATOR)));
    }
}

/// Returns the reason why client-go would reject the file: a wrong kind or version, or a duplicate
/// name.
fn validation_error(read: &Kubeconfig) -> Option<String> {
    let other = |said: &Option<String>, own: &str| {
        said.as_deref()
            .is_some_and(|said| !said.is_empty() && said != own)
    };
    if other(&read.kind, "Config") || other(&read.api_version, "v1") {
        let (kind, version) = (read.kind.as_deref(), read.api_version.as_deref());
        let (kind, version) = (kind.unwrap_or_default(), version.unwrap_or_default());
        return Some(format!(
            "no kind {kind:?} is registered for version {version:?}"
        ));
    }
    first_duplicate(read.clusters.iter().map(|named| &named.name))
        .or_else(|| first_duplicate(read.contexts.iter().map(|named| &named.name)))
        .or_else(|| first_duplicate(read.auth_infos.iter().map(|named| &named.name)))
        .map(|name| format!("duplicate name {name:?} in list"))
}

fn first_duplicate<'a>(names: impl Iterator<Item = &'a String>) -> Option<&'a String> {
    let mut seen = BTreeSet::new();
    names.into_iter().find(|name| !seen.insert(*name))
}

fn context(kubeconfig: &Kubeconfig, name: &str) -> Result<Context, BadConfig> {
    if name.is_empty() {
        return Ok(Context::default());
    }
    let found = kubeconfig.contexts.iter().find(|named| named.name == name);
    match found {
        Some(named) => Ok(named.context.clone().unwrap_or_default()),
        None => Err(unknown(
            "context",
            name,
            kubeconfig.contexts.iter().map(|named| &named.name),
        )),
    }
}

fn cluster(kubeconfig: &Kubeconfig, name: &str) -> Result<Cluster, BadConfig> {
    let found = kubeconfig.clusters.iter().find(|named| named.name == name);
    match found {
        Some(named) => Ok(named.cluster.clone().unwrap_or_default()),
        None => Err(unknown(
            "cluster",
            name,
            kubeconfig.clusters.iter().map(|named| &named.name),
        )),
    }
}

fn user(kubeconfig: &Kubeconfig, name: &str) -> Result<AuthInfo, BadConfig> {
    let found = kubeconfig
        .auth_infos
        .iter()
        .find(|named| named.name == name);
    match found {
        Some(named) => Ok(named.auth_info.clone().unwrap_or_default()),
        None => Err(unknown(
            "user",
            name,
            kubeconfig.auth_infos.iter().map(|named| &named.name),
        )),
    }
}

fn unknown<'a>(
    kind: &'static str,
    name: &str,
    names: impl Iterator<Item = &'a String>,
) -> BadConfig {
    let known = names.cloned().collect();
    BadConfig::Unknown {
        kind,
        name: name.to_owned(),
        known,
    }
}

#[cfg(test)]
mod tests;
