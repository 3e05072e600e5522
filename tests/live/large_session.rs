//! A session whose ephemeral paths exceed `jute.maxbuffer`: when it ends, servers cannot read the transaction (ZOOKEEPER-4306).

use serde_json::Value;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_some;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// `check` warns while the session lives. After the command that it prints, the session can end and the server starts again.
#[live_test(tier = full, area = status, minutes = 1)]
fn check_warns_in_time_and_its_command_cures_it() {
    let namespace = Namespace::new("large-session");
    let zk = namespace.create("zk", &["--replicas", "1"]);
    let mut writer = testbed::writer();
    writer.args(["hold", "9000", "250", "--path", "/eph", "--servers"]);
    writer.arg(format!("{}:2181", zk.address(1)));
    let session = Running::start(writer);
    let says = |check: &Value, text| check["message"].as_str().unwrap().contains(text);
    let warning = await_some("check warns of the session and of the child list", || {
        let [session, list] = checks(&zk, ["large-session", "large-znode"]);
        let paths = "9000 ephemeral znodes whose paths take 2331000 bytes";
        let names = "9000 children of znode /eph take 2286000 bytes";
        (says(&session, paths) && says(&list, names)).then_some(session)
    });
    assert_eq!(warning["result"], "warning");
    run_hint(warning["fix"].as_str().unwrap());
    await_until("the same session is within the limit", || {
        let figure = "2331000 bytes of ephemeral paths; limit 80 % of jute.maxbuffer of 8388608";
        let shown = namespace.zk(&["check", "zk", "-o", "wide"]).ok();
        shown.contains(figure)
    });
    zk.roll("update --unset jvm-flags")
        .exits_with(1)
        .stderr_contains("take 2331000 bytes, and jute.maxbuffer is 1048575");
    session.stop().ok();
    await_until("its znodes are gone", || {
        checks(&zk, ["large-znode"])[0]["result"] == "ok"
    });
    // The server reads that transaction from its log only when it starts.
    zk.delete_pods();
    zk.await_healthy();
}

fn checks<const N: usize>(zk: &Ensemble<'_>, ids: [&str; N]) -> [Value; N] {
    let said = zk.namespace.zk(&["check", "zk", "-o", "json"]).ok();
    let view: Value = serde_json::from_str(&said).unwrap();
    let all = view["checks"].as_array().unwrap();
    ids.map(|id| all.iter().find(|it| it["id"] == id).unwrap().clone())
}
