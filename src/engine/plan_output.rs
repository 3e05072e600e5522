//! Prints the result of a plan: the steps of a dry run, or the completed steps or final status.

use crate::engine::Context;
use crate::engine::driver::DriveResult;
use crate::engine::incident_hints::with_step;
use crate::engine::observation_for_reports::Depth;
use crate::engine::observation_for_reports::add_details;
use crate::ensemble::Observed;
use crate::ensemble::diff::Naming;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::health;
use crate::plan::incident;
use crate::plan::simulate::Plan;
use crate::plan::step::Step;
use crate::ui::Format;
use crate::ui::View;
use crate::ui::render;
use crate::view::status::EnsembleStatus;
use crate::view::steps::StepsView;

/// Returns the plan's steps. Fails if they cannot all be predicted, for example without a quorum.
pub(crate) fn require_complete_plan(seen: &Observed, plan: Plan) -> Result<Vec<Step>, Error> {
    let Some(reason) = plan.waits else {
        return Ok(plan.steps);
    };
    let name = &seen.name;
    let text = format!("cannot tell what would be done to ensemble {name}: {reason}");
    let status = command!("kubectl zk status {}", name);
    Err(with_step(
        Error::new(Kind::Refused, text).hint(status),
        incident::cure(seen),
    ))
}

/// Prints the steps of a dry run. `what` completes "ensemble/zk WHAT (dry run)".
pub(crate) fn print_dry_run(
    context: &Context<'_>,
    output: &Format,
    seen: &Observed,
    steps: Vec<Step>,
    (what, dry_run): (&str, DryRun),
) -> Result<(), Error> {
    let what = format!("{}{}", result_word(&steps, what), dry_run.suffix());
    print_view(context, output, &StepsView::new(seen, steps, true))?;
    print_summary(context, seen, &what);
    Ok(())
}

/// Prints the final status, or the completed steps in machine-readable formats. `what` completes
/// "ensemble/zk WHAT".
pub(crate) async fn print_result(
    context: &Context<'_>,
    output: &Format,
    result: &DriveResult,
    what: &str,
) -> Result<(), Error> {
    let DriveResult { seen, steps } = result;
    print_summary(context, seen, result_word(steps, what));
    if !output.is_human_readable() {
        print_view(context, output, &StepsView::new(seen, steps.clone(), false))
    } else if matches!(output, Format::Table) && context.ui.options.quiet {
        Ok(())
    } else {
        print_view(context, output, &final_status(context, seen).await)
    }
}

/// Returns the status at the end of a change, whose own observation lacks what only `status` asks for.
pub(crate) async fn final_status(context: &Context<'_>, seen: &Observed) -> EnsembleStatus {
    let mut seen = Box::new(seen.clone());
    Box::pin(add_details(context, &mut seen, Depth::Status)).await;
    EnsembleStatus::new(&seen, &health::assess(&seen), &context.ui.wording())
}

fn result_word<'a>(steps: &[Step], what: &'a str) -> &'a str {
    if steps.is_empty() { "unchanged" } else { what }
}

fn print_summary(context: &Context<'_>, seen: &Observed, what: &str) {
    let name = &seen.name;
    context.ui.status(&format!("ensemble/{name} {what}"));
}

pub(crate) fn print_view(
    context: &Context<'_>,
    output: &Format,
    view: &impl View,
) -> Result<(), Error> {
    let text = render(view, output, context.ui.headers(), context.ui.table_style())?;
    Ok(context.ui.data(&text)?)
}

/// Text has the names that users type, and the other formats have the released paths.
pub(crate) fn naming(output: &Format) -> Naming {
    if output.is_human_readable() {
        Naming::User
    } else {
        Naming::Stored
    }
}
