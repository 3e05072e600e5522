//! Lists the Kubernetes objects and events of ensembles in pages, and holds the default page size.

use std::fmt::Debug;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Event;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::Api;
use kube::Client;
use kube::Resource;
use kube::api::ListParams;
use kube::api::ObjectList;
use serde::de::DeserializeOwned;

use crate::cluster::fault::Fault;
use crate::ensemble::Permission;
use crate::ensemble::intent::labels;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary;
use crate::observation::object_summary::Fact;
use crate::observation::object_summary::Summary;

/// The default page size (kubectl's `--chunk-size`).
pub(crate) const CHUNK: u32 = 500;

/// Selects the ensembles to list.
#[derive(Clone, Debug)]
pub(crate) struct Scope {
    /// The namespace, or `None` for all namespaces.
    pub(crate) namespace: Option<String>,
    /// Restricts the scope to one instance label.
    pub(crate) instance: Option<String>,
    /// An additional label selector.
    pub(crate) selector: Option<String>,
    /// The page size; 0 disables pagination.
    pub(crate) chunk: u32,
}

impl Default for Scope {
    fn default() -> Self {
        Self {
            namespace: None,
            instance: None,
            selector: None,
            chunk: CHUNK,
        }
    }
}

impl Scope {
    /// Lists the pods. They come first, so that servers can be probed while the rest is fetched. A
    /// missing permission is an error here, since nothing can be observed without pods.
    pub(crate) async fn pods(
        &self,
        client: &Client,
    ) -> Result<Vec<Summary<object_summary::Pod>>, Fault> {
        let convention = format!("{}={}", labels::NAME, labels::POD);
        list_summaries(&self.api(client), &self.labelled(&convention)).await
    }

    /// Lists all other kinds, in as many round trips as the probes beside it take. A missing permission
    /// is recorded, not returned as an error.
    pub(crate) async fn list_except_pods(&self, client: &Client) -> Result<ObjectLists, Fault> {
        let ours = self.labelled(&format!("{}={}", labels::MANAGED_BY, labels::MANAGER));
        let mut listed = ObjectLists::default();
        let missing = &mut listed.missing_rights;
        listed.config_maps = unless_forbidden(
            missing,
            "configmaps",
            list_summaries(&self.api(client), &ours).await,
        )?;
        listed.stateful_sets = unless_forbidden(
            missing,
            "statefulsets.apps",
            list_summaries(&self.api(client), &ours).await,
        )?
        .unwrap_or_default();
        listed.claims = unless_forbidden(
            missing,
            "persistentvolumeclaims",
            list_summaries(&self.api(client), &ours).await,
        )?
        .unwrap_or_default();
        let services = match (&self.instance, &self.selector) {
            (Some(_), _) => ours.clone(),
            (None, Some(selector)) => self.params().labels(selector),
            (None, None) => self.params(),
        };
        let all = self.params();
        let apis = (self.api(client), self.api(client));
        let (services, budgets) = futures::join!(
            Box::pin(list_summaries(&apis.0, &services)),
            Box::pin(list_summaries(&apis.1, &all))
        );
        listed.services = unless_forbidden(missing, "services", services)?.unwrap_or_default();
        listed.budgets = unless_forbidden(missing, "poddisruptionbudgets.policy", budgets)?;
        if let Some(budgets) = &mut listed.budgets {
            listed.all_budgets = budgets.as_slice().into();
            budgets.retain(|it| it.meta.is_managed);
        }
        Ok(listed)
    }

    /// Lists the objects with these labels. Empty if listing is forbidden.
    pub(crate) async fn with_labels<T: Fact>(
        &self,
        client: &Client,
        labels: &str,
    ) -> Result<Vec<Summary<T>>, Fault>
    where
        T::Object: Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>,
    {
        let found = list_summaries(&self.api(client), &self.labelled(labels)).await;
        let found = unless_forbidden(&mut Vec::new(), "", found)?;
        Ok(found.unwrap_or_default())
    }

    /// Lists all objects of a kind. Returns `None` on any error.
    pub(crate) async fn all<T: Fact>(&self, client: &Client) -> Option<Vec<Summary<T>>>
    where
        T::Object: Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>,
    {
        list_summaries(&self.api(client), &self.params()).await.ok()
    }

    /// Repeats every list request except for pods, to obtain the error of the first forbidden one.
    pub(crate) async fn check_list_access(&self, client: &Client) -> Result<(), Fault> {
        let ours = self.labelled(&format!("{}={}", labels::MANAGED_BY, labels::MANAGER));
        list::<ConfigMap>(&self.api(client), &ours).await?;
        list::<StatefulSet>(&self.api(client), &ours).await?;
        list::<PersistentVolumeClaim>(&self.api(client), &ours).await?;
        list::<Service>(&self.api(client), &ours).await?;
        list::<PodDisruptionBudget>(&self.api(client), &ours).await?;
        Ok(())
    }

    pub(super) fn api<K>(&self, client: &Client) -> Api<K>
    where
        K: Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>,
    {
        match &self.namespace {
            Some(namespace) => Api::namespaced(client.clone(), namespace),
            None => Api::all(client.clone()),
        }
    }

    pub(super) fn params(&self) -> ListParams {
        ListParams::default().limit(self.chunk)
    }

    fn labelled(&self, first: &str) -> ListParams {
        let instance = self
            .instance
            .as_ref()
            .map(|name| format!("{}={name}", labels::INSTANCE));
        let parts = [Some(first.to_owned()), instance, self.selector.clone()];
        self.params()
            .labels(&parts.into_iter().flatten().collect::<Vec<_>>().join(","))
    }
}

/// Fetches all pages of a list. Starts over if the continue token expires.
pub(crate) async fn list<K>(api: &Api<K>, params: &ListParams) -> Result<Vec<K>, Fault>
where
    K: Resource + Clone + DeserializeOwned,
{
    list_pages(api, params).await
}

/// Like `list`, but retains only a summary of each object.
pub(crate) async fn list_summaries<T: Fact>(
    api: &Api<T::Object>,
    params: &ListParams,
) -> Result<Vec<Summary<T>>, Fault> {
    list_pages(api, params).await
}

async fn list_pages<K, T>(api: &Api<K>, params: &ListParams) -> Result<Vec<T>, Fault>
where
    K: Resource + Clone,
    T: Clone + DeserializeOwned,
{
    let mut params = params.clone();
    params.limit.get_or_insert(CHUNK);
    let mut items = Vec::new();
    loop {
        let page = match page(api, &params).await {
            Err(Fault::Gone(_)) if params.continue_token.is_some() => {
                params.continue_token = None;
                items.clear();
                continue;
            }
            page => page?,
        };
        items.extend(page.items);
        match page.metadata.continue_.filter(|token| !token.is_empty()) {
            Some(token) => params = params.continue_token(&token),
            None => return Ok(items),
        }
    }
}

async fn page<K, T>(api: &Api<K>, params: &ListParams) -> Result<ObjectList<T>, Fault>
where
    K: Resource + Clone,
    T: Clone + DeserializeOwned,
{
    let request = kube::core::Request::new(api.resource_url()).list(params);
    let request = request.map_err(kube::Error::BuildRequest)?;
    Ok(api.clone().into_client().request(request).await?)
}

/// Turns a forbidden list into `None` and records the missing permission.
fn unless_forbidden<T>(
    missing: &mut Vec<Permission>,
    resource: &str,
    result: Result<T, Fault>,
) -> Result<Option<T>, Fault> {
    match result {
        Err(fault) if fault.is_forbidden() => {
            missing.push(Permission::new("list", resource));
            Ok(None)
        }
        result => result.map(Some),
    }
}

/// The kind, name and UID of an event's object. The UID distinguishes it from earlier objects with
/// the same name.
pub(crate) type Subject<'a> = (&'a str, &'a str, &'a str);

/// Returns the newest matching event about an object. `None` if there is none or listing fails.
pub(crate) async fn last_event(
    client: &Client,
    namespace: &str,
    (kind, name, uid): Subject<'_>,
    wanted: impl Fn(&Event) -> bool,
) -> Option<Event> {
    let found = events(client, namespace, kind, name).await?;
    let of_it = |event: &Event| {
        let about = event.involved_object.uid.as_deref();
        about.is_none_or(|about| about == uid) && wanted(event)
    };
    found.into_iter().filter(of_it).max_by_key(time_of)
}

/// Returns the events of every object that has had this name. `None` if listing fails.
pub(crate) async fn events(
    client: &Client,
    namespace: &str,
    kind: &str,
    name: &str,
) -> Option<Vec<Event>> {
    let events: Api<Event> = Api::namespaced(client.clone(), namespace);
    let fields = format!("involvedObject.kind={kind},involvedObject.name={name}");
    let found = list(&events, &ListParams::default().fields(&fields)).await;
    found.ok()
}

/// Returns the time of an event's last occurrence.
pub(crate) fn time_of(event: &Event) -> Option<jiff::Timestamp> {
    let last = event.last_timestamp.as_ref().map(|time| time.0);
    last.or(event.event_time.as_ref().map(|time| time.0))
}
