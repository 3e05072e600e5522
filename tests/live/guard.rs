//! Neither an undo nor a re-creation takes away the settings that the data needs.

use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;

#[live_test(tier = gate, area = rolling, minutes = 1)]
fn ttl_znodes_survive_undo_and_recreation() {
    let namespace = Namespace::new("guard");
    let run = |line: &str| namespace.zk(&line.split(' ').collect::<Vec<&str>>());
    // With the default extra size, the server could read the large transaction under any limit.
    let flags = ["--replicas=1", "--config=jute.maxbuffer.extrasize=1024"];
    let zk = namespace.create("zk", &flags);
    zk.roll("update --config extendedTypesEnabled=true --jvm-flags=-Djute.maxbuffer=8388608")
        .ok();
    run("znode create zk /hidden x --acl ip:192.0.2.1:cdrwa --superuser").ok();
    run("znode create zk /hidden/t kept --ttl 720h --superuser").ok();
    zk.roll("update --undo --force")
        .exits_with(1)
        .stderr_contains("TTL znodes, such as /hidden/t");

    zk.fill("/big", 1, 3_000_000);
    zk.roll("update --unset jvm-flags")
        .exits_with(1)
        .stderr_contains("has 3000000 bytes");
    run("znode rm zk /big -r --yes").ok();
    zk.roll("update --unset jvm-flags")
        .exits_with(1)
        .stderr_contains("a transaction in the logs");

    run("delete zk --yes").ok();
    for _ in 0..2 {
        namespace.create("zk", &flags);
    }
    {
        let _data = DataCheck;
        assert_eq!(run("znode get zk /hidden/t --superuser").ok(), "kept");
    }

    // The log still has the TTL znode, which must not take its persistent successor with it.
    run("znode rm zk /hidden/t --superuser --yes").ok();
    run("znode create zk /hidden/t persistent --superuser").ok();
    zk.roll("update --config extendedTypesEnabled-").ok();
    let _data = DataCheck;
    assert_eq!(run("znode get zk /hidden/t --superuser").ok(), "persistent");
}
