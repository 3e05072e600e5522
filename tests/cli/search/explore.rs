//! Enumerates the schedules of two commands: context switches and late deliveries. Of equivalent
//! schedules, only one is run.

use std::hash::DefaultHasher;
use std::hash::Hash as _;
use std::hash::Hasher as _;

use crate::search::events::Event;
use crate::search::footprint::Footprint;
use crate::search::scenarios::Starts;
use crate::search::schedule::Late;
use crate::search::schedule::Run;
use crate::search::schedule::Schedule;

/// The extra sampling stride for a late request if the first command continues, or if the request
/// is one of a similar series.
const SELDOM: u64 = 4;

/// Sampling strides: one schedule in N is run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Strides {
    /// With zero to three switches, each before a change or an observation.
    pub(crate) switches: [u64; 4],
    /// With a switch inside an observation.
    pub(crate) torn: [u64; 4],
    /// With a late request: outside and inside an observation.
    pub(crate) late: [u64; 2],
    /// Of the requests that move an adoption's votes. At least one is always raced.
    pub(crate) moves: usize,
}

/// All schedules.
const EACH: Strides = Strides {
    switches: [1; 4],
    torn: [1; 4],
    late: [1; 2],
    moves: 1,
};

/// Search statistics.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counts {
    pub(crate) pairs: usize,
    /// Schedules by their switches, and how many of them were run.
    pub(crate) switches: [(usize, usize); 4],
    /// The same for schedules with a switch inside an observation.
    pub(crate) torn: [(usize, usize); 4],
    /// Late deliveries, and how many were run: outside and inside an observation.
    pub(crate) late: [(usize, usize); 2],
    /// Further schedules that were aimed at a move of an adoption's votes.
    pub(crate) aimed: usize,
    /// Runs in which such votes moved.
    pub(crate) moved: usize,
    /// Runs in which they moved directly before or after a request of the other command.
    pub(crate) raced: usize,
    /// Schedules skipped as equivalent to a counted one.
    pub(crate) same: usize,
    /// Commands that did not succeed.
    pub(crate) refusals: usize,
}

/// A schedule that violates an invariant.
pub(crate) struct Counterexample {
    pub(crate) schedule: Schedule,
    pub(crate) faults: Vec<String>,
}

/// A schedule that was run and can be extended.
struct Node<'a> {
    schedule: &'a Schedule,
    run: &'a Run,
    /// It has a switch inside an observation.
    torn: bool,
    /// The other command's footprint if it runs next.
    other: Footprint,
    /// The requests that the other command could have sent before it yielded.
    passed: Option<Vec<Event>>,
}

/// The state of a search.
pub(crate) struct Explorer<'a> {
    starts: &'a Starts,
    strides: Strides,
    seed: u64,
    pub(crate) counts: Counts,
    pub(crate) found: Vec<Counterexample>,
}

impl<'a> Explorer<'a> {
    pub(crate) fn new(starts: &'a Starts, seed: u64) -> Self {
        Self {
            starts,
            strides: EACH,
            seed,
            counts: Counts::default(),
            found: Vec::new(),
        }
    }

    /// Explores a sample of a pair's schedules.
    pub(crate) fn pair(&mut self, schedule: &Schedule, strides: Strides) {
        self.strides = strides;
        self.counts.pairs += 1;
        self.counts.switches[0].0 += 1;
        let run = self.run(schedule);
        self.counts.switches[0].1 += 1;
        let node = Node {
            schedule,
            run: &run,
            torn: false,
            other: Footprint::of(run.of(1)),
            passed: None,
        };
        self.switch(node);
        let moves = run.moves(0);
        let first = usize::try_from(self.seed).unwrap() % moves.len().clamp(1, strides.moves);
        for at in moves.into_iter().skip(first).step_by(strides.moves) {
            self.race_move(schedule, at);
        }
        let alone: Vec<(usize, Event)> = run.of(0).cloned().enumerate().collect();
        let theirs: Vec<Event> = run.of(1).cloned().collect();
        for (at, event) in alone.iter().filter(|(_, event)| event.changes) {
            for goes_on in [false, true] {
                let often = if goes_on || event.goes_on { SELDOM } else { 1 };
                self.late(
                    schedule,
                    Late {
                        at: *at,
                        goes_on,
                        until: 0,
                    },
                    often,
                    (&theirs, run.announced),
                );
            }
        }
    }

    /// Stalls the first command for an hour before and after its request `at`, which moves votes. If
    /// the second command moves votes too, that request also arrives just before and after it does.
    fn race_move(&mut self, pair: &Schedule, at: usize) {
        let mut run = |switches: &[usize], late: Option<Late>| {
            self.counts.aimed += 1;
            self.run(&Schedule {
                switches: switches.to_vec(),
                late,
                hour: true,
                ..pair.clone()
            })
        };
        run(&[at + 1], None);
        if let Some(&until) = run(&[at], None).moves(1).first() {
            run(&[at, until], None);
            run(&[at, until + 1], None);
            run(
                &[],
                Some(Late {
                    at,
                    goes_on: false,
                    until,
                }),
            );
        }
    }

    /// Tries a further switch at every point of the command that runs after the last switch.
    fn switch(&mut self, node: Node<'_>) {
        let depth = node.schedule.switches.len();
        if depth == 3 {
            return;
        }
        let (actor, turns) = (depth % 2, &node.run.turns);
        let before = node.run.log[..turns[depth]].iter();
        let before = before.filter(|event| event.actor == actor).count();
        let turn = &node.run.log[turns[depth]..turns[depth + 1]];
        let (mut other, mut is_known, mut so_far) = (node.other, true, Footprint::default());
        for (number, event) in (before + 1..).zip(turn).take(turn.len().saturating_sub(1)) {
            so_far.add(event);
            if is_known && !other.conflicts(event) {
                self.counts.same += 1;
                continue;
            }
            is_known = false;
            // Equivalent to a schedule in which the previous switch comes later.
            let passed = node.passed.as_ref();
            if passed.is_some_and(|passed| !passed.iter().any(|event| so_far.conflicts(event))) {
                self.counts.same += 1;
                continue;
            }
            let rest = &turn[number - before..];
            let tears = node.torn || rest.first().is_some_and(|event| event.goes_on);
            let mut next = node.schedule.clone();
            next.switches.push(number);
            let Some(run) = self.choose(&next, tears) else {
                continue;
            };
            is_known = true;
            other = Footprint::of(run.log[run.turns[depth + 1]..run.turns[depth + 2]].iter());
            let whole = rest.iter().skip(1).position(|event| !event.goes_on);
            let passed = &rest[..whole.map_or(rest.len(), |until| until + 1)];
            let goes_on = |schedule: &Schedule, run: &Run, explorer: &mut Self| {
                explorer.switch(Node {
                    schedule,
                    run,
                    torn: tears,
                    other: Footprint::of(rest.iter()),
                    passed: Some(passed.to_vec()),
                });
            };
            goes_on(&next, &run, self);
            if depth == 0 && run.announced {
                next.hour = true;
                if let Some(aged) = self.choose(&next, tears) {
                    goes_on(&next, &aged, self);
                }
            }
        }
    }

    /// Runs a schedule if it is sampled.
    fn choose(&mut self, schedule: &Schedule, torn: bool) -> Option<Run> {
        let depth = schedule.switches.len();
        let stride = if torn {
            self.strides.torn[depth]
        } else {
            self.strides.switches[depth]
        };
        let run = self
            .is_its_turn(schedule, stride)
            .then(|| self.run(schedule));
        let count = if torn {
            &mut self.counts.torn[depth]
        } else {
            &mut self.counts.switches[depth]
        };
        count.0 += 1;
        count.1 += usize::from(run.is_some());
        run
    }

    fn is_its_turn(&self, schedule: &Schedule, stride: u64) -> bool {
        let mut hasher = DefaultHasher::new();
        (schedule.to_string(), self.seed).hash(&mut hasher);
        stride < 2 || hasher.finish().is_multiple_of(stride)
    }

    /// Delivers a request of the first command late, at every point of the second.
    fn late(
        &mut self,
        schedule: &Schedule,
        mut late: Late,
        often: u64,
        (theirs, hour): (&[Event], bool),
    ) {
        let mut theirs: Vec<Event> = theirs.to_vec();
        let (mut arrived, mut is_known) = (Footprint::default(), false);
        loop {
            let within = theirs.get(late.until).is_some_and(|event| event.goes_on);
            let mut next = schedule.clone();
            next.late = Some(late);
            next.hour = hour && !late.goes_on;
            let kind = usize::from(within);
            self.counts.late[kind].0 += 1;
            if self.is_its_turn(&next, often * self.strides.late[kind]) {
                let run = self.run(&next);
                self.counts.late[kind].1 += 1;
                let event = run.log[run.turns[1]..run.turns[2]].last();
                arrived = Footprint::of(event.filter(|event| event.actor == 0).into_iter());
                let after = run.log[run.turns[1]..].iter();
                theirs = after.filter(|event| event.actor == 1).cloned().collect();
                is_known = true;
            }
            loop {
                let Some(event) = theirs.get(late.until) else {
                    return;
                };
                late.until += 1;
                if !is_known || arrived.conflicts(event) {
                    is_known = false;
                    break;
                }
                self.counts.same += 1;
            }
        }
    }

    fn run(&mut self, schedule: &Schedule) -> Run {
        let run = schedule.run(self.starts);
        let ended = run.ended.iter().flatten();
        self.counts.refusals += ended.filter(|ended| ended.code != Some(0)).count();
        self.counts.moved += usize::from(run.log.iter().any(|it| it.moves_votes));
        self.counts.raced += usize::from(run.races_a_move());
        if !run.faults.is_empty() {
            self.found.push(Counterexample {
                schedule: schedule.clone(),
                faults: run.faults.clone(),
            });
        }
        run
    }
}

impl Counts {
    pub(crate) fn add(&mut self, other: &Self) {
        self.pairs += other.pairs;
        let mine = self
            .switches
            .iter_mut()
            .chain(&mut self.torn)
            .chain(&mut self.late);
        let theirs = other.switches.iter().chain(&other.torn).chain(&other.late);
        for (mine, theirs) in mine.zip(theirs) {
            (mine.0, mine.1) = (mine.0 + theirs.0, mine.1 + theirs.1);
        }
        self.aimed += other.aimed;
        self.moved += other.moved;
        self.raced += other.raced;
        self.same += other.same;
        self.refusals += other.refusals;
    }

    pub(crate) fn summary(&self) -> String {
        let of = |(all, run): &(usize, usize)| format!("{run} of {all}");
        let list = |counts: &[(usize, usize)]| counts.iter().map(of).collect::<Vec<_>>().join(", ");
        let votes = match self.moved {
            0 => String::new(),
            moved => format!(
                "; votes moved in {moved} runs, at a switch in {}",
                self.raced
            ),
        };
        format!(
            "{} pairs; schedules run with 0, 1, 2, 3 switches: {}; within looks and series: {}; late deliveries: {}, within: {}; {} runs, {} the same as others, {} commands refused or given up{votes}",
            self.pairs,
            list(&self.switches),
            list(&self.torn[1..]),
            of(&self.late[0]),
            of(&self.late[1]),
            self.runs(),
            self.same,
            self.refusals,
        )
    }

    pub(crate) fn runs(&self) -> usize {
        let all = self.switches.iter().chain(&self.torn).chain(&self.late);
        all.map(|(_, run)| run).sum::<usize>() + self.aimed
    }
}
