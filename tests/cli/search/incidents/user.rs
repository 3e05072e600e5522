//! The simulated user, who runs `status` and pastes its first command until the ensemble is healthy.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use serde_json::Value;
use tempfile::TempDir;

use crate::fake::objects::Store;
use crate::search::actor::Ended;
use crate::search::incidents::changes::Scene;
use crate::search::incidents::changes::pass_time;
use crate::search::incidents::faults::Cause;
use crate::search::incidents::faults::Fault;
use crate::search::incidents::shell;
use crate::search::invariants;
use crate::search::model_sync::all;
use crate::search::model_sync::one;
use crate::search::platform::volumes::VOLUMES;
use crate::search::world::World;

const ROUNDS: usize = 6;

pub(super) const HELPED: &str = "# The administrator ends the fault.\n\n";

/// The kind of a failure, and its detail.
pub(super) type Failure = (&'static str, String);

pub(super) struct User {
    scene: Scene,
    faults: Vec<Fault>,
    folder: TempDir,
    pub(super) transcript: String,
    pub(super) failures: Vec<Failure>,
}

/// What a reader takes from the output of `status`.
struct Advice<'a> {
    is_healthy: bool,
    cause: &'a str,
    next: &'a str,
    command: Option<&'a str>,
}

impl<'a> Advice<'a> {
    /// Reads the step with this label, or else the first command.
    fn read(text: &'a str, label: &str) -> Self {
        let field = |name: &str| text.lines().find_map(|it| it.strip_prefix(name));
        let is_command = |line: &&str| line.starts_with("kubectl ");
        let mut lines = text.lines().map(str::trim);
        let command = if field(label).is_some() {
            lines
                .skip_while(|it| !it.starts_with(label))
                .nth(1)
                .filter(is_command)
        } else {
            let hinted = |line: &'a str| Some(&line[line.find(": kubectl ")? + 2..]);
            lines.find(is_command).or_else(|| {
                text.lines()
                    .filter(|it| it.starts_with("hint: "))
                    .find_map(hinted)
            })
        };
        Self {
            is_healthy: field("healthy").is_some(),
            cause: field("cause: ").unwrap_or_default(),
            next: field(label).unwrap_or_default(),
            command,
        }
    }
}

impl User {
    pub(super) fn recover(scene: Scene, faults: Vec<Fault>) -> Self {
        let mut user = Self {
            scene,
            faults,
            folder: TempDir::new().unwrap(),
            transcript: String::new(),
            failures: Vec::new(),
        };
        let end = user.follow_advice().err();
        let lost = user.scene.world.disks.violations.first();
        user.failures
            .splice(..0, lost.map(|it| ("lost write", it.clone())));
        user.failures.extend(end);
        user
    }

    fn follow_advice(&mut self) -> Result<(), Failure> {
        let mut states = BTreeSet::new();
        loop {
            pass_time(&mut self.scene.world);
            let text = self.run("kubectl zk status zk").said;
            let mut advice = Advice::read(&text, "next: ");
            if advice.is_healthy && advice.next.is_empty() {
                match remaining_harm(&self.scene.world) {
                    None => return Ok(()),
                    Some(harm) if advice.command.is_none() => return Err(("false health", harm)),
                    Some(_) => {}
                }
            }
            let step = advice.command.unwrap_or(advice.next).to_owned();
            if !states.insert((state(&self.scene.world), self.faults.len())) {
                return Err(("repeated state", step));
            }
            if ROUNDS < states.len() {
                return Err(("too many rounds", step));
            }
            let alternative = Advice::read(&text, "otherwise: ");
            let mut commands = advice.command.into_iter().chain(alternative.command);
            let is_helpless = !commands.any(|it| it.starts_with("kubectl zk update "));
            let mut ended = self.ask_administrator(&advice, is_helpless);
            let needs_help = advice.command.is_none() || advice.next.contains("administrator");
            let lacks_backup =
                self.scene.backup.is_none() && alternative.next.contains("no backup");
            if lacks_backup || needs_help && ended.is_empty() && !alternative.next.is_empty() {
                advice = alternative;
                ended = self.ask_administrator(&advice, is_helpless);
            }
            let is_back = advice.next.contains("for good") && !ended.is_empty();
            match advice.command {
                Some(line) if !is_back => self.paste(line),
                None if ended.is_empty() => return Err(("no way out", step)),
                _ => {}
            }
        }
    }

    /// Passes a request on, or gets a node back that is not gone for good. Returns what has ended.
    fn ask_administrator(&mut self, advice: &Advice<'_>, is_helpless: bool) -> Vec<Fault> {
        let world = &mut self.scene.world;
        let dead = self.faults.iter().filter(|it| it.cause == Cause::DeadNode);
        let dead: Vec<String> = dead.map(|it| it.node.clone()).collect();
        let ends = |fault: &mut Fault| match fault.cause {
            Cause::Withdrawal(_) if !is_helpless => false,
            Cause::StoppedNode if dead.contains(&fault.node) => false,
            Cause::StoppedNode if advice.next.contains("for good") => {
                fault.end_on_request(world, &format!("{} {}", advice.cause, advice.next))
            }
            _ => advice.next.contains("administrator") && fault.end_on_request(world, advice.next),
        };
        let ended: Vec<Fault> = self.faults.extract_if(.., ends).collect();
        if !ended.is_empty() {
            self.transcript += HELPED;
            pass_time(world);
        }
        ended
    }

    /// A command may fail at a second fault, but only after it has made progress.
    fn paste(&mut self, line: &str) {
        if line
            .split([' ', '='])
            .any(|it| ["--yes", "-y", "--force", "--confirm"].contains(&it))
        {
            self.failures.push(("printed consent", line.to_owned()));
        }
        for command in line.split(" && ") {
            let (before, copies) = (
                state(&self.scene.world),
                self.scene.world.disks.claims.clone(),
            );
            let Ended { code, said } = self.run(command);
            let world = &self.scene.world;
            let is_retained = |uid: &str| {
                world
                    .store
                    .of(VOLUMES)
                    .any(|it| it["spec"]["claimRef"]["uid"] == uid)
            };
            let discards = copies.iter().any(|(uid, old)| {
                let new = world.disks.claims.get(uid);
                !old.empty && new.map_or(!is_retained(uid), |it| it.generation != old.generation)
            });
            if discards && !shell::PROMPT.is_match(&said) {
                self.failures
                    .push(("discards without asking", command.to_owned()));
            }
            if code != Some(0) {
                if code.is_none() || state(world) == before {
                    let error = said
                        .rsplit("error: ")
                        .next()
                        .and_then(|it| it.lines().next());
                    self.failures.push((
                        "refused",
                        format!("{command}: {}", error.unwrap_or_default()),
                    ));
                }
                return;
            }
        }
    }

    fn run(&mut self, command: &str) -> Ended {
        let ended = shell::run(&mut self.scene, self.folder.path(), command);
        let _ = writeln!(self.transcript, "$ {command}\n{}", ended.said);
        ended
    }
}

/// What is still wrong according to the model, whatever `status` says.
fn remaining_harm(world: &World) -> Option<String> {
    let disks = &world.disks;
    let is_well = |id: &u8| {
        disks
            .servers
            .values()
            .any(|it| it.id == *id && it.synced && !disks.claims[&it.claim].going)
    };
    // Only the lease may be left of a change whose result the other checks cover.
    let is_unfinished = match world.change()["goal"]["verb"].as_str() {
        None | Some("replace" | "create") => false,
        Some("scale") => world.store.of("statefulsets").count() != disks.list.lines.len(),
        Some(_) => true,
    };
    if let Some(id) = disks.list.voters().iter().find(|id| !is_well(id)) {
        Some(format!("server {id} is not in sync on a lasting disk"))
    } else if is_unfinished {
        Some(format!("{} is unfinished", world.change()["goal"]["verb"]))
    } else if !serves_clients(&world.store) {
        Some("no Service leads the clients to every server".to_owned())
    } else {
        invariants::faults(world, [""; 2], &[None, None]).pop()
    }
}

fn serves_clients(store: &Store) -> bool {
    let Some(spec) = one(store, "services", "zk-client").map(|it| &it["spec"]) else {
        return false;
    };
    let leads =
        |it: &Value| it["port"] == 2181 && it.get("targetPort").is_none_or(|it| it == "client");
    let is_selected = |(_, pod): (&str, &Value)| {
        let mut selector = spec["selector"].as_object().into_iter().flatten();
        selector.all(|(key, it)| pod["metadata"]["labels"][key] == *it)
    };
    let mut servers = all(store, "pods").filter(|(name, _)| name.starts_with("zk-server-"));
    spec["ports"].as_array().unwrap().iter().any(leads) && servers.all(is_selected)
}

/// Everything that counts as progress. Taking the lease over or fencing an object does not.
fn state(world: &World) -> String {
    let mut text = format!("{} {}", world.disks.shape(), world.change()["goal"]["verb"]);
    for (_, object) in world
        .store
        .objects
        .iter()
        .filter(|(key, _)| !["events", "controllerrevisions"].contains(&key.0.as_str()))
    {
        let metadata = &object["metadata"];
        let is_ending = metadata["deletionTimestamp"].is_string();
        let marks = metadata["annotations"]["kubectl-zk/founded"].is_string();
        let _ = write!(
            text,
            "{} {} {is_ending} {marks} {} {}",
            metadata["uid"], metadata["labels"], object["spec"], object["data"]
        );
    }
    text
}
