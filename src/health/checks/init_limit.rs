//! The rule `short-init-limit`: `initLimit` must leave a new leader the time to write its snapshot.
//! The threshold is in `danger`.

use std::time::Duration;

use crate::ensemble::Ensemble;
use crate::ensemble::Observed;
use crate::ensemble::forecast::about;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CONFIG;
use crate::health::danger::short_init_limit;
use crate::health::finding::Severity;
use crate::health::resource_limits::update_advice;
use crate::health::rule::Case;
use crate::health::rule::Preconditions;
use crate::health::rule::Rule;
use crate::health::rule::Source;
use crate::health::running;

pub(crate) const SHORT_INIT_LIMIT: Rule = Rule {
    id: "short-init-limit",
    severity: Severity::Warning,
    fine: "initLimit leaves a new leader the time for its snapshot",
    sees: &[Source::Answers, Source::Counts, Source::Intent],
    check: |seen| Vec::from_iter(case(seen, running::servers(seen).values())),
};

/// A single server has no follower that could give up on it.
pub(super) const PRECONDITIONS: Preconditions = Preconditions {
    applies: |_, seen| 1 < seen.members.len(),
    unknown_reason: |_, seen| {
        let is_unreadable = seen.ensemble().is_none();
        is_unreadable.then(|| "the intent cannot be read".to_owned())
    },
};

/// Reports the shortest limit of these servers, if it is too short for the present tree.
pub(crate) fn case<'a>(
    seen: &Observed,
    servers: impl Iterator<Item = &'a Ensemble>,
) -> Option<Case> {
    let snapshot = seen.forecast().filter(|_| 1 < seen.members.len())?.snapshot;
    let problem = short_init_limit(snapshot, servers.min_by_key(|it| it.init_timeout())?)?;
    let fix = update_advice(seen, cure(seen.ensemble()?, snapshot));
    Some(Case::new(problem).with_fix(fix))
}

/// Never lowers the value of an unfinished update.
pub(crate) fn cure(ensemble: &Ensemble, snapshot: Duration) -> SettingChange {
    let ticks = ensemble.advised_init_limit(snapshot);
    CONFIG.set_entry(INIT_LIMIT, ticks.max(ensemble.init_limit()))
}

pub(super) fn measurement(seen: &Observed) -> Option<String> {
    let forecast = seen.forecast()?;
    let servers = running::servers(seen);
    let limit = servers.values().map(Ensemble::init_timeout).min()?;
    let [snapshot, start, sync] =
        [forecast.snapshot, forecast.start, forecast.full_sync()].map(about);
    Some(format!(
        "a snapshot takes {snapshot}, a start {start} and a full sync {sync}; initLimit allows {} s",
        limit.as_secs_f64()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::observed::fixture;
    use crate::health::checks::tests::finding_lines;

    fn with_znodes(znodes: u64) -> Observed {
        let mut seen = fixture::ensemble(3, 3);
        let leader = fixture::response_mut(seen.members.values_mut().next().unwrap());
        leader.znodes = znodes;
        leader.monitor.get_or_insert_default().data_size = Some(0);
        seen
    }

    #[test]
    fn it_warns_when_a_snapshot_takes_a_third_of_the_limit() {
        assert!(finding_lines(&SHORT_INIT_LIMIT, &with_znodes(2_222_000)).is_empty());
        let said = finding_lines(&SHORT_INIT_LIMIT, &with_znodes(2_223_000)).concat();
        assert!(said.starts_with("short-init-limit: a new leader needs about 7 s"));
        assert!(
            said.ends_with("zk --config initLimit=31 -n default]"),
            "{said}"
        );
    }

    proptest::proptest! {
        #[test]
        fn no_tree_that_fits_the_heap_outgrows_the_default(mebibytes in 128..200_000_u64, tick in 50..9_000_u32, each in 0..9_000_u64) {
            let znodes = (mebibytes << 20) * 6 / 10 * 3 / 4 / (250 + each);
            let mut seen = with_znodes(znodes);
            let leader = fixture::response_mut(seen.members.values_mut().next().unwrap());
            leader.monitor.get_or_insert_default().data_size = Some(znodes * each);
            let ensemble = fixture::intent_mut(&mut seen);
            ensemble.memory = format!("{mebibytes}Mi").parse().unwrap();
            ensemble.config.insert("tickTime".to_owned(), tick.to_string());
            ensemble.size_init_limit();
            assert!(finding_lines(&SHORT_INIT_LIMIT, &seen).is_empty());
        }
    }
}
