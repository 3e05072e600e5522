//! Explains a recent election from the servers' logs, and finds its cure, for `recent-election`.
//! Holds the longest disk stall for which it advises a higher `syncLimit`.

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::large_records::make_readable;
use crate::ensemble::observed::incident::Incident;
use crate::ensemble::settings::servers::CONFIG;
use crate::health::checks::init_limit;
use crate::health::resource_limits::update_advice;
use crate::health::rule::Case;
use crate::health::running;
use crate::text::Text;

/// The `syncLimit` of ZooKeeper's sample configuration.
const USUAL_SYNC_LIMIT: u64 = 5;

/// The `tickTime` of that configuration, in milliseconds.
const USUAL_TICK_TIME: u64 = 2000;

/// To tolerate a stall of more milliseconds, a failover would have to outlast most sessions.
const LONGEST_TOLERATED_STALL: u64 = 20_000;

pub(crate) fn incidents(seen: &Observed) -> impl Iterator<Item = (Incident, ServerId)> {
    let logs = seen.inspection.incidents.known_items();
    logs.flat_map(|(id, found)| found.iter().flatten().map(|incident| (*incident, *id)))
}

/// Returns a server's `tickTime` and `syncLimit`, which are known only for a managed ensemble.
fn timing(seen: &Observed, id: ServerId) -> (u64, u64) {
    let usual = (USUAL_TICK_TIME, USUAL_SYNC_LIMIT);
    running::servers(seen).get(&id).map_or(usual, |it| {
        (
            it.positive_setting("tickTime"),
            it.positive_setting("syncLimit"),
        )
    })
}

fn raise_sync_limit(seen: &Observed, ticks: u64) -> Option<Text> {
    let flag = CONFIG
        .set_entry("syncLimit", ticks.max(USUAL_SYNC_LIMIT))
        .urgent();
    seen.ensemble().and(update_advice(seen, flag))
}

/// Reports the longest disk stall, if it outlasted `syncLimit`. The cure allows half as long again.
pub(super) fn disk_stall(seen: &Observed) -> Option<Case> {
    let stalls = incidents(seen).filter_map(|(incident, id)| match incident {
        Incident::DiskStall(millis) => Some((millis, id)),
        _ => None,
    });
    let (millis, id) = stalls.max()?;
    let (tick, limit) = timing(seen, id);
    let what = format!(
        "the longest sync of the last hour took {millis} ms on the disk of server {id}, and a \
         leader drops a follower that stalls for longer than syncLimit"
    );
    let fix = raise_sync_limit(seen, millis.saturating_add(millis / 2).div_ceil(tick));
    (tick * limit <= millis).then(|| {
        Case::new(what)
            .about([id])
            .with_fix(fix.filter(|_| millis <= LONGEST_TOLERATED_STALL))
    })
}

/// Returns the cause that the logs show, or says that one of them could not be read.
pub(super) fn from_logs(seen: &Observed) -> Option<Case> {
    disk_stall(seen).or_else(|| match incidents(seen).max() {
        Some((Incident::LargeTransaction(bytes), id)) => {
            let what = format!(
                "server {id} got a transaction of {bytes} bytes, which exceeds jute.maxbuffer"
            );
            let flag = seen.ensemble().map(|it| make_readable(it, bytes));
            Some(Case::new(what).with_fix(flag.and_then(|flag| update_advice(seen, flag))))
        }
        Some((Incident::InitTimeout, id)) => {
            let what = format!(
                "an election timed out for server {id}, because the new leader was not ready \
                 within initLimit"
            );
            let short = init_limit::case(seen, running::servers(seen).values());
            Some(Case::new(what).with_fix(short.and_then(|it| it.fix)))
        }
        Some((Incident::SilentLeader, id)) => {
            let what = format!(
                "server {id} heard nothing from its leader within syncLimit, as after a pause, a \
                 lack of CPU or a network failure"
            );
            let is_short = timing(seen, id).1 < USUAL_SYNC_LIMIT;
            Some(
                Case::new(what)
                    .with_fix(raise_sync_limit(seen, USUAL_SYNC_LIMIT).filter(|_| is_short)),
            )
        }
        Some((Incident::DiskStall(_) | Incident::Snapshot(_) | Incident::Joined, _)) | None => {
            let (id, _) = seen
                .inspection
                .incidents
                .known_items()
                .find(|(_, log)| log.is_none())?;
            Some(Case::new(format!(
                "the log of server {id} could not be read (get pods/log)"
            )))
        }
    })
}

/// Whether a log proves that a server lost its leader, even if that was soon after its start.
pub(super) fn is_logged(seen: &Observed) -> bool {
    disk_stall(seen).is_some()
        || incidents(seen).any(|(it, _)| {
            matches!(
                it,
                Incident::SilentLeader | Incident::InitTimeout | Incident::LargeTransaction(_)
            )
        })
}
