//! The output of `monitoring` in a real Prometheus, which discovers and scrapes real servers.

mod alerts;
mod capacity;
mod operator;
mod prometheus;
mod queries;

use crate::harness::namespace::Namespace;
use crate::monitoring::prometheus::Prometheus;
use crate::monitoring::prometheus::Timing;
use crate::monitoring::queries::await_data_for_every_query;
use crate::monitoring::queries::await_first_row;

/// The scrape interval and the alerts' durations are shortened here. `alerts` leaves them unchanged.
#[live_test(tier = gate, area = monitoring, minutes = 2)]
fn queries_have_data_and_outages_fire() {
    let namespace = Namespace::new("monitoring");
    let zk = namespace.create("zk", &["--metrics"]);
    let prometheus = Prometheus::start(&zk, Timing::Shortened);
    await_data_for_every_query(&prometheus, &zk);
    await_first_row(&prometheus, &zk, ["1", "1", "3", "1"]);
    let outages = r#"ALERTS{alertname=~"ZooKeeper(No.*|ServerDown|TwoLeaders)"}"#;
    prometheus.await_values(outages, &[]);

    // The leader stays, so that it has to withdraw its gauges while its port answers.
    let leader = zk.leader();
    zk.scale(leader % 3 + 1, 0);
    prometheus.await_firing(&["ServerDown", "NoFailureToSpare"]);
    await_first_row(&prometheus, &zk, ["1", "1", "2", "0"]);

    zk.scale((leader + 1) % 3 + 1, 0);
    prometheus.await_firing(&["NoQuorum"]);
    prometheus.await_values("up unless quorum_size", &["1"]);
    prometheus.await_values(&format!("count({outages})"), &["1"]);
    await_first_row(&prometheus, &zk, ["0", "0", "", ""]);
    prometheus.assert_no_rule_failed();
}
