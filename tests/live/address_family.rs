//! The core verbs, TLS, backup and restore in the cluster's IP family. `hack/ipv6` runs this on a
//! cluster that has only IPv6.

use crate::harness::clients::ClientReport;
use crate::harness::clients::Place;
use crate::harness::clients::kazoo;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::testbed;

#[live_test(tier = soak, area = create, minutes = 6)]
fn core_verbs_tls_backup_and_restore() {
    let namespace = Namespace::new("family");
    let zk = namespace.create(
        "zk",
        &[
            "--replicas=1",
            "--service-type=NodePort",
            "--network-policy=open",
        ],
    );
    let plugin = |line: &str| namespace.zk(&line.split(' ').collect::<Vec<_>>()).ok();
    assert_eq!(zk.address(1).contains(':'), testbed::is_ipv6());
    let writing = zk.start_writing(&["--pause", "100"]);
    plugin("scale zk --replicas=3 --observers=1 --yes");
    zk.assert_members(3, 1);
    plugin("scale zk --observers=0 --yes");
    assert_eq!(plugin("exec zk ruok").matches("imok").count(), 3);
    for form in [" --verify", " --external"] {
        let string = plugin(&format!("connection-string zk{form}"));
        assert!(
            !ClientReport::of(kazoo(Place::Inside, string.trim(), "a", &[]))
                .wrote
                .is_empty()
        );
    }
    plugin("update zk --tls=both --yes");
    zk.roll("update --tls=only")
        .exits_with(1)
        .stderr_contains("would be cut off");
    let written = writing.stop();

    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path().display();
    plugin(&format!("backup zk -o {folder}/zk.tgz"));
    plugin("znode rm zk /writer -r --yes");
    plugin(&format!(
        "restore zk --from {folder}/zk.tgz --save-to {folder} --yes --confirm zk"
    ));
    plugin("check zk --fail-on critical");
    zk.assert_members(3, 0);
    let _check = DataCheck;
    zk.verify(&written);
}
