//! Predicts whether servers can be scheduled, from node labels, taints and size, and whether their
//! volumes can be provisioned. Other workloads on the nodes are not considered.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Quantity;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::intent::placement::Toleration;
use crate::ensemble::settings::servers::STORAGE_CLASS;

/// The taint effect that does not prevent scheduling.
const PREFER_NO_SCHEDULE: &str = "PreferNoSchedule";

/// A node of the cluster.
#[derive(Clone, Debug, Default)]
pub struct Node {
    /// Whether the node is unschedulable (`kubectl cordon`).
    pub(crate) cordoned: bool,
    /// The node's labels.
    pub(crate) labels: BTreeMap<String, String>,
    /// The node's taints.
    pub(crate) taints: Vec<Taint>,
    /// The allocatable memory, if known.
    pub(crate) memory: Option<Quantity>,
    /// The allocatable CPU, if known.
    pub(crate) cpu: Option<Quantity>,
}

/// A taint of a node.
#[derive(Clone, Debug, Default)]
pub(crate) struct Taint {
    /// The taint's key.
    pub(crate) key: String,
    /// The taint's value, which may be empty.
    pub(crate) value: String,
    /// `NoSchedule`, `PreferNoSchedule` or `NoExecute`.
    pub(crate) effect: String,
}

impl Node {
    /// Returns whether a server could be scheduled on this node if the node were empty.
    pub(crate) fn takes(&self, ensemble: &Ensemble) -> bool {
        let placement = &ensemble.placement;
        let mut wanted = placement.node_selector.iter();
        let mut taints = self
            .taints
            .iter()
            .filter(|taint| taint.effect != PREFER_NO_SCHEDULE);
        let is_tolerated =
            |taint: &Taint| placement.tolerations.iter().any(|it| tolerates(it, taint));
        let fits =
            |wanted: &Quantity, has: &Option<Quantity>| has.as_ref().is_none_or(|it| wanted <= it);
        !self.cordoned
            && wanted.all(|(key, value)| self.labels.get(key) == Some(value))
            && taints.all(is_tolerated)
            && fits(&ensemble.memory, &self.memory)
            && ensemble
                .cpu_request()
                .is_none_or(|cpu| fits(cpu, &self.cpu))
    }
}

/// Counts the eligible nodes, or their topology domains if anti-affinity requires a topology key.
pub(crate) fn places(ensemble: &Ensemble, nodes: &[Node]) -> usize {
    let fit = nodes.iter().filter(|it| it.takes(ensemble));
    match ensemble
        .placement
        .topology_keys
        .first()
        .filter(|_| requires_anti_affinity(ensemble))
    {
        Some(key) => fit
            .filter_map(|node| node.labels.get(key))
            .collect::<BTreeSet<_>>()
            .len(),
        None => fit.count(),
    }
}

fn requires_anti_affinity(ensemble: &Ensemble) -> bool {
    ensemble.placement.anti_affinity == AntiAffinity::Required
}

/// Explains why a server would be unschedulable on `nodes`, if any would.
pub(crate) fn node_problem(ensemble: &Ensemble, nodes: &[Node]) -> Option<String> {
    let (places, servers) = (places(ensemble, nodes), ensemble.roles().len());
    if !nodes.iter().any(|it| it.takes(ensemble)) {
        return Some(
            "no node can run a server: each is cordoned, too small, lacks a label, or has a taint \
             that is not tolerated"
                .to_owned(),
        );
    }
    // Anti-affinity does not constrain nodes that lack the topology label.
    let key = ensemble.placement.topology_keys.first();
    let is_free =
        |node: &Node| node.takes(ensemble) && key.is_some_and(|key| !node.labels.contains_key(key));
    (requires_anti_affinity(ensemble) && places < servers && !nodes.iter().any(is_free)).then(
        || {
            format!(
                "{servers} servers must be kept apart, and there are only {places} places for them"
            )
        },
    )
}

/// Explains why no StorageClass would provision the volumes, if none would. `classes` holds
/// `(name, is_default)` pairs.
pub(crate) fn storage_class_problem(
    wanted: Option<&str>,
    classes: &[(String, bool)],
) -> Option<String> {
    let is_meant =
        |(name, is_default): &(String, bool)| wanted.map_or(*is_default, |it| it == name);
    (!classes.iter().any(is_meant)).then(|| match wanted {
        Some(class) => format!(
            "there is no StorageClass {class}: the servers wait until there are volumes of that \
             class"
        ),
        None => format!(
            "the cluster has no default StorageClass: name one with {STORAGE_CLASS}, or the \
             servers wait for volumes"
        ),
    })
}

fn tolerates(toleration: &Toleration, taint: &Taint) -> bool {
    let is = |wanted: &Option<String>, has: &str| wanted.as_ref().is_none_or(|it| it == has);
    is(&toleration.key, &taint.key)
        && is(&toleration.value, &taint.value)
        && is(&toleration.effect, &taint.effect)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns whether the node fits a server after `change` is applied to the ensemble.
    fn takes(node: &Node, change: impl FnOnce(&mut Ensemble)) -> bool {
        let mut ensemble = Ensemble::new("zk".parse().unwrap());
        change(&mut ensemble);
        node.takes(&ensemble)
    }

    #[test]
    fn by_size_and_labels() {
        let node = Node {
            labels: [("disk".to_owned(), "ssd".to_owned())].into(),
            memory: Some("4000000Ki".parse().unwrap()),
            cpu: Some("1930m".parse().unwrap()),
            ..Node::default()
        };
        let select = |value: &str| {
            let selector = [("disk".to_owned(), value.to_owned())].into();
            takes(&node, |it| it.placement.node_selector = selector)
        };
        assert!(takes(&node, |_| ()) && select("ssd") && !select("hdd"));
        assert!(!takes(&node, |it| it.memory = "4Gi".parse().unwrap()));
        let cpu = |cores: &str| takes(&node, |it| it.cpu = Some(cores.parse().unwrap()));
        assert!(cpu("1900m") && !cpu("2"));
        let cordoned = Node {
            cordoned: true,
            ..node
        };
        assert!(!takes(&cordoned, |_| ()));
    }

    #[test]
    fn by_taints() {
        let tainted = |effect: &str| Node {
            taints: vec![Taint {
                key: "for".to_owned(),
                value: "web".to_owned(),
                effect: effect.to_owned(),
            }],
            ..Node::default()
        };
        let node = tainted("NoSchedule");
        let tolerate = |key: Option<&str>, value: Option<&str>, effect: Option<&str>| {
            let [key, value, effect] = [key, value, effect].map(|it| it.map(str::to_owned));
            let toleration = Toleration { key, value, effect };
            takes(&node, |it| it.placement.tolerations = vec![toleration])
        };
        assert!(!takes(&node, |_| ()) && takes(&tainted(PREFER_NO_SCHEDULE), |_| ()));
        assert!(tolerate(None, None, None) && tolerate(Some("for"), Some("web"), None));
        assert!(!tolerate(Some("for"), Some("db"), None));
        assert!(!tolerate(Some("for"), None, Some("NoExecute")));
    }
}
