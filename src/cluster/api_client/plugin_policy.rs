//! Enforces `credentialPluginPolicy` and its allowlist from `~/.kube/kuberc` (KEP-3104). The rest
//! of that file concerns kubectl's own commands.

use std::path::PathBuf;

use serde::Deserialize;

use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::local_config_files;
use crate::cluster::api_client::program_search;
use crate::cluster::fault::plugin_error::BadCredentials;

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Preference {
    kind: Option<String>,
    credential_plugin_policy: Option<String>,
    credential_plugin_allowlist: Option<Vec<Allowed>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Allowed {
    command: Option<String>,
    /// The key before kubectl 1.36.
    name: Option<String>,
}

impl Allowed {
    /// Returns `None` for an entry that is empty or names two commands, which kubectl rejects.
    fn command(&self) -> Option<&str> {
        let mut given = [&self.command, &self.name]
            .into_iter()
            .flatten()
            .filter(|it| !it.is_empty());
        let first = given.next()?;
        given.all(|it| it == first).then_some(first)
    }
}

/// Fails unless the policy allows this plugin.
///
/// Names are compared after resolution through `PATH`. An unreadable kuberc denies all plugins.
pub(crate) fn allow(command: &str, env: &Env) -> Result<(), BadCredentials> {
    let Some(path) = kuberc(env) else {
        return Ok(());
    };
    let denied = |why: String| Err(BadCredentials::Denied(why));
    let text = match local_config_files::text(&path) {
        Ok(text) => text,
        Err(why) => return denied(format!("{} cannot be read: {why}", path.display())),
    };
    let Ok(documents) = serde_saphyr::from_str_multiple::<Preference, Vec<_>>(&text) else {
        return denied(format!("{} cannot be read", path.display()));
    };
    // kubectl takes the first Preference. Without one, a policy under a misspelt kind still holds.
    let rank = |it: &Preference| {
        let is_silent =
            it.credential_plugin_policy.is_none() && it.credential_plugin_allowlist.is_none();
        match it.kind.as_deref() {
            Some("Preference") => 0,
            _ if is_silent => 2,
            _ => 1,
        }
    };
    let preference = documents.into_iter().min_by_key(rank).unwrap_or_default();
    let list = preference.credential_plugin_allowlist;
    match preference.credential_plugin_policy.as_deref() {
        Some("AllowAll") => Ok(()),
        None | Some("") if list.is_none() => Ok(()),
        // The key of the policy is probably misspelt.
        None | Some("") => denied(format!(
            "{} has an allowlist, but no credentialPluginPolicy",
            path.display()
        )),
        Some("Allowlist") => {
            let found = look_up(command, env);
            let mut allowed = list.iter().flatten().filter_map(Allowed::command);
            if allowed.any(|it| look_up(it, env) == found) {
                Ok(())
            } else {
                denied(format!(
                    "plugin path \"{}\" is not permitted by the credential plugin allowlist",
                    found.display()
                ))
            }
        }
        Some(policy) => denied(format!(
            "plugin \"{command}\" not allowed: policy set to \"{policy}\""
        )),
    }
}

/// Only the default file may be missing.
fn kuberc(env: &Env) -> Option<PathBuf> {
    let gate = env.any(&["KUBECTL_KUBERC"]);
    if gate.is_some_and(|it| it.eq_ignore_ascii_case("false")) {
        return None;
    }
    match env.any(&["KUBERC"]) {
        Some("off") => None,
        Some(path) => Some(PathBuf::from(path)),
        None => Some(env.default_kubeconfig()?.with_file_name("kuberc")).filter(|it| it.exists()),
    }
}

/// Returns the file that a command runs, or the command itself if there is none.
fn look_up(command: &str, env: &Env) -> PathBuf {
    program_search::find(command, env).unwrap_or_else(|| command.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_default_file_may_be_missing() {
        let home = tempfile::tempdir().unwrap();
        let named = home.path().join("kuberc");
        allow("login", &Env::of([("HOME", home.path().to_str().unwrap())])).unwrap();
        allow("login", &Env::of([("KUBERC", named.to_str().unwrap())])).unwrap_err();
    }

    #[test]
    fn the_policy_is_read_as_kubectl_reads_it() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let kuberc = ("KUBERC", file.path().to_str().unwrap());
        let list = |entry| format!("credentialPluginAllowlist: [{{{entry}}}]\n");
        let only = |entry| format!("credentialPluginPolicy: Allowlist\n{}", list(entry));
        for (text, is_allowed) in [
            (only("command: login"), true),
            (only("name: login"), true),
            (only("name: login, command: login"), true),
            (only("name: login, command: other"), false),
            (only("command: other"), false),
            (list("command: other"), false),
            (format!("kind: Preferences\n{}", only("name: other")), false),
            (
                format!("a: b\n---\nkind: Preference\n{}", only("name: other")),
                false,
            ),
            ("# nothing\n".to_owned(), true),
            (format!("kind: Other\n---\n{}", only("name: login")), true),
            (format!("kind: Other\n---\n{}", only("name: other")), false),
        ] {
            std::fs::write(&file, &text).unwrap();
            let result = allow("login", &Env::of([kuberc]));
            assert_eq!(result.is_ok(), is_allowed, "{text}: {result:?}");
            allow("login", &Env::of([kuberc, ("KUBECTL_KUBERC", "false")])).unwrap();
        }
    }
}
