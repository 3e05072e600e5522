//! `watch` prints the Java client's changes, before and after a restart of its server.

use std::fs;

use serde_json::Value;
use tempfile::NamedTempFile;

use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::schemas::assert_valid;
use crate::znode::fixture::Fixture;

/// A recursive and a plain watch of `/watched`.
pub(super) struct Watches {
    recursive: Watch,
    plain: Watch,
}

impl Watches {
    pub(super) fn start(test: &Fixture<'_>) -> Self {
        let mut watches = Self {
            recursive: Watch::start(test, &["-r"]),
            plain: Watch::start(test, &[]),
        };
        watches.recursive.await_notice("watching /watched");
        watches.plain.await_notice("watching /watched");
        watches.verify_changes(test);
        watches
    }

    pub(super) fn verify_after_restart(mut self, test: &Fixture<'_>) {
        for watch in [&mut self.recursive, &mut self.plain] {
            watch.await_events(&["disconnected /watched", "reconnected /watched"]);
            watch.await_notice("may be missing");
        }
        self.verify_changes(test);
        let process = self.plain.process.take().unwrap();
        process.signal("-INT");
        process.end().exits_with(130);
        let said = fs::read_to_string(&self.plain.stderr).unwrap();
        assert!(!said.contains("error: interrupted"), "{said}");
    }

    fn verify_changes(&mut self, test: &Fixture<'_>) {
        let java = &test.java;
        java.create("/watched", "");
        let zxid = format!("{:#x}", java.znode("/watched").czxid);
        java.create("/watched/a b", "");
        java.set("/watched/a b", "new");
        java.ok(&["delete", "/watched/a b"]);
        java.ok(&["delete", "/watched"]);
        self.plain.await_events(&[
            "created /watched",
            "children-changed /watched",
            "children-changed /watched",
            "deleted /watched",
        ]);
        let events = self.recursive.await_events(&[
            "created /watched",
            "created /watched/a b",
            "data-changed /watched/a b",
            "deleted /watched/a b",
            "deleted /watched",
        ]);
        let image = test
            .zk
            .namespace
            .field("pod", &test.zk.pod(1), ".spec.containers[0].image");
        assert_eq!(
            events[0]["zxid"].as_str(),
            (!image.contains(":3.8")).then_some(zxid.as_str())
        );
    }
}

/// A command that runs until it is dropped.
struct Watch {
    process: Option<Running>,
    stdout: NamedTempFile,
    stderr: NamedTempFile,
    /// The number of events that were already compared.
    seen: usize,
}

impl Watch {
    fn start(test: &Fixture<'_>, flags: &[&str]) -> Self {
        let [stdout, stderr] = [(); 2].map(|()| NamedTempFile::new().unwrap());
        let mut command = killed_after("600", &test.command("watch zk /watched -o json", flags));
        command
            .stdout(stdout.reopen().unwrap())
            .stderr(stderr.reopen().unwrap());
        Self {
            process: Some(Running::start(command)),
            stdout,
            stderr,
            seen: 0,
        }
    }

    #[track_caller]
    fn await_notice(&self, text: &str) {
        await_until(&format!("watch prints {text:?}"), || {
            fs::read_to_string(&self.stderr).unwrap().contains(text)
        });
    }

    /// Asserts that exactly these events come next, and returns them.
    #[track_caller]
    fn await_events(&mut self, expected: &[&str]) -> Vec<Value> {
        let total = self.seen + expected.len();
        let output = await_some(&format!("watch prints {expected:?}"), || {
            fs::read_to_string(&self.stdout)
                .ok()
                .filter(|it| total <= it.matches('\n').count())
        });
        let events: Vec<Value> = output
            .lines()
            .skip(self.seen)
            .map(|it| assert_valid("znode-event", it))
            .collect();
        let brief = |event: &Value| {
            ["type", "path"]
                .map(|it| event[it].as_str().unwrap())
                .join(" ")
        };
        assert_eq!(events.iter().map(brief).collect::<Vec<_>>(), expected);
        self.seen = total;
        events
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.process.take().map(Running::kill);
        if std::thread::panicking() {
            for file in [&self.stdout, &self.stderr] {
                eprintln!("{}", fs::read_to_string(file).unwrap_or_default());
            }
        }
    }
}
