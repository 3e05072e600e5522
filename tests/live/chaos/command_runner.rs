//! Runs the plugin's commands for chaos rounds, some through a proxy that delays requests.

use std::process::Command;
use std::thread;
use std::thread::JoinHandle;

use crate::chaos::delay_proxy::slow;
use crate::harness::api_proxy::ApiProxy;
use crate::harness::ensemble::Ensemble;
use crate::harness::random::Rng;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// Seconds until a command is killed: more than the longest timeout plus one delayed request.
const DEADLINE: &str = "400";

/// Runs commands against an ensemble, directly or through the delaying proxy.
pub(crate) struct CommandRunner<'a> {
    pub(crate) zk: &'a Ensemble<'a>,
    slow: ApiProxy,
}

impl<'a> CommandRunner<'a> {
    /// `rng` decides which requests are delayed.
    pub(crate) fn new(zk: &'a Ensemble<'a>, rng: Rng) -> Self {
        let slow = slow(rng);
        Self { zk, slow }
    }

    /// Starts a command, one time in three through the delaying proxy.
    pub(crate) fn start(&self, line: &str, rng: &mut Rng) -> Running {
        Running::start(self.maybe_delayed_command(line, rng))
    }

    /// Runs a command on another thread after a random delay.
    pub(crate) fn start_later(&self, line: &str, rng: &mut Rng) -> JoinHandle<Run> {
        let (command, mut rng) = (self.maybe_delayed_command(line, rng), rng.fork());
        thread::spawn(move || {
            rng.sleep_between(0, 9);
            run(command, None)
        })
    }

    /// Runs a command without the proxy.
    pub(crate) fn run(&self, line: &str) -> Run {
        run(
            self.typed(testbed::kubeconfig(), &with_unattended_flags(line)),
            None,
        )
    }

    /// Runs a command without the proxy, and without adding flags.
    pub(crate) fn run_verbatim(&self, line: &str) -> Run {
        run(self.typed(testbed::kubeconfig(), line), None)
    }

    fn maybe_delayed_command(&self, line: &str, rng: &mut Rng) -> Command {
        let kubeconfig = match rng.below(3) {
            0 => self.slow.kubeconfig(),
            _ => testbed::kubeconfig(),
        };
        self.typed(kubeconfig, &with_unattended_flags(line))
    }

    fn typed(&self, kubeconfig: &str, line: &str) -> Command {
        let words: Vec<&str> = line.split(' ').collect();
        killed_after(DEADLINE, &self.zk.namespace.zk_command(kubeconfig, &words))
    }
}

/// Adds the flags that prevent prompts and unbounded waits.
fn with_unattended_flags(line: &str) -> String {
    match line.split(' ').next() {
        Some("create") => format!("{line} --timeout 3m"),
        Some("scale") => format!("{line} --yes --timeout 4m"),
        _ => format!("{line} --yes --timeout 3m"),
    }
}
