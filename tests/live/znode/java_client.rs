//! Drives `testbed/clients/Oracle.java` in the pod `clients`.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::BufRead as _;
use std::io::BufReader;
use std::io::Write as _;
use std::process::Child;
use std::process::ChildStdout;
use std::process::Stdio;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::Deserialize;

use crate::harness::clients::Clients;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::killed_after;
use crate::harness::subprocess::terminate;
use crate::harness::testbed;

pub(super) const OPEN: &str = "world:anyone:cdrwa";

/// Seconds until the process is killed, which also ends a wait for its reply.
const LIFETIME: &str = "1200";

/// A znode as the Java client reads it.
#[derive(Debug, Deserialize, PartialEq, Eq)]
pub(super) struct JavaZnode {
    /// The data in Base64.
    pub(super) data: Option<String>,
    pub(super) acl: String,
    pub(super) czxid: u64,
    pub(super) mzxid: u64,
    pub(super) pzxid: u64,
    pub(super) ctime: i64,
    pub(super) mtime: i64,
    pub(super) version: u64,
    pub(super) cversion: u64,
    pub(super) aversion: u64,
    /// The session of an ephemeral znode, or 0.
    pub(super) owner: u64,
    pub(super) size: u64,
    pub(super) children: u64,
}

impl JavaZnode {
    pub(super) fn bytes(&self) -> Option<Vec<u8>> {
        self.data.as_ref().map(|it| STANDARD.decode(it).unwrap())
    }

    /// The number of the next sequential child. `cversion` counts deletions too.
    pub(super) fn counter(&self) -> u64 {
        self.cversion.midpoint(self.children)
    }
}

pub(super) type JavaTree = BTreeMap<String, JavaZnode>;

pub(super) struct JavaClient {
    process: Child,
    replies: RefCell<BufReader<ChildStdout>>,
}

/// Starts the pod `clients` for the ensemble `zk`.
pub(super) fn start_pod(namespace: &Namespace) -> Clients<'_> {
    let config_map = namespace
        .zk(&["connection-string", "zk", "--for=configmap"])
        .ok();
    namespace
        .kubectl_with(&["apply", "-f", "-"], Some(&config_map))
        .ok();
    Clients::new(namespace, "zk-connection")
}

/// Encodes data for a request.
pub(super) fn encode(data: Option<&[u8]>) -> String {
    data.map_or("-".to_owned(), |it| STANDARD.encode(it))
}

impl JavaClient {
    pub(super) fn start(namespace: &Namespace, address: &str) -> Self {
        start_pod(namespace);
        let mut kubectl = killed_after(LIFETIME, &testbed::admin("kubectl"));
        kubectl
            .env_remove("GOGC")
            .args(["exec", "-i", "clients", "-n", &namespace.name]);
        kubectl.args(["--", "/clients/client", "oracle", address]);
        let mut process = kubectl
            .stdin(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let replies = BufReader::new(process.stdout.take().unwrap()).into();
        Self { process, replies }
    }

    /// Returns the result of a request, or the server's error code, such as `NONODE`.
    #[track_caller]
    pub(super) fn ask(&self, request: &[&str]) -> String {
        writeln!(
            self.process.stdin.as_ref().unwrap(),
            "{}",
            request.join("\t")
        )
        .unwrap();
        let mut reply = String::new();
        self.replies.borrow_mut().read_line(&mut reply).unwrap();
        assert_eq!(
            reply.pop(),
            Some('\n'),
            "the Java client exited at {request:?}"
        );
        reply
    }

    /// Sends a request that must succeed.
    #[track_caller]
    pub(super) fn ok(&self, request: &[&str]) {
        assert_eq!(self.ask(request), "OK", "{request:?}");
    }

    #[track_caller]
    pub(super) fn create(&self, path: &str, text: &str) {
        self.create_with(path, text, "PERSISTENT", OPEN);
    }

    #[track_caller]
    pub(super) fn create_with(&self, path: &str, text: &str, mode: &str, acl: &str) {
        self.ok(&["create", path, &STANDARD.encode(text), mode, acl]);
    }

    #[track_caller]
    pub(super) fn set(&self, path: &str, text: &str) {
        self.ok(&["set", path, &STANDARD.encode(text)]);
    }

    /// Reads a subtree, which is empty if its root does not exist.
    #[track_caller]
    pub(super) fn tree(&self, root: &str) -> JavaTree {
        match self.ask(&["dump", root]).as_str() {
            "NONODE" => JavaTree::new(),
            reply => serde_json::from_str(reply).unwrap_or_else(|why| panic!("{why}: {reply}")),
        }
    }

    #[track_caller]
    pub(super) fn exists(&self, path: &str) -> bool {
        !self.tree(path).is_empty()
    }

    #[track_caller]
    pub(super) fn znode(&self, path: &str) -> JavaZnode {
        self.tree(path).remove(path).unwrap()
    }

    #[track_caller]
    pub(super) fn text(&self, path: &str) -> String {
        String::from_utf8(self.znode(path).bytes().unwrap()).unwrap()
    }
}

impl Drop for JavaClient {
    fn drop(&mut self) {
        terminate(&self.process);
        let _ = self.process.wait();
    }
}
