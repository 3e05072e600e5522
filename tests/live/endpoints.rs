//! While servers restart, every new connection to their Services is accepted or refused at once,
//! even behind a lagging kube-proxy. The `restart` test has a shorter form of this check.

use std::io::BufRead as _;
use std::io::BufReader;
use std::io::Read as _;
use std::path::Path;
use std::process::Child;
use std::process::ChildStdout;
use std::process::Stdio;

use serde_json::Value;

use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::killed_after;
use crate::harness::testbed;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/live/connect.py");

/// A client that keeps opening connections. It ends when it is dropped, as that closes its standard input.
pub(crate) struct Connections {
    network: &'static str,
    child: Child,
    output: BufReader<ChildStdout>,
}

impl Ensemble<'_> {
    /// Starts connecting to these of its Services from a network of the test bed: `in` or `lagging`.
    #[track_caller]
    pub(crate) fn start_connecting(&self, network: &'static str, services: &[&str]) -> Connections {
        let mut python = killed_after("1800", &testbed::on_host(network, Path::new("python3")));
        python.arg(SCRIPT);
        for service in services {
            let name = format!("{}-{service}", self.name);
            python.arg(self.namespace.field("service", &name, ".spec.clusterIP"));
        }
        python.stdin(Stdio::piped()).stderr(Stdio::inherit());
        let mut child = python.spawn().unwrap();
        let mut output = BufReader::new(child.stdout.take().unwrap());
        let mut first = String::new();
        output.read_line(&mut first).unwrap();
        assert_eq!(first, "ready\n", "{network}");
        Connections {
            network,
            child,
            output,
        }
    }
}

impl Connections {
    /// Stops. No connection may have hung, and each address must have accepted some.
    #[track_caller]
    pub(crate) fn none_was_swallowed(mut self, during: &str) {
        drop(self.child.stdin.take());
        let mut lines = String::new();
        self.output.read_to_string(&mut lines).unwrap();
        assert!(self.child.wait().unwrap().success(), "{lines}");
        println!("{during}, {}:\n{lines}", self.network);
        assert!(!lines.is_empty());
        for line in lines.lines() {
            let outcome: Value = serde_json::from_str(line).unwrap();
            assert_ne!(outcome["accepted"], 0, "{during}: {line}");
            assert_eq!(
                outcome["swallowed"],
                Value::Array(Vec::new()),
                "{during}: {line}"
            );
        }
    }
}

#[live_test(tier = soak, area = rolling, minutes = 6)]
fn ten_restarts_and_every_other_way_to_stop_a_server() {
    let namespace = Namespace::new("endpoints");
    let zk = namespace.create("zk", &[]);
    let during = |what: &str, services: &[&str], change: &dyn Fn()| {
        let clients = ["lagging", "in"].map(|network| zk.start_connecting(network, services));
        change();
        for client in clients {
            client.none_was_swallowed(what);
        }
    };
    let all = ["client", "peer-1", "peer-2", "peer-3"];
    during("ten restarts", &all, &|| {
        for line in ["restart", "restart", "restart", "restart --id 1"] {
            zk.roll(line).ok();
        }
    });
    during("update and replace", &all, &|| {
        zk.roll("update --config syncLimit=6").ok();
        zk.roll("replace --id 2").ok();
    });
    // The Services of removed servers are deleted, and a server's own Service keeps a pod that somebody else deletes.
    during("scale and a deleted pod", &all[..1], &|| {
        zk.scale_to("--replicas 5").ok();
        zk.scale_to("--replicas 3").ok();
        namespace.kubectl(&["delete", "pod", &zk.pod(1)]).ok();
        zk.await_healthy();
    });
}
