//! The observed state: Kubernetes objects and probe responses, joined per server. It is the only
//! input of `plan` and `health`.

pub(crate) mod backup_schedule;
pub(crate) mod change_state;
mod claim;
pub(crate) mod copied_namespace;
pub(crate) mod data_comparison;
pub(crate) mod disks_and_rescue_hints;
pub(crate) mod drift;
pub(crate) mod external_and_standalone;
pub(crate) mod hard_quotas;
pub(crate) mod helper_trials;
pub(crate) mod identity;
pub(crate) mod incident;
pub(crate) mod inheritance;
pub(crate) mod inspection;
pub(crate) mod known_or_hidden;
pub(crate) mod launch;
pub(crate) mod live_objects;
pub(crate) mod loaded_users;
mod long_activity;
pub(crate) mod manual_peer_service;
pub(crate) mod node_candidates;
mod pod;
pub(crate) mod probe;
pub(crate) mod quorum;
pub(crate) mod security_state;
pub(crate) mod server_metrics;
pub(crate) mod server_stage;
pub(crate) mod service_routing;
pub(crate) mod stale_side;
mod steadiness;
pub(crate) mod third_party;
pub(crate) mod tls_client_credentials;
mod tree_size;
pub(crate) mod trouble;
mod update_progress;
pub(crate) mod update_record;
pub(crate) mod user_logins;

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::PeerService;
use crate::ensemble::Permission;
use crate::ensemble::ServerId;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::apply_history::History;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::declaration::AppliedRecord;
use crate::ensemble::intent::tls_stage::TlsStage;
use crate::ensemble::observed::backup_schedule::LastBackup;
pub(crate) use crate::ensemble::observed::claim::Claim;
pub(crate) use crate::ensemble::observed::drift::EditScope;
pub(crate) use crate::ensemble::observed::drift::ExternalEdit;
pub(crate) use crate::ensemble::observed::drift::Relabelled;
pub(crate) use crate::ensemble::observed::drift::StrayPod;
use crate::ensemble::observed::inspection::Inspection;
pub(crate) use crate::ensemble::observed::known_or_hidden::Fact;
use crate::ensemble::observed::launch::Launches;
use crate::ensemble::observed::live_objects::LiveObjects;
use crate::ensemble::observed::live_objects::OtherBudget;
use crate::ensemble::observed::live_objects::persistent_volumes::ServerVolume;
pub(crate) use crate::ensemble::observed::pod::ContainerExit;
pub(crate) use crate::ensemble::observed::pod::FailingContainer;
pub(crate) use crate::ensemble::observed::pod::Pod;
pub(crate) use crate::ensemble::observed::probe::Monitor;
pub(crate) use crate::ensemble::observed::probe::Probe;
pub(crate) use crate::ensemble::observed::probe::ProbeResponse;
pub(crate) use crate::ensemble::observed::service_routing::Route;
pub(crate) use crate::ensemble::observed::third_party::ManagedBy;
use crate::ensemble::observed::update_record::UpdateProgress;
use crate::ensemble::observed::user_logins::Revisions;
use crate::ensemble::setting_change::SettingChange;
use crate::text::Text;

/// The observed state of one ensemble.
#[derive(Clone, Debug)]
pub struct Observed {
    /// The ensemble's name.
    pub(crate) name: EnsembleName,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// The time of the observation, in Unix seconds.
    pub(crate) now: i64,
    /// The creation time of the oldest object, in Unix seconds.
    pub(crate) created: Option<i64>,
    /// The managing tool and other details of a third-party ensemble.
    pub(crate) maker: Option<ManagedBy>,
    /// The desired state.
    pub(crate) intent: Intent,
    /// Whether the seal exists, which records that bootstrap has completed.
    pub(crate) sealed: Fact<bool>,
    /// The number of pods that the disruption budget keeps available, or `None` without a budget.
    pub(crate) budget: Fact<Option<i32>>,
    /// Whether the budget's selector misses one of the servers.
    pub(crate) budget_strays: bool,
    /// The announced change. There is at most one.
    pub(crate) change: Option<Announcement>,
    /// Servers that are being removed permanently, and whose objects may still exist.
    pub(crate) leaving: BTreeSet<ServerId>,
    /// Whether the intent was changed by an unfinished update.
    pub(crate) updating: bool,
    /// Servers that have a Service of their own.
    pub(crate) services: BTreeSet<ServerId>,
    /// The Services by name.
    pub(crate) routes: Fact<BTreeMap<String, Route>>,
    /// The names of the ConfigMaps.
    pub(crate) config_maps: Fact<BTreeSet<String>>,
    /// The peer Service addresses that are stored for starting servers, or `None` if none are
    /// stored.
    pub(crate) addresses: Fact<Option<BTreeMap<ServerId, String>>>,
    /// The last scheduled backup.
    pub(crate) last_backup: Option<LastBackup>,
    /// External edits to the ensemble's objects.
    pub(crate) foreign: Vec<ExternalEdit>,
    /// Pods that have the ensemble's labels but are not its servers.
    pub(crate) strangers: Vec<StrayPod>,
    /// Objects whose instance label was changed or removed.
    pub(crate) relabelled: Vec<Relabelled>,
    /// Whether a disk has a readable copy of the intent.
    pub(crate) remembered: bool,
    /// The servers that have a disk, including retained disks.
    pub(crate) disks: BTreeSet<ServerId>,
    /// Every server that appears in an object or in any server's member list.
    pub(crate) members: BTreeMap<ServerId, Member>,
    /// The missing permissions, without duplicates: `list persistentvolumeclaims`.
    pub(crate) missing_rights: Vec<Permission>,
    /// The SASL users of each pod template. Observed only if the ensemble has SASL.
    pub(crate) template_users: BTreeMap<ServerId, Revisions>,
    /// What the pods and pod templates of a managed ensemble pass to their servers.
    pub(crate) launches: Launches,
    /// What the steps of a change rely on in the objects of a managed ensemble.
    pub(crate) objects: LiveObjects,
    /// Observed only if claims are being deleted, or if the quorum was lost with them.
    pub(crate) persistent_volumes: Vec<ServerVolume>,
    /// Whether enough new servers fit to outvote those that are losing their disks.
    pub(crate) rescue_scale_fits: bool,
    /// The names of the pods whose server requests no CPU.
    pub(crate) pods_without_cpu: BTreeSet<String>,
    /// The inherited Services that the user has declared retired, or not retired.
    pub(crate) retired_services: BTreeMap<String, bool>,
    /// The record of an unfinished update. Earlier releases wrote none.
    pub(crate) update_progress: Option<UpdateProgress>,
    /// The previous intent. Observed only during an update.
    pub(crate) intent_before_update: Option<Box<Ensemble>>,
    /// The record of the last `apply`.
    pub(crate) applied: Option<Box<AppliedRecord>>,
    /// The other namespace that the stored addresses or a CronJob name.
    pub(crate) copied_from: Option<String>,
    /// What only reports and the guard fetch. The planners of changes must not read it.
    pub(crate) inspection: Box<Inspection>,
}

/// How an ensemble was created.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// By the plugin: it has an intent, even if that is unreadable.
    Managed,
    /// Manually, following the convention. A managed ensemble that lost its intent looks the same.
    Manual,
    /// With another layout, usually by a Helm chart or an operator.
    ThirdParty,
}

/// The result of reading the intent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Intent {
    /// The intent from the ensemble's ConfigMap.
    Known(Box<Ensemble>),
    /// There is no intent: the plugin did not create the ensemble, or only leftovers exist.
    Absent,
    /// The intent exists but cannot be read, for the given reason.
    Unreadable(String),
}

/// The observed state of one server.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    /// The server id.
    pub(crate) id: ServerId,
    /// The server's StatefulSet, if the plugin manages the ensemble.
    pub(crate) workload: Option<Workload>,
    /// The server's pod.
    pub(crate) pod: Option<Pod>,
    /// The server's disk.
    pub(crate) claim: Option<Claim>,
    /// The address of the peer Service.
    pub(crate) address: Option<String>,
    /// The peer Service, in a manually created ensemble.
    pub(crate) peer_service: Option<PeerService>,
    /// The result of probing the server.
    pub(crate) probe: Probe,
}

impl Member {
    /// Creates a member with only an id.
    pub(crate) fn new(id: ServerId) -> Self {
        Self {
            id,
            workload: None,
            pod: None,
            claim: None,
            address: None,
            peer_service: None,
            probe: Probe::NotAsked,
        }
    }

    pub(crate) fn node(&self) -> Option<&str> {
        self.pod.as_ref()?.node.as_deref()
    }

    /// Whether the pod's revision differs from the current template of its StatefulSet.
    pub(crate) fn has_outdated_pod(&self) -> bool {
        let wanted = self.workload.as_ref().and_then(|it| it.revision.as_ref());
        let current = self.pod.as_ref().and_then(|pod| pod.revision.as_ref());
        wanted.is_some() && current.is_some() && wanted != current
    }

    /// Whether the server may be serving unobserved: the probe was inconclusive, or the pod has
    /// lost its selector labels.
    pub(crate) fn is_state_unknown(&self) -> bool {
        self.probe.is_inconclusive() || self.workload.as_ref().is_some_and(|it| it.unlabelled)
    }

    /// Returns the probe response if the server is serving.
    pub(crate) fn answer(&self) -> Option<&ProbeResponse> {
        match &self.probe {
            Probe::Answered(answer) => Some(answer),
            _ => None,
        }
    }
}

/// The controller of a server's pod.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Workload {
    /// The StatefulSet's name.
    pub(crate) name: String,
    /// The UID, which distinguishes StatefulSets of the same name.
    pub(crate) uid: String,
    /// The ensemble named by the pods' instance label, which is immutable.
    pub(crate) ensemble: Option<String>,
    /// The desired number of pods; 1 unless someone scaled it.
    pub(crate) replicas: i32,
    /// Whether `scale --replicas 0` has stopped the server.
    pub(crate) is_suspended: bool,
    /// The template's revision, or `None` until the controller has observed the latest spec. This
    /// is not `currentRevision`, which never advances with `OnDelete`.
    pub(crate) revision: Option<String>,
    /// The reason why the controller could not create the pod, such as a quota or admission.
    pub(crate) failed_create: Option<String>,
    /// Whether the pod exists but lacks its selector labels.
    pub(crate) unlabelled: bool,
    /// The time at which the template was last marked for a restart, in Unix seconds.
    pub(crate) marked: Option<i64>,
    /// The verbatim value of the restart mark.
    pub(crate) mark: Option<String>,
    /// The image of the server's container.
    pub(crate) image: Option<String>,
    /// Whether the next pod gets environment variables for all Services in the namespace, and uses
    /// them to find its peers.
    pub(crate) service_links: bool,
    /// The TLS stage of the next pod.
    pub(crate) tls: TlsStage,
    /// Whether the next pod takes its client port from `zoo.cfg`.
    pub(crate) has_static_port: bool,
    /// The ConfigMaps that the pod needs in order to start.
    pub(crate) config_maps: Vec<String>,
    /// Required fields missing from the server container of a managed ensemble, such as
    /// `env[ZK_ENSEMBLE]`.
    pub(crate) lacks: Vec<String>,
}

impl Observed {
    /// Creates an observation in which nothing has been seen yet.
    pub(crate) fn new(name: EnsembleName, namespace: String, now: i64) -> Self {
        Self {
            name,
            namespace,
            now,
            created: None,
            maker: None,
            intent: Intent::Absent,
            sealed: Fact::Unknown,
            budget: Fact::Unknown,
            budget_strays: false,
            change: None,
            leaving: BTreeSet::new(),
            updating: false,
            services: BTreeSet::new(),
            routes: Fact::Unknown,
            config_maps: Fact::Unknown,
            addresses: Fact::Unknown,
            last_backup: None,
            foreign: Vec::new(),
            strangers: Vec::new(),
            relabelled: Vec::new(),
            remembered: false,
            disks: BTreeSet::new(),
            members: BTreeMap::new(),
            missing_rights: Vec::new(),
            template_users: BTreeMap::new(),
            launches: Launches::default(),
            objects: LiveObjects::default(),
            persistent_volumes: Vec::new(),
            rescue_scale_fits: false,
            pods_without_cpu: BTreeSet::new(),
            retired_services: BTreeMap::new(),
            update_progress: None,
            intent_before_update: None,
            applied: None,
            copied_from: None,
            inspection: Box::default(),
        }
    }

    /// Returns the names of the nodes that have a server's pod.
    pub(crate) fn nodes(&self) -> BTreeSet<String> {
        self.members
            .values()
            .filter_map(Member::node)
            .map(str::to_owned)
            .collect()
    }

    /// Says how to change settings: with a command, or in the file that manages the ensemble.
    pub(crate) fn advice(&self, change: &SettingChange) -> Text {
        change.advice(&self.name, self.applied_record().is_some())
    }

    /// Like `advice`, for an emergency, in which there is always a command.
    pub(crate) fn cure(&self, change: &SettingChange) -> Text {
        change.cure(&self.name)
    }

    pub(crate) fn other_budgets(&self) -> &[OtherBudget] {
        &self.objects.other_budgets
    }

    /// Whether the ensemble should have a disruption budget of its own.
    pub(crate) fn wants_budget(&self) -> bool {
        self.ensemble()
            .is_none_or(|it| !it.disruption_budget_disabled)
    }

    /// The name of a server's disk: the claim that its pod mounts, or will mount.
    pub(crate) fn disk_name(&self, id: ServerId) -> String {
        let mounted = self.objects.mounted_claim(id);
        mounted.unwrap_or_else(|| self.name.claim(id))
    }

    /// The record of the last `apply`, if a file manages the ensemble.
    pub(crate) fn applied_record(&self) -> Option<&AppliedRecord> {
        self.applied.as_deref()
    }

    pub(crate) fn apply_history(&self) -> Option<&History> {
        self.applied_record().map(|it| &it.history)
    }

    /// Whether a TLS server has the script of an earlier release, which neither tests nor normalises
    /// a Secret.
    pub(crate) fn has_earlier_tls_script(&self) -> bool {
        let mut pods = self.members.values().filter_map(|it| it.pod.as_ref());
        pods.any(|it| it.security.tls.is_on() && !it.security.tests_secrets)
    }

    /// Whether the servers run the Prometheus provider. Without an intent, its quantiles show that.
    pub(crate) fn has_prometheus_provider(&self) -> bool {
        match self.ensemble() {
            Some(ensemble) => ensemble.exports_metrics(),
            None => self.serving().any(|(_, it)| {
                it.monitor
                    .as_ref()
                    .is_some_and(|it| it.slow_write.is_some())
            }),
        }
    }

    /// Whether the ConfigMap that records scheduled backups exists.
    pub(crate) fn has_backup_schedule(&self) -> bool {
        matches!(&self.config_maps, Fact::Known(all) if all.contains(&self.name.backup_job()))
    }

    pub(crate) fn origin(&self) -> Origin {
        match (&self.maker, &self.intent) {
            (Some(_), _) => Origin::ThirdParty,
            (None, Intent::Absent) => Origin::Manual,
            (None, Intent::Known(_) | Intent::Unreadable(_)) => Origin::Managed,
        }
    }

    pub(crate) fn is_third_party(&self) -> bool {
        self.origin() == Origin::ThirdParty
    }

    /// Whether the plugin manages the ensemble.
    pub(crate) fn is_managed(&self) -> bool {
        self.origin() == Origin::Managed
    }

    /// Whether any server has counted a transaction after which its digest differed from the
    /// leader's.
    pub(crate) fn has_digest_mismatches(&self) -> bool {
        let counted = |it: &Member| it.answer()?.monitor.as_ref()?.digest_mismatches;
        self.members.values().any(|it| Some(0) < counted(it))
    }

    /// Returns the running servers that have TLS at these ports.
    pub(crate) fn tls_servers(
        &self,
        domain: TrustDomain,
    ) -> impl Iterator<Item = (ServerId, &Pod)> {
        let pods = self
            .members
            .values()
            .filter_map(|it| Some((it.id, it.pod.as_ref()?)));
        pods.filter(move |(_, pod)| pod.running && pod.security.stage().domains().contains(&domain))
    }

    pub(crate) fn unfinished_adoption(&self) -> Option<&Adoption> {
        self.ensemble()?
            .adoption
            .as_deref()
            .filter(|it| it.is_in_progress())
    }

    /// The intent, if it is known.
    pub(crate) fn ensemble(&self) -> Option<&Ensemble> {
        match &self.intent {
            Intent::Known(ensemble) => Some(ensemble),
            _ => None,
        }
    }
}

#[cfg(test)]
pub(crate) mod fixture;
