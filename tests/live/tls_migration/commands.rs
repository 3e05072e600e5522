//! Runs a command to completion although it is killed at every step, and compares its steps with
//! those of the dry run.
//!
//! A kill can cancel an eviction after the API server has charged it to the disruption budget. The
//! next run then waits two minutes, until Kubernetes gives up on that eviction.

use std::collections::BTreeSet;
use std::io::BufRead as _;
use std::io::BufReader;
use std::process::Command;
use std::process::Stdio;
use std::time::Instant;

use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::run;
use crate::harness::subprocess::without_deadline;
use crate::harness::testbed;
use crate::tls_migration::restart_watch::RestartWatch;

const FLAGS: [&str; 3] = ["--yes", "--timeout=15m", "--probe-timeout=20s"];

/// The first words of the steps that write a TLS Secret.
const CERTIFICATE_STEPS: [&str; 4] = ["create a ", "make ", "issue ", "retire "];

/// The same for the steps of a pass, which have no number when only one remains.
const UPDATE_STEPS: [&str; 5] = ["save ", "apply ", "restart ", "reconfigure:", "check that "];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kills {
    Never,
    /// When a step is announced, and again when the command reports waiting for its effect.
    AtEveryStep,
}

pub(super) struct Commands<'a> {
    pub(super) zk: &'a Ensemble<'a>,
    pub(super) kills: Kills,
}

/// A step, without the details that depend on the leader or on an earlier run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Step {
    /// The settings that its pass saved. Empty before the first pass, and in a rotation.
    pass: String,
    kind: String,
}

/// The steps that all runs of one command have printed.
#[derive(Default)]
struct Steps {
    pass: String,
    announced: BTreeSet<Step>,
    /// The steps that were followed by other output.
    awaited: BTreeSet<Step>,
}

impl Steps {
    fn parse(&mut self, text: &str) -> Step {
        if text.starts_with("save the settings") {
            text.clone_into(&mut self.pass);
        }
        let end = if text.starts_with("apply ") { ' ' } else { ',' };
        Step {
            pass: self.pass.clone(),
            kind: text.split(end).next().unwrap().to_owned(),
        }
    }
}

fn is_certificate_step(text: &str) -> bool {
    CERTIFICATE_STEPS.iter().any(|it| text.starts_with(it))
}

/// Returns the step that a line of stderr announces, as in `(3 of 5) restart server 1`.
fn announced_step(line: &str) -> Option<&str> {
    match line.strip_prefix('(') {
        Some(numbered) => Some(numbered.split_once(") ")?.1),
        None => CERTIFICATE_STEPS
            .iter()
            .chain(&UPDATE_STEPS)
            .any(|it| line.starts_with(it))
            .then_some(line),
    }
}

impl Commands<'_> {
    /// Runs a command until it succeeds. Each server must restart exactly once per pass.
    #[track_caller]
    pub(super) fn complete(&self, line: &str, passes: usize) {
        let began = Instant::now();
        self.zk.await_healthy();
        let watch = RestartWatch::start(self.zk);
        let dry_run = run(self.command(&format!("{line} --dry-run")), None).ok();
        let mut parser = Steps::default();
        let mut planned: BTreeSet<Step> = dry_run.lines().map(|it| parser.parse(it)).collect();
        assert!(!planned.is_empty(), "{line} plans nothing");

        let (mut steps, mut kills) = (Steps::default(), 0);
        while self.run_until_killed(line, &mut steps) {
            kills += 1;
        }
        if passes > 0 {
            // An update issues missing certificates before it plans its first pass.
            for all in [&mut planned, &mut steps.announced] {
                all.retain(|it| !(it.pass.is_empty() && is_certificate_step(&it.kind)));
            }
        }
        assert_eq!(steps.announced, planned, "{line} differs from its dry run");
        watch.assert_restarts(passes);
        let (count, seconds) = (planned.len(), began.elapsed().as_secs());
        println!("{line}: {count} steps, {kills} kills, {seconds} s");
    }

    /// Asserts that a command is refused for this reason, and leaves the intent as it is.
    #[track_caller]
    pub(super) fn assert_refused(&self, line: &str, reason: &str) {
        let intent = || self.zk.namespace.get("configmap", self.zk.name)["data"].take();
        let before = intent();
        let refused = run(self.command(line), None).stderr_contains(reason);
        assert!(refused.error().contains("would be cut off"), "{refused:?}");
        assert_ne!(refused.code, Some(0));
        assert_eq!(intent(), before);
    }

    /// Runs the command, and kills it at the first point that no earlier run has reached. Returns
    /// whether it was killed. Otherwise it must succeed.
    #[track_caller]
    fn run_until_killed(&self, line: &str, steps: &mut Steps) -> bool {
        let mut command = without_deadline(&self.command(line));
        // Every wait is printed, so that the command can be killed in it.
        let mut child = command
            .arg("--v=1")
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let (mut last_step, mut is_killed, mut stderr) = (None, false, Vec::new());
        for text in BufReader::new(child.stderr.take().unwrap()).lines() {
            let text = text.unwrap();
            let is_new = if let Some(step) = announced_step(&text) {
                let step = steps.parse(step);
                last_step = Some(step.clone());
                steps.announced.insert(step)
            } else {
                // A kill must not hide a failure.
                last_step.take().is_some_and(|it| steps.awaited.insert(it))
                    && !text.to_lowercase().starts_with("error")
            };
            println!("  {text}");
            if is_new && !is_killed && self.kills == Kills::AtEveryStep {
                child.kill().unwrap();
                is_killed = true;
                println!("  SIGKILL");
            }
            stderr.push(text);
        }
        let status = child.wait().unwrap();
        is_killed &= status.code().is_none();
        assert!(
            is_killed || status.success(),
            "{line}: {status}\n{}",
            stderr.join("\n")
        );
        is_killed
    }

    fn command(&self, line: &str) -> Command {
        let args: Vec<&str> = line.split(' ').chain(FLAGS).collect();
        self.zk.namespace.zk_command(testbed::kubeconfig(), &args)
    }
}
