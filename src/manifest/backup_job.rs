//! What makes backups of an ensemble at certain times: a CronJob, the account that its pods have, and the ConfigMap in which they
//! note the last one. Must not know what else that account may do.

use std::fmt;

use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::batch::v1::CronJobSpec;
use k8s_openapi::api::batch::v1::JobSpec;
use k8s_openapi::api::batch::v1::JobTemplateSpec;
use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::api::core::v1::Container;
use k8s_openapi::api::core::v1::EmptyDirVolumeSource;
use k8s_openapi::api::core::v1::EnvFromSource;
use k8s_openapi::api::core::v1::PodSpec;
use k8s_openapi::api::core::v1::PodTemplateSpec;
use k8s_openapi::api::core::v1::ResourceRequirements;
use k8s_openapi::api::core::v1::SecretEnvSource;
use k8s_openapi::api::core::v1::ServiceAccount;
use k8s_openapi::api::core::v1::Volume;
use k8s_openapi::api::core::v1::VolumeMount;
use k8s_openapi::api::rbac::v1::PolicyRule;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::ensemble;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::observed::backups::LastBackup;
use crate::manifest::literal::literal;
use crate::manifest::pod::container_security;
use crate::manifest::pod::helper_metadata;
use crate::manifest::pod::pod_security;
use crate::manifest::pod::pull_secrets;
use crate::manifest::pod::some;
use crate::manifest::scheduling;

/// Where the backups are in the pod.
const FOLDER: &str = "/backups";

/// Where the data is kept until it is in a bucket.
const SCRATCH: &str = "/tmp";

/// The key of the ConfigMap under which the last backup is noted, as JSON.
pub(crate) const LAST: &str = "last";

/// The volume's name.
const VOLUME: &str = "backups";

/// How long a job may take, in seconds: one that cannot even start must not keep all later ones from it.
const LONGEST: i64 = 6 * 60 * 60;

/// What a namespace's quota may want to know of each container. Data passes through; what clients write meanwhile is kept.
const MEMORY: [&str; 2] = ["64Mi", "1Gi"];

/// Where backups go.
#[derive(Clone, Debug)]
pub(crate) enum Store {
    /// A PersistentVolumeClaim.
    Claim(String),
    /// A folder in a bucket: `s3://BUCKET/FOLDER/`.
    Bucket(String),
}

impl fmt::Display for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Claim(claim) => write!(f, "pvc/{claim}"),
            Self::Bucket(folder) => f.write_str(folder),
        }
    }
}

/// The last backup that this ConfigMap notes.
pub(crate) fn last(record: &ConfigMap) -> Option<LastBackup> {
    serde_json::from_str(record.data.as_ref()?.get(LAST)?).ok()
}

/// Backups at certain times.
pub(crate) struct Schedule<'a> {
    /// Of which ensemble.
    pub(crate) ensemble: &'a EnsembleName,
    /// Its namespace.
    pub(crate) namespace: &'a str,
    /// When, as cron writes it: `0 3 * * *`.
    pub(crate) at: &'a str,
    /// Where they go.
    pub(crate) store: &'a Store,
    /// The Secret whose keys become the environment of its jobs.
    pub(crate) secret: Option<&'a str>,
    /// An image that has the plugin on its PATH.
    pub(crate) image: &'a str,
    /// The ephemeral storage that a job requests and may use; the cluster's default if not given.
    pub(crate) ephemeral_storage: Option<&'a ensemble::Quantity>,
    /// More flags for `backup`.
    pub(crate) flags: Vec<String>,
}

impl Schedule<'_> {
    /// Where its jobs note the last backup. It has the ensemble's labels, so `status` needs no further request for it.
    pub(crate) fn record(&self) -> ConfigMap {
        let mut metadata = self.metadata();
        let of = (labels::INSTANCE.to_owned(), self.ensemble.to_string());
        metadata.labels.get_or_insert_default().extend([of]);
        ConfigMap {
            metadata,
            ..ConfigMap::default()
        }
    }

    /// The right to write there.
    pub(crate) fn may_record(&self) -> PolicyRule {
        PolicyRule {
            api_groups: Some(vec![String::new()]),
            resources: Some(vec!["configmaps".to_owned()]),
            resource_names: Some(vec![self.ensemble.backup_job()]),
            verbs: vec!["patch".to_owned()],
            ..PolicyRule::default()
        }
    }

    /// The account of its pods.
    pub(crate) fn account(&self) -> ServiceAccount {
        ServiceAccount {
            metadata: self.metadata(),
            ..ServiceAccount::default()
        }
    }

    /// The CronJob. It begins no backup while an earlier one of its own is being made. Its pods are admitted and scheduled
    /// as the servers of an ensemble with these settings are.
    pub(crate) fn job(&self, settings: &Ensemble) -> CronJob {
        let pod = PodTemplateSpec {
            metadata: Some(helper_metadata(settings)),
            spec: Some(self.pod(settings)),
        };
        let mut metadata = self.metadata();
        let labels = metadata.labels.get_or_insert_default();
        labels.extend(settings.labels.clone());
        metadata.annotations = some(settings.annotations.clone());
        let job = JobSpec {
            active_deadline_seconds: Some(LONGEST),
            backoff_limit: Some(2),
            template: pod,
            ..JobSpec::default()
        };
        CronJob {
            metadata,
            spec: Some(CronJobSpec {
                schedule: self.at.to_owned(),
                concurrency_policy: Some("Forbid".to_owned()),
                job_template: JobTemplateSpec {
                    metadata: None,
                    spec: Some(job),
                },
                ..CronJobSpec::default()
            }),
            status: None,
        }
    }

    /// What all its objects have.
    pub(crate) fn metadata(&self) -> ObjectMeta {
        let ours = (labels::MANAGED_BY.to_owned(), labels::MANAGER.to_owned());
        ObjectMeta {
            name: Some(self.ensemble.backup_job()),
            namespace: Some(self.namespace.to_owned()),
            labels: Some([ours].into()),
            ..ObjectMeta::default()
        }
    }

    fn pod(&self, settings: &Ensemble) -> PodSpec {
        let placement = &settings.placement;
        PodSpec {
            containers: vec![self.container()],
            image_pull_secrets: pull_secrets(settings),
            node_selector: some(placement.node_selector.clone()),
            tolerations: scheduling::tolerations(placement),
            restart_policy: Some("Never".to_owned()),
            security_context: Some(pod_security(placement.run_as_user)),
            service_account_name: Some(self.ensemble.backup_job()),
            volumes: Some(vec![self.volume()]),
            ..PodSpec::default()
        }
    }

    fn volume(&self) -> Volume {
        let mut volume = Volume {
            name: VOLUME.to_owned(),
            ..Volume::default()
        };
        match self.store {
            Store::Bucket(_) => volume.empty_dir = Some(EmptyDirVolumeSource::default()),
            Store::Claim(claim) => {
                volume
                    .persistent_volume_claim
                    .get_or_insert_default()
                    .claim_name
                    .clone_from(claim);
            }
        }
        volume
    }

    fn container(&self) -> Container {
        let (place, mount) = match self.store {
            Store::Claim(_) => (FOLDER, FOLDER),
            Store::Bucket(folder) => (folder.as_str(), SCRATCH),
        };
        let ensemble = self.ensemble.as_str();
        let command = [
            "kubectl-zk",
            "backup",
            ensemble,
            "-n",
            self.namespace,
            "-o",
            place,
            "--record",
        ];
        let flags = self.flags.iter().map(String::as_str);
        let keys = |secret: &str| EnvFromSource {
            secret_ref: Some(SecretEnvSource {
                name: secret.to_owned(),
                optional: None,
            }),
            ..EnvFromSource::default()
        };
        Container {
            name: "backup".to_owned(),
            image: Some(self.image.to_owned()),
            command: Some(command.into_iter().chain(flags).map(literal).collect()),
            env_from: self.secret.map(|it| vec![keys(it)]),
            resources: Some(resources(self.ephemeral_storage)),
            security_context: Some(container_security()),
            termination_message_policy: Some("FallbackToLogsOnError".to_owned()),
            volume_mounts: Some(vec![VolumeMount {
                name: VOLUME.to_owned(),
                mount_path: mount.to_owned(),
                ..VolumeMount::default()
            }]),
            ..Container::default()
        }
    }
}

fn resources(ephemeral_storage: Option<&ensemble::Quantity>) -> ResourceRequirements {
    let [request, limit] = MEMORY.map(|size| ("memory".to_owned(), Quantity(size.to_owned())));
    let cpu = ("cpu".to_owned(), Quantity("100m".to_owned()));
    let storage =
        ephemeral_storage.map(|size| ("ephemeral-storage".to_owned(), Quantity(size.to_string())));
    ResourceRequirements {
        requests: Some([request, cpu].into_iter().chain(storage.clone()).collect()),
        limits: Some([limit].into_iter().chain(storage).collect()),
        claims: None,
    }
}
