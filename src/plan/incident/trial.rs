//! Tries a suggested command against its planner, so that no step is offered that would be refused,
//! or would only wait for a server in trouble. It also lists the commands that only read.

use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::ChangeGoal;
use crate::ensemble::announcement::Operation;
use crate::ensemble::assumptions::violations;
use crate::plan::assumed_objects;
use crate::plan::conflict;
use crate::plan::conflict::Resolution;
use crate::plan::members::scale;
use crate::plan::rolling::move_disks;
use crate::plan::rolling::replace;
use crate::plan::rolling::restart;
use crate::plan::rolling::stop_and_start;
use crate::plan::rolling::update;
use crate::plan::rolling::update::Changes;
use crate::plan::run_state::Run;
use crate::plan::simulate;
use crate::plan::step::Next;
use crate::plan::step::Reason;
use crate::plan::step::Step;
use crate::text::Text;

/// How the commands begin that change nothing.
const READING: [&str; 8] = [
    "kubectl describe ",
    "kubectl get ",
    "kubectl logs ",
    "kubectl zk check ",
    "kubectl zk diff ",
    "kubectl zk exec ",
    "kubectl zk logs ",
    "kubectl zk status ",
];

/// Longer than any election that a planner waits for.
const HOUR_SECS: i64 = 3600;

/// What a command would do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// It takes a step, or finishes a change.
    Progress,
    /// It is refused, or only waits for a server in trouble.
    Futile,
    /// No planner of steps decides about it.
    Unplanned,
}

pub(super) fn only_reads(command: &Text) -> bool {
    let reads = |it: &str| READING.iter().any(|start| it.starts_with(start));
    let line = command.unscoped();
    line.split(" && ")
        .all(|it| reads(it) || it.contains(" --dry-run"))
}

/// Tries the first command of a line. The later ones meet another state.
pub(super) fn outcome(seen: &Observed, command: &Text) -> Outcome {
    let line = command.unscoped();
    let words: Vec<&str> = line.split(' ').take_while(|it| *it != "&&").collect();
    let ["kubectl", "zk", verb, _, flags @ ..] = &words[..] else {
        return Outcome::Unplanned;
    };
    match makes_progress(seen, verb, flags) {
        Some(true) => Outcome::Progress,
        Some(false) => Outcome::Futile,
        None => Outcome::Unplanned,
    }
}

/// Returns the command unless it is futile.
pub(super) fn tried(seen: &Observed, command: impl Into<Text>) -> Option<Text> {
    Some(command.into()).filter(|it| outcome(seen, it) != Outcome::Futile)
}

fn makes_progress(seen: &Observed, verb: &str, flags: &[&str]) -> Option<bool> {
    let values = |flag: &'static str| {
        let pairs = flags.windows(2).filter(move |it| it[0] == flag);
        pairs.map(|it| it[1])
    };
    let servers: BTreeSet<ServerId> = values("--id").filter_map(|it| it.parse().ok()).collect();
    let goal = |verb| ChangeGoal {
        servers: servers.clone(),
        ..ChangeGoal::of(verb)
    };
    let current = seen.ensemble()?;
    Some(match verb {
        "restart" => {
            let targets = if servers.is_empty() {
                restart::Targets::All
            } else {
                restart::Targets::These(servers.clone())
            };
            let next = |seen: &Observed, run: &Run| restart::next(&targets, seen, run);
            begins(seen, &goal(Operation::Restart), next)
        }
        "replace" => {
            let id = *servers.first()?;
            let server = replace::Goal {
                id,
                may_empty: true,
                made_since: replace::is_disk_replaced(seen, id),
            };
            let next = |seen: &Observed, run: &Run| replace::next(server, seen, run);
            begins(seen, &goal(Operation::Replace), next)
        }
        "scale" => {
            let observers = values("--observers").find_map(|it| it.parse().ok());
            let size = scale::Goal {
                voters: values("--replicas").next()?.parse().ok()?,
                observers: observers.unwrap_or(current.observers),
                delete_data: flags.contains(&"--delete-data"),
            };
            if stop_and_start::is_start(size, seen) {
                let goal = ChangeGoal::start_or_stop(Some(size.voters));
                return Some(begins(seen, &goal, stop_and_start::start));
            }
            let next = |seen: &Observed, run: &Run| scale::next(size, seen, run);
            begins(seen, &goal(Operation::Scale), next)
        }
        "update" => {
            let changes = update_changes(seen, current, flags)?;
            let is_down = |id| seen.response_of(id).is_none();
            let pass = update::Pass::new(changes, seen, is_down).forced(flags.contains(&"--force"));
            if flags.contains(&"--replace-disks") && !move_disks::can_begin(seen) {
                return Some(false);
            }
            let next = |seen: &Observed, run: &Run| pass.next(seen, run);
            begins(seen, &goal(Operation::Update), next)
        }
        _ => return None,
    })
}

/// Estimates what an update has to do. Only a dry run on the API server could tell exactly.
fn update_changes(seen: &Observed, current: &Ensemble, flags: &[&str]) -> Option<Changes> {
    let continues = seen.updating && flags.iter().all(|it| *it == "--force");
    let desired = if flags.contains(&"--undo") {
        &update::at_size_of(current, seen.intent_before_update()?)
    } else {
        current
    };
    let templates = match seen.update_progress().filter(|_| continues) {
        Some(progress) => progress.pending.clone(),
        None => restart::Targets::All.ids(seen),
    };
    let set = |id: &ServerId| format!("statefulset.apps/{}", seen.name.stateful_set(*id));
    let mut objects: Vec<String> = templates.iter().map(set).collect();
    objects.extend((!continues).then(|| seen.name.intent()));
    Some(Changes {
        have: Some(Box::new(current.clone())),
        desired: Some(Box::new(desired.clone())),
        objects,
        templates,
        ..Changes::default()
    })
}

/// Whether the planner comes to a step that can change a server, to its end, or to a wait that ends.
fn begins(seen: &Observed, goal: &ChangeGoal, next: impl Fn(&Observed, &Run) -> Next) -> bool {
    if matches!(
        conflict::resolve_observed(goal, seen),
        Resolution::Refused(_)
    ) {
        return false;
    }
    let (mut seen, mut run) = (seen.clone(), Run::default());
    // An update waits for an election to fail before it replaces the pods of servers that are down.
    let mut later =
        (goal.verb == Operation::Update && seen.leader().is_none()).then_some(HOUR_SECS);
    loop {
        run.look(&seen, run.elapsed);
        match next(&seen, &run) {
            Next::Do(step @ (Step::Seal | Step::Mark { .. })) => {
                simulate::perform(&mut seen, &step);
                run.did(&step);
            }
            Next::Do(step) => {
                let (actions, objects) = assumed_objects::of_steps(&seen, &[step], false);
                return violations(&seen, &objects, &actions).is_empty();
            }
            Next::Done => return true,
            Next::Refuse(_) => return false,
            Next::Wait(reason) if !awaits_trouble(&seen, &reason) => return true,
            Next::Wait(_) => match later.take() {
                Some(elapsed) => run.look(&seen, elapsed),
                None => return false,
            },
        }
    }
}

fn awaits_trouble(seen: &Observed, reason: &Reason) -> bool {
    let mut troubled = seen.members.values().filter(|it| it.is_in_trouble(seen));
    troubled.any(|it| reason.concerns(it.id) || matches!(reason, Reason::Quorum(_)))
}
