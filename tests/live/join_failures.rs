//! Servers that keep running and cannot join: `status` quotes the exception in a critical finding, and its command heals them.

use tempfile::tempdir;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// Closing this session takes one transaction of 2.3 MB, which lists all its ephemeral znodes.
const EPHEMERALS: &str = r#"
import sys
from kazoo.client import KazooClient
client = KazooClient(sys.argv[1], timeout=30)
client.start(60)
client.ensure_path("/ephemerals")
for first in range(0, 9000, 500):
    transaction = client.transaction()
    for number in range(first, first + 500):
        transaction.create(f"/ephemerals/{number:0250d}", ephemeral=True)
    transaction.commit()
client.stop()
"#;

/// The command of the critical finding that quotes this exception.
#[track_caller]
fn remedy(zk: &Ensemble<'_>, exception: &str) -> String {
    let finding = await_some("status quotes the exception", || {
        let findings = zk.status()["findings"].as_array().cloned()?;
        let mut findings = findings.into_iter();
        findings.find(|it| it["message"].to_string().contains(exception))
    });
    println!("{finding}");
    assert_eq!(finding["severity"], "critical");
    finding["fix"].as_str().unwrap().to_owned()
}

/// A step for an ensemble of three.
#[track_caller]
pub(crate) fn a_follower_that_accepted_a_later_epoch(zk: &Ensemble<'_>) {
    let id = zk.follower();
    let damage = "echo -n 777 >/data/version-2/acceptedEpoch; pkill -KILL java";
    zk.in_pod(id, &["bash", "-c", damage]);
    let fix = remedy(zk, "is less than accepted epoch, 777");
    run_hint(&format!("{fix} --yes"));
    zk.await_healthy();
}

#[live_test(tier = full, area = status, minutes = 2)]
fn a_later_epoch_and_a_session_that_is_too_large_to_close() {
    let namespace = Namespace::new("joining");
    // This is ZooKeeper's own extra size. With ours, the servers could read the transaction.
    let zk = namespace.create("zk", &["--config=jute.maxbuffer.extrasize=1048575"]);
    let written = zk.write(20);
    a_follower_that_accepted_a_later_epoch(&zk);
    let mut client = testbed::inside("/usr/bin/python3");
    client.args(["-c", EPHEMERALS, &zk.address(zk.leader())]);
    run(client, None).ok();
    run_hint(&remedy(&zk, "Unreasonable length = "));
    zk.await_healthy();
    zk.verify(&written);
}

#[live_test(tier = full, area = status, minutes = 2)]
fn a_single_server_with_a_cut_log_or_an_old_epoch() {
    let namespace = Namespace::new("single");
    for (name, damage, exception) in [
        (
            "cut",
            "head -c 7 log.100000001 >log.100000100",
            "EOFException",
        ),
        (
            "old",
            "echo -n 0 >currentEpoch",
            "is older than the last zxid",
        ),
    ] {
        let zk = namespace.create(name, &["--replicas=1"]);
        let written = zk.write(20);
        let damage = format!("cd /data/version-2; {damage}; pkill -KILL java");
        zk.in_pod(1, &["bash", "-c", &damage]);
        let fix = remedy(&zk, exception);
        // The repair saves a copy of the disk in the working directory.
        let folder = tempdir().unwrap();
        let folder = folder.path().display();
        run_hint(&format!("cd {folder} && {fix} --yes --confirm {name}"));
        zk.verify(&written);
    }
}
