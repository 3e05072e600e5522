//! The objects for scheduled backups: a CronJob, its service account, and the ConfigMap that
//! records the last backup.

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
use crate::ensemble::observed::backup_schedule::LastBackup;
use crate::manifest::env_escape::escape_expansion;
use crate::manifest::pod::container_security;
use crate::manifest::pod::helper_metadata;
use crate::manifest::pod::non_empty;
use crate::manifest::pod::pod_security;
use crate::manifest::pod::pull_secrets;
use crate::manifest::scheduled_backup_record::SCHEDULE_KEY;
use crate::manifest::scheduled_backup_record::ScheduleRecord;
use crate::manifest::scheduling;

/// The mount path of the backup claim.
const BACKUP_DIR: &str = "/backups";

/// The directory that holds the data until it is uploaded to a bucket.
const TEMP_DIR: &str = "/tmp";

/// The ConfigMap key that records the last backup as JSON.
pub(crate) const LAST_BACKUP_KEY: &str = "last";

const VOLUME: &str = "backups";

/// The job's deadline in seconds, so that a job that cannot start does not block all later ones.
const DEADLINE_SECS: i64 = 6 * 60 * 60;

/// The memory request and limit, which a namespace's quota may require. The data is streamed, but
/// concurrent client writes are buffered.
const MEMORY: [&str; 2] = ["64Mi", "1Gi"];

/// The destination of scheduled backups.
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

/// Returns the last backup recorded in the ConfigMap.
pub(crate) fn read_last_backup(record: &ConfigMap) -> Option<LastBackup> {
    serde_json::from_str(record.data.as_ref()?.get(LAST_BACKUP_KEY)?).ok()
}

/// Returns whether the pods of a schedule would inherit different settings from these two states.
pub(crate) fn inherited_settings_differ(before: &Ensemble, after: &Ensemble) -> bool {
    let inherited = |it: &Ensemble| {
        (
            helper_metadata(it),
            pull_secrets(it),
            it.placement.node_selector.clone(),
            scheduling::tolerations(&it.placement),
        )
    };
    inherited(before) != inherited(after)
}

/// The parameters of a backup schedule.
pub(crate) struct Schedule<'a> {
    pub(crate) ensemble: &'a EnsembleName,
    pub(crate) namespace: &'a str,
    /// The cron expression, such as `0 3 * * *`.
    pub(crate) cron: &'a str,
    pub(crate) store: &'a Store,
    /// The Secret whose keys become the jobs' environment variables.
    pub(crate) secret: Option<&'a str>,
    /// An image that has the plugin on its PATH.
    pub(crate) image: &'a str,
    /// The ephemeral storage that a job requests and may use; the cluster's default if not given.
    pub(crate) ephemeral_storage: Option<&'a ensemble::Quantity>,
    /// Extra flags for `backup`.
    pub(crate) flags: Vec<String>,
}

impl Schedule<'_> {
    /// Builds the ConfigMap in which jobs record the last backup. It has the ensemble's labels, so
    /// `status` needs no extra request for it.
    pub(crate) fn record_config_map(&self, record: &ScheduleRecord) -> ConfigMap {
        let mut metadata = self.metadata();
        let of = (labels::INSTANCE.to_owned(), self.ensemble.to_string());
        metadata.labels.get_or_insert_default().extend([of]);
        ConfigMap {
            metadata,
            data: Some([(SCHEDULE_KEY.to_owned(), record.to_json())].into()),
            ..ConfigMap::default()
        }
    }

    /// Returns the rule that lets jobs patch the record ConfigMap.
    pub(crate) fn record_rule(&self) -> PolicyRule {
        PolicyRule {
            api_groups: Some(vec![String::new()]),
            resources: Some(vec!["configmaps".to_owned()]),
            resource_names: Some(vec![self.ensemble.backup_job()]),
            verbs: vec!["patch".to_owned()],
            ..PolicyRule::default()
        }
    }

    pub(crate) fn service_account(&self) -> ServiceAccount {
        ServiceAccount {
            metadata: self.metadata(),
            ..ServiceAccount::default()
        }
    }

    /// Builds the CronJob, which never runs two backups at once. Its pods take their admission and
    /// scheduling settings from the servers' `settings`.
    pub(crate) fn cron_job(&self, settings: &Ensemble) -> CronJob {
        let pod = PodTemplateSpec {
            metadata: Some(helper_metadata(settings)),
            spec: Some(self.pod(settings)),
        };
        let mut metadata = self.metadata();
        let labels = metadata.labels.get_or_insert_default();
        labels.extend(settings.labels.clone());
        metadata.annotations = non_empty(settings.annotations.clone());
        let job = JobSpec {
            active_deadline_seconds: Some(DEADLINE_SECS),
            backoff_limit: Some(2),
            template: pod,
            ..JobSpec::default()
        };
        CronJob {
            metadata,
            spec: Some(CronJobSpec {
                schedule: self.cron.to_owned(),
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

    /// Returns the metadata shared by all objects of the schedule.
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
            node_selector: non_empty(placement.node_selector.clone()),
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
            Store::Claim(_) => (BACKUP_DIR, BACKUP_DIR),
            Store::Bucket(folder) => (folder.as_str(), TEMP_DIR),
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
            command: Some(
                command
                    .into_iter()
                    .chain(flags)
                    .map(escape_expansion)
                    .collect(),
            ),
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
