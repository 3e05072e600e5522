//! An adoption under two writers: its command line, and what must hold afterwards.

use std::collections::BTreeSet;
use std::process::Command;
use std::time::Instant;

use serde_json::Value;
use tempfile::TempDir;

use crate::adopt::source::SHORT_DNS_CACHE;
use crate::adopt::source::Source;
use crate::adopt::source::list;
use crate::adopt::step_runner::StepRunner;
use crate::backup::acknowledged;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Writing;
use crate::harness::ensemble::Written;
use crate::harness::ensemble::start_writing;
use crate::harness::subprocess::PATIENCE;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::poll_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::harness::writers::stall;

/// The test bed's DNS caches a record for 5 seconds, and the JVMs for one more.
const FLAGS: [&str; 5] = [
    "--yes",
    "--dns-delay=7s",
    "--shutdown-delay=1s",
    "--timeout=15m",
    "--probe-timeout=10s",
];

/// Seconds until a command is killed, which is after its own timeout.
const DEADLINE: &str = "960";

const WRITER_FLAGS: [&str; 2] = ["--pause=100", "--session-timeout=30"];

pub(crate) struct Adoption<'a> {
    source: &'a Source<'a>,
    /// The new ensemble.
    pub(crate) zk: Ensemble<'a>,
    /// The kubeconfig of the user who adopts.
    pub(super) kubeconfig: &'a str,
    /// Whether the test injects faults that may outlast a session.
    pub(crate) sessions_may_expire: bool,
    pub(super) backups: TempDir,
    /// The writer on the Service, and the one on the servers' names.
    writers: [Writing; 2],
    old_claims: BTreeSet<String>,
    /// The seconds from the first run of the command to the end of the last.
    pub(crate) seconds: u64,
}

impl<'a> Adoption<'a> {
    /// Starts the writers.
    #[track_caller]
    pub(crate) fn prepare(source: &'a Source<'a>) -> Self {
        let adoption = Self {
            source,
            zk: source
                .namespace
                .ensemble(if source.name == "zk" { "new" } else { "zk" }),
            kubeconfig: testbed::kubeconfig(),
            sessions_may_expire: false,
            backups: tempfile::tempdir().unwrap(),
            writers: [
                start_writing(&[source.service_host()].into(), "/service", &WRITER_FLAGS),
                start_writing(&source.server_hosts(), "/names", &WRITER_FLAGS),
            ],
            old_claims: claims(source),
            seconds: 0,
        };
        assert!(!adoption.old_claims.is_empty());
        adoption.await_writes();
        adoption
    }

    pub(crate) fn command(&self, flags: &[&str]) -> Command {
        let args = [
            &["adopt", self.source.name, "--name", self.zk.name],
            &FLAGS[..],
            flags,
        ]
        .concat();
        let mut command = self.zk.namespace.zk_command(self.kubeconfig, &args);
        command
            .arg(format!("--jvm-flags={SHORT_DNS_CACHE}"))
            .arg("--save-to")
            .arg(self.backups.path());
        killed_after(DEADLINE, &command)
    }

    pub(super) fn run(&self, flags: &[&str]) -> Run {
        run(self.command(flags), None)
    }

    /// Adopts the source in one run, which must take the steps of the dry run.
    #[track_caller]
    pub(crate) fn complete(&mut self) {
        let (mut runner, began) = (self.runner(), Instant::now());
        runner.run_to_end();
        self.seconds = began.elapsed().as_secs();
    }

    /// Adopts the source although the command is killed at every step. `between_runs` gets the
    /// last line of each killed run.
    #[track_caller]
    pub(super) fn complete_with_kills(&mut self, mut between_runs: impl FnMut(&str)) {
        let (mut runner, began, mut kills) = (self.runner(), Instant::now(), 0);
        while let Some(line) = runner.run_until_killed() {
            kills += 1;
            between_runs(&line);
        }
        self.seconds = began.elapsed().as_secs();
        println!("the command was killed {kills} times");
    }

    /// Kills the command at every step, until it has printed a line that contains `text`.
    #[track_caller]
    pub(super) fn kill_at(&self, text: &str) {
        let mut runner = self.runner();
        while !runner.run_until_killed().expect(text).contains(text) {}
    }

    #[track_caller]
    fn runner(&self) -> StepRunner {
        StepRunner::new(&self.command(&[]), &self.run(&["--dry-run"]).ok())
    }

    #[track_caller]
    pub(super) fn await_writes(&self) {
        for writer in &self.writers {
            writer.await_more(10);
        }
    }

    /// Returns the znodes that have been acknowledged so far.
    pub(super) fn acknowledged(&self) -> BTreeSet<String> {
        self.writers
            .iter()
            .flat_map(|it| acknowledged(&it.written))
            .collect()
    }

    /// Stops the writers, and reads their writes under every old name.
    #[track_caller]
    pub(super) fn assert_no_write_is_lost(self) {
        for (written, _) in self.writers.map(Writing::stop_and_count_expired_sessions) {
            assert_old_names_serve(self.source, &written);
        }
    }

    /// Stops the writers, reads their writes from every new server and under every old name,
    /// prints the result, and checks the objects. `method` is the one that the record must name.
    #[track_caller]
    pub(crate) fn verify(self, title: &str, method: &str) -> [Written; 2] {
        self.await_writes();
        let (source, zk) = (self.source, &self.zk);
        let stopped = self.writers.map(Writing::stop_and_count_expired_sessions);
        let expired: u32 = stopped.iter().map(|(_, count)| count).sum();
        let written = stopped.map(|(written, _)| written);
        for id in zk.ids() {
            for written in &written {
                zk.verify_at(id, written);
            }
        }
        assert_old_names_serve(source, &written[0]);
        let intent = zk.namespace.get("configmap", zk.name)["data"]
            .to_string()
            .replace(['\\', '"', ' '], "");
        assert!(intent.contains(&format!("method:{method}")), "{intent}");

        let writes: usize = written.iter().map(Written::acknowledged).sum();
        let [service, names] = written.each_ref().map(|it| stall(&it.journal(), 0));
        println!(
            "adopted {title}: {method}, {writes} writes, 0 lost, {expired} sessions expired, \
             longest stall {service:.2} s (Service) and {names:.2} s (pod names), {} s",
            self.seconds
        );
        assert!(
            expired == 0 || self.sessions_may_expire,
            "{expired} sessions expired"
        );
        assert!(
            self.old_claims.is_subset(&claims(source)),
            "DATA LOSS: an old claim was deleted"
        );
        assert_taken_over(source, zk);
        assert_eq!(zk.ids().len(), source.server_names.len());
        assert_no_temporary_objects(zk);
        written
    }
}

/// Reads the writes in a new session under each of the source's names.
#[track_caller]
pub(super) fn assert_old_names_serve(source: &Source<'_>, written: &Written) {
    for host in source
        .server_hosts()
        .into_iter()
        .chain([source.service_host()])
    {
        written.verify_at(&[host].into());
    }
}

/// Asserts that the new ensemble is healthy, lists the inherited names and matches its intent, and
/// that no old pod can run.
#[track_caller]
pub(super) fn assert_taken_over(source: &Source<'_>, zk: &Ensemble<'_>) {
    let status = await_some("the new ensemble is healthy", || {
        Some(zk.status()).filter(|it| it["verdict"] == "healthy")
    });
    let finding = |id: &str| {
        status["findings"]
            .as_array()?
            .iter()
            .find(|it| it["id"] == id)?["message"]
            .as_str()
    };
    assert_eq!(finding("adoption"), None);
    let (_, names) = finding("inherited-names")
        .and_then(|it| it.split_once(": "))
        .unwrap_or_default();
    for name in source
        .server_names
        .iter()
        .map(String::as_str)
        .chain([source.service])
    {
        assert!(
            names.split(", ").any(|it| it == name),
            "{name} is not inherited: {status}"
        );
    }
    assert_endpoints_have_pod_names(source, zk);
    assert_eq!(zk.namespace.zk(&["diff", zk.name]).ok(), "");
    for pod in list(zk.namespace, "pod") {
        let is_new = pod["metadata"]["labels"]["app.kubernetes.io/managed-by"] == "kubectl-zk";
        // The kubelet reports a deleted pod's terminal phase some time before it removes the pod.
        let phase = &pod["status"]["phase"];
        let has_ended = pod["metadata"]["deletionTimestamp"].is_string()
            && (phase == "Succeeded" || phase == "Failed");
        assert!(
            is_new || pod["spec"]["nodeName"].is_null() || has_ended,
            "{} is in the phase {phase}",
            pod["metadata"]["name"]
        );
    }
}

/// The test bed's DNS does not read Endpoints, so this checks the objects that kube-dns would read.
#[track_caller]
fn assert_endpoints_have_pod_names(source: &Source<'_>, zk: &Ensemble<'_>) {
    let namespace = source.namespace;
    for (pod, service) in source
        .server_names
        .iter()
        .filter_map(|it| it.split_once('.'))
    {
        let path = format!("-o=jsonpath={{.subsets[*].addresses[?(@.hostname=='{pod}')].ip}}");
        assert_eq!(
            namespace
                .kubectl(&["get", "endpoints", service, &path])
                .exits_with(0)
                .stdout,
            namespace.field(
                "service",
                &format!("{}-inherited", zk.name),
                ".spec.clusterIP"
            )
        );
        assert!(namespace.get("service", service)["spec"]["selector"].is_null());
    }
}

/// Returns the uids of the claims that are not being deleted.
fn claims(source: &Source<'_>) -> BTreeSet<String> {
    let all = list(source.namespace, "pvc").into_iter();
    all.filter(|it| it["metadata"]["deletionTimestamp"].is_null())
        .map(|it| it["metadata"]["uid"].to_string())
        .collect()
}

#[track_caller]
fn assert_no_temporary_objects(zk: &Ensemble<'_>) {
    let kinds = "pods,services,endpointslices,statefulsets,configmaps,secrets,pvc,networkpolicies";
    let is_temporary = |object: &&Value| {
        let name = object["metadata"]["name"].as_str().unwrap();
        let parts = [
            "adoption",
            "server-9",
            "peer-9",
            "election-9",
            "server-0",
            "peer-0",
            "election-0",
        ];
        parts
            .iter()
            .any(|it| name.contains(&format!("{}-{it}", zk.name)))
            || object["metadata"]["labels"]["kubectl-zk/adopting"].is_string()
            || object["endpoints"]
                .to_string()
                .contains(r#""hostname":"test-"#)
    };
    let mut left: Vec<String> = Vec::new();
    // Deleted objects remain until their finalizers have run.
    poll_until(PATIENCE / 3, || {
        let all: Value =
            serde_json::from_str(&zk.namespace.kubectl(&["get", kinds, "-o=json"]).ok()).unwrap();
        let temporary = all["items"].as_array().unwrap().iter().filter(is_temporary);
        left = temporary
            .map(|it| format!("{} {}", it["kind"], it["metadata"]["name"]))
            .collect();
        left.is_empty()
    });
    assert!(
        left.is_empty(),
        "temporary objects are left: {}",
        left.join(", ")
    );
}
