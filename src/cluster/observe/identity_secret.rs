//! Observes the identity Secret. The Role for `status` does not cover it, so it may be unknown.
//! Also adds the backup schedule and the evictions to each managed ensemble.

use std::collections::BTreeMap;

use futures::StreamExt as _;
use futures::stream;
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use kube::core::ObjectMeta;

use crate::cluster::Cluster;
use crate::cluster::observe::backup_schedule::cron_job_of;
use crate::cluster::observe::backup_schedule::runs_of;
use crate::cluster::observe::evictions::evictions;
use crate::cluster::observe::lists::Scope;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::certificate::client_record::SecretRegistry;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::identity::Identity;
use crate::manifest::identity_secret::DIGEST;
use crate::manifest::identity_secret::ENSEMBLE;
use crate::manifest::identity_secret::PASSWORD;
use crate::manifest::user_records::registry;
use crate::observation::object_facts;
use crate::observation::object_facts::externally_edited_fields::editor;

/// The maximum number of ensembles queried concurrently.
const CONCURRENCY: usize = 16;

/// The identities that only the plugin has written, by namespace and name.
pub(crate) struct UneditedIdentities(BTreeMap<(String, String), FetchedIdentity>);

/// An identity, and the names of the other Secrets that it records.
#[derive(Clone)]
pub(crate) struct FetchedIdentity {
    identity: Fact<Option<Identity>>,
    registered: Option<SecretRegistry>,
}

impl FetchedIdentity {
    pub(crate) fn add_to(self, seen: &mut Observed) {
        seen.inspection.identity = self.identity;
        seen.inspection.registered_secrets = self.registered;
    }
}

/// Returns the identity, if it exists. Fetches only the Secret's metadata, unless another
/// manager wrote its data.
pub(crate) async fn identity(
    cluster: &Cluster,
    namespace: &str,
    name: &EnsembleName,
) -> FetchedIdentity {
    let secrets: Api<Secret> = Api::namespaced(cluster.client.clone(), namespace);
    let found = secrets.get_metadata_opt(&name.identity()).await;
    let existing = found.as_ref().ok().and_then(Option::as_ref);
    let registered = existing.map(|it| registry(&it.metadata));
    let found = match found {
        Ok(Some(it)) if editor(&it.metadata).is_some() => {
            let whole = secrets.get_opt(&name.identity()).await;
            whole.map(|it| it.as_ref().map(edited_identity))
        }
        found => found.map(|it| it.map(|it| unedited_identity(&it.metadata))),
    };
    FetchedIdentity {
        identity: found.map_or(Fact::Unknown, Fact::Known),
        registered,
    }
}

/// Lists the unedited identities in a scope. Needs permission to list Secrets.
pub(crate) async fn identities(cluster: &Cluster, scope: &Scope) -> Option<UneditedIdentities> {
    let secrets: Api<Secret> = scope.api(&cluster.client);
    let ours = format!("{}={}", labels::MANAGED_BY, labels::MANAGER);
    let (mut params, mut all) = (scope.params().labels(&ours), Vec::new());
    loop {
        let page = secrets.list_metadata(&params).await.ok()?;
        let metadata = page.items.into_iter().map(|it| it.metadata);
        all.extend(metadata.filter_map(unedited_entry));
        match page.metadata.continue_.filter(|token| !token.is_empty()) {
            Some(token) => params = params.continue_token(&token),
            None => return Some(UneditedIdentities(all.into_iter().collect())),
        }
    }
}

/// Adds the identity, backup schedule and evictions to each managed ensemble. Without `listed`,
/// identities are fetched individually, unless the first cannot be read.
pub(crate) async fn add_restricted_facts(
    cluster: &Cluster,
    all: &mut [Observed],
    listed: Option<&UneditedIdentities>,
) {
    let mut ours: Vec<&mut Observed> = all.iter_mut().filter(|it| it.is_managed()).collect();
    let mut asks = listed.is_some();
    if let Some(first) = ours.first_mut().filter(|_| !asks) {
        identity(cluster, &first.namespace, &first.name)
            .await
            .add_to(first);
        asks = first.inspection.identity != Fact::Unknown;
    }
    let each = stream::iter(ours).for_each_concurrent(CONCURRENCY, |seen| async move {
        let key = (seen.namespace.clone(), seen.name.identity());
        if let Some(known) = listed.and_then(|it| it.0.get(&key)) {
            known.clone().add_to(seen);
        } else if asks && seen.inspection.identity == Fact::Unknown {
            identity(cluster, &seen.namespace, &seen.name)
                .await
                .add_to(seen);
        }
        seen.inspection.evictions = evictions(cluster, seen).await;
        if seen.has_backup_schedule() {
            let job = cron_job_of(cluster, seen, EnsembleName::backup_job).await;
            seen.inspection.backups = runs_of(seen, job);
        }
    });
    each.await;
}

fn unedited_entry(metadata: ObjectMeta) -> Option<((String, String), FetchedIdentity)> {
    let identity = editor(&metadata).is_none().then(|| FetchedIdentity {
        identity: Fact::Known(Some(unedited_identity(&metadata))),
        registered: Some(registry(&metadata)),
    })?;
    Some(((metadata.namespace?, metadata.name?), identity))
}

fn unedited_identity(metadata: &ObjectMeta) -> Identity {
    Identity {
        since: object_facts::created(metadata).unwrap_or(0),
        edited: None,
        lacks: missing_keys(metadata),
    }
}

/// Returns the required keys that have no manager: a removed key also disappears from the managed
/// fields. Empty if the managed fields were wiped.
fn missing_keys(metadata: &ObjectMeta) -> Vec<&'static str> {
    let entries = metadata.managed_fields.iter().flatten();
    let data: Vec<_> = entries
        .filter_map(|it| it.fields_v1.as_ref()?.0.get("f:data"))
        .collect();
    let is_gone = |key: &str| data.iter().all(|it| it.get(format!("f:{key}")).is_none());
    let keys = [ENSEMBLE, PASSWORD, DIGEST].into_iter();
    keys.filter(|key| !data.is_empty() && is_gone(key))
        .collect()
}

fn edited_identity(secret: &Secret) -> Identity {
    let (made, editor) = (
        unedited_identity(&secret.metadata),
        editor(&secret.metadata),
    );
    let uuid = secret.data.as_ref().and_then(|data| data.get(ENSEMBLE));
    let uuid = uuid.map(|it| String::from_utf8_lossy(&it.0).into_owned());
    let has = |key: &str| secret.data.as_ref().is_some_and(|it| it.contains_key(key));
    let keys = [ENSEMBLE, PASSWORD, DIGEST].into_iter();
    let changed = editor.and_then(|it| Some(it.time.as_ref()?.0.as_second()));
    Identity {
        lacks: keys.filter(|key| !has(key)).collect(),
        since: made.since.max(changed.unwrap_or(0)),
        edited: editor.map(|it| {
            (
                it.manager.clone().unwrap_or_default(),
                uuid.unwrap_or_default(),
            )
        }),
    }
}
