//! `replace` under writers: a damaged disk, a healthy server, refusals, and a move of all disks.

use crate::concurrent_changes::two_replacements;
use crate::failover::nothing_acknowledged_is_lost_when_the_leaders_pod_is_deleted;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::join_failures::a_follower_that_accepted_a_later_epoch;
use crate::move_disks::moves_to_another_class;
use crate::update_admission::a_limit_range_and_a_quota_stop_no_server;

/// `ZooKeeper` refuses an epoch that is older than its last transaction.
const DAMAGE: &str = "echo 0 >/data/version-2/currentEpoch; pkill -KILL java";

#[live_test(tier = gate, area = rolling, minutes = 5)]
fn damaged_data_and_a_server_that_serves() {
    let namespace = Namespace::new("replace");
    let zk = namespace.create("zk", &[]);
    nothing_acknowledged_is_lost_when_the_leaders_pod_is_deleted(&zk);
    let writers = zk.start_writers(1..=3);
    let id = zk.follower();
    zk.in_pod(id, &["bash", "-c", DAMAGE]);
    let hint = assert_damage_reported(&zk, id);
    let other = if id == 2 { 3 } else { 2 };
    let refused = zk.roll(&format!("replace --id {other}")).exits_with(1);
    refused.stderr_contains("there would be no majority in sync: 1 of 3 voters");
    let unasked = || {
        let words = ["replace", "zk", "--id", &id.to_string()];
        namespace.zk(&words).exits_with(1)
    };
    // Between crashes the process runs briefly, and is only reported as unresponsive.
    let is_told = || {
        unasked()
            .stderr
            .contains("its data is damaged: The current epoch")
    };
    await_until("replace tells the damage", is_told);
    unasked()
        .stderr_contains("cannot ask for confirmation without a terminal; pass --yes to go ahead");
    let before = disk(&zk, id);
    assert_eq!(
        hint,
        format!("kubectl zk replace zk --id {id} -n {}", namespace.name)
    );
    zk.roll_as_planned(&format!("replace --id {id}"));
    assert_ne!(disk(&zk, id), before);
    writers.lap("damaged data");
    a_follower_that_accepted_a_later_epoch(&zk);
    writers.lap("a later epoch");
    zk.roll_as_planned(&format!("replace --id {}", zk.leader()));
    writers.lap("the leader, which served");
    two_replacements(&zk);
    writers.lap("two replacements");
    moves_to_another_class(&zk);
    writers.lap("a move to new disks");
    a_limit_range_and_a_quota_stop_no_server(&zk);
    writers.stop("replace");
}

/// The command that `status` gives once the server has refused its data.
#[track_caller]
fn assert_damage_reported(zk: &Ensemble<'_>, id: u8) -> String {
    let finding = || {
        let status = zk.status();
        let all = status["findings"].as_array().cloned().unwrap_or_default();
        let told = format!("server {id}: its data is damaged: ");
        let is_told = |finding: &serde_json::Value| {
            finding["message"]
                .as_str()
                .is_some_and(|text| text.starts_with(&told))
        };
        all.into_iter().find(is_told)
    };
    let finding = await_some("the damage is told", finding);
    finding["fix"].as_str().unwrap_or_default().to_owned()
}

#[track_caller]
fn disk(zk: &Ensemble<'_>, id: u8) -> String {
    let name = format!("data-zk-server-{id}-0");
    zk.namespace.field("pvc", &name, ".metadata.uid")
}
