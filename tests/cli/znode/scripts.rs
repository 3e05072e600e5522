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

#[test]
fn ls_sorts_the_holder_of_a_lock_first() {
    let [holder, waiter] = ["f3-lock-0000000009", "0b-lock-0000000010"];
    let znodes = [
        format!("/l/{waiter}=x"),
        format!("/l/{holder}=xyz"),
        "/l/a=xy".into(),
    ];
    let zk = Fixture::new(&znodes.each_ref().map(String::as_str));
    let ls = |flags: &str| zk.ok(&format!("ls zk /l --sort-by {flags}"));
    assert_eq!(ls("sequence"), format!("{holder}\n{waiter}\na\n"));
    assert_eq!(ls("size"), format!("{waiter}\na\n{holder}\n"));
    for flags in ["-R", "-o name", "-o wide", "-o json"] {
        let text = ls(&format!("sequence {flags}"));
        let [first, second] = [holder, waiter].map(|it| text.find(&format!("/l/{it}")).unwrap());
        assert!(first < second, "{text}");
    }
}
