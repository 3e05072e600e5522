//! The settings on which servers must agree: `tickTime`, `syncLimit`, and the table of stages for
//! quorum SASL and TLS. During a rolling restart, each server can lead or follow one with the other
//! settings, so some changes need stages.

use crate::ensemble::Ensemble;
use crate::ensemble::setting_change::SettingChange;
use crate::ensemble::settings::servers::CONFIG;

const TICK: &str = "tickTime";
const SYNC_LIMIT: &str = "syncLimit";

/// A change that servers cannot make in one rolling restart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Disagreement {
    pub(crate) why: String,
    /// The updates that lead there.
    pub(crate) stages: Vec<SettingChange>,
}

/// A protection of the connections between servers. Only neighbouring stages can talk to each other.
struct Ladder {
    name: &'static str,
    keys: &'static [&'static str],
    /// The values of the keys at each stage.
    stages: [&'static [bool]; 4],
}

const LADDERS: [Ladder; 2] = [
    Ladder {
        name: "SASL",
        keys: &[
            "quorum.auth.enableSasl",
            "quorum.auth.learnerRequireSasl",
            "quorum.auth.serverRequireSasl",
        ],
        stages: [
            &[false, false, false],
            &[true, false, false],
            &[true, true, false],
            &[true, true, true],
        ],
    },
    Ladder {
        name: "TLS",
        keys: &["sslQuorum", "portUnification"],
        stages: [
            &[false, false],
            &[false, true],
            &[true, true],
            &[true, false],
        ],
    },
];

pub(super) fn find(running: &Ensemble, wanted: &Ensemble) -> Option<Disagreement> {
    let mut ladders = LADDERS.iter();
    ticks(running, wanted).or_else(|| ladders.find_map(|it| it.skipped(running, wanted)))
}

pub(super) fn is_same(running: &Ensemble, wanted: &Ensemble) -> bool {
    let timing = |it: &Ensemble| [TICK, SYNC_LIMIT].map(|key| it.positive_setting(key));
    timing(running) == timing(wanted)
        && LADDERS
            .iter()
            .all(|it| it.stage_of(running) == it.stage_of(wanted))
}

/// A leader pings twice in each of its ticks, and a follower waits for `syncLimit` of its own. The wait
/// must be half as long again as the interval.
fn ticks(running: &Ensemble, wanted: &Ensemble) -> Option<Disagreement> {
    let mut both = [running, wanted];
    both.sort_by_key(|it| it.positive_setting(TICK));
    let [short, long] = both.map(|it| it.positive_setting(TICK));
    let wait = short * both[0].positive_setting(SYNC_LIMIT);
    // Such servers have no steady quorum that a stage could keep.
    if 3 * long <= 4 * wait || running.short_server_timeout().is_some() {
        return None;
    }
    let between = CONFIG
        .set_entry(TICK, short)
        .and(CONFIG.set_entry(SYNC_LIMIT, long.div_ceil(short)));
    Some(Disagreement {
        why: format!(
            "a leader with tickTime={long} pings every {} ms, and a follower with tickTime={short} \
             leaves it after {wait} ms",
            long / 2
        ),
        stages: vec![between, as_in(wanted, &[TICK, SYNC_LIMIT])],
    })
}

impl Ladder {
    /// The plugin takes its own TLS through the stages by itself.
    fn stage_of(&self, settings: &Ensemble) -> Option<usize> {
        let is_on = |key: &&str| {
            settings
                .config
                .get(*key)
                .is_some_and(|it| it.eq_ignore_ascii_case("true"))
        };
        let values = self.keys.iter().map(is_on).collect::<Vec<_>>();
        let is_managed = self.name == "TLS" && settings.security.stage().is_on();
        self.stages
            .iter()
            .position(|it| *it == values && !is_managed)
    }

    fn skipped(&self, running: &Ensemble, wanted: &Ensemble) -> Option<Disagreement> {
        let (from, to) = (self.stage_of(running)?, self.stage_of(wanted)?);
        let mut between = (from.min(to) + 1..from.max(to)).collect::<Vec<_>>();
        between.sort_by_key(|it| it.abs_diff(from));
        let change = |stage: &usize| {
            let entries = self.keys.iter().zip(self.stages[*stage]);
            entries
                .map(|(key, value)| CONFIG.set_entry(key, value))
                .collect()
        };
        (!between.is_empty()).then(|| Disagreement {
            why: format!(
                "servers with the old and the new {} settings would refuse each other",
                self.name
            ),
            stages: between
                .iter()
                .map(change)
                .chain([as_in(wanted, self.keys)])
                .collect(),
        })
    }
}

fn as_in(wanted: &Ensemble, keys: &[&str]) -> SettingChange {
    let entry = |key: &&str| match wanted.config.get(*key) {
        Some(value) => CONFIG.set_entry(key, value),
        None => CONFIG.remove_entry(key),
    };
    keys.iter().map(entry).collect()
}

/// No stage avoids this, because the leader restarts last.
pub(super) fn side_effect(running: &Ensemble, wanted: &Ensemble) -> Option<&'static str> {
    let is_on = |it: &Ensemble| {
        it.config
            .get("localSessionsEnabled")
            .is_some_and(|it| it.eq_ignore_ascii_case("true"))
    };
    (is_on(wanted) && !is_on(running)).then_some(
        "until the leader has localSessionsEnabled too, it expires the local sessions that write",
    )
}
