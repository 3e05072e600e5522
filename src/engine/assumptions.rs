//! Refuses a change whose steps assume something that is not true of the live objects.

use std::collections::BTreeSet;

use crate::cluster::change::delete::claim_users;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::assumptions::Action;
use crate::ensemble::assumptions::Actions;
use crate::ensemble::assumptions::violations;
use crate::ensemble::observed::live_objects::LiveObjects;
use crate::error::Error;
use crate::error::Kind;
use crate::plan::assumed_objects;
use crate::plan::step::Step;
use crate::text::Text;

/// Checks a plan before its first write. `verb` completes "cannot VERB ensemble zk".
pub(crate) async fn check_plan(
    context: &Context<'_>,
    seen: &Observed,
    steps: &[Step],
    force: bool,
    verb: &str,
) -> Result<(), Error> {
    let (actions, objects) = assumed_objects::of_steps(seen, steps, force);
    Box::pin(check_ahead(context, seen, objects, &actions, verb)).await
}

/// Checks a deletion, a restore or a repair of the quorum before its first write.
pub(crate) async fn check_goal(
    context: &Context<'_>,
    seen: &Observed,
    goal: &ChangeGoal,
    verb: &str,
) -> Result<(), Error> {
    let objects = seen.objects.clone();
    let actions = assumed_objects::of_goal(seen, goal);
    Box::pin(check_ahead(context, seen, objects, &actions, verb)).await
}

/// Checks the next step, because an object can be edited while a command runs.
pub(crate) fn check_step(seen: &Observed, step: &Step) -> Result<(), Error> {
    let (actions, objects) = assumed_objects::of_steps(seen, std::slice::from_ref(step), false);
    check(seen, &objects, &actions, "continue to change")
}

async fn check_ahead(
    context: &Context<'_>,
    seen: &Observed,
    mut objects: LiveObjects,
    actions: &Actions,
    verb: &str,
) -> Result<(), Error> {
    if actions
        .iter()
        .any(|(_, it)| *it == Action::AwaitDiskDeletion)
    {
        match claim_users(context.cluster, &seen.name).await {
            Ok(users) => objects.claim_users = users,
            Err(fault) => context.ui.warning(&format!(
                "whether other pods use the disks is unknown: {fault}"
            )),
        }
    }
    check(seen, &objects, actions, verb)
}

fn check(
    seen: &Observed,
    objects: &LiveObjects,
    actions: &Actions,
    verb: &str,
) -> Result<(), Error> {
    let found = violations(seen, objects, actions);
    if found.is_empty() {
        return Ok(());
    }
    let reasons: Vec<&str> = found.iter().map(|it| it.what.as_str()).collect();
    let text = format!(
        "cannot {verb} ensemble {}: {}",
        seen.name,
        reasons.join("; ")
    );
    let cures: BTreeSet<&Text> = found.iter().flat_map(|it| &it.cures).collect();
    let hints = cures.into_iter().map(Text::from);
    Err(hints
        .fold(Error::new(Kind::Refused, text), Error::hint)
        .hint("then run the same command again"))
}
