//! Collects drift: external edits to an ensemble's StatefulSets, Services, ConfigMaps and
//! disruption budget, and pods that pose as its servers.

use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::observed;
use crate::ensemble::observed::ExternalEdit;
use crate::ensemble::observed::StrayPod;
use crate::ensemble::selectors::selects;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Budget;
use crate::observation::object_summary::Metadata;

pub(crate) fn external_edits(
    listed: &ObjectLists,
    of_it: &dyn Fn(&Metadata) -> bool,
) -> Vec<ExternalEdit> {
    let sets = listed.stateful_sets.iter().map(|set| &set.meta);
    let services = listed.services.iter().map(|service| &service.meta);
    let budgets = listed.budgets.iter().flatten().map(|budget| &budget.meta);
    let maps = listed.config_maps.iter().flatten().map(|map| &map.meta);
    let all = sets.chain(services).chain(budgets).chain(maps);
    let ours = all.filter(|about| of_it(about));
    ours.flat_map(|about| about.external_edits.clone())
        .collect()
}

/// Returns the pods, with their owners, that have a managed ensemble's labels but are not named
/// after its StatefulSets.
pub(crate) fn unexpected_pods(
    listed: &ObjectLists,
    name: &EnsembleName,
    of_it: &dyn Fn(&Metadata) -> bool,
) -> Vec<StrayPod> {
    let is_replica = |pod: &str| {
        pod.rsplit_once('-').is_some_and(|(set, ordinal)| {
            name.owns("StatefulSet", set) && ordinal.parse::<u32>().is_ok()
        })
    };
    let pods = listed.pods.iter().filter(|pod| of_it(&pod.meta));
    let pods = pods.map(|pod| &pod.fact.facts);
    let strange = pods.filter(|pod| !is_replica(&pod.name) && !pod.is_terminated());
    let stranger = |pod: &observed::Pod| StrayPod {
        pod: pod.name.clone(),
        owner: pod.owner.clone(),
    };
    strange.map(stranger).collect()
}

/// Whether the disruption budget's selector was edited so that it misses a server's pod.
pub(crate) fn budget_misses_pods(
    budget: &Budget,
    listed: &ObjectLists,
    name: &EnsembleName,
    of_it: &dyn Fn(&Metadata) -> bool,
) -> bool {
    let other = budget
        .selector
        .as_ref()
        .filter(|it| **it != labels::matching(labels::selector(name)));
    let mut pods = listed
        .pods
        .iter()
        .filter(|pod| of_it(&pod.meta) && pod.meta.server.is_some());
    other.is_some_and(|selector| pods.any(|pod| !selects(Some(selector), &pod.fact.labels)))
}
