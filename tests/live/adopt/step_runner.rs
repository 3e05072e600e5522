//! Runs `adopt`, follows its steps, and can kill it at each of them.

use std::collections::BTreeSet;
use std::io::BufRead as _;
use std::io::BufReader;
use std::process::Command;
use std::process::Stdio;
use std::time::Instant;

use crate::harness::subprocess::without_deadline;

/// The steps that one command has printed. A server restarts in several phases, so each restart is
/// recorded with the step that began its phase.
#[derive(Default)]
struct Steps {
    phase: String,
    all: BTreeSet<String>,
}

impl Steps {
    /// Records a step. Returns its key, and whether it is new.
    fn add(&mut self, step: &str) -> (String, bool) {
        let key = if step.starts_with("restart ") {
            format!("{}: {step}", self.phase)
        } else {
            step.clone_into(&mut self.phase);
            step.to_owned()
        };
        (key.clone(), self.all.insert(key))
    }
}

pub(super) struct StepRunner {
    /// The command, which has its own `--timeout`.
    command: Command,
    dry_run: String,
    announced: Steps,
    /// The steps that were followed by other output.
    awaited: BTreeSet<String>,
    began: Instant,
}

impl StepRunner {
    #[track_caller]
    pub(super) fn new(command: &Command, dry_run: &str) -> Self {
        assert!(!dry_run.is_empty(), "the dry run plans nothing");
        let mut command = without_deadline(command);
        // Every wait is printed, so that the command can be killed in it.
        command.arg("--v=1");
        Self {
            command,
            dry_run: dry_run.to_owned(),
            announced: Steps::default(),
            awaited: BTreeSet::new(),
            began: Instant::now(),
        }
    }

    #[track_caller]
    pub(super) fn run_to_end(&mut self) {
        self.run(false);
    }

    /// Kills the command at the first point that no earlier run has reached: when it announces a
    /// step, or first reports on one. Returns that line, or `None` if the command succeeded.
    #[track_caller]
    pub(super) fn run_until_killed(&mut self) -> Option<String> {
        self.run(true)
    }

    #[track_caller]
    fn run(&mut self, kills: bool) -> Option<String> {
        let mut child = self
            .command
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let (mut last_step, mut killed_at, mut stderr) = (None, None, Vec::new());
        for line in BufReader::new(child.stderr.take().unwrap()).lines() {
            let line = line.unwrap();
            let is_new = if let Some(step) = self.announced_step(&line) {
                let (key, is_new) = self.announced.add(step);
                last_step = Some(key);
                is_new
            } else {
                // A kill must not hide a failure.
                last_step.take().is_some_and(|it| self.awaited.insert(it))
                    && !line.to_lowercase().starts_with("error")
            };
            println!("{:4} s  {line}", self.began.elapsed().as_secs());
            if is_new && kills && killed_at.is_none() {
                child.kill().unwrap();
                killed_at = Some(line.clone());
                println!("        SIGKILL");
            }
            stderr.push(line);
        }
        let status = child.wait().unwrap();
        if killed_at.is_some() && status.code().is_none() {
            return killed_at;
        }
        assert!(status.success(), "adopt: {status}\n{}", stderr.join("\n"));
        let mut planned = Steps::default();
        for step in self.dry_run.lines() {
            let (key, _) = planned.add(step);
            assert!(
                self.announced.all.contains(&key),
                "only the dry run has the step {key:?}"
            );
        }
        None
    }

    /// Returns the step of a line: one of the dry run, or one of the resize, such as `(2 of 5) …`.
    fn announced_step<'a>(&self, line: &'a str) -> Option<&'a str> {
        match line.strip_prefix('(') {
            Some(numbered) => Some(numbered.split_once(") ")?.1),
            None => (line.starts_with("reconfigure:") || self.dry_run.lines().any(|it| it == line))
                .then_some(line),
        }
    }
}
