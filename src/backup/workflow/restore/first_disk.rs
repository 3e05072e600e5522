//! Writes restored data and its Secrets for an ensemble that does not exist yet.

use std::time::Duration;

use crate::backup::workflow::restore::helper_pod::DiskHelper;
use crate::backup::workflow::restore::helper_pod::Ownership;
use crate::backup::workflow::restore::helper_pod::claim_lost_error;
use crate::backup::workflow::restore::helper_pod::with_rerun_hint;
use crate::backup::workflow::restore::new_credentials::NewCredentials;
use crate::backup::workflow::restore::preflight::check_can_fill;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::step_report::StepReport;
use crate::backup::workflow::restore::volume_claim::prepare_claim;
use crate::backup::workflow::restore::volume_claim::require_name_free;
use crate::cluster::change::restore_disk::mark_filled;
use crate::engine::Context;
use crate::engine::ids_and_passwords::new_uuid;
use crate::ensemble::Ensemble;
use crate::error::Error;
use crate::plan::restore::step::RestoreStep;
use crate::poll;

/// Creates, fills and marks the first disk. Returns the new ensemble's UUID.
pub(super) async fn write(
    context: &Context<'_>,
    ensemble: &Ensemble,
    mut data: PreparedSnapshot,
    credentials: &NewCredentials,
    timeout: Duration,
    report: &StepReport,
) -> Result<String, Error> {
    let run = new_uuid()?;
    let uuid = credentials.uuid().unwrap_or(&run).to_owned();
    let helper = DiskHelper::new(context, ensemble, Ownership::Claim(&run), timeout);
    let has_identity = credentials.uuid().is_some();
    let records = credentials.records(&data);
    credentials
        .require_permissions(context, ensemble, &records)
        .await?;
    let claim = prepare_claim(&helper, &run, has_identity, report.is_dry_run()).await?;
    credentials.print(context, ensemble, &data);
    report.record([RestoreStep::CreateDisk]);
    if report.is_dry_run() {
        Box::pin(check_can_fill(context, ensemble)).await?;
        report.record([RestoreStep::WriteData]);
        return Ok(uuid);
    }
    context.record_step(&ensemble.name, RestoreStep::WriteData);
    data.repair_acls(&credentials.repair(&data))?;
    data.send(&helper, &uuid, None).await?;
    // A `create` that started before the disk existed has not seen it.
    require_name_free(context, &ensemble.name, &claim, has_identity).await?;
    // Once the disk is marked, `create` would generate the Secrets that are missing.
    credentials.write(context).await?;
    credentials.adopt_identity(context, &records).await?;
    let mark = || async {
        let marked = mark_filled(context.cluster, ensemble, &run, &uuid, &data.mark, &records);
        Ok::<_, Error>(marked.await?)
    };
    if !poll::until(helper.time_left(), mark)
        .await
        .map_err(with_rerun_hint)?
    {
        return Err(claim_lost_error(&claim));
    }
    report.record([RestoreStep::WriteData]);
    context.ui.status(&format!(
        "the disk of server 1 has {} znodes of {}, as after transaction {}",
        data.profile.znodes, data.manifest.name, data.manifest.zxid
    ));
    Ok(uuid)
}
