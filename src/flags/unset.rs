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
}

impl Unset {
    /// The intent without it.
    pub(crate) fn from(self, wish: &mut Ensemble) {
        let usual = Ensemble::new(wish.name.clone());
        let (placement, usually) = (&mut wish.placement, usual.placement);
        match self {
            Self::Image => wish.image = usual.image,
            Self::ImagePullPolicy => wish.image_pull_policy = None,
            Self::ImagePullSecret => wish.image_pull_secrets.clear(),
            Self::Cpu => wish.cpu = None,
            Self::CpuLimit => wish.cpu_limit = None,
            Self::Memory => wish.memory = usual.memory,
            Self::Heap => wish.heap = None,
            Self::JvmFlags => wish.jvm_flags.clear(),
            Self::Config => wish.config.clear(),
            Self::ServiceType => wish.service.kind = usual.service.kind,
            Self::ServiceAnnotation => wish.service.annotations.clear(),
            Self::LoadBalancerSourceRange => wish.service.source_ranges.clear(),
            Self::AntiAffinity => placement.anti_affinity = usually.anti_affinity,
            Self::TopologyKey => placement.topology_keys = usually.topology_keys,
            Self::TopologySpread => placement.topology_spread = None,
            Self::NodeSelector => placement.node_selector.clear(),
            Self::Toleration => placement.tolerations.clear(),
            Self::PriorityClass => placement.priority_class = None,
            Self::Label => wish.labels.clear(),
            Self::Annotation => wish.annotations.clear(),
            Self::PodLabel => wish.pod_labels.clear(),
            Self::PodAnnotation => wish.pod_annotations.clear(),
            Self::PodTemplate => wish.pod_template = None,
        }
    }
}
