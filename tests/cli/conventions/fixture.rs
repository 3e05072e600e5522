//! Reads `commands.txt`, and runs its lines against in-memory clusters.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use clap::Command;
use kubectl_zk::testing::Exit;
use regex::Regex;
use serde_json::json;
use tempfile::TempDir;
use tokio::runtime::Builder;
use tokio::runtime::Runtime;

use crate::adopt::committed;
use crate::apply::document;
use crate::conventions::assert_none;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::command_lines::command_of;
use crate::fake::faults::ApiFault;
use crate::fake::faults::Trigger;
use crate::fake::members::Members;
use crate::fake::tree::Znode;
use crate::preflight;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Effect {
    Reads,
    Copies,
    Changes,
}

pub(super) struct Case {
    pub(super) effect: Effect,
    cluster: String,
    /// Ends with `--dry-run` unless the command only reads.
    pub(super) line: String,
    pub(super) command: &'static Command,
}

pub(super) fn cases() -> Vec<Case> {
    let case = |row: &str| {
        let words: Vec<&str> = row.split_whitespace().collect();
        let (effect, flag) = match words[0] {
            "reads" => (Effect::Reads, ""),
            "copies" => (Effect::Copies, " --dry-run"),
            "changes" => (Effect::Changes, " --dry-run"),
            other => panic!("unknown effect {other}"),
        };
        Case {
            effect,
            cluster: words[1].to_owned(),
            line: words[2..].join(" ") + flag,
            command: command_of(words[2..].iter().copied()),
        }
    };
    let text = fs::read_to_string("tests/cli/conventions/commands.txt").unwrap();
    text.lines()
        .filter(|it| !it.starts_with('#'))
        .map(case)
        .collect()
}

/// Applies a rule to every case that has a cluster, and reports all that break it.
#[track_caller]
pub(super) fn run_cases(mut rule: impl FnMut(&Fixture, &Case) -> Result<(), String>) {
    let (mut fixtures, mut problems) = (BTreeMap::new(), Vec::new());
    for case in cases().iter().filter(|it| it.cluster != "none") {
        let zk = fixtures
            .entry(case.cluster.clone())
            .or_insert_with(|| Fixture::new(&case.cluster));
        problems.extend(
            rule(zk, case)
                .err()
                .map(|why| format!("{}: {why}", case.line)),
        );
    }
    assert_none(&problems);
}

pub(super) struct Fixture {
    runtime: Runtime,
    pub(super) world: World,
    directory: TempDir,
}

impl Fixture {
    pub(super) fn new(cluster: &str) -> Self {
        let zk = Self {
            runtime: Builder::new_current_thread()
                .enable_all()
                .start_paused(true)
                .build()
                .unwrap(),
            world: preflight::world(3),
            directory: tempfile::tempdir().unwrap(),
        };
        let run = |line| zk.ok(line).unwrap();
        zk.world.servers.set_members(Members::new(3, 0, 1));
        zk.world
            .servers
            .tree(|tree| tree.add(["/zookeeper/quota", "/app/child"]));
        match cluster {
            "plain" => {
                run("create zk --metrics");
                run("znode quota set zk /app --count 10");
                run("backup zk -o DIR/zk.tgz");
                let changed = run("export zk").replace("replicas: 3", "replicas: 5");
                fs::write(zk.directory.path().join("zk.yaml"), changed).unwrap();
                zk.world.api.store(|store| {
                    store.log = "started\n";
                    store.put(
                        "persistentvolumeclaims",
                        "default",
                        json!({"metadata": {"name": "backups"}}),
                    );
                });
            }
            "secure" => {
                run("create zk --tls --sasl");
                run("user create zk app --yes");
            }
            "applied" => {
                fs::write(zk.directory.path().join("zk.yaml"), document("")).unwrap();
                run("apply -f DIR/zk.yaml");
            }
            "adopting" => {
                run("create zk");
                zk.runtime.block_on(async { committed(&zk.world) });
            }
            other => panic!("unknown cluster {other}"),
        }
        zk
    }

    /// Fills in the placeholders and runs a command, whose requests are then the only ones logged.
    pub(super) fn run(&self, line: &str) -> Outcome {
        self.world.api.reset();
        self.execute(line)
    }

    pub(super) fn run_without_rights(&self, line: &str) -> Outcome {
        self.world.api.reset();
        self.world
            .api
            .fault(Trigger::Always(""), ApiFault::Forbidden);
        self.execute(line)
    }

    /// Returns how much longer a command takes if every round trip does, in round trips.
    pub(super) fn round_trips(&self, line: &str) -> u128 {
        let _clock = self.runtime.enter();
        let [fast, slow] = [20, 30].map(|millis| {
            let world = World {
                round_trip: Some(Duration::from_millis(millis)),
                ..self.world.clone()
            };
            let began = tokio::time::Instant::now();
            self.execute_in(&world, line).succeeded();
            began.elapsed().as_millis()
        });
        (slow - fast) / 10
    }

    fn execute(&self, line: &str) -> Outcome {
        self.execute_in(&self.world, line)
    }

    fn execute_in(&self, world: &World, line: &str) -> Outcome {
        let line = line.replace("NAME", "zk").replace("PATH", "/app");
        let line = line.replace("DIR", self.directory.path().to_str().unwrap());
        self.runtime.block_on(world.zk(&line))
    }

    /// Returns the output of a command that must succeed.
    pub(super) fn ok(&self, line: &str) -> Result<String, String> {
        let outcome = self.run(line);
        match outcome.exit {
            Exit::Success => Ok(outcome.stdout),
            _ => Err(format!("`{line}` failed: {outcome}")),
        }
    }

    /// Checks that another spelling of a placeholder gives the same output, apart from long
    /// numbers, which may depend on the time.
    pub(super) fn same_output(
        &self,
        line: &str,
        placeholder: &str,
        spelling: &str,
    ) -> Result<(), String> {
        if !line.contains(placeholder) {
            return Ok(());
        }
        let numbers = Regex::new("[0-9]{2,}| +").unwrap();
        let (expected, actual) = (
            self.run(line),
            self.run(&line.replace(placeholder, spelling)),
        );
        if expected.exit != Exit::Success {
            return Err(expected.to_string());
        }
        let (expected, actual) = (expected.to_string(), actual.to_string());
        if numbers.replace_all(&expected, "") == numbers.replace_all(&actual, "") {
            return Ok(());
        }
        Err(format!("{spelling} gives\n{actual}instead of\n{expected}"))
    }

    /// What a command can change without the API server: znodes, statistics and local files.
    pub(super) fn contents(&self) -> (BTreeMap<String, Znode>, usize, BTreeMap<PathBuf, Vec<u8>>) {
        let servers = &self.world.servers;
        let resets = servers
            .queries()
            .iter()
            .filter(|it| it.contains("srst"))
            .count();
        let files = fs::read_dir(self.directory.path())
            .unwrap()
            .map(|it| it.unwrap().path());
        let files = files.map(|it| (it.clone(), fs::read(it).unwrap_or_default()));
        (servers.tree(|it| it.nodes.clone()), resets, files.collect())
    }
}
