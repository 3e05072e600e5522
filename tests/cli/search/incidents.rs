//! Searches for incidents without a way out. Each case adds one or two faults to an unfinished
//! change, and then follows what `status` prints.
//!
//! `INCIDENT='flags 3 growing: disk-damaged@1'` runs the cases whose names contain that text. A comma
//! separates texts that must all occur, and `|` alternatives. A pair is selected by its whole name.

mod changes;
mod edits;
mod faults;
mod kubectl;
mod shell;
mod user;

use std::collections::BTreeMap;
use std::env;
use std::fmt;
use std::fmt::Write as _;
use std::fs;
use std::panic::AssertUnwindSafe;
use std::panic::catch_unwind;
use std::path::Path;
use std::sync::Mutex;
use std::thread;

use kubectl_zk::testing::PodPart;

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

/// The cases that run by default.
const FEW: [&str; 8] = [
    "flags 3 none: withdrawn:NodeSelector@1",
    "flags 3 none: removed:statefulsets/zk-server-ID/spec/template/spec/securityContext/fsGroup@1",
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
    fn new(setup: Setup, faults: Vec<(Row, u8)>) -> Self {
        let causes = || faults.iter().flat_map(|((_, causes), _)| *causes);
        let needs_nodes = [Cause::NoSpareNode, Cause::Withdrawal(PodPart::AntiAffinity)];
        let is_tight = causes().any(|it| needs_nodes.contains(it));
        let setup = Setup {
            anti_affinity: if is_tight { "required" } else { "preferred" },
            has_demands: causes().any(|it| matches!(it, Cause::Withdrawal(_))),
            ..setup
        };
        Self { setup, faults }
    }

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
            mut failures,
            ..
        } = User::recover(scene, faults);
        // With a majority to copy from and no other trouble, the ensemble can always adapt.
        let is_plain =
            self.setup.change == "none" && 3 <= self.setup.size && self.faults.len() == 1;
        if is_plain && self.setup.has_demands && transcript.contains(user::HELPED) {
            failures.push(("no cure of its own", String::new()));
        }
        for (kind, detail) in &failures {
            let _ = writeln!(transcript, "# FAILED: {kind}: {detail}");
        }
        let name = self.to_string().replace(':', "").replace([' ', '/'], "_");
        let name = format!("{name:.240}.txt");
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

fn setups() -> Vec<Setup> {
    let mut all = Vec::new();
    for (has_file, size) in [false, true]
        .into_iter()
        .flat_map(|it| [1, 3, 5].map(|size| (it, size)))
    {
        let changes = CHANGES.into_iter().filter(|(_, least)| *least <= size);
        all.extend(changes.map(|(change, _)| Setup {
            size,
            change,
            has_file,
            anti_affinity: "preferred",
            has_demands: false,
        }));
    }
    all
}

/// All faults.
struct Catalogue {
    withdrawals: Vec<Row>,
    edits: Vec<Row>,
}

impl Catalogue {
    fn new(scenes: &Scenes) -> Self {
        let scene = scenes.of(setup("flags 3 none").unwrap());
        let edits = edits::all(&scene.world.store).into_iter();
        Self {
            withdrawals: faults::withdrawals(),
            edits: edits.map(faults::of_edit).collect(),
        }
    }

    fn kinds(&self) -> [&[Row]; 3] {
        [&FAULTS, &self.withdrawals, &self.edits]
    }

    /// There are too many edits for every setup, so only one gets them.
    fn singles(&self) -> Vec<Case> {
        let mut cases = Vec::new();
        for setup in setups() {
            let kinds = if setup.to_string() == "flags 3 none" {
                3
            } else {
                2
            };
            let rows = self.kinds().into_iter().take(kinds).flatten();
            cases.extend(rows.map(|row| Case::new(setup, vec![(*row, 1)])));
        }
        cases
    }

    /// The second fault strikes the next server or the last, which is the first leader. The generated
    /// faults take part with `INCIDENT_KINDS=all`.
    fn random_pair(&self, random: &mut fastrand::Rng) -> Case {
        let setup = random.choice(setups()).unwrap();
        let second = random.choice([setup.size.min(2), setup.size]).unwrap();
        let kinds = if env::var("INCIDENT_KINDS").is_ok_and(|it| it == "all") {
            3
        } else {
            1
        };
        let faults = [1, second].map(|id| {
            let rows = self.kinds()[random.usize(..kinds)];
            (*random.choice(rows).unwrap(), id)
        });
        Case::new(setup, faults.into())
    }

    fn named(&self, name: &str) -> Option<Case> {
        let (start, faults) = name.split_once(": ")?;
        let fault = |text: &str| {
            let (name, id) = text.rsplit_once('@')?;
            let row = self.kinds().into_iter().flatten().find(|it| it.0 == name)?;
            Some((*row, id.parse().ok()?))
        };
        let faults: Option<Vec<_>> = faults.split(" + ").map(fault).collect();
        Some(Case::new(setup(start)?, faults?))
    }

    fn matching(&self, pattern: &str) -> Vec<Case> {
        if let Some(case) = self.named(pattern) {
            return vec![case];
        }
        let mut cases = self.singles();
        cases.retain(|case| {
            let name = case.to_string();
            pattern.split(',').all(|it| name.contains(it))
        });
        assert!(!cases.is_empty(), "no case matches {pattern:?}");
        cases
    }

    /// The exhaustive run has all single faults, the regressions, and `INCIDENT_PAIRS` seeded pairs.
    fn selected(&self) -> Vec<Case> {
        let regression = |name| {
            self.named(name)
                .unwrap_or_else(|| panic!("no case is {name:?}"))
        };
        let regressions: Vec<Case> = REGRESSIONS.lines().map(regression).collect();
        if let Ok(patterns) = env::var("INCIDENT") {
            return patterns
                .split('|')
                .flat_map(|it| self.matching(it))
                .collect();
        }
        let pairs = env::var("INCIDENT_PAIRS").map(|it| it.parse().unwrap());
        let (mut cases, count) = if is_exhaustive() {
            let all = self.singles().into_iter().chain(regressions);
            (all.collect(), pairs.unwrap_or(200))
        } else {
            let few = FEW.into_iter().flat_map(|it| self.matching(it));
            (few.collect::<Vec<_>>(), pairs.unwrap_or(0))
        };
        let mut random = fastrand::Rng::with_seed(seed());
        cases.extend((0..count).map(|_| self.random_pair(&mut random)));
        cases
    }
}

fn setup(name: &str) -> Option<Setup> {
    setups().into_iter().find(|it| it.to_string() == name)
}

#[test]
fn the_printed_commands_end_every_incident() {
    fs::create_dir_all(TRANSCRIPTS).unwrap();
    let scenes = Scenes::new();
    let queue = Mutex::new(Catalogue::new(&scenes).selected().into_iter());
    let results = Mutex::new(BTreeMap::new());
    let work = || {
        for case in std::iter::from_fn(|| queue.lock().unwrap().next()) {
            let result = catch_unwind(AssertUnwindSafe(|| case.run(&scenes)));
            let result = result.unwrap_or_else(|_| Some(vec![("panic", String::new())]));
            let name = case.to_string();
            let is_recorded = REGRESSIONS.lines().any(|it| it == name);
            let stale = is_recorded.then(|| vec![("regression cannot occur", String::new())]);
            results.lock().unwrap().insert(name, result.or(stale));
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
