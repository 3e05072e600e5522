//! The step for servers that elect one leader after another, and give up on each.

use crate::ensemble::Observed;
use crate::ensemble::forecast::Forecast;
use crate::ensemble::observed::incident::Incident;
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
    let snapshot = logged
        .max()
        .unwrap_or_else(|| Forecast::for_heap(ensemble).snapshot);
    let servers = running::servers(seen);
    let problem = incidents(seen)
        .filter(|(it, _)| *it == Incident::InitTimeout)
        .find_map(|(_, id)| short_init_limit(snapshot, servers.get(&id)?))?;
    let step = NextStep::new(
        format!("the elections time out: {problem}"),
        "raise initLimit, which restarts the servers and loses nothing",
    );
    Some(step.command(commands::update(seen, &cure(ensemble, snapshot))?))
}
