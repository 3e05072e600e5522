//! Reads, applies and deletes monitoring objects, whose CRDs may not be installed.

use kube::Api;
use kube::api::ApiResource;
use kube::api::DeleteParams;
use kube::api::DynamicObject;
use kube::api::GroupVersionKind;
use kube::api::ListParams;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::ensemble::intent::labels;

/// What the cluster has under the kind and name of a document.
pub(crate) enum Lookup {
    Found(Value),
    Missing,
    UnknownKind,
}

/// Uses a list, whose 404 can only mean that the kind is unknown.
pub(crate) async fn monitoring_object(
    cluster: &Cluster,
    document: &Value,
) -> Result<Lookup, Fault> {
    let (api, name) = locate_document(cluster, document);
    let params = ListParams::default().fields(&format!("metadata.name={name}"));
    match api.list(&params).await.map_err(Fault::from) {
        Ok(list) => Ok(list
            .items
            .first()
            .map_or(Lookup::Missing, |it| Lookup::Found(json!(it)))),
        Err(Fault::NotFound { .. } | Fault::Server { code: 404, .. }) => Ok(Lookup::UnknownKind),
        // The API server checks permissions first, and no built-in role covers an unknown kind.
        Err(fault) if fault.is_forbidden() && lacks_group_of(cluster, document).await => {
            Ok(Lookup::UnknownKind)
        }
        Err(fault) => Err(fault),
    }
}

pub(crate) async fn apply_monitoring_object(
    cluster: &Cluster,
    document: &Value,
) -> Result<(), Fault> {
    let (api, name) = locate_document(cluster, document);
    let params = PatchParams::apply(labels::MANAGER).force();
    api.patch(name, &params, &Patch::Apply(document)).await?;
    Ok(())
}

pub(crate) async fn delete_monitoring_object(
    cluster: &Cluster,
    document: &Value,
) -> Result<(), Fault> {
    let (api, name) = locate_document(cluster, document);
    match api
        .delete(name, &DeleteParams::background())
        .await
        .map_err(Fault::from)
    {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(()),
    }
}

async fn lacks_group_of(cluster: &Cluster, document: &Value) -> bool {
    let Some((group, _)) = document["apiVersion"]
        .as_str()
        .and_then(|it| it.split_once('/'))
    else {
        return false;
    };
    let served = cluster.client.list_api_groups().await;
    served.is_ok_and(|all| all.groups.iter().all(|it| it.name != group))
}

fn locate_document<'a>(cluster: &Cluster, document: &'a Value) -> (Api<DynamicObject>, &'a str) {
    let [version, kind, name] = [
        &document["apiVersion"],
        &document["kind"],
        &document["metadata"]["name"],
    ]
    .map(|it| it.as_str().unwrap_or_default());
    let (group, version) = version.split_once('/').unwrap_or(("", version));
    let resource = ApiResource::from_gvk(&GroupVersionKind::gvk(group, version, kind));
    (cluster.dynamic_api(&resource), name)
}
