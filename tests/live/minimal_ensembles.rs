//! Single-server ensembles, and ensembles without disks.

use crate::create_failures::run_hint;
use crate::harness::namespace::Namespace;
use crate::repair_addresses::with_a_new_secret;

#[live_test(tier = full, area = create, minutes = 1)]
fn one_server_keeps_its_data() {
    let namespace = Namespace::new("one");
    let zk = namespace.create("zk", &["--replicas", "1"]);
    let written = zk.write(100);
    assert_eq!(zk.status()["verdict"], "healthy");
    zk.delete_pods();
    zk.await_healthy();
    with_a_new_secret(&zk, 1);
    // The restart gave the server its address, and left the file of addresses as it was.
    run_hint(zk.status()["findings"][0]["fix"].as_str().unwrap());
    zk.await_healthy();
    zk.verify(&written);
}

#[live_test(tier = full, area = create, minutes = 1)]
fn servers_without_disks_outlive_one_pod() {
    let namespace = Namespace::new("ephemeral");
    namespace
        .zk(&[
            "create",
            "zk",
            "--memory",
            "384Mi",
            "--cpu=0",
            "--ephemeral",
        ])
        .exits_with(0)
        .stderr_contains("Warning: --ephemeral");
    let zk = namespace.ensemble("zk");
    assert!(
        !namespace
            .objects()
            .iter()
            .any(|name| name.starts_with("persistentvolumeclaim"))
    );
    let written = zk.write(100);
    namespace.kubectl(&["delete", "pod", "zk-server-2-0"]).ok();
    zk.await_healthy();
    zk.verify_at(2, &written);
}
