//! Reads and writes objects of any kind in the cluster's namespace.

use http::Request;
use http::StatusCode;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ApiResource;
use kube::api::DeleteParams;
use kube::api::DynamicObject;
use kube::api::ListParams;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::Preconditions;
use kube::client::Body;
use kube::core::Status;
use serde::Deserialize;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;

impl Cluster {
    pub(crate) async fn get<K: Object>(&self, name: &str) -> Result<Option<K>, Fault> {
        let api = self.api::<K>();
        Ok(api.get_opt(name).await?)
    }

    /// Reads one object with the right to list its kind.
    pub(crate) async fn listed<K: Object>(&self, name: &str) -> Result<Option<K>, Fault> {
        let named = ListParams::default().fields(&format!("metadata.name={name}"));
        Ok(lists::list(&self.api::<K>(), &named).await?.pop())
    }

    pub(crate) async fn list_all<K: Object>(&self) -> Result<Vec<K>, Fault> {
        let api = self.api::<K>();
        lists::list(&api, &ListParams::default()).await
    }

    pub(crate) async fn list_labelled<K: Object>(&self, selector: &str) -> Result<Vec<K>, Fault> {
        lists::list(&self.api(), &ListParams::default().labels(selector)).await
    }

    /// Lists the ensemble's objects of one kind by their instance label.
    pub(crate) async fn list_of_ensemble<K: Object>(
        &self,
        name: &EnsembleName,
    ) -> Result<Vec<K>, Fault> {
        let selector = format!("{}={name}", labels::INSTANCE);
        let mut objects: Vec<K> =
            lists::list(&self.api(), &ListParams::default().labels(&selector)).await?;
        objects.retain(|it| name.owns(K::KIND, it.meta().name.as_deref().unwrap_or_default()));
        Ok(objects)
    }

    /// Lists the ensemble's objects of one kind, without others that have its labels.
    pub(crate) async fn list_own<K: Object>(&self, name: &EnsembleName) -> Result<Vec<K>, Fault> {
        let mut objects = lists::list(&self.api::<K>(), &ensemble_selector(name)).await?;
        objects.retain(|it| name.owns(K::KIND, &it.name_any()));
        Ok(objects)
    }

    /// Applies an object. Returns its new metadata and whether it was created.
    pub(crate) async fn server_side_apply<K: Object>(
        &self,
        object: &K,
        params: &PatchParams,
    ) -> Result<(ObjectMeta, bool), Fault> {
        let request = kube::core::Request::new(K::url_path(&(), Some(&self.namespace)));
        let request = request
            .patch(&object.name_any(), params, &Patch::Apply(object))
            .map_err(|error| Fault::Answer(error.to_string()))?;
        self.send_apply(request).await
    }

    pub(super) async fn send_apply(
        &self,
        request: Request<Vec<u8>>,
    ) -> Result<(ObjectMeta, bool), Fault> {
        let answer = self.client.send(request.map(Body::from)).await?;
        let code = answer.status();
        let body = answer.into_body().collect_bytes().await?;
        let text = String::from_utf8_lossy(&body);
        if !code.is_success() {
            return Err(response_fault(code, &text));
        }
        let ApplyResponse { metadata } =
            serde_json::from_str(&text).map_err(|error| Fault::Answer(error.to_string()))?;
        Ok((metadata, code == StatusCode::CREATED))
    }

    pub(crate) async fn delete_if_exists<K: Object>(
        &self,
        name: &str,
        params: &DeleteParams,
    ) -> Result<(), Fault> {
        let deleted = self.api::<K>().delete(name, params).await;
        ignore_not_found(deleted.map(drop))
    }

    /// Leaves an object that merely has this name.
    pub(crate) async fn delete_if_labelled<K: Object>(
        &self,
        name: &str,
        label: &str,
    ) -> Result<(), Fault> {
        self.delete_if(name, |it: &K| it.labels().contains_key(label))
            .await
    }

    /// Deletes the object that was examined, and never a successor with its name.
    pub(crate) async fn delete_if<K: Object>(
        &self,
        name: &str,
        is_meant: impl Fn(&K) -> bool,
    ) -> Result<(), Fault> {
        let Some(live) = self.get(name).await?.filter(is_meant) else {
            return Ok(());
        };
        let preconditions = Preconditions {
            uid: live.uid(),
            resource_version: None,
        };
        let params = DeleteParams::background().preconditions(preconditions);
        match self.delete_if_exists::<K>(name, &params).await {
            Err(Fault::Conflict { .. }) => Ok(()),
            result => result,
        }
    }

    pub(crate) fn dynamic_api(&self, resource: &ApiResource) -> Api<DynamicObject> {
        Api::namespaced_with(self.client.clone(), &self.namespace, resource)
    }
}

/// Selects an ensemble's objects by label.
pub(super) fn ensemble_selector(name: &EnsembleName) -> ListParams {
    let (by, manager, instance) = (labels::MANAGED_BY, labels::MANAGER, labels::INSTANCE);
    ListParams::default().labels(&format!("{by}={manager},{instance}={name}"))
}

pub(super) fn ignore_not_found(result: Result<(), kube::Error>) -> Result<(), Fault> {
    match result.map_err(Fault::from) {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(()),
    }
}

/// The only part of the response that is needed.
#[derive(Deserialize)]
struct ApplyResponse {
    metadata: ObjectMeta,
}

/// The reason that kube reports for an error body that is not a `Status`.
const NO_STATUS: &str = "Failed to parse error data";

fn response_fault(code: StatusCode, text: &str) -> Fault {
    let status = serde_json::from_str::<Status>(text)
        .unwrap_or_else(|_| Status::failure(text.trim(), NO_STATUS).with_code(code.as_u16()));
    Fault::from(kube::Error::Api(status.boxed()))
}
