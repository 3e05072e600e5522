//! Identifies the Helm release, Argo CD Application, Flux object or SolrCloud that controls the
//! source of an adoption, and holds the facts about the objects beside it.

use std::collections::BTreeSet;
use std::fmt;

use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use serde_json::Value;

use crate::adopt::plan::namespace_objects::NamespaceObjects;
use crate::ensemble::EnsembleName;
use crate::ensemble::adoption::RELEASE_EDITED;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::object_fields::is_ours;
use crate::ensemble::object_fields::label;
use crate::ensemble::selectors::isolated_directions;
use crate::ensemble::selectors::service_selects;
use crate::ensemble::suggestion::command;
use crate::text::Text;

/// The labels in which charts name their release.
const RELEASE_LABELS: [&str; 2] = [labels::INSTANCE, "release"];

#[derive(Clone, Default)]
pub(crate) struct Surroundings {
    pub(crate) namespace: String,
    pub(crate) source: Source,
    /// The source's workloads that still exist.
    pub(crate) workloads: Vec<Value>,
    /// The metadata of its owner, if that exists and could be read.
    pub(crate) owner_metadata: Value,
    /// The newest revision of its Helm release, if that is stored in the namespace.
    pub(crate) release: Option<Release>,
    pub(crate) objects: NamespaceObjects,
}

#[derive(Clone, Default)]
pub(crate) struct Release {
    pub(crate) status: String,
    pub(crate) has_delete_hooks: bool,
    /// The path of each template, and the object that it rendered.
    pub(crate) objects: Vec<(String, Value)>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ObjectName {
    pub(super) kind: String,
    pub(super) name: String,
}

/// A controller that applies the source from Git.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum GitOps {
    ArgoCd,
    Flux(FluxObject),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FluxObject {
    pub(crate) group: &'static str,
    pub(crate) kind: &'static str,
    pub(crate) namespace: String,
    pub(crate) name: String,
}

impl Surroundings {
    /// Returns the labels of the old pods, which may be gone.
    pub(super) fn old_labels(&self) -> Labels {
        let mut all = self.workloads.first().map(pod_labels).unwrap_or_default();
        all.extend(self.source.labels.clone());
        all
    }

    /// Returns the name of the release, unless an operator only copied it from its own resource.
    pub(super) fn helm_release(&self) -> Option<&str> {
        let release = self.source.helm_release.as_deref();
        release.filter(|_| self.source.owner.is_none())
    }

    /// Returns the SolrCloud for which the Solr Operator created the source's owner.
    pub(super) fn solr_cloud(&self) -> Option<String> {
        self.source.owner.as_ref()?;
        self.old_labels().remove("solr-cloud")
    }

    /// The inherited Services keep the controller's marks when the workloads are deleted.
    pub(crate) fn gitops(&self) -> Option<GitOps> {
        if self.solr_cloud().is_some() {
            return None;
        }
        if let found @ Some(_) = GitOps::of(&self.owner_metadata, &self.namespace) {
            return found;
        }
        let metadata = match self.workloads.first() {
            Some(workload) => workload["metadata"].clone(),
            None => serde_json::json!(
                self.objects
                    .services
                    .iter()
                    .find(|it| self.inherits(it))?
                    .metadata
            ),
        };
        GitOps::of(&metadata, &self.namespace)
    }

    /// Revisions that were edited in this namespace vanish only with their release.
    pub(super) fn is_uninstalled(&self) -> bool {
        if let Some(release) = &self.release {
            return release.status == "uninstalled";
        }
        let inherited = self.objects.services.iter().filter(|it| self.inherits(it));
        inherited
            .filter_map(|it| it.metadata.annotations.as_ref())
            .any(|it| it.contains_key(RELEASE_EDITED))
    }

    pub(super) fn inherits(&self, service: &Service) -> bool {
        let name = service.metadata.name.as_ref();
        name.is_some_and(|it| self.source.services.contains_key(it))
    }

    /// Returns the pods that are servers of neither ensemble, and have not ended.
    pub(crate) fn other_pods(&self, name: &EnsembleName) -> Vec<&Pod> {
        let is_other = |pod: &&Pod| {
            let labels = pod.metadata.labels.clone().unwrap_or_default();
            let phase = pod.status.as_ref().and_then(|it| it.phase.as_deref());
            !is_ours(&pod.metadata, name)
                && !matches!(phase, Some("Succeeded" | "Failed"))
                && !self
                    .source
                    .servers
                    .values()
                    .any(|it| service_selects(&it.selector, &labels))
        };
        self.objects.pods.iter().filter(is_other).collect()
    }

    /// Returns the release's objects that removing ZooKeeper from it deletes, if they are known.
    pub(super) fn removed_by_helm(&self) -> Option<Vec<ObjectName>> {
        self.helm_release()?;
        let is_uninstalled = self.application().is_none();
        let charts = self.source_charts();
        let removed = self
            .release
            .as_ref()?
            .objects
            .iter()
            .filter(|(path, object)| {
                let is_part = zookeeper_chart(path).is_some_and(|it| charts.contains(it))
                    || self.is_named_after(&ObjectName::of(object).name);
                (is_uninstalled || is_part)
                    && object["metadata"]["annotations"]["helm.sh/resource-policy"] != "keep"
            });
        Some(removed.map(|(_, it)| ObjectName::of(it)).collect())
    }

    /// Returns the paths of the charts that rendered the source. A release may have several ensembles.
    fn source_charts(&self) -> BTreeSet<&str> {
        let objects = self.release.iter().flat_map(|it| &it.objects);
        objects
            .filter(|(_, it)| self.is_named_after(&ObjectName::of(it).name))
            .filter_map(|(path, _)| zookeeper_chart(path))
            .collect()
    }

    /// Returns an object of the release that has a purpose without the old servers.
    pub(super) fn application(&self) -> Option<ObjectName> {
        let is_accessory = |object: &Value| {
            let ObjectName { kind, name } = ObjectName::of(object);
            match kind.as_str() {
                "ConfigMap"
                | "NetworkPolicy"
                | "PodDisruptionBudget"
                | "PodMonitor"
                | "PriorityClass"
                | "PrometheusRule"
                | "Role"
                | "RoleBinding"
                | "Secret"
                | "ServiceAccount"
                | "ServiceMonitor"
                | "StorageClass" => true,
                "PersistentVolumeClaim" => self.source.claims.contains(&name),
                "Service" => {
                    self.source.services.contains_key(&name)
                        || service_selects(
                            &to_labels(&object["spec"]["selector"]),
                            &self.old_labels(),
                        )
                }
                _ => self
                    .source
                    .workloads()
                    .iter()
                    .any(|it| it.kind_and_name() == (kind.as_str(), name.as_str())),
            }
        };
        // Helm sorts workloads after their Services, and a workload says more.
        let objects = self.release.as_ref()?.objects.iter();
        objects
            .map(|(_, it)| it)
            .rfind(|it| !is_accessory(it))
            .map(ObjectName::of)
    }

    pub(super) fn is_named_after(&self, name: &str) -> bool {
        format!("{name}-").starts_with(&format!("{}-", self.source.name))
    }

    /// Splits the policies, other than the ensemble's own, into those that go away with the source
    /// and those that stay.
    pub(crate) fn split_policies(
        &self,
        name: &EnsembleName,
    ) -> (Vec<NetworkPolicy>, Vec<NetworkPolicy>) {
        let (removed, old) = (self.removed_by_helm(), self.old_labels());
        let others = self
            .objects
            .policies
            .iter()
            .filter(|it| !is_ours(&it.metadata, name));
        others.cloned().partition(|policy| {
            let name = policy.metadata.name.as_deref().unwrap_or_default();
            if let Some(removed) = &removed {
                return removed.contains(&ObjectName::new("NetworkPolicy", name));
            }
            let selects =
                |pod: &Labels| !isolated_directions(std::slice::from_ref(policy), pod).is_empty();
            let has_release = RELEASE_LABELS.iter().any(|key| {
                old.get(*key)
                    .is_some_and(|it| label(&policy.metadata, key) == Some(it))
            });
            selects(&old) && !selects(&Labels::new()) && (has_release || name == self.source.name)
        })
    }
}

impl ObjectName {
    pub(super) fn new(kind: &str, name: &str) -> Self {
        Self {
            kind: kind.to_owned(),
            name: name.to_owned(),
        }
    }

    pub(super) fn of(object: &Value) -> Self {
        Self::new(
            object["kind"].as_str().unwrap_or("unreadable"),
            object["metadata"]["name"].as_str().unwrap_or("object"),
        )
    }
}

/// Names the object as kubectl accepts it: `secret/auth`.
impl fmt::Display for ObjectName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.kind.to_lowercase(), self.name)
    }
}

impl GitOps {
    /// A HelmRelease comes first, because it keeps upgrading while its Kustomization is suspended.
    pub(crate) fn of(metadata: &Value, namespace: &str) -> Option<Self> {
        let mark = |key: &str| {
            metadata["labels"][key]
                .as_str()
                .or(metadata["annotations"][key].as_str())
        };
        for (group, kind) in [
            ("helm.toolkit.fluxcd.io", "HelmRelease"),
            ("kustomize.toolkit.fluxcd.io", "Kustomization"),
        ] {
            if let Some(name) = mark(&format!("{group}/name")) {
                let namespace = mark(&format!("{group}/namespace"))
                    .unwrap_or(namespace)
                    .to_owned();
                return Some(Self::Flux(FluxObject {
                    group,
                    kind,
                    namespace,
                    name: name.to_owned(),
                }));
            }
        }
        let mut managers = metadata["managedFields"].as_array().into_iter().flatten();
        let is_of_argo = mark("argocd.argoproj.io/tracking-id").is_some()
            || mark("argocd.argoproj.io/instance").is_some()
            || managers.any(|it| {
                it["manager"] == "argocd-controller"
                    || it["manager"] == "argocd-application-controller"
            });
        is_of_argo.then_some(Self::ArgoCd)
    }
}

impl FluxObject {
    pub(crate) fn suspend_command(&self) -> Text {
        command!("flux suspend {} {}", self.kind.to_lowercase(), self.name)
            .in_namespace(&self.namespace)
    }
}

impl fmt::Display for FluxObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}/{}", self.kind, self.namespace, self.name)
    }
}

/// Returns the path of a template's chart, if the template is one for ZooKeeper.
fn zookeeper_chart(template: &str) -> Option<&str> {
    let (chart, file) = template.split_once("/templates/")?;
    let is_subchart = chart.contains('/') && chart.ends_with("zookeeper");
    (is_subchart || file.contains("zookeeper")).then_some(chart)
}

/// Returns the labels of a workload's pod template.
pub(super) fn pod_labels(workload: &Value) -> Labels {
    to_labels(&workload["spec"]["template"]["metadata"]["labels"])
}

fn to_labels(map: &Value) -> Labels {
    serde_json::from_value(map.clone()).unwrap_or_default()
}
