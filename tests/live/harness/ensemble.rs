//! A test's handle to an ensemble: its status, its disks, and writing and verifying data.

use std::collections::BTreeSet;
use std::process::Child;
use std::process::Command;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;
use tempfile::NamedTempFile;
use tempfile::TempPath;

use crate::harness::api_client::read;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::finish;
use crate::harness::subprocess::run;
use crate::harness::subprocess::terminate;
use crate::harness::testbed;

/// Flags for small servers, so that several ensembles fit. Without the C2 compiler a JVM starts in
/// two thirds of the CPU time, and the tests start many.
pub(crate) const SMALL: [&str; 6] = [
    "--cpu=0",
    "--memory",
    "384Mi",
    "--storage",
    "1Gi",
    "--jvm-flags=-XX:TieredStopAtLevel=1",
];

/// Without it the scheduler may put two servers on one node, which is a finding.
pub(crate) const APART: &str = "--anti-affinity=required";

/// An ensemble of a namespace.
pub(crate) struct Ensemble<'a> {
    pub(crate) namespace: &'a Namespace,
    pub(crate) name: &'a str,
}

/// The acknowledged writes of a writer.
#[derive(Clone)]
pub(crate) struct Written {
    journal: Arc<TempPath>,
    pub(crate) path: String,
}

/// A running writer.
pub(crate) struct Writing {
    command: Command,
    child: Option<Child>,
    pub(crate) written: Written,
}

impl Namespace {
    /// Creates a small ensemble; it must come up.
    #[track_caller]
    pub(crate) fn create<'a>(&'a self, name: &'a str, flags: &[&str]) -> Ensemble<'a> {
        self.zk(&create(name, flags)).ok();
        self.ensemble(name)
    }

    /// A handle to an existing ensemble.
    pub(crate) fn ensemble<'a>(&'a self, name: &'a str) -> Ensemble<'a> {
        Ensemble {
            namespace: self,
            name,
        }
    }
}

/// The command line that creates a small ensemble.
pub(crate) fn create<'a>(name: &'a str, flags: &[&'a str]) -> Vec<&'a str> {
    [&["create", name], &SMALL[..], flags].concat()
}

impl Ensemble<'_> {
    /// The output of `status -o json`, or null. The long probe timeout allows for a busy machine.
    pub(crate) fn status(&self) -> Value {
        let patient = ["status", self.name, "-o", "json", "--probe-timeout", "6s"];
        let status = self.namespace.zk(&patient);
        serde_json::from_str(&status.stdout).unwrap_or_default()
    }

    /// The table of `status`, which begins with `healthy · leader 2`. It loads the servers much
    /// less than JSON output.
    fn summary(&self) -> String {
        let brief = ["status", self.name, "--no-logs", "--probe-timeout", "6s"];
        self.namespace.zk(&brief).stdout
    }

    #[track_caller]
    pub(crate) fn await_healthy(&self) {
        await_until("the ensemble is healthy", || {
            self.summary().starts_with("healthy ")
        });
    }

    /// A server's entry in `status`.
    pub(crate) fn server(&self, id: u8) -> Value {
        let status = self.status();
        let servers = status["servers"].as_array();
        let found = servers.and_then(|all| all.iter().find(|server| server["id"] == id));
        found.cloned().unwrap_or_default()
    }

    /// Waits for the leader's ID, as a server may not respond in time on a busy machine.
    #[track_caller]
    pub(crate) fn leader(&self) -> u8 {
        await_some("a server says that it leads", || {
            let summary = self.summary();
            summary
                .split(" · ")
                .nth(1)?
                .strip_prefix("leader ")?
                .parse()
                .ok()
        })
    }

    /// Waits until a server is in this state.
    #[track_caller]
    pub(crate) fn await_state(&self, id: u8, state: &str) {
        await_until(&format!("server {id} is {state}"), || {
            self.server(id)["state"] == state
        });
    }

    pub(crate) fn pod(&self, id: u8) -> String {
        format!("{}-server-{id}-0", self.name)
    }

    /// The UUID.
    #[track_caller]
    pub(crate) fn identity(&self) -> String {
        let secret = format!("{}-identity", self.name);
        let base64 = self.namespace.field("secret", &secret, ".data.ensemble");
        String::from_utf8(STANDARD.decode(base64).unwrap()).unwrap()
    }

    /// Runs a command in a server's pod.
    pub(crate) fn in_pod(&self, id: u8, args: &[&str]) -> Run {
        let pod = self.pod(id);
        self.namespace
            .kubectl(&[&["exec", &pod, "--"], args].concat())
    }

    /// The first member list that a server's disk was given.
    #[track_caller]
    pub(crate) fn first_list(&self, id: u8) -> String {
        self.in_pod(id, &["cat", "/data/conf/zoo.cfg.dynamic"]).ok()
    }

    /// Changes how many pods a server's StatefulSet has: 0 takes it down, 1 brings it back.
    #[track_caller]
    pub(crate) fn scale(&self, id: u8, replicas: u8) {
        let set = format!("statefulset/{}-server-{id}", self.name);
        let replicas_flag = format!("--replicas={replicas}");
        self.namespace
            .kubectl(&["scale", &set, &replicas_flag])
            .ok();
        if replicas == 0 {
            let pod = format!("pod/{}", self.pod(id));
            self.namespace
                .kubectl(&["wait", "--for=delete", "--timeout=120s", &pod])
                .ok();
        }
    }

    /// Deletes all pods at once, and waits until they are gone.
    #[track_caller]
    pub(crate) fn delete_pods(&self) {
        let label = format!("app.kubernetes.io/instance={}", self.name);
        self.namespace
            .kubectl(&["delete", "pods", "-l", &label])
            .ok();
    }

    /// The addresses of the servers' own Services.
    #[track_caller]
    pub(crate) fn addresses(&self) -> BTreeSet<String> {
        let list = await_some("the Services are listed", || {
            read(&self.namespace.name, "service", "")
        });
        let peer = format!("{}-peer-", self.name);
        let services = list["items"].as_array().unwrap().iter();
        let peers = services.filter(|service| {
            service["metadata"]["name"]
                .as_str()
                .is_some_and(|name| name.starts_with(&peer))
        });
        peers
            .map(|service| service["spec"]["clusterIP"].as_str().unwrap().to_owned())
            .collect()
    }

    /// Writes `count` znodes, all acknowledged.
    #[track_caller]
    pub(crate) fn write(&self, count: u32) -> Written {
        write_to(&self.addresses(), count)
    }

    /// Creates a znode with `count` children of `size` bytes.
    #[track_caller]
    pub(crate) fn fill(&self, path: &str, count: u32, size: u64) {
        let (mut writer, server) = (testbed::writer(), self.address(self.leader()));
        writer.args([
            "fill",
            "--path",
            path,
            "--servers",
            &format!("{server}:2181"),
        ]);
        // A server on a busy machine can need many seconds for a batch of small znodes.
        writer.args(["--session-timeout", "40"]);
        writer.args([count.to_string(), size.to_string()]);
        run(writer, None).ok();
    }

    /// Asserts that each of these servers has at least this many znodes.
    #[track_caller]
    pub(crate) fn assert_znodes(&self, ids: impl IntoIterator<Item = u8>, count: u32) {
        for id in ids {
            let found: u32 = await_some("the server counts its znodes", || {
                let srvr = ["exec", self.name, "srvr", &format!("--id={id}")];
                let srvr = self.namespace.zk(&srvr).stdout;
                let line = srvr.lines().find_map(|it| it.strip_prefix("Node count: "));
                line?.parse().ok()
            });
            let _data = DataCheck;
            assert!(count <= found, "server {id} has only {found} znodes");
        }
    }

    /// Writes until it is stopped.
    #[track_caller]
    pub(crate) fn start_writing(&self, flags: &[&str]) -> Writing {
        start_writing(&self.addresses(), "/writer", flags)
    }

    /// Verifies the writes through any server, and returns the writer's summary line.
    #[track_caller]
    pub(crate) fn verify(&self, written: &Written) -> String {
        written.verify_at(&self.addresses())
    }

    /// The same through one server.
    #[track_caller]
    pub(crate) fn verify_at(&self, id: u8, written: &Written) -> String {
        written.verify_at(&[self.address(id)].into())
    }

    /// The address of a server's own Service.
    #[track_caller]
    pub(crate) fn address(&self, id: u8) -> String {
        let service = format!("{}-peer-{id}", self.name);
        self.namespace.field("service", &service, ".spec.clusterIP")
    }
}

/// Writes `count` znodes through these addresses, all acknowledged.
#[track_caller]
pub(crate) fn write_to(addresses: &BTreeSet<String>, count: u32) -> Written {
    let count = count.to_string();
    let mut writing = start_writing(addresses, "/writer", &["--count", &count, "--pause", "0"]);
    finish(&writing.command, writing.child.take().unwrap()).ok();
    writing.written.clone()
}

/// Writes below `path` to the servers of these addresses until it is stopped.
pub(crate) fn start_writing(addresses: &BTreeSet<String>, path: &str, flags: &[&str]) -> Writing {
    let journal = Arc::new(NamedTempFile::new().unwrap().into_temp_path());
    let path = path.to_owned();
    let written = Written { journal, path };
    let mut command = written.writer("run", addresses);
    command.args(flags);
    let child = command.spawn().unwrap();
    Writing {
        command,
        child: Some(child),
        written,
    }
}

impl Written {
    /// Verifies the writes through these servers, and returns the writer's summary line.
    #[track_caller]
    pub(crate) fn verify_at(&self, addresses: &BTreeSet<String>) -> String {
        run(self.writer("verify", addresses), None).ok()
    }

    /// Every acknowledgement, one JSON object a line.
    pub(crate) fn journal(&self) -> String {
        std::fs::read_to_string(self.journal.as_os_str()).unwrap()
    }

    /// How many acknowledgements there are.
    pub(crate) fn acknowledged(&self) -> usize {
        let journal = self.journal();
        journal.lines().filter(|line| line.contains("node")).count()
    }

    fn writer(&self, mode: &str, addresses: &BTreeSet<String>) -> Command {
        let servers: Vec<String> = addresses
            .iter()
            .map(|address| {
                if address.contains(':') {
                    format!("[{address}]:2181")
                } else {
                    format!("{address}:2181")
                }
            })
            .collect();
        let mut writer = testbed::writer();
        writer.args([mode, "--servers", &servers.join(","), "--path", &self.path]);
        writer.arg("--journal").arg(self.journal.as_os_str());
        writer
    }
}

impl Writing {
    /// Waits until this many more znodes are acknowledged.
    #[track_caller]
    pub(crate) fn await_more(&self, more: usize) {
        let goal = self.written.acknowledged() + more;
        await_until("writes are acknowledged", || {
            goal <= self.written.acknowledged()
        });
    }

    #[track_caller]
    pub(crate) fn stop(self) -> Written {
        self.stop_and_count_expired_sessions().0
    }

    #[track_caller]
    pub(crate) fn stop_and_count_expired_sessions(mut self) -> (Written, u32) {
        let child = self.child.take().unwrap();
        terminate(&child);
        let summary = finish(&self.command, child).ok();
        let (_, expired) = summary.trim().split_once("expired sessions ").unwrap();
        (self.written.clone(), expired.parse().unwrap())
    }
}

/// A writer that outlives its test would write for ever.
impl Drop for Writing {
    fn drop(&mut self) {
        if let Some(mut child) = self.child.take() {
            terminate(&child);
            let _ = child.wait();
        }
    }
}
