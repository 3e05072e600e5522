//! Servers that serve but reject probes. `status` reports the failed probes, and takes the quorum
//! only from the leader.

use std::process::Stdio;

use crate::create_failures::run_hint;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;
use crate::harness::testbed;

/// The connection limit per client address.
const MAX_CONNECTIONS: &str = "maxClientCnxns=20";

/// Without it a server closes connections that open no session after 10 to 20 s, and answers again for a while.
const KEPT: &str = "nio.sessionlessCnxnTimeout=600000";

/// The pause between attempts to take a freed connection.
const PAUSE: &str = "sleep 0.25";

#[live_test(tier = full, area = status, minutes = 1)]
fn unreachable_servers_do_not_imply_a_lost_quorum() {
    let namespace = Namespace::new("silence");
    let zk = namespace.create("zk", &["--config", MAX_CONNECTIONS, "--config", KEPT]);
    let hurried = ["status", "zk", "--exit-code", "--probe-timeout", "1ms"];
    let hurried = namespace.zk(&hurried).exits_with(3).stdout;
    let nobody = "unknown · the servers could not be asked";
    assert!(hurried.starts_with(nobody), "{hurried}");
    assert!(hurried.contains("no answer within 1ms"), "{hurried}");
    let leader = zk.leader();
    let used_up = (1..=3).filter(|id| *id != leader);
    let held: Vec<(u8, Running)> = used_up.map(|id| (id, zk.exhaust_connections(id))).collect();
    await_until("only the leader answers", || {
        let seen = namespace.zk(&["status", "zk"]).ok();
        let closed = |(id, _): &(u8, Running)| {
            // It may be more than 20: one thread accepts connections, and another counts them later.
            let why = "without an answer: 127.0.0.1 has ";
            let why = format!("server {id}: the server closed the connection {why}");
            seen.contains(&why) && seen.contains("(maxClientCnxns=20)")
        };
        seen.contains("3 of 3 voters in sync · not all could be asked") && held.iter().all(closed)
    });
    for (id, _) in &held {
        let shows = format!("kubectl zk exec zk cons --id {id} -n {}", namespace.name);
        await_until(&format!("status says to type {shows}"), || {
            namespace.zk(&["status", "zk"]).ok().contains(&shows)
        });
        let answer = run_hint(&shows).stdout;
        assert!(answer.contains("127.0.0.1"), "{answer}");
    }
    await_until("a session that cannot be opened has the same words", || {
        let verified = namespace.zk(&["connection-string", "zk", "--servers", "--verify"]);
        verified.stderr.contains("(maxClientCnxns=20)")
    });
    let lift = format!(
        "kubectl zk update zk --config maxClientCnxns=0 -n {}",
        namespace.name
    );
    await_until("status says how to lift the limit", || {
        namespace.zk(&["status", "zk"]).ok().contains(&lift)
    });
    run_hint(&lift);
    for (_, held) in held {
        held.end();
    }
    zk.await_healthy();
}

impl Ensemble<'_> {
    /// Exhausts the connection limit from the server's own address, and keeps taking connections
    /// that probes free, until the `sleep` is killed.
    fn exhaust_connections(&self, id: u8) -> Running {
        let open = "exec {fd}<>/dev/tcp/127.0.0.1/2181";
        let open = format!("for i in $(seq 40); do {open}; done; while {PAUSE}; do {open}; done");
        let mut command = testbed::admin("kubectl");
        command.args(["exec", &self.pod(id), "-n", &self.namespace.name]);
        command.args(["--", "bash", "-c", &open]);
        command.stdin(Stdio::null());
        Running::start(command)
    }
}
