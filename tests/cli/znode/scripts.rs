//! The flags of `znode` that spare a script a second command.

use crate::znode::Fixture;

#[test]
fn set_creates_a_missing_znode_on_request() {
    let zk = Fixture::new(&[]);
    zk.fails("set zk /app/mode slow", "not found");
    zk.ok("set zk /app/mode slow --create --dry-run");
    zk.fails("get zk /app", "not found");
    for (data, version) in [("slow", "0"), ("fast", "1")] {
        let line = format!("set zk /app/mode {data} --create -o jsonpath={{.version}}");
        assert_eq!(zk.ok(&line).trim(), version);
        assert_eq!(zk.ok("get zk /app/mode"), data);
    }
}
