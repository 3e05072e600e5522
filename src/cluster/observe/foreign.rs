//! Collects drift: external edits to an ensemble's StatefulSets, Services, ConfigMaps and
//! disruption budget, and pods that pose as its servers.

use crate::cluster::observe::kept::About;
use crate::cluster::observe::kept::Budget;
use crate::cluster::observe::lists::Lists;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::observed;
use crate::ensemble::observed::Foreign;
use crate::ensemble::observed::Stranger;
use crate::manifest::services::selects;

pub(crate) fn of(listed: &Lists, of_it: &dyn Fn(&About) -> bool) -> Vec<Foreign> {
    let sets = listed.stateful_sets.iter().map(|set| &set.about);
    let services = listed.services.iter().map(|service| &service.about);
    let budgets = listed.budgets.iter().flatten().map(|budget| &budget.about);
    let maps = listed.config_maps.iter().flatten().map(|map| &map.about);
    let all = sets.chain(services).chain(budgets).chain(maps);
    let ours = all.filter(|about| of_it(about));
    ours.flat_map(|about| about.foreign.clone()).collect()
}

/// Returns the pods, with their owners, that have a managed ensemble's labels but are not named
/// after its StatefulSets.
pub(crate) fn strangers(
    listed: &Lists,
    name: &EnsembleName,
    of_it: &dyn Fn(&About) -> bool,
) -> Vec<Stranger> {
    let prefix = format!("{name}-server-");
    let pods = listed.pods.iter().filter(|pod| of_it(&pod.about));
    let pods = pods.map(|pod| &pod.fact.facts);
    let strange = pods.filter(|pod| !pod.name.starts_with(&prefix) && !pod.has_ended());
    let stranger = |pod: &observed::Pod| Stranger {
        pod: pod.name.clone(),
        owner: pod.owner.clone(),
    };
    strange.map(stranger).collect()
}

/// Whether the disruption budget's selector was edited so that it misses a server's pod.
pub(crate) fn strays(
    budget: &Budget,
    listed: &Lists,
    name: &EnsembleName,
    of_it: &dyn Fn(&About) -> bool,
) -> bool {
    let other = budget
        .selector
        .as_ref()
        .filter(|it| **it != labels::selector(name));
    let mut pods = listed
        .pods
        .iter()
        .filter(|pod| of_it(&pod.about) && pod.about.server.is_some());
    other.is_some_and(|selector| pods.any(|pod| !selects(selector, &pod.fact.labels)))
}
