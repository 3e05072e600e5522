//! Announces changes, and writes to what they rely on. An announcement is an annotation of the intent, written by
//! compare-and-set: of two concurrent ones, one learns that it came second. Knows how; not which change may be announced.

use std::collections::BTreeMap;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::authentication::v1::SelfSubjectReview;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use k8s_openapi::api::core::v1::Service;
use kube::Api;
use kube::ResourceExt as _;
use kube::api::ListParams;
use kube::api::Patch;
use kube::api::PatchParams;
use kube::api::PostParams;
use serde_json::Value;
use serde_json::json;

use crate::cluster::Cluster;
use crate::cluster::Env;
use crate::cluster::Object;
use crate::cluster::access::env;
use crate::cluster::change::intent::Written;
use crate::cluster::fault::Fault;
use crate::cluster::observe::assemble;
use crate::cluster::observe::lists;
use crate::ensemble::EnsembleName;
use crate::ensemble::change::Change;
use crate::ensemble::intent::labels;

/// An announced change, by which requests are held to it.
#[derive(Clone, Copy, Debug)]
pub struct Held<'a> {
    /// The ensemble.
    pub name: &'a EnsembleName,
    /// The announcement's id.
    pub id: &'a str,
}

/// What a change relies on, besides disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Relied {
    /// Disks alone.
    Disks,
    /// StatefulSets, too.
    Servers,
    /// Services, configuration and seal, too: all that another command may be about to delete.
    All,
}

impl Cluster {
    /// Announces a change in place of what was announced when it was looked at, or, with none, clears it.
    ///
    /// # Errors
    /// Any fault but that someone else was quicker; [`Fault::NotFound`] where there is no intent.
    pub(crate) async fn announce(
        &self,
        name: &EnsembleName,
        before: Option<&Change>,
        change: Option<&Change>,
    ) -> Result<Written, Fault> {
        let now = self.api::<ConfigMap>().get(&name.intent()).await?;
        if assemble::change(&now).as_ref() == before {
            self.announce_in(&now, change).await
        } else {
            Ok(Written::Stale)
        }
    }

    /// The same in an intent that was just read.
    async fn announce_in(
        &self,
        now: &ConfigMap,
        change: Option<&Change>,
    ) -> Result<Written, Fault> {
        let text = change.map_or(Value::Null, |change| annotation(change).into());
        let patch = json!({"metadata": {
            "uid": now.uid(),
            "resourceVersion": now.resource_version(),
            "annotations": {labels::CHANGE: text},
        }});
        let (params, patch) = (by_us(), Patch::Merge(patch));
        let api = self.api::<ConfigMap>();
        let set = api.patch(&now.name_any(), &params, &patch).await;
        match set.map_err(Fault::from) {
            Err(fault) if fault.is_conflict() => Ok(Written::Stale),
            result => result.map(|_| Written::Done),
        }
    }

    /// Announces what `by` makes of a change of ours, or clears it; none where another one is announced.
    ///
    /// # Errors
    /// Any fault; [`Fault::NotFound`] where there is no intent.
    pub(crate) async fn replace_announced(
        &self,
        ours: Held<'_>,
        by: impl FnOnce(Change) -> Option<Change>,
    ) -> Result<Option<Written>, Fault> {
        let now = self.api::<ConfigMap>().get(&ours.name.intent()).await?;
        match assemble::change(&now).filter(|change| change.id == ours.id) {
            Some(there) => self.announce_in(&now, by(there).as_ref()).await.map(Some),
            None => Ok(None),
        }
    }

    /// The change that is announced now.
    ///
    /// # Errors
    /// Any fault; [`Fault::NotFound`] where there is no intent.
    pub async fn announced(&self, name: &EnsembleName) -> Result<Option<Change>, Fault> {
        let now = self.api::<ConfigMap>().get(&name.intent()).await?;
        Ok(assemble::change(&now))
    }

    /// Whether our change is the announced one still.
    ///
    /// # Errors
    /// Any fault; [`Fault::Conflict`] where it is not.
    pub async fn hold(&self, held: Held<'_>) -> Result<(), Fault> {
        let announced = match self.announced(held.name).await {
            Err(fault) if fault.is_not_found() => None,
            announced => announced?,
        };
        if announced.is_some_and(|change| change.id == held.id) {
            Ok(())
        } else {
            Err(Fault::Conflict {
                message: "another change of the ensemble has been announced".to_owned(),
                owners: Vec::new(),
            })
        }
    }

    /// The same, of what is done for a change.
    pub(crate) async fn hold_if(&self, held: Option<Held<'_>>) -> Result<(), Fault> {
        match held {
            Some(held) => self.hold(held).await,
            None => Ok(()),
        }
    }

    /// Whether a change is known to be no longer announced. A conflict alone does not tell: it may have other causes.
    pub(crate) async fn has_ended(&self, held: Option<Held<'_>>) -> bool {
        self.hold_if(held)
            .await
            .is_err_and(|fault| fault.is_stale())
    }

    /// Writes to everything that a change relies on, so that whatever was decided before by what was seen then, and arrives
    /// late, fails with a conflict. What bears this id already is left alone.
    ///
    /// # Errors
    /// Any fault but that an object is gone.
    pub async fn fence(&self, held: Held<'_>, relied: Relied) -> Result<(), Fault> {
        self.mark::<PersistentVolumeClaim>(held).await?;
        if Relied::Servers <= relied {
            self.mark::<StatefulSet>(held).await?;
        }
        if Relied::All <= relied {
            self.mark::<Service>(held).await?;
            self.mark::<ConfigMap>(held).await?;
        }
        Ok(())
    }

    async fn mark<K: Object>(&self, held: Held<'_>) -> Result<(), Fault> {
        let api = self.api::<K>();
        let selector = format!(
            "{}={},{}={}",
            labels::MANAGED_BY,
            labels::MANAGER,
            labels::INSTANCE,
            held.name
        );
        let objects = lists::list(&api, &ListParams::default().labels(&selector)).await?;
        let is_marked = |object: &K| {
            object.annotations().get(labels::CHANGE).map(String::as_str) == Some(held.id)
        };
        let is_intent = |object: &K| object.name_any() == held.name.intent();
        for object in objects.iter().filter(|it| !is_marked(it) && !is_intent(it)) {
            let mark = BTreeMap::from([(labels::CHANGE, held.id)]);
            let patch = json!({"metadata": {"uid": object.uid(), "annotations": mark}});
            let (name, params, patch) = (object.name_any(), by_us(), Patch::Merge(patch));
            let marked = api.patch(&name, &params, &patch).await;
            match marked.map_err(Fault::from) {
                Err(fault) if !fault.is_not_found() && !fault.is_stale() => return Err(fault),
                _ => {}
            }
        }
        Ok(())
    }

    /// Our identity, as the API server reports it: every authenticated user may ask (`system:basic-user`). Otherwise this
    /// machine's user.
    pub async fn who(&self) -> String {
        let api: Api<SelfSubjectReview> = Api::all(self.client.clone());
        let params = PostParams::default();
        let review = api
            .create(&params, &SelfSubjectReview::default())
            .await
            .ok();
        let user = review.and_then(|review| review.status?.user_info?.username);
        user.unwrap_or_else(|| env::user_here(&Env::from_process()))
    }
}

/// As it stands in the annotation.
pub fn annotation(change: &Change) -> String {
    serde_json::to_string(change).unwrap_or_default()
}

fn by_us() -> PatchParams {
    PatchParams {
        field_manager: Some(labels::MANAGER.to_owned()),
        ..PatchParams::default()
    }
}
