//! Finds the ConfigMaps and the disruption budget that only seem to be missing, because they have
//! lost the labels by which they are listed.

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::api::ListParams;

use crate::cluster::Cluster;
use crate::cluster::Object;
use crate::cluster::fault::Fault;
use crate::cluster::observe::lists;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Fact;
use crate::observation::object_facts::externally_edited_fields::is_written_by_plugin;
use crate::observation::object_facts::is_ours;
use crate::observation::object_facts::label;
use crate::observation::object_facts::qualified_name;

/// Sends no request unless one of them is missing.
pub(crate) async fn add_unlabelled(cluster: &Cluster, seen: &mut Observed) {
    let (name, Fact::Known(present)) = (&seen.name, &seen.config_maps) else {
        return;
    };
    let find = async {
        let mut found = Vec::new();
        // A command that has just written the seal knows of it without having listed it.
        let seal = seen.sealed.is(&false).then(|| name.seal());
        for map in [name.intent(), name.addresses()].into_iter().chain(seal) {
            if !present.contains(&map) {
                found.extend(unlabelled::<ConfigMap>(cluster, name, &map).await?);
            }
        }
        if seen.budget.is(&None) && seen.wants_budget() {
            found.extend(unlabelled::<PodDisruptionBudget>(cluster, name, name.as_str()).await?);
        }
        Ok::<_, Fault>(found)
    };
    seen.inspection.unlabelled = find.await.map_or(Fact::Unknown, Fact::Known);
}

async fn unlabelled<K: Object>(
    cluster: &Cluster,
    ensemble: &EnsembleName,
    name: &str,
) -> Result<Option<String>, Fault> {
    let named = ListParams::default().fields(&format!("metadata.name={name}"));
    let found = lists::list(&cluster.api::<K>(), &named).await?.pop();
    let is_lost = |object: &K| {
        // The intent of an ensemble named `zk-founded` has the name of the seal of `zk`.
        let other = label(object.meta(), labels::INSTANCE).and_then(|it| it.parse().ok());
        let is_of_other = |it: EnsembleName| it != *ensemble && it.owns(K::KIND, name);
        is_written_by_plugin(object.meta())
            && !is_ours(object.meta(), ensemble)
            && !other.is_some_and(is_of_other)
    };
    Ok(found.filter(is_lost).map(|it| qualified_name(&it)))
}
