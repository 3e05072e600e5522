//! Partitions the object lists by ensemble, so that assembling one ensemble does not scan the
//! objects of all.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::observation::manual_ensembles;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Metadata;

/// The object lists, partitioned by ensemble.
pub(crate) struct Partitions {
    /// Keyed by namespace and instance label. A missing label is the empty string.
    labelled: BTreeMap<(String, String), ObjectLists>,
    /// All objects of each namespace with a manually created ensemble, whose objects have no
    /// distinguishing label.
    by_namespace: BTreeMap<String, ObjectLists>,
    /// The namespaces and names of manually created ensembles.
    manual: BTreeSet<(String, String)>,
    /// The lists for an ensemble without objects.
    empty: ObjectLists,
}

impl Partitions {
    pub(crate) fn new(listed: ObjectLists) -> Self {
        let mut parts = Self {
            labelled: BTreeMap::new(),
            by_namespace: BTreeMap::new(),
            manual: manual_ensembles::names(&listed).collect(),
            empty: listed.without_objects(),
        };
        parts.distribute(listed);
        parts.collect_namespaces();
        parts
    }

    /// Takes the objects relevant to an ensemble. Call it once per ensemble.
    pub(crate) fn take(&mut self, namespace: &str, name: &str) -> ObjectLists {
        let key = (namespace.to_owned(), name.to_owned());
        let part = if self.manual.contains(&key) {
            self.by_namespace.get(namespace).cloned()
        } else {
            self.labelled.remove(&key)
        };
        part.unwrap_or_else(|| self.empty.clone())
    }

    fn distribute(&mut self, listed: ObjectLists) {
        let ObjectLists {
            pods,
            config_maps,
            stateful_sets,
            claims,
            services,
            budgets,
            all_budgets: _,
            missing_rights: _,
        } = listed;
        for pod in pods {
            self.partition_mut(&pod.meta).pods.push(pod);
        }
        for map in config_maps.into_iter().flatten() {
            self.partition_mut(&map.meta)
                .config_maps
                .get_or_insert_default()
                .push(map);
        }
        for set in stateful_sets {
            self.partition_mut(&set.meta).stateful_sets.push(set);
        }
        for claim in claims {
            self.partition_mut(&claim.meta).claims.push(claim);
        }
        for service in services {
            self.partition_mut(&service.meta).services.push(service);
        }
        for budget in budgets.into_iter().flatten() {
            self.partition_mut(&budget.meta)
                .budgets
                .get_or_insert_default()
                .push(budget);
        }
    }

    fn partition_mut(&mut self, about: &Metadata) -> &mut ObjectLists {
        let instance = about.instance.clone().unwrap_or_default();
        let part = self.labelled.entry((about.namespace.clone(), instance));
        part.or_insert_with(|| self.empty.clone())
    }

    fn collect_namespaces(&mut self) {
        let namespaces: BTreeSet<&String> =
            self.manual.iter().map(|(namespace, _)| namespace).collect();
        for ((namespace, _), part) in &self.labelled {
            if namespaces.contains(namespace) {
                let whole = self.by_namespace.entry(namespace.clone());
                whole
                    .or_insert_with(|| self.empty.clone())
                    .add(part.clone());
            }
        }
    }
}

impl ObjectLists {
    /// Returns empty lists that preserve which kinds could be listed.
    fn without_objects(&self) -> Self {
        Self {
            config_maps: self.config_maps.as_ref().map(|_| Vec::new()),
            budgets: self.budgets.as_ref().map(|_| Vec::new()),
            all_budgets: self.all_budgets.clone(),
            missing_rights: self.missing_rights.clone(),
            ..Self::default()
        }
    }

    fn add(&mut self, other: Self) {
        self.pods.extend(other.pods);
        self.stateful_sets.extend(other.stateful_sets);
        self.claims.extend(other.claims);
        self.services.extend(other.services);
        add(&mut self.config_maps, other.config_maps);
        add(&mut self.budgets, other.budgets);
    }
}

fn add<T>(list: &mut Option<Vec<T>>, more: Option<Vec<T>>) {
    if let (Some(list), Some(more)) = (list, more) {
        list.extend(more);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use serde::de::DeserializeOwned;
    use serde_json::json;

    use crate::ensemble::intent::labels;

    fn object<K: DeserializeOwned>(namespace: &str, name: &str, instance: Option<&str>) -> K {
        let labels = instance.map(|instance| json!({labels::INSTANCE: instance}));
        let metadata = json!({"namespace": namespace, "name": name, "labels": labels});
        serde_json::from_value(json!({"metadata": metadata})).unwrap()
    }

    fn names(listed: &ObjectLists) -> Vec<&str> {
        let pods = listed.pods.iter().map(|pod| &pod.meta);
        let services = listed.services.iter().map(|service| &service.meta);
        let names = pods.chain(services);
        names.map(|it| it.name.as_str()).collect()
    }

    /// A manually created ensemble gets its whole namespace, since its Services may select any pod
    /// there.
    #[test]
    fn every_ensemble_has_all_that_speaks_of_it() {
        let pods = vec![
            object("a", "zk-1", Some("zk")),
            object("a", "loose", None),
            object("b", "zk-2", Some("zk")),
        ];
        let services = vec![
            object("a", "old-peer-1", None),
            object("a", "zk-client", Some("zk")),
        ];
        let mut parts = Partitions::new(ObjectLists {
            pods,
            services,
            budgets: Some(Vec::new()),
            ..ObjectLists::default()
        });
        assert_eq!(names(&parts.take("a", "zk")), ["zk-1", "zk-client"]);
        assert_eq!(names(&parts.take("b", "zk")), ["zk-2"]);
        assert_eq!(
            names(&parts.take("a", "old")),
            ["loose", "zk-1", "old-peer-1", "zk-client"]
        );
        let nothing = parts.take("a", "none");
        assert!(names(&nothing).is_empty());
        // A forbidden list differs from an empty one.
        assert!(nothing.budgets.is_some() && nothing.config_maps.is_none());
    }
}
