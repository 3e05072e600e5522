//! Runs real clients with a connection string: ZooKeeper's Java client, Curator and kazoo.
//!
//! Inside the cluster, the Java clients run in a pod, and kazoo, a host package, runs through
//! `testbed in`. Outside, all run through `testbed outside`, which reaches nodes and load balancers
//! but not pods, Services or cluster DNS.

use std::process::Stdio;

use serde_json::json;
use tempfile::NamedTempFile;

use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// Whether a client runs inside or outside the cluster.
#[derive(Clone, Copy)]
pub(crate) enum Place {
    Inside,
    Outside,
}

/// The report of a fresh client that wrote a value and read the values of others.
pub(crate) struct ClientReport {
    /// The znodes that it created, all with the same value.
    pub(crate) wrote: Vec<String>,
    /// `PATH VALUE` for each znode that it read.
    pub(crate) read: Vec<String>,
    /// The connection string that Curator has after a reconnection.
    pub(crate) uses: Option<String>,
}

/// The clients of a namespace.
pub(crate) struct Clients<'a> {
    namespace: &'a Namespace,
}

impl<'a> Clients<'a> {
    /// Starts the pod of the Java clients, which has a `ConfigMap`'s keys for its environment.
    #[track_caller]
    pub(crate) fn new(namespace: &'a Namespace, config_map: &str) -> Self {
        let container = json!({"name": "clients", "image": testbed::clients().1, "command": ["sleep", "infinity"],
            "envFrom": [{"configMapRef": {"name": config_map}}],
            "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}});
        let security = json!({"runAsNonRoot": true, "runAsUser": 1000, "seccompProfile": {"type": "RuntimeDefault"}});
        namespace.apply(&json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "clients"},
            "spec": {"containers": [container], "securityContext": security, "terminationGracePeriodSeconds": 0}}));
        let ready = [
            "wait",
            "--for=condition=Ready",
            "--timeout=120s",
            "pod/clients",
        ];
        namespace.kubectl(&ready).ok();
        Self { namespace }
    }

    /// A Java client: `zookeeper` or `curator`.
    pub(crate) fn java(
        &self,
        place: Place,
        kind: &str,
        string: &str,
        value: &str,
        read: &[String],
    ) -> Run {
        let args = [&[kind, string, value], &words(read)[..]].concat();
        match place {
            Place::Inside => self.in_pod(&[&["/clients/client"], &args[..]].concat()),
            Place::Outside => on_host("outside", "client", &args),
        }
    }

    /// A command in the pod.
    pub(crate) fn in_pod(&self, args: &[&str]) -> Run {
        self.namespace
            .kubectl(&[&["exec", "clients", "--"], args].concat())
    }
}

pub(crate) fn kazoo(place: Place, string: &str, value: &str, read: &[String]) -> Run {
    let network = match place {
        Place::Inside => "in",
        Place::Outside => "outside",
    };
    let args = [&[string, value], &words(read)[..]].concat();
    on_host(network, "kazoo-client", &args)
}

/// A client that holds a session with an ephemeral znode until the session expires.
pub(crate) struct SessionHolder {
    running: Running,
    said: NamedTempFile,
}

impl SessionHolder {
    /// Starts ZooKeeper's Java client and kazoo, and waits until they are connected.
    #[track_caller]
    pub(crate) fn both(string: &str) -> [Self; 2] {
        let both = ["client", "kazoo-client"].map(|client| {
            let said = NamedTempFile::new().unwrap();
            let mut command = killed_after(
                "600",
                &testbed::on_host("in", &testbed::clients().0.join(client)),
            );
            command
                .args(["lasting", string])
                .stdout(said.reopen().unwrap())
                .stderr(Stdio::null());
            let running = Running::start(command);
            Self { running, said }
        });
        await_until("both are connected", || {
            both.iter().all(|it| it.said() == "connected\n")
        });
        both
    }

    /// Asserts that the client saw its session expire and opened a new one.
    #[track_caller]
    pub(crate) fn expired_and_came_back(mut self) {
        await_until("the client ends", || self.running.is_over());
        assert_eq!(self.said(), "connected\nexpired\nconnected\n");
    }

    fn said(&self) -> String {
        std::fs::read_to_string(self.said.path()).unwrap()
    }
}

fn words(list: &[String]) -> Vec<&str> {
    list.iter().map(String::as_str).collect()
}

fn on_host(network: &str, client: &str, args: &[&str]) -> Run {
    let mut command = testbed::on_host(network, &testbed::clients().0.join(client));
    command.args(args);
    run(command, None)
}

impl ClientReport {
    /// Parses the output of a client, which must have succeeded.
    #[track_caller]
    pub(crate) fn of(run: Run) -> Self {
        let stdout = run.ok();
        let all = |verb: &str| -> Vec<String> {
            let rest = stdout.lines().filter_map(|line| line.strip_prefix(verb));
            rest.map(str::to_owned).collect()
        };
        let proof = Self {
            wrote: all("wrote "),
            read: all("read "),
            uses: all("uses ").pop(),
        };
        assert!(!proof.wrote.is_empty(), "{stdout}");
        proof
    }

    /// Asserts that the client read this value from exactly these znodes.
    #[track_caller]
    pub(crate) fn has_read(&self, nodes: &[String], value: &str) {
        let wanted: Vec<String> = nodes.iter().map(|node| format!("{node} {value}")).collect();
        let _data = DataCheck;
        assert_eq!(self.read, wanted);
    }
}
