//! Sends a server-side apply request and reports whether it created the object. Only the status
//! code shows that (201 instead of 200), and kube's `Api` does not expose it.

use http::Request;
use http::StatusCode;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::client::Body;
use kube::core::Status;
use serde::Deserialize;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;

/// The only part of the response that is needed.
#[derive(Deserialize)]
struct ApplyResponse {
    metadata: ObjectMeta,
}

/// The reason that kube reports for an error body that is not a `Status`.
const NO_STATUS: &str = "Failed to parse error data";

impl Cluster {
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

    async fn send_apply(&self, request: Request<Vec<u8>>) -> Result<(ObjectMeta, bool), Fault> {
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
}

fn response_fault(code: StatusCode, text: &str) -> Fault {
    let status = serde_json::from_str::<Status>(text)
        .unwrap_or_else(|_| Status::failure(text.trim(), NO_STATUS).with_code(code.as_u16()));
    Fault::from(kube::Error::Api(status.boxed()))
}
