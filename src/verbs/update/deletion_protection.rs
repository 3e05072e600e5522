//! `update --deletion-protection=false`. It writes only the intent, because an ensemble that is to
//! be deleted may be stopped or broken, and any other update needs its servers.

use crate::cluster::change::write_desired_state::Written;
use crate::cluster::change::write_desired_state::edit_undoably;
use crate::engine::Context;
use crate::engine::driver::DriveResult;
use crate::engine::file_warning::warn_if_declared;
use crate::engine::plan_output::naming;
use crate::engine::plan_output::print_dry_run;
use crate::engine::plan_output::print_result;
use crate::engine::rolling_flags::RollingFlags;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::plan::step::Step;

pub(super) async fn remove(
    context: &Context<'_>,
    seen: &Observed,
    current: &Ensemble,
    how: &RollingFlags,
) -> Result<Exit, Error> {
    let busy = || {
        let text = format!(
            "cannot update ensemble {}: another command is changing it",
            seen.name
        );
        Error::new(Kind::Refused, text).hint(command!("kubectl zk status {}", seen.name))
    };
    if seen
        .change
        .as_ref()
        .is_some_and(|it| it.is_lease_held(seen.now))
    {
        return Err(busy());
    }
    warn_if_declared(context, seen);
    let desired = unprotected(current);
    let changes = current.changes(&desired, naming(&how.output));
    let step = Step::WriteIntent {
        changes: changes.iter().map(ToString::to_string).collect(),
        desired: desired.into(),
    };
    if how.dry_run != DryRun::None {
        print_dry_run(
            context,
            &how.output,
            seen,
            vec![step],
            ("updated", how.dry_run),
        )?;
        return Ok(Exit::Success);
    }
    if edit_undoably(context.cluster, seen, current, unprotected).await? == Written::Stale {
        return Err(busy());
    }
    context.record_step(&seen.name, &step);
    let result = DriveResult {
        seen: seen.clone(),
        steps: vec![step],
    };
    print_result(context, &how.output, &result, "updated").await?;
    Ok(Exit::Success)
}

fn unprotected(ensemble: &Ensemble) -> Ensemble {
    Ensemble {
        deletion_protection: false,
        ..ensemble.clone()
    }
}
