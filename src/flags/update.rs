//! The flags for the mutable settings of an ensemble. `create` applies them to the defaults, and
//! `update` to the current intent.

use std::path::PathBuf;

use clap::Args;
use clap::ValueEnum;

use crate::ensemble::Quantity;
use crate::ensemble::intent::PullPolicy;
use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::intent::placement::Toleration;
use crate::ensemble::intent::service::ServiceType;
use crate::ensemble::settings::quantity;
use crate::ensemble::settings::values::Edit;
use crate::ensemble::settings::values::annotation;
use crate::ensemble::settings::values::cidr;
use crate::ensemble::settings::values::key_value;
use crate::ensemble::settings::values::label;
use crate::ensemble::settings::values::label_key;
use crate::ensemble::settings::values::object_name;
use crate::ensemble::settings::values::shutdown_delay;
use crate::ensemble::settings::values::toleration;
use crate::flags::generated::GeneratedFlags;
use crate::flags::network_policy::PolicyFlags;
use crate::flags::security::SecurityFlags;

/// The settings of an ensemble that can be changed later.
#[derive(Args, Clone, Debug, Default, PartialEq)]
pub(crate) struct UpdateFlags {
    /// Container image: the official `zookeeper` or a compatible one
    #[arg(long)]
    pub(crate) image: Option<String>,
    /// Image pull policy
    #[arg(long, value_name = "POLICY", help_heading = "Pod options")]
    pub(crate) image_pull_policy: Option<PullPolicyArg>,
    /// Image pull Secret (can be repeated)
    #[arg(long = "image-pull-secret", value_name = "NAME", value_parser = object_name, help_heading = "Pod options")]
    pub(crate) image_pull_secrets: Vec<String>,
    /// Size of each server's disk
    #[arg(long, value_name = "SIZE", value_parser = quantity::storage)]
    pub(crate) storage: Option<Quantity>,
    /// CPU request of each server, or 0 for none
    #[arg(long, value_name = "CPU", value_parser = quantity::cpu_request)]
    pub(crate) cpu: Option<Quantity>,
    /// CPU limit of each server
    #[arg(long, value_name = "CPU", value_parser = quantity::cpu, help_heading = "Pod options")]
    pub(crate) cpu_limit: Option<Quantity>,
    /// Memory request and limit of each server
    #[arg(long, value_name = "SIZE", value_parser = quantity::memory)]
    pub(crate) memory: Option<Quantity>,
    /// JVM heap size
    #[arg(long, value_name = "SIZE", value_parser = quantity::memory, help_heading = "JVM options")]
    pub(crate) heap: Option<Quantity>,
    /// Additional flags for the server's JVM
    #[arg(
        long,
        value_name = "FLAGS",
        allow_hyphen_values = true,
        help_heading = "JVM options"
    )]
    pub(crate) jvm_flags: Option<String>,
    /// Setting for zoo.cfg (can be repeated)
    #[arg(long, value_name = "KEY=VALUE")]
    pub(crate) config: Vec<String>,
    /// File with zoo.cfg settings, or - for standard input; --config overrides it
    #[arg(long, value_name = "FILE")]
    pub(crate) config_file: Option<PathBuf>,
    /// Type of the client Service
    #[arg(
        long,
        value_enum,
        value_name = "TYPE",
        help_heading = "Network options"
    )]
    pub(crate) service_type: Option<ServiceTypeArg>,
    /// Annotation of the client Service, KEY=VALUE (can be repeated)
    #[arg(long = "service-annotation", value_name = "KEY=VALUE", value_parser = key_value, help_heading = "Network options")]
    pub(crate) service_annotations: Vec<Edit>,
    /// Source range that may connect to the load balancer (can be repeated)
    #[arg(long = "load-balancer-source-range", value_name = "CIDR", value_parser = cidr, help_heading = "Network options")]
    pub(crate) load_balancer_source_ranges: Vec<String>,
    /// Pod anti-affinity between the servers
    #[arg(
        long,
        value_enum,
        value_name = "RULE",
        help_heading = "Scheduling options"
    )]
    pub(crate) anti_affinity: Option<AntiAffinityArg>,
    /// Topology key for the anti-affinity (can be repeated)
    #[arg(long = "topology-key", value_name = "LABEL", value_parser = label_key, help_heading = "Scheduling options")]
    pub(crate) topology_keys: Vec<String>,
    /// Topology key for spreading the servers evenly
    #[arg(long, value_name = "LABEL", value_parser = label_key, help_heading = "Scheduling options")]
    pub(crate) topology_spread: Option<String>,
    /// Label that a node must have, KEY=VALUE (can be repeated)
    #[arg(long = "node-selector", value_name = "KEY=VALUE", value_parser = label, help_heading = "Scheduling options")]
    pub(crate) node_selector: Vec<Edit>,
    /// Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, * or *:EFFECT (can be repeated)
    #[arg(long = "toleration", value_name = "TAINT", value_parser = toleration, help_heading = "Scheduling options")]
    pub(crate) tolerations: Vec<Toleration>,
    /// PriorityClass of the pods
    #[arg(long, value_name = "NAME", value_parser = object_name, help_heading = "Scheduling options")]
    pub(crate) priority_class: Option<String>,
    /// Time that a terminating pod keeps refusing connections, so that kube-proxy can catch up
    #[arg(long, value_name = "DURATION", value_parser = shutdown_delay, help_heading = "Pod options")]
    pub(crate) shutdown_delay: Option<u32>,
    /// Label of all objects except the pods, KEY=VALUE (can be repeated)
    #[arg(long = "label", value_name = "KEY=VALUE", value_parser = label, help_heading = "Label and annotation options")]
    pub(crate) labels: Vec<Edit>,
    /// Annotation of all objects except the pods, KEY=VALUE (can be repeated)
    #[arg(long = "annotation", value_name = "KEY=VALUE", value_parser = annotation, help_heading = "Label and annotation options")]
    pub(crate) annotations: Vec<Edit>,
    /// Label of the pods, KEY=VALUE (can be repeated)
    #[arg(long = "pod-label", value_name = "KEY=VALUE", value_parser = label, help_heading = "Label and annotation options")]
    pub(crate) pod_labels: Vec<Edit>,
    /// Annotation of the pods, KEY=VALUE (can be repeated)
    #[arg(long = "pod-annotation", value_name = "KEY=VALUE", value_parser = key_value, help_heading = "Label and annotation options")]
    pub(crate) pod_annotations: Vec<Edit>,
    /// File with a partial Kubernetes pod template to add to the pods, or - for standard input
    #[arg(long, value_name = "FILE", help_heading = "Pod options")]
    pub(crate) pod_template: Option<PathBuf>,
    /// ServiceAccount of the pods; stored in the pod template
    #[arg(long, value_name = "NAME", value_parser = object_name, help_heading = "Pod options")]
    pub(crate) service_account: Option<String>,
    /// The flags of the network policy and the metrics port.
    #[command(flatten)]
    pub(crate) policy: PolicyFlags,
    /// The flags that the table of settings declares.
    #[command(flatten)]
    pub(super) generated: GeneratedFlags,
    /// The flags for TLS and authentication.
    #[command(flatten)]
    pub(crate) security: SecurityFlags,
}

/// When an image is pulled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
#[value(rename_all = "PascalCase")]
pub(crate) enum PullPolicyArg {
    /// At every start
    Always,
    /// If it is not on the node
    IfNotPresent,
    /// Never
    Never,
}

/// The type of the clients' Service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ServiceTypeArg {
    /// Only inside the cluster
    #[value(name = "ClusterIP")]
    ClusterIp,
    /// A port on every node
    #[value(name = "NodePort")]
    NodePort,
    /// An address outside the cluster
    #[value(name = "LoadBalancer")]
    LoadBalancer,
}

/// Whether servers keep apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum AntiAffinityArg {
    /// Place servers apart if possible
    Preferred,
    /// Servers that cannot be placed apart do not start
    Required,
    /// No anti-affinity
    None,
}

impl From<PullPolicyArg> for PullPolicy {
    fn from(pull: PullPolicyArg) -> Self {
        match pull {
            PullPolicyArg::Always => Self::Always,
            PullPolicyArg::IfNotPresent => Self::IfNotPresent,
            PullPolicyArg::Never => Self::Never,
        }
    }
}

impl From<ServiceTypeArg> for ServiceType {
    fn from(kind: ServiceTypeArg) -> Self {
        match kind {
            ServiceTypeArg::ClusterIp => Self::ClusterIp,
            ServiceTypeArg::NodePort => Self::NodePort,
            ServiceTypeArg::LoadBalancer => Self::LoadBalancer,
        }
    }
}

impl From<AntiAffinityArg> for AntiAffinity {
    fn from(apart: AntiAffinityArg) -> Self {
        match apart {
            AntiAffinityArg::Preferred => Self::Preferred,
            AntiAffinityArg::Required => Self::Required,
            AntiAffinityArg::None => Self::None,
        }
    }
}
