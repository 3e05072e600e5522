//! `check` names the clients that the servers keep rejecting.

use jiff::SignedDuration;
use jiff::Timestamp;
use serde_json::Value;

use crate::check::overload::result;
use crate::fake::World;
use crate::guard::clients::run_client_in;
use crate::security::created;
use crate::third_party::make;

const AHEAD: &str = "INFO  [NIOWorkerThread-1:o.a.z.s.ZooKeeperServer@1514] - Refusing session(0x1) request for client /10.99.0.1:4000 as it has seen zxid 0x100000033 our last zxid is 0x100000000 client must try another server";

/// Returns a log that has `text` so many seconds ago, in a cluster whose clock is an hour behind.
fn log(world: &World, text: &str, ages: &[i64]) -> &'static str {
    world.api.set_clock_ahead(-1);
    let event = |age: &i64| {
        let time = Timestamp::now() + SignedDuration::from_secs(-3600 - *age);
        let lines = text.lines().map(|line| format!("{time} {line}\n"));
        lines.collect::<Vec<_>>().concat()
    };
    ages.iter().map(event).collect::<String>().leak()
}

/// Gives server 1 such a log, and returns the result of the rule.
async fn after(world: &World, text: &str, ages: &[i64]) -> Value {
    let log = log(world, text, ages);
    world
        .api
        .store(|it| it.logs = [("zk-server-1-0", log)].into());
    result(world, "rejected-clients").await
}

#[tokio::test(start_paused = true)]
async fn a_client_is_named_while_it_keeps_being_rejected() {
    let world = created("").await;
    run_client_in(&world, "shop");
    let found = after(&world, AHEAD, &[25, 14, 3]).await;
    let message = found["message"].to_string();
    assert_eq!(found["result"], "warning", "{found}");
    assert!(
        message.contains("pod shop/web (10.99.0.1)") && message.contains("restart"),
        "{found}"
    );
    for ages in [&[9, 8, 7, 6, 5][..], &[400, 380, 360]] {
        assert_eq!(after(&world, AHEAD, ages).await["result"], "ok", "{ages:?}");
    }
    world.api.deny("get pods/log");
    assert_eq!(
        after(&world, AHEAD, &[25, 14, 3]).await["result"],
        "unknown"
    );
}

#[tokio::test(start_paused = true)]
async fn the_printed_command_raises_a_limit() {
    for (text, setting) in [
        (
            "WARN - Too many connections from /10.99.0.1 - max is 60",
            "maxClientCnxns=120",
        ),
        (
            "WARN - Closing connection to /10.99.0.1:4000\njava.io.IOException: Len error 2000000",
            "-Djute.maxbuffer=4194304",
        ),
    ] {
        let world = created("").await;
        let found = after(&world, text, &[25, 14, 3]).await;
        let fix = found["fix"].as_str().unwrap_or_default();
        assert!(
            fix.contains(setting) && found["message"].to_string().contains("10.99.0.1"),
            "{found}"
        );
        world
            .zk(fix.trim_start_matches("kubectl zk "))
            .await
            .succeeded();
    }
}

#[tokio::test(start_paused = true)]
async fn a_json_log_is_read_too() {
    let line = r#"{"level":"WARN","message":"Client {} failed to SASL authenticate: {}","arguments":["\/10.99.0.1:4000"],"throwable":{"className":"javax.security.sasl.SaslException","message":"no"}}"#;
    let found = after(&created("").await, line, &[25, 14, 3]).await;
    assert!(
        found["message"].to_string().contains("10.99.0.1"),
        "{found}"
    );
}

#[tokio::test(start_paused = true)]
async fn the_plugins_own_session_at_a_third_party_is_no_client() {
    let world = World::default();
    make(&world, "zk");
    let own =
        "ERROR - Client authentication scheme(s) [ip] does not match with any of the expected";
    for (text, expected) in [(own, "ok"), (AHEAD, "warning")] {
        let log = log(&world, text, &[25, 14, 3]);
        world.api.store(|it| it.log = log);
        assert_eq!(result(&world, "rejected-clients").await["result"], expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_rotated_log_gives_no_all_clear() {
    let world = created("--tls --sasl").await;
    world.zk("user create zk app --yes").await.succeeded();
    run_client_in(&world, "default");
    for is_rotated in [false, true] {
        world
            .api
            .store(|it| it.rotated = is_rotated.then(Timestamp::now));
        let found = result(&world, "rejected-clients").await;
        assert_eq!(found["result"], if is_rotated { "unknown" } else { "ok" });
        let passwd = world.zk("user passwd zk app --dry-run").await;
        assert_eq!(
            passwd
                .stderr
                .contains("perhaps 10.99.0.1 (pod default/web)"),
            is_rotated,
            "{passwd}"
        );
        let required = world.zk("update zk --require-auth sasl --dry-run").await;
        assert_eq!(
            required.stderr.contains("has no SASL login"),
            !is_rotated,
            "{required}"
        );
    }
}
