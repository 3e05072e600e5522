//! `znode`: its guards, messages, load and handling of faults. `tests/live` compares its results
//! with those of ZooKeeper's own client.

mod access;
mod acl_changes;
mod copy;
mod dry_run;
mod guards;
mod load;
mod model;
mod output;
mod quotas;
mod remove;
mod scripts;
mod shell;
mod watch;

use std::fmt::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use serde_json::json;
use tempfile::TempDir;
use tokio::runtime::Builder;
use tokio::runtime::Runtime;

use crate::bad_input::split;
use crate::fake::Outcome;
use crate::fake::World;
use crate::fake::request::Request;
use crate::fake::tls::decoded;
use crate::fake::traffic::SessionFault;
use crate::fake::tree::Tree;

/// The session that the followers' recorded `cons` lists. The pod `kafka-0` has its address.
const KAFKA_SESSION: i64 = 0x100_000c_59a3_0000;

const WRITES: [&str; 5] = ["create", "delete", "set", "setacl", "multi"];

/// The ensemble `zk` and a temporary directory, which is `DIR` in commands and their output. The
/// methods block, because tests that are not `async` compile much faster.
struct Fixture {
    runtime: Runtime,
    world: World,
    directory: TempDir,
}

impl Fixture {
    /// Each znode is `PATH` or `PATH=DATA`.
    fn new(znodes: &[&str]) -> Self {
        Self::with_flags("", znodes)
    }

    /// `flags` are those of `create`.
    fn with_flags(flags: &str, znodes: &[&str]) -> Self {
        let runtime = Builder::new_current_thread()
            .enable_all()
            .start_paused(true)
            .build()
            .unwrap();
        let world = World::default();
        runtime
            .block_on(world.zk(&format!("create zk -q {flags}")))
            .succeeded();
        world.api.reset();
        let pod = json!({"metadata": {"name": "kafka-0"}, "spec": {"containers": []}, "status": {"podIP": "10.99.0.1", "phase": "Running"}});
        world.api.store(|store| store.put("pods", "default", pod));
        world.servers.traffic(|it| {
            it.idle_limit = Some(Duration::from_secs(10));
            it.requests.clear();
        });
        let zk = Self {
            runtime,
            world,
            directory: tempfile::tempdir().unwrap(),
        };
        let password = zk.password("zk-identity");
        zk.tree(|tree| {
            tree.password = Some(password);
            tree.add(["/zookeeper/quota"]);
            for znode in znodes {
                let (path, data) = znode.split_once('=').unwrap_or((znode, ""));
                tree.znode(path).data = Some(data.into());
            }
        });
        zk
    }

    /// Runs any verb. With an answer for its prompt, it runs on a terminal.
    fn run_verb(&self, line: &str, answer: Option<&str>) -> Outcome {
        let directory = self.directory.path().to_str().unwrap();
        let words = split(&format!("{line} --color never"));
        let words: Vec<String> = words
            .iter()
            .map(|it| it.replace("DIR", directory))
            .collect();
        let mut outcome = self
            .runtime
            .block_on(self.world.run_words(&words, |capture| {
                if let Some(answer) = answer {
                    capture.pretend_terminal(200);
                    capture.answer(answer);
                }
            }));
        for text in [&mut outcome.stdout, &mut outcome.stderr] {
            *text = text.replace(directory, "DIR");
        }
        outcome
    }

    fn run(&self, line: &str) -> Outcome {
        self.run_verb(&format!("znode {line}"), None)
    }

    fn answering(&self, answer: &str, line: &str) -> Outcome {
        self.run_verb(&format!("znode {line}"), Some(answer))
    }

    /// Returns the output of a command that must succeed.
    #[track_caller]
    fn ok(&self, line: &str) -> String {
        self.run(line).succeeded().stdout.clone()
    }

    /// Asserts that a command exits with 1 and says this.
    #[track_caller]
    fn fails(&self, line: &str, message: &str) {
        let outcome = self.run(line);
        assert!(
            outcome.failed().stderr.contains(message),
            "{line}: {outcome}"
        );
    }

    /// Runs the last `kubectl zk` command in a text.
    #[track_caller]
    fn type_hint(&self, text: &str) {
        let (_, rest) = text.rsplit_once("kubectl zk ").expect(text);
        self.run_verb(&format!("{} --yes", rest.lines().next().unwrap()), None)
            .succeeded();
    }

    /// Returns each command with its exit code, stdout and stderr.
    fn transcript(&self, lines: &[&str]) -> String {
        let mut text = String::new();
        for line in lines {
            let ran = self.run(line);
            let _ = write!(
                text,
                "$ {line} (exit {})\n{}{}",
                ran.exit.code(),
                ran.stdout,
                ran.stderr
            );
        }
        text
    }

    fn tree<T>(&self, change: impl FnOnce(&mut Tree) -> T) -> T {
        self.world.servers.tree(change)
    }

    /// Adds children whose names are numbers with this many digits.
    fn fill(&self, parent: &str, count: usize, digits: usize) {
        self.tree(|tree| tree.add((0..count).map(|it| format!("{parent}/{it:0digits$}"))));
    }

    /// All paths but those of the root and of ZooKeeper's own znodes.
    fn paths(&self) -> Vec<String> {
        let mut paths: Vec<String> = self.tree(|tree| tree.nodes.keys().skip(1).cloned().collect());
        paths.retain(|it| it.split('/').nth(1) != Some("zookeeper"));
        paths
    }

    /// The requests of these kinds so far.
    fn requests(&self, kinds: &[&str]) -> Vec<Request> {
        let all = self.world.servers.traffic(|it| it.requests.clone());
        all.into_iter()
            .map(|(_, it)| it)
            .filter(|it| kinds.contains(&it.kind))
            .collect()
    }

    fn fault(&self, prefix: &'static str, number: usize, fault: SessionFault) {
        self.world
            .servers
            .traffic(|it| it.faults.push((prefix, number, fault)));
    }

    /// Sets the system properties of the server that commands choose.
    fn properties(&self, properties: &'static [(&str, &str)]) {
        self.world
            .servers
            .change("zk-server-1-0", |it| it.properties = Some(properties));
    }

    fn password(&self, secret: &str) -> String {
        decoded(
            &self.world.api.object("secrets", secret).unwrap(),
            "password",
        )
    }

    fn file(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn write_file(&self, name: &str, data: &[u8]) {
        std::fs::create_dir_all(self.file(name).parent().unwrap()).unwrap();
        std::fs::write(self.file(name), data).unwrap();
    }
}
