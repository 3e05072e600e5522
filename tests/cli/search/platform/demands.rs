//! What the cluster says once it no longer offers something that a setting asks of it. The messages
//! are those of Kubernetes.

use std::collections::BTreeSet;

use kubectl_zk::testing::PodPart;
use serde_json::Value;
use serde_json::json;

use crate::fake::objects::Store;
use crate::search::model_sync::one;
use crate::search::platform::edit;
use crate::search::platform::key;
use crate::search::platform::names;
use crate::search::platform::pod_state::PodState;

pub(crate) const SECRET: &str = "extra";
pub(crate) const CLASS: &str = "standard";

/// The parts of a pod or claim to which the cluster objects.
#[derive(Clone, Default)]
pub(crate) struct Withdrawn(BTreeSet<PodPart>);

impl Withdrawn {
    /// Withdraws what the part asks for, or offers it again.
    pub(crate) fn set(&mut self, store: &mut Store, part: PodPart, is_withdrawn: bool) {
        self.0.retain(|it| *it != part);
        self.0.extend(is_withdrawn.then_some(part));
        for name in names(store, "nodes") {
            edit(store, "nodes", &name, |node| match part {
                PodPart::NodeSelector => {
                    let pool = if is_withdrawn { "green" } else { "blue" };
                    node["metadata"]["labels"]["pool"] = pool.into();
                }
                PodPart::Tolerations => {
                    let taints = node["spec"]["taints"].as_array_mut().unwrap();
                    taints.retain(|it| it["key"] != "dedicated");
                    let taint = json!({"key": "dedicated", "effect": "NoSchedule"});
                    taints.extend(is_withdrawn.then_some(taint));
                }
                _ => {}
            });
        }
        let (resource, name) = match part {
            PodPart::ClaimClass => ("storageclasses", CLASS),
            PodPart::Additions => ("secrets", SECRET),
            _ => return,
        };
        let key = key(resource, name);
        store.objects.remove(&key);
        if !is_withdrawn {
            let object =
                json!({"metadata": {"name": name}, "provisioner": "csi", "data": {"k": "dg=="}});
            store.put(resource, &key.1, object);
        }
    }

    /// Why admission rejects a pod.
    pub(crate) fn rejection(&self, pod: &Value) -> Option<String> {
        let (spec, metadata) = (&pod["spec"], &pod["metadata"]);
        let resources = &spec["containers"][0]["resources"];
        let why = self.0.iter().find_map(|part| match part {
            PodPart::PriorityClass if spec["priorityClassName"] == "high" => {
                Some("no PriorityClass with name high was found")
            }
            PodPart::ServiceAccount if spec["serviceAccountName"] == "keeper" => Some(
                "error looking up service account default/keeper: serviceaccount \"keeper\" not found",
            ),
            PodPart::CpuLimit if resources["limits"]["cpu"].is_null() => {
                Some("failed quota: team: must specify limits.cpu for: zookeeper-server-1")
            }
            PodPart::CpuRequest if resources["requests"]["cpu"] == "250m" => {
                Some("minimum cpu usage per Container is 500m, but request is 250m")
            }
            PodPart::Memory if resources["limits"]["memory"] == "1Gi" => {
                Some("maximum memory usage per Container is 768Mi, but limit is 1Gi")
            }
            PodPart::Labels if metadata["labels"]["team"].is_null() => Some(
                "ValidatingAdmissionPolicy 'p' with binding 'b' denied request: the label team is required",
            ),
            PodPart::Annotations if metadata["annotations"]["team"].is_null() => Some(
                "ValidatingAdmissionPolicy 'p' with binding 'b' denied request: the annotation team is required",
            ),
            _ => None,
        })?;
        Some(format!("pods {} is forbidden: {why}", metadata["name"]))
    }

    /// Why the scheduler rejects every node, apart from their labels and taints.
    pub(crate) fn no_node(&self, pod: &Value, claim: &Value) -> Option<&'static str> {
        let size = &claim["spec"]["resources"]["requests"]["storage"];
        self.0.iter().find_map(|part| match part {
            PodPart::TopologySpread if pod["spec"]["topologySpreadConstraints"].is_array() => Some(
                "node(s) didn't match pod topology spread constraints (missing required label)",
            ),
            PodPart::ClaimSize if claim["spec"]["volumeName"].is_null() && size == "8Gi" => {
                Some("node(s) did not have enough free storage")
            }
            _ => None,
        })
    }

    /// Why the kubelet does not start a container.
    pub(crate) fn waiting(&self, store: &Store, pod: &Value) -> Option<PodState> {
        let (spec, container) = (&pod["spec"], &pod["spec"]["containers"][0]);
        let is_official = container["image"].as_str()?.starts_with("docker.io/");
        let (reason, message) = self.0.iter().find_map(|part| match part {
            PodPart::Image if is_official => Some(("ErrImagePull", "manifest unknown")),
            PodPart::PullSecrets if spec["imagePullSecrets"].is_null() => {
                Some(("ErrImagePull", "401 Unauthorized"))
            }
            PodPart::PullPolicy if container["imagePullPolicy"] == "Never" => Some((
                "ErrImageNeverPull",
                "Container image is not present with pull policy of Never",
            )),
            PodPart::Additions if container["env"].to_string().contains("EXTRA") => {
                one(store, "secrets", SECRET)
                    .is_none()
                    .then_some(("CreateContainerConfigError", "secret \"extra\" not found"))
            }
            _ => None,
        })?;
        Some(PodState::Waiting(reason, message))
    }
}

/// Reports whether a claim waits for a StorageClass that does not exist, in an event and as the result.
pub(crate) fn lacks_class(store: &mut Store, name: &str) -> bool {
    let claim = one(store, "persistentvolumeclaims", name).unwrap();
    let class = claim["spec"]["storageClassName"].as_str().unwrap_or(CLASS);
    let lacks = claim["spec"]["volumeName"].is_null()
        && !store.objects.contains_key(&key("storageclasses", class));
    let event = json!({
        "metadata": {"name": name}, "type": "Warning", "reason": "ProvisioningFailed",
        "involvedObject": {"kind": "PersistentVolumeClaim", "name": name},
        "message": format!("storageclass.storage.k8s.io \"{class}\" not found"),
    });
    store.objects.remove(&key("events", name));
    if lacks {
        store.put("events", "default", event);
    }
    lacks
}
