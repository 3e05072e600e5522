//! An adoption while the source's NetworkPolicy is enforced, which changes the firewall of every node.

use crate::adopt::adoption::Adoption;
use crate::adopt::helm;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

#[live_test(tier = full, area = adopt, minutes = 5)]
fn through_an_enforced_network_policy() {
    let namespace = Namespace::exclusive("adopt-policy");
    let source = helm::install(&namespace, 3, &["networkPolicy=true"]);
    let is_election_port_open = |host: &String| {
        let mut connect = testbed::inside("timeout");
        connect.args(["3", "bash", "-c", &format!(": </dev/tcp/{host}/3888")]);
        run(connect, None).code == Some(0)
    };
    let hosts = source.server_hosts();
    await_until("the election ports are open", || {
        hosts.iter().all(is_election_port_open)
    });
    let _firewall = testbed::firewall();
    await_until("the policy closes them", || {
        !hosts.iter().any(is_election_port_open)
    });

    let mut adoption = Adoption::prepare(&source);
    adoption.complete();
    adoption.verify("a Helm release with an enforced NetworkPolicy", "seats");
}
