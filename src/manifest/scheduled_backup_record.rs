//! Describes an existing schedule: the flags that create it again, and what its jobs may read.

use std::collections::BTreeSet;

use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::ConfigMap;
use ring::digest::SHA256;
use ring::digest::digest;
use serde::Deserialize;
use serde::Serialize;

use crate::ensemble::Ensemble;
use crate::ensemble::Quantity;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::notation::Name;

/// The key of the [`ScheduleRecord`] in the schedule's ConfigMap.
pub(crate) const SCHEDULE_KEY: &str = "schedule";

/// A copy of what the CronJob and the Role say, for users who may read neither. The jobs can
/// write it, so no permission is ever granted because of it.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ScheduleRecord {
    /// The arguments of `backup NAME`.
    pub(crate) flags: Option<Vec<String>>,
    /// The Secrets that the jobs may read.
    pub(crate) secrets: BTreeSet<String>,
    /// The format of settings that the plugin knew which chose the jobs' image.
    pub(crate) format: Option<u32>,
}

impl ScheduleRecord {
    /// Returns `None` for a schedule of an earlier release.
    pub(crate) fn read(map: &ConfigMap) -> Option<Self> {
        serde_json::from_str(map.data.as_ref()?.get(SCHEDULE_KEY)?).ok()
    }

    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }
}

pub(crate) const ACCOUNT_ANNOTATIONS: Name = Name::plural("service-account-annotation");

/// The annotation of the CronJob that holds [`Declared`].
pub(super) const DECLARED: &str = "kubectl-zk/declared";

/// The values that cannot be read back from a CronJob, because admission may rewrite them or because
/// they are in another object.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Declared {
    pub(super) image: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) ephemeral_storage: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) cpu_limit: Option<Quantity>,
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub(crate) account_annotations: Labels,
}

impl Declared {
    /// Returns `None` for a schedule of an earlier release.
    pub(crate) fn read(job: &CronJob) -> Option<Self> {
        serde_json::from_str(job.metadata.annotations.as_ref()?.get(DECLARED)?).ok()
    }

    /// Like `read`, unless another field manager owns this field of the container. Admission owns none.
    fn unless_edited(job: &CronJob, field: &str) -> Option<Self> {
        let pod = "/f:spec/f:jobTemplate/f:spec/f:template/f:spec";
        let path = format!(r#"{pod}/f:containers/k:{{"name":"backup"}}/{field}"#);
        let entries = job.metadata.managed_fields.iter().flatten();
        let is_edited = entries
            .filter(|it| it.manager.as_deref() != Some(labels::MANAGER))
            .filter_map(|it| it.fields_v1.as_ref())
            .any(|it| it.0.pointer(&path).is_some());
        Self::read(job).filter(|_| !is_edited)
    }
}

pub(crate) fn account_annotation_flags(annotations: &Labels) -> impl Iterator<Item = String> {
    annotations
        .iter()
        .map(|(key, value)| format!("--{}={key}={value}", ACCOUNT_ANNOTATIONS.flag))
}

/// Returns the image of the jobs as it was before admission.
pub(crate) fn declared_image(job: &CronJob) -> Option<String> {
    if let Some(declared) = Declared::unless_edited(job, "f:image") {
        return Some(declared.image);
    }
    let pod = job
        .spec
        .as_ref()?
        .job_template
        .spec
        .as_ref()?
        .template
        .spec
        .as_ref()?;
    pod.containers
        .iter()
        .find(|it| it.name == "backup")?
        .image
        .clone()
}

/// Returns the arguments of `backup NAME` that create this CronJob, or `None` if it runs another program.
pub(crate) fn schedule_flags(job: &CronJob) -> Option<Vec<String>> {
    let spec = job.spec.as_ref()?;
    let pod = spec.job_template.spec.as_ref()?.template.spec.as_ref()?;
    let container = pod.containers.iter().find(|it| it.name == "backup")?;
    let words = container.command.iter().chain(&container.args).flatten();
    let mut words = words.map(|it| it.replace("$$", "$"));
    words.nth(1).filter(|it| it == "backup")?;
    let (mut words, mut place, mut job_flags) = (words.skip(1), None, Vec::new());
    while let Some(word) = words.next() {
        match word.as_str() {
            "-n" => drop(words.next()),
            "-o" => place = words.next(),
            "--record" => {}
            _ => job_flags.push(word),
        }
    }
    let claim = pod
        .volumes
        .iter()
        .flatten()
        .find_map(|it| it.persistent_volume_claim.as_ref());
    let bucket = place.filter(|it| it.starts_with("s3://"));
    let secret = container
        .env_from
        .iter()
        .flatten()
        .find_map(|it| it.secret_ref.as_ref());
    let secret = secret.filter(|_| bucket.is_some());
    let store = bucket.or_else(|| Some(format!("pvc/{}", claim?.claim_name)))?;
    let limits = container
        .resources
        .as_ref()
        .and_then(|it| it.limits.as_ref());
    let storage = limits
        .and_then(|it| it.get("ephemeral-storage"))
        .and_then(|live| {
            Declared::unless_edited(job, "f:resources/f:limits/f:ephemeral-storage")
                .map_or(Some(live.0.clone()), |it| it.ephemeral_storage)
        });
    let mut flags = vec![
        "--schedule".to_owned(),
        spec.schedule.clone(),
        format!("--to={store}"),
        format!("--image={}", declared_image(job)?),
    ];
    flags.extend(secret.map(|it| format!("--s3-secret={}", it.name)));
    flags.extend(storage.map(|it| format!("--ephemeral-storage={it}")));
    flags.extend(account_annotation_flags(
        &Declared::read(job).unwrap_or_default().account_annotations,
    ));
    flags.extend(job_flags);
    Some(flags)
}

/// Returns whether a schedule with these flags encrypts its backups.
pub(crate) fn encrypts(flags: &[String]) -> bool {
    flags.iter().any(|it| it.starts_with("--encrypt-to"))
}

/// Returns a checksum of the fields that a CronJob takes from the ensemble's settings.
pub(crate) fn inherited_settings_checksum(job: &CronJob, ensemble: &Ensemble) -> Option<String> {
    let template = &job.spec.as_ref()?.job_template.spec.as_ref()?.template;
    let pod = template.spec.as_ref()?;
    let mut annotations = job.metadata.annotations.clone().unwrap_or_default();
    annotations.retain(|key, _| ensemble.annotations.contains_key(key));
    // The schedules of earlier releases lack this label, which is no difference from their file.
    let mut metadata = template.metadata.clone()?;
    metadata.labels.as_mut()?.remove(labels::APPLICATION);
    let fields = (
        annotations,
        metadata,
        &pod.image_pull_secrets,
        &pod.node_selector,
        &pod.tolerations,
        pod.security_context.as_ref().map(|it| it.run_as_user),
    );
    let sum = digest(&SHA256, &serde_json::to_vec(&fields).ok()?);
    let start = u64::from_be_bytes(*sum.as_ref().first_chunk()?);
    Some(format!("{start:016x}"))
}
