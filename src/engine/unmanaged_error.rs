//! Errors for attempts to change a manually created or third-party ensemble, with commands to run
//! instead.

use std::collections::BTreeSet;

use crate::ensemble::Member;
use crate::ensemble::Observed;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::text::text;

/// Refuses to change an ensemble that the plugin did not create. `verb` completes "cannot VERB
/// ensemble zk".
pub(crate) fn change_error(seen: &Observed, verb: &str) -> Error {
    let name = &seen.name;
    if seen.has_lost_intent() {
        let text = format!(
            "cannot {verb} ensemble {name}: ConfigMap {name} (the intent) is missing, but its StatefulSets exist"
        );
        let status = command!("kubectl zk status {}", name);
        return Error::new(Kind::Refused, text).hint(text!("see how to fix it: {}", status));
    }
    let managed_by = seen
        .maker
        .as_ref()
        .and_then(|managed_by| managed_by.name.as_ref());
    let whose = match managed_by {
        Some(managed_by) => format!("was made by {managed_by}"),
        None => "was made by hand".to_owned(),
    };
    let text = format!(
        "cannot {verb} ensemble {name}: it {whose}, not by kubectl zk, which changes only what it created"
    );
    let status = command!("kubectl zk status {}", name);
    let how = seen.maker.as_ref().and_then(|managed_by| managed_by.how);
    Error::new(Kind::Refused, text).hint(how.map_or(status.into(), Text::from))
}

/// Refuses `delete` and suggests the equivalent kubectl command.
pub(crate) fn delete_error(seen: &Observed) -> Error {
    let mut things = pod_owners(seen);
    things.extend(services(seen));
    let delete = command!("kubectl delete --ignore-not-found").args(things);
    change_error(seen, "delete")
        .hint(text!("to delete its known objects: {}", delete))
        .hint("this does not delete its PersistentVolumeClaims and their data")
}

/// Returns the owner of each pod, or the pod itself if it has none. Skips servers whose Service
/// selects several pods, because those may belong to another ensemble.
fn pod_owners(seen: &Observed) -> Vec<String> {
    let sure = |member: &Member| {
        let service = member.peer_service.as_ref();
        service.is_none_or(|service| service.pods.len() < 2)
    };
    let members = seen.members.values().filter(|it| sure(it));
    let pods = members.filter_map(|member| member.pod.as_ref());
    let managed_by = |pod: &crate::ensemble::observed::Pod| {
        let alone = || format!("pod/{}", pod.name);
        pod.owner.clone().unwrap_or_else(alone)
    };
    let makers: BTreeSet<String> = pods.map(managed_by).collect();
    makers.into_iter().collect()
}

/// Returns the ensemble's Services according to the naming convention.
fn services(seen: &Observed) -> Vec<String> {
    let name = &seen.name;
    let servers = seen
        .members
        .values()
        .filter(|member| member.peer_service.is_some());
    let both = servers.flat_map(|member| {
        let id = member.id;
        [name.peer_service(id), name.election_service(id)]
    });
    let all = both.chain([name.client_service()]);
    all.map(|service| format!("service/{service}")).collect()
}
