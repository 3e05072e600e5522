//! Helpers that run `restart`, `update` and `replace`, and check their results.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// A timeout, so that the command itself reports what it waits for, and a probe timeout that allows
/// for a busy machine.
const TIMEOUT: [&str; 4] = ["--timeout", "500s", "--probe-timeout", "10s"];

/// Seconds until the command is killed. It restarts the servers one at a time.
const DEADLINE: &str = "540";

impl Ensemble<'_> {
    /// The command line of a verb: `update --image zookeeper:3.9.5`.
    pub(crate) fn rolling_args<'a>(&'a self, line: &'a str) -> Vec<&'a str> {
        let (verb, flags) = line.split_once(' ').unwrap_or((line, ""));
        let flags = flags.split(' ').filter(|flag| !flag.is_empty());
        let first = [verb, self.name, "--yes"].into_iter();
        first.chain(TIMEOUT).chain(flags).collect()
    }

    pub(crate) fn roll(&self, line: &str) -> Run {
        let args = self.rolling_args(line);
        let command = self.namespace.zk_command(testbed::kubeconfig(), &args);
        run(killed_after(DEADLINE, &command), None)
    }

    /// The steps, as JSON, that it did or, in a dry run, would do.
    #[track_caller]
    fn rolling_steps(&self, line: &str) -> Value {
        serde_json::from_str(&self.roll(&format!("{line} -o json")).ok()).unwrap()
    }

    /// Runs a verb. Its steps must match the dry run, and only the planned pods may be replaced.
    #[track_caller]
    pub(crate) fn roll_as_planned(&self, line: &str) {
        let mut told = self.rolling_steps(&format!("{line} --dry-run"));
        let before = self.uids();
        let done = self.rolling_steps(line);
        assert_eq!(told["dryRun"], true);
        told["dryRun"] = false.into();
        assert_eq!(told, done);
        let after = self.uids();
        let changed = after.iter().filter(|(id, uid)| before[id] != **uid);
        let changed: Vec<u8> = changed.map(|(id, _)| *id).collect();
        assert_eq!(changed, gone(&done), "{done}");
        self.await_no_findings();
    }

    /// The uid of each server's pod.
    #[track_caller]
    pub(crate) fn uids(&self) -> BTreeMap<u8, String> {
        let uid = |id| self.namespace.field("pod", &self.pod(id), ".metadata.uid");
        self.ids().into_iter().map(|id| (id, uid(id))).collect()
    }

    /// Asserts that the ensemble is healthy and every server runs this version.
    #[track_caller]
    pub(crate) fn assert_version(&self, version: &str) {
        let status = self.await_no_findings();
        for server in status["servers"].as_array().unwrap() {
            assert_eq!(server["version"], version, "{server}");
        }
    }
}

/// The sorted IDs of the servers whose pods the steps replaced.
fn gone(done: &Value) -> Vec<u8> {
    let steps = done["steps"].as_array().unwrap().iter();
    let goes = |step: &Value| ["restart", "empty"].iter().any(|it| step["action"] == *it);
    let ids = steps
        .filter(|it| goes(it))
        .filter_map(|step| step["server"].as_u64());
    let mut ids: Vec<u8> = ids.map(|id| u8::try_from(id).unwrap()).collect();
    ids.sort_unstable();
    ids
}
