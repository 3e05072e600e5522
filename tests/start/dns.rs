//! Addresses from DNS override those in the file. Also covers DNS that is down, slow or stale.

use std::fs;

use crate::address_file::OF_THREE;
use crate::address_file::WITH_A_FOURTH;
use crate::address_file::asked;
use crate::address_file::dns;
use crate::address_file::lines;
use crate::address_file::pod;
use crate::address_file::three;
use crate::pod::Pod;

/// Fakes a DNS that resolves only these names.
pub(crate) fn knows(pod: &mut Pod, names: &[(&str, &str)]) {
    let known = [("kubernetes.default", "10.96.0.1")];
    let arm = |(name, host): &(&str, &str)| format!("{name}.*) echo '{host} STREAM {name}';; ");
    let arms: String = known.iter().chain(names).map(arm).collect();
    dns(pod, &format!("case $2 in {arms}*) exit 2;; esac"));
}

#[test]
fn dns_overrides_the_file() {
    let mut pod = pod(&three());
    dns(
        &mut pod,
        "case $2 in zk-peer-2.*) echo '10.96.7.2 STREAM zk-peer-2'; echo '10.96.7.2 DGRAM';; zk-peer-3.*) echo 'fd00::3 STREAM';; *) exit 2;; esac",
    );
    pod.starts();
    assert_eq!(
        pod.list(),
        "server.2=10.96.7.2:2888:3888:participant\nserver.3=[fd00::3]:2888:3888:participant\nserver.1=10.96.0.1:2888:3888:participant\n"
    );
}

#[test]
fn without_the_file_dns_is_enough_and_without_both_it_is_refused() {
    let mut pod = pod("");
    fs::remove_file(pod.root().join("addresses")).unwrap();
    pod.refused("no Service address for server 1 in ConfigMap zk-addresses or in DNS");
    dns(
        &mut pod,
        "case $2 in zk-peer-*) n=${2#zk-peer-}; echo \"10.96.0.${n%%.*} STREAM\";; esac",
    );
    pod.starts();
    assert_eq!(pod.list(), OF_THREE);
}

#[test]
fn dns_that_hangs_or_says_nonsense_is_not_waited_for() {
    for does in [
        "sleep 1000",
        "echo zk-peer-1",
        "echo",
        "echo '$(touch /tmp/x) STREAM'",
        "echo 10.96.0",
        "kill -9 $$",
    ] {
        let mut pod = pod(&three());
        pod.set("ZK_DNS_WAIT", "0.3");
        dns(&mut pod, does);
        pod.starts();
        assert_eq!(pod.list(), OF_THREE, "{does}");
    }
}

#[test]
fn dns_is_skipped_without_a_cluster_search_domain() {
    for text in ["nameserver 1.1.1.1\n", "search corp.example\n", ""] {
        let pod = pod(&three());
        pod.mount("resolv.conf", text);
        pod.starts();
        assert_eq!(pod.list(), OF_THREE);
        assert!(asked(&pod).is_empty(), "{:?}", asked(&pod));
    }
}

/// The address of its Service may be another ensemble's by now, whatever the file says.
#[test]
fn a_member_without_a_service_gets_an_unused_address() {
    for file in [three(), three() + &lines(4, "10.96.0.4")] {
        let mut pod = pod(&file);
        pod.claims();
        pod.activates("100000000", WITH_A_FOURTH);
        knows(&mut pod, &[("zk-peer-1", "10.96.0.1")]);
        pod.starts();
        assert!(
            pod.list()
                .ends_with("server.4=192.0.2.4:2888:3888:participant\n"),
            "{}",
            pod.list()
        );
        knows(
            &mut pod,
            &[("zk-peer-1", "10.96.0.1"), ("zk-peer-4", "10.96.7.4")],
        );
        pod.starts();
        assert!(
            pod.list()
                .ends_with("server.4=10.96.7.4:2888:3888:participant\n"),
            "{}",
            pod.list()
        );
    }
}

/// While DNS is down, the Service may still exist: the file may be older than the member.
#[test]
fn a_member_of_which_nothing_is_known_keeps_its_address() {
    let only_4 = "case $2 in zk-peer-4.*) sleep 1000;; kubernetes.*) echo '10.96.0.1 STREAM';; zk-peer-1.*) echo '10.96.0.1 STREAM';; *) exit 2;; esac";
    for does in ["exit 2", "sleep 1000", only_4] {
        let mut pod = pod(&three());
        pod.set("ZK_DNS_WAIT", "0.3");
        pod.claims();
        pod.activates("100000000", WITH_A_FOURTH);
        dns(&mut pod, does);
        pod.starts();
        assert!(
            pod.list()
                .ends_with("server.4=10.96.0.4:2888:3888:participant\n"),
            "{does}: {}",
            pod.list()
        );
    }
}

/// A server restored with another cluster's addresses, before its Services exist, waits for them.
#[test]
fn without_its_own_service_it_is_refused_whatever_the_file_says() {
    let mut pod = pod(&three());
    pod.set("ZK_SERVICE_WAIT", "0");
    knows(&mut pod, &[]);
    pod.refused("no Service address for server 1 in ConfigMap zk-addresses or in DNS");
    knows(
        &mut pod,
        &[("zk-peer-1", "10.96.7.1"), ("zk-peer-2", "10.96.7.2")],
    );
    pod.refused("no Service address for server 3 in");
    assert!(!pod.has("initialize"));
}

/// After an API server outage, DNS lacks new Services for a while. Exiting would only cause a
/// growing restart backoff.
#[test]
fn services_of_which_dns_learns_late_are_waited_for() {
    let mut pod = pod(&three());
    let asked = pod.root().join("asked");
    let knows_after = |times: u8| {
        format!(
            "case $2 in kubernetes.*) echo '10.96.0.1 STREAM'; exit;; esac; [ $(grep -c kubernetes {}) -gt {times} ] || exit 2; n=${{2#zk-peer-}}; echo \"10.96.0.${{n%%.*}} STREAM\"",
            asked.display()
        )
    };
    dns(&mut pod, &knows_after(2));
    pod.starts();
    assert_eq!(pod.list(), OF_THREE);
}

/// The file still has the old address. For two rounds DNS has none, and then the new one.
#[test]
fn its_service_made_again_while_it_starts() {
    let mut pod = pod(&three());
    pod.claims();
    pod.activates("100000000", OF_THREE);
    let asked = pod.root().join("asked");
    let own = format!(
        "[ $(grep -c kubernetes {}) -gt 2 ] || exit 2; echo '10.96.7.1 STREAM'",
        asked.display()
    );
    let others = "n=${2#zk-peer-}; echo \"10.96.0.${n%%.*} STREAM\"";
    dns(
        &mut pod,
        &format!(
            "case $2 in kubernetes.*) echo '10.96.0.1 STREAM';; zk-peer-1.*) {own};; *) {others};; esac"
        ),
    );
    pod.starts();
    assert_eq!(pod.list(), OF_THREE.replace("10.96.0.1:", "10.96.7.1:"));
}

/// If DNS was late with the server's own name, other unknown names may be late too, rather than
/// deleted.
#[test]
fn late_dns_records_of_peers_are_awaited() {
    let mut pod = pod(&three());
    pod.claims();
    pod.activates("100000000", OF_THREE);
    let asked = pod.root().join("asked");
    dns(
        &mut pod,
        &format!(
            "case $2 in kubernetes.*) echo '10.96.0.1 STREAM'; exit;; esac; n=${{2#zk-peer-}}; n=${{n%%.*}}; [ $(grep -c kubernetes {}) -gt $n ] || exit 2; echo \"10.96.0.$n STREAM\"",
            asked.display()
        ),
    );
    pod.starts();
    assert_eq!(pod.list(), OF_THREE);
}

/// The server's own name resolves, so the other member's address is replaced without waiting.
#[test]
fn a_member_whose_service_is_gone_is_not_waited_for() {
    let mut pod = pod(&(three() + &lines(4, "10.96.0.4")));
    pod.set("ZK_SERVICE_WAIT", "1000");
    pod.claims();
    pod.activates("100000000", WITH_A_FOURTH);
    knows(&mut pod, &[("zk-peer-1", "10.96.0.1")]);
    pod.starts();
}

/// A dual-stack Service: the member list has one of its addresses.
#[test]
fn of_several_addresses_the_files_is_kept() {
    let mut pod = pod(&three());
    dns(
        &mut pod,
        "case $2 in zk-peer-2.*) echo 'fd00::2 STREAM'; echo '10.96.0.2 STREAM';; *) exit 2;; esac",
    );
    pod.starts();
    assert_eq!(pod.list(), OF_THREE);
}
