//! `logs` with real kubelets: following a restarted container and a recreated pod.

use std::fs;

use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Running;
use crate::harness::subprocess::await_until;

/// What a server writes once, when it starts.
const STARTUP_LINE: &str = "binding to port";

#[live_test(tier = gate, area = status, minutes = 1)]
fn followed_across_restarts() {
    let namespace = Namespace::new("logs");
    namespace.create("zk", &["--replicas", "1"]);
    let file = tempfile::NamedTempFile::new().unwrap();
    let mut follow = namespace.zk_command(
        crate::harness::testbed::kubeconfig(),
        &["logs", "zk", "-f", "--grep", STARTUP_LINE],
    );
    follow.stdout(file.reopen().unwrap());
    let following = Running::start(follow);
    let begun = |times: usize| {
        let so = || {
            fs::read_to_string(file.path())
                .unwrap()
                .matches(STARTUP_LINE)
                .count()
                == times
        };
        await_until(&format!("{times} containers have begun"), so);
    };
    begun(1);
    let stop = ["exec", "zk-server-1-0", "--", "sh", "-c", "kill -TERM 1"];
    namespace.kubectl(&stop);
    begun(2);
    let previous = namespace.zk(&["logs", "zk", "--previous", "--grep", STARTUP_LINE]);
    assert_eq!(previous.ok().lines().count(), 1);
    namespace.kubectl(&["delete", "pod", "zk-server-1-0"]).ok();
    begun(3);
    following.stop().exits_with(143);
    let warnings = namespace.zk(&["logs", "zk", "--level", "warn", "--since", "1h"]);
    assert!(!warnings.ok().contains(" - INFO "));
}
