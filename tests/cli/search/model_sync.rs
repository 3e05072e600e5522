//! Derives the model's disks and servers from the API objects: a claim is a disk, and a running pod
//! is a server on that disk, started by the rules of the start script.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::fake::objects::Store;
use crate::search::ensemble_model::Disk;
use crate::search::ensemble_model::EnsembleModel;
use crate::search::ensemble_model::Process;
use crate::search::member_list::MemberList;
use crate::search::old_servers::is_old;
use crate::search::old_servers::with_pod_names;

/// The name of the pod that fills, reads or swaps a disk.
pub(crate) const HELPER: &str = "zk-restore";

/// The objects of the default namespace of a resource, by their names.
pub(crate) fn all<'a>(
    store: &'a Store,
    resource: &'a str,
) -> impl Iterator<Item = (&'a str, &'a Value)> {
    let of_it = store
        .objects
        .iter()
        .filter(move |(key, _)| key.0 == resource);
    of_it.map(|(key, object)| (key.2.as_str(), object))
}

/// One object of the default namespace.
pub(crate) fn one<'a>(store: &'a Store, resource: &str, name: &str) -> Option<&'a Value> {
    let key = (resource.to_owned(), "default".to_owned(), name.to_owned());
    store.objects.get(&key)
}

pub(crate) fn uid(object: &Value) -> String {
    let uid = object["metadata"]["uid"].as_str();
    uid.unwrap_or_default().to_owned()
}

impl EnsembleModel {
    /// Brings disks and servers in line with the objects.
    pub(crate) fn sync_with_store(&mut self, store: &Store) {
        self.look_at_claims(store);
        self.look_at_pods(store);
        self.settle();
    }

    fn look_at_claims(&mut self, store: &Store) {
        let mut before = std::mem::take(&mut self.claims);
        for (_, claim) in all(store, "persistentvolumeclaims") {
            let volume = claim["spec"]["volumeName"].as_str();
            let released = volume.and_then(|it| self.released.remove(it));
            let mut disk = released.or(before.remove(&uid(claim))).unwrap_or(Disk {
                empty: true,
                ..Disk::default()
            });
            disk.going = !claim["metadata"]["deletionTimestamp"].is_null();
            disk.volume = volume.map(str::to_owned);
            self.claims.insert(uid(claim), disk);
        }
        self.released.extend(
            before
                .into_values()
                .filter_map(|it| Some((it.volume.clone()?, it))),
        );
    }

    fn look_at_pods(&mut self, store: &Store) {
        let running =
            |(name, pod): &(&str, &Value)| *name != HELPER && pod["status"]["phase"] == "Running";
        let pods: BTreeMap<String, (&str, &Value)> = all(store, "pods")
            .filter(running)
            .map(|(name, pod)| (uid(pod), (name, pod)))
            .filter(|(uid, _)| !self.down.contains(uid))
            .collect();
        self.servers.retain(|uid, _| pods.contains_key(uid));
        for (uid, (name, pod)) in pods {
            if !self.servers.contains_key(&uid) {
                let server = process(store, name, pod);
                self.servers.insert(uid.clone(), server);
            }
            self.begin(store, &uid, pod);
        }
    }

    /// A container waits for the Secret; then its script looks at the disk.
    fn begin(&mut self, store: &Store, uid: &str, pod: &Value) {
        let Some(secret) = one(store, "secrets", "zk-identity") else {
            return;
        };
        let owner = secret["data"]["ensemble"].as_str().map(str::to_owned);
        let server = self.servers.get_mut(uid).filter(|server| !server.began);
        let Some((server, disk)) =
            server.and_then(|it| Some((self.claims.get_mut(&it.claim)?, it)).map(|(d, s)| (s, d)))
        else {
            return;
        };
        server.began = true;
        server.refused = disk.owner.is_some() && disk.owner != owner;
        disk.owner = disk.owner.take().or(owner);
        let founders = founders(pod);
        let sealed = one(store, "configmaps", "zk-founded").is_some();
        let may_found = disk.list.is_none() && disk.empty && !sealed;
        if may_found && founders.contains(&server.id) {
            let list = MemberList::of(founders.into_iter());
            server.founds = Some(if server.has_static_port {
                list
            } else {
                list.with_client_addresses()
            });
        }
    }
}

fn process(store: &Store, name: &str, pod: &Value) -> Process {
    let claim = one(store, "persistentvolumeclaims", &format!("data-{name}"));
    let id = pod["metadata"]["labels"]["server"].as_str();
    let (is_old, is_static) = (is_old(pod), variable(pod, "ZK_STATIC").is_some());
    // An old server has no start script, and always has a list to bootstrap with.
    let founds = is_old.then(|| {
        let list = MemberList::of(founders(pod).into_iter()).with_client_addresses();
        if is_static {
            list
        } else {
            with_pod_names(list)
        }
    });
    Process {
        id: id.and_then(|id| id.parse().ok()).unwrap_or_default(),
        pod: name.to_owned(),
        claim: claim.map(uid).unwrap_or_default(),
        is_old,
        is_static,
        has_static_port: is_old || variable(pod, "ZK_STATIC_CLIENT_PORT").is_some(),
        founds,
        began: is_old,
        refused: false,
        looks: 0,
        synced: false,
    }
}

/// An environment variable of a pod's first container.
pub(crate) fn variable<'a>(pod: &'a Value, name: &str) -> Option<&'a str> {
    let mut variables = pod["spec"]["containers"][0]["env"].as_array()?.iter();
    variables.find(|variable| variable["name"] == name)?["value"].as_str()
}

/// The bootstrap members from `ZK_SERVERS`.
pub(crate) fn founders(pod: &Value) -> Vec<u8> {
    let ids = variable(pod, "ZK_SERVERS").unwrap_or_default().split(' ');
    ids.filter_map(|id| id.parse().ok()).collect()
}
