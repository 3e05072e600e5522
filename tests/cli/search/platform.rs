//! Kubernetes below the model's servers: it admits and places pods, and decides whether their
//! containers run. A fault belongs to a node, a disk, a quota or a pod template, so it outlasts a pod.

pub(crate) mod demands;
pub(crate) mod nodes;
pub(crate) mod pod_state;
pub(crate) mod quota;
pub(crate) mod volumes;

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use kubectl_zk::testing::Unreachable;
use serde_json::Value;

use crate::fake::api_request::ApiRequest;
use crate::fake::controllers::Controllers;
use crate::fake::objects::Key;
use crate::fake::objects::Store;
use crate::search::ensemble_model::EnsembleModel;
use crate::search::model_sync::HELPER;
use crate::search::model_sync::all;
use crate::search::model_sync::founders;
use crate::search::model_sync::one;
use crate::search::model_sync::uid;
use crate::search::model_sync::variable;
use crate::search::platform::demands::Withdrawn;
use crate::search::platform::pod_state::PodState;

pub(crate) const CLAIMS: &str = "persistentvolumeclaims";

const NO_CHANNEL: &str = "WARN - Cannot open channel to 2 at election address /10.96.0.2:3888\n";

/// What keeps a server from working.
#[derive(Clone, Debug)]
pub(crate) enum Defect {
    /// The volume with this name is full for as long as it has this capacity.
    Full(Value, Value),
    /// The volume with this name is unreadable for as long as it has this generation of the data.
    Damaged(Value, u32),
    /// The volume with this name is mounted read-only.
    ReadOnly(Value),
    /// The server in the pod with this uid has hung, or cannot start.
    Pod(String),
    /// The data needs a heap of more than this many mebibytes.
    Heap(u32),
}

#[derive(Clone, Default)]
pub(crate) struct Platform {
    /// Each defect with its symptom.
    pub(crate) defects: Vec<(Defect, PodState)>,
    /// The admitted pods, by uid.
    pub(crate) pods: BTreeMap<String, PodState>,
    pub(crate) withdrawn: Withdrawn,
}

pub(crate) fn key(resource: &str, name: &str) -> Key {
    let is_global = ["nodes", "persistentvolumes", "storageclasses"].contains(&resource);
    let namespace = if is_global { "" } else { "default" };
    [resource, namespace, name].map(str::to_owned).into()
}

pub(crate) fn names(store: &Store, resource: &str) -> Vec<String> {
    all(store, resource)
        .map(|(name, _)| name.to_owned())
        .collect()
}

/// Changes an object as a controller does.
pub(crate) fn edit(store: &mut Store, resource: &str, name: &str, change: impl FnOnce(&mut Value)) {
    let version = store.version();
    let object = store.objects.get_mut(&key(resource, name)).unwrap();
    object["metadata"]["resourceVersion"] = version;
    change(object);
}

pub(crate) fn heap(pod: &Value) -> Option<u32> {
    variable(pod, "ZK_SERVER_HEAP")?.parse().ok()
}

/// The pods that mount a server's disk.
fn pods_with_disks(store: &Store) -> Vec<String> {
    let mut pods = names(store, "pods");
    pods.retain(|it| it == HELPER || it.starts_with("zk-server-"));
    pods
}

impl Platform {
    pub(crate) fn install(store: &mut Store) -> Self {
        store.controllers.has_kubelets = true;
        nodes::add(store, 1..=9);
        volumes::allow_expansion(store, true);
        Self::default()
    }

    /// Runs the controllers and the kubelets, and brings the model in line with the result.
    pub(crate) fn reconcile(&mut self, store: &mut Store, disks: &mut EnsembleModel) {
        nodes::collect_pods(store, |pod| self.pods.contains_key(&uid(pod)));
        volumes::reconcile(store);
        for set in names(store, "statefulsets") {
            let lacks = |resource, name: String| one(store, resource, &name).is_none();
            if lacks("pods", format!("{set}-0")) || lacks(CLAIMS, format!("data-{set}-0")) {
                Controllers::run(store, &key("statefulsets", &set));
            }
        }
        volumes::reconcile(store);
        self.admit(store);
        for name in pods_with_disks(store) {
            let state = match nodes::place(store, &name, &self.withdrawn) {
                Ok(()) => self.container(store, disks, &name),
                Err(why) => PodState::Unschedulable(why),
            };
            if self.report(store, &name, state) {
                disks.servers.retain(|_, it| it.pod != name);
            }
        }
        volumes::reconcile(store);
        let pods = store.of("pods").map(uid);
        disks.down = pods
            .filter(|it| !self.pods.get(it).is_some_and(PodState::has_process))
            .collect();
        disks.sync_with_store(store);
        for (uid, server) in &mut disks.servers {
            if matches!(self.pods[uid], PodState::CannotJoin(_)) {
                server.refused = true;
            } else {
                self.report(
                    store,
                    &server.pod,
                    PodState::Running {
                        is_ready: server.synced,
                    },
                );
            }
        }
    }

    /// Takes the new pods off the nodes that the fake controller gave them, or rejects them.
    fn admit(&mut self, store: &mut Store) {
        let present: Vec<String> = store.of("pods").map(uid).collect();
        self.pods.retain(|uid, _| present.contains(uid));
        for name in pods_with_disks(store) {
            let pod = &store.objects[&key("pods", &name)];
            let (uid, rejection) = (uid(pod), self.rejection(store, pod));
            if !self.pods.contains_key(&uid) && quota::admit(store, &name, rejection) {
                // The model assumes the worst of every edit.
                let set = key("statefulsets", name.trim_end_matches("-0"));
                if is_edited(store, &set, "/spec/template/spec") {
                    let crash = PodState::Crashing(1, "it cannot run like this".to_owned());
                    self.defects.push((Defect::Pod(uid.clone()), crash));
                }
                edit(store, "pods", &name, |it| {
                    it["spec"]["nodeName"] = Value::Null;
                });
                self.pods
                    .insert(uid, PodState::Unschedulable(String::new()));
            }
        }
        quota::record_usage(store, self.pods.len());
    }

    fn rejection(&self, store: &Store, pod: &Value) -> Option<String> {
        let name = pod["metadata"]["name"].as_str().unwrap_or_default();
        let withdrawn = self.withdrawn.rejection(pod);
        withdrawn.or_else(|| quota::rejection(store, name, self.pods.len()))
    }

    /// The state of a pod that has a node.
    fn container(&self, store: &Store, disks: &EnsembleModel, name: &str) -> PodState {
        let pod = &store.objects[&key("pods", name)];
        if store.is_on_lost_node(&key("pods", name)) {
            return PodState::Unreachable;
        }
        if name == HELPER {
            return PodState::Helper;
        }
        let claim = volumes::claim_of(store, pod).unwrap_or(&Value::Null);
        let (before, disk) = (&self.pods[&uid(pod)], disks.claims.get(&uid(claim)));
        let volume = &claim["spec"]["volumeName"];
        let defect = self.defects.iter().find(|(defect, _)| match defect {
            Defect::Full(of, capacity) => of == volume && *capacity == claim["status"]["capacity"],
            Defect::Damaged(of, generation) => {
                of == volume && disk.is_some_and(|it| it.generation == *generation)
            }
            Defect::ReadOnly(of) => of == volume,
            Defect::Pod(of) => *of == uid(pod),
            Defect::Heap(too_small) => heap(pod) <= Some(*too_small),
        });
        let symptom = defect.map(|(_, symptom)| symptom.clone());
        if matches!(before, PodState::Running { .. } | PodState::Hung) {
            return symptom.unwrap_or_else(|| before.clone());
        }
        let is_mounted = matches!(before, PodState::CannotJoin(_) | PodState::Crashing(..));
        if !is_mounted && lacks_config_map(store, pod) {
            return PodState::Waiting("ContainerCreating", "");
        }
        if let Some(waiting) = self.withdrawn.waiting(store, pod).filter(|_| !is_mounted) {
            return waiting;
        }
        let failure = identity_failure(store, pod, disk.and_then(|it| it.owner.as_deref()));
        let has_list = disk.is_some_and(|it| it.list.is_some() || !it.empty);
        failure
            .or(symptom)
            .or_else(|| join_failure(store, pod).filter(|_| !has_list))
            .or_else(|| is_cut_off(store, pod).then_some(PodState::CannotJoin(NO_CHANNEL)))
            .unwrap_or(PodState::Running { is_ready: false })
    }

    /// Writes a pod's status. Returns whether it has changed.
    fn report(&mut self, store: &mut Store, name: &str, state: PodState) -> bool {
        let uid = uid(&store.objects[&key("pods", name)]);
        let is_new = self.pods[&uid] != state;
        if is_new {
            edit(store, "pods", name, |pod| state.write(pod));
            self.pods.insert(uid, state);
        }
        is_new
    }

    /// Answers a request for a log, and rejects a pod that admission forbids.
    pub(crate) fn answer(&self, store: &Store, asked: &ApiRequest) -> Option<(u16, String)> {
        match (asked.verb, asked.resource.as_str(), &asked.name) {
            ("get", "pods", Some(name)) => {
                Some((200, self.state(store, name.strip_suffix("/log")?)?.log()))
            }
            ("create", "pods", None) => Some(quota::response(&self.rejection(store, &asked.body)?)),
            _ => None,
        }
    }

    pub(crate) fn dial_error(&self, store: &Store, pod: &str) -> Option<Unreachable> {
        match self.state(store, pod)? {
            PodState::Unreachable => Some(Unreachable::Node(nodes::NO_KUBELET.to_owned())),
            PodState::Hung => Some(Unreachable::TimedOut),
            PodState::Crashing(..) => Some(Unreachable::Refused),
            _ => None,
        }
    }

    fn state(&self, store: &Store, pod: &str) -> Option<&PodState> {
        self.pods.get(&uid(one(store, "pods", pod)?))
    }
}

/// Whether a part of an object differs from what the plugin last applied.
fn is_edited(store: &Store, key: &Key, pointer: &str) -> bool {
    let both = store.objects.get(key).zip(store.applied.get(key));
    both.is_some_and(|(live, applied)| live.pointer(pointer) != applied.pointer(pointer))
}

/// Whether a server that starts cannot reach its peers, because of an edit of their Service or policy.
fn is_cut_off(store: &Store, pod: &Value) -> bool {
    let id = variable(pod, "ZK_SERVER_ID").unwrap_or_default();
    let service = key("services", &format!("zk-peer-{id}"));
    let fields = [
        "/spec/selector",
        "/spec/ports",
        "/spec/publishNotReadyAddresses",
    ];
    1 < store.of("statefulsets").count()
        && (fields.iter().any(|it| is_edited(store, &service, it))
            || is_edited(store, &key("networkpolicies", "zk"), "/spec"))
}

fn lacks_config_map(store: &Store, pod: &Value) -> bool {
    let volumes = pod["spec"]["volumes"].as_array().into_iter().flatten();
    let required = volumes
        .map(|it| &it["configMap"])
        .filter(|it| it["optional"] != true);
    required
        .filter_map(|it| it["name"].as_str())
        .any(|it| one(store, "configmaps", it).is_none())
}

/// A container needs the identity Secret, and its script refuses the disk of another ensemble.
fn identity_failure(store: &Store, pod: &Value, owner: Option<&str>) -> Option<PodState> {
    let Some(secret) = one(store, "secrets", "zk-identity") else {
        return Some(PodState::Waiting(
            "CreateContainerConfigError",
            "secret \"zk-identity\" not found",
        ));
    };
    let id = variable(pod, "ZK_SERVER_ID")?;
    let [found, wanted] = [owner?, secret["data"]["ensemble"].as_str()?]
        .map(|it| String::from_utf8(STANDARD.decode(it).unwrap()).unwrap());
    let message = format!("this disk belongs to '{found} {id}', not to '{wanted} {id}'");
    (found != wanted).then_some(PodState::Crashing(78, message))
}

/// After the seal, the start script refuses an empty disk of the only server.
fn join_failure(store: &Store, pod: &Value) -> Option<PodState> {
    let is_alone = founders(pod).len() == 1 && one(store, "services", "zk-peer-2").is_none();
    let message = "server 1 has no membership on its disk and there is no other server to join";
    (is_alone && one(store, "configmaps", "zk-founded").is_some())
        .then(|| PodState::Crashing(78, message.to_owned()))
}
