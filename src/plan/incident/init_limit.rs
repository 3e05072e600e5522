//! The next step for servers that elect one leader after another, and give up on each because
//! `initLimit` is too short.

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::observed::incident::Incident;
use crate::ensemble::observed::trouble::root_cause::RootCause;
use crate::health::checks::init_limit::cure;
use crate::health::danger::short_init_limit;
use crate::health::election_causes::incidents;
use crate::health::running;
use crate::plan::incident::commands;
use crate::plan::incident::next_step::NextStep;

/// No server reports the size of the tree, so the logs must say how long a snapshot takes. Above
/// the log level `info` they do not, and the largest tree that the heap can hold is assumed.
pub(super) fn too_short(seen: &Observed) -> Option<NextStep> {
    let ensemble = seen.ensemble().filter(|_| seen.is_electing())?;
    let logged = incidents(seen).filter_map(|(it, _)| match it {
        Incident::Snapshot(took) => Some(took),
        _ => None,
    });
    let logged = logged.max();
    let (snapshot, assumption) = match logged {
        Some(took) => (took, ""),
        None => (
            Forecast::for_heap(ensemble).snapshot,
            "if the tree fills the heap, ",
        ),
    };
    let servers = running::servers(seen);
    let problem = timed_out(seen)
        .find_map(|id| short_init_limit(snapshot, servers.get(&id)?))
        .filter(|_| !lacks_heap(seen, ensemble))?;
    let step = NextStep::new(
        format!("the elections time out: {assumption}{problem}"),
        "raise initLimit, which restarts the servers and loses nothing",
    );
    let change = cure(ensemble, logged.unwrap_or_default());
    Some(step.command(commands::update(seen, &change)?))
}

/// Returns the servers that have logged a timeout since they last served.
fn timed_out(seen: &Observed) -> impl Iterator<Item = ServerId> {
    let logs = seen.inspection.incidents.known_items();
    logs.filter_map(|(id, log)| {
        let latest = log.iter().flatten().rev();
        let mut unresolved = latest.take_while(|it| **it != Incident::Joined);
        unresolved
            .any(|it| *it == Incident::InitTimeout)
            .then_some(*id)
    })
}

/// A full heap also makes snapshots slow, and has another cure.
fn lacks_heap(seen: &Observed, ensemble: &Ensemble) -> bool {
    let heap = ensemble.effective_heap_mebibytes();
    let mut causes = seen.members.values().filter_map(|it| it.root_cause(seen));
    causes.any(|it| it == RootCause::OutOfMemory)
        || seen
            .intent_before_update()
            .is_some_and(|it| heap < it.effective_heap_mebibytes())
}
