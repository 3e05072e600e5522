//! Terminating or unreadable disks: the findings, the refusals, and that following the hints keeps
//! the data.

use serde_json::Value;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[track_caller]
fn delete_claim(zk: &Ensemble<'_>, id: u8) {
    let claim = format!("data-{}-server-{id}-0", zk.name);
    let delete = ["delete", "pvc", &claim, "--wait=false"];
    zk.namespace.kubectl(&delete).ok();
}

/// The findings about terminating disks: their servers and suggested commands.
#[track_caller]
fn going(zk: &Ensemble<'_>) -> Vec<(Value, String)> {
    let status = zk.status();
    let all = status["findings"].as_array().cloned().unwrap_or_default();
    let going = all.iter().filter(|it| it["id"] == "disk-going");
    going
        .map(|it| {
            assert_eq!(it["severity"], "critical");
            (
                it["servers"].clone(),
                it["fix"].as_str().unwrap().to_owned(),
            )
        })
        .collect()
}

/// Runs a suggested command with the built plugin.
#[track_caller]
fn typed(line: &str) -> Run {
    let line = line.replacen("kubectl zk", "kubectl-zk", 1);
    run(testbed::shell(&format!("{line} --yes")), None)
}

/// Waits until the next step of `status` contains `expected`, and runs it.
#[track_caller]
fn paste(zk: &Ensemble<'_>, expected: &str) {
    let mut line = String::new();
    await_until(expected, || {
        let said = zk.namespace.zk(&["status", zk.name]).ok();
        let first = said.lines().find(|it| it.starts_with("  kubectl "));
        first.unwrap_or_default().clone_into(&mut line);
        line.contains(expected)
    });
    let folder = tempfile::tempdir().unwrap();
    let line = line.replace("kubectl zk", "kubectl-zk --yes");
    run(
        testbed::shell(&format!("cd {} && {line}", folder.path().display())),
        None,
    )
    .ok();
}

/// Lets the retained volumes of a namespace be deleted when a test ends.
struct Volumes<'a>(&'a Namespace);

impl Drop for Volumes<'_> {
    fn drop(&mut self) {
        let names = format!(
            r#"jsonpath={{.items[?(@.spec.claimRef.namespace=="{}")].metadata.name}}"#,
            self.0.name
        );
        let patch = r#"{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}"#;
        let line = format!("kubectl patch pv $(kubectl get pv -o '{names}') -p '{patch}'");
        run(testbed::shell(&line), None);
    }
}

/// The only disk is terminating. Its server is not restarted until other servers have all its data.
#[live_test(tier = gate, area = disks, minutes = 1)]
fn the_only_disk() {
    let namespace = Namespace::new("only-disk");
    let zk = namespace.create("one", &["--replicas", "1"]);
    let written = zk.write(200);
    delete_claim(&zk, 1);
    let refused = namespace.zk(&["restart", "one", "--yes"]).exits_with(1);
    refused.stderr_contains(
        "the disk of server 1 is being deleted, and will be gone with its pod: 0 of 1 voters",
    );
    let refused = namespace.zk(&["delete", "one", "--yes"]).exits_with(1);
    refused.stderr_contains("the disk of server 1 is being deleted");
    let _volumes = Volumes(&namespace);
    paste(&zk, "kubectl patch pv ");
    paste(&zk, " scale one --replicas 3 ");
    // On a busy machine some probes may time out.
    let mut fix = String::new();
    await_until("all are known to have the data", || {
        fix = going(&zk).pop().map(|(_, fix)| fix).unwrap_or_default();
        fix.contains(" replace ")
    });
    typed(&fix).ok();
    zk.assert_members(3, 0);
    assert!(going(&zk).is_empty());
    println!("{}", zk.verify(&written));
}

/// Two of three disks are terminating. No server is restarted until their volumes are retained.
#[live_test(tier = full, area = disks, minutes = 1)]
fn two_of_three() {
    let namespace = Namespace::new("two-disks");
    let zk = namespace.create("zk", &[]);
    let written = zk.write(200);
    delete_claim(&zk, 1);
    delete_claim(&zk, 2);
    for line in [
        &["restart", "zk", "--yes"][..],
        &["restart", "zk", "--dry-run"],
        &["restart", "zk", "--id", "3", "--yes"],
        &["replace", "zk", "--id", "1", "--yes"],
        &["scale", "zk", "--replicas", "1", "--yes"],
        &["update", "zk", "--memory", "400Mi", "--yes"],
        &["delete", "zk", "--yes"],
    ] {
        let refused = namespace.zk(line).exits_with(1);
        assert!(refused.error().contains("being deleted"), "{refused:?}");
    }
    let _volumes = Volumes(&namespace);
    paste(&zk, "kubectl patch pv ");
    paste(&zk, " replace zk ");
    assert!(going(&zk).is_empty());
    zk.assert_members(3, 0);
    println!("{}", zk.verify(&written));
}

/// A relabelled object is not deleted, and the hint restores its labels.
#[track_caller]
pub(crate) fn relabelled(zk: &Ensemble<'_>) {
    let namespace = zk.namespace;
    let written = zk.write(50);
    let label = "app.kubernetes.io/instance";
    namespace
        .kubectl(&[
            "label",
            "sts,svc,cm,pdb,netpol",
            "-l",
            &format!("{label}=zk"),
            &format!("{label}=argo-app"),
            "--overwrite",
        ])
        .ok();
    for flags in [&[][..], &["--delete-data"]] {
        let delete = [&["delete", "zk", "--yes"], flags].concat();
        let refused = namespace.zk(&delete).exits_with(1);
        refused.stderr_contains("someone relabelled its objects");
    }
    let hints = namespace.zk(&["delete", "zk", "--yes"]).hinted();
    run(testbed::shell(&hints[0]), None).ok();
    zk.assert_members(1, 0);
    println!("{}", zk.verify(&written));
}

/// A `jute.maxbuffer` below an existing znode's size is not disk damage. The first hint raises it,
/// and no disk is replaced.
#[live_test(tier = full, area = disks, minutes = 2)]
fn a_limit_that_is_too_small() {
    let namespace = Namespace::new("max-buffer");
    // With the default extra size, the servers could read the znode under any limit.
    let zk = namespace.create("zk", &["--config=jute.maxbuffer.extrasize=1024"]);
    let written = zk.write(100);
    let big = "zkCli.sh create /big $(head -c 30000 /dev/zero | tr '\\0' x)";
    zk.in_pod(1, &["bash", "-c", big]).ok();
    let lowered = zk
        .roll("update --jvm-flags=-Djute.maxbuffer=8192 --force")
        .exits_with(1);
    println!("{}", lowered.error());
    let hints = lowered.hinted();
    assert!(
        hints[0].starts_with("kubectl zk update zk --jvm-flags="),
        "{hints:?}"
    );
    assert!(
        hints.iter().all(|hint| !hint.contains(" replace ")),
        "{hints:?}"
    );
    let mut fix = String::new();
    await_until("status says what mends it", || {
        let status = zk.status();
        let all = status["findings"].as_array().cloned().unwrap_or_default();
        let fixes = all.iter().filter_map(|it| it["fix"].as_str());
        let found = fixes.into_iter().find(|fix| fix.contains("jute.maxbuffer"));
        found.unwrap_or_default().clone_into(&mut fix);
        !fix.is_empty()
    });
    typed(&fix).ok();
    zk.await_no_findings();
    println!("{}", zk.verify(&written));
}
