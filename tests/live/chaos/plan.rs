//! Plans a round's commands and fault in advance, from the seed and the number of voters alone.

use std::fmt;
use std::path::Path;

use crate::harness::random::Rng;

/// The plugin's verbs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verb {
    Scale,
    Restart,
    Update,
    Replace,
    /// `update --tls=both`. The writers use plaintext, which rules out `only`.
    TlsOn,
    /// `tls rotate`, with or without the CAs.
    Rotate,
    /// `update --tls=off`.
    TlsOff,
    /// `restore` in place.
    Restore,
    /// `repair --quorum`.
    Repair,
}

/// The fault during a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    Nothing,
    /// The plugin is killed, and run again.
    Killed,
    /// A concurrent `scale` with another target.
    Together,
    /// A server's Service is first recreated with another address.
    Drift,
    /// Pods are deleted.
    Pods,
    /// The leader's pod is deleted.
    Leader,
    /// A server is frozen.
    Frozen,
    /// A node is partitioned.
    Partition,
    /// A node crashes.
    Crash,
    /// A node's link loses many packets, and delays the others unevenly.
    Lossy,
    /// A node receives nothing from one or both of the others.
    OneWay,
    /// The plugin's connections to the API server stall and are then closed.
    ApiCut,
}

/// A round's verb, and its fault unless that is random.
pub(crate) type Kind = (Verb, Option<Fault>);

/// The faults of `scale` rounds, in rotation.
const SCALE_FAULTS: [Fault; 12] = [
    Fault::Nothing,
    Fault::Killed,
    Fault::Pods,
    Fault::Leader,
    Fault::Frozen,
    Fault::Together,
    Fault::Drift,
    Fault::Partition,
    Fault::Crash,
    Fault::Lossy,
    Fault::OneWay,
    Fault::ApiCut,
];

/// The verbs between `scale` rounds, in rotation. The general ones run with TLS and without.
const OTHER_VERBS: [Verb; 10] = [
    Verb::Restart,
    Verb::TlsOn,
    Verb::Rotate,
    Verb::Update,
    Verb::Replace,
    Verb::Restart,
    Verb::Rotate,
    Verb::TlsOff,
    Verb::Update,
    Verb::Replace,
];

/// The command of [`Verb::TlsOn`].
pub(crate) const ENABLE_TLS: &str = "update zk --tls=both";

/// The faults to choose from at random.
pub(super) const ANY: [Fault; 10] = [
    Fault::Nothing,
    Fault::Killed,
    Fault::Pods,
    Fault::Leader,
    Fault::Frozen,
    Fault::Partition,
    Fault::Crash,
    Fault::Lossy,
    Fault::OneWay,
    Fault::ApiCut,
];

/// The only faults of a run with `LINKS=bad`.
pub(super) const LINK_FAULTS: [Fault; 3] = [Fault::Lossy, Fault::OneWay, Fault::ApiCut];

/// The verbs that start the ensemble again from one disk.
pub(crate) const RECOVERIES: [Verb; 2] = [Verb::Restore, Verb::Repair];

/// The rounds, without an end. Each recovery comes twice in the first eight rounds; after that, every third round is one.
/// Every other time, its command is killed.
pub(crate) fn kinds() -> impl Iterator<Item = Kind> {
    let scaled = SCALE_FAULTS.into_iter().cycle();
    let rolled = OTHER_VERBS.into_iter().cycle();
    let others = scaled
        .zip(rolled)
        .flat_map(|(fault, verb)| [(Verb::Scale, Some(fault)), (verb, None)]);
    let faults = [Some(Fault::Killed), None].into_iter().cycle();
    let mut recoveries = faults.flat_map(|fault| RECOVERIES.map(|verb| (verb, fault)));
    others.enumerate().flat_map(move |(number, kind)| {
        let is_due = number < 4 || number % 2 == 1;
        let recovery = if is_due { recoveries.next() } else { None };
        std::iter::once(kind).chain(recovery)
    })
}

/// The rounds for a list of verbs such as `tlson,rotate,tlsoff`, in rotation and with random faults.
pub(crate) fn kinds_of(names: &str) -> impl Iterator<Item = Kind> {
    names.split(',').cycle().map(|name| {
        let mut all = OTHER_VERBS
            .into_iter()
            .chain(RECOVERIES)
            .chain([Verb::Scale]);
        let verb = all.find(|verb| word(verb) == name);
        (verb.unwrap_or_else(|| panic!("unknown verb {name}")), None)
    })
}

/// The plan of one round.
pub(crate) struct Plan {
    pub(crate) verb: Verb,
    pub(crate) fault: Fault,
    /// How many voters there are before it.
    now: u64,
    /// The server whose Service is recreated first.
    pub(crate) drift: Option<u8>,
    /// The servers that are lost before a repair, in the order in which they stop.
    pub(crate) lost: Vec<u8>,
    /// The command: `scale zk --replicas 5 --observers 0`.
    pub(crate) line: String,
    /// A concurrent second command.
    pub(crate) beside: Option<String>,
}

impl Plan {
    /// Plans a round that starts with `now` voters.
    pub(crate) fn new((verb, fault): Kind, now: u64, rng: &mut Rng) -> Self {
        let fault = fault.unwrap_or_else(|| *rng.pick(&ANY).unwrap());
        let drifts = fault == Fault::Drift && 1 < now;
        let goal = if drifts { now } else { voters(rng) };
        let lost = match verb {
            Verb::Repair => majority(now, rng),
            _ => Vec::new(),
        };
        let line = first(verb, now, goal, rng);
        let line = lost
            .iter()
            .fold(line, |line, id| format!("{line} --lost {id}"));
        let beside = (rng.below(2) == 0).then(|| {
            // A recovery refuses the other verbs. The same command takes over from it.
            if RECOVERIES.contains(&verb) {
                line.clone()
            } else {
                concurrent_command(now, rng)
            }
        });
        Self {
            verb,
            fault,
            now,
            drift: drifts.then(|| u8::try_from(rng.between(2, now)).unwrap()),
            lost,
            line,
            beside,
        }
    }

    /// Adds a flag with a path to both command lines.
    pub(crate) fn add_path(&mut self, flag: &str, path: &Path) {
        for line in self.beside.iter_mut().chain([&mut self.line]) {
            *line = format!("{line} {flag}={}", path.display());
        }
    }

    /// The category under which the round is counted.
    pub(crate) fn sort(&self) -> String {
        match self.verb {
            Verb::Scale => format!("scale, {}", word(&self.fault)),
            verb => word(&verb),
        }
    }

    /// How often the plugin is killed at most, and after how many seconds at most.
    pub(crate) fn kills(&self) -> (u32, u64) {
        match self.verb {
            Verb::Scale => (3, 6),
            Verb::Restore | Verb::Repair => (3, 20),
            Verb::TlsOn | Verb::TlsOff => (4, 30),
            _ => (2, 10),
        }
    }
}

impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (now, line, fault) = (self.now, &self.line, word(&self.fault));
        write!(f, "{now} voters, {line}, {fault}")?;
        match &self.beside {
            Some(line) => write!(f, ", beside {line}"),
            None => Ok(()),
        }
    }
}

fn word(of: &impl fmt::Debug) -> String {
    format!("{of:?}").to_lowercase()
}

/// 1, 3 or 5.
pub(crate) fn voters(rng: &mut Rng) -> u64 {
    2 * rng.between(1, 3) - 1
}

/// The smallest majority of the voters, chosen at random.
fn majority(voters: u64, rng: &mut Rng) -> Vec<u8> {
    let mut ids: Vec<u8> = (1..=u8::try_from(voters).unwrap()).collect();
    ids.sort_by_cached_key(|_| rng.below(u64::MAX));
    ids.truncate(ids.len() / 2 + 1);
    ids
}

/// The round's main command. `goal` is the target number of voters.
fn first(verb: Verb, now: u64, goal: u64, rng: &mut Rng) -> String {
    match verb {
        Verb::Scale => {
            let observers = rng.below(2);
            format!("scale zk --replicas {goal} --observers {observers}")
        }
        Verb::Update => {
            let release = rng.between(4, 5);
            format!("{} --image zookeeper:3.9.{release}", update(rng))
        }
        Verb::Replace if 1 < now => format!("replace zk --id {}", rng.between(2, now)),
        Verb::TlsOn => ENABLE_TLS.to_owned(),
        Verb::TlsOff => "update zk --tls=off".to_owned(),
        Verb::Rotate => rotate(rng),
        Verb::Restore => "restore zk --confirm zk".to_owned(),
        Verb::Repair => "repair zk --quorum --confirm zk".to_owned(),
        Verb::Restart | Verb::Replace => "restart zk".to_owned(),
    }
}

fn update(rng: &mut Rng) -> String {
    format!("update zk --memory {}Mi", rng.between(384, 400))
}

fn rotate(rng: &mut Rng) -> String {
    let flags = ["", " --ca", " --ca", " --drop-old-ca"];
    format!("tls rotate zk{}", rng.pick(&flags).unwrap())
}

/// A random concurrent command.
fn concurrent_command(now: u64, rng: &mut Rng) -> String {
    let id = rng.between(1, now);
    match rng.below(7) {
        0 => "restart zk".to_owned(),
        1 => format!("restart zk --id {id}"),
        2 => update(rng),
        3 => format!("replace zk --id {id}"),
        4 => format!("scale zk --replicas {}", voters(rng)),
        5 => rotate(rng),
        _ => "create zk".to_owned(),
    }
}

fn plans(seed: u64, now: u64) -> Vec<Plan> {
    let mut rng = Rng::seeded(seed);
    let plan = |kind| Plan::new(kind, now, &mut rng.fork());
    kinds().take(2000).map(plan).collect()
}

fn is_planned(all: &[Plan], verb: Verb, fault: Fault) -> bool {
    let mut plans = all.iter();
    plans.any(|plan| plan.verb == verb && plan.fault == fault)
}

#[test]
fn a_seed_plans_the_same_rounds_again() {
    let said = |seed| -> Vec<String> { plans(seed, 3).iter().map(Plan::to_string).collect() };
    assert_eq!(said(7), said(7));
    assert_ne!(said(7), said(8));
}

#[test]
fn every_verb_is_paired_with_every_fault() {
    let all = plans(7, 3);
    for fault in SCALE_FAULTS {
        assert!(is_planned(&all, Verb::Scale, fault), "{fault:?}");
    }
    for verb in OTHER_VERBS.into_iter().chain(RECOVERIES) {
        for fault in ANY {
            assert!(is_planned(&all, verb, fault), "{fault:?} while {verb:?}");
        }
    }
}

#[test]
fn the_first_eight_rounds_have_each_recovery_twice() {
    let first = &plans(7, 3)[..8];
    for verb in RECOVERIES {
        assert_eq!(first.iter().filter(|plan| plan.verb == verb).count(), 2);
        assert!(is_planned(first, verb, Fault::Killed));
    }
}

/// A single server has no peer to resync from.
#[test]
fn the_main_command_never_replaces_a_single_server() {
    let alone = plans(7, 1);
    assert!(alone.iter().all(|plan| !plan.line.starts_with("replace")));
    assert!(alone.iter().all(|plan| plan.drift.is_none()));
}
