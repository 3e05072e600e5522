//! Changes the intent by compare-and-set: of two commands at once the one that looked before the other wrote does nothing.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;
use kube::ResourceExt as _;
use kube::api::Patch;
use kube::api::PatchParams;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::assemble;
use crate::cluster::observe::facts;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::change::Change;
use crate::ensemble::intent::labels;
use crate::manifest::config_map;
use crate::manifest::identity;

/// Whether a compare-and-set was done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Written {
    /// It was.
    Done,
    /// Someone else has changed it since it was looked at.
    Stale,
}

impl Cluster {
    /// Writes the intent, and which servers go for good, if both still are as they were seen.
    ///
    /// # Errors
    /// Any fault except that someone else was quicker.
    pub(crate) async fn set_intent(
        &self,
        seen: &Observed,
        desired: &Ensemble,
        leaving: &BTreeSet<ServerId>,
    ) -> Result<Written, Fault> {
        let list = if leaving.is_empty() {
            Value::Null
        } else {
            identity::id_list(leaving.iter().copied()).into()
        };
        self.write_intent(seen, desired, None, json!({labels::LEAVING: list}))
            .await
    }

    /// Writes the intent, and keeps the observed one as the previous one, if it has not changed since. An intent whose own
    /// update was not finished is no way back: the one before it stays.
    ///
    /// # Errors
    /// Any fault except that someone else was quicker.
    pub(crate) async fn write_desired(
        &self,
        seen: &Observed,
        desired: &Ensemble,
    ) -> Result<Written, Fault> {
        let before = seen.ensemble().filter(|_| !seen.updating);
        self.write_intent(seen, desired, before, json!({labels::UPDATING: "true"}))
            .await
    }

    /// Records that all servers run the observed intent, if it has not changed since.
    ///
    /// # Errors
    /// Any fault except that someone else was quicker.
    pub(crate) async fn end_update(
        &self,
        seen: &Observed,
        desired: &Ensemble,
    ) -> Result<Written, Fault> {
        let none = json!({labels::UPDATING: Value::Null});
        self.write_intent(seen, desired, None, none).await
    }

    async fn write_intent(
        &self,
        seen: &Observed,
        desired: &Ensemble,
        before: Option<&Ensemble>,
        annotations: Value,
    ) -> Result<Written, Fault> {
        let api = self.api::<ConfigMap>();
        let now = api.get(&seen.name.intent()).await?;
        let same = assemble::intent(Some(&now)) == seen.intent
            && facts::ids(&now.metadata, labels::LEAVING) == seen.leaving
            && assemble::is_updating(&now) == seen.updating
            && is_same(assemble::change(&now).as_ref(), seen.change.as_ref());
        if !same {
            return Ok(Written::Stale);
        }
        let wanted = config_map::intent(desired, before);
        let patch = json!({
            "metadata": {
                "resourceVersion": now.resource_version(),
                "annotations": annotations,
                "labels": labels::versioned(desired),
            },
            "data": wanted.data,
        });
        let params = PatchParams {
            field_manager: Some(labels::MANAGER.to_owned()),
            ..PatchParams::default()
        };
        let (name, patch) = (seen.name.intent(), Patch::Merge(patch));
        match api.patch(&name, &params, &patch).await.map_err(Fault::from) {
            Err(fault) if fault.is_conflict() => Ok(Written::Stale),
            result => result.map(|_| Written::Done),
        }
    }
}

/// Whether it is the same announcement: its signs of life may be younger.
fn is_same(one: Option<&Change>, other: Option<&Change>) -> bool {
    one.map(|change| &change.id) == other.map(|change| &change.id)
}
