//! Compares an ensemble with the model, through kazoo sessions with each server.

use std::thread;
use std::thread::JoinHandle;

use serde_json::Value;
use serde_json::json;
use tempfile::NamedTempFile;

use crate::harness::ensemble::Ensemble;
use crate::harness::failure_log::DataCheck;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;
use crate::model::expected::Credential;
use crate::model::expected::GUEST;
use crate::model::expected::Model;
use crate::model::expected::Proof;
use crate::model::expected::ROOT;
use crate::model::expected::SUPERUSER;
use crate::model::expected::Validity;
use crate::model::expected::protected_path;
use crate::security::fixture;

const SESSIONS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/live/model/sessions.py");

/// The stored security settings.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Settings {
    pub(super) is_tls_only: bool,
    pub(super) has_sasl: bool,
    pub(super) has_tls_secret: bool,
    pub(super) required: Option<String>,
}

impl Settings {
    pub(super) fn of(zk: &Ensemble<'_>) -> Self {
        let stored = zk
            .namespace
            .field("configmap", zk.name, r".data.ensemble\.json");
        let security = &serde_json::from_str::<Value>(&stored).unwrap()["security"];
        assert!(security.is_object(), "{stored}");
        Self {
            is_tls_only: security["tls"] == "only",
            has_sasl: security["saslUsers"].is_object(),
            has_tls_secret: security["tlsSecret"].is_string(),
            required: security["requireAuth"].as_str().map(str::to_owned),
        }
    }
}

pub(super) struct Verifier<'a> {
    zk: &'a Ensemble<'a>,
    model: &'a Model,
    /// The CA of `--tls-secret`, which every client trusts in addition.
    company_ca: &'a str,
    settings: Settings,
    hosts: Vec<String>,
}

impl<'a> Verifier<'a> {
    pub(super) fn new(zk: &'a Ensemble<'a>, model: &'a Model, company_ca: &'a str) -> Self {
        Self {
            zk,
            model,
            company_ca,
            settings: Settings::of(zk),
            hosts: zk.addresses().into_iter().collect(),
        }
    }

    pub(super) fn create_protected(&self, user: &str) {
        let path = protected_path(user);
        let request = self.as_superuser(&self.hosts[0], "protect", &path);
        assert_eq!(perform(&[request]), [json!(path)]);
    }

    /// Opens sessions with one server. The thread holds them until the file is dropped or the server stops.
    pub(super) fn hold_sessions(&self, count: usize) -> (NamedTempFile, JoinHandle<()>) {
        let marker = NamedTempFile::new().unwrap();
        let mut request = self.request(&self.hosts[0], "hold", marker.path().to_str().unwrap());
        request["count"] = count.into();
        let clients = thread::spawn(move || drop(perform(&[request])));
        await_until("the sessions are open", || {
            0 < marker.as_file().metadata().unwrap().len()
        });
        (marker, clients)
    }

    pub(super) fn assert_trees(&self) {
        let requests: Vec<Value> = self
            .hosts
            .iter()
            .map(|host| self.as_superuser(host, "tree", ROOT))
            .collect();
        for (host, tree) in self.hosts.iter().zip(perform(&requests)) {
            assert!(
                tree.is_object(),
                "the superuser cannot read at {host}: {tree}"
            );
            let _data = DataCheck;
            assert_eq!(tree, json!(self.model.tree.values), "the tree at {host}");
        }
    }

    /// Tries each valid credential at every server, and each revoked one at a server that `turn`
    /// selects. Returns the number of logins.
    pub(super) fn assert_credentials(&self, is_healthy: bool, turn: usize) -> usize {
        let mut anonymous = self.request(&self.hosts[turn % self.hosts.len()], "get", ROOT);
        anonymous["logins"] = json!({});
        let mut requests = vec![anonymous];
        let mut expectations = vec![(
            "an anonymous client".to_owned(),
            ROOT.to_owned(),
            self.settings.required.is_none(),
        )];
        for (index, credential) in self.model.credentials.iter().enumerate() {
            let Credential {
                user,
                proof,
                validity,
            } = credential;
            for (scheme, is_valid) in self.schemes(credential) {
                let Some(path) = self.path_for(user, scheme, is_valid) else {
                    continue;
                };
                let hosts = match is_valid {
                    true if is_healthy => &self.hosts[..],
                    true => &[],
                    false => std::slice::from_ref(&self.hosts[(turn + index) % self.hosts.len()]),
                };
                for host in hosts {
                    let mut request = self.request(host, "get", &path);
                    request["logins"][scheme] = json!(login(user, proof));
                    // A revoked certificate must be refused by the server, and not fail in the client.
                    if is_valid && credential.is_certificate() {
                        request["trust"] = json!(self.trust(proof));
                    }
                    let what = format!(
                        "credential {index} ({validity:?}, {scheme}) of {user}, reading {path} at {host}"
                    );
                    expectations.push((what, path.clone(), is_valid));
                    requests.push(request);
                }
            }
        }
        for ((what, path, is_valid), result) in expectations.iter().zip(perform(&requests)) {
            assert_eq!(result == *path, *is_valid, "{what}: {result}");
            let is_no_refusal = ["NoNode", "ConnectionRefused", "Timeout"]
                .map(|it| result.to_string().contains(it));
            assert!(!is_no_refusal.contains(&true), "{what}: {result}");
        }
        requests.len()
    }

    /// Returns the schemes in which the credential can be tried, and whether it must work in each.
    fn schemes(&self, credential: &Credential) -> Vec<(&'static str, bool)> {
        let is_valid = credential.validity != Validity::Revoked;
        if credential.is_certificate() {
            vec![("x509", is_valid)]
        } else if self.settings.has_sasl && credential.user != SUPERUSER {
            vec![
                ("digest", is_valid),
                ("sasl", credential.validity == Validity::Current),
            ]
        } else {
            vec![("digest", is_valid)]
        }
    }

    /// Returns the znode that tells whether a login works. Its value is its path.
    fn path_for(&self, user: &str, scheme: &str, is_valid: bool) -> Option<String> {
        let (tree, path) = (&self.model.tree, protected_path(user));
        let is_sasl = scheme == "sasl";
        if tree.values.contains_key(&path)
            && (!is_sasl || is_valid && tree.sasl_entries.contains(user))
        {
            return Some(path);
        }
        // Only SASL refuses the session itself, so that even the open root is unreadable.
        (is_valid || is_sasl).then(|| ROOT.to_owned())
    }

    fn as_superuser(&self, host: &str, action: &str, path: &str) -> Value {
        let password = fixture::secret(self.zk, &format!("{}-identity", self.zk.name), "password");
        let mut request = self.request(host, action, path);
        request["logins"]["digest"] = json!(format!("{SUPERUSER}:{password}"));
        request
    }

    /// Returns a request with the guest's login in the scheme that the ensemble requires.
    fn request(&self, host: &str, action: &str, path: &str) -> Value {
        let mut logins = json!({});
        if let Some(scheme) = &self.settings.required {
            logins[scheme] = json!(login(GUEST, self.model.guest(scheme == "x509")));
        }
        let name = format!("{}-client.{}.svc", self.zk.name, self.zk.namespace.name);
        let trust = self.trust(self.model.guest(true));
        json!({"action": action, "path": path, "host": host, "name": name, "trust": trust, "logins": logins})
    }

    fn trust(&self, proof: &Proof) -> String {
        match proof {
            Proof::Certificate { trust, .. } => format!("{trust}{}", self.company_ca),
            Proof::Password(_) => unreachable!("only a certificate comes with CAs"),
        }
    }
}

fn login(user: &str, proof: &Proof) -> String {
    match proof {
        Proof::Password(password) => format!("{user}:{password}"),
        Proof::Certificate { pem, .. } => pem.clone(),
    }
}

fn perform(requests: &[Value]) -> Vec<Value> {
    let mut python = testbed::inside("/usr/bin/python3");
    python.arg(SESSIONS);
    serde_json::from_str(&run(python, Some(&json!(requests).to_string())).ok()).unwrap()
}
