//! A schedule is one interleaving of two commands. This module runs it, and converts it to and from
//! a replayable line of text.

use std::fmt;
use std::str::FromStr;

use crate::search::actor::Actor;
use crate::search::actor::Ended;
use crate::search::events::Event;
use crate::search::invariants;
use crate::search::model_sync::all;
use crate::search::request_gate::Gate;
use crate::search::safeguards::Safeguards;
use crate::search::scenarios::HANDOVERS;
use crate::search::scenarios::RECOVERIES;
use crate::search::scenarios::Start;
use crate::search::scenarios::Starts;
use crate::search::scenarios::line;
use crate::search::scenarios::start;
use crate::search::users;
use crate::search::world::Shared;

/// A request of the first command that is delivered late.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Late {
    /// Its number.
    pub(crate) at: usize,
    /// Whether the first command continues without a response. Otherwise it is killed.
    pub(crate) goes_on: bool,
    /// The request of the second command before which it arrives. If there are fewer, it arrives
    /// after the end.
    pub(crate) until: usize,
}

/// An interleaving of two commands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Schedule {
    pub(crate) size: u8,
    pub(crate) verbs: [String; 2],
    /// The request numbers before which the commands alternately yield. After the last switch the
    /// current command runs to its end, then the other.
    pub(crate) switches: Vec<usize>,
    pub(crate) late: Option<Late>,
    /// At the first switch an hour passes.
    pub(crate) hour: bool,
    pub(crate) knobs: Safeguards,
}

/// The result of running a schedule.
pub(crate) struct Run {
    pub(crate) log: Vec<Event>,
    /// The log position at which each time slice began.
    pub(crate) turns: Vec<usize>,
    pub(crate) ended: [Option<Ended>; 2],
    /// A change was announced, so that an hour makes a difference.
    pub(crate) announced: bool,
    pub(crate) faults: Vec<String>,
}

impl Schedule {
    pub(crate) fn new(size: u8, verbs: [&str; 2]) -> Self {
        Self {
            size,
            verbs: verbs.map(str::to_owned),
            switches: Vec::new(),
            late: None,
            hour: false,
            knobs: Safeguards::default(),
        }
    }

    pub(crate) fn names(&self) -> [&str; 2] {
        [&self.verbs[0], &self.verbs[1]]
    }

    /// Whether both verbs make sense together.
    pub(crate) fn is_possible(&self) -> bool {
        let some = |verb| line(verb, self.size).is_some();
        self.names().into_iter().all(some) && start(self.names()).is_some()
    }

    pub(crate) fn run(&self, starts: &Starts) -> Run {
        let begins = start(self.names()).unwrap();
        let world = Shared::new(starts.of(self.size, begins, self.knobs));
        world.lock().disks.served.clear();
        let lines = self.names().map(|verb| line(verb, self.size).unwrap());
        let mut actors = [0, 1].map(|number| Actor::new(&world, number, &lines[number]));
        let mut turns = Vec::new();
        match self.late {
            Some(late) => self.late(&world, &mut actors, late, &mut turns),
            None => self.switched(&world, &mut actors, &mut turns),
        }
        let mut ended = actors.map(|mut actor| actor.ended.take());
        let user_faults = matches!(begins, Start::WithUser | Start::Rotating)
            .then(|| self.finish_user_change(&world, &ended));
        let adopts = matches!(
            begins,
            Start::Adopting | Start::Source(_) | Start::Joined(_)
        );
        let adoption_faults = adopts.then(|| self.finish_adoption(&world, &ended));
        let mut faults = if let Some(faults) = adoption_faults.flatten() {
            faults
        } else if self.names().iter().any(|verb| RECOVERIES.contains(verb)) {
            self.finish_recovery(&world, &lines, &ended)
        } else {
            self.finish(&world, &lines[0], &mut ended)
        };
        faults.extend(user_faults.into_iter().flatten());
        let mut world = world.lock();
        if let Some(handover) = &world.handover {
            faults.extend(handover.violations.iter().map(ToString::to_string));
        }
        Run {
            log: std::mem::take(&mut world.log),
            turns,
            ended,
            announced: world.announced,
            faults,
        }
    }

    /// Returns the faults before and after an unfinished change of the user is continued.
    fn finish_user_change(&self, world: &Shared, ended: &[Option<Ended>; 2]) -> Vec<String> {
        let mut faults = users::faults(&world.lock(), self.names(), ended);
        let unfinished = users::unfinished(&world.lock());
        if let Some(verb) = unfinished {
            self.left_alone(world, ended);
            let last = again(world, &line(&verb, self.size).unwrap()).unwrap_or_default();
            if !world.lock().change().is_null() {
                faults.push(format!("stuck: {verb}: {}", last.said));
            }
            faults.extend(users::faults(&world.lock(), self.names(), ended));
        }
        faults
    }

    /// Continues an unfinished adoption, undo or deletion. Returns the faults, or `None` if the result
    /// is an ordinary ensemble, to which the other checks apply.
    fn finish_adoption(&self, world: &Shared, ended: &[Option<Ended>; 2]) -> Option<Vec<String>> {
        let phase = || invariants::adoption_phase(&world.lock());
        let change = world.lock().change();
        let mut handovers = HANDOVERS.iter().map(|(verb, _)| *verb);
        let adopt = handovers
            .find(|it| self.names().contains(it))
            .unwrap_or("adopt");
        let verb = match phase().as_deref() {
            None | Some("done") => None,
            _ if change["goal"]["deleteData"] == true => Some("delete-data"),
            // The first announcement has the format of 0.1.2, and stays if both commands refuse.
            _ if change["goal"]["detail"]["adoption"] != "old"
                && (change["id"] != "killed" || change["wish"] != "old") =>
            {
                return Some(vec![format!("unannounced adoption: {change}")]);
            }
            Some("undoing") => Some("adopt-undo"),
            Some(_) => Some(adopt),
        };
        if let Some(verb) = verb {
            let ended = again(world, &line(verb, self.size).unwrap()).unwrap_or_default();
            if ended.code != Some(0) {
                return Some(vec![format!("stuck: {verb}: {}", ended.said)]);
            }
        }
        let succeeded = |verb| {
            self.names().into_iter().zip(ended).any(|(name, ended)| {
                name == verb && ended.as_ref().is_some_and(|it| it.code == Some(0))
            })
        };
        let has_clients = invariants::has_inherited_clients(&world.lock());
        let untrue = if has_clients { "adopt-undo" } else { adopt };
        // A source that still serves may be adopted anew after an undo.
        let is_anew = has_clients && invariants::was_undone_and_begun_again(&world.lock());
        if succeeded(untrue) && !is_anew {
            return Some(vec![format!("false success: {untrue}")]);
        }
        if has_clients || phase().is_some() {
            return None;
        }
        // No client has used the copy, so an undo may delete it.
        let world = world.lock();
        let mut faults = invariants::faults_except_data(&world, self.names(), ended);
        if world.handover.is_some() {
            faults.extend(world.disks.violations.iter().cloned());
        }
        Some(faults)
    }

    /// Does what the owner would do after a restore or a repair, and returns the faults. However the two commands ended, the
    /// ensemble must serve again. No backup is restored unless a restore is still announced, as that would hide lost writes.
    fn finish_recovery(
        &self,
        world: &Shared,
        lines: &[String; 2],
        ended: &[Option<Ended>; 2],
    ) -> Vec<String> {
        let names = self.names();
        if let Some(at) = names.iter().position(|verb| *verb == "delete-data") {
            if !self.left_alone(world, ended).is_empty() {
                again(world, &lines[at]);
            }
            return self.left_alone(world, ended);
        }
        let untrue =
            |at: usize| invariants::false_success(&world.lock(), names[at], ended[at].as_ref());
        let mut faults: Vec<String> = (0..2).filter_map(untrue).collect();
        let change = world.lock().change();
        let unfinished = match change["goal"]["verb"].as_str() {
            Some("restore") if change["seeded"].is_null() => Some("restore-undo"),
            Some("quorum") if change["goal"]["servers"].is_array() => Some("quorum-lost"),
            verb => verb.filter(|verb| ["restore", "quorum", "delete"].contains(verb)),
        };
        let mut said = String::new();
        let mut run = |verb: &str| {
            let ended = again(world, &line(verb, self.size).unwrap());
            said += &ended.unwrap_or_default().said;
        };
        let is_well =
            || self.left_alone(world, ended).is_empty() && world.lock().disks.has_leader();
        unfinished.into_iter().for_each(&mut run);
        if !is_well() {
            run("create");
        }
        // After an undo, a lost server may run again with an empty disk. It is then repaired without --lost.
        let repairs = names.into_iter().filter(|verb| verb.starts_with("quorum"));
        for repair in repairs.flat_map(|verb| [verb, "quorum"]) {
            if !is_well() && world.lock().disks.served.is_empty() {
                run(repair);
            }
        }
        // A known limit (docs/limits.md): servers joined after `delete` had recorded the voters, so `create` starts too few.
        let started = all(&world.lock().store, "statefulsets").count();
        let voters = world.lock().disks.list.voters().len();
        if names.contains(&"delete") && started == 1 && 1 < voters && !is_well() {
            run("quorum");
        }
        if names.contains(&"delete")
            && names.contains(&"quorum")
            && invariants::is_kept_unrecovered(&world.lock())
        {
            return faults;
        }
        faults.extend(self.left_alone(world, ended));
        if !world.lock().disks.has_leader() {
            faults.push(format!("down: no command brings the ensemble back: {said}"));
        }
        faults
    }

    /// Does what the owner would do after two other commands, and returns the faults.
    fn finish(&self, world: &Shared, first: &str, ended: &mut [Option<Ended>; 2]) -> Vec<String> {
        let mut faults = self.left_alone(world, ended);
        let mends = |fault: &String| fault.starts_with("no quorum") || fault.starts_with("torso");
        let failed = |ended: &Option<Ended>| ended.as_ref().is_none_or(|it| it.code != Some(0));
        // A user who was told of success would not run anything else.
        let told = self.late.is_none() && !ended.iter().all(failed);
        let open = |faults: &[String]| !told && !faults.is_empty() && faults.iter().all(mends);
        if failed(&ended[0]) && open(&faults) {
            // An interrupted command, or one with a lost response, is rerun.
            ended[0] = again(world, first);
            faults = self.left_alone(world, ended);
        }
        if open(&faults) {
            // Run the command that `status` suggests.
            again(world, typed(world));
            faults = self.left_alone(world, ended);
        }
        faults
    }

    /// Lets the cluster settle, and returns the violations.
    fn left_alone(&self, world: &Shared, ended: &[Option<Ended>; 2]) -> Vec<String> {
        let mut world = world.lock();
        for _ in 0..4 {
            world.disks.tick();
        }
        invariants::faults(&world, self.names(), ended)
    }

    fn switched(&self, world: &Shared, actors: &mut [Actor; 2], turns: &mut Vec<usize>) {
        let mut turn = 0;
        for (number, until) in self.switches.iter().enumerate() {
            turns.push(world.lock().log.len());
            actors[turn].go(*until);
            if self.hour && number == 0 {
                world.lock().age();
            }
            turn = 1 - turn;
        }
        for actor in [turn, 1 - turn] {
            turns.push(world.lock().log.len());
            actors[actor].go(usize::MAX);
        }
    }

    fn late(&self, world: &Shared, actors: &mut [Actor; 2], late: Late, turns: &mut Vec<usize>) {
        turns.push(0);
        let waiting = if late.goes_on {
            world.lock().gates[0].loses = Some(late.at);
            actors[0].go(usize::MAX);
            world.lock().gates[0].lost.take()
        } else {
            actors[0].go(late.at);
            actors[0].kill();
            world.lock().gates[0].waiting.take()
        };
        if self.hour {
            world.lock().age();
        }
        turns.push(world.lock().log.len());
        actors[1].go(late.until);
        if let Some(waiting) = waiting {
            world.lock().deliver(0, waiting);
        }
        turns.push(world.lock().log.len());
        actors[1].go(usize::MAX);
    }
}

/// The command that fixes a partial ensemble. A disk that was in a quorum is reused.
fn typed(world: &Shared) -> &'static str {
    let world = world.lock();
    let mut disks = all(&world.store, "persistentvolumeclaims");
    let founded = "/metadata/annotations/kubectl-zk~1founded";
    if disks.any(|(_, disk)| disk.pointer(founded).is_some()) {
        "create zk"
    } else {
        "delete zk --delete-data --yes"
    }
}

/// Runs a command as the first actor, an hour later.
fn again(world: &Shared, line: &str) -> Option<Ended> {
    {
        let mut world = world.lock();
        world.age();
        world.gates[0] = Gate::default();
    }
    let mut actor = Actor::new(world, 0, line);
    actor.go(usize::MAX);
    actor.ended.take()
}

impl Run {
    /// The numbers of the requests by which an actor moved an adoption's votes.
    pub(crate) fn moves(&self, actor: usize) -> Vec<usize> {
        let numbered = self.of(actor).enumerate();
        numbered
            .filter_map(|(at, it)| it.moves_votes.then_some(at))
            .collect()
    }

    /// Whether one command moved votes directly before or after a request of the other.
    pub(crate) fn races_a_move(&self) -> bool {
        let mut neighbours = self.log.windows(2);
        neighbours.any(|it| it[0].actor != it[1].actor && it.iter().any(|event| event.moves_votes))
    }

    /// The requests of one actor.
    pub(crate) fn of(&self, actor: usize) -> impl Iterator<Item = &Event> {
        self.log.iter().filter(move |event| event.actor == actor)
    }
}

/// `3; replace-1; replace-2; 23 30; hour`, or `3; replace-1; one; late 23 killed 40`.
impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [first, second] = self.names();
        write!(f, "{}; {first}; {second};", self.size)?;
        if let Some(Late { at, goes_on, until }) = self.late {
            let how = if goes_on { "unheard" } else { "killed" };
            write!(f, " late {at} {how} {until}")?;
        }
        for until in &self.switches {
            write!(f, " {until}")?;
        }
        let Safeguards {
            slot,
            fence,
            compare_and_set,
        } = self.knobs;
        let words = [
            (self.hour, "hour"),
            (!slot, "no-slot"),
            (!fence, "no-fence"),
            (!compare_and_set, "no-cas"),
        ];
        for (_, word) in words.iter().filter(|(is_so, _)| *is_so) {
            write!(f, "; {word}")?;
        }
        Ok(())
    }
}

impl FromStr for Schedule {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let wrong = || format!("{text:?} is not like `3; replace-1; replace-2; 23 30; hour`");
        let parts: Vec<&str> = text.split(';').map(str::trim).collect();
        let [size, first, second, turns, words @ ..] = &parts[..] else {
            return Err(wrong());
        };
        let number = |word: &str| word.parse::<usize>().map_err(|_| wrong());
        let mut schedule = Self::new(size.parse().map_err(|_| wrong())?, [first, second]);
        let turns: Vec<&str> = turns.split_whitespace().collect();
        if let ["late", at, how, until] = &turns[..] {
            schedule.late = Some(Late {
                at: number(at)?,
                goes_on: *how == "unheard",
                until: number(until)?,
            });
        } else {
            schedule.switches = turns
                .iter()
                .map(|it| number(it))
                .collect::<Result<_, _>>()?;
        }
        schedule.hour = words.contains(&"hour");
        schedule.knobs.slot = !words.contains(&"no-slot");
        schedule.knobs.fence = !words.contains(&"no-fence");
        schedule.knobs.compare_and_set = !words.contains(&"no-cas");
        Ok(schedule)
    }
}
