//! Searches for incidents without a way out. Each case adds one or two faults to an unfinished
//! change, and then follows what `status` prints.
//!
//! `INCIDENT='flags 3 growing: disk-damaged@1'` runs the cases whose names contain that text. A comma
//! separates texts that must all occur, and `|` alternatives. Pairs are selected only by a text with `+`.

mod changes;
mod faults;
mod kubectl;
mod shell;
mod user;

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::env;
use std::fmt;
use std::fmt::Write as _;
use std::fs;
use std::panic::AssertUnwindSafe;
use std::panic::catch_unwind;
use std::path::Path;
use std::sync::Mutex;
use std::thread;

use crate::sample::is_exhaustive;
use crate::search::incidents::changes::CHANGES;
use crate::search::incidents::changes::Scene;
use crate::search::incidents::changes::Scenes;
use crate::search::incidents::changes::Setup;
use crate::search::incidents::faults::Cause;
use crate::search::incidents::faults::FAULTS;
use crate::search::incidents::faults::Fault;
use crate::search::incidents::faults::Row;
use crate::search::incidents::user::Failure;
use crate::search::incidents::user::User;
use crate::search::model_sync::uid;
use crate::search::platform::CLAIMS;
use crate::search::platform::volumes;
use crate::search::runner::print_report;
use crate::search::seed;

/// The cases of the gate.
const FEW: [&str; 6] = [
    "flags 3 growing: disk-damaged@1",
    "flags 3 none: claims-no-spare-node@1",
    "flags 3 updating: node-dead@1",
    "flags 3 none: disk-full@1 + node-drained@2",
    "file 1 none: heap-full@1",
    "file 1 none: deleted-all@1",
];

/// The pairs that guard a rule which no single fault needs, one name per line.
const REGRESSIONS: &str = include_str!("incidents/regressions.txt");

const TRANSCRIPTS: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/incidents");

struct Case {
    setup: Setup,
    /// Each fault with the server that it strikes.
    faults: Vec<(Row, u8)>,
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let faults = self
            .faults
            .iter()
            .map(|((name, _), id)| format!("{name}@{id}"));
        write!(
            f,
            "{}: {}",
            self.setup,
            faults.collect::<Vec<_>>().join(" + ")
        )
    }
}

impl Case {
    /// Returns `None` if a fault has nothing to strike.
    fn run(&self, scenes: &Scenes) -> Option<Vec<Failure>> {
        let (mut scene, mut faults) = (scenes.of(self.setup), Vec::new());
        for ((_, causes), id) in &self.faults {
            let aimed = causes.iter().map(|it| Fault::aim(&scene.world, *it, *id));
            for fault in aimed.collect::<Option<Vec<_>>>()? {
                fault.begin(&mut scene.world)?;
                faults.push(fault);
            }
        }
        forget_destroyed_writes(&mut scene, &faults);
        let User {
            mut transcript,
            failures,
            ..
        } = User::recover(scene, faults);
        for (kind, detail) in &failures {
            let _ = writeln!(transcript, "# FAILED: {kind}: {detail}");
        }
        let name = self.to_string().replace(':', "").replace(' ', "_") + ".txt";
        fs::write(
            Path::new(TRANSCRIPTS).join(name),
            format!("# {self}\n{transcript}"),
        )
        .unwrap();
        Some(failures)
    }
}

/// No advice can save the writes that neither a surviving disk nor the backup has.
fn forget_destroyed_writes(scene: &mut Scene, faults: &[Fault]) {
    let (store, disks) = (&scene.world.store, &mut scene.world.disks);
    let is_dead = |node: &str| {
        faults
            .iter()
            .any(|it| it.cause == Cause::DeadNode && it.node == node)
    };
    let surviving = store
        .of(CLAIMS)
        .filter(|it| !volumes::node_of(store, it).is_some_and(is_dead));
    disks.acknowledged = surviving
        .map(|it| disks.claims[&uid(it)].last)
        .fold(scene.backed_up, u64::max);
}

/// Combines every setup with the lists of faults for its size.
fn cases(lists: impl Fn(u8) -> Vec<Vec<(Row, u8)>>) -> Vec<Case> {
    let mut cases = Vec::new();
    for (has_file, size) in [false, true]
        .into_iter()
        .flat_map(|it| [1, 3, 5].map(|size| (it, size)))
    {
        for (change, _) in CHANGES.into_iter().filter(|(_, least)| *least <= size) {
            cases.extend(lists(size).into_iter().map(|faults| {
                let is_tight = faults
                    .iter()
                    .any(|((_, causes), _)| causes.contains(&Cause::NoSpareNode));
                let anti_affinity = if is_tight { "required" } else { "preferred" };
                Case {
                    setup: Setup {
                        size,
                        change,
                        has_file,
                        anti_affinity,
                    },
                    faults,
                }
            }));
        }
    }
    cases
}

fn singles() -> Vec<Case> {
    cases(|_| FAULTS.map(|row| vec![(row, 1)]).into())
}

/// The second fault strikes the next server or the last, which is the first leader.
fn pairs() -> Vec<Case> {
    cases(|size| {
        let ids = BTreeSet::from([size.min(2), size]).into_iter();
        let seconds = ids.flat_map(|id| FAULTS.map(|row| (row, id)));
        let pairs = seconds.flat_map(|second| FAULTS.map(|row| vec![(row, 1), second]));
        pairs.filter(|it| it[0] != it[1]).collect()
    })
}

fn matching(pattern: &str) -> Vec<Case> {
    let mut cases = if pattern.contains('+') {
        pairs()
    } else {
        singles()
    };
    cases.retain(|case| {
        let name = case.to_string();
        pattern.split(',').all(|it| name.contains(it))
    });
    assert!(!cases.is_empty(), "no case matches {pattern:?}");
    cases
}

/// All single faults and regressions among the cases, and a seeded sample of `INCIDENT_PAIRS` pairs.
fn selected() -> Vec<Case> {
    let mut cases: Vec<Case> = match env::var("INCIDENT") {
        Ok(patterns) => patterns.split('|').flat_map(matching).collect(),
        Err(_) if is_exhaustive() => singles().into_iter().chain(pairs()).collect(),
        Err(_) => FEW.into_iter().flat_map(matching).collect(),
    };
    let count = env::var("INCIDENT_PAIRS").map_or(200, |it| it.parse().unwrap());
    let regressions: BTreeSet<&str> = REGRESSIONS.lines().collect();
    let is_sampled =
        |it: &mut Case| 1 < it.faults.len() && !regressions.contains(it.to_string().as_str());
    let mut pairs: Vec<Case> = cases.extract_if(.., is_sampled).collect();
    fastrand::Rng::with_seed(seed()).shuffle(&mut pairs);
    cases.extend(pairs.into_iter().take(count));
    cases
}

#[test]
fn the_printed_commands_end_every_incident() {
    fs::create_dir_all(TRANSCRIPTS).unwrap();
    let (scenes, queue) = (Scenes::new(), Mutex::new(selected().into_iter()));
    let results = Mutex::new(BTreeMap::new());
    let work = || {
        for case in std::iter::from_fn(|| queue.lock().unwrap().next()) {
            let result = catch_unwind(AssertUnwindSafe(|| case.run(&scenes)));
            let result = result.unwrap_or_else(|_| Some(vec![("panic", String::new())]));
            results.lock().unwrap().insert(case.to_string(), result);
        }
    };
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            thread::Builder::new()
                .stack_size(32 << 20)
                .spawn_scoped(scope, work)
                .unwrap();
        }
    });
    let results = results.into_inner().unwrap();
    let mut kinds = BTreeMap::<_, Vec<String>>::new();
    for (case, failures) in &results {
        if let Some((kind, detail)) = failures.iter().flatten().next() {
            let detail = detail.replace(" -n default", "").replace("kubectl zk ", "");
            kinds
                .entry(kind)
                .or_default()
                .push(format!("  {case} | {detail:.170}"));
        }
    }
    for (kind, lines) in &kinds {
        print_report(&format!("{kind} ({}):\n{}", lines.len(), lines.join("\n")));
    }
    let (ran, failed) = (
        results.values().flatten().count(),
        kinds.values().flatten().count(),
    );
    print_report(&format!(
        "{failed} of {ran} incidents failed, and {} more cannot occur (PLAN_SEED={}); \
         the transcripts are in {TRANSCRIPTS}",
        results.len() - ran,
        seed()
    ));
    assert!(0 < ran && failed == 0);
}
