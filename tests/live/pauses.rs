//! Servers pause for two seconds, as in a long garbage collection or the migration of their machine.

use std::thread::sleep;
use std::time::Duration;

use crate::harness::namespace::Namespace;
use crate::harness::stability::soak_duration;

/// Only shell built-ins run between the signals, so that a busy machine does not prolong the pause.
const PAUSE: &str =
    "pid=$(pgrep -x java); exec 3<> <(:); kill -STOP $pid; read -t 2 -u 3; kill -CONT $pid";

#[live_test(tier = soak, area = load, minutes = 31)]
fn pauses_of_two_seconds_cause_no_election() {
    let namespace = Namespace::new("pauses");
    let zk = namespace.create_with_defaults(&[]);
    let leader = zk.leader();
    let mut victims = [leader, 1, leader, 2, leader, 3].into_iter().cycle();
    // Rare writes are the hard case: a pause can then begin up to a second after the last packet.
    let stall = zk.assert_stable(soak_duration(), "1500", || {
        let id = victims.next().unwrap();
        zk.in_pod(id, &["bash", "-c", PAUSE]).ok();
        sleep(Duration::from_secs(5));
    });
    assert!(2.0 <= stall, "the pauses did not reach the writer");
}
