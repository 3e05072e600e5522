//! Lists the RBAC permissions of `backup` and of a schedule's jobs, and puts the schedule's objects
//! in order. `manifest::scheduled_backup_objects` builds the CronJob.

use std::collections::BTreeSet;

use serde::Serialize;
use serde_json::Value;

use crate::ensemble::Ensemble;
use crate::ensemble::certificate::TrustDomain;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::scheduled_backup_access;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_record::ScheduleRecord;
use crate::manifest::scheduled_backup_record::encrypts;
use crate::manifest::scheduled_backup_record::schedule_flags;
use crate::rights::Grant;
use crate::rights::Holder;
use crate::rights::RbacObjects;
use crate::rights::groups::needs;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::READ_QUORUM_CERTIFICATE;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::VerbSpec;

/// The permissions of `backup`.
pub(crate) const BACKUP_NEEDS: &[Need] = needs![JOB_NEEDS, &[READ_QUORUM_CERTIFICATE]];

/// The permissions that a schedule grants to its jobs, beside the Secrets that it names.
const JOB_NEEDS: &[Need] = &[
    required("pods", "list", "the servers"),
    required(PORT_FORWARD, "get", "receives the data over a port-forward"),
    required(
        PORT_FORWARD,
        "create",
        "receives the data over a port-forward",
    ),
    optional("configmaps", "get", "the ensemble's settings"),
    DISCOVER_UNMANAGED,
];

const JOB: VerbSpec = VerbSpec::subcommand("backup.job", JOB_NEEDS);

/// Builds the schedule's objects. The CronJob is last because its jobs depend on the others.
pub(crate) fn schedule_documents(
    schedule: &Schedule<'_>,
    settings: &Ensemble,
    registered: &BTreeSet<String>,
) -> Result<Vec<Value>, Error> {
    let job = schedule.cron_job(settings);
    let mut record = ScheduleRecord {
        format: schedule.format,
        flags: schedule_flags(&job),
        secrets: scheduled_backup_access::job_secrets(
            settings,
            encrypts(&schedule.flags),
            registered,
        ),
    };
    // An earlier ensemble gets this Secret from an update, whose user may be unable to change a Role.
    record
        .secrets
        .insert(TrustDomain::Quorum.server_secret(&settings.name));
    let mut documents = vec![
        to_document(&schedule.record_config_map(&record))?,
        to_document(&schedule.service_account())?,
    ];
    if let RbacObjects::Here(mut role, Some(mut binding)) = grant(schedule).rbac_objects() {
        role.rules
            .get_or_insert_default()
            .push(schedule.record_rule());
        scheduled_backup_access::allow(&mut role, &record.secrets);
        role.metadata.labels = schedule.metadata().labels;
        binding.metadata.labels = schedule.metadata().labels;
        documents.extend([to_document(&role)?, to_document(&binding)?]);
    }
    documents.push(to_document(&job)?);
    for document in &mut documents {
        for (key, value) in &settings.labels {
            document["metadata"]["labels"][key] = value.as_str().into();
        }
    }
    Ok(documents)
}

fn grant(schedule: &Schedule<'_>) -> Grant {
    let (namespace, name) = (
        schedule.namespace.to_owned(),
        schedule.ensemble.backup_job(),
    );
    Grant {
        verbs: vec![&JOB],
        all: false,
        namespace: Some(namespace.clone()),
        ensemble: Some(schedule.ensemble.clone()),
        name: Some(name.clone()),
        holder: Some(Holder::ServiceAccount { namespace, name }),
    }
}

fn to_document(object: &impl Serialize) -> Result<Value, Error> {
    let failed = |error| Error::new(Kind::Internal, "cannot write the manifests").caused_by(error);
    serde_json::to_value(object).map_err(failed)
}
