//! The last phase of `create`: adds members that are not in the member list yet, such as observers,
//! or exits early for `--no-wait`.

use std::time::Duration;

use crate::cluster::change::apply::options::ApplyOptions;
use crate::cluster::observe::preflight::Preflight;
use crate::engine::Context;
use crate::engine::driver::Drive;
use crate::engine::lease::ChangeLease;
use crate::engine::quorum_wait;
use crate::engine::refusal_hints::Attempt;
use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::error::Error;
use crate::error::Exit;
use crate::plan::members::scale;
use crate::plan::members::scale::Goal;
use crate::plan::run_state::Run;
use crate::plan::step::Next;
use crate::ui::Format;

/// Scales the member list to the desired state, unless a step would remove something.
pub(crate) async fn add_missing_members(
    context: &Context<'_>,
    taken: &ChangeLease<'_>,
    seen: Observed,
    timeout: Duration,
) -> Result<Observed, Error> {
    let have = seen.ensemble().cloned();
    let unfinished = |have: &Ensemble| {
        seen.committed()
            .is_some_and(|it| it.roles() != have.roles())
    };
    let Some(have) = have.filter(unfinished) else {
        return Ok(seen);
    };
    let goal = Goal {
        voters: have.replicas,
        observers: have.observers,
        delete_data: false,
    };
    let drive = Drive {
        context,
        name: &seen.name,
        attempt: Attempt::members(),
        next: move |seen: &Observed, run: &Run| -> Next { scale::next(&goal, seen, run) },
        desired: &Ensemble::clone,
        apply_options: ApplyOptions::default(),
        timeout,
        output: &Format::Table,
    };
    let (now, plan) = drive
        .preview(&ChangeGoal::of(Operation::Create), &seen)
        .await?;
    let steps = plan.steps;
    if steps.is_empty() || steps.iter().any(|step| step.is_destructive(&now)) {
        return Ok(seen);
    }
    let driven = drive.run(taken).await?;
    quorum_wait::seal(context, &driven.seen).await
}

/// Exits without waiting for the quorum. A rerun continues the bootstrap.
pub(super) async fn exit_without_waiting(
    context: &Context<'_>,
    found: &Preflight,
    taken: &ChangeLease<'_>,
) -> Result<Exit, Error> {
    if found.existing.sealed {
        taken.release().await?;
        return Ok(Exit::Success);
    }
    taken.abandon().await;
    let name = &found.ensemble.name;
    let again = context.in_namespace(&format!("kubectl zk create {name}"));
    context.ui.hint(&format!(
        "it will be sealed when its quorum is verified: {again}"
    ));
    Ok(Exit::Success)
}
