//! The volumes through which a server receives its certificates and SASL passwords.

use k8s_openapi::api::core::v1::EmptyDirVolumeSource;
use k8s_openapi::api::core::v1::KeyToPath;
use k8s_openapi::api::core::v1::ProjectedVolumeSource;
use k8s_openapi::api::core::v1::SecretProjection;
use k8s_openapi::api::core::v1::SecretVolumeSource;
use k8s_openapi::api::core::v1::Volume;
use k8s_openapi::api::core::v1::VolumeMount;
use k8s_openapi::api::core::v1::VolumeProjection;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::security_settings::SECRETS_DIR;
use crate::manifest::identity_secret::PASSWORD;

/// Returns the volumes that `files/secure.sh` reads and writes, each with its mount.
pub(super) fn build(ensemble: &Ensemble) -> Vec<(Volume, VolumeMount)> {
    let (name, security) = (&ensemble.name, &ensemble.security);
    let mut volumes: Vec<(&str, Volume)> = Vec::new();
    if security.needs_secrets() {
        let memory = EmptyDirVolumeSource {
            medium: Some("Memory".to_owned()),
            ..EmptyDirVolumeSource::default()
        };
        volumes.push((
            "stores",
            Volume {
                empty_dir: Some(memory),
                ..Volume::default()
            },
        ));
    }
    let domains = security.domains().iter();
    volumes.extend(domains.map(|it| (it.as_str(), secret(it.server_secret(name), None))));
    if security.tls.is_on() {
        // Without the user's Secret, a new pod presents the plugin's certificate.
        volumes.extend(
            security
                .tls_secret
                .clone()
                .map(|it| ("external", secret(it, Some(true)))),
        );
    }
    if security.has_sasl() {
        let sources = security
            .sasl_users
            .keys()
            .map(|user| password(name, user))
            .collect();
        let projected = ProjectedVolumeSource {
            sources: Some(sources),
            default_mode: None,
        };
        volumes.push((
            "users",
            Volume {
                projected: Some(projected),
                ..Volume::default()
            },
        ));
    }
    let mounted = |(directory, volume): (&str, Volume)| {
        let name = format!("kubectl-zk-{directory}");
        let mount = VolumeMount {
            name: name.clone(),
            mount_path: format!("{SECRETS_DIR}/{directory}"),
            read_only: volume.empty_dir.is_none().then_some(true),
            ..VolumeMount::default()
        };
        (Volume { name, ..volume }, mount)
    };
    volumes.into_iter().map(mounted).collect()
}

fn secret(name: String, optional: Option<bool>) -> Volume {
    let source = SecretVolumeSource {
        secret_name: Some(name),
        optional,
        ..SecretVolumeSource::default()
    };
    Volume {
        secret: Some(source),
        ..Volume::default()
    }
}

/// The projection is optional, so that one user's deleted Secret keeps no server from starting.
fn password(name: &EnsembleName, user: &str) -> VolumeProjection {
    let item = KeyToPath {
        key: PASSWORD.to_owned(),
        path: user.to_owned(),
        mode: None,
    };
    let source = SecretProjection {
        name: name.user_secret(user),
        items: Some(vec![item]),
        optional: Some(true),
    };
    VolumeProjection {
        secret: Some(source),
        ..VolumeProjection::default()
    }
}
