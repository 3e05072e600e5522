//! The intent: the validated desired state of an ensemble. It is the only input of `manifest`, and
//! is stored as `ensemble.json` in the ensemble's ConfigMap.
//! Its validation spans several settings, and holds the limit on the heap's share of the memory.

mod admitted_clients;
pub(crate) mod harmful_settings;
pub(crate) mod heap_flags;
pub(crate) mod image;
pub(crate) mod ineffective_settings;
pub(crate) mod init_limit;
pub(crate) mod jvm_flags;
pub(crate) mod kept_config;
pub(crate) mod labels;
pub(crate) mod name;
pub(crate) mod network_policy;
pub(crate) mod placement;
pub(crate) mod pod_template;
pub(crate) mod protection;
pub(crate) mod quantity;
pub(crate) mod recommended;
pub(crate) mod recorded_defaults;
pub(crate) mod roles;
pub(crate) mod safeguards;
pub(crate) mod security_settings;
pub(crate) mod service;
pub(crate) mod setting;
pub(crate) mod tls_stage;
pub(crate) mod variable_defaults;
pub(crate) mod voter_count;
pub(crate) mod warnings;

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::Size;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::intent::kept_config::KeptConfig;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::PolicyMode;
use crate::ensemble::intent::placement::Placement;
use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::intent::recorded_defaults::RecordedDefaults;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::intent::service::Exposure;
use crate::ensemble::intent::service::Routing;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::notation::Name;
use crate::text::Text;
use crate::text::ToText;
use crate::text::text;

/// The maximum heap size as a percentage of memory. Above it, the kernel kills the server before
/// Java collects garbage.
const HEAP_LIMIT_PERCENT: i128 = 90;

/// The desired state of an ensemble. A stored intent without a field must keep its meaning. The
/// order of the fields matters too, because the lease of an update has a hash of the stored form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Ensemble {
    /// The ensemble's name.
    pub(crate) name: EnsembleName,
    /// The number of voters. Their ids are 1 to N.
    pub(crate) replicas: Size,
    /// The number of observers. Their ids follow the voters'.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub(crate) observers: u8,
    /// The number of servers in the bootstrap member list. Defaults to `replicas`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) founders: Option<Size>,
    /// The container image, which must be compatible with the official one.
    pub(crate) image: String,
    /// When to pull the image; Kubernetes' default if not given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) image_pull_policy: Option<PullPolicy>,
    /// Secrets to pull the image with.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) image_pull_secrets: Vec<String>,
    /// The storage for the servers' data.
    pub(crate) storage: Storage,
    /// CPU request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) cpu: Option<Quantity>,
    /// CPU limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) cpu_limit: Option<Quantity>,
    /// Memory request and limit.
    pub(crate) memory: Quantity,
    /// Java's heap; 60 % of the memory if not given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) heap: Option<Quantity>,
    /// Additional flags for the server's JVM.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) jvm_flags: String,
    /// User-defined `zoo.cfg` settings.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) config: BTreeMap<String, String>,
    /// The settings of the client Service.
    #[serde(default)]
    pub(crate) service: Exposure,
    /// The scheduling constraints and user of the pods.
    #[serde(default)]
    pub(crate) placement: Placement,
    /// Extra labels for the StatefulSets, Services, disruption budget and network policy.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) labels: BTreeMap<String, String>,
    /// Extra annotations for the same objects as `labels`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) annotations: BTreeMap<String, String>,
    /// Extra labels for the pods.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) pod_labels: BTreeMap<String, String>,
    /// Annotations for the pods.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) pod_annotations: BTreeMap<String, String>,
    /// Pod customisations that have no flag of their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) pod_template: Option<PodTemplate>,
    /// Whether a NetworkPolicy restricts the peer and election ports to members.
    #[serde(default, skip_serializing_if = "is_false")]
    pub(crate) network_policy: bool,
    /// The mode of that policy. Without one, it opens the client and metrics ports and no others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) network_policy_mode: Option<PolicyMode>,
    /// The only clients that the policy admits. If empty, the mode decides.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) allow_from: Vec<ClientSource>,
    /// Seconds for which a pod outlives its server, while kube-proxy removes it from its Services.
    /// Unset in ensembles of earlier releases, whose pods linger for one second and stay in their
    /// Services until they are deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) shutdown_delay_seconds: Option<u32>,
    /// TLS and authentication.
    #[serde(default, skip_serializing_if = "SecuritySettings::is_default")]
    pub(crate) security: SecuritySettings,
    #[serde(default, skip_serializing_if = "RecordedDefaults::is_empty")]
    pub(crate) defaults: RecordedDefaults,
    /// Whether the servers run without the Prometheus provider, unless `config` names it.
    #[serde(default, skip_serializing_if = "is_false")]
    pub(crate) metrics_disabled: bool,
    #[serde(default, skip_serializing_if = "is_false")]
    pub(crate) disruption_budget_disabled: bool,
    /// `None` stands for `info`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) log_level: Option<String>,
    #[serde(default, skip_serializing_if = "Routing::is_default")]
    pub(crate) routing: Routing,
    #[serde(skip)]
    pub(crate) kept_config: KeptConfig,
    /// The adoption by which the ensemble took over another one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) adoption: Option<Box<Adoption>>,
    /// Whether `delete` refuses.
    #[serde(default, skip_serializing_if = "is_false")]
    pub(crate) deletion_protection: bool,
}

/// The Kubernetes `imagePullPolicy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum PullPolicy {
    /// Pull at every container start.
    Always,
    /// Pull if the node does not have the image.
    IfNotPresent,
    /// Never pull.
    Never,
}

/// The storage for a server's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Storage {
    /// One PersistentVolumeClaim per server.
    #[serde(rename_all = "camelCase")]
    Claim {
        /// The requested size.
        size: Quantity,
        /// The StorageClass, or `None` for the cluster's default.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        class: Option<String>,
    },
    /// An `emptyDir` volume, which is deleted with the pod.
    Ephemeral,
}

/// An error from validating an intent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum InvalidIntent {
    /// The heap does not fit into the memory limit.
    Heap {
        /// The requested heap size.
        heap: Quantity,
        /// The requested memory.
        memory: Quantity,
        /// The largest heap that fits, in MiB.
        most: i128,
    },
    /// There is too little memory for any server.
    Memory(Quantity),
    /// The CPU limit is below the request.
    Cpu {
        /// The CPU limit.
        limit: Quantity,
        /// The CPU request.
        request: Quantity,
    },
    /// Source ranges are set without a load balancer.
    SourceRanges,
    /// A user label would override a label or selector of the plugin.
    Label(String),
}

impl ToText for InvalidIntent {
    fn to_text(&self) -> Text {
        match self {
            Self::Heap { heap, memory, most } => text!(
                "a heap of {heap} leaves too little of {memory} of memory for the JVM itself: at most {most}Mi"
            ),
            Self::Memory(memory) => {
                text!("{memory} of memory is too little for a server: at least 128Mi")
            }
            Self::Cpu { limit, request } => {
                text!("a CPU limit of {limit} is below the request of {request}")
            }
            Self::SourceRanges => text!(
                "{} needs {}",
                Name::plural("load-balancer-source-range"),
                Name::of("service-type").set("LoadBalancer")
            ),
            Self::Label(key) => text!("the label {key} is reserved for the plugin"),
        }
    }
}

/// Whether a label of this key would replace a label or a selector of the plugin.
pub(crate) fn is_reserved_label(key: &str) -> bool {
    key.strip_prefix("app.kubernetes.io/")
        .is_some_and(|it| !["part-of", "component"].contains(&it))
        || ["name", "server"].contains(&key)
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
fn is_false(value: &bool) -> bool {
    !value
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
fn is_zero(count: &u8) -> bool {
    *count == 0
}

impl Ensemble {
    pub(crate) fn kept_config(&self) -> Option<&KeptConfig> {
        Some(&self.kept_config).filter(|it| !it.names.is_empty())
    }

    #[must_use]
    pub(crate) fn with_kept_config(&self, kept: Option<&KeptConfig>) -> Self {
        let mut ensemble = self.clone();
        ensemble.kept_config = kept.cloned().unwrap_or_default();
        ensemble
    }

    /// Returns the record of the adoption, which is empty if there was none.
    pub(crate) fn adoption_record(&self) -> Adoption {
        self.adoption.as_deref().cloned().unwrap_or_default()
    }

    #[must_use]
    pub(crate) fn with_adoption(&self, adoption: Adoption) -> Self {
        Self {
            adoption: Some(Box::new(adoption)),
            ..self.clone()
        }
    }

    pub(crate) fn disk_size(&self) -> Option<&Quantity> {
        match &self.storage {
            Storage::Claim { size, .. } => Some(size),
            Storage::Ephemeral => None,
        }
    }

    /// Returns the class of the disks, unless it is left to the cluster.
    pub(crate) fn named_storage_class(&self) -> Option<&str> {
        match &self.storage {
            Storage::Claim { class, .. } => class.as_deref(),
            Storage::Ephemeral => None,
        }
    }

    /// Returns the heap size in MiB, taking an override in the JVM flags into account.
    pub(crate) fn effective_heap_mebibytes(&self) -> i128 {
        heap_flags::max_from_flags(&self.jvm_flags).unwrap_or_else(|| self.heap_mebibytes())
    }

    /// The value of the system property `zookeeper.KEY`. A key of `zoo.cfg` replaces one from the command line
    /// (`QuorumPeerConfig.parseProperties`).
    pub(crate) fn property(&self, key: &str) -> Option<&str> {
        let prefix = format!("-Dzookeeper.{key}");
        let flag = self
            .jvm_flags
            .split_whitespace()
            .rev()
            .filter_map(|it| it.strip_prefix(&prefix))
            // Without a value, Java sets the property to the empty string.
            .find_map(|rest| rest.strip_prefix('=').or(rest.is_empty().then_some("")));
        self.config.get(key).map(String::as_str).or(flag)
    }

    /// ZooKeeper compares this value with regard to case.
    pub(crate) fn has_admin_server(&self) -> bool {
        self.property("admin.enableServer") != Some("false")
    }

    /// Whether the whitelist lacks a word that changes need. Earlier versions accepted such values.
    pub(crate) fn hides_required_words(&self) -> bool {
        let whitelist = self.config.get(protection::WHITELIST);
        whitelist.is_some_and(|it| setting::check_whitelist(protection::WHITELIST, it).is_err())
    }

    /// Whether the data is lost when the pods are deleted.
    pub(crate) fn is_ephemeral(&self) -> bool {
        self.storage == Storage::Ephemeral
    }

    /// Validates the constraints that span several fields.
    ///
    /// # Errors
    /// Returns the first violated constraint.
    pub(crate) fn validate(&self) -> Result<(), InvalidIntent> {
        let most = self.heap_limit();
        if self.memory.mebibytes() < 128 {
            return Err(InvalidIntent::Memory(self.memory.clone()));
        }
        if let Some(heap) = &self.heap
            && !(1..=most).contains(&heap.mebibytes())
        {
            return Err(InvalidIntent::Heap {
                heap: heap.clone(),
                memory: self.memory.clone(),
                most,
            });
        }
        if let (Some(limit), Some(request)) = (&self.cpu_limit, &self.cpu)
            && limit < request
        {
            return Err(InvalidIntent::Cpu {
                limit: limit.clone(),
                request: request.clone(),
            });
        }
        if !self.service.source_ranges.is_empty() && self.service.kind != ServiceType::LoadBalancer
        {
            return Err(InvalidIntent::SourceRanges);
        }
        let more = self.pod_template.iter().flat_map(PodTemplate::labels);
        let more = more.chain(self.labels.keys());
        match self
            .pod_labels
            .keys()
            .chain(more)
            .find(|it| is_reserved_label(it))
        {
            Some(key) => Err(InvalidIntent::Label(key.clone())),
            None => Ok(()),
        }
    }

    /// Returns the maximum heap size in MiB.
    pub(crate) fn heap_limit(&self) -> i128 {
        self.memory.mebibytes() * HEAP_LIMIT_PERCENT / 100
    }

    /// Validates the heap sizes in the JVM flags.
    ///
    /// # Errors
    /// Returns the first flag with which a server would fail to start or run out of memory.
    pub(crate) fn check_jvm_heap(&self) -> Result<(), Text> {
        heap_flags::check(&self.jvm_flags, self.heap_mebibytes(), self.heap_limit())
    }
}

#[cfg(test)]
mod tests;
