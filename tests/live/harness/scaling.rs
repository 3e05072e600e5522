//! Helpers that run `scale` and check the resulting members, objects, budget and intent.

use std::collections::BTreeSet;

use serde_json::Value;
use serde_json::json;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::PATIENT;
use crate::harness::namespace::is_timed;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// A timeout, so that the command itself reports what it waits for.
const TIMEOUT: [&str; 2] = ["--timeout", "180s"];

impl Ensemble<'_> {
    /// The command line of `scale` with a goal: `--replicas 5 --observers 1`.
    pub(crate) fn scale_args<'a>(&'a self, goal: &'a str) -> Vec<&'a str> {
        let own = goal.contains("--timeout");
        let timeout = if own { &[][..] } else { &TIMEOUT[..] };
        let patience = if is_timed(goal) { &[][..] } else { &[PATIENT] };
        let goal: Vec<&str> = goal.split(' ').collect();
        [&["scale", self.name, "--yes"], timeout, patience, &goal].concat()
    }

    /// Runs `scale`.
    pub(crate) fn scale_to(&self, goal: &str) -> Run {
        self.namespace.zk(&self.scale_args(goal))
    }

    /// Starts `scale`.
    pub(crate) fn start_scale(&self, goal: &str) -> Running {
        let args = self.scale_args(goal);
        Running::start(self.namespace.zk_command(testbed::kubeconfig(), &args))
    }

    /// The steps, as JSON, that it did or, in a dry run, would do.
    #[track_caller]
    pub(crate) fn scale_steps(&self, goal: &str) -> Value {
        let run = self.scale_to(&format!("{goal} -o json"));
        serde_json::from_str(&run.ok()).unwrap()
    }

    /// The numbers of voters and observers in the intent.
    #[track_caller]
    pub(crate) fn intent(&self) -> (u64, u64) {
        let map = self.namespace.get("configmap", self.name);
        let text = map["data"]["ensemble.json"].as_str().unwrap();
        let intent: Value = serde_json::from_str(text).unwrap();
        let observers = intent["observers"].as_u64();
        (
            intent["replicas"].as_u64().unwrap(),
            observers.unwrap_or_default(),
        )
    }

    /// The IDs of the existing servers.
    #[track_caller]
    pub(crate) fn ids(&self) -> Vec<u8> {
        let mut status = Value::Null;
        await_until("the servers are seen", || {
            status = self.status();
            status.is_object()
        });
        let servers = status["servers"].as_array().unwrap();
        let ids = servers.iter().filter_map(|server| server["id"].as_u64());
        ids.map(|id| u8::try_from(id).unwrap()).collect()
    }

    /// Whether server 1 lists only the first three as members. The others are stopped soon after
    /// they leave the list.
    pub(crate) fn lists_three(&self) -> bool {
        let conf = ["exec", self.name, "conf", "--id", "1"];
        let said = self.namespace.zk(&conf).stdout;
        let is_listed = |id: u8| said.contains(&format!("server.{id}="));
        is_listed(3) && !is_listed(4) && !is_listed(5)
    }

    /// The IDs of the existing disks.
    #[track_caller]
    pub(crate) fn disks(&self) -> BTreeSet<u8> {
        let prefix = format!("persistentvolumeclaim/data-{}-server-", self.name);
        let id = |name: &String| {
            let id = name.strip_prefix(&prefix)?.strip_suffix("-0")?;
            id.parse().ok()
        };
        self.namespace.objects().iter().filter_map(id).collect()
    }

    /// A server among the first three that does not lead.
    #[track_caller]
    pub(crate) fn follower(&self) -> u8 {
        if self.leader() == 2 { 3 } else { 2 }
    }

    /// How often a server's container has been started again.
    #[track_caller]
    pub(crate) fn restarts(&self, id: u8) -> String {
        let path = ".status.containerStatuses[0].restartCount";
        self.namespace.field("pod", &self.pod(id), path)
    }

    /// Asserts a healthy ensemble of this size, with nothing left of other servers but their disks.
    #[track_caller]
    pub(crate) fn assert_members(&self, voters: u8, observers: u8) {
        let status = self.await_no_findings();
        assert_eq!(status["voters"], voters, "{status}");
        assert_eq!(roles(&status), wanted(voters, observers), "{status}");
        let goal = (u64::from(voters), u64::from(observers));
        assert_eq!(self.intent(), goal);
        self.has_objects(voters + observers);
    }

    /// Returns the status once the ensemble is healthy and has no findings. It waits out findings
    /// caused by slow responses, and fails on others.
    #[track_caller]
    pub(crate) fn await_no_findings(&self) -> Value {
        self.await_healthy();
        let mut status = Value::Null;
        await_until("no server answers late", || {
            status = self.status();
            if status.is_null() {
                return false;
            }
            let mut found = findings(&status);
            // An ensemble of an earlier release has this finding until a plain `update`.
            found.retain(|it| it["id"] != "missing-protection");
            assert!(found.iter().all(is_late), "{status}");
            found.is_empty()
        });
        status
    }

    #[track_caller]
    fn has_objects(&self, servers: u8) {
        let pdb = self.namespace.get("pdb", self.name);
        assert_eq!(pdb["spec"]["minAvailable"], servers - 1, "{pdb}");
        assert!(self.disks().is_superset(&(1..=servers).collect()));
        let kinds = ["pod/", "service/", "statefulset.apps/"];
        let of_servers = |name: &String| kinds.iter().any(|kind| name.starts_with(kind));
        let there = self.namespace.objects().into_iter().filter(of_servers);
        let there: BTreeSet<String> = there.collect();
        assert_eq!(there, self.objects_of(servers));
    }

    fn objects_of(&self, servers: u8) -> BTreeSet<String> {
        let name = self.name;
        let clients = format!("service/{name}-client");
        let all = (1..=servers).flat_map(|id| {
            [
                format!("pod/{name}-server-{id}-0"),
                format!("statefulset.apps/{name}-server-{id}"),
                format!("service/{name}-peer-{id}"),
                format!("service/{name}-election-{id}"),
            ]
        });
        all.chain([clients]).collect()
    }
}

/// Each server's ID and role in the committed member list.
fn roles(status: &Value) -> Vec<(Value, Value)> {
    let servers = status["servers"].as_array().unwrap().iter();
    servers
        .map(|server| (server["id"].clone(), server["member"].clone()))
        .collect()
}

fn wanted(voters: u8, observers: u8) -> Vec<(Value, Value)> {
    let role = |id| if id <= voters { "voter" } else { "observer" };
    let ids = 1..=voters + observers;
    ids.map(|id| (json!(id), json!(role(id)))).collect()
}

/// Findings caused by many servers on three nodes, by removed servers, and by a snapshot sync under
/// write load. After such a sync ZooKeeper counts a digest mismatch or two although the data is
/// equal (`writers` compares it).
const EXPECTED: [&str; 4] = ["size", "co-located", "kept-disks", "digest-mismatch"];

/// Whether a finding may only mean that a server answered late.
pub(crate) fn is_late(finding: &Value) -> bool {
    LATE.iter().any(|id| finding["id"] == *id)
}

/// The findings that a slow response can cause.
const LATE: [&str; 3] = ["server-down", "unsynced", "behind"];

/// The unexpected findings.
pub(crate) fn findings(status: &Value) -> Vec<Value> {
    let all = status["findings"].as_array().unwrap().iter();
    let expected = |finding: &Value| EXPECTED.iter().any(|id| finding["id"] == *id);
    all.filter(|finding| !expected(finding) && !is_late_service_restart(finding))
        .cloned()
        .collect()
}

/// Whether a container restarted only because its kubelet did not know a new Service yet.
pub(crate) fn is_late_service_restart(finding: &Value) -> bool {
    let message = finding["message"].as_str().unwrap_or_default();
    finding["id"] == "restarted" && message.contains("no Service address for server")
}
