//! Control plane outages: the API server is frozen or killed during each verb, and DNS is frozen.

use tempfile::NamedTempFile;

use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Written;
use crate::harness::ensemble::create;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

const API: &str = "kube-apiserver";

/// A kind of API server outage.
#[derive(Clone, Copy, Debug)]
enum Away {
    /// It accepts connections and does not respond until a client gives up.
    Frozen,
    /// It is killed, which drops its connections, and restarted.
    Killed,
}

impl Away {
    /// The `create` command. The effect of a frozen API server does not depend on the ensemble's
    /// size.
    fn create(self) -> Vec<&'static str> {
        match self {
            Self::Frozen => create("zk", &["--replicas", "1"]),
            Self::Killed => create("zk", &[]),
        }
    }

    #[track_caller]
    fn happens(self, namespace: &Namespace) {
        match self {
            Self::Frozen => {
                let frozen = testbed::control_frozen(API);
                let hangs = ["get", "--raw", "/livez", "--request-timeout=4s"];
                assert_ne!(namespace.kubectl(&hangs).code, Some(0));
                drop(frozen);
            }
            Self::Killed => testbed::control_killed(API),
        }
    }
}

fn started(namespace: &Namespace, args: &[&str]) -> Running {
    Running::start(namespace.zk_command(testbed::kubeconfig(), args))
}

/// Starts `status --watch`, writing one line per refresh to a file.
fn watching(namespace: &Namespace, shown: &NamedTempFile) -> Running {
    let watch = ["status", "zk", "--watch", "-o", "name"];
    let mut command = namespace.zk_command(testbed::kubeconfig(), &watch);
    command.stdout(shown.reopen().unwrap());
    Running::start(command)
}

/// Asserts that the command either recovered or reported the outage in one line.
#[track_caller]
fn went_on_or_told(run: &Run, what: &str) {
    println!("{what}: {:?} {}", run.code, run.error());
    let told = [
        "Unable to connect to the server",
        "The connection to the server",
        "Error from server",
        "closed before",
        "does not answer",
        "cannot see whether it is gone",
    ];
    let told = told.iter().any(|words| run.error().contains(words));
    assert!(
        run.code == Some(0) || (run.code == Some(1) && told),
        "{what}: {run:?}"
    );
}

/// Waits until the API server responds, and pods can be created and scheduled.
#[track_caller]
pub(super) fn is_back(namespace: &Namespace) {
    await_until("the API server answers", || {
        let probe = ["create", "configmap", "probe", "--dry-run=server"];
        namespace.kubectl(&probe).code == Some(0)
    });
    namespace.kubectl(&["delete", "configmap", "kube-root-ca.crt", "--wait=false"]);
    await_until("the controllers work", || {
        namespace.is_there("configmap/kube-root-ca.crt")
    });
    namespace.await_nodes();
}

/// Waits until DNS has dropped the previous ensemble's Services, as the start script would trust
/// their addresses.
fn is_forgotten(namespace: &Namespace) {
    await_until("DNS has forgotten the old Services", || {
        let mut ask = testbed::inside("getent");
        ask.arg("hosts");
        ask.args((1..=3).map(|id| format!("zk-peer-{id}.{}.svc", namespace.name)));
        run(ask, None).stdout.is_empty()
    });
}

#[live_test(tier = full, area = status, minutes = 6)]
fn the_api_server_away_in_the_middle_of_each_verb() {
    let namespace = Namespace::exclusive("away");
    for (away, begun, half_gone) in [
        (Away::Frozen, "service/zk-peer-1", "statefulset/zk-server-1"),
        (Away::Killed, "statefulset/zk-server-2", "service/zk-peer-1"),
    ] {
        created(&namespace, away, begun);
        created(&namespace, away, "configmap/zk-founded");
        let zk = namespace.ensemble("zk");
        let written = zk.write(100);
        looked(&namespace, &zk, away);
        deleted(&namespace, away, half_gone);
        zk.verify(&written);
        let all = ["delete", "zk", "--delete-data", "--yes"];
        namespace.zk(&all).ok();
    }
}

/// Starts the outage once this object exists. A rerun must finish with the same identity.
#[track_caller]
fn created(namespace: &Namespace, away: Away, object: &str) {
    is_forgotten(namespace);
    let verb = started(namespace, &away.create());
    await_until("create is so far", || namespace.is_there(object));
    away.happens(namespace);
    went_on_or_told(&verb.end(), &format!("create, {away:?} at {object}"));
    is_back(namespace);
    let identity = namespace.get("secret", "zk-identity");
    namespace.zk(&away.create()).ok();
    let zk = namespace.ensemble("zk");
    zk.await_healthy();
    let kept = &namespace.get("secret", "zk-identity")["metadata"]["uid"];
    assert!(identity.is_null() || identity["metadata"]["uid"] == *kept);
    if object != "configmap/zk-founded" {
        namespace
            .zk(&["delete", "zk", "--delete-data", "--yes"])
            .ok();
    }
}

/// Read-only verbs report the outage or recover. A watch always recovers.
#[track_caller]
fn looked(namespace: &Namespace, zk: &Ensemble<'_>, away: Away) {
    let shown = NamedTempFile::new().unwrap();
    let lines = || {
        let text = std::fs::read_to_string(shown.path()).unwrap();
        text.lines().count()
    };
    let watch = watching(namespace, &shown);
    await_until("the watch shows", || 0 < lines());
    let verbs = [&["status", "zk"][..], &["exec", "zk", "mntr"]];
    let asked = verbs.map(|args| started(namespace, args));
    away.happens(namespace);
    for (verb, args) in asked.into_iter().zip(verbs) {
        went_on_or_told(&verb.end(), &format!("{args:?}, {away:?}"));
    }
    for args in verbs {
        let now = namespace.zk(args);
        went_on_or_told(&now, &format!("{args:?}, {away:?} before"));
    }
    is_back(namespace);
    zk.await_healthy();
    for args in verbs {
        namespace.zk(args).ok();
    }
    let before = lines();
    await_until("the watch goes on", || before + 1 < lines());
    watch.stop();
}

/// Starts the outage once this object is deleted or terminating. A rerun must finish and retain the
/// data.
#[track_caller]
fn deleted(namespace: &Namespace, away: Away, object: &str) {
    let verb = started(namespace, &["delete", "zk", "--yes"]);
    await_until("delete is so far", || !namespace.is_there(object));
    away.happens(namespace);
    went_on_or_told(&verb.end(), &format!("delete, {away:?} at {object}"));
    is_back(namespace);
    let again = namespace.zk(&["delete", "zk", "--yes"]);
    let done = again.stderr.contains("already deleted");
    assert!(again.code == Some(0) || done, "{again:?}");
    is_forgotten(namespace);
    namespace.zk(&away.create()).ok();
}

impl Namespace {
    /// Whether the object `kind/name` exists and is not terminating.
    fn is_there(&self, object: &str) -> bool {
        let (kind, name) = object.split_once('/').unwrap();
        let found = self.get(kind, name);
        !found.is_null() && found["metadata"]["deletionTimestamp"].is_null()
    }
}

/// Leader election needs no DNS lookup.
#[track_caller]
pub(super) fn all_servers_restarted_while_dns_is_down(zk: &Ensemble<'_>, written: &Written) {
    let frozen = testbed::control_frozen("coredns");
    let lookup = ["timeout", "3", "getent", "hosts", "zk-client"];
    assert_ne!(zk.in_pod(1, &lookup).code, Some(0), "DNS is down");
    zk.delete_pods();
    zk.await_healthy();
    assert_ne!(zk.in_pod(1, &lookup).code, Some(0), "DNS is still down");
    zk.verify(written);
    drop(frozen);
}
