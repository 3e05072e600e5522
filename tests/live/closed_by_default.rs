//! What real servers with default settings refuse to a client without credentials.

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::ensemble::start_writing;
use crate::harness::failure_log::DataCheck;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;

/// Sends text to a port of server 1 from inside its pod, which is what a port-forward reaches.
fn ask(zk: &Ensemble<'_>, port: &str, text: &str) -> String {
    let script = r#"exec 3<>"/dev/tcp/127.0.0.1/$0" && printf "$1" >&3 && head -c 2000 <&3 | tr -cd '[:print:]'"#;
    zk.in_pod(1, &["bash", "-c", script, port, text]).ok()
}

#[live_test(tier = full, area = tls, minutes = 4)]
fn an_acl_holds_against_every_port_and_the_quorum_secrets_can_be_replaced() {
    let namespace = Namespace::new("closed");
    let zk = namespace.create("zk", &[]);
    let plugin = |line: &str| namespace.zk(&line.split(' ').collect::<Vec<_>>());
    plugin("user create zk app --path /app").ok();
    plugin("znode create zk /app/key secret --login app").ok();
    plugin("znode quota set zk /app --count 100").ok();
    let written = zk.write(200);

    plugin("znode get zk /app/key")
        .exits_with(1)
        .stderr_contains("NoAuth");
    let limits = "/zookeeper/quota/app/zookeeper_limits";
    for line in [
        "setAcl / world:anyone:r".to_owned(),
        format!("set {limits} count=1"),
        format!("delete {limits}"),
        "create /zookeeper/quota/other".to_owned(),
    ] {
        let refused = zk.in_pod(1, &["bash", "-c", &format!("zkCli.sh {line} 2>&1")]);
        assert!(
            refused.stdout.contains("Insufficient permission"),
            "{line}: {}",
            refused.stdout
        );
    }
    plugin("znode create zk /top").ok();

    for word in ["cons", "dump", "hash", "wchc", "wchp"] {
        assert!(
            ask(&zk, "2181", word).contains("not in the whitelist"),
            "{word}"
        );
    }
    let writing = start_writing(&[zk.address(1)].into(), "/other", &[]);
    writing.await_more(10);
    assert!(plugin("exec zk cons --all").ok().contains(",sid=0x"));
    assert!(plugin("exec zk dump --all").ok().contains("\t0x"));
    assert!(plugin("exec zk hash --id 1").ok().contains("80: "));
    writing.stop();

    let login = r"HTTP/1.0\r\nAuthorization: digest a:b\r\nContent-Length: 0\r\n\r\n";
    for request in ["GET /commands/snapshot", "POST /commands/restore"] {
        let response = ask(&zk, "8080", &format!("{request} {login}"));
        assert!(response.contains(" 403 "), "{response}");
    }
    let reader = namespace.user_for("reader", &["status"]);
    reader.zk(&["status", "zk"]).ok();
    reader
        .zk(&["backup", "zk", "-o", "/dev/null"])
        .exits_with(1);
    let owner = namespace.user_for("owner", &["backup"]);
    owner.zk(&["backup", "zk", "-o", "/dev/null"]).ok();

    namespace
        .kubectl(&["delete", "secret", "zk-quorum-ca", "zk-quorum-tls"])
        .ok();
    let cure = await_some("status reports the lost Secret", || {
        let findings = zk.status()["findings"].take();
        let lost = findings
            .as_array()?
            .iter()
            .find(|it| it["id"] == "bad-certificate")?;
        Some(lost["fix"].as_str()?.to_owned())
    });
    run_hint(&cure).ok();
    zk.roll(&format!("restart --id {}", zk.leader())).ok();
    await_until("all voters are in sync", || zk.status()["inSync"] == 3);
    let _check = DataCheck;
    zk.verify(&written);
    assert_eq!(plugin("znode get zk /app/key --login app").ok(), "secret");
}
