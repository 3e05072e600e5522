//! Reads the Secrets that `tls client --secret` wrote.

use std::collections::BTreeMap;

use futures::StreamExt as _;
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use kube::ResourceExt as _;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::client_record::SecretRegistry;
use crate::ensemble::certificate::client_secret::ClientSecret;
use crate::ensemble::certificate::client_secret::ClientSecrets;
use crate::ensemble::certificate::client_secret::WITHOUT_USER;
use crate::ensemble::observed::tls_client_credentials::Tls;
use crate::manifest::client_secret;
use crate::manifest::credential_secrets;
use crate::manifest::user_records;

const CONCURRENCY: usize = 8;

pub(crate) async fn secret_registry(
    cluster: &Cluster,
    ensemble: &EnsembleName,
) -> Result<SecretRegistry, Fault> {
    let identity: Option<Secret> = cluster.get(&ensemble.identity()).await?;
    Ok(user_records::registry(
        &identity.unwrap_or_default().metadata,
    ))
}

/// Returns a handle for the namespace of a client Secret.
pub(crate) fn in_client_namespace(cluster: &Cluster, record: &ClientRecord) -> Cluster {
    cluster.in_namespace(record.namespace.as_ref().unwrap_or(&cluster.namespace))
}

/// Returns a user's certificate and key from the Secret with the default name, or else from
/// the readable one that expires last.
pub(crate) async fn client_key_pair(
    cluster: &Cluster,
    ensemble: &EnsembleName,
    user: &str,
) -> Option<Tls> {
    if let Ok(Some(secret)) = cluster.get(&ensemble.client_certificate_secret(user)).await
        && !client_secret::is_from_another(&secret, &cluster.namespace, ensemble)
    {
        return Some(credential_secrets::key_pair(&secret));
    }
    let mut registry = secret_registry(cluster, ensemble).await.ok()?;
    registry.names.clear();
    registry.custom.retain(|it| it.user == user);
    let (clients, objects) =
        client_secrets(cluster, &cluster.namespace, ensemble, Some(&registry)).await;
    let expiry = |it: &&ClientSecret| it.contents.certificate().map(|it| it.not_after);
    let latest = clients.found.iter().max_by_key(expiry)?;
    objects.get(&latest.name).map(credential_secrets::key_pair)
}

/// Returns the public contents, and the objects by name. `registered` has the names that the
/// identity records, unless it could not be read.
pub(crate) async fn client_secrets(
    cluster: &Cluster,
    namespace: &str,
    ensemble: &EnsembleName,
    registered: Option<&SecretRegistry>,
) -> (ClientSecrets, BTreeMap<String, Secret>) {
    let (mut clients, mut objects) = (ClientSecrets::default(), BTreeMap::new());
    let Some(registered) = registered else {
        clients.unread.push(ensemble.identity());
        return (clients, objects);
    };
    let requests: Vec<_> = registered
        .clients(ensemble)
        .into_iter()
        .map(|record| async move {
            let namespace = record.namespace.as_deref().unwrap_or(namespace);
            let api: Api<Secret> = Api::namespaced(cluster.client.clone(), namespace);
            (api.get_opt(&record.name).await, record)
        })
        .collect();
    let mut responses = futures::stream::iter(requests).buffered(CONCURRENCY);
    while let Some((response, record)) = responses.next().await {
        let (name, user) = (record.to_string(), record.user.as_str());
        match response {
            Ok(Some(secret)) if client_secret::matches(&secret, namespace, ensemble, &record) => {
                let needs_user = record.namespace.is_none()
                    && secret
                        .annotations()
                        .get(WITHOUT_USER)
                        .is_none_or(|it| it != "true");
                clients.found.push(ClientSecret {
                    name: name.clone(),
                    user: user.to_owned(),
                    contents: credential_secrets::certificates(&secret),
                    is_orphan: needs_user
                        && !registered.names.contains(&ensemble.user_secret(user)),
                });
                objects.insert(name, secret);
            }
            Ok(_) => {}
            Err(_) => clients.unread.push(name),
        }
    }
    (clients, objects)
}
