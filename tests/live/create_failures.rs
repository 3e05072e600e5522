//! A `create` that cannot succeed fails by itself with a one-sentence cause, and its hint works.

use std::thread;

use k8s_openapi::jiff::Timestamp;
use serde_json::Value;
use serde_json::json;

use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::namespace::PATIENT;
use crate::harness::namespace::is_timed;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// The flags of a one-server ensemble and the expected cause. `…` stands for quoted external text.
pub(crate) struct Cause<'a> {
    pub(crate) name: &'a str,
    pub(crate) flags: &'a [&'a str],
    pub(crate) why: &'a str,
    /// The prefix of the first hint.
    pub(crate) hint: &'a str,
}

impl Cause<'_> {
    /// Runs `create`, which must fail by itself with this cause.
    #[track_caller]
    pub(crate) fn assert_reported(&self, namespace: &Namespace) -> Run {
        let began = now();
        let flags = [&["--replicas", "1"], self.flags].concat();
        let ended = namespace.zk(&create(self.name, &flags)).exits_with(1);
        self.timed(namespace, began);
        let wanted = format!(
            "error: ensemble {} cannot come up; server 1: {}",
            self.name, self.why
        );
        match wanted.strip_suffix('…') {
            Some(wanted) => assert!(ended.error().starts_with(wanted), "{}", ended.error()),
            None => assert_eq!(ended.error(), wanted),
        }
        let hint = format!("{} -n {}", self.hint, namespace.name);
        assert_eq!(ended.hinted()[0], hint, "{}", ended.stderr);
        run_hint(&hint);
        ended
    }

    /// Prints the time from Kubernetes' first warning to the command's exit.
    fn timed(&self, namespace: &Namespace, began: i64) {
        let ended = now();
        let events = namespace.kubectl(&["get", "events", "-o", "json"]).ok();
        let events: Value = serde_json::from_str(&events).unwrap();
        let about = |event: &Value| {
            let name = event["involvedObject"]["name"].as_str().unwrap_or_default();
            event["type"] == "Warning" && name.contains(&format!("{}-server-", self.name))
        };
        let when = |event: &Value| {
            let text = ["firstTimestamp", "eventTime"].map(|field| event[field].as_str());
            let time: Timestamp = text.into_iter().flatten().next()?.parse().ok()?;
            Some(time.as_second()).filter(|time| began <= *time)
        };
        let warned = events["items"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|it| about(it));
        let since = warned.filter_map(when).min().map(|first| ended - first);
        println!("{}: ended {since:?} s after the first warning", self.name);
    }
}

/// In seconds since 1970.
fn now() -> i64 {
    Timestamp::now().as_second()
}

/// Runs a suggested command, confirming any prompt.
#[track_caller]
pub(crate) fn run_hint(line: &str) -> Run {
    let yes = if line.contains("kubectl zk delete") {
        " --yes"
    } else {
        ""
    };
    let mut line = format!("{line}{yes}");
    if line.contains(" --interactive") {
        line = format!("echo y | {line}");
    }
    if !is_timed(&line) {
        line = line.replace("kubectl zk ", &format!("kubectl zk {PATIENT} "));
    }
    let typed = run(testbed::shell(&line), None).exits_with(0);
    println!("typed: {line}");
    typed
}

#[live_test(tier = full, area = create, minutes = 1)]
fn each_startup_failure_names_its_cause() {
    let namespace = Namespace::new("causes");
    let causes = [
        Cause {
            name: "image",
            flags: &["--image", "zookeeper:3.9.99"],
            why: "image zookeeper:3.9.99 cannot be pulled: failed to do request: Head …",
            hint: "kubectl describe pod image-server-1-0",
        },
        Cause {
            name: "class",
            flags: &["--storage-class", "nosuch"],
            why: "its disk data-class-server-1-0 is not available: storageclass.storage.k8s.io \"nosuch\" not found",
            hint: "kubectl describe pvc data-class-server-1-0",
        },
        Cause {
            name: "user",
            flags: &["--run-as-user", "none"],
            why: "its container cannot be created: CreateContainerConfigError: container has runAsNonRoot and image will run as root …",
            hint: "kubectl describe pod user-server-1-0",
        },
        Cause {
            name: "priority",
            flags: &["--priority-class", "nosuch"],
            why: "its pod cannot be created: pods \"priority-server-1-0\" is forbidden: no PriorityClass with name nosuch was found",
            hint: "kubectl describe statefulset priority-server-1",
        },
        Cause {
            name: "flags",
            flags: &["--jvm-flags=-Xnonsense"],
            why: "it exited with code 1: Unrecognized option: -Xnonsense",
            hint: "kubectl logs flags-server-1-0",
        },
    ];
    thread::scope(|scope| {
        let namespace = &namespace;
        let runs = causes
            .each_ref()
            .map(|cause| scope.spawn(|| cause.assert_reported(namespace)));
        scope.spawn(|| no_node_in_time(namespace));
        for run in runs {
            run_hint(&run.join().unwrap().hinted()[1]);
        }
    });
    let kept = |name: &String| name.starts_with("persistent") || name.starts_with("secret/");
    assert!(
        namespace.objects().iter().all(kept),
        "{:?}",
        namespace.objects()
    );
}

/// An autoscaler might add a node, so only the timeout ends the wait.
fn no_node_in_time(namespace: &Namespace) {
    let flags = ["--replicas", "1", "--cpu", "9999", "--timeout", "25s"];
    let ended = namespace.zk(&create("room", &flags)).exits_with(124);
    for why in [
        "server 1: its pod cannot be scheduled: ",
        "3 Insufficient cpu",
    ] {
        assert!(ended.error().contains(why), "{}", ended.error());
    }
    namespace.zk(&["delete", "room", "--yes"]).ok();
}

#[live_test(tier = full, area = create, minutes = 1)]
fn a_quota_on_what_create_makes_itself() {
    let namespace = Namespace::new("services");
    namespace.quota("services", "1");
    let refused = namespace.zk(&create("zk", &[])).exits_with(1);
    // The Services are created concurrently, so any one of them can get the quota.
    let why = ["zk-peer-1", "zk-election-1"].map(|name| {
        format!(
            "Error from server (Forbidden): services {name:?} is forbidden: exceeded quota: \
             tight, requested: services=1, used: services=1, limited: services=1"
        )
    });
    let error = refused.error();
    assert!(why.iter().any(|it| *it == error), "{error}");
    for hint in refused.hinted() {
        run_hint(&hint);
    }
}

impl Namespace {
    /// Creates a quota named `tight` for one resource.
    #[track_caller]
    pub(crate) fn quota(&self, resource: &str, limit: &str) {
        self.apply(
            &json!({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "tight"},
            "spec": {"hard": {resource: limit}}}),
        );
        await_until("the quota counts", || {
            self.get("resourcequota", "tight")["status"]["used"][resource].is_string()
        });
    }
}
