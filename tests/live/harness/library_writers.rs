//! Runs the Java, Curator and kazoo writers of `testbed/clients`. `Writers.java` and
//! `OutlastingWriter.java` describe their input and output.

use std::collections::BTreeSet;
use std::io::Write as _;
use std::path::Path;
use std::process::Child;
use std::process::Command;
use std::process::Stdio;

use tempfile::NamedTempFile;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// The pause after each write, in milliseconds.
const PAUSE: &str = "200";

/// One session of each library, and the acknowledged writes of all earlier sessions.
pub(crate) struct LibraryWriters<'a> {
    namespace: &'a Namespace,
    processes: Vec<Process>,
    acknowledged: BTreeSet<String>,
}

impl<'a> LibraryWriters<'a> {
    /// Starts plaintext writers. The pod `clients` must exist.
    pub(crate) fn start(namespace: &'a Namespace, string: &str) -> Self {
        let mut writers = Self {
            namespace,
            processes: Vec::new(),
            acknowledged: BTreeSet::new(),
        };
        writers.move_to(string, None);
        writers
    }

    /// Starts only Curator, which continues in a new session if an outage outlasts its own.
    #[track_caller]
    pub(crate) fn outlasting(zk: &Ensemble<'a>) -> Self {
        let (namespace, service) = (zk.namespace, format!("{}-client", zk.name));
        let string = namespace.field("service", &service, ".spec.clusterIP") + ":2181";
        let curator = Process::start(&on_host("client"), "outlast", &["curator"], &string, None);
        let mut writers = Self {
            namespace,
            processes: vec![curator],
            acknowledged: BTreeSet::new(),
        };
        writers.await_writes();
        writers
    }

    /// Starts the writers on this machine, outside the cluster's network.
    pub(crate) fn local(namespace: &'a Namespace, string: &str) -> Self {
        let start = |program: &str, kinds| {
            let client = testbed::admin(testbed::clients().0.join(program).to_str().unwrap());
            Process::start(&client, "write", kinds, string, None)
        };
        let mut writers = Self {
            namespace,
            processes: vec![
                start("client", &["zookeeper", "curator"]),
                start("kazoo-writer", &["kazoo"]),
            ],
            acknowledged: BTreeSet::new(),
        };
        writers.await_writes();
        writers
    }

    /// Like `outlasting`, with both Curator 5.1 and the newest release.
    #[track_caller]
    pub(crate) fn both_curators(
        namespace: &'a Namespace,
        string: &str,
        tls_files: Option<&Path>,
    ) -> Self {
        let start = |release: &str| {
            let mut client = on_host("client");
            client.env("CURATOR", release);
            Process::start(&client, "outlast", &["curator"], string, tls_files)
        };
        let mut writers = Self {
            namespace,
            processes: ["5.1", ""].map(start).into(),
            acknowledged: BTreeSet::new(),
        };
        writers.await_writes();
        writers
    }

    /// Expires the session of each Curator, which must then write in a new one.
    #[track_caller]
    pub(crate) fn lose_sessions(&mut self) {
        self.await_writes();
        for process in &mut self.processes {
            let before = process.counts("lost");
            process.send("lose");
            process.await_more("lost", &before, 1);
        }
        self.await_writes();
    }

    /// Restarts the writers with other settings, as an application would. The Java clients run in
    /// the pod, unless they need files from this machine.
    pub(crate) fn move_to(&mut self, string: &str, tls_files: Option<&Path>) {
        self.stop();
        let java = if tls_files.is_some() {
            on_host("client")
        } else {
            let mut kubectl = testbed::admin("kubectl");
            kubectl
                .env_remove("GOGC")
                .args(["-n", &self.namespace.name]);
            kubectl.args(["exec", "-i", "clients", "--", "/clients/client"]);
            kubectl
        };
        self.processes = vec![
            Process::start(&java, "write", &["zookeeper", "curator"], string, tls_files),
            Process::kazoo(string, tls_files),
        ];
        self.await_writes();
    }

    /// Waits for new writes of every library, which prove that its session is still alive.
    #[track_caller]
    pub(crate) fn await_writes(&mut self) {
        for process in &mut self.processes {
            let before = process.counts("wrote");
            process.await_more("wrote", &before, 2);
        }
    }

    /// Drops every connection. Each session must continue after a new handshake.
    #[track_caller]
    pub(crate) fn reconnect(&mut self) {
        self.await_writes();
        for process in &mut self.processes {
            let before = process.counts("connected");
            process.send("reconnect");
            process.await_more("connected", &before, 1);
        }
        self.await_writes();
    }

    /// Asserts that every server has every acknowledged write.
    pub(crate) fn stop_and_verify(mut self, zk: &Ensemble<'_>) {
        self.stop();
        for id in 1..=3 {
            let mut kazoo = on_host("kazoo-writer");
            kazoo.args(["list", &zk.address(id)]);
            let present = run(kazoo, None).ok().lines().map(str::to_owned).collect();
            let lost: Vec<&String> = self.acknowledged.difference(&present).collect();
            assert!(lost.is_empty(), "DATA LOSS: server {id} lacks {lost:?}");
        }
        println!(
            "every server has all {} acknowledged writes",
            self.acknowledged.len()
        );
    }

    fn stop(&mut self) {
        self.await_writes();
        for mut process in self.processes.drain(..) {
            process.send("stop");
            await_until("the writer exits", || process.has_exited());
            assert!(process.child.wait().unwrap().success());
            for kind in process.kinds {
                let mut times: Vec<u64> = Vec::new();
                for write in process.events(kind, "wrote ") {
                    let (name, time) = write.split_once(' ').unwrap();
                    self.acknowledged.insert(name.to_owned());
                    times.push(time.parse().unwrap());
                }
                let stall = times.windows(2).map(|it| it[1].saturating_sub(it[0])).max();
                println!(
                    "{kind}: {} writes, longest stall {} ms, {} sessions given up",
                    times.len(),
                    stall.unwrap(),
                    process.events(kind, "lost ").len()
                );
            }
        }
    }
}

/// Asserts that a client with these files fails in the TLS handshake.
pub(crate) fn assert_handshake_fails(string: &str, tls_files: &Path) {
    let process = Process::kazoo(string, Some(tls_files));
    await_until("the handshake fails", || {
        assert_eq!(process.counts("connected"), [0]);
        read(&process.stderr).contains("CERTIFICATE")
    });
}

fn on_host(program: &str) -> Command {
    testbed::on_host("in", &testbed::clients().0.join(program))
}

fn read(file: &NamedTempFile) -> String {
    std::fs::read_to_string(file.path()).unwrap()
}

/// A process with one writer for each of `kinds`.
struct Process {
    kinds: &'static [&'static str],
    child: Child,
    stdout: NamedTempFile,
    stderr: NamedTempFile,
}

impl Process {
    fn start(
        program: &Command,
        mode: &str,
        kinds: &'static [&'static str],
        string: &str,
        tls_files: Option<&Path>,
    ) -> Self {
        let [stdout, stderr] = [(); 2].map(|()| NamedTempFile::new().unwrap());
        let child = killed_after("7200", program)
            .args([mode, string, PAUSE])
            .args(tls_files)
            .stdin(Stdio::piped())
            .stdout(stdout.reopen().unwrap())
            .stderr(stderr.reopen().unwrap())
            .spawn()
            .unwrap();
        Self {
            kinds,
            child,
            stdout,
            stderr,
        }
    }

    fn kazoo(string: &str, tls_files: Option<&Path>) -> Self {
        Self::start(
            &on_host("kazoo-writer"),
            "write",
            &["kazoo"],
            string,
            tls_files,
        )
    }

    fn send(&mut self, command: &str) {
        writeln!(self.child.stdin.as_mut().unwrap(), "{command}").unwrap();
    }

    fn has_exited(&mut self) -> bool {
        self.child.try_wait().unwrap().is_some()
    }

    /// Returns the rest of each line that reports this event.
    fn events(&self, kind: &str, event: &str) -> Vec<String> {
        let (text, prefix) = (read(&self.stdout), format!("{kind} {event}"));
        let rests = text.lines().filter_map(|it| it.strip_prefix(&prefix));
        rests.map(str::to_owned).collect()
    }

    /// Returns how often each writer has reported this event.
    fn counts(&self, event: &str) -> Vec<usize> {
        self.kinds
            .iter()
            .map(|kind| self.events(kind, event).len())
            .collect()
    }

    #[track_caller]
    fn await_more(&mut self, event: &str, before: &[usize], more: usize) {
        for (kind, before) in self.kinds.iter().zip(before) {
            await_until(&format!("{kind} {event} again"), || {
                assert!(
                    self.events(kind, "expired").is_empty(),
                    "the session of {kind} expired"
                );
                assert!(!self.has_exited(), "the process of {kind} has exited");
                self.events(kind, event).len() >= before + more
            });
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // This closes stdin, at which the writer exits.
        self.child.wait().ok();
        if std::thread::panicking() {
            let log = read(&self.stderr);
            let lines: Vec<&str> = log.lines().filter(|it| !it.starts_with('\t')).collect();
            let last = &lines[lines.len().saturating_sub(20)..];
            eprintln!("{:?}:\n{}", self.kinds, last.join("\n"));
        }
    }
}
