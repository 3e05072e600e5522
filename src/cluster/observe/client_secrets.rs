//! Reads the Secrets that `tls client --secret` wrote.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use futures::StreamExt as _;
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use kube::ResourceExt as _;

use crate::cluster::Cluster;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::client_secret::ClientSecret;
use crate::ensemble::certificate::client_secret::ClientSecrets;
use crate::ensemble::certificate::client_secret::WITHOUT_USER;
use crate::manifest::credential_secrets;
use crate::observation::object_facts;

const CONCURRENCY: usize = 8;

impl Cluster {
    /// Returns the public contents, and the objects by name. `registered` has the names that the
    /// identity records, unless it could not be read.
    pub(crate) async fn client_secrets(
        &self,
        namespace: &str,
        ensemble: &EnsembleName,
        registered: Option<&BTreeSet<String>>,
    ) -> (ClientSecrets, BTreeMap<String, Secret>) {
        let (mut clients, mut objects) = (ClientSecrets::default(), BTreeMap::new());
        let Some(registered) = registered else {
            clients.unread.push(ensemble.identity());
            return (clients, objects);
        };
        let api: &Api<Secret> = &Api::namespaced(self.client.clone(), namespace);
        let prefix = ensemble.client_certificate_secret("");
        let requests: Vec<_> = registered
            .iter()
            .filter_map(|name| {
                let user = name.strip_prefix(&prefix)?;
                Some(async move { (name.clone(), user, api.get_opt(name).await) })
            })
            .collect();
        let mut responses = futures::stream::iter(requests).buffered(CONCURRENCY);
        while let Some((name, user, response)) = responses.next().await {
            match response {
                Ok(Some(secret)) if object_facts::is_ours(&secret.metadata, ensemble) => {
                    let needs_user = secret
                        .annotations()
                        .get(WITHOUT_USER)
                        .is_none_or(|it| it != "true");
                    clients.found.push(ClientSecret {
                        name: name.clone(),
                        user: user.to_owned(),
                        contents: credential_secrets::certificates(&secret),
                        is_orphan: needs_user && !registered.contains(&ensemble.user_secret(user)),
                    });
                    objects.insert(name, secret);
                }
                Ok(_) => {}
                Err(_) => clients.unread.push(name),
            }
        }
        (clients, objects)
    }
}
