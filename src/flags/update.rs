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
use crate::flags::parse::Edit;
use crate::flags::parse::annotation;
use crate::flags::parse::cidr;
use crate::flags::parse::key_value;
use crate::flags::parse::label;
use crate::flags::parse::label_key;
use crate::flags::parse::object_name;
use crate::flags::parse::shutdown_delay;
use crate::flags::parse::toleration;
use crate::flags::quantity;

/// The settings of an ensemble that can be changed later.
#[derive(Args, Clone, Debug, Default, PartialEq)]
pub struct UpdateFlags {
    /// The image: the official `zookeeper` or a compatible one; docker.io/library/zookeeper:3.9.7 if not given
    #[arg(long)]
    pub image: Option<String>,
    /// When to pull the image; Kubernetes' default if not given
    #[arg(long, value_name = "POLICY")]
    pub image_pull_policy: Option<PullPolicyArg>,
    /// Secret to pull the image with (can be repeated)
    #[arg(long = "image-pull-secret", value_name = "NAME", value_parser = object_name)]
    pub image_pull_secrets: Vec<String>,
    /// Size of each server's disk; 8Gi if not given
    #[arg(long, value_name = "SIZE", value_parser = quantity::storage)]
    pub storage: Option<Quantity>,
    /// CPU request of each server
    #[arg(long, value_name = "CPU", value_parser = quantity::cpu)]
    pub cpu: Option<Quantity>,
    /// CPU limit of each server
    #[arg(long, value_name = "CPU", value_parser = quantity::cpu)]
    pub cpu_limit: Option<Quantity>,
    /// Memory request and limit of each server; 1Gi if not given
    #[arg(long, value_name = "SIZE", value_parser = quantity::memory)]
    pub memory: Option<Quantity>,
    /// Java's heap; 60 % of the memory if not given
    #[arg(long, value_name = "SIZE", value_parser = quantity::memory)]
    pub heap: Option<Quantity>,
    /// Additional flags for the server's JVM
    #[arg(long, value_name = "FLAGS", allow_hyphen_values = true)]
    pub jvm_flags: Option<String>,
    /// A setting of zoo.cfg, KEY=VALUE (can be repeated)
    #[arg(long, value_name = "KEY=VALUE")]
    pub config: Vec<String>,
    /// A file with settings of zoo.cfg, - for standard input; --config overrides it
    #[arg(long, value_name = "FILE")]
    pub config_file: Option<PathBuf>,
    /// How clients reach it; only inside the cluster if not given
    #[arg(long, value_enum, value_name = "TYPE")]
    pub service_type: Option<ServiceTypeArg>,
    /// Annotation of the client Service, KEY=VALUE (can be repeated)
    #[arg(long = "service-annotation", value_name = "KEY=VALUE", value_parser = key_value)]
    pub service_annotations: Vec<Edit>,
    /// Addresses that the load balancer admits, a CIDR (can be repeated)
    #[arg(long = "load-balancer-source-range", value_name = "CIDR", value_parser = cidr)]
    pub load_balancer_source_ranges: Vec<String>,
    /// Whether to keep servers apart; preferred if not given
    #[arg(long, value_enum, value_name = "RULE")]
    pub anti_affinity: Option<AntiAffinityArg>,
    /// Topology label across which to keep servers apart (can be repeated); host and zone if not given
    #[arg(long = "topology-key", value_name = "LABEL", value_parser = label_key)]
    pub topology_keys: Vec<String>,
    /// Topology label across which to spread servers evenly
    #[arg(long, value_name = "LABEL", value_parser = label_key)]
    pub topology_spread: Option<String>,
    /// Label that a node must have, KEY=VALUE (can be repeated)
    #[arg(long = "node-selector", value_name = "KEY=VALUE", value_parser = label)]
    pub node_selector: Vec<Edit>,
    /// Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, or * (can be repeated)
    #[arg(long = "toleration", value_name = "TAINT", value_parser = toleration)]
    pub tolerations: Vec<Toleration>,
    /// PriorityClass of the pods
    #[arg(long, value_name = "NAME", value_parser = object_name)]
    pub priority_class: Option<String>,
    /// How long a stopped server's pod refuses connections before it goes, so that kube-proxy can catch up; 5s if not given
    #[arg(long, value_name = "DURATION", value_parser = shutdown_delay)]
    pub shutdown_delay: Option<u32>,
    /// Label of all objects except the pods, KEY=VALUE (can be repeated)
    #[arg(long = "label", value_name = "KEY=VALUE", value_parser = label)]
    pub labels: Vec<Edit>,
    /// Annotation of the same objects, KEY=VALUE (can be repeated)
    #[arg(long = "annotation", value_name = "KEY=VALUE", value_parser = annotation)]
    pub annotations: Vec<Edit>,
    /// Label of the pods, KEY=VALUE (can be repeated)
    #[arg(long = "pod-label", value_name = "KEY=VALUE", value_parser = label)]
    pub pod_labels: Vec<Edit>,
    /// Annotation of the pods, KEY=VALUE (can be repeated)
    #[arg(long = "pod-annotation", value_name = "KEY=VALUE", value_parser = key_value)]
    pub pod_annotations: Vec<Edit>,
    /// A file with additions to the pods, as part of a Kubernetes pod template; - for standard input
    #[arg(long, value_name = "FILE")]
    pub pod_template: Option<PathBuf>,
    /// ServiceAccount of the pods; kept as a part of the pod template
    #[arg(long, value_name = "NAME", value_parser = object_name)]
    pub service_account: Option<String>,
    /// Let only members reach the peer and election ports
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "true|false")]
    pub network_policy: Option<bool>,
}

/// When an image is pulled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
#[value(rename_all = "PascalCase")]
pub enum PullPolicyArg {
    /// At every start
    Always,
    /// If it is not on the node
    IfNotPresent,
    /// Never
    Never,
}

/// The type of the clients' Service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ServiceTypeArg {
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
pub enum AntiAffinityArg {
    /// If possible
    Preferred,
    /// Always: otherwise they do not start
    Required,
    /// Not at all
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
