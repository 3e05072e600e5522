//! Partitions the object lists by ensemble, so that assembling one ensemble does not scan the
//! objects of all.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::cluster::observe::by_hand;
use crate::cluster::observe::kept::About;
use crate::cluster::observe::lists::Lists;

/// The object lists, partitioned by ensemble.
pub(crate) struct Parts {
    /// Keyed by namespace and instance label. A missing label is the empty string.
    labelled: BTreeMap<(String, String), Lists>,
    /// All objects of each namespace with a manually created ensemble, whose objects have no
    /// distinguishing label.
    whole: BTreeMap<String, Lists>,
    /// The namespaces and names of manually created ensembles.
    by_hand: BTreeSet<(String, String)>,
    /// The lists for an ensemble without objects.
    nothing: Lists,
}

impl Parts {
    pub(crate) fn of(listed: Lists) -> Self {
        let mut parts = Self {
            labelled: BTreeMap::new(),
            whole: BTreeMap::new(),
            by_hand: by_hand::names(&listed).collect(),
            nothing: listed.nothing(),
        };
        parts.deal(listed);
        parts.gather();
        parts
    }

    /// Takes the objects relevant to an ensemble. Call it once per ensemble.
    pub(crate) fn take(&mut self, namespace: &str, name: &str) -> Lists {
        let key = (namespace.to_owned(), name.to_owned());
        let part = if self.by_hand.contains(&key) {
            self.whole.get(namespace).cloned()
        } else {
            self.labelled.remove(&key)
        };
        part.unwrap_or_else(|| self.nothing.clone())
    }

    fn deal(&mut self, listed: Lists) {
        let Lists {
            pods,
            config_maps,
            stateful_sets,
            claims,
            services,
            budgets,
            missing_rights: _,
        } = listed;
        for pod in pods {
            self.at(&pod.about).pods.push(pod);
        }
        for map in config_maps.into_iter().flatten() {
            self.at(&map.about)
                .config_maps
                .get_or_insert_default()
                .push(map);
        }
        for set in stateful_sets {
            self.at(&set.about).stateful_sets.push(set);
        }
        for claim in claims {
            self.at(&claim.about).claims.push(claim);
        }
        for service in services {
            self.at(&service.about).services.push(service);
        }
        for budget in budgets.into_iter().flatten() {
            self.at(&budget.about)
                .budgets
                .get_or_insert_default()
                .push(budget);
        }
    }

    fn at(&mut self, about: &About) -> &mut Lists {
        let instance = about.instance.clone().unwrap_or_default();
        let part = self.labelled.entry((about.namespace.clone(), instance));
        part.or_insert_with(|| self.nothing.clone())
    }

    fn gather(&mut self) {
        let namespaces: BTreeSet<&String> = self
            .by_hand
            .iter()
            .map(|(namespace, _)| namespace)
            .collect();
        for ((namespace, _), part) in &self.labelled {
            if namespaces.contains(namespace) {
                let whole = self.whole.entry(namespace.clone());
                whole
                    .or_insert_with(|| self.nothing.clone())
                    .add(part.clone());
            }
        }
    }
}

impl Lists {
    /// Returns empty lists that preserve which kinds could be listed.
    fn nothing(&self) -> Self {
        Self {
            config_maps: self.config_maps.as_ref().map(|_| Vec::new()),
            budgets: self.budgets.as_ref().map(|_| Vec::new()),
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

    fn names(listed: &Lists) -> Vec<&str> {
        let pods = listed.pods.iter().map(|pod| &pod.about);
        let services = listed.services.iter().map(|service| &service.about);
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
        let mut parts = Parts::of(Lists {
            pods,
            services,
            budgets: Some(Vec::new()),
            ..Lists::default()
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
