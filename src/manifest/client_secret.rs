//! Marks the Secrets of `tls client` with their owner, and recognizes them.

use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::client_secret::WITHOUT_USER;
use crate::ensemble::intent::labels;
use crate::manifest::credential_secrets;

/// The annotation with the client's name, unless the Secret's own name and place tell it.
const USER: &str = "kubectl-zk/client-user";

/// The annotation of an exported Secret with its ensemble, as `NAMESPACE/NAME`.
const ISSUER: &str = "kubectl-zk/client-of";

/// The annotations that a backup keeps of a renamed Secret.
pub(crate) const SAVED_ANNOTATIONS: [&str; 2] = [USER, WITHOUT_USER];

/// Whether the name has a meaning of its own in the ensemble's namespace.
pub(crate) fn is_reserved(ensemble: &Ensemble, secret: &str) -> bool {
    let name = &ensemble.name;
    let prefixes = [name.user_secret(""), name.client_certificate_secret("")];
    prefixes.iter().any(|it| secret.starts_with(it))
        || TrustDomain::all_secrets(name)
            .chain([name.identity(), name.adoption()])
            .chain(ensemble.security.tls_secret.clone())
            .any(|it| it == secret)
}

/// Returns the Secret without its data. `home` is the ensemble's namespace.
pub(crate) fn empty(ensemble: &Ensemble, home: &str, record: &ClientRecord) -> Secret {
    if record.namespace.is_some() {
        return exported(ensemble, home, record);
    }
    let mut secret = credential_secrets::empty_tls(ensemble, record.name.clone());
    if !record.is_default(&ensemble.name) {
        let annotations = secret.metadata.annotations.get_or_insert_default();
        annotations.insert(USER.to_owned(), record.user.clone());
    }
    secret
}

/// Like `empty`, for a Secret that is printed or is in another namespace. It has no labels, because
/// an ensemble of the same name there would take it for its own.
pub(crate) fn exported(ensemble: &Ensemble, home: &str, record: &ClientRecord) -> Secret {
    let annotations = [
        (ISSUER.to_owned(), format!("{home}/{}", ensemble.name)),
        (USER.to_owned(), record.user.clone()),
    ];
    Secret {
        metadata: ObjectMeta {
            name: Some(record.name.clone()),
            namespace: record.namespace.clone(),
            annotations: Some(annotations.into()),
            ..ObjectMeta::default()
        },
        ..credential_secrets::empty_tls(ensemble, record.name.clone())
    }
}

/// Whether the Secret that was found in the record's place is this ensemble's and this client's.
pub(crate) fn matches(
    secret: &Secret,
    home: &str,
    ensemble: &EnsembleName,
    record: &ClientRecord,
) -> bool {
    let has_label = |key: &str, value: &str| {
        let mut all = secret.metadata.labels.iter().flatten();
        all.any(|it| it.0 == key && it.1 == value)
    };
    let is_marked = match record.namespace {
        Some(_) => annotation(secret, ISSUER).is_some(),
        None => {
            has_label(labels::INSTANCE, ensemble.as_str())
                && has_label(labels::MANAGED_BY, labels::MANAGER)
        }
    };
    is_marked
        && !is_from_another(secret, home, ensemble)
        && annotation(secret, USER).map_or(record.is_default(ensemble), |it| it == record.user)
}

/// Whether another ensemble exported the Secret.
pub(crate) fn is_from_another(secret: &Secret, home: &str, ensemble: &EnsembleName) -> bool {
    annotation(secret, ISSUER).is_some_and(|it| it != format!("{home}/{ensemble}"))
}

/// Returns the record that a renamed Secret has in the ensemble's namespace.
pub(crate) fn record_of(secret: &Secret) -> Option<ClientRecord> {
    let name = secret
        .metadata
        .name
        .as_deref()
        .filter(|it| labels::is_object_name(it))?;
    Some(ClientRecord::new(annotation(secret, USER)?, name))
}

fn annotation<'a>(secret: &'a Secret, key: &str) -> Option<&'a str> {
    Some(secret.metadata.annotations.as_ref()?.get(key)?)
}
