//! Builds the objects for scheduled backups: a CronJob, its ServiceAccount, and the ConfigMap that
//! records the last backup. It holds the jobs' deadline, retry limit and concurrency policy, and
//! their CPU and memory resources.

use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::core::v1::PodTemplateSpec;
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
use k8s_openapi::api::core::v1::ResourceRequirements;
use k8s_openapi::api::core::v1::SecretEnvSource;
use k8s_openapi::api::core::v1::ServiceAccount;
use k8s_openapi::api::core::v1::Volume;
use k8s_openapi::api::core::v1::VolumeMount;
use k8s_openapi::api::rbac::v1::PolicyRule;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde_json::json;

use crate::ensemble;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::observed::backup_schedule::LastBackup;
use crate::manifest::env_escape::escape_expansion;
use crate::manifest::helper_pods;
use crate::manifest::pod::container_security;
use crate::manifest::pod::non_empty;
use crate::manifest::pod::pod_security;
use crate::manifest::scheduled_backup_record::DECLARED;
use crate::manifest::scheduled_backup_record::Declared;
use crate::manifest::scheduled_backup_record::SCHEDULE_KEY;
use crate::manifest::scheduled_backup_record::ScheduleRecord;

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

/// The CPU request, unless the limit is lower.
const CPU_MILLIS: i128 = 100;

/// The destination of scheduled backups.
#[derive(Clone, Debug, PartialEq)]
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
    let inherited =
        |it: &Ensemble| helper_pods::template(it, PodSpec::default(), Container::default(), &[]);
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
    /// The format of settings that this image knows, unless that is the first.
    pub(crate) format: Option<u32>,
    /// The ephemeral storage that a job requests and may use; the cluster's default if not given.
    pub(crate) ephemeral_storage: Option<&'a ensemble::Quantity>,
    pub(crate) account_annotations: Labels,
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
            metadata: ObjectMeta {
                annotations: non_empty(self.account_annotations.clone()),
                ..self.metadata()
            },
            ..ServiceAccount::default()
        }
    }

    /// Builds the CronJob, which never runs two backups at once. Its pods take their admission and
    /// scheduling settings from the servers' `settings`.
    pub(crate) fn cron_job(&self, settings: &Ensemble) -> CronJob {
        let pod = self.template(settings, "--record");
        let declared = Declared {
            image: self.image.to_owned(),
            ephemeral_storage: self.ephemeral_storage.map(ToString::to_string),
            cpu_limit: settings.cpu_limit.clone(),
            account_annotations: self.account_annotations.clone(),
        };
        let mut metadata = self.metadata();
        let annotations = metadata.annotations.insert(settings.annotations.clone());
        annotations.insert(DECLARED.to_owned(), json!(declared).to_string());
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

    /// Builds a pod like a job's, whose termination message is the name of the newest backup.
    pub(crate) fn search_pod(&self, settings: &Ensemble) -> Pod {
        let template = self.template(settings, "--find-newest=/dev/termination-log");
        Pod {
            metadata: template.metadata.unwrap_or_default(),
            spec: template.spec,
            status: None,
        }
    }

    fn template(&self, settings: &Ensemble, task: &str) -> PodTemplateSpec {
        let (pod, container) = (self.pod(settings), self.container(settings, task));
        helper_pods::template(settings, pod, container, &["kubectl-zk", "--version"])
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
        PodSpec {
            restart_policy: Some("Never".to_owned()),
            security_context: Some(pod_security(settings.placement.run_as_user)),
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

    fn container(&self, settings: &Ensemble, task: &str) -> Container {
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
            task,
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
            resources: Some(resources(settings, self.ephemeral_storage)),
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

fn resources(
    settings: &Ensemble,
    ephemeral_storage: Option<&ensemble::Quantity>,
) -> ResourceRequirements {
    let [request, limit] = MEMORY.map(|size| ("memory".to_owned(), Quantity(size.to_owned())));
    let millis = settings
        .cpu_limit
        .as_ref()
        .map_or(CPU_MILLIS, |it| it.millis().min(CPU_MILLIS));
    let cpu = ("cpu".to_owned(), Quantity(format!("{millis}m")));
    let storage =
        ephemeral_storage.map(|size| ("ephemeral-storage".to_owned(), Quantity(size.to_string())));
    ResourceRequirements {
        requests: Some([request, cpu].into_iter().chain(storage.clone()).collect()),
        limits: Some([limit].into_iter().chain(storage).collect()),
        claims: None,
    }
}

/// Builds the CronJob of a schedule that an ensemble could get. Its image is unknown, so the servers'
/// stands in.
pub(crate) fn sample_cron_job(ensemble: &Ensemble, namespace: &str) -> CronJob {
    let schedule = Schedule {
        ensemble: &ensemble.name,
        namespace,
        cron: "@daily",
        store: &Store::Claim(VOLUME.to_owned()),
        secret: None,
        image: &ensemble.image,
        format: None,
        ephemeral_storage: None,
        account_annotations: Labels::new(),
        flags: Vec::new(),
    };
    schedule.cron_job(ensemble)
}
