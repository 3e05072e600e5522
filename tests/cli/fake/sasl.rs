//! The SASL side of the fake servers: the passwords that each read at its start, and DIGEST-MD5.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use base64::prelude::*;
use md5::Digest as _;
use md5::Md5;
use serde_json::Value;

use crate::fake::session::reply;
use crate::fake::session::text;

const AUTH_FAILED: i32 = -115;

/// The passwords by user.
pub(crate) type Passwords = BTreeMap<String, String>;

/// The UID of each pod, and the passwords that its server has loaded.
#[derive(Default)]
pub(crate) struct SaslState(BTreeMap<String, (Value, Passwords)>);

impl SaslState {
    /// Loads the passwords if the pod is new, or none if it has the annotation `fault=login`.
    pub(crate) fn start(&mut self, name: &str, pod: &Value, secrets: &BTreeMap<String, Value>) {
        let uid = &pod["metadata"]["uid"];
        if self.0.get(name).is_some_and(|(known, _)| known == uid) {
            return;
        }
        let variables = pod["spec"]["containers"][0]["env"].as_array();
        let users = variables
            .into_iter()
            .flatten()
            .find(|it| it["name"] == "ZK_SASL_USERS");
        let users = users
            .and_then(|it| it["value"].as_str())
            .filter(|_| pod["metadata"]["annotations"]["fault"] != "login")
            .unwrap_or_default();
        let ensemble = name.split("-server-").next().unwrap();
        let load = |entry: &str| {
            let (user, _) = entry.split_once('=')?;
            let encoded =
                secrets.get(&format!("{ensemble}-user-{user}"))?["data"]["password"].as_str()?;
            let password = String::from_utf8(BASE64_STANDARD.decode(encoded).ok()?).ok()?;
            (!password.is_empty() && !password.contains('\0')).then(|| (user.to_owned(), password))
        };
        let passwords = users.split(' ').filter_map(load).collect();
        self.0.insert(name.to_owned(), (uid.clone(), passwords));
    }

    /// Returns the response to a token, and the user if that completes a login.
    pub(crate) fn answer(&self, pod: &str, token: &str) -> (Vec<u8>, Option<String>) {
        if token.is_empty() {
            return (
                reply(0, &text(r#"realm="zk-sasl-md5",nonce="n",charset=utf-8"#)),
                None,
            );
        }
        let fields = token.split(',').filter_map(|it| it.split_once('='));
        let fields: BTreeMap<_, _> = fields
            .map(|(key, it)| (key, it.trim_matches('"')))
            .collect();
        let (user, nonce) = (fields["username"], fields["cnonce"]);
        match self.0.get(pod).and_then(|(_, all)| all.get(user)) {
            Some(password)
                if proof(user, password, nonce, "AUTHENTICATE") == fields["response"] =>
            {
                let answer = format!("rspauth={}", proof(user, password, nonce, ""));
                (reply(0, &text(&answer)), Some(user.to_owned()))
            }
            _ => (reply(AUTH_FAILED, &[]), None),
        }
    }
}

fn proof(user: &str, password: &str, nonce: &str, method: &str) -> String {
    let secret = format!("{user}:zk-sasl-md5:{password}");
    let latin1: Result<Vec<u8>, _> = secret.chars().map(u8::try_from).collect();
    let mut key = Md5::digest(latin1.unwrap_or(secret.into_bytes())).to_vec();
    key.extend(format!(":n:{nonce}").bytes());
    let request = hash(format!("{method}:zookeeper/zk-sasl-md5"));
    hash(format!("{}:n:00000001:{nonce}:auth:{request}", hash(key)))
}

fn hash(data: impl AsRef<[u8]>) -> String {
    let mut hex = String::new();
    for byte in Md5::digest(data) {
        write!(hex, "{byte:02x}").unwrap();
    }
    hex
}
