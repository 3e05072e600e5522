//! Rejects clusters and users with conflicting settings, missing settings or missing files.
//!
//! The rules and messages are those of client-go's `ConfirmUsable`
//! (`client-go/tools/clientcmd/validation.go`).

use std::io;
use std::path::Path;

use kube::config::AuthInfo;
use kube::config::Cluster;
use kube::config::ExecConfig;
use secrecy::ExposeSecret as _;
use secrecy::SecretString;

use crate::cluster::api_client::kubeconfig::Chosen;
use crate::cluster::api_client::local_config_files;
use crate::cluster::api_client::settings::Settings;
use crate::cluster::fault::config_error::BadConfig;

/// The credential plugin API versions that client-go supports.
const EXEC_VERSIONS: [&str; 2] = [
    "client.authentication.k8s.io/v1",
    "client.authentication.k8s.io/v1beta1",
];

/// Validates the selected cluster and user, without opening files.
pub(crate) fn check(chosen: &Chosen) -> Result<(), BadConfig> {
    cluster(&chosen.cluster_name, &chosen.cluster)?;
    user(&chosen.user_name, &chosen.user)
}

/// Checks that the referenced files can be opened.
pub(crate) fn files(settings: &Settings) -> Result<(), BadConfig> {
    let Settings { cluster, user, .. } = settings;
    let (cluster_name, user_name) = (&settings.cluster_name, &settings.user_name);
    for (what, path, of) in [
        (
            "certificate-authority",
            &cluster.certificate_authority,
            cluster_name,
        ),
        ("client-cert", &user.client_certificate, user_name),
        ("client-key", &user.client_key, user_name),
    ] {
        let Some(path) = path.as_deref().filter(|path| !path.is_empty()) else {
            continue;
        };
        local_config_files::check(path).map_err(|error| {
            let why = describe_open_error(Path::new(path), &error);
            refused(format!(
                "unable to read {what} {path} for {of} due to {why}"
            ))
        })?;
    }
    Ok(())
}

/// Formats a failure to open a file as Go does.
pub(crate) fn describe_open_error(path: &Path, error: &io::Error) -> String {
    let why = match error.kind() {
        io::ErrorKind::NotFound => "no such file or directory".to_owned(),
        io::ErrorKind::PermissionDenied => "permission denied".to_owned(),
        _ => error.to_string(),
    };
    format!("open {}: {why}", path.display())
}

fn cluster(name: &str, cluster: &Cluster) -> Result<(), BadConfig> {
    let file = is_set(cluster.certificate_authority.as_ref());
    let data = is_set(cluster.certificate_authority_data.as_ref());
    if cluster.insecure_skip_tls_verify == Some(true) && (file || data) {
        return Err(BadConfig::InsecureWithAuthority);
    }
    let both = file && data;
    reject_if(both, || {
        format!(
            "certificate-authority-data and certificate-authority are both specified for {name}. certificate-authority-data will override."
        )
    })
}

fn user(name: &str, user: &AuthInfo) -> Result<(), BadConfig> {
    certificate(name, user)?;
    if let Some(exec) = &user.exec {
        reject_if(user.auth_provider.is_some(), || {
            format!("authProvider cannot be provided in combination with an exec plugin for {name}")
        })?;
        plugin(name, exec)?;
    }
    let token = user
        .token
        .as_ref()
        .is_some_and(|it| !it.expose_secret().is_empty());
    reject_if(token && user.username.is_some(), || {
        format!(
            "more than one authentication method found for {name}; found [token basicAuth], only one is allowed"
        )
    })?;
    reject_if(lacks_impersonated_user(user), || {
        format!("requesting uid, groups or user-extra for {name} without impersonating a user")
    })
}

fn certificate(name: &str, user: &AuthInfo) -> Result<(), BadConfig> {
    let file = is_set(user.client_certificate.as_ref());
    let data = is_set(user.client_certificate_data.as_ref());
    let key_file = is_set(user.client_key.as_ref());
    let key_data = user.client_key_data.is_some();
    if !file && !data {
        return Ok(());
    }
    reject_if(file && data, || {
        format!(
            "client-cert-data and client-cert are both specified for {name}. client-cert-data will override."
        )
    })?;
    reject_if(key_file && key_data, || {
        format!(
            "client-key-data and client-key are both specified for {name}; client-key-data will override"
        )
    })?;
    reject_if(!key_file && !key_data, || {
        format!(
            "client-key-data or client-key must be specified for {name} to use the clientCert authentication method."
        )
    })
}

fn plugin(name: &str, exec: &ExecConfig) -> Result<(), BadConfig> {
    let version = exec.api_version.as_deref().unwrap_or_default();
    let old = version == EXEC_VERSIONS[1];
    for (missing, what) in [
        (!is_set(exec.command.as_ref()), "command"),
        (version.is_empty(), "apiVersion"),
        (exec.interactive_mode.is_none() && !old, "interactiveMode"),
    ] {
        reject_if(missing, || {
            format!("{what} must be specified for {name} to use exec authentication plugin")
        })?;
    }
    reject_if(!EXEC_VERSIONS.contains(&version), || {
        format!("exec plugin: invalid apiVersion \"{version}\"")
    })
}

/// Whether a UID, groups or extra fields are impersonated without a user.
fn lacks_impersonated_user(user: &AuthInfo) -> bool {
    let groups = user
        .impersonate_groups
        .as_ref()
        .is_some_and(|it| !it.is_empty());
    let extra = user
        .impersonate_user_extra
        .as_ref()
        .is_some_and(|it| !it.is_empty());
    !is_set(user.impersonate.as_ref()) && (groups || extra || is_set(user.impersonate_uid.as_ref()))
}

/// Keeps only the impersonation settings. client-go sends no credentials over plain HTTP.
pub(crate) fn without_credentials(user: AuthInfo) -> AuthInfo {
    AuthInfo {
        impersonate: user.impersonate,
        impersonate_uid: user.impersonate_uid,
        impersonate_groups: user.impersonate_groups,
        impersonate_user_extra: user.impersonate_user_extra,
        ..AuthInfo::default()
    }
}

/// Applies client-go's defaults where kube differs: a missing password is empty, and a key without
/// a certificate is ignored.
pub(crate) fn apply_defaults(user: &mut AuthInfo) {
    if user.username.is_some() && user.password.is_none() {
        user.password = Some(SecretString::from(String::new()));
    }
    if !is_set(user.client_certificate.as_ref()) && !is_set(user.client_certificate_data.as_ref()) {
        (user.client_key, user.client_key_data) = (None, None);
    }
}

/// Rejects every auth provider: each is either removed from client-go or unsupported here.
pub(crate) fn reject_auth_provider(user: &AuthInfo) -> Result<(), BadConfig> {
    let Some(provider) = &user.auth_provider else {
        return Ok(());
    };
    Err(refused(match provider.name.as_str() {
        name @ ("gcp" | "azure") => format!("The {name} auth plugin has been removed."),
        "oidc" => "the oidc auth-provider is not supported".to_owned(),
        name => format!("no Auth Provider found for name \"{name}\""),
    }))
}

fn is_set(text: Option<&String>) -> bool {
    text.is_some_and(|text| !text.is_empty())
}

fn reject_if(bad: bool, why: impl FnOnce() -> String) -> Result<(), BadConfig> {
    if bad { Err(refused(why())) } else { Ok(()) }
}

fn refused(why: String) -> BadConfig {
    BadConfig::Refused(why)
}
