//! Determines which servers each of an ensemble's Services selects.

use std::collections::BTreeMap;

use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::Route;
use crate::manifest::services;
use crate::observation::object_lists::ObjectLists;
use crate::observation::object_summary::Metadata;
use crate::observation::object_summary::Pod;
use crate::observation::object_summary::Service;
use crate::observation::object_summary::Summary;

/// Returns the ensemble's routes by Service name.
pub(crate) fn for_ensemble(
    listed: &ObjectLists,
    of_it: &dyn Fn(&Metadata) -> bool,
) -> Fact<BTreeMap<String, Route>> {
    if listed
        .missing_rights
        .contains(&Permission::new("list", "services"))
    {
        return Fact::Unknown;
    }
    let pods = listed.pods.iter().filter(|pod| of_it(&pod.meta));
    let pods = pods.filter_map(|pod| Some((pod.meta.server?, &pod.fact)));
    let servers: Vec<(ServerId, &Pod)> = pods.collect();
    let ours = listed.services.iter().filter(|it| of_it(&it.meta));
    let routes = ours.map(|it| (it.meta.name.clone(), route(it, &servers)));
    Fact::Known(routes.collect())
}

fn route(service: &Summary<Service>, servers: &[(ServerId, &Pod)]) -> Route {
    let (created, service) = (service.meta.created, &service.fact);
    let selects = |(_, pod): &(ServerId, &Pod)| services::selects(&service.selector, &pod.labels);
    Route {
        servers: servers
            .iter()
            .filter(|it| selects(it))
            .map(|(id, _)| *id)
            .collect(),
        selector: labels::query(&service.selector),
        ports: service.direct_ports.clone(),
        needs_ready: service.needs_ready,
        created,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn of_any(_: &Metadata) -> bool {
        true
    }

    fn listed() -> ObjectLists {
        let pod = |id: u8| json!({"metadata": {"name": format!("zk-server-{id}-0"), "labels": {"name": "zookeeper-pod", "server": id.to_string()}}});
        let pods = [1, 2].map(|id| serde_json::from_value(pod(id)).unwrap());
        let service = |name: &str, selector: serde_json::Value| {
            let spec = json!({"selector": selector, "ports": [{"port": 2181, "targetPort": "client"}, {"port": 2888, "targetPort": 2888}, {"port": 3888, "targetPort": "peer"}, {"port": 80, "targetPort": 81}]});
            serde_json::from_value(json!({"metadata": {"name": name}, "spec": spec})).unwrap()
        };
        let services = [
            service("all", json!({"name": "zookeeper-pod"})),
            service("second", json!({"name": "zookeeper-pod", "server": "2"})),
            service("nobody", json!(null)),
        ];
        ObjectLists {
            pods: pods.into(),
            services: services.into(),
            ..ObjectLists::default()
        }
    }

    #[test]
    fn routes_list_the_selected_servers() {
        let Fact::Known(routes) = for_ensemble(&listed(), &of_any) else {
            panic!("they may be listed");
        };
        let [first, second] = [1, 2].map(|id| ServerId::try_from(id).unwrap());
        assert_eq!(routes["all"].servers, [first, second].into());
        assert_eq!(routes["second"].servers, [second].into());
        assert_eq!(routes["second"].selector, "name=zookeeper-pod,server=2");
        assert_eq!(routes["second"].ports, [2181, 2888].into());
        assert_eq!(
            routes["nobody"],
            Route {
                ports: [2181, 2888].into(),
                needs_ready: true,
                ..Route::default()
            }
        );
    }

    #[test]
    fn routes_are_unknown_without_permission() {
        let mut listed = listed();
        listed
            .missing_rights
            .push(Permission::new("list", "services"));
        assert_eq!(for_ensemble(&listed, &of_any), Fact::Unknown);
    }
}
