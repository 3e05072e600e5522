//! Addresses from the mounted file, including malformed files, without service links or DNS.

use std::fs;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;

use crate::pod::Pod;

/// What Kubernetes writes into a pod's `/etc/resolv.conf`.
const RESOLV_CONF: &str = "search demo.svc.cluster.local svc.cluster.local cluster.local corp.example\nnameserver 10.96.0.10\noptions ndots:5\n";

/// The lines that the plugin writes of a server.
pub(crate) fn lines(number: u16, host: &str) -> String {
    format!(
        "ZK_PEER_{number}_SERVICE_HOST={host}\nZK_PEER_{number}_SERVICE_PORT=2888\nZK_ELECTION_{number}_SERVICE_PORT=3888\n"
    )
}

/// The line that names the file's namespace.
const OURS: &str = "ZK_NAMESPACE=demo\n";

/// A pod without service links, of server 1 of three, with this file; its DNS answers nothing.
pub(crate) fn pod(file: &str) -> Pod {
    let mut pod = Pod::new();
    (1..=3).for_each(|number| pod.no_service(number));
    pod.mount("addresses", file);
    pod.mount("resolv.conf", RESOLV_CONF);
    for (name, path) in [
        ("ZK_ADDRESSES", "addresses"),
        ("ZK_RESOLV_CONF", "resolv.conf"),
    ] {
        let path = pod.root().join(path);
        pod.set(name, path.to_str().unwrap());
    }
    pod.set("ZK_ENSEMBLE_NAME", "zk");
    pod.set("ZK_NAMESPACE", "demo");
    dns(&mut pod, "exit 2");
    pod
}

pub(crate) fn three() -> String {
    let lines = (1..=3).map(|number| lines(number, &format!("10.96.0.{number}")));
    [OURS.to_owned()].into_iter().chain(lines).collect()
}

/// Stubs `getent ahosts NAME` with this script. The name is `$2`.
pub(crate) fn dns(pod: &mut Pod, does: &str) {
    let bin = pod.root().join("bin");
    fs::create_dir_all(&bin).unwrap();
    let asked = pod.root().join("asked");
    let text = format!("#!/bin/sh\necho \"$@\" >>{}\n{does}\n", asked.display());
    fs::write(bin.join("getent"), text).unwrap();
    fs::set_permissions(bin.join("getent"), Permissions::from_mode(0o755)).unwrap();
    pod.set("PATH", &format!("{}:{}", bin.display(), env!("PATH")));
}

pub(crate) fn asked(pod: &Pod) -> Vec<String> {
    let asked = fs::read_to_string(pod.root().join("asked")).unwrap_or_default();
    let mut asked: Vec<String> = asked.lines().map(str::to_owned).collect();
    asked.sort();
    asked
}

pub(crate) const OF_THREE: &str = "server.2=10.96.0.2:2888:3888:participant\nserver.3=10.96.0.3:2888:3888:participant\nserver.1=10.96.0.1:2888:3888:participant\n";

/// A member list with a server that the file lacks.
pub(crate) const WITH_A_FOURTH: &str =
    "server.1=10.96.0.1:2888:3888:participant\nserver.4=10.96.0.4:2888:3888:participant";

#[test]
fn the_file_says_where_the_founders_are() {
    let pod = pod(&three());
    pod.starts();
    assert_eq!(pod.list(), OF_THREE);
    let names = [
        "kubernetes.default",
        "zk-peer-1.demo",
        "zk-peer-2.demo",
        "zk-peer-3.demo",
    ];
    let names = names.map(|name| format!("ahosts {name}.svc.cluster.local."));
    assert_eq!(asked(&pod), names, "whole names alone");
}

/// An unterminated line is ignored, as a truncated file may show `10.96.0.3` for `10.96.0.30`.
#[test]
fn half_a_file_is_refused() {
    let whole = three();
    let of_2 = whole.find("ZK_PEER_2").unwrap();
    let of_3 = whole.find("ZK_PEER_3").unwrap();
    for (cut, missing) in [(0, 1), (10, 1), (of_2, 2), (of_2 + 30, 2), (of_3 + 32, 3)] {
        let pod = pod(&whole[..cut]);
        pod.refused(&format!("no Service address for server {missing} in"));
        assert!(!pod.has("initialize"), "cut at {cut}");
    }
}

#[test]
fn invalid_lines_are_ignored() {
    let noise = [
        "# ZK_PEER_2_SERVICE_HOST=10.1.1.1",
        "ZK_PEER_2_SERVICE_HOST=$(touch x)",
        "ZK_PEER_2_SERVICE_HOST=10.96.0.2 10.96.0.9",
        "ZK_PEER_2_SERVICE_HOST=one.example",
        "ZK_PEER_2_SERVICE_HOST=",
        "ZK_PEER_0_SERVICE_HOST=10.96.0.2",
        "ZK_PEER_256_SERVICE_HOST=10.96.0.2",
        "ZK_PEER_2_SERVICE_PORT=1",
        "PATH=/nowhere",
        "\u{0}",
        "",
    ];
    let pod = pod(&(three() + &noise.join("\n") + "\n"));
    pod.starts();
    assert_eq!(pod.list(), OF_THREE);
}

/// A copy has the same UUID: nothing else would keep it from joining the original.
#[test]
fn a_file_of_another_namespace_is_not_read() {
    for of in [
        "ZK_NAMESPACE=other\n",
        "ZK_NAMESPACE=\n",
        "ZK_NAMESPACE=demo2\n",
        "",
    ] {
        let mut pod = pod(&three().replace(OURS, of));
        pod.claims();
        pod.activates("100000000", OF_THREE);
        pod.refused("no Service address for server 1 in ConfigMap zk-addresses or in DNS");
        let own = "case $2 in zk-peer-1.*) echo '10.96.9.1 STREAM';; *) exit 2;; esac";
        dns(&mut pod, own);
        pod.starts();
        assert_eq!(
            pod.list(),
            "server.2=192.0.2.2:2888:3888:participant\nserver.3=192.0.2.3:2888:3888:participant\nserver.1=10.96.9.1:2888:3888:participant\n"
        );
    }
}

/// Services of these names would make these variables; with service links off, somebody must have set them.
#[test]
fn service_variables_are_ignored() {
    let mut pod = pod(&three());
    pod.set("ZK_PEER_2_SERVICE_PORT", "tcp://10.96.92.181:9000");
    pod.set("ZK_PEER_1_SERVICE_HOST", "10.1.1.1");
    pod.set("OTHER_PEER_1_SERVICE_HOST", "10.96.0.3");
    pod.service(4, "10.1.1.4");
    pod.starts();
    assert_eq!(pod.list(), OF_THREE);
    pod.activates("100000000", WITH_A_FOURTH);
    pod.starts();
    assert!(
        pod.list()
            .ends_with("server.4=10.96.0.4:2888:3888:participant\n"),
        "{}",
        pod.list()
    );
    pod.mount("addresses", "");
    pod.refused("no Service address for server 1 in ConfigMap zk-addresses or in DNS");
}

/// A Service `zk-peer-1-service` overwrites the variable of `zk-peer-1`.
#[test]
fn an_environment_that_another_service_overwrote_is_refused() {
    let mut pod = Pod::new();
    pod.set("ZK_PEER_2_SERVICE_PORT", "tcp://10.96.92.181:9000");
    pod.refused("ZK_PEER_2_SERVICE_PORT is 'tcp://10.96.92.181:9000', not a port: does another Service's name make the same variable?");
    let mut pod = Pod::new();
    pod.set("ZK_SERVERS", "1,2,3");
    pod.refused("ZK_SERVERS is '1,2,3': '1,2,3' is not a server's id");
    let mut pod = Pod::new();
    pod.set("ZK_ELECTION_9_SERVICE_PORT", "tcp://10.96.92.181:9000");
    pod.starts();
    assert_eq!(pod.list(), OF_THREE, "server 9 is none of this ensemble's");
    let mut pod = Pod::new();
    pod.service(4, "10.96.7.4");
    pod.set("ZK_PEER_4_SERVICE_PORT", "tcp://10.96.92.181:9000");
    pod.claims();
    pod.activates("100000000", WITH_A_FOURTH);
    pod.starts();
    assert!(
        pod.list()
            .ends_with("server.4=10.96.0.4:2888:3888:participant\n"),
        "a member that is no founder keeps its address: {}",
        pod.list()
    );
}
