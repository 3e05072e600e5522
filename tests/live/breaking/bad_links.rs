//! Links between the nodes lose and delay packets, or carry them in only one direction.

use std::thread::sleep;
use std::time::Duration;
use std::time::Instant;

use crate::harness::ensemble::APART;
use crate::harness::ensemble::write_to;
use crate::harness::namespace::Namespace;
use crate::harness::stability::soak_duration;
use crate::harness::subprocess::stays;
use crate::harness::testbed;

#[live_test(tier = soak, area = load, minutes = 31)]
fn one_percent_of_loss_and_30_ms_cause_no_election() {
    let namespace = Namespace::exclusive("bad-links");
    let zk = namespace.create_with_defaults(&[APART]);
    assert!(
        namespace
            .zk(&["exec", "zk", "conf"])
            .ok()
            .contains("syncLimit=2")
    );
    let _links = testbed::bad_links();
    // Rare writes are the hard case, because only a timeout then repairs a loss.
    for pause in ["5", "1500"] {
        let stall = zk.assert_stable(soak_duration() / 2, pause, || sleep(Duration::from_secs(5)));
        assert!(0.2 <= stall, "no loss reached the writer");
        namespace
            .zk(&["znode", "rm", "zk", "/writer", "-r", "--yes"])
            .ok();
    }
}

/// With a long `syncLimit`, both sides believe for a while that the server still follows.
#[live_test(tier = full, area = status, minutes = 4)]
fn a_server_that_cannot_hear_its_leader_is_not_healthy() {
    let namespace = Namespace::exclusive("one-way");
    let zk = namespace.create("zk", &[APART, "--config=syncLimit=15"]);

    let (leader, deaf) = (zk.leader(), zk.follower());
    let node = |id| namespace.field("pod", &zk.pod(id), ".spec.nodeName");
    let pods = zk.uids();
    let partition = testbed::one_way_partition(&node(deaf), &[&node(leader)]);
    let began = Instant::now();
    let written = write_to(&[zk.address(leader)].into(), 5);
    assert_eq!(zk.status()["verdict"], "degraded");
    println!("status noticed after {:?}", began.elapsed());
    stays("the ensemble is degraded", 40, || {
        zk.status()["verdict"] == "degraded"
    });
    assert_ne!(
        zk.roll(&format!("restart --id {} --timeout 10s", 6 - leader - deaf))
            .code,
        Some(0)
    );
    assert_eq!(zk.uids(), pods);
    drop(partition);
    zk.await_healthy();
    zk.verify_at(deaf, &written);
}
