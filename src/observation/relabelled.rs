//! Attributes objects to their ensemble after the instance label was overwritten, as deployment
//! tools do. Relies on the immutable StatefulSet selectors and on object names.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::ObjectRef;
use crate::ensemble::observed::Relabelled;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Metadata;
use crate::observation::object_summary::Summary;

/// The suffixes that follow an ensemble's name in its object names.
const NAME_SUFFIXES: [&str; 8] = [
    "-server-",
    "-peer-",
    "-election-",
    "-config-",
    "-client",
    "-addresses",
    "-founded",
    "-identity",
];

/// Maps a namespace and current label value to the ensembles that were relabelled to it.
type LabelChanges = BTreeMap<(String, Option<String>), BTreeSet<String>>;

/// Returns the lists with every object attributed to its original ensemble.
pub(crate) fn with_original_labels(mut listed: ObjectLists) -> ObjectLists {
    let moved = label_changes(&listed);
    if !moved.is_empty() {
        restore(&mut listed.stateful_sets, "", &moved);
        restore(&mut listed.services, "", &moved);
        restore(&mut listed.claims, "data-", &moved);
        restore(listed.config_maps.iter_mut().flatten(), "", &moved);
        restore(listed.budgets.iter_mut().flatten(), "", &moved);
    }
    listed
}

/// Returns the ensemble's objects whose instance label was changed.
pub(crate) fn objects_of(
    listed: &ObjectLists,
    of_it: &dyn Fn(&Metadata) -> bool,
) -> Vec<Relabelled> {
    let sets = relabelled_objects("statefulset", &listed.stateful_sets, of_it);
    let services = relabelled_objects("service", &listed.services, of_it);
    let claims = relabelled_objects("persistentvolumeclaim", &listed.claims, of_it);
    let maps = relabelled_objects("configmap", listed.config_maps.iter().flatten(), of_it);
    let budgets = relabelled_objects(
        "poddisruptionbudget",
        listed.budgets.iter().flatten(),
        of_it,
    );
    let all = sets.chain(services).chain(claims).chain(maps);
    all.chain(budgets).collect()
}

fn label_changes(listed: &ObjectLists) -> LabelChanges {
    let mut moved = LabelChanges::new();
    for set in &listed.stateful_sets {
        let (about, own) = (&set.meta, &set.fact.ensemble);
        if let Some(own) = own.as_ref().filter(|_| *own != about.instance) {
            let key = (about.namespace.clone(), about.instance.clone());
            moved.entry(key).or_default().insert(own.clone());
        }
    }
    moved
}

/// `prefix` precedes the ensemble's name in the names of this kind of object.
fn restore<'a, T: 'a>(
    objects: impl IntoIterator<Item = &'a mut Summary<T>>,
    prefix: &str,
    moved: &LabelChanges,
) {
    for about in objects.into_iter().map(|object| &mut object.meta) {
        let key = (about.namespace.clone(), about.instance.clone());
        let ensembles = moved.get(&key).into_iter().flatten();
        let object = about.name.strip_prefix(prefix).unwrap_or(&about.name);
        let own = ensembles.filter(|name| is_named_for(object, name));
        if let Some(own) = own.max_by_key(|name| name.len()) {
            let label = about.instance.replace(own.clone());
            about.relabelled = Some(label.unwrap_or_default());
        }
    }
}

/// Whether an object is named after the ensemble, as `zk` and `zk-peer-1` are after `zk`.
fn is_named_for(object: &str, ensemble: &str) -> bool {
    let rest = object.strip_prefix(ensemble);
    rest.is_some_and(|rest| {
        rest.is_empty() || NAME_SUFFIXES.iter().any(|part| rest.starts_with(part))
    })
}

fn relabelled_objects<'a, T: 'a>(
    kind: &'static str,
    objects: impl IntoIterator<Item = &'a Summary<T>>,
    of_it: &dyn Fn(&Metadata) -> bool,
) -> impl Iterator<Item = Relabelled> {
    let abouts = objects.into_iter().map(|object| &object.meta);
    abouts
        .filter(|about| of_it(about))
        .filter_map(move |about| {
            Some(Relabelled {
                object: ObjectRef::new(kind, &about.name).to_string(),
                label: about.relabelled.clone()?,
            })
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::de::DeserializeOwned;
    use serde_json::Value;
    use serde_json::json;

    use crate::ensemble::intent::labels::INSTANCE;

    fn object<K: DeserializeOwned>(name: &str, label: &str, spec: &Value) -> K {
        let labels = match label {
            "" => json!({}),
            _ => json!({INSTANCE: label}),
        };
        let metadata = json!({"namespace": "n", "name": name, "labels": labels});
        serde_json::from_value(json!({"metadata": metadata, "spec": spec})).unwrap()
    }

    /// A StatefulSet whose selector names the ensemble `own`.
    fn set<K: DeserializeOwned>(name: &str, label: &str, own: &str) -> K {
        let selector = json!({"matchLabels": {INSTANCE: own}});
        object(
            name,
            label,
            &json!({"selector": selector, "serviceName": "", "template": {}}),
        )
    }

    fn whose(listed: &ObjectLists) -> Vec<(String, Option<String>)> {
        let sets = listed.stateful_sets.iter().map(|it| &it.meta);
        let services = listed.services.iter().map(|it| &it.meta);
        let whose = |about: &'_ Metadata| (about.name.clone(), about.instance.clone());
        sets.chain(services).map(whose).collect()
    }

    #[test]
    fn relabelled_objects_are_assigned_to_their_ensembles() {
        let listed = with_original_labels(ObjectLists {
            stateful_sets: vec![
                set("zk-server-1", "app", "zk"),
                set("zk-b-server-1", "app", "zk-b"),
                set("old-server-1", "", "old"),
                set("well-server-1", "well", "well"),
            ],
            services: vec![
                object("zk-client", "app", &json!({})),
                object("zk-b-client", "app", &json!({})),
                object("zk-exporter", "app", &json!({})),
                object("well-client", "well", &json!({})),
            ],
            ..ObjectLists::default()
        });
        let expected = [
            ("zk-server-1", "zk"),
            ("zk-b-server-1", "zk-b"),
            ("old-server-1", "old"),
            ("well-server-1", "well"),
            ("zk-client", "zk"),
            ("zk-b-client", "zk-b"),
            ("zk-exporter", "app"),
            ("well-client", "well"),
        ];
        let expected = expected.map(|(name, of)| (name.to_owned(), Some(of.to_owned())));
        assert_eq!(whose(&listed), expected);
        let of_zk = |about: &Metadata| about.instance.as_deref() == Some("zk");
        let told = |object: &str| Relabelled {
            object: object.to_owned(),
            label: "app".to_owned(),
        };
        let expected = [told("statefulset/zk-server-1"), told("service/zk-client")];
        assert_eq!(objects_of(&listed, &of_zk), expected);
        assert!(objects_of(&listed, &|about| about.instance.as_deref() == Some("well")).is_empty());
    }

    #[test]
    fn only_claims_have_the_data_prefix() {
        let listed = with_original_labels(ObjectLists {
            stateful_sets: vec![
                set("x-server-1", "app", "x"),
                set("data-x-server-1", "app", "data-x"),
            ],
            claims: vec![
                object("data-x-server-1-0", "app", &json!({})),
                object("data-data-x-server-1-0", "app", &json!({})),
            ],
            ..ObjectLists::default()
        });
        for (index, name) in [Some("x"), Some("data-x")].into_iter().enumerate() {
            assert_eq!(listed.stateful_sets[index].meta.instance.as_deref(), name);
            assert_eq!(listed.claims[index].meta.instance.as_deref(), name);
        }
    }
}
