//! Counts how often each server starts, as a new pod or a new container, by watching the pods.

use std::collections::BTreeSet;
use std::process::Child;

use tempfile::NamedTempFile;

use crate::harness::ensemble::Ensemble;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::terminate;
use crate::harness::testbed;

const FORMAT: &str = r#"jsonpath={.metadata.name} {.metadata.uid} {.status.containerStatuses[0].restartCount}{"\n"}"#;

pub(super) struct RestartWatch<'a> {
    zk: &'a Ensemble<'a>,
    kubectl: Child,
    output: NamedTempFile,
}

impl<'a> RestartWatch<'a> {
    pub(super) fn start(zk: &'a Ensemble<'a>) -> Self {
        let output = NamedTempFile::new().unwrap();
        let kubectl = killed_after("3600", &testbed::admin("kubectl"))
            .args([
                "get",
                "pods",
                "--watch",
                "-o",
                FORMAT,
                "-n",
                &zk.namespace.name,
            ])
            .stdout(output.reopen().unwrap())
            .spawn()
            .unwrap();
        let watch = Self {
            zk,
            kubectl,
            output,
        };
        watch.catch_up();
        watch
    }

    /// Asserts how often each server has restarted since the watch began.
    #[track_caller]
    pub(super) fn assert_restarts(self, expected: usize) {
        self.catch_up();
        for id in 1..=3 {
            let starts = self.starts(id);
            assert_eq!(starts.len() - 1, expected, "server {id}: {starts:?}");
        }
    }

    fn catch_up(&self) {
        for id in 1..=3 {
            let uid = self
                .zk
                .namespace
                .field("pod", &self.zk.pod(id), ".metadata.uid");
            await_until("the watch has seen the current pod", || {
                self.starts(id).iter().any(|(seen, _)| *seen == uid)
            });
        }
    }

    /// Returns each pod UID and container restart count that a server has had.
    fn starts(&self, id: u8) -> BTreeSet<(String, u32)> {
        let text = std::fs::read_to_string(self.output.path()).unwrap();
        let prefix = self.zk.pod(id) + " ";
        text.split_inclusive('\n')
            .filter_map(|line| {
                line.strip_prefix(&prefix)?
                    .strip_suffix('\n')?
                    .split_once(' ')
            })
            .map(|(uid, count)| (uid.to_owned(), count.parse().unwrap_or(0)))
            .collect()
    }
}

impl Drop for RestartWatch<'_> {
    fn drop(&mut self) {
        terminate(&self.kubectl);
        self.kubectl.wait().ok();
    }
}
