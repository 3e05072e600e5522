//! Collects every key and password that a namespace has had, and every text that must not have them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::Read as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::read::MultiGzDecoder;
use serde_json::Value;

use crate::harness::api_client;
use crate::harness::ensemble::Ensemble;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::Run;
use crate::harness::subprocess::await_some;

const PRIVATE_KEYS: [&str; 4] = ["tls.key", "password", "previousPassword", "nextPassword"];

pub(super) struct LeakSearch<'a> {
    namespace: &'a Namespace,
    /// Each form of each secret, with its origin.
    secrets: RefCell<BTreeMap<String, String>>,
    /// Each text, after its origin.
    texts: RefCell<Vec<(String, String)>>,
}

/// A secret as text, as Rust prints bytes, and in Base64 at any offset of a longer text.
fn forms(secret: &str) -> Vec<String> {
    let bytes = secret.as_bytes();
    let encoded =
        (0..3).map(|start| STANDARD.encode(&bytes[start..][..(bytes.len() - start) / 3 * 3]));
    encoded
        .chain([
            secret.to_owned(),
            format!("{bytes:?}").replace(['[', ']'], ""),
        ])
        .collect()
}

impl<'a> LeakSearch<'a> {
    pub(super) fn new(namespace: &'a Namespace) -> Self {
        Self {
            namespace,
            secrets: RefCell::default(),
            texts: RefCell::default(),
        }
    }

    /// Adds a password, or the two lines of a P-256 key in PEM format that have its private part.
    pub(super) fn add_secret(&self, origin: &str, secret: &str) {
        let lines = secret.lines().filter(|it| !it.starts_with("-----")).take(2);
        self.secrets
            .borrow_mut()
            .extend(lines.flat_map(forms).map(|it| (it, origin.to_owned())));
    }

    /// Adds a text, which must contain `marker` to show that it is the intended one.
    #[track_caller]
    pub(super) fn add_text(&self, origin: &str, marker: &str, text: String) {
        assert!(text.contains(marker), "no {marker:?} in {origin}: {text}");
        self.texts.borrow_mut().push((origin.to_owned(), text));
    }

    /// Adds the output of a command at `-v9`, and the Secrets as it left them.
    #[track_caller]
    pub(super) fn add_run(&self, line: &str, run: &Run) {
        self.add_text(line, "GET ", format!("{}{}", run.stdout, run.stderr));
        for secret in self.list("secret") {
            for key in PRIVATE_KEYS {
                if let Some(encoded) = secret["data"][key].as_str() {
                    let value = String::from_utf8(STANDARD.decode(encoded).unwrap()).unwrap();
                    self.add_secret(&format!("{key} of {}", secret["metadata"]["name"]), &value);
                }
            }
        }
    }

    #[track_caller]
    pub(super) fn add_archive(&self, path: &str, marker: &str) {
        let mut bytes = Vec::new();
        MultiGzDecoder::new(File::open(path).unwrap())
            .read_to_end(&mut bytes)
            .unwrap();
        self.add_text(path, marker, String::from_utf8_lossy(&bytes).into_owned());
    }

    /// Adds the namespace's objects, and the logs and process lists of these servers.
    #[track_caller]
    pub(super) fn add_cluster(&self, zk: &Ensemble<'_>, ids: &[u8]) {
        let kinds = "events,configmaps,pods,statefulsets,services,persistentvolumeclaims,cronjobs";
        self.add_text(
            kinds,
            "ensemble.json",
            self.namespace.kubectl(&["get", kinds, "-o=json"]).ok(),
        );
        for secret in self.list("secret") {
            self.add_text(
                "the metadata of a Secret",
                "name",
                secret["metadata"].to_string(),
            );
        }
        for id in ids {
            let log = self.namespace.kubectl(&["logs", &zk.pod(*id)]).ok();
            self.add_text("a server's log", "Server environment", log);
            // A process may end before it is read, so the exit code means nothing.
            let processes = zk.in_pod(
                *id,
                &["sh", "-c", "cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ"],
            );
            self.add_text("a process list", "QuorumPeerMain", processes.stdout);
        }
    }

    /// Returns the origins of the secrets that occur in a text.
    pub(super) fn find_in(&self, text: &str) -> BTreeSet<String> {
        let secrets = self.secrets.borrow();
        secrets
            .iter()
            .filter(|(form, _)| text.contains(*form))
            .map(|(_, origin)| origin.clone())
            .collect()
    }

    #[track_caller]
    pub(super) fn assert_no_leak(&self) {
        let texts = self.texts.borrow();
        for (origin, text) in texts.iter() {
            let found = self.find_in(text);
            assert!(found.is_empty(), "{origin} reveals {found:?}");
        }
        println!(
            "searched {} texts for {} forms of secrets",
            texts.len(),
            self.secrets.borrow().len()
        );
    }

    fn list(&self, kind: &str) -> Vec<Value> {
        await_some("the objects are listed", || {
            api_client::read(&self.namespace.name, kind, "")?["items"]
                .as_array()
                .cloned()
        })
    }
}
