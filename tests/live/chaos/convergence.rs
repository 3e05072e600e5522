//! The check at the end of a round: the ensemble is healthy, if necessary after running the
//! commands that `status` suggests.

use std::time::Duration;

use serde_json::Value;

use crate::chaos::command_runner::CommandRunner;
use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::poll_until;

/// How long it may take to settle.
const SETTLING: Duration = Duration::from_secs(180);

/// How often a command that failed is run again.
const MAX_RETRIES: u32 = 4;

/// The maximum number of suggested commands to run.
const MAX_HINTS: u32 = 8;

/// The findings for an unfinished change.
const UNFINISHED_FINDINGS: [&str; 3] = ["change-left", "unfinished-scale", "unfinished-update"];

impl CommandRunner<'_> {
    /// Asserts that the command or a rerun succeeds, and that the ensemble is then healthy.
    #[track_caller]
    pub(crate) fn retry_until_healthy(&self, mut ended: Run, line: &str) {
        for _ in 0..MAX_RETRIES {
            if ended.code == Some(0) {
                break;
            }
            // Terminating pods may block the other verbs. `scale` is rerun at once.
            if !line.starts_with("scale ") {
                poll_until(SETTLING, || self.zk.is_settled());
            }
            ended = self.run(line);
        }
        ended.ok();
        self.zk.await_healthy();
    }

    /// Asserts that following the hints of `status` makes the ensemble healthy, however the
    /// commands ended.
    #[track_caller]
    pub(crate) fn follow_hints(&self, runs: &[Run]) {
        let so = (0..MAX_HINTS).any(|_| self.converges());
        assert!(so, "not in order after these commands: {runs:#?}");
    }

    fn converges(&self) -> bool {
        poll_until(SETTLING, || self.zk.is_settled());
        if let Some(line) = suggested_command(&self.zk.status()) {
            println!("chaos: typed: kubectl zk {line}");
            self.run_verbatim(&line);
        }
        self.zk.is_settled() && !is_left(&self.zk.status())
    }
}

impl Ensemble<'_> {
    /// Healthy, with no terminating pod. A pod that was signalled before its start script could
    /// handle it takes a minute.
    fn is_settled(&self) -> bool {
        let path = "jsonpath={.items[*].metadata.deletionTimestamp}";
        let ending = self.namespace.kubectl(&["get", "pods", "-o", path]);
        ending.stdout.is_empty() && self.status()["verdict"] == "healthy"
    }
}

fn found(status: &Value) -> impl Iterator<Item = &Value> {
    status["findings"].as_array().into_iter().flatten()
}

fn is_left(status: &Value) -> bool {
    found(status).any(|finding| UNFINISHED_FINDINGS.iter().any(|id| finding["id"] == *id))
}

/// The first command that `status` suggests, made non-interactive: `scale zk --replicas 5 --yes`.
fn suggested_command(status: &Value) -> Option<String> {
    let fixes = found(status).filter_map(|finding| finding["fix"].as_str());
    let mut lines = fixes.flat_map(|fix| fix.split("kubectl zk ").skip(1));
    lines.find_map(|line| {
        let words: Vec<&str> = line.split_whitespace().collect();
        let end = words.iter().position(|word| *word == "-n")?;
        typed(&words[..end])
    })
}

fn typed(words: &[&str]) -> Option<String> {
    let ([verb, "zk", flags @ ..] | ["tls", verb @ "rotate", "zk", flags @ ..]) = words else {
        return None;
    };
    let asks = !["create", "exec"].contains(verb);
    let yes = if asks { " --yes" } else { "" };
    // Do not take flags from a following command.
    (!flags.contains(&"kubectl")).then(|| words.join(" ") + yes)
}

#[test]
fn the_first_command_of_the_plugins_is_typed() {
    let suggested_command = |fixes: &[&str]| {
        let findings: Vec<Value> = fixes
            .iter()
            .map(|fix| serde_json::json!({"id": "it", "fix": fix}))
            .collect();
        suggested_command(&serde_json::json!({"findings": findings}))
    };
    let logs = "kubectl logs zk-server-1-0 -n it";
    let scale = "go on: kubectl zk scale zk --replicas 5 -n it, or not";
    let create = "kubectl zk create zk -n it";
    assert_eq!(suggested_command(&[]), None);
    assert_eq!(suggested_command(&[logs]), None);
    assert_eq!(
        suggested_command(&[logs, scale]).unwrap(),
        "scale zk --replicas 5 --yes"
    );
    assert_eq!(suggested_command(&[create, scale]).unwrap(), "create zk");
    let rotate = "kubectl zk tls rotate zk -n it";
    assert_eq!(suggested_command(&[rotate]).unwrap(), "tls rotate zk --yes");
    assert_eq!(suggested_command(&["kubectl zk status -n it"]), None);
}
