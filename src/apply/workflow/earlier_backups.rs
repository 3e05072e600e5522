//! Refuses to create an empty ensemble where its file's backup destination has backups of it.
//! It holds the timeout of the search. `apply --bootstrap=always` lifts the refusal.

use std::cell::Cell;
use std::time::Duration;

use k8s_openapi::api::core::v1::ConfigMap;
use serde_json::json;

use crate::apply::workflow::options::ApplyFlags;
use crate::apply::workflow::options::Bootstrap;
use crate::apply::workflow::preflight::has_data;
use crate::apply::workflow::schedule;
use crate::backup::ScheduleFlags;
use crate::cluster::change::backup_schedule::apply_schedule;
use crate::cluster::change::backup_schedule::delete_schedule_object;
use crate::cluster::change::backup_schedule::existing_schedule_objects;
use crate::engine::Context;
use crate::ensemble::Ensemble;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_objects::Store;
use crate::observation::temporary_pod::Stage;
use crate::poll;
use crate::poll::Ended;
use crate::text::text;
use crate::text::wording::Notation;
use crate::workflow::temporary_pod::TemporaryPod;

const SEARCH_TIMEOUT: Duration = Duration::from_secs(120);

const ATTEMPTS: u8 = 4;

/// A destination that cannot be read may have backups too.
pub(super) async fn check(
    context: &Context<'_>,
    flags: &ApplyFlags,
    ensemble: &Ensemble,
    declared: Option<&ScheduleFlags>,
) -> Result<(), Error> {
    let Some(declared) = declared else {
        return Ok(());
    };
    let name = &ensemble.name;
    if flags.bootstrap == Bootstrap::Always || has_data(context, name).await? {
        return Ok(());
    }
    let job = schedule::cron_job(context, name, true).await?;
    let (backup, image) = schedule::resolve(declared, job.as_ref())?;
    let schedule = backup.to_schedule(name, &context.cluster.namespace, &image);
    let place = &backup.to;
    context.ui.status(&format!(
        "ensemble/{name}: looking for its backups in {place}"
    ));
    let timeout = SEARCH_TIMEOUT.min(flags.timeout);
    match Box::pin(find_newest(context, &schedule, ensemble, timeout)).await {
        Ok(None) => Ok(()),
        Ok(Some(file)) => Err(refusal(context, ensemble, &backup, &file)),
        Err(error) if matches!(error.kind, Kind::Interrupted | Kind::Terminated) => Err(error),
        Err(error) => {
            let message = text!(
                "cannot tell whether {place} has backups of ensemble {name}: {}",
                error.message
            );
            let remedy = "check the destination and its credentials, and that the backups' image has this version of kubectl-zk";
            Err(Error { message, ..error }
                .hint(remedy)
                .hint(start_afresh(context)))
        }
    }
}

/// The pod has the service account of the jobs, which may be their cloud identity.
async fn find_newest(
    context: &Context<'_>,
    schedule: &Schedule<'_>,
    ensemble: &Ensemble,
    timeout: Duration,
) -> Result<Option<String>, Error> {
    let (cluster, name) = (context.cluster, &ensemble.name);
    let (pod, has_made_account) = (TemporaryPod::new(context, name), Cell::new(false));
    let attempt = async || {
        let objects = existing_schedule_objects(cluster, name).await?;
        if objects.iter().all(|it| it.account_annotations().is_none()) {
            has_made_account.set(true);
            apply_schedule(cluster, &[json!(schedule.service_account())]).await?;
        }
        Box::pin(pod.try_out(ensemble, schedule.search_pod(ensemble), timeout)).await
    };
    // The chart runs two Jobs at once, and the later search deletes the pod of the earlier one.
    let attempts = async {
        for _ in 1..ATTEMPTS {
            match attempt().await? {
                (Stage::Gone, _) => await_other_search(context, ensemble, timeout).await?,
                ended => return Ok(ended),
            }
        }
        attempt().await
    };
    // The account goes before the pod, so that a run which waits for this one creates it again.
    let search = async {
        let ended = attempts.await;
        // A failure here must not hide a backup. A schedule takes over an account that stays.
        if has_made_account.get()
            && let Ok([account]) = existing_schedule_objects(cluster, name).await.as_deref()
            && account.account_annotations().is_some()
        {
            let _ = delete_schedule_object(cluster, account).await;
        }
        ended
    };
    let ended = pod.remove_after(search).await;
    let why = match ended? {
        (Stage::Done, file) => return Ok(Some(file).filter(|it| !it.is_empty())),
        (Stage::Failed, why) => why,
        (_, why) => format!("the search did not finish: {why}"),
    };
    Err(Error::new(Kind::Cluster, why))
}

/// A search that outlasts the timeout was killed, so only a signal is an error.
async fn await_other_search(
    context: &Context<'_>,
    ensemble: &Ensemble,
    timeout: Duration,
) -> Result<(), Error> {
    let marker = ensemble.name.image_trial();
    let has_ended = || async {
        let found = context.cluster.get::<ConfigMap>(&marker).await;
        Ok(matches!(found, Ok(None)).then_some(()))
    };
    match poll::until(timeout, has_ended).await {
        Ok(()) | Err(Ended::Deadline(_)) => Ok(()),
        Err(signal) => Err(signal.into()),
    }
}

fn refusal(
    context: &Context<'_>,
    ensemble: &Ensemble,
    backup: &ScheduleFlags,
    file: &str,
) -> Error {
    let (name, place) = (&ensemble.name, &backup.to);
    let (source, purpose) = match place {
        Store::Bucket(folder) => (format!("{folder}{file}"), "to restore it".to_owned()),
        Store::Claim(claim) => (
            file.to_owned(),
            format!(
                "to restore it, download it from the PersistentVolumeClaim {claim} as docs/backup.md describes, and run"
            ),
        ),
    };
    let is_encrypted = std::path::Path::new(file)
        .extension()
        .is_some_and(|it| it == "age");
    let restore = command!("kubectl zk create {} --from {}", name, source)
        .flag("--s3-endpoint", backup.endpoint.url.as_ref())
        .flag("--decrypt-with", is_encrypted.then_some("KEY_FILE"))
        .purpose(purpose);
    let text =
        format!("cannot create ensemble {name}: it has no data, but {place} has its backup {file}");
    Error::new(Kind::Refused, text)
        .hint(restore)
        .hint("then apply the file again, which restores its settings and the schedule")
        .hint(start_afresh(context))
}

fn start_afresh(context: &Context<'_>) -> String {
    let way = match context.ui.wording().notation {
        Notation::Chart => "set the chart value `bootstrap: always` for one release",
        Notation::Flags | Notation::File => "add --bootstrap=always",
    };
    format!("to start afresh with an empty ensemble, {way}")
}
