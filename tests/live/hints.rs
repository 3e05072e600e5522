//! Breaks an ensemble in many ways, checks the finding, and repairs it using only the commands that
//! `status` prints, in their order.

use serde_json::Value;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run_with_open_stdin;
use crate::harness::testbed;

/// A breakage caused with kubectl.
struct Trouble<'a> {
    /// The kubectl arguments.
    made: &'a [&'a str],
    /// The expected finding.
    id: &'a str,
    /// The number of commands needed to fix it.
    steps: usize,
}

const ELSEWHERE: &str = r#"{"spec":{"ports":[{"port":2181,"targetPort":"metrics"}]}}"#;
const UNLABELLED: &str = "app.kubernetes.io/instance-";
const NOBODY: &str = r#"{"spec":{"selector":{"name":"nobody"}}}"#;
const ANOTHER: &str = r#"{"spec":{"selector":{"server":"9"}}}"#;
const BY_ITSELF: &str = r#"{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}"#;
const STICKY: &str = r#"{"spec":{"sessionAffinity":"ClientIP","internalTrafficPolicy":"Local"}}"#;
const ADDED: &str = r#"{"spec":{"template":{"spec":{
    "nodeSelector":{"disk":"none"},
    "dnsPolicy":"Default",
    "initContainers":[{"name":"first","image":"zookeeper:9.9.9"}],
    "containers":[{"name":"zookeeper-server-2","env":[{"name":"DEBUG","value":"1"}]}]
}}}}"#;
const POSING: &str = "--labels=name=zookeeper-pod,app.kubernetes.io/instance=zk";
const HARMLESS: &str = r#"--overrides={"spec":{
    "securityContext":{"runAsNonRoot":true,"seccompProfile":{"type":"RuntimeDefault"}},
    "containers":[{"name":"web","image":"web","securityContext":
        {"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]}}}]
}}"#;
const UNTRUE: &str = r#"{"data":{"addresses":"ZK_PEER_1_SERVICE_HOST=10.1.1.1\n"}}"#;
const ANOTHERS: &str = r#"{"stringData":{"ensemble":"0a"}}"#;
const NO_PROBE: &str = r#"{"spec":{"template":{"spec":{"containers":[{"name":"zookeeper-server-3","readinessProbe":null}]}}}}"#;
const NO_DIGEST: &str = r#"{"data":{"superDigest":null}}"#;
const OTHER_PODS: &str = r#"{"spec":{"selector":{"matchLabels":{"name":"web"}}}}"#;
const READY_ONLY: &str = r#"{"spec":{"publishNotReadyAddresses":false}}"#;
const GARBLED: &str = r#"{"data":{"ensemble.json":"{"}}"#;

/// Covers each kind of object. Each fix must leave no trace.
const TROUBLES: [Trouble<'_>; 28] = [
    Trouble {
        made: &[
            "debug",
            "zk-server-1-0",
            "--copy-to=zk-debug",
            "--keep-labels",
            "--profile=restricted",
            "--container=zookeeper-server-1",
            "--",
            "sleep",
            "600",
        ],
        id: "stranger",
        steps: 1,
    },
    Trouble {
        made: &["patch", "secret", "zk-identity", "-p", ANOTHERS],
        id: "other-identity",
        steps: 1,
    },
    Trouble {
        made: &["patch", "pdb", "zk", "-p", r#"{"spec":{"minAvailable":1}}"#],
        id: "low-budget",
        steps: 1,
    },
    Trouble {
        made: &[
            "label",
            "statefulset",
            "zk-server-2",
            "app.kubernetes.io/instance=other",
            "--overwrite",
        ],
        id: "relabelled",
        steps: 1,
    },
    Trouble {
        made: &["delete", "service", "zk-client"],
        id: "client-service",
        steps: 1,
    },
    Trouble {
        made: &["patch", "service", "zk-client", "-p", NOBODY],
        id: "client-service",
        steps: 1,
    },
    Trouble {
        made: &["patch", "service", "zk-client", "-p", ELSEWHERE],
        id: "client-service",
        steps: 1,
    },
    Trouble {
        made: &["label", "service", "zk-client", UNLABELLED],
        id: "client-service",
        steps: 1,
    },
    Trouble {
        made: &["patch", "service", "zk-peer-2", "-p", ANOTHER],
        id: "server-service",
        steps: 1,
    },
    Trouble {
        made: &["delete", "service", "zk-election-3"],
        id: "server-service",
        steps: 1,
    },
    Trouble {
        made: &["delete", "configmap", "zk-founded"],
        id: "unsealed",
        steps: 1,
    },
    Trouble {
        made: &["delete", "configmap", "zk"],
        id: "no-intent",
        steps: 1,
    },
    Trouble {
        made: &["patch", "configmap", "zk", "-p", GARBLED],
        id: "bad-intent",
        steps: 1,
    },
    Trouble {
        made: &["delete", "statefulset", "zk-server-1", "--cascade=orphan"],
        id: "no-statefulset",
        steps: 1,
    },
    Trouble {
        made: &["delete", "pdb", "zk"],
        id: "no-budget",
        steps: 1,
    },
    Trouble {
        made: &[
            "set",
            "image",
            "statefulset/zk-server-2",
            "zookeeper-server-2=zookeeper:9.9.9",
        ],
        id: "image-differs",
        steps: 1,
    },
    Trouble {
        made: &["patch", "service", "zk-client", "-p", STICKY],
        id: "foreign-field",
        steps: 1,
    },
    Trouble {
        made: &["patch", "pdb", "zk", "-p", r#"{"spec":{"minAvailable":3}}"#],
        id: "high-budget",
        steps: 1,
    },
    Trouble {
        made: &["label", "pod", "zk-server-3-0", "name=web", "--overwrite"],
        id: "server-down",
        steps: 1,
    },
    Trouble {
        made: &["run", "web", "--image=web", POSING, HARMLESS],
        id: "stranger",
        steps: 1,
    },
    // The controller would restart the pod regardless of the other servers.
    Trouble {
        made: &["patch", "statefulset", "zk-server-3", "-p", BY_ITSELF],
        id: "foreign-field",
        steps: 1,
    },
    // It gets its former address.
    Trouble {
        made: &["delete", "service", "zk-peer-1"],
        id: "server-service",
        steps: 1,
    },
    Trouble {
        made: &["delete", "configmap", "zk-addresses"],
        id: "stale-addresses",
        steps: 1,
    },
    Trouble {
        made: &["patch", "configmap", "zk-addresses", "-p", UNTRUE],
        id: "stale-addresses",
        steps: 1,
    },
    Trouble {
        made: &["patch", "service", "zk-peer-3", "-p", READY_ONLY],
        id: "server-service",
        steps: 1,
    },
    Trouble {
        made: &["patch", "pdb", "zk", "-p", OTHER_PODS],
        id: "no-budget",
        steps: 1,
    },
    Trouble {
        made: &["patch", "statefulset", "zk-server-3", "-p", NO_PROBE],
        id: "removed-field",
        steps: 1,
    },
    Trouble {
        made: &["patch", "secret", "zk-identity", "-p", NO_DIGEST],
        id: "no-identity",
        steps: 1,
    },
];

#[live_test(tier = full, area = status, minutes = 4)]
fn the_printed_commands_fix_each_fault() {
    let namespace = Namespace::new("hints");
    let zk = namespace.create("zk", &[]);
    let written = zk.write(100);
    for trouble in TROUBLES {
        heals(&zk, &trouble);
    }
    let config = config_map(&namespace);
    heals(
        &zk,
        &Trouble {
            made: &["delete", "configmap", &config],
            id: "no-config",
            steps: 1,
        },
    );
    a_replaced_configuration_goes(&zk, &config);
    a_wrong_secret_does_not_reach_the_disks(&zk);
    what_others_added_goes(&zk);
    a_finalizer_is_told(&zk);
    a_second_replica_goes(&zk);
    memory_that_was_cut_is_given_back(&zk);
    zk.verify(&written);
    everything_is_gone(&zk);
    zk.verify(&written);
}

/// The ConfigMap is immutable, so users replace it.
fn a_replaced_configuration_goes(zk: &Ensemble<'_>, name: &str) {
    let namespace = &zk.namespace.name;
    run_hint(&format!(
        "kubectl get configmap {name} -n {namespace} -o yaml | sed s/tickTime=2000/tickTime=2s/ | kubectl replace --force -f -"
    ));
    assert_eq!(first_finding(zk)["id"], "other-config");
    assert_eq!(mend(zk), 1);
}

/// Every change marks the disks anew, but not with a UUID that none of them has.
fn a_wrong_secret_does_not_reach_the_disks(zk: &Ensemble<'_>) {
    let uuid = zk.identity();
    zk.namespace
        .kubectl(&["patch", "secret", "zk-identity", "-p", ANOTHERS])
        .ok();
    zk.namespace.zk(&["update", "zk", "--label", "team=a"]);
    assert_eq!(first_finding(zk)["id"], "other-identity");
    assert_eq!((mend(zk), zk.identity()), (1, uuid));
}

/// An addition to a StatefulSet is reported with its field manager, and `diff` shows it. `update`
/// removes it only on request, and restarts nothing, as no pod was created with it.
fn what_others_added_goes(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    let uids = || {
        namespace
            .kubectl(&["get", "pods", "-o", "jsonpath={.items[*].metadata.uid}"])
            .ok()
    };
    let before = uids();
    namespace
        .kubectl(&["patch", "statefulset", "zk-server-2", "-p", ADDED])
        .ok();
    await_until("it is told", || first_finding(zk)["id"] == "foreign-field");
    let diff = namespace.zk(&["diff", "zk"]).exits_with(1).stdout;
    for line in [
        "spec.template.spec.nodeSelector.disk: none -> <none>",
        "spec.template.spec.dnsPolicy: Default -> ClusterFirst",
        "spec.template.spec.initContainers[first].name: first -> <none>",
        ".name: DEBUG -> <none>",
    ] {
        assert!(diff.contains(line), "{line}: {diff}");
    }
    let left = namespace.zk(&["update", "zk"]).exits_with(0);
    assert!(
        left.stderr
            .contains("kubectl-patch set spec.template.spec."),
        "{}",
        left.stderr
    );
    assert!(
        left.stderr.contains("ensemble/zk unchanged"),
        "{}",
        left.stderr
    );
    mend(zk);
    assert_eq!(namespace.zk(&["diff", "zk"]).ok(), "");
    assert_eq!(uids(), before);
}

/// The second pod would be a second server of the same id.
fn a_second_replica_goes(zk: &Ensemble<'_>) {
    let scale = ["scale", "statefulset", "zk-server-2", "--replicas=2"];
    zk.namespace.kubectl(&scale).ok();
    let told = first_finding(zk);
    assert_eq!(told["id"], "scaled");
    run_hint(told["fix"].as_str().unwrap());
    zk.await_healthy();
}

/// The first command that is printed must not fail on the field that someone else owns now.
fn memory_that_was_cut_is_given_back(zk: &Ensemble<'_>) {
    run_hint(&format!(
        "kubectl set resources statefulset zk-server-1 --limits=memory=24Mi --requests=memory=24Mi -n {}",
        zk.namespace.name
    ));
    zk.namespace.kubectl(&["delete", "pod", &zk.pod(1)]).ok();
    let told = await_some("the limit is named", || {
        Some(first_finding(zk)).filter(|it| it["message"].to_string().contains("its pod has 24Mi"))
    });
    run_hint(told["fix"].as_str().unwrap());
    zk.await_healthy();
}

/// A terminated pod that a finalizer holds.
fn a_finalizer_is_told(zk: &Ensemble<'_>) {
    let pod = zk.pod(1);
    let holds = r#"{"metadata":{"finalizers":["example.com/holds"]}}"#;
    zk.namespace
        .kubectl(&["patch", "pod", &pod, "-p", holds])
        .ok();
    zk.namespace
        .kubectl(&["delete", "pod", &pod, "--wait=false", "--grace-period=1"])
        .ok();
    await_until("it is told", || {
        let what = first_finding(zk)["message"].clone();
        what.as_str()
            .is_some_and(|what| what.contains("example.com/holds holds it: if"))
    });
    run_hint(first_finding(zk)["fix"].as_str().unwrap());
    zk.await_healthy();
}

/// All but the disks, the identity and the ConfigMaps: what `kubectl delete all --all` leaves.
fn everything_is_gone(zk: &Ensemble<'_>) {
    let all = ["delete", "all", "--all", "--grace-period=1"];
    zk.namespace.kubectl(&all).ok();
    await_until("no server is left", || {
        let servers = zk.status()["servers"].clone();
        servers.as_array().is_some_and(Vec::is_empty)
    });
    assert_eq!(first_finding(zk)["id"], "no-statefulset");
    let late = ["status", "zk", "--wait=quorum", "--timeout", "2s"];
    zk.namespace.zk(&late).exits_with(124);
    mend(zk);
    let soon = ["status", "zk", "--wait=synced", "--timeout", "60s"];
    let shown = zk.namespace.zk(&soon).ok();
    assert!(shown.starts_with("healthy"), "{shown}");
}

fn config_map(namespace: &Namespace) -> String {
    let objects = namespace.objects();
    let mut maps = objects
        .iter()
        .filter_map(|it| it.strip_prefix("configmap/"));
    let found = maps.find(|name| name.starts_with("zk-config-"));
    found.unwrap().to_owned()
}

#[track_caller]
fn heals(zk: &Ensemble<'_>, trouble: &Trouble<'_>) {
    zk.await_healthy();
    zk.namespace.kubectl(trouble.made).ok();
    let status = await_some("it is told", || {
        Some(zk.status()).filter(|it| it["findings"][0]["id"] == trouble.id)
    });
    assert_ne!(status["verdict"], "healthy", "{:?}", trouble.made);
    let message = status["findings"][0]["message"].to_string();
    assert!(
        trouble.id != "image-differs" || message.contains("set by kubectl-set"),
        "{message}"
    );
    fits_80_columns(zk);
    let critical = status["findings"][0]["severity"] == "critical";
    let fails = ["status", "zk", "--fail-on", "critical"];
    let code = if critical { 3 } else { 0 };
    zk.namespace.zk(&fails).exits_with(code);
    assert_eq!(mend(zk), trouble.steps, "{:?}", trouble.made);
}

/// `status` on a real terminal.
#[track_caller]
fn fits_80_columns(zk: &Ensemble<'_>) {
    let status = format!(
        "kubectl zk status zk --color never -n {}",
        zk.namespace.name
    );
    let terminal = format!("script -qec 'stty rows 50 cols 80; {status}' /dev/null");
    let shown = run_with_open_stdin(testbed::shell(&terminal), "").ok();
    assert!(shown.contains(" · context "), "no terminal: {shown}");
    assert!(shown.lines().all(|it| it.chars().count() <= 80), "{shown}");
}

/// Runs the hint of the most severe finding until the ensemble is healthy. Returns the number of
/// commands.
#[track_caller]
fn mend(zk: &Ensemble<'_>) -> usize {
    for typed_before in 0..4 {
        let status = zk.status();
        if status["verdict"] == "healthy" {
            return typed_before;
        }
        run_hint(status["findings"][0]["fix"].as_str().unwrap());
    }
    panic!("a circle: {}", zk.status());
}

/// The first finding.
fn first_finding(zk: &Ensemble<'_>) -> Value {
    zk.status()["findings"][0].clone()
}
