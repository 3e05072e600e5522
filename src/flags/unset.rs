//! `--unset FLAG`: resets a flag to its default.

use clap::ValueEnum;

use crate::ensemble::Ensemble;

/// A flag of `create` that can be reset to its default.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Unset {
    /// The plugin's default
    Image,
    /// Kubernetes' default
    ImagePullPolicy,
    /// None
    ImagePullSecret,
    /// None
    Cpu,
    /// None
    CpuLimit,
    /// 1Gi
    Memory,
    /// 60 % of the memory
    Heap,
    /// None
    JvmFlags,
    /// The plugin's defaults
    Config,
    /// Only inside the cluster
    ServiceType,
    /// None
    ServiceAnnotation,
    /// None
    LoadBalancerSourceRange,
    /// None
    AllowFrom,
    /// Preferred
    AntiAffinity,
    /// Host and zone
    TopologyKey,
    /// None
    TopologySpread,
    /// None
    NodeSelector,
    /// None
    Toleration,
    /// None
    PriorityClass,
    /// 5s
    ShutdownDelay,
    /// None
    Label,
    /// None
    Annotation,
    /// None
    PodLabel,
    /// None
    PodAnnotation,
    /// None
    PodTemplate,
    /// The plugin's certificate
    TlsSecret,
    /// None
    TlsName,
}

impl Unset {
    /// Resets this setting of `desired` to its default.
    pub(crate) fn reset(self, desired: &mut Ensemble) {
        let usual = Ensemble::new(desired.name.clone());
        let (placement, usually) = (&mut desired.placement, usual.placement);
        match self {
            Self::Image => desired.image = usual.image,
            Self::ImagePullPolicy => desired.image_pull_policy = None,
            Self::ImagePullSecret => desired.image_pull_secrets.clear(),
            Self::Cpu => desired.set_cpu_request(None),
            Self::CpuLimit => desired.cpu_limit = None,
            Self::Memory => desired.memory = usual.memory,
            Self::Heap => desired.heap = None,
            Self::JvmFlags => desired.jvm_flags.clear(),
            Self::Config => desired.config.clear(),
            Self::ServiceType => desired.service.kind = usual.service.kind,
            Self::ServiceAnnotation => desired.service.annotations.clear(),
            Self::LoadBalancerSourceRange => desired.service.source_ranges.clear(),
            Self::AllowFrom => desired.allow_from.clear(),
            Self::AntiAffinity => placement.anti_affinity = usually.anti_affinity,
            Self::TopologyKey => placement.topology_keys = usually.topology_keys,
            Self::TopologySpread => placement.topology_spread = None,
            Self::NodeSelector => placement.node_selector.clear(),
            Self::Toleration => placement.tolerations.clear(),
            Self::PriorityClass => placement.priority_class = None,
            Self::ShutdownDelay => desired.shutdown_delay_seconds = usual.shutdown_delay_seconds,
            Self::Label => desired.labels.clear(),
            Self::Annotation => desired.annotations.clear(),
            Self::PodLabel => desired.pod_labels.clear(),
            Self::PodAnnotation => desired.pod_annotations.clear(),
            Self::PodTemplate => desired.pod_template = None,
            Self::TlsSecret => desired.security.tls_secret = None,
            Self::TlsName => desired.security.tls_names.clear(),
        }
    }
}
