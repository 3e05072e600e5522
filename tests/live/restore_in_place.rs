//! In-place `restore` and `repair --quorum` restart an ensemble from one disk. Clients reconnect,
//! and old disks are rejected.

use crate::backup::acknowledged;
use crate::backup::assert_exact;
use crate::backup::read;
use crate::create_failures::run_hint;
use crate::harness::clients::SessionHolder;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::Written;
use crate::harness::ensemble::start_writing;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// The servers whose disks are lost, and come back: a majority.
const DEAD: [u8; 2] = [1, 2];

#[live_test(tier = gate, area = backup, minutes = 6)]
fn a_backup_and_then_the_last_disk() {
    let namespace = Namespace::new("in-place");
    let zk = namespace.create("zk", &[]);
    let early = zk.write(100);
    restored(&zk);
    zk.verify(&early);
    let kept = DEAD.map(|id| Kept::of(&zk, id));
    let last = repaired(&zk);
    let since = write(&zk, "/since");
    zk.verify_at(3, &since);
    the_dead_come_back(&zk, &kept);
    repair(&zk).stderr_contains("--lost 1 --lost 2");
    with_a_list_of_nobodys(&zk);
    for written in [&early, &last, &since] {
        for id in 1..=3 {
            zk.verify_at(id, written);
        }
    }
}

fn write(zk: &Ensemble<'_>, path: &str) -> Written {
    let writing = start_writing(&zk.addresses(), path, &[]);
    writing.await_more(50);
    writing.stop()
}

/// Writes after the backup are gone, but are in the safety backup. All sessions expire, including
/// those in the backup.
fn restored(zk: &Ensemble<'_>) {
    let (file, saved) = (
        tempfile::NamedTempFile::new().unwrap(),
        tempfile::tempdir().unwrap(),
    );
    let [from, to] = [file.path(), saved.path()].map(|it| it.to_str().unwrap());
    let plugin = |line: &str| {
        run_hint(&format!(
            "kubectl zk {line} --probe-timeout 10s -n {}",
            zk.namespace.name
        ))
    };
    let clients = SessionHolder::both(&format!("{}:2181", zk.address(1)));
    plugin(&format!("backup zk -o {from}"));
    let (later, old) = (acknowledged(&write(zk, "/undone")), zk.identity());
    let restore =
        format!("restore zk --from {from} --save-to {to} -o jsonpath='{{.steps[*].action}}'");
    // The servers could not start again under a quota that was lowered.
    zk.namespace
        .kubectl(&["create", "quota", "low", "--hard=pods=1"])
        .ok();
    await_until("the quota stops the restore", || {
        zk.namespace
            .zk(&["restore", "zk", "--from", from, "--dry-run"])
            .stderr
            .contains("could not start again")
    });
    zk.namespace.kubectl(&["delete", "quota", "low"]).ok();
    let planned = plugin(&format!("{restore} --dry-run")).stdout;
    assert!(planned.starts_with("backUp stopAll writeData"), "{planned}");
    assert_eq!(zk.identity(), old);
    assert_eq!(plugin(&format!("{restore} --confirm zk")).stdout, planned);
    assert_exact(
        &saved
            .path()
            .read_dir()
            .unwrap()
            .next()
            .unwrap()
            .unwrap()
            .path(),
        &later,
    );
    clients
        .into_iter()
        .for_each(SessionHolder::expired_and_came_back);
    zk.await_healthy();
    plugin(&format!("backup zk -o {from}"));
    let data = DataCheck;
    assert!(!later.is_empty() && !read(file.path()).1.keys().any(|it| later.contains(it)));
    drop(data);
    assert_ne!(zk.identity(), old);
    assert_eq!(
        zk.in_pod(1, &["cat", "/data/before/ensemble"]).ok(),
        format!("{old} 1\n")
    );
    plugin("restore zk --discard --dry-run").stderr_contains("cleaned up (dry run)");
    plugin("restore zk --discard --yes").stderr_contains("of old data deleted");
    plugin("restore zk --discard --yes").stderr_contains("keeps no data");
}

/// Server 1 has no disk, and server 2 an empty one: the command that `status` names takes the data of server 3.
fn repaired(zk: &Ensemble<'_>) -> Written {
    let written = write(zk, "/last");
    zk.verify_at(3, &written);
    let epoch = || {
        let epoch = zk.in_pod(3, &["cat", "/data/version-2/currentEpoch"]).ok();
        epoch.trim().parse::<u32>().unwrap()
    };
    let before = epoch();
    for id in DEAD {
        zk.scale(id, 0);
    }
    let disks = ["delete", "pvc", "data-zk-server-1-0", "data-zk-server-2-0"];
    zk.namespace.kubectl(&disks).ok();
    zk.scale(2, 1);
    zk.await_state(2, "looking");
    let repaired = repair(zk)
        .stderr_contains("server 2 has no data")
        .stderr_contains("continues with the data of server 3");
    let far = repaired
        .stderr
        .lines()
        .filter(|it| it.starts_with("server 3 is at epoch"));
    let far: Vec<Vec<&str>> = far.map(|it| it.split(", ").take(2).collect()).collect();
    assert!(
        matches!(&far[..], [log, disk] if log == disk || *log == [disk[0], "before its first transaction"]),
        "by its log and by its disk: {repaired:?}"
    );
    assert!(before + 1000 < epoch());
    written
}

/// Runs the repair that `status` suggests.
#[track_caller]
fn repair(zk: &Ensemble<'_>) -> Run {
    let command = await_some("status names the repair", || {
        let status = zk.status();
        let mut findings = status["findings"].as_array()?.iter();
        Some(
            findings.find(|it| it["id"] == "lost-disks")?["fix"]
                .as_str()?
                .to_owned(),
        )
    });
    repair_by(zk, &command)
}

#[track_caller]
fn repair_by(zk: &Ensemble<'_>, command: &str) -> Run {
    let saved = tempfile::tempdir().unwrap();
    let flags = format!(
        "--confirm zk --probe-timeout 10s --save-to {}",
        saved.path().display()
    );
    let repaired = run_hint(&format!("echo {command} >&2; {command} {flags}"));
    zk.await_healthy();
    assert_eq!(zk.status()["voters"], 3);
    repaired
}

/// With their old member lists and epochs, these disks would form a second quorum or diverge. They
/// must start no server, whatever the survivor does.
fn the_dead_come_back(zk: &Ensemble<'_>, kept: &[Kept; 2]) {
    for (id, disk) in DEAD.into_iter().zip(kept) {
        zk.scale(id, 0);
        disk.comes_back(zk, id);
        zk.scale(id, 1);
    }
    they_refuse(zk, "up");
    zk.in_pod(3, &["pkill", "-STOP", "java"]).ok();
    they_refuse(zk, "frozen");
    zk.in_pod(3, &["pkill", "-CONT", "java"]).ok();
    zk.scale(3, 0);
    they_refuse(zk, "down");
    zk.scale(3, 1);
}

#[track_caller]
fn they_refuse(zk: &Ensemble<'_>, survivor: &str) {
    let pods = DEAD.map(|id| zk.pod(id));
    zk.namespace
        .kubectl(&["delete", "pod", &pods[0], &pods[1]])
        .ok();
    for pod in pods {
        let end = await_some(
            &format!("{pod} ends while the survivor is {survivor}"),
            || {
                let status =
                    zk.namespace.get("pod", &pod)["status"]["containerStatuses"][0].clone();
                let ends = ["state", "lastState"].map(|it| status[it]["terminated"].clone());
                ends.into_iter().find(serde_json::Value::is_object)
            },
        );
        assert_eq!(end["exitCode"], 78, "{end}");
        assert!(
            end["message"].to_string().contains("this disk belongs to"),
            "{end}"
        );
    }
}

/// One message to port 3888 can leave a bogus member list on every disk. The quorum is then lost
/// for good, although the data is intact.
fn with_a_list_of_nobodys(zk: &Ensemble<'_>) {
    for id in 1..=3 {
        let lines = [
            (id, zk.address(id)),
            (8, "192.0.2.8".into()),
            (9, "192.0.2.9".into()),
        ];
        let lines =
            lines.map(|(id, host)| format!("server.{id}={host}:2888:3888:participant;2181\n"));
        let write = format!(
            "echo '{}' >/data/conf/zoo.cfg.dynamic.7ffffffffffffff",
            lines.concat()
        );
        zk.in_pod(id, &["sh", "-c", &write]).ok();
    }
    zk.delete_pods();
    await_until("all look for a quorum", || {
        let servers = zk.status()["servers"]
            .as_array()
            .cloned()
            .unwrap_or_default();
        servers.iter().filter(|it| it["state"] == "looking").count() == 3
    });
    repair_by(
        zk,
        &format!("kubectl zk repair zk --quorum -n {}", zk.namespace.name),
    );
}

/// A copy of all that is on a server's disk, beside the test bed's volumes.
struct Kept(String);

impl Kept {
    fn of(zk: &Ensemble<'_>, id: u8) -> Self {
        let (volume, kept) = (volume(zk, id), format!("{}-kept", volume(zk, id)));
        testbed::on_node("n1", &["cp", "--archive", &volume, &kept]).ok();
        Self(kept)
    }

    /// Puts the copy back, as a volume restore tool would.
    fn comes_back(&self, zk: &Ensemble<'_>, id: u8) {
        let swap = r#"find "$0" -mindepth 1 -delete && cp --archive "$1/." "$0""#;
        testbed::on_node("n1", &["sh", "-c", swap, &volume(zk, id), &self.0]).ok();
    }
}

impl Drop for Kept {
    fn drop(&mut self) {
        testbed::on_node("n1", &["rm", "-rf", &self.0]);
    }
}

fn volume(zk: &Ensemble<'_>, id: u8) -> String {
    let volume = zk
        .namespace
        .field("pvc", &format!("data-zk-server-{id}-0"), ".spec.volumeName");
    zk.namespace.field("pv", &volume, ".spec.hostPath.path")
}
