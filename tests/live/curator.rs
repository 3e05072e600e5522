//! Curator 5.1 and the newest release, with their own defaults, keep the string that they were given.

use crate::harness::library_writers::LibraryWriters;
use crate::harness::namespace::Namespace;
use crate::harness::previous_plugin;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::security::fixture::plugin;

#[live_test(tier = full, area = clients, minutes = 6)]
fn it_keeps_its_chroot_and_returns_after_every_change() {
    let namespace = Namespace::new("curator");
    let zk = namespace.create("zk", &["--replicas=1", "--tls"]);
    let files = tempfile::tempdir().unwrap();
    plugin(
        &zk,
        &format!("tls client zk app -o {}", files.path().display()),
    )
    .ok();
    let string = plugin(
        &zk,
        "connection-string zk --for curator --chroot /app --create-chroot",
    )
    .ok();
    let string = string.lines().next().unwrap();
    let mut curators = LibraryWriters::both_curators(&namespace, string, Some(files.path()));
    curators.lose_sessions();
    for change in ["scale zk --replicas 3", "update zk --tls=only"] {
        plugin(&zk, change).ok();
        curators.lose_sessions();
    }

    let before = zk.addresses();
    let services =
        "delete configmap/zk-addresses service/zk-peer-1 service/zk-peer-2 service/zk-peer-3";
    namespace
        .kubectl(&services.split(' ').collect::<Vec<_>>())
        .ok();
    plugin(&zk, "create zk --no-wait").ok();
    assert!(before.is_disjoint(&zk.addresses()));
    zk.delete_pods();
    zk.await_healthy();
    curators.lose_sessions();
    assert_eq!(
        plugin(&zk, "znode ls zk / -o name").ok(),
        "/app\n/zookeeper\n"
    );
}

#[live_test(tier = full, area = releases, minutes = 6)]
fn the_upgrade_removes_the_client_addresses_and_its_undo_restores_them() {
    let namespace = Namespace::new("curator-upgrade");
    let zk = namespace.ensemble("zk");
    let previous = |line: &str| {
        let mut command = testbed::user(previous_plugin::path(), testbed::kubeconfig());
        command.args(line.split(' ')).args(["-n", &namespace.name]);
        run(killed_after("540", &command), None)
    };
    let addresses = || {
        plugin(&zk, "znode get zk /zookeeper/config")
            .ok()
            .matches(';')
            .count()
    };
    previous("create zk --replicas 1").ok();
    plugin(&zk, "scale zk --replicas 3").ok();
    assert_eq!(addresses(), 3);
    let mut curator = LibraryWriters::outlasting(&zk);
    plugin(&zk, "update zk").ok();
    assert_eq!(addresses(), 0);
    curator.await_writes();
    previous("update zk --memory 2Gi")
        .exits_with(1)
        .stderr_contains("cannot be read");
    plugin(&zk, "update zk --undo --force").ok();
    assert_eq!(addresses(), 3);
    previous("update zk --memory 2Gi --yes").ok();
    curator.stop_and_verify(&zk);
}

#[live_test(tier = full, area = clients, minutes = 2)]
fn it_returns_after_delete_and_create() {
    let namespace = Namespace::new("curator-delete");
    let zk = namespace.create("zk", &["--replicas=1"]);
    let mut writer = LibraryWriters::outlasting(&zk);
    plugin(&zk, "delete zk").ok();
    plugin(&zk, "create zk").ok();
    writer.await_writes();
}
